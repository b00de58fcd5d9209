package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Outages returns the facts about the gates that were out of service during p, sorted by day.
func (r *ReadTx) Outages(p attendance.DayRange) ([]attendance.Fact, error) {
	return r.factsOfDays(outageBit, p)
}

// isInOutage reports whether a gate's outage may be the cause of an absence.
func (t *Turnouts) isInOutage(a attendance.Absence) (bool, error) {
	day := a.Session.Day
	all, isRead := t.outages[day]
	if !isRead {
		var err error
		if all, err = t.tx.Outages(day.Only()); err != nil {
			return false, err
		}
		t.outages[day] = all
	}

	return slices.ContainsFunc(all, func(f attendance.Fact) bool {
		o, _ := f.Content.(attendance.Outage)
		return o.Explains(a, t.tx.params.Zone)
	}), nil
}
