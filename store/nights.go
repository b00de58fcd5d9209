package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A night session crosses midnight, so "today" is not always the calendar day. This file finds the sessions that are
// running at a given time. Schedules apply to the whole school (the site), to a group, or to one person.

// Nights is a set of running sessions that belong to a day other than the current calendar day. An example is Monday's
// session from 22:00 to 06:00, on Tuesday at 01:00.
type Nights []attendance.DatedSession

// Nights returns the running sessions of the site, its groups and its people that belong to a day other than the
// calendar day of now.
func (r *ReadTx) Nights(now attendance.Millis) (Nights, error) {
	today := r.dayOf(now)
	all, err := r.runningSessions(now)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(s attendance.DatedSession) bool { return s.Day == today }), nil
}

// runningSessions returns the distinct sessions that are running at now for the site, a group or a person. To save
// work, it returns nil if the school has no session that is open at midnight.
func (r *ReadTx) runningSessions(now attendance.Millis) (all []attendance.DatedSession, err error) {
	today := r.dayOf(now)
	g, err := r.Register(today.Only())
	if err != nil || !g.HasNights() {
		return nil, err
	}
	add := func(f attendance.EvalInput) {
		if s := f.Running(now); s.Number != 0 && !slices.Contains(all, s) { // Number is 0 on a day without sessions.
			all = append(all, s)
		}
	}

	// Try the site's schedule, then a member of each group that has its own hours, then each person with an own
	// schedule.
	add(g.site)
	var groups []uint64
	for _, fact := range g.site.Entered {
		groups = append(groups, fact.Content.NamedGroups()...)
	}
	slices.Sort(groups)
	for _, group := range slices.Compact(groups) {
		f := g.site
		f.Groups = map[uint64]attendance.DaySet{group: {attendance.Always()}}
		add(f)
	}
	for row := range r.FactRowsWithRemoved(attendance.AssignmentFact, 1) {
		if row.Subject == 0 || row.Until < today {
			continue
		}
		f, err := g.Schedule(row.Subject)
		if err != nil {
			return nil, err
		}
		add(f)
	}
	return all, nil
}

// Has reports whether one of the nights belongs to a day.
func (n Nights) Has(day attendance.Day) bool {
	return slices.ContainsFunc(n, func(s attendance.DatedSession) bool { return s.Day == day })
}

// PresentSince returns the time from which check-ins count as current: the last midnight, or the opening of a running
// session if that is earlier.
func (r *ReadTx) PresentSince(now attendance.Millis) (attendance.Millis, error) {
	zone := r.params.Zone
	since := zone.Start(r.dayOf(now))
	all, err := r.runningSessions(now)
	if err != nil {
		return 0, err
	}
	for _, s := range all {
		since = min(since, zone.At(s.Day, s.Start+s.Opens)) // s.Opens is negative if check-ins may precede the start.
	}
	return since, nil
}

// Running returns a user's running session at the given time. For user 0, it returns the site's session.
func (r *ReadTx) Running(user uint64, at attendance.Millis) (attendance.DatedSession, error) {
	g, err := r.Register(r.dayOf(at).Only())
	if err != nil {
		return attendance.DatedSession{}, err
	}
	f, err := g.Schedule(user)
	if err != nil {
		return attendance.DatedSession{}, err
	}
	return f.Running(at), nil
}

// dayOf returns the local day of a time. Unlike DayAt, it ignores the replicated clock.
func (r *ReadTx) dayOf(t attendance.Millis) attendance.Day {
	day, _ := r.params.Zone.Day(t)
	return day
}

// HasNights reports whether anyone in the school may have a session that is open at midnight.
func (g *Register) HasNights() bool { return g.site.HasNights() }

// Schedule returns the data that determines a user's sessions, or ErrNotFound. For user 0, it returns the site's data.
func (g *Register) Schedule(user uint64) (attendance.EvalInput, error) {
	if user == 0 {
		return g.site, nil
	}
	u, err := g.tx.User(user)
	if err != nil {
		return g.site, err
	}
	return g.entered(u)
}
