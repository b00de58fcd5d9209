package admin

import (
	"fmt"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the form on Home that ends the accounts of people who have left the school, and the button that
// undoes a person's departure.

// ReadDepartureUndo returns the button that undoes the latest departure of a user, and when that was entered. Both are
// zero if there is nothing to undo.
func ReadDepartureUndo(tx *access.Scope, user uint64) (ui.Undo, time.Time, error) {
	act, err := people.LatestDeparture(tx, user)
	if err != nil || act.ID == 0 {
		return ui.Undo{}, time.Time{}, err
	}
	button, err := page.UndoButton(tx, act.ID, "person.leaves.undo")
	return button, page.Zone(tx.Params().Zone).Local(act.At), err
}

// readEarlierLeavers lists the people who left before an upgrade, and are still active.
func readEarlierLeavers(tx *access.Scope, d *AdminHome) error {
	all, err := people.OtherLeavers(tx)
	if err != nil {
		return err
	}

	for _, l := range all {
		if l.IsGraduate {
			d.Leavers.Graduates++
			continue
		}
		stays := ui.Choice{ID: l.ID, Name: tx.NameInSchool(l.ID, l.Name)}
		stays.Picked = d.Values.Has(fmt.Sprint("pick.", l.ID)) || l.MayStay && len(d.Values) == 0
		d.Leavers.People = append(d.Leavers.People, EarlierLeaver{Choice: stays, LastDay: l.Last.Time()})
	}
	return nil
}

// settleLeavers ends the accounts of the earlier leavers, except those who are ticked as staying.
func settleLeavers(r *page.Request, in *page.Form, d *AdminHome) (page.Next, error) {
	return page.Submit(r, in, d, paths.Admin, bulk.Task{Kind: bulk.SettleLeavers, Users: in.PickedIDs()},
		leaversSettled)
}

// leaversSettled returns the response when the task of settleLeavers has ended.
func leaversSettled(_ *page.Request, _ *page.Form, _ *AdminHome, o bulk.Outcome) (page.Next, error) {
	return page.Done(paths.Admin, "leavers_settled"), o.Err
}
