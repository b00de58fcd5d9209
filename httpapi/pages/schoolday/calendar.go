package schoolday

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
)

// This file reads the lines that tell users about today's calendar entry, such as "Independence Day, school resumes on
// Monday at 07:00". An entry (attendance.SpecialDay) replaces the weekly schedule with a day off or with other hours,
// for the whole school or for some groups. Entries are among the "site facts": the stored schedules and other data
// about groups and the school.

// maxBreakDays limits the search for the next school day after a day off. It exceeds the longest holidays.
const maxBreakDays = 92

// ReadSchoolsCalendar returns today's calendar entry for the whole school, and the entries of the groups that differ.
func ReadSchoolsCalendar(tx *access.Scope) (CalendarToday, error) {
	site, err := tx.SiteFacts(tx.Today().Only().Widen(1))
	if err != nil {
		return CalendarToday{}, err
	}
	var groups []uint64
	for _, f := range site.Entered {
		if special, ok := f.Content.(attendance.SpecialDay); ok {
			groups = attendance.Union(groups, special.Groups)
		}
	}
	return ReadCalendarToday(tx, attendance.User{}, groups...)
}

// ReadCalendarToday returns the calendar entry for the day of a user's current school hours (yesterday, during a night
// shift), followed by the other entries that apply to the given groups today. The zero user stands for the whole
// school.
func ReadCalendarToday(tx *access.Scope, user attendance.User, groups ...uint64) (d CalendarToday, err error) {
	site, err := tx.SiteFacts(tx.Today().Only().Widen(1))
	if err != nil {
		return d, err
	}
	isSpecial := func(f attendance.Fact) bool { return f.Kind() == attendance.SpecialDayFact }
	if !slices.ContainsFunc(site.Entered, isSpecial) { // Open pages poll this, and most days have no entry.
		return d, nil
	}
	schedule, err := tx.ScheduleOf(user, tx.Today().Only())
	if err != nil {
		return d, err
	}

	day := schedule.Running(tx.Now()).Day
	entry, ok := schedule.SpecialDayOn(day)
	// An entry without hours is a day off.
	if line := calendarLine(entry, day); ok && len(line.Hours) > 0 {
		d.Lines = append(d.Lines, line)
	} else if ok {
		if d.Off, err = readDayOff(tx, user, line.Name, day); err != nil {
			return d, err
		}
	}

	others, err := readGroupsLines(tx, &site, groups, entry.ID)
	if err != nil {
		return d, err
	}
	d.Lines = append(d.Lines, others...)
	return d, nil
}

// aheadDays is the number of days for which guardians see the calendar in advance.
const aheadDays = 14

// ReadCalendarAhead returns a user's days off and special hours that begin within aheadDays after the day of
// [ReadCalendarToday]. A line spans the days on which one entry sets the same hours, also across a weekend, and to the
// end of a holiday that lasts longer.
func ReadCalendarAhead(tx *access.Scope, user attendance.User) (lines []CalendarLine, _ error) {
	days := attendance.DayRange{Since: tx.Today(), Until: tx.Today() + maxBreakDays}
	schedule, err := tx.ScheduleOf(user, days)
	if err != nil {
		return nil, err
	}

	var open uint64 // the entry of the last line, until a usual school day ends that line
	for day := schedule.Running(tx.Now()).Day + 1; day < days.Until; day++ {
		entry, ok := schedule.SpecialDayOn(day)
		if !ok {
			if len(schedule.Timetable(day)) > 0 {
				open = 0
			}
			continue
		}

		line := calendarLine(entry, day)
		if entry.ID == open && slices.Equal(line.Hours, lines[len(lines)-1].Hours) {
			lines[len(lines)-1].Last = day.Time()
			continue
		}
		if day > tx.Today()+aheadDays {
			break
		}
		line.First, line.Last = day.Time(), day.Time()
		lines, open = append(lines, line), entry.ID
	}
	return lines, nil
}

// readGroupsLines returns a line for each entry that applies to some groups today, except the entry that the page
// already shows, whose id is shown.
func readGroupsLines(
	tx *access.Scope, site *attendance.EvalInput, groups []uint64, shown uint64,
) (lines []CalendarLine, _ error) {
	var ids []uint64 // ids[i] is the calendar entry of lines[i]
	for _, group := range groups {
		entry, ok := facts.MemberOf(site, group).SpecialDayOn(tx.Today())
		if !ok || entry.ID == shown {
			continue
		}
		g, err := tx.AnyGroup(group)
		if err != nil {
			return nil, err
		}

		if !slices.Contains(ids, entry.ID) {
			ids, lines = append(ids, entry.ID), append(lines, calendarLine(entry, tx.Today()))
		}
		// An entry for the whole school appears here if the user has another one. Its line names no groups.
		if special, _ := entry.Content.(attendance.SpecialDay); len(special.Groups) > 0 {
			line := &lines[slices.Index(ids, entry.ID)]
			line.Groups = append(line.Groups, g.Name)
		}
	}
	return lines, nil
}

func calendarLine(entry attendance.Fact, day attendance.Day) CalendarLine {
	special, _ := entry.Content.(attendance.SpecialDay)
	return CalendarLine{Name: special.Name, Hours: uiExtents(special.SessionsOn(day.Weekday()))}
}

// readDayOff returns a day off of a user, with the start of the next school day.
func readDayOff(tx *access.Scope, user attendance.User, name string, day attendance.Day) (*NamedDayOff, error) {
	ahead := attendance.DayRange{Since: day + 1, Until: day + 1 + maxBreakDays}
	f, err := tx.ScheduleOf(user, ahead)
	if err != nil {
		return nil, err
	}

	off := &NamedDayOff{Name: name}
	for next := ahead.Since; next < ahead.Until; next++ {
		// A user who belongs to groups has school only on the days of a membership.
		if sessions := f.Timetable(next); len(sessions) > 0 && (len(f.Groups) == 0 || f.IsMember(next)) {
			off.NextDay, off.NextStart = next.Time(), page.WallTime(sessions[0].Start)
			break
		}
	}
	return off, nil
}
