package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

const (
	maxSickDays   = 3  // They fit side by side on a phone.
	sickDaysAhead = 45 // This spans the longest holidays.
)

// SickDays are the next work days for which a member of the staff can report sick.
type SickDays struct {
	Open    []attendance.Day // ascending
	Likely  attendance.Day   // the open day that a report is probably about; 0 if no day is open
	Covered []attendance.Day // the days that are skipped because they have requested or approved leave
}

// ReadSickDays returns the caller's next work days, from the day of the running session on.
//
// A report at 06:00 is probably about today. After the caller has come, or at 20:00, it is about the next work day.
func ReadSickDays(s *access.Scope) (SickDays, error) {
	me, err := ReadAttendee(s, s.Viewer.ID, s.Now())
	if err != nil {
		return SickDays{}, err
	}
	first := s.Today()
	if me.Session.Number != 0 && !me.isOver() { // A night may have begun yesterday.
		first = min(first, me.Session.Day)
	}
	period := attendance.DayRange{Since: first, Until: first + sickDaysAhead}
	person, err := ReadPerson(s, s.Viewer.ID, period)
	if err != nil {
		return SickDays{}, err
	}

	var days SickDays
	for day := first; period.Has(day) && len(days.Open) < maxSickDays; day++ {
		if len(person.Facts.Timetable(day)) == 0 {
			continue
		}
		if person.hasWholeDayLeave(day) {
			days.Covered = append(days.Covered, day)
			continue
		}
		days.Open = append(days.Open, day)
		if days.Likely == 0 && person.mayMiss(day) {
			days.Likely = day
		}
	}
	return days, nil
}

// hasWholeDayLeave reports whether the person has requested or approved leave for all of a day.
func (p Person) hasWholeDayLeave(day attendance.Day) bool {
	return slices.ContainsFunc(p.Facts.Entered, func(f attendance.Fact) bool {
		n, _ := f.Content.(attendance.Note)
		isLive := n.State == attendance.Requested || n.State == attendance.Approved
		return isLive && n.Code != attendance.Late && n.Days().Has(day) && n.Session == 0 && !n.HasHours()
	})
}

// mayMiss reports whether a work day is not over, and the person has not come.
func (p Person) mayMiss(day attendance.Day) bool {
	hours := p.Facts.Timetable(day)
	hasCome := func(m attendance.Mark) bool { return m.Code.IsAttending() }
	return p.now < p.Facts.Zone.At(day, hours[len(hours)-1].End) && !slices.ContainsFunc(p.Verdict(day).Marks, hasCome)
}
