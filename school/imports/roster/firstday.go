package roster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file corrects a pupil's first day. For example, new pupils start on Thursday, but were imported from Monday on,
// and so are absent for three days. Importing them again from Thursday on takes those days out of their groups.

// planFirstDay moves the start of all of a pupil's memberships to the day of the import, if she has no attendance
// before that day. all contains her memberships. A pupil who has ever changed or left a group is not new, and keeps her
// days. So does a pupil who is in the report of a closed month.
func (p *planner) planFirstDay(w *work, all []store.Membership) error {
	var moves []move
	for _, m := range all {
		if len(m.Days) != 1 || p.tx.IsArchived(m.Group) || m.Days[0].Until <= p.On {
			return nil
		}
		stay, place := m.Days[0], seat{p.byID[m.Group], m.Part}
		if stay.Since >= p.On {
			continue
		}
		isUsed, err := p.isUsed(w.ID, m.Group, attendance.DayRange{Since: stay.Since, Until: p.On})
		if err != nil || isUsed {
			return err
		}
		moves = append(moves,
			move{seat: place, step: makeRoom, days: noDaysFrom(stay.Since)},
			move{seat: place, step: join, days: attendance.DayRange{Since: p.On, Until: stay.Until}},
		)
	}

	if len(moves) > 0 && len(classNames(p.during(all, attendance.Always()))) == 1 {
		w.moves = append(w.moves, moves...)
		w.change("first_day")
	}
	return nil
}

// isUsed reports whether a pupil's days in a group belong to a closed month, or have a check-in, a note, a correction
// or a teacher's mark other than absent.
func (p *planner) isUsed(pupil, group uint64, days attendance.DayRange) (bool, error) {
	records, _, err := p.tx.Attendances(store.Query{From: days.Since, To: days.Until - 1, UserID: pupil, Limit: 1})
	if err != nil || len(records) > 0 {
		return true, err
	}
	facts, err := p.tx.FactsAbout(pupil, days)
	if err != nil || len(facts) > 0 {
		return true, err
	}
	closings, err := p.tx.Closings(group, days)
	if err != nil || len(closings) > 0 {
		return true, err
	}

	marks, err := p.tx.Observations(pupil, days)
	isSeen := func(o attendance.Observed) bool { return o.Saw != attendance.Absent }
	if err != nil || slices.ContainsFunc(marks, isSeen) {
		return true, err
	}
	// A roll call of an earlier release stores no observations, and names only the missing pupils.
	calls, err := p.tx.RollCalls(group, days)
	if err != nil {
		return true, err
	}
	return slices.ContainsFunc(calls, func(f attendance.Fact) bool {
		call, _ := f.Content.(attendance.RollCall)
		return !call.IsObserved && !slices.Contains(call.Missing, pupil)
	}), nil
}
