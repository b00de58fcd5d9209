package roster

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/store"
)

// An import can be backdated: on 20 July, it may put pupils into their classes from 14 July on. That changes who was
// expected in each class on past days, and perhaps a closed month, whose attendance report is already signed. This file
// computes that impact, so that the user can confirm it first.

// errImpactGrew stops an import whose impact exceeds what the user confirmed after the dry run.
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
	// Users who are missing from the file leave their classes only if every row was accepted and no sheet was
	// overlooked.
	if len(rows) == len(r.rows) && !r.ignoresSheets {
		rows = append(rows, r.missing...)
	}
	for _, w := range rows {
		if err := w.addTo(draft, r.On); err != nil {
			return classlist.Impact{}, err
		}
	}
	return draft.Impact()
}

// addTo records in a draft of the class lists which groups the person of a row joins and leaves on a day.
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
