package store

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// An observation is a teacher's mark for one person in one session of a school day: present, late or absent. Most
// observations are stored as facts, the general form of entered data. A roll call that only lists the missing members
// stores none, so its observations are derived when they are read.

// Observations returns a user's stored observations during p.
func (r *ReadTx) Observations(user uint64, p attendance.DayRange) (attendance.Observations, error) {
	facts, err := r.factsOfDays(observationBit|user, p)
	if err != nil {
		return nil, err
	}
	return attendance.ObservationsIn(facts), nil
}

// factsOfDays is like FactsAbout for facts that each last one day. That lets it stop at the first fact after p.
func (r *ReadTx) factsOfDays(subject uint64, p attendance.DayRange) (all []attendance.Fact, _ error) {
	for k, v := range r.rows(bucketFacts, keyFact(subject, p.Since+1, nil), idLen) {
		if dayOf(k[idLen:]) > p.Until {
			break
		}
		f, err := decodeFact(v)
		if err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

// observations returns a user's stored observations, and those that follow from the roll calls of the user's groups.
// groups contains the days of each membership. The result covers the report's range, widened by a day.
func (g *Register) observations(user uint64, groups map[uint64]attendance.DaySet) (attendance.Observations, error) {
	all, err := g.tx.Observations(user, g.period.Widen(1))
	if err != nil {
		return nil, err
	}

	ids := make([]uint64, 0, 8) // on the stack, unlike the result of slices.Sorted
	for group := range groups {
		ids = append(ids, group)
	}
	slices.Sort(ids) // Simultaneous roll calls are ordered by group.
	for _, group := range ids {
		calls, err := g.rollCallsOf(group)
		if err != nil {
			return nil, err
		}
		all = g.withRollCalls(all, calls, user, groups[group])
	}
	return all, nil
}

// withRollCalls merges a user's stored observations, rest, with those that calls imply for the user on the given days.
// Both inputs and the result are sorted.
func (g *Register) withRollCalls(
	rest attendance.Observations, calls []attendance.RollCall, user uint64, days attendance.DaySet,
) attendance.Observations {
	if len(calls) == 0 {
		return rest
	}
	all := slices.Grow(g.spare.observations, len(rest)+len(calls))
	g.spare.observations = nil
	for i := range calls {
		o, ok := calls[i].Observation(user)
		if !ok || !days.Overlaps(o.Day.Only()) {
			continue
		}
		for len(rest) > 0 && !o.Precedes(&rest[0].Observation) {
			all, rest = append(all, rest[0]), rest[1:]
		}
		all = append(all, attendance.Observed{Observation: o})
	}
	return append(all, rest...)
}

// rollCallsOf returns the roll calls of a group that have no stored observations, by day, session and time.
func (g *Register) rollCallsOf(group uint64) ([]attendance.RollCall, error) {
	calls, isRead := g.rollCalls[group]
	if isRead {
		return calls, nil
	}

	facts, err := g.tx.RollCalls(group, g.period.Widen(1))
	if err != nil {
		return nil, err
	}
	for _, f := range facts {
		if call, _ := f.Content.(attendance.RollCall); !call.IsObserved {
			calls = append(calls, call)
		}
	}
	slices.SortStableFunc(calls, func(a, b attendance.RollCall) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Session, b.Session), cmp.Compare(a.At, b.At))
	})
	g.rollCalls[group] = calls
	return calls, nil
}

// IsClosedFor reports whether the month of day is closed, which means that its report is final, in any group that the
// user's day counts for.
func (r *ReadTx) IsClosedFor(user uint64, day attendance.Day) (bool, error) {
	groups, err := r.DaysIn(user, day.Only())
	if err != nil {
		return false, err
	}

	for group, days := range groups {
		if days.Overlaps(day.Only()) && r.lastClosing(group, day.Month()) != nil {
			return true, nil
		}
	}
	return false, nil
}
