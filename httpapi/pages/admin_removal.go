package pages

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that removes people who were entered by mistake. A person's page and the list of people
// both lead to it.

func (s *Site) removalPage() page[ui.RemovalPage] {
	return newPage(s, "admin", readRemoval, peopleParams...)
}

// readRemoval reads the question, unless the page has the result.
func readRemoval(r *request, d *ui.RemovalPage) error {
	if d.IsDone {
		return nil
	}
	d.Action = filtered(r, removalPath)
	return r.readState(func(tx *access.Scope) error {
		m, err := people.PickMistaken(tx, d.Picked.IDs)
		if err != nil {
			return err
		}
		labelNumberless(tx, m.Users)
		setPicked(r, m.Picked, &d.Picked)
		d.CheckIns = m.CheckIns
		return nil
	})
}

func removePicked(r *request, in *form, d *ui.RemovalPage) (next, error) {
	ids, err := in.pickedPeople()
	if err != nil {
		return nil, err
	}
	d.Picked.IDs = ids
	if err := r.query.Done(); err != nil {
		return nil, err
	}

	m, seq, err := people.RemoveAll(r.Context(), r.Caller, in.keyFor("remove"), ids, in.text("confirmed") != "")
	if err != nil {
		return nil, err
	}
	setPicked(r, m.Picked, &d.Picked)
	d.IsDone, d.CheckIns = true, m.CheckIns
	d.Undo = ui.Undo{Seq: seq, Label: "removal.undo", Return: d.Picked.List}
	return stay(http.StatusOK), nil
}

// readRemovalUndo returns the button that undoes the removal of a user. It is zero if there is nothing to undo, as for
// a person who was removed by undoing her import.
func readRemovalUndo(tx *access.Scope, u attendance.User) (ui.Undo, error) {
	if !u.Removed || u.Erased {
		return ui.Undo{}, nil
	}
	act, err := tx.LatestActAbout(u.ID, attendance.RemovalAct)
	if err != nil || act.ID == 0 {
		return ui.Undo{}, err
	}
	return undoButton(tx, act.ID, "removal.undo")
}
