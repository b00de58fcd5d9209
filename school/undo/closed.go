package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// A closed month has a signed report for each group, and a later change stores a revision of that report. This file
// finds the closed months that an undo affects. Before the undo, it reads them from the plan. Afterwards the plan is
// empty, so it reads them from the undo's events, which also works for a retry.

// closedMonths collects closed months.
type closedMonths struct {
	s     *access.Scope
	past  attendance.DayRange // the days that may be in a closed month
	found map[recap.Selection]bool
}

func newClosedMonths(s *access.Scope) closedMonths {
	return closedMonths{s, attendance.DayRange{Until: s.Today() + 1}, make(map[recap.Selection]bool)}
}

// list returns the months, ascending, and within a month by group.
func (m closedMonths) list() []recap.Selection {
	return slices.SortedFunc(maps.Keys(m.found), func(a, b recap.Selection) int {
		return cmp.Or(cmp.Compare(a.Days.Since, b.Days.Since), cmp.Compare(a.GroupID, b.GroupID))
	})
}

func (m closedMonths) add(months []recap.Selection) {
	for _, month := range months {
		m.found[month] = true
	}
}

// addGroup adds a group's closed months that overlap the days.
func (m closedMonths) addGroup(group uint64, days ...attendance.DayRange) {
	m.add(recap.ClosedMonthsOfGroup(unchecked.Tx(m.s), group, attendance.DaySet(days).Within(m.past)))
}

// addUser adds the closed months in which a user's days count.
func (m closedMonths) addUser(user uint64, days ...attendance.DayRange) error {
	for _, p := range attendance.DaySet(days).Within(m.past) {
		months, err := recap.ClosedMonths(unchecked.Tx(m.s), user, p)
		if err != nil {
			return err
		}
		m.add(months)
	}
	return nil
}

// addRevert adds the closed months that a revert affects. since is the day of the act.
func (m closedMonths) addRevert(x store.Revert, since attendance.Day) error {
	switch contentOf(x).(type) {
	case attendance.Note, attendance.Correction:
		months, err := facts.ChangedMonths(m.s, x.After.Fact.Content, x.Before.Fact.Content)
		if err != nil {
			return err
		}
		m.add(months)
		return nil
	case attendance.RollCall:
		m.addGroup(x.GroupID, x.Days...)
		return nil
	}
	switch x.Kind {
	case store.CheckInRevert:
		return m.addCheckIn(x.After.CheckIn)
	case store.AccountRevert:
		return m.addUser(x.UserID, x.Days.Plus(m.daysWithWaitingScans(x, since))...)
	case store.MembershipRevert:
		for i, restored := range x.Before.Memberships {
			if restored.Part == store.Member {
				m.addGroup(restored.Group, restored.Days.Differences(x.After.Memberships[i].Days)...)
			}
		}
		return nil
	}
	return m.addUser(x.UserID, x.Days...)
}

// addCheckIn adds the closed months of a check-in. One after midnight may belong to the session of the day before.
func (m closedMonths) addCheckIn(e attendance.Event) error {
	tap, _ := e.Detail.(attendance.Tap)
	days, eve := tap.Day.Only(), tap.Day-1
	source, err := unchecked.Tx(m.s).Register(eve.Only())
	if err != nil {
		return err
	}
	_, f, err := source.Read(tap.UserID)
	if err != nil {
		return err
	}

	if slices.ContainsFunc(register.CheckInsOf(f, eve), func(x attendance.Sighting) bool { return x.Seq == e.Seq }) {
		days.Since = eve
	}
	return m.addUser(tap.UserID, days)
}

// daysWithWaitingScans returns the days that may change because the undo accepts the scans of a restored badge. These
// have waited as unknown badges from the day since on. A scan may belong to the session of the day before.
func (m closedMonths) daysWithWaitingScans(x store.Revert, since attendance.Day) (days attendance.DaySet) {
	for _, badge := range x.Before.User.BadgesSince(x.After.User) {
		spellings := []string{badge.Value}
		if badge.Kind == attendance.MachinePIN {
			spellings = slices.Collect(attendance.PINSpellings(badge.Value))
		}
		for day := since; day < m.past.Until; day++ {
			for _, badge.Value = range spellings {
				for range unchecked.Tx(m.s).UnknownBadges(day, badge) {
					days = days.With(attendance.DayRange{Since: day - 1, Until: day + 1})
				}
			}
		}
	}
	return days
}

// revisions contains what the events of an undo have changed in closed months.
type revisions struct {
	closedMonths
	recap.Cause

	since attendance.Day // the day of the act
}

// readRevisions returns the revisions that the undo of an act needs. last is the seq of its last step. A change in a
// closed month requires a reason, so there are none unless the request or a step has one. The step about an erased
// person stores no reason.
func readRevisions(s *access.Scope, act store.Act, last uint64, hasReason bool) (revisions, error) {
	decision, err := unchecked.Tx(s).Event(last)
	if err != nil || s.Viewer.Role != attendance.Admin {
		return revisions{}, err
	}
	step, _ := decision.Detail.(attendance.UndoStep)
	reason, err := unchecked.Tx(s).UndoReason(step)
	if err != nil || reason == "" && !hasReason {
		return revisions{}, err
	}
	return readSteps(s, act, last)
}

// readSteps returns what the steps of an act's undo have changed up to the decision last.
func readSteps(s *access.Scope, act store.Act, last uint64) (revisions, error) {
	r := revisions{closedMonths: newClosedMonths(s), Cause: recap.Cause{Seq: last, IsUndo: true}}
	r.Unsigned = make(map[uint64]attendance.DaySet)
	r.since, _ = s.Params().Zone.Day(act.At)

	for last != 0 {
		decision, err := unchecked.Tx(s).Event(last)
		if err != nil {
			return revisions{}, err
		}
		step, _ := decision.Detail.(attendance.UndoStep)
		for seq := step.First; seq < last; seq++ {
			if err := r.addEvent(seq); err != nil {
				return revisions{}, err
			}
		}
		last = step.Previous
	}
	r.Users = attendance.Union(r.Users, nil)
	return r, nil
}

// hasOtherChanges reports whether a closed month of a plan differs from its last revision for a person whom the undo
// does not concern. The undo's revision would sign that change under a wrong reason. Closing by hand afterwards is no
// substitute, because it keeps the signed absences that the undo has taken back.
func (p Plan) hasOtherChanges(s *access.Scope) (bool, error) {
	if len(p.Closed) == 0 {
		return false, nil
	}
	earlier, err := readSteps(s, p.Act.Act, p.LastStep)
	if err != nil {
		return false, err
	}

	users := earlier.Users
	for _, c := range p.Changes {
		if c.Stays || c.What == RollCall && !c.Deletes { // The marks of a save have changes of their own.
			continue
		}
		concerned := attendance.Effect{Users: []uint64{c.UserID}, Days: p.Days}
		if c.What == RollCall {
			concerned.Users, concerned.Groups = nil, []uint64{c.GroupID}
		}
		more, err := unchecked.Tx(s).UsersOf(concerned)
		if err != nil {
			return false, err
		}
		users = append(users, more...)
	}
	return recap.HaveChangedBeyond(s, p.Closed, users)
}

// addEvent adds what one event of the undo has changed.
func (r *revisions) addEvent(seq uint64) error {
	e, err := unchecked.Tx(r.s).Event(seq)
	if err != nil {
		return err
	}

	effect := e.Effect(r.s.Params().Zone)
	switch d := e.Detail.(type) {
	case attendance.MembershipChange:
		r.Users = append(r.Users, d.Users...)
		r.addGroup(d.GroupID, d.Since.Onwards())
		return nil
	case attendance.UserChange: // Only a membership reaches back before the act.
		effect = attendance.Effect{Users: []uint64{d.User.ID}, Days: r.since.Onwards()}
	case attendance.Fact:
		if d.Kind() == attendance.RollCallFact && e.Restores() { // The marks of a save have events of their own.
			return nil
		}
		r.unsign(d)
	}

	users, err := unchecked.Tx(r.s).UsersOf(effect)
	if err != nil {
		return err
	}
	r.Users = append(r.Users, users...)
	for _, user := range users {
		if err := r.addUser(user, effect.Days); err != nil {
			return err
		}
	}
	return nil
}

// unsign records the absences that a fact has stated. A signed report would otherwise keep them.
func (r *revisions) unsign(f attendance.Fact) {
	var users []uint64
	switch c := f.Content.(type) {
	case attendance.Observation, attendance.Correction:
		users = []uint64{f.Subject()}
	case attendance.RollCall:
		users = c.Missing
	}
	for _, user := range users {
		r.Unsigned[user] = r.Unsigned[user].With(f.Days())
	}
}
