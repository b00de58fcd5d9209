package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's routes for people, and the form that adds a person. Package person shares its
// fields and views. An identifier is a value that belongs to only one person, such as an email address, a pupil number
// or a card.

// These are names of fields in the form for a person.
const (
	nonTeachingBox = "non_teaching"
	// namesakeField is "ask" until the user has confirmed that a new pupil differs from a classmate with the same name.
	// A request without the field adds the pupil at once.
	namesakeField = "namesake"
)

// peopleRoutes must precede the routes of package person, whose {id} would match their paths.
func (s *Pages) peopleRoutes() []auth.Route {
	list := page.New(s.Site, "admin", readPeople, append([]string{"cursor"}, peopleParams...)...)
	add := page.New(s.Site, "admin", readNewPerson, "role")
	return []auth.Route{
		page.Get(paths.People, access.Admins, list.Show),
		page.Post(paths.People, access.Admins, add.Form(schoolday.AskingAboutPast(paths.People, s.createUser))),
		page.Get(paths.PeopleFile, access.Admins, list.Download(downloadPeople)),
		page.Get(paths.People+"/new", access.Admins, add.Show),
		page.Post(paths.Selection, access.Admins, list.Form(s.actOnPicked)),
		page.Post(paths.Move, access.Admins, s.movePage().Form(askingAboutPicked(movePicked))),
		page.Post(paths.Leavers, access.Admins, s.leaversPage().Form(askingAboutPicked(departPicked))),
		page.Post(paths.Returns, access.Admins, s.returnsPage().Form(askingAboutPicked(readmitPicked))),
		page.Post(paths.Removal, access.Admins, s.removalPage().Form(removePicked)),
	}
}

// readNewPerson reads the form for a pupil, or with the parameter role for a member of the staff.
func readNewPerson(r *page.Request, d *NewPerson) error {
	if d.Partly != nil {
		return nil
	}
	if d.Edit == nil {
		role, _ := attendance.ParseRole(r.Params.Text("role"))
		d.Edit = PersonFields(attendance.User{Role: cmp.Or(role, attendance.Student)})
	}
	return r.ReadState(func(tx *access.Scope) (err error) {
		d.HasGate = settings.Gate.IsOn(tx)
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
func (s *Pages) createUser(r *page.Request, in *page.Form, d *NewPerson) (page.Next, error) {
	d.Edit = Person(in, "")
	b := ReadUser(in, 0)
	password, _ := password.ReadNew(in.Body)
	admission := people.ReadAdmission(in.Body, b, password)
	in.Drop(namesakeField)
	if err := in.Done(); err != nil {
		return nil, err
	}
	if err := account.RefuseGuessable(r, password, b); err != nil {
		return nil, err
	}
	if err := r.ReadState(func(tx *access.Scope) error { return people.CheckNewcomer(tx, b) }); err != nil {
		return nil, WithOwner(r, &d.PersonForm, err)
	}
	if in.Get(namesakeField) == "ask" {
		if err := readNamesake(r, admission, d); err != nil || d.Namesake != nil {
			return page.Stay(http.StatusConflict), err
		}
	}

	// Valid with an error: got has the steps that are stored.
	got, err := s.People.Admit(r.Context(), r.Caller, in.Key, admission)
	if err != nil && got.User.ID != 0 {
		return partlyAdmitted(in.Key, admission, got, problem.Of(err), d), nil
	}
	if err != nil {
		return nil, WithOwner(r, &d.PersonForm, err)
	}

	added := page.Details{User: got.User.ID, Group: got.Group.ID, Days: got.Since.Onwards()}
	if got.IsReplayed && password != "" { // The user has the password of the earlier request.
		return page.Done(UserPath(got.User.ID), "created_before").Naming(added), nil
	}
	return page.Done(UserPath(got.User.ID), "person_added").Naming(added), nil
}

// readNamesake sets d.Namesake if the class of a new pupil already has a pupil with that name.
func readNamesake(r *page.Request, a people.Admission, d *NewPerson) error {
	return r.ReadState(func(tx *access.Scope) error {
		other, found, err := a.Namesake(tx)
		if err != nil || !found {
			return err
		}
		d.Namesake = new(page.PersonView(other))
		return nil
	})
}

// partlyAdmitted handles a failure after the person was created, for example while adding the person to a class. It
// shows which steps are stored. The form keeps its idempotency key and its values, so a retry continues with the same
// person.
func partlyAdmitted(key string, a people.Admission, got people.Admitted, p *problem.Problem, d *NewPerson) page.Next {
	d.Form.Key = key
	d.Values.Del(namesakeField) // A retry would find the new pupil as her own namesake.
	d.Partly = &PartlyAdded{
		Person: page.PersonView(got.User), Group: got.Group.Name, InGroup: got.InGroup,
		Phone:        a.Guardian.Phone.Display(),
		IsDepartment: a.Department != 0, IsUnsure: p.Code == problem.CodeUnknownOutcome,
	}
	if p.IsRefusal() { // The other texts state that nothing was changed.
		d.Partly.Refusal = page.ProblemKey(p)
	}
	return func(r *page.Request) error {
		r.Fail(p, p)
		r.PageStatus = p.Status()
		return nil
	}
}

// PersonFields returns the values of the form about a person, by name.
func PersonFields(u attendance.User) map[string]string {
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

// Person returns the typed values of the person's fields. prefix is "" for the inputs, and "was." for the hidden fields
// that contain the values first shown.
func Person(f *page.Form, prefix string) map[string]string {
	fields := PersonFields(attendance.User{})
	for name := range fields {
		fields[name] = f.Get(prefix + name)
	}
	return fields
}

// ReadUser reads the form about a person; id is 0 for a new one. The form also sends what it showed before. Only
// fields that differ are changed, so that concurrent changes of two administrators both take effect. A placeholder
// such as "-" counts as an empty identifier.
func ReadUser(f *page.Form, id uint64) attendance.PutUser {
	var changed []attendance.IdentifierKind
	var nonTeaching *bool
	removesNickname := false
	for field, before := range Person(f, "was.") {
		f.Drop("was." + field)
		// Drop marks a field as handled, so that people.ReadUser ignores it. That function reads the remaining fields.
		switch kind, identifies := attendance.ParseIdentifierKind(field); {
		case f.Get(field) == before:
			f.Drop(field)
		case field == nonTeachingBox:
			f.Drop(field)
			nonTeaching = new(f.Get(field) != "")
		case field == "nickname":
			removesNickname = f.Get(field) == ""
		case identifies:
			f.Drop(field)
			changed = append(changed, kind)
		default:
			f.Require(field, f.Get(field) != "")
		}
	}
	b := people.ReadUser(f.Body, id)
	b.NonTeaching = nonTeaching
	if removesNickname {
		b.Nickname = new("")
	}
	// An emptied identifier is removed from an existing person, and omitted for a new person.
	for _, kind := range changed {
		switch text := f.Get(kind.String()); {
		case !attendance.Identifier{Kind: kind, Value: text}.IsBlank():
			people.SetIdentifier(f.Body, &b, kind, text)
		case id != 0:
			people.SetIdentifier(f.Body, &b, kind, "")
		}
	}
	return b
}

// UserPath returns the path of a person's page, which shows today.
func UserPath(id uint64) string { return fmt.Sprintf("%s/%d", paths.People, id) }

// WithOwner returns refusal, the error of a form for a person. If the error is that an identifier belongs to another
// user, WithOwner also shows that user on the form.
func WithOwner(r *page.Request, d *PersonForm, refusal error) error {
	taken, ok := errors.AsType[people.TakenError](refusal)
	if !ok {
		return refusal
	}
	err := r.ReadState(func(tx *access.Scope) error {
		owner, err := tx.User(taken.Owner)
		if err != nil {
			return err
		}
		d.Owners = map[string]*ui.Person{taken.Kind.String(): new(page.PersonView(owner))}
		return nil
	})
	return cmp.Or(err, refusal)
}

// MembershipView converts a membership for display. Last is zero if the membership has no end.
func MembershipView(g people.Membership) Membership {
	m := Membership{ID: g.ID, Name: g.Name, As: g.As, Current: g.Current, First: g.Since.Time()}
	m.Kind, m.Archived = g.Kind.String(), g.Archived
	if g.Until != attendance.Forever {
		m.Last = (g.Until - 1).Time()
	}
	return m
}
