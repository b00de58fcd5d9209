package classlist

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Attendance codes, such as present or late, are computed from check-ins, hours and leave. So editing last week's hours
// can make pupils late after the fact, even in a closed month, whose report is final. This file finds such effects
// before the edit is saved: it computes each person's days (attendance.Evaluate) with and without the edit. An
// attendance.EvalInput contains one person's data for that, and an attendance.Mark is the result for one session, that
// is, one period of school hours.

// SchoolDays counts the past days on which an [Edit] changes a person's attendance code or minutes.
type SchoolDays struct {
	attendance.Dates
	Days     int
	Recorded int // the days on which one of the people had attended or had leave
	People   int
}

// Edit is a change to the inputs of attendance codes, other than memberships: hours, the calendar, leave or settings.
type Edit struct {
	Days  attendance.DayRange // includes all days that may change
	Users []uint64            // includes all people who may be affected, ascending; nil for everyone

	// Apply returns a person's input as it will be after the change. It must not modify the slices and maps of f.
	Apply func(user uint64, f attendance.EvalInput) attendance.EvalInput
}

// usersPerFetch bounds the check-ins that a comparison keeps in memory.
const usersPerFetch = 64

// Impact computes the attendance of the affected people with and without the edit, and returns the difference.
//
// Today and later days count only as part of a closed month. For example, if June is closed on the 20th, new hours for
// the 25th change no past day, but they change June.
func (e Edit) Impact(ctx context.Context, tx *store.ReadTx, now attendance.Millis) (Impact, error) {
	c := comparison{
		tx: tx, now: now, days: make(map[attendance.Day]bool), codes: make(map[report]bool),
		minutes: make(map[report]bool),
	}
	c.today, _ = tx.Params().Zone.Day(now)
	users, days, err := e.reach(tx, c.today)
	if err != nil || len(users) == 0 {
		return Impact{}, err
	}
	// A register loads each person's data. The hours that staff have worked also depend on the two previous days.
	register, err := tx.Register(days.Widen(2))
	if err != nil {
		return Impact{}, err
	}
	register.CodesOnly = true // Skip the places of check-ins, which affect neither codes nor minutes.

	for some := range slices.Chunk(users, usersPerFetch) {
		if err := ctx.Err(); err != nil {
			return Impact{}, err
		}
		register.Prefetch(some)
		for _, id := range some {
			u, before, err := register.Read(id)
			if errors.Is(err, store.ErrNotFound) { // The state machine refuses the change.
				continue
			}
			if err != nil {
				return Impact{}, err
			}
			c.add(u, before, e.Apply(id, before), days)
		}
	}
	return c.impact()
}

// reach returns the people and the days to compare. If the edit concerns everyone, the days before the first membership
// are skipped, so that a mistyped year costs no time.
func (e Edit) reach(tx *store.ReadTx, today attendance.Day) (users []uint64, days attendance.DayRange, _ error) {
	days = e.Days.Within(attendance.DayRange{Until: endOfClosedDays(tx, today)})
	if days.IsEmpty() {
		return nil, days, nil
	}
	if e.Users != nil {
		return e.Users, days, nil
	}
	groups, err := tx.GroupsDuring(days)
	if err != nil {
		return nil, days, err
	}

	// Collect all members of those groups, and the first day on which any of them is a member.
	first := days.Until
	for _, g := range groups {
		all, err := tx.MembershipsIn(g.ID)
		if err != nil {
			return nil, days, err
		}
		for _, m := range all {
			if stays := m.Days.Within(days); m.Part == store.Member && len(stays) > 0 {
				users, first = append(users, m.User), min(first, stays[0].Since)
			}
		}
		users = append(users, tx.FormerMembers(g.ID, days)...)
	}

	days.Since = max(days.Since, first-1) // The day on which a person left can still count.
	return attendance.Union(users, nil), days, nil
}

// endOfClosedDays returns the first day on which a change needs no confirmation. That is today, or the first day of the
// next month if a group has already closed this month.
func endOfClosedDays(tx *store.ReadTx, today attendance.Day) attendance.Day {
	end := today
	for row := range tx.FactRows(attendance.ClosingFact, 0) {
		end = max(end, row.Until)
	}
	return end
}

// comparison collects the differences that an edit makes.
type comparison struct {
	tx    *store.ReadTx
	now   attendance.Millis
	today attendance.Day

	people         int                     // number of people with a past day that changes
	days           map[attendance.Day]bool // the past days that change; true if attendance was recorded
	codes, minutes map[report]bool         // the reports in which codes change, and those in which minutes do
}

// add compares one person's days before and after the edit. A day counts as past only when its session is over: at
// 01:00, the night session that began yesterday is not past yet.
func (c *comparison) add(u attendance.User, before, after attendance.EvalInput, days attendance.DayRange) {
	sameCode := func(a, b attendance.Mark) bool { return a.Code == b.Code }
	sameMinutes := func(a, b attendance.Mark) bool { return a.Late == b.Late && a.LeftEarly == b.LeftEarly }
	// present is the first day that is not past yet.
	isAffected, present := false, min(c.today, before.Running(c.now).Day)
	for day := days.Since; day < days.Until; day++ {
		old, changed := attendance.Evaluate(before, day, c.now).Marks, attendance.Evaluate(after, day, c.now).Marks
		var reports map[report]bool
		switch {
		case !slices.EqualFunc(old, changed, sameCode):
			reports = c.codes
		case !slices.EqualFunc(old, changed, sameMinutes) || c.worksOtherHours(u, before, after, day):
			reports = c.minutes
		default:
			continue
		}

		for _, group := range before.GroupsOn(day) {
			reports[report{group, day.Month()}] = true
		}
		if day < present {
			c.days[day] = c.days[day] || slices.ContainsFunc(old, isRecorded)
			isAffected = true
		}
	}
	if isAffected {
		c.people++
	}
}

// worksOtherHours reports whether the timesheet of a member of the staff changes on a day, as after a longer break.
func (c *comparison) worksOtherHours(u attendance.User, before, after attendance.EvalInput, day attendance.Day) bool {
	if u.Role == attendance.Student || !before.IsMember(day) {
		return false
	}
	return attendance.MinutesOn(before, day, c.now) != attendance.MinutesOn(after, day, c.now)
}

// isRecorded reports whether a session has an entry such as an arrival or leave, rather than the lack of one.
func isRecorded(m attendance.Mark) bool { return !m.Code.IsMissing() && m.Code != attendance.NoSchool }

// impact returns the collected differences.
func (c *comparison) impact() (Impact, error) {
	// A change of minutes alters a closed report only if its last revision includes minutes.
	for r := range c.minutes {
		revisions, err := c.tx.Closings(r.group, r.month)
		if err != nil {
			return Impact{}, err
		}
		if n := len(revisions); n > 0 && revisions[n-1].HasMinutes {
			c.codes[r] = true
		}
	}
	closed, err := closedAmong(c.tx, c.codes)
	if err != nil {
		return Impact{}, err
	}

	school := SchoolDays{Days: len(c.days), People: c.people}
	if days := slices.Sorted(maps.Keys(c.days)); len(days) > 0 {
		school.First, school.Last = days[0], days[len(days)-1]
	}
	for _, isRecorded := range c.days {
		if isRecorded {
			school.Recorded++
		}
	}
	return Impact{School: school, Closed: closed}, nil
}

// UnconfirmedError refuses a change whose impact the caller's [Confirmation] does not cover. Nothing has been saved.
type UnconfirmedError struct{ Impact Impact }

// Error implements error.
func (e UnconfirmedError) Error() string {
	return fmt.Sprintf("change needs a confirmation: it alters past days from %q on, and the closed months %v",
		e.Impact.Since(), e.Impact.Months())
}

// Check returns an [UnconfirmedError] unless a change with an impact may be saved.
func (c Confirmation) Check(i Impact) error {
	if c.Covers(i) {
		return nil
	}
	return UnconfirmedError{i}
}
