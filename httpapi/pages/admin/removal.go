package admin

import (
	"net/http"

	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that removes people who were entered by mistake. A person's page and the list of people
// both lead to it.

func (s *Pages) removalPage() page.Page[RemovalPage] {
	return page.New(s.Site, "admin", readRemoval, peopleParams...)
}

// readRemoval reads the question, unless the page has the result.
func readRemoval(r *page.Request, d *RemovalPage) error {
	if d.IsDone {
		return nil
	}
	d.Action = filtered(r, paths.Removal)
	return r.ReadState(func(tx *access.Scope) error {
		m, err := people.PickMistaken(tx, d.Picked.IDs)
		if err != nil {
			return err
		}
		schoolday.LabelNumberless(tx, m.Users)
		setPicked(r, m.Picked, &d.Picked)
		d.CheckIns = m.CheckIns
		return nil
	})
}

func removePicked(r *page.Request, in *page.Form, d *RemovalPage) (page.Next, error) {
	ids, err := pickedPeople(in)
	if err != nil {
		return nil, err
	}
	d.Picked.IDs = ids
	if err := r.Params.Done(); err != nil {
		return nil, err
	}

	m, seq, err := people.RemoveAll(r.Context(), r.Caller, in.KeyFor("remove"), ids, in.Get("confirmed") != "")
	if err != nil {
		return nil, err
	}
	setPicked(r, m.Picked, &d.Picked)
	d.IsDone, d.CheckIns = true, m.CheckIns
	d.Undo = ui.Undo{Seq: seq, Label: "removal.undo", Return: d.Picked.List}
	return page.Stay(http.StatusOK), nil
}
