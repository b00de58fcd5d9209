package roster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/store"
)

// An import can be backdated: on 20 July, it may put pupils into their classes from 14 July on. That changes who was
// expected in each class on past days, and perhaps a closed month, whose attendance report is already signed. This file
// computes that impact, so that the user can confirm it first.

// readImpact returns how the plan changes the class lists of past days. Only a backdated import, or a later first day,
// changes any.
func (r *run) readImpact(tx *store.ReadTx, today attendance.Day) (classlist.Impact, error) {
	draft, err := classlist.NewDraft(tx, today)
	if err != nil {
		return classlist.Impact{}, err
	}

	isPast := func(m move) bool { return m.days.Since < today }
	for _, w := range slices.Concat(r.rows, r.replaced, r.deactivated()) {
		if w.Status == Refused || !slices.ContainsFunc(w.moves, isPast) {
			continue
		}
		if err := w.addTo(draft); err != nil {
			return classlist.Impact{}, err
		}
	}
	return draft.Impact()
}

// addTo records in a draft of the class lists which groups the person of a row joins and leaves.
func (w *work) addTo(draft *classlist.Draft) (err error) {
	var person *classlist.Person
	if w.ID == 0 {
		person = draft.Newcomer(w.Name)
	} else if person, err = draft.Person(w.ID); err != nil {
		return err
	}
	for _, m := range w.moves {
		person.Join(*m.group, m.part, m.days)
	}
	return nil
}
