package pages

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the forms on a person's page that record that the person leaves the school, or returns to it. It
// also contains the form on Home that ends the accounts of earlier leavers.

// readLeaving fills in the form that deactivates a user, or activates the user again.
func readLeaving(tx *access.Scope, u attendance.User, d *ui.PersonAccount) error {
	var err error
	if d.Leaving.Undo, d.Leaving.Entered, err = readDepartureUndo(tx, u.ID); err != nil {
		return err
	}

	day := tx.Today()
	if u.Active && u.LastDay != 0 {
		day, d.Leaving.Planned = u.LastDay, u.LastDay.Time()
	}
	d.Leaving.Day = cmp.Or(d.Values.Get("last_day"), d.Values.Get("since"), day.String())
	if u.Active {
		since, err := people.AbsentSince(tx, u.ID)
		if err != nil || since == 0 {
			return err
		}
		d.Leaving.AbsentSince = since.Time()
		return nil
	}

	// Offer to rejoin the former groups. A new form selects all of them, and a submitted form keeps its selection.
	groups, err := people.FormerGroups(tx, u.ID)
	if err != nil {
		return err
	}
	for _, g := range groups {
		isPicked := d.Form.Act != "active" || d.Values.Has(fmt.Sprint("pick.", g.ID))
		d.Leaving.Former = append(d.Leaving.Former, ui.Choice{ID: g.ID, Name: g.Name, Picked: isPicked})
	}
	return nil
}

// readDepartureUndo returns the button that undoes the latest departure of a user, and when that was entered. Both are
// zero if there is nothing to undo.
func readDepartureUndo(tx *access.Scope, user uint64) (ui.Undo, time.Time, error) {
	act, err := people.LatestDeparture(tx.ReadTx, user)
	if err != nil || act.ID == 0 {
		return ui.Undo{}, time.Time{}, err
	}
	button, err := undoButton(tx, act.ID, "person.leaves.undo")
	return button, siteZone(tx.Params().Zone).local(act.At), err
}

// activateUser activates or deactivates a user, or cancels a planned last day.
func activateUser(r *request, in *form, d *ui.PersonPage) (next, error) {
	d.Form.Act = "active"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	if err := r.Need(r.Context(), id); err != nil {
		return nil, err
	}
	switch in.text("active") {
	case "true":
		return readmit(r, in, id)
	case "false":
		return deactivate(r, in, id)
	case "stays":
		then := done(userPath(id), "stays").naming(details{user: id})
		return then, people.CancelDeparture(r.Context(), r.Caller, in.keyFor("stay"), id)
	}
	return nil, problem.InvalidField("active", invalid.NotBoolean)
}

// deactivate ends a user's account and memberships after the last day. If the form has no last day, it only locks the
// account.
func deactivate(r *request, in *form, id uint64) (next, error) {
	key := in.keyFor("deactivate")
	if in.text("last_day") == "" {
		then := done(userPath(id), "deactivated").naming(details{user: id})
		return then, people.DeactivateUser(r.Context(), r.Caller, key, id)
	}
	lastDay, err := readDay(in.values, "last_day")
	if err != nil {
		return nil, err
	}
	departure := people.Departure{User: id, LastDay: lastDay}

	isDeactivated, err := people.Depart(r.Context(), r.Caller, key, departure)
	if err != nil {
		return nil, err
	}
	saved := details{user: id, days: lastDay.Only()}
	if !isDeactivated {
		return done(userPath(id), "leaves_later").naming(saved), nil
	}
	return done(userPath(id), "left_school").naming(saved), nil
}

// readmit activates a user, who rejoins the selected groups.
func readmit(r *request, in *form, id uint64) (_ next, err error) {
	back := people.Return{User: id, Groups: in.pickedIDs()}
	if len(back.Groups) > 0 || in.text("since") != "" {
		if back.Since, err = readDay(in.values, "since"); err != nil {
			return nil, err
		}
	}
	then := done(userPath(id), "readmitted").naming(details{user: id, groups: back.Groups, days: back.Since.Onwards()})
	return then, people.Readmit(r.Context(), r.Caller, in.keyFor("activate"), back)
}

// readEarlierLeavers lists the people who left before an upgrade, and are still active.
func readEarlierLeavers(tx *access.Scope, d *ui.AdminHome) error {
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
		d.Leavers.People = append(d.Leavers.People, ui.EarlierLeaver{Choice: stays, LastDay: l.Last.Time()})
	}
	return nil
}

// settleLeavers ends the accounts of the earlier leavers, except those who are ticked as staying.
func settleLeavers(r *request, in *form, d *ui.AdminHome) (next, error) {
	return submit(r, in, d, adminPath, bulk.Task{Kind: bulk.SettleLeavers, Users: in.pickedIDs()}, leaversSettled)
}

// leaversSettled returns the response when the task of settleLeavers has ended.
func leaversSettled(_ *request, _ *form, _ *ui.AdminHome, o bulk.Outcome) (next, error) {
	return done(adminPath, "leavers_settled"), o.Err
}
