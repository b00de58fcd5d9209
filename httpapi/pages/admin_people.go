package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's forms about one person: add the person, edit or erase the data, set a
// password, and move a pupil to another class. An identifier is a value that belongs to only one person, such as an
// email address, a pupil number or a card.

// These are names of fields in the form for a person.
const (
	nonTeachingBox = "non_teaching"
	// namesakeField is "ask" until the user has confirmed that a new pupil differs from a classmate with the same name.
	// A request without the field adds the pupil at once.
	namesakeField = "namesake"
)

// peopleRoutes must precede personRoutes, whose {id} would match their paths.
func (s *Site) peopleRoutes() []auth.Route {
	list := newPage(s, "admin", readPeople, append([]string{"cursor"}, peopleParams...)...)
	add := newPage(s, "admin", readNewPerson, "role")
	return []auth.Route{
		get(peoplePath, access.Admins, list.show),
		post(peoplePath, access.Admins, add.form(askingAboutPast(peoplePath, s.createUser))),
		get(peopleFilePath, access.Admins, list.download(downloadPeople)),
		get(peoplePath+"/new", access.Admins, add.show),
		post(selectionPath, access.Admins, list.form(s.actOnPicked)),
		post(movePath, access.Admins, s.movePage().form(askingAboutPicked(movePicked))),
		post(leaversPath, access.Admins, s.leaversPage().form(askingAboutPicked(departPicked))),
		post(returnsPath, access.Admins, s.returnsPage().form(askingAboutPicked(readmitPicked))),
		post(removalPath, access.Admins, s.removalPage().form(removePicked)),
	}
}

// readNewPerson reads the form for a pupil, or with the parameter role for a member of the staff.
func readNewPerson(r *request, d *ui.NewPerson) error {
	if d.Partly != nil {
		return nil
	}
	if d.Edit == nil {
		role, _ := attendance.ParseRole(r.query.Text("role"))
		d.Edit = personFields(attendance.User{Role: cmp.Or(role, attendance.Student)})
	}
	return r.readState(func(tx *access.Scope) (err error) {
		d.HasGate = settings.Gate.IsOn(tx.ReadTx)
		if d.Classes, err = classChoices(tx, d.Values.Get("class")); err != nil {
			return err
		}
		d.Departments, err = departmentChoices(tx, d.Values)
		return err
	})
}

// departmentChoices returns the departments for a new staff member. If there is only one, a new form selects it.
func departmentChoices(tx *access.Scope, sent url.Values) (all []ui.Choice, _ error) {
	groups, err := tx.AllGroups()
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		if g.Kind == attendance.Department {
			all = append(all, ui.Choice{ID: g.ID, Name: g.Name, Picked: fmt.Sprint(g.ID) == sent.Get("department")})
		}
	}
	if len(all) == 1 && !sent.Has("name") {
		all[0].Picked = true
	}
	return all, nil
}

// createUser adds a person, with a group and a guardian if the form names them. If the class already has a pupil with
// that name, it first asks whether this is another person.
func (s *Site) createUser(r *request, in *form, d *ui.NewPerson) (next, error) {
	d.Edit = in.person("")
	b := in.readUser(0)
	password, _ := password.ReadNew(in.Body)
	admission := people.ReadAdmission(in.Body, b, password)
	in.Drop(namesakeField)
	if err := in.Done(); err != nil {
		return nil, err
	}
	if err := refuseGuessable(r, password, b); err != nil {
		return nil, err
	}
	if err := r.readState(func(tx *access.Scope) error { return people.CheckNewcomer(tx.ReadTx, b) }); err != nil {
		return nil, withOwner(r, &d.PersonForm, err)
	}
	if in.text(namesakeField) == "ask" {
		if err := readNamesake(r, admission, d); err != nil || d.Namesake != nil {
			return stay(http.StatusConflict), err
		}
	}

	// Valid with an error: got has the steps that are stored.
	got, err := s.People.Admit(r.Context(), r.Caller, in.key, admission)
	if err != nil && got.User.ID != 0 {
		return partlyAdmitted(in.key, admission, got, problem.Of(err), d), nil
	}
	if err != nil {
		return nil, withOwner(r, &d.PersonForm, err)
	}

	added := details{user: got.User.ID, group: got.Group.ID, days: got.Since.Onwards()}
	if got.IsReplayed && password != "" { // The user has the password of the earlier request.
		return done(userPath(got.User.ID), "created_before").naming(added), nil
	}
	return done(userPath(got.User.ID), "person_added").naming(added), nil
}

// readNamesake sets d.Namesake if the class of a new pupil already has a pupil with that name.
func readNamesake(r *request, a people.Admission, d *ui.NewPerson) error {
	return r.readState(func(tx *access.Scope) error {
		other, found, err := a.Namesake(tx)
		if err != nil || !found {
			return err
		}
		d.Namesake = new(uiPerson(other))
		return nil
	})
}

// partlyAdmitted handles a failure after the person was created, for example while adding the person to a class. It
// shows which steps are stored. The form keeps its idempotency key and its values, so a retry continues with the same
// person.
func partlyAdmitted(key string, a people.Admission, got people.Admitted, p *problem.Problem, d *ui.NewPerson) next {
	d.Form.Key = key
	d.Values.Del(namesakeField) // A retry would find the new pupil as her own namesake.
	d.Partly = &ui.PartlyAdded{
		Person: uiPerson(got.User), Group: got.Group.Name, InGroup: got.InGroup, Phone: a.Guardian.Phone.Display(),
		IsDepartment: a.Department != 0, IsUnsure: p.Code == problem.CodeUnknownOutcome,
	}
	if p.IsRefusal() { // The other texts state that nothing was changed.
		d.Partly.Refusal = problemKey(p)
	}
	return func(r *request) error {
		r.Fail(p, p)
		r.status = p.Status()
		return nil
	}
}

// personFields returns the values of the form about a person, by name.
func personFields(u attendance.User) map[string]string {
	fields := map[string]string{
		"name": u.Name, "nickname": u.Nickname, "role": u.Role.String(), "sex": u.Sex.String(), nonTeachingBox: "",
	}
	if u.NonTeaching {
		fields[nonTeachingBox] = "on"
	}
	for _, kind := range attendance.IdentifierKinds() {
		fields[kind.String()] = u.Identifier(kind)
	}
	return fields
}

// person returns the typed values of the person's fields. prefix is "" for the inputs, and "was." for the hidden fields
// that contain the values first shown.
func (f *form) person(prefix string) map[string]string {
	fields := personFields(attendance.User{})
	for name := range fields {
		fields[name] = f.text(prefix + name)
	}
	return fields
}

// readUser reads the form about a person; id is 0 for a new one. The form also sends what it showed before. Only
// fields that differ are changed, so that concurrent changes of two administrators both take effect. A placeholder
// such as "-" counts as an empty identifier.
func (f *form) readUser(id uint64) attendance.PutUser {
	var changed []attendance.IdentifierKind
	var nonTeaching *bool
	removesNickname := false
	for field, before := range f.person("was.") {
		f.Drop("was." + field)
		// Drop marks a field as handled, so that people.ReadUser ignores it. That function reads the remaining fields.
		switch kind, identifies := attendance.ParseIdentifierKind(field); {
		case f.text(field) == before:
			f.Drop(field)
		case field == nonTeachingBox:
			f.Drop(field)
			nonTeaching = new(f.text(field) != "")
		case field == "nickname":
			removesNickname = f.text(field) == ""
		case identifies:
			f.Drop(field)
			changed = append(changed, kind)
		default:
			f.Require(field, f.text(field) != "")
		}
	}
	b := people.ReadUser(f.Body, id)
	b.NonTeaching = nonTeaching
	if removesNickname {
		b.Nickname = new("")
	}
	// An emptied identifier is removed from an existing person, and omitted for a new person.
	for _, kind := range changed {
		switch text := f.text(kind.String()); {
		case !attendance.Identifier{Kind: kind, Value: text}.IsBlank():
			people.SetIdentifier(f.Body, &b, kind, text)
		case id != 0:
			people.SetIdentifier(f.Body, &b, kind, "")
		}
	}
	return b
}

func userPath(id uint64) string { return fmt.Sprintf("%s/%d", peoplePath, id) }

// readPersonAccount reads the administrator's forms about a user, one of which may have been sent.
func readPersonAccount(tx *access.Scope, u attendance.User, d *ui.PersonAccount) error {
	d.HasGate = settings.Gate.IsOn(tx.ReadTx)
	d.HasNamesake = tx.NameInClass(u.ID, u.Name) != u.Name
	if d.Form.Act != "edit" {
		d.Edit, d.Was = personFields(u), personFields(u)
	}
	zone := siteZone(tx.Params().Zone)
	d.Created, d.Updated = zone.local(u.CreatedAt), zone.local(u.UpdatedAt)
	d.On = cmp.Or(d.On, tx.Today().String())

	classes, err := people.Classes(tx)
	if err != nil {
		return err
	}
	d.Classes = uiGroups(classes)
	// Offers suggest replacing the guardians' links and printed cards of a deactivated teacher's classes. A stray is a
	// pupil who joined or left a class after its move to the next grade was saved.
	if d.Offers, err = offersAfter(tx, u); err != nil {
		return err
	}
	if d.Strays, err = straysWhere(tx, func(s people.Stray) bool { return s.ID == u.ID }); err != nil {
		return err
	}

	groups, err := people.Memberships(tx.ReadTx, u.ID)
	if err != nil {
		return err
	}
	for _, g := range groups {
		d.Groups = append(d.Groups, uiMembership(g))
	}
	if d.UndoRemoval, err = readRemovalUndo(tx, u); err != nil {
		return err
	}
	if !u.Active && !u.Erased {
		duplicates, err := people.RemovedDuplicates(tx.ReadTx, u)
		if err != nil {
			return err
		}
		for _, other := range duplicates {
			d.Duplicates = append(d.Duplicates, uiPerson(other))
		}
	}
	return readLeaving(tx, u, d)
}

// withOwner returns refusal, the error of a form for a person. If the error is that an identifier belongs to another
// user, withOwner also shows that user on the form.
func withOwner(r *request, d *ui.PersonForm, refusal error) error {
	taken, ok := errors.AsType[people.TakenError](refusal)
	if !ok {
		return refusal
	}
	err := r.readState(func(tx *access.Scope) error {
		owner, err := tx.User(taken.Owner)
		if err != nil {
			return err
		}
		d.Owners = map[string]*ui.Person{taken.Kind.String(): new(uiPerson(owner))}
		return nil
	})
	return cmp.Or(err, refusal)
}

func uiMembership(g people.Membership) ui.Membership {
	m := ui.Membership{ID: g.ID, Name: g.Name, As: g.As, Current: g.Current, First: g.Since.Time()}
	m.Kind, m.Archived = g.Kind.String(), g.Archived
	if g.Until != attendance.Forever {
		m.Last = (g.Until - 1).Time()
	}
	return m
}

func editUser(r *request, in *form, d *ui.PersonPage) (next, error) {
	d.Form.Act = "edit"
	d.Account.Edit, d.Account.Was = in.person(""), in.person("was.")
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	b := in.readUser(id)
	if err := in.Done(); err != nil {
		return nil, err
	}
	if !b.IsEmpty() {
		_, err = people.ChangeUser(r.Context(), r.Caller, in.keyFor("edit"), b)
	}
	return done(userPath(id), "person_changed").naming(details{user: id}), withOwner(r, &d.Account.PersonForm, err)
}

func eraseUser(r *request, in *form, d *ui.PersonPage) (next, error) {
	d.Form.Act = "erase"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	if in.text("confirmed") == "" {
		return nil, problem.InvalidField("confirmed", invalid.Missing)
	}
	return done(userPath(id), "erased"), people.EraseUser(r.Context(), r.Caller, in.keyFor("erase"), id)
}

func endSignIns(r *request, in *form, d *ui.PersonPage) (next, error) {
	d.Form.Act = "sessions"
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	return done(userPath(id), "sessions_ended"), people.EndSignIns(r.Context(), r.Caller, in.keyFor("sessions"), id)
}

// moveUser moves a pupil to a class from a day on. If that cancels a planned move or departure, the response says so.
func moveUser(r *request, in *form, d *ui.PersonPage) (next, error) {
	d.Form.Act = "class"
	d.Account.Class, d.Account.On = in.text("class"), in.text("on")
	class, err := strconv.ParseUint(in.RequiredText("class", 20), 10, 63)
	if err != nil {
		in.Check(invalid.New("class", invalid.NotID))
	}
	on := people.RequiredDay(in.Body, "on")
	id, err := r.PathID()
	if err := cmp.Or(err, in.Done()); err != nil {
		return nil, err
	}

	cancelled, err := people.MoveToClass(r.Context(), r.Caller, in.keyFor("class"), id, class, on)
	if err != nil || cancelled.IsEmpty() {
		return done(userPath(id), "moved").naming(details{user: id, group: class, days: on.Onwards()}), err
	}
	plans := new(ui.Plans)
	for _, m := range cancelled.Classes {
		plans.Classes = append(plans.Classes, uiMembership(m))
	}
	if cancelled.LastDay != 0 {
		plans.LastDay = cancelled.LastDay.Time()
	}
	*d = ui.PersonPage{Account: ui.PersonAccount{Cancelled: plans}}
	return stay(http.StatusOK), nil
}

// refuseGuessable returns an invalid.Field if text, a new password, is made of the names or numbers of the user or the
// school. The argument of is the command that creates the user, or contains only the id of an existing user. The API
// accepts such a password, and the pages then ask the user to change it.
func refuseGuessable(r *request, text string, of attendance.PutUser) error {
	return r.Find(r.Context(), func(tx *access.Scope) (err error) {
		u := of.Apply(attendance.User{})
		if of.UserID != 0 {
			if u, err = tx.User(of.UserID); err != nil {
				return err
			}
		}
		own, err := people.OwnNames(tx.ReadTx, u)
		if err != nil {
			return err
		}
		return own.Check(text)
	})
}
