package person

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// readLeaving fills in the form that deactivates a user, or activates the user again.
func readLeaving(tx *access.Scope, u attendance.User, d *PersonAccount) error {
	var err error
	if d.Leaving.Undo, d.Leaving.Entered, err = admin.ReadDepartureUndo(tx, u.ID); err != nil {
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

// activateUser activates or deactivates a user, or cancels a planned last day.
func activateUser(r *page.Request, in *page.Form, d *PersonPage) (page.Next, error) {
	d.Form.Act = "active"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	if err := r.Need(r.Context(), id); err != nil {
		return nil, err
	}
	switch in.Get("active") {
	case "true":
		return readmit(r, in, id)
	case "false":
		return deactivate(r, in, id)
	case "stays", answered:
		return cancelLastDay(r, in, id)
	}
	return nil, problem.InvalidField("active", invalid.NotBoolean)
}

// deactivate ends a user's account and memberships after the last day. If the form has no last day, it only locks the
// account.
func deactivate(r *page.Request, in *page.Form, id uint64) (page.Next, error) {
	key := in.KeyFor("deactivate")
	if in.Get("last_day") == "" {
		then := page.Done(admin.UserPath(id), "deactivated").Naming(page.Details{User: id})
		return then, people.DeactivateUser(r.Context(), r.Caller, key, id)
	}
	lastDay, err := page.ReadDay(in.Values, "last_day")
	if err != nil {
		return nil, err
	}
	departure := people.Departure{User: id, LastDay: lastDay}

	departed, err := people.Depart(r.Context(), r.Caller, key, departure)
	if err != nil {
		return nil, err
	}
	saved := page.Details{User: id, Days: lastDay.Only(), Cancelled: departed.Cancelled}
	if !departed.IsDeactivated {
		return page.Done(admin.UserPath(id), "leaves_later").Naming(saved), nil
	}
	return page.Done(admin.UserPath(id), "left_school").Naming(saved), nil
}

// readmit activates a user, who rejoins the selected groups.
func readmit(r *page.Request, in *page.Form, id uint64) (_ page.Next, err error) {
	back := people.Return{User: id, Groups: in.PickedIDs()}
	if len(back.Groups) > 0 || in.Get("since") != "" {
		if back.Since, err = page.ReadDay(in.Values, "since"); err != nil {
			return nil, err
		}
	}
	then := page.Done(admin.UserPath(id), "readmitted").Naming(page.Details{
		User: id, Groups: back.Groups, Days: back.Since.Onwards(),
	})
	return then, people.Readmit(r.Context(), r.Caller, in.KeyFor("activate"), back)
}

// readPersonAccount reads the administrator's forms about a user, one of which may have been sent.
func readPersonAccount(tx *access.Scope, u attendance.User, d *PersonAccount) error {
	d.HasGate = settings.Gate.IsOn(tx)
	d.HasNamesake = tx.NameInClass(u.ID, u.Name) != u.Name
	if d.Form.Act != "edit" {
		d.Edit, d.Was = admin.PersonFields(u), admin.PersonFields(u)
	}
	zone := page.Zone(tx.Params().Zone)
	d.Created, d.Updated = zone.Local(u.CreatedAt), zone.Local(u.UpdatedAt)
	d.On = cmp.Or(d.On, tx.Today().String())

	classes, err := people.Classes(tx)
	if err != nil {
		return err
	}
	d.Classes = admin.GroupsView(classes)
	// Offers suggest replacing the guardians' links and printed cards of a deactivated teacher's classes. A stray is a
	// pupil who joined or left a class after its move to the next grade was saved.
	if d.Offers, err = family.OffersAfter(tx, u); err != nil {
		return err
	}
	if d.Strays, err = admin.StraysWhere(tx, func(s people.Stray) bool { return s.ID == u.ID }); err != nil {
		return err
	}

	groups, err := people.Memberships(tx, u.ID)
	if err != nil {
		return err
	}
	for _, g := range groups {
		d.Groups = append(d.Groups, admin.MembershipView(g))
	}
	if d.UndoRemoval, err = readRemovalUndo(tx, u); err != nil {
		return err
	}
	if !u.Active && !u.Erased {
		duplicates, err := people.RemovedDuplicates(tx, u)
		if err != nil {
			return err
		}
		for _, other := range duplicates {
			d.Duplicates = append(d.Duplicates, page.PersonView(other))
		}
	}
	return readLeaving(tx, u, d)
}

func editUser(r *page.Request, in *page.Form, d *PersonPage) (page.Next, error) {
	d.Form.Act = "edit"
	d.Account.Edit, d.Account.Was = admin.Person(in, ""), admin.Person(in, "was.")
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	b := admin.ReadUser(in, id)
	if err := in.Done(); err != nil {
		return nil, err
	}

	then := page.Done(admin.UserPath(id), "person_changed").Naming(page.Details{User: id})
	if b.IsEmpty() {
		return then, nil
	}
	if err := r.Find(r.Context(), func(tx *access.Scope) error {
		classes, plans, err := people.LostAsStaff(tx, b)
		if len(classes) > 0 {
			saved := page.Details{User: id, Groups: classes, Cancelled: plans}
			then = page.Done(admin.UserPath(id), "joined_staff").Naming(saved)
		}
		return err
	}); err != nil {
		return nil, err
	}
	_, err = people.ChangeUser(r.Context(), r.Caller, in.KeyFor("edit"), b)
	return then, admin.WithOwner(r, &d.Account.PersonForm, err)
}

func eraseUser(r *page.Request, in *page.Form, d *PersonPage) (page.Next, error) {
	d.Form.Act = "erase"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	if in.Get("confirmed") == "" {
		return nil, problem.InvalidField("confirmed", invalid.Missing)
	}
	return page.Done(admin.UserPath(id), "erased"), people.EraseUser(r.Context(), r.Caller, in.KeyFor("erase"), id)
}

func endSignIns(r *page.Request, in *page.Form, d *PersonPage) (page.Next, error) {
	d.Form.Act = "sessions"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	return page.Done(admin.UserPath(id), "sessions_ended"), people.EndSignIns(r.Context(), r.Caller,
		in.KeyFor("sessions"), id)
}

// moveUser moves a pupil to a class from a day on. If that cancels a planned move or departure, the response says so.
func moveUser(r *page.Request, in *page.Form, d *PersonPage) (page.Next, error) {
	d.Form.Act = "class"
	d.Account.Class, d.Account.On = in.Get("class"), in.Get("on")
	class, err := strconv.ParseUint(in.RequiredText("class", 20), 10, 63)
	if err != nil {
		in.Check(invalid.New("class", invalid.NotID))
	}
	on := people.RequiredDay(in.Body, "on")
	id, err := r.PathID()
	if err := cmp.Or(err, in.Done()); err != nil {
		return nil, err
	}

	cancelled, err := people.MoveToClass(r.Context(), r.Caller, in.KeyFor("class"), id, class, on)
	if err != nil || cancelled.IsEmpty() {
		return page.Done(admin.UserPath(id), "moved").Naming(page.Details{User: id, Group: class, Days: on.Onwards()}),
			err
	}
	plans := new(Plans)
	for _, m := range cancelled.Classes {
		plans.Classes = append(plans.Classes, admin.MembershipView(m))
	}
	if cancelled.LastDay != 0 {
		plans.LastDay = cancelled.LastDay.Time()
	}
	*d = PersonPage{Account: PersonAccount{Cancelled: plans}}
	return page.Stay(http.StatusOK), nil
}

// readRemovalUndo returns the button that undoes the removal of a user. It is zero if there is nothing to undo, as for
// a person who was removed by undoing her import.
func readRemovalUndo(tx *access.Scope, u attendance.User) (ui.Undo, error) {
	if !u.Removed || u.Erased {
		return ui.Undo{}, nil
	}
	removal, err := people.LatestRemoval(tx, u)
	if err != nil || removal == 0 {
		return ui.Undo{}, err
	}
	return page.UndoButton(tx, removal, "removal.undo")
}
