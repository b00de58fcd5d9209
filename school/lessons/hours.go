package lessons

import (
	"context"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A school enters one list of bell times for each weekday, but its classes do not always start at the same time. An
// afternoon shift may start at 12:30, and in Ramadan all classes may start an hour late. This file adjusts the bell
// times to the hours of one group on one day. For example, if bells that begin at 07:00 belong to a day that starts at
// 07:00, a start at 08:00 moves every period by an hour.
//
// A special day overrides the weekly schedule with a holiday or other hours. An attendance.EvalInput contains the
// schedules and special days from which sessions are computed.

const (
	maxAssembly attendance.Minute = 90  // longest time from the start of school to period 1, as for a flag ceremony
	minShift    attendance.Minute = 150 // shortest time from period 1 to the first period of a second shift
	nearStart   attendance.Minute = 15  // how much earlier than its shift that first period may begin
)

// readHours returns the data that determines the hours of the whole school (site) and of a group (own). The pupils of
// an elective follow their class. So a group that is not a class gets the hours of the class that contains most of its
// members, among the classes that have school on that day.
func readHours(tx *store.ReadTx, group uint64, day attendance.Day) (site, own attendance.EvalInput, _ error) {
	site, err := tx.SiteFacts(day.Only().Widen(1))
	if err != nil {
		return site, own, err
	}
	inGroups := func(ids ...uint64) attendance.EvalInput {
		f := site
		f.Groups = make(map[uint64]attendance.DaySet)
		for _, id := range ids {
			f.Groups[id] = attendance.DaySet{day.Only()}
		}
		return f
	}
	isClass := func(id uint64) bool { return len(site.DaysAsClass(id, attendance.DaySet{day.Only()})) > 0 }
	if isClass(group) {
		return site, inGroups(group), nil
	}

	shared, err := countSharedMembers(tx, group, day)
	if err != nil {
		return site, own, err
	}
	classes := slices.DeleteFunc(slices.Sorted(maps.Keys(shared)), func(id uint64) bool { return !isClass(id) })
	slices.SortStableFunc(classes, func(a, b uint64) int { return shared[b] - shared[a] })

	own = inGroups(group)
	for _, class := range classes {
		own = inGroups(group, class)
		if sessions, _ := own.Planned(day); len(sessions) > 0 {
			break
		}
	}
	return site, own, nil
}

// countSharedMembers returns, by group id, how many members of the given group are in each group on a day.
func countSharedMembers(tx *store.ReadTx, group uint64, day attendance.Day) (map[uint64]int, error) {
	people, err := tx.PeopleDuring(group, day.Only())
	if err != nil {
		return nil, err
	}

	shared := make(map[uint64]int)
	for _, user := range people[store.Member] {
		all, err := tx.MembershipsOf(user)
		if err != nil {
			return nil, err
		}
		for _, m := range all {
			if m.Part == store.Member && m.Days.Overlaps(day.Only()) {
				shared[m.Group]++
			}
		}
	}
	return shared, nil
}

// usualHours returns the start and end of a day by the weekly schedule, ignoring special days. It is zero for a day
// off.
func usualHours(f *attendance.EvalInput, day attendance.Day) attendance.Hours {
	if v := f.Version(day); v != nil {
		return attendance.Extent(v.Week[day.Weekday()])
	}
	return attendance.Hours{}
}

// classDay contains the hours that determine the periods of a group on one day.
type classDay struct {
	sessions    []attendance.Hours // the group's sessions on that day
	isSpecial   bool               // a special day has set them
	usual, site attendance.Hours   // the usualHours of the group, and of the whole school
}

// periods returns the periods of the day, from the bells of its weekday and those for special hours.
//
// Bell times are entered for one start of the day. If this day starts earlier or later, they move by the difference,
// unless they fit the day as they are. On an ordinary day, bells that do not move are returned whole, with a period 0
// before school or a ninth after it.
func (d classDay) periods(weekday, special Periods) Periods {
	day := attendance.Extent(d.sessions)
	// enteredFor is the start of school for which the bells were entered. By default, it is period 1 minus the
	// assembly.
	bells, enteredFor := weekday, weekday.start()-d.assembly(weekday)
	switch {
	case d.isSpecial && special.distance(day.Start) <= weekday.distance(day.Start):
		// The bells for special hours begin at least as near to today's start as the weekday's bells.
		bells, enteredFor = special, special.start()-d.assembly(weekday)
	case d.usual.End != 0 && (d.usual.Start == d.site.Start || weekday.serve(d.usual)):
		// The group usually starts with the school, or the bells fit its usual hours. So they count from that start.
		enteredFor = d.usual.Start
	}

	delay := day.Start - enteredFor
	if len(d.sessions) == 0 || bells.serve(day) {
		delay = 0
	}
	if delay == 0 && !d.isSpecial {
		return bells
	}
	return bells.within(d.sessions, delay)
}

// assembly returns the minutes from the school's usual start to period 1, which are negative if period 1 is earlier. It
// returns 0 if the two are more than maxAssembly apart, because the bells then belong to another start.
func (d classDay) assembly(weekday Periods) attendance.Minute {
	if d.site.End == 0 || weekday.distance(d.site.Start) > maxAssembly {
		return 0
	}
	return weekday.start() - d.site.Start
}

// start returns when the first period with a number above 0 begins. If there is none, it returns a time that is far
// from every time of a day.
func (all Periods) start() attendance.Minute {
	for _, p := range all {
		if p.Number > 0 {
			return p.From
		}
	}
	return 3 * attendance.DayMinutes
}

// distance returns the minutes between the start of the periods and a time.
func (all Periods) distance(m attendance.Minute) attendance.Minute {
	return max(all.start()-m, m-all.start())
}

// serve reports whether the periods fit a day without being moved. That holds in two cases. Period 1 begins soon after
// the start of the day, as after an assembly. Or the day is a second shift with its own period numbers, such as 7 to
// 12, which begin with the shift and fill most of it.
func (all Periods) serve(day attendance.Hours) bool {
	if day.Start <= all.start() {
		return all.distance(day.Start) <= maxAssembly
	}

	// The day starts after period 1. Find the period that would open a second shift.
	i := slices.IndexFunc(all, func(p Period) bool { return p.Until > day.Start+nearStart })
	if i < 0 || all[i].From < max(day.Start-nearStart, all.start()+minShift) {
		return false
	}
	return isDuring([]attendance.Hours{{Start: all[i].From, End: all[len(all)-1].Until}}, day.Start, day.End)
}

// within returns the periods moved by a delay, and cut off at the end of the last session. It leaves out a period that
// lies mostly outside the sessions.
func (all Periods) within(sessions []attendance.Hours, delay attendance.Minute) (kept Periods) {
	end := min(attendance.Extent(sessions).End, attendance.DayMinutes)
	for _, p := range all {
		p.From, p.Until = p.From+delay, p.Until+delay
		if 0 <= p.From && p.From < end && isDuring(sessions, p.From, p.Until) {
			p.Until = min(p.Until, end)
			kept = append(kept, p)
		}
	}
	return kept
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

// FindOutside reports a lesson whose form would put it mostly outside the sessions of its group. It returns nil if the
// lesson is inside them, or keeps its stored times. It also returns nil for an activity, a cancelled lesson, and a
// school without hours. It ignores fields that it cannot parse, because [Save] refuses those.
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
			f, err := unchecked.Tx(s).Fact(attendance.LessonFact, e.ID)
			if err != nil {
				return err
			}
			stored := unmarked(f)
			if stored.From == from && stored.Until == until {
				return nil
			}
			e.GroupID = stored.GroupID
		}

		_, own, err := readHours(unchecked.Tx(s), e.GroupID, day)
		if err != nil {
			return err
		}
		sessions, isSpecial := own.Planned(day)
		// If neither a special day nor a schedule applies, the school has no hours to compare with.
		if (isSpecial || own.Version(day) != nil) && !isDuring(sessions, from, until) {
			found = &Outside{From: from, Until: until, Sessions: sessions}
		}
		return nil
	})
	return found, err
}
