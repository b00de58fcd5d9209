package lessons

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

const (
	noon attendance.Minute = 12 * 60

	maxAssembly attendance.Minute = 90 // from the start of a day to its period 1
	maxLastGap  attendance.Minute = 45 // from the last bell of a day to its end
)

// readHours returns the facts that the hours of the site and those of a group depend on. The pupils of an elective
// follow their class, so a department has the hours of its first member who is in one.
func readHours(tx *store.ReadTx, group uint64, day attendance.Day) (site, own attendance.Facts, _ error) {
	site, err := tx.SiteFacts(day.Only().Widen(1))
	if err != nil {
		return site, own, err
	}

	own = site
	own.Groups = map[uint64]attendance.Periods{group: {day.Only()}}
	isClass := func(id uint64) bool { return len(site.DaysAsClass(id, attendance.Periods{day.Only()})) > 0 }
	if isClass(group) {
		return site, own, nil
	}

	people, err := tx.PeopleDuring(group, day.Only())
	if err != nil {
		return site, own, err
	}
	for _, user := range people[store.Member] {
		all, err := tx.MembershipsOf(user)
		if err != nil {
			return site, own, err
		}
		for _, m := range all {
			if m.Part == store.Member && m.Periods.Overlaps(day.Only()) && isClass(m.Group) {
				own.Groups[m.Group] = m.Periods
				return site, own, nil
			}
		}
	}
	return site, own, nil
}

// within returns the periods of a day with some sessions. They move by their delay, and end with the last session. A
// period that lies mostly outside is left out.
//
// With periods of 40 minutes from 07:00, a class that has school from 12:45 to 14:30 has period 1 from 12:45, period 2
// from 13:25, and period 3 from 14:05 to 14:30.
func (all Periods) within(sessions []attendance.Hours) (kept Periods) {
	delay, end := all.delay(sessions), min(attendance.Extent(sessions).End, attendance.DayMinutes)
	for _, p := range all {
		p.From, p.Until = p.From+delay, p.Until+delay
		if 0 <= p.From && p.From < end && isDuring(sessions, p.From, p.Until) {
			p.Until = min(p.Until, end)
			kept = append(kept, p)
		}
	}
	return kept
}

// delay returns the minutes by which period 1 has to move, so that it begins a day with some sessions. It is 0 if
// period 1 begins soon after the start, as after an assembly. It is 0, too, if the school has entered the periods of an
// afternoon with their own numbers, such as 9 to 16.
func (all Periods) delay(sessions []attendance.Hours) attendance.Minute {
	first := slices.IndexFunc(all, func(p Period) bool { return p.Number > 0 })
	if first < 0 || len(sessions) == 0 {
		return 0
	}

	day := attendance.Extent(sessions)
	delay := day.Start - all[first].From
	followsStart := -maxAssembly <= delay && delay <= 0
	hasOwnNumbers := all[first].From < noon && day.Start >= noon && all[len(all)-1].Until >= day.End-maxLastGap
	if followsStart || hasOwnNumbers {
		return 0
	}
	return delay
}

// isDuring reports whether more than half of a time lies in some sessions.
func isDuring(sessions []attendance.Hours, from, until attendance.Minute) bool {
	var inside attendance.Minute
	for _, h := range sessions {
		inside += max(0, min(until, h.End)-max(from, h.Start))
	}
	return 2*inside > until-from
}

// Outside is a lesson that lies mostly outside the sessions of its group.
type Outside struct {
	From, Until attendance.Minute
	Sessions    []attendance.Hours // empty on a day off
}

// FindOutside returns nil unless a form would newly put some periods outside the sessions of their group. An activity
// may be at any time, and so may the lessons of a school without hours. [Save] refuses what cannot be read.
func FindOutside(ctx context.Context, c *access.Caller, e Entry) (found *Outside, _ error) {
	if err := e.fillTimes(ctx, c); err != nil {
		return nil, err
	}
	day, errDay := attendance.ParseDay(e.Date)
	from, hasFrom := attendance.ParseTypedMinute(e.From)
	until, hasUntil := attendance.ParseTypedMinute(e.Until)
	isReadable := errDay == nil && hasFrom && hasUntil && from < until
	if !isReadable || e.First == "" || e.State == attendance.LessonCancelled.String() {
		return nil, nil
	}

	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		s.MarkChecked() // All who are signed in may read the hours.
		if e.ID != 0 {
			f, err := s.Fact(attendance.LessonFact, e.ID)
			if err != nil {
				return err
			}
			stored := unmarked(f)
			if stored.From == from && stored.Until == until {
				return nil
			}
			e.GroupID = stored.GroupID
		}

		_, own, err := readHours(s.ReadTx, e.GroupID, day)
		if err != nil {
			return err
		}
		sessions, isSpecial := own.Planned(day)
		if (isSpecial || own.Version(day) != nil) && !isDuring(sessions, from, until) {
			found = &Outside{From: from, Until: until, Sessions: sessions}
		}
		return nil
	})
	return found, err
}
