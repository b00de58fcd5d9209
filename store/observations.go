package store

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Observations returns a user's stored observations during p.
func (r *ReadTx) Observations(user uint64, p attendance.DayRange) (attendance.Observations, error) {
	facts, err := r.factsOfDays(observationBit|user, p)
	if err != nil {
		return nil, err
	}
	return attendance.ObservationsIn(facts), nil
}

// factsOfDays returns the facts with a subject on some days. Each such fact must last one day. It reads none after the
// period.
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

// observations returns the stored observations of a user, and those that follow from the roll calls of some groups.
func (g *Register) observations(user uint64, groups map[uint64]attendance.DaySet) (attendance.Observations, error) {
	all, err := g.tx.Observations(user, g.period.Widen(1))
	if err != nil {
		return nil, err
	}

	stored := len(all)
	for group, days := range groups {
		calls, err := g.rollCallsOf(group)
		if err != nil {
			return nil, err
		}
		for i := range calls {
			if o, ok := calls[i].Observation(user); ok && days.Overlaps(o.Days()) {
				all = append(all, attendance.Observed{Observation: o})
			}
		}
	}
	if len(all) > stored {
		// Sort is stable, so simultaneous roll calls would otherwise keep the random order of the map.
		slices.SortStableFunc(all[stored:], func(a, b attendance.Observed) int {
			return cmp.Compare(a.GroupID, b.GroupID)
		})
		all.Sort()
	}
	return all, nil
}

// rollCallsOf returns the roll calls of a group that have no stored observations.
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
	g.rollCalls[group] = calls
	return calls, nil
}

// IsClosedFor reports whether the month of day is closed in any group that the user's day counts for.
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
