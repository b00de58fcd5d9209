package roster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/store"
)

// This file corrects a pupil's first day. For example, new pupils start on Thursday, but were imported from Monday on,
// and so are absent for three days. Importing them again from Thursday on takes those days out of their groups.
//
// A pupil who is really absent on those days looks the same. So only the user's explicit choice changes a past day.

// FirstDays states what an import does with a pupil who is already in the class of her line, but has no attendance
// before the day of the import. The zero value keeps her first day without a warning.
type FirstDays string

// All other choices. A first day that stays gets the warning KeptFirstDay.
const (
	KeepFirstDays       FirstDays = "keep"
	MoveComingFirstDays FirstDays = "coming" // moves a first day that is today or later
	MoveAllFirstDays    FirstDays = "all"
)

// KeptFirstDay is the code of the warning about a first day that MoveAllFirstDays would move.
const KeptFirstDay invalid.Code = "kept_first_day"

// confirmFirstDays is the word in the parameter confirm that chooses MoveAllFirstDays.
const confirmFirstDays = "first_days"

// ReadFirstDays reads the choice from the parameters on and confirm.
func ReadFirstDays(q *input.Query) FirstDays {
	if q.Text("on") == "" {
		return ""
	}
	if slices.Contains(strings.Split(q.Text("confirm"), ","), confirmFirstDays) {
		return MoveAllFirstDays
	}
	return MoveComingFirstDays
}

// planFirstDay moves the start of all of a pupil's memberships to the day of the import, if she has no attendance
// before that day and Options.FirstDays allows it. all contains her memberships. A pupil who has ever changed or left a
// group is not new, and keeps her days. So does a pupil who is in the report of a closed month.
func (p *planner) planFirstDay(w *work, all []store.Membership) error {
	if len(classNames(p.during(all, attendance.Always()))) != 1 {
		return nil
	}

	first := p.On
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
		first = min(first, stay.Since)
		moves = append(moves,
			move{seat: place, step: makeRoom, days: noDaysFrom(stay.Since)},
			move{seat: place, step: join, days: attendance.DayRange{Since: p.On, Until: stay.Until}},
		)
	}
	if len(moves) == 0 {
		return nil
	}

	if p.FirstDays == MoveAllFirstDays || p.FirstDays == MoveComingFirstDays && first >= p.today {
		w.moves = append(w.moves, moves...)
		w.change("first_day")
	} else {
		w.keptFirstDay = first
	}
	return nil
}

// firstDayWarning returns the warning of a row with keptFirstDay.
func (w *work) firstDayWarning() Diagnostic {
	const reason = "stays %v, with any absences since: if the pupil had not joined the school yet, confirm %s"
	return Diagnostic{
		Sheet: w.Sheet, Line: w.Line, Text: shorten(w.Name), Field: "first_day", Code: KeptFirstDay,
		Args: []string{w.keptFirstDay.String()}, Reason: fmt.Sprintf(reason, w.keptFirstDay, confirmFirstDays),
	}
}

// MovesFirstDay reports whether the row gives a pupil a later first day.
func (r Row) MovesFirstDay() bool { return slices.Contains(r.Changed, "first_day") }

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
