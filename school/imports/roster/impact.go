package roster

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/store"
)

var errImpactGrew = errors.New("the import would change past days or a closed month that its check did not show: " +
	"check the file again")

// readImpact returns how the plan changes the class lists of past days. Only an import that is backdated with
// Options.On changes any.
func (r *run) readImpact(tx *store.ReadTx, today attendance.Day) (classlist.Impact, error) {
	if r.On >= today {
		return classlist.Impact{}, nil
	}
	draft, err := classlist.NewDraft(tx, today)
	if err != nil {
		return classlist.Impact{}, err
	}

	rows := slices.DeleteFunc(slices.Clone(r.rows), func(w *work) bool { return w.Status == Refused })
	if len(rows) == len(r.rows) && !r.ignoresSheets { // Otherwise the missing users stay.
		rows = append(rows, r.missing...)
	}
	for _, w := range rows {
		if err := w.addTo(draft, r.On); err != nil {
			return classlist.Impact{}, err
		}
	}
	return draft.Impact()
}

// addTo adds the moves of a row to a draft.
func (w *work) addTo(draft *classlist.Draft, on attendance.Day) (err error) {
	if len(w.moves) == 0 {
		return nil
	}
	var person *classlist.Person
	if w.ID == 0 {
		person = draft.Newcomer(w.Name)
	} else if person, err = draft.Person(w.ID); err != nil {
		return err
	}
	for _, m := range w.moves {
		person.Join(*m.group, m.part, m.stay(on))
	}
	return nil
}
