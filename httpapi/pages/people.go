package pages

import (
	"cmp"
	"fmt"
	"net/http"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/access/password"
	"hadir/school/input"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/ui"
)

func (s *Site) users(r *auth.Request) error {
	return s.showUsers(r, http.StatusOK, ui.People{Edit: personFields(attendance.User{Role: attendance.Student})})
}

// showUsers shows the list of users with the form for a new one.
func (s *Site) showUsers(r *auth.Request, status int, d ui.People) error {
	q := query(r, "q", "role", "active", "cursor")
	filter := people.ReadUserFilter(q)
	d.Query, d.Role, d.Active, d.Form.Done = q.Text("q"), q.Text("role"), q.Text("active"), q.Text("did")
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	same := []string{"q", d.Query, "role", d.Role, "active", d.Active}
	var err error
	d.List, err = readList(r, q, peoplePath, same, func(tx *access.Scope, after uint64) (uint64, error) {
		if filter.IsZero() {
			d.Total = tx.Meta().Users
		}
		users, next, err := people.UsersByName(tx, filter, after, input.DefaultLimit)
		for _, u := range users {
			d.Rows = append(d.Rows, uiPerson(u))
		}
		return next, err
	})
	if err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func (s *Site) createUser(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	b := in.readUser(0)
	password, _ := password.ReadNew(in.Body)
	err = in.Done()
	var u attendance.User
	var replayed bool
	if err == nil {
		u, replayed, err = s.People.CreateUser(r.Context(), r.Caller, in.key, b, password)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showUsers(r, status, ui.People{Form: form, Open: true, Edit: in.person("")})
		})
	}
	done := "created"
	if replayed && password != "" {
		done = "created_before" // with the password of the earlier request
	}
	return did(r, userPath(u.ID), done)
}

// personFields returns the values of the form about a person, by name.
func personFields(u attendance.User) map[string]string {
	fields := map[string]string{"name": u.Name, "role": u.Role.String(), "sex": u.Sex.String()}
	for _, kind := range attendance.IdentifierKinds() {
		fields[kind.String()] = u.Identifier(kind)
	}
	return fields
}

// person returns the fields of a person with a prefix, as they were typed.
func (f *form) person(prefix string) map[string]string {
	fields := personFields(attendance.User{})
	for name := range fields {
		fields[name] = f.text(prefix + name)
	}
	return fields
}

// readUser reads the form about a person; id is 0 for a new one. The form also sends what it showed before. Only
// fields that differ are changed, so that concurrent changes of two administrators both take effect.
func (f *form) readUser(id uint64) attendance.PutUser {
	var changed []attendance.IdentifierKind
	for field, before := range f.person("was.") {
		f.Drop("was." + field)
		switch kind, identifies := attendance.ParseIdentifierKind(field); {
		case f.text(field) == before:
			f.Drop(field)
		case identifies:
			f.Drop(field)
			changed = append(changed, kind)
		default:
			f.Require(field, f.text(field) != "")
		}
	}
	b := people.ReadUser(f.Body, id)
	for _, kind := range changed {
		people.SetIdentifier(f.Body, &b, kind, f.text(kind.String()))
	}
	return b
}

func userPath(id uint64) string { return fmt.Sprintf("%s/%d", peoplePath, id) }

func (s *Site) user(r *auth.Request) error { return s.showUser(r, http.StatusOK, ui.PersonPage{}) }

// showUser shows a user with several forms, one of which may have been sent.
func (s *Site) showUser(r *auth.Request, status int, d ui.PersonPage) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	how, err := prepareForm(r, query(r), &d.Form)
	if err != nil {
		return err
	}
	d.Self = id == r.User.ID
	var live ui.Live
	err = readToday(r, how, &live, func(tx *access.Scope, today attendance.Day) error {
		u, err := tx.User(id)
		if err != nil {
			return err
		}
		if err := tx.Need(id); err != nil {
			return err
		}
		d.Person, d.HasPassword = uiPerson(u), tx.PasswordHash(id) != ""
		if d.Form.Act != "edit" {
			d.Edit, d.Was = personFields(u), personFields(u)
		}
		zone := site(tx.Params().Zone)
		d.Created, d.Updated = zone.local(u.CreatedAt), zone.local(u.UpdatedAt)
		d.On, d.Month = cmp.Or(d.On, today.String()), dayOf(id, today)
		if d.Classes, err = allClasses(tx.ReadTx); err != nil {
			return err
		}
		if d.Guardians, err = uiGuardians(tx, id); err != nil {
			return err
		}
		groups, err := people.Memberships(tx.ReadTx, id)
		for _, g := range groups {
			m := ui.Membership{ID: g.ID, Name: g.Name, As: g.As, Current: g.Current, First: g.Since.Time()}
			m.Kind, m.Archived = g.Kind.String(), g.Archived
			if g.Until != attendance.Forever {
				m.Last = (g.Until - 1).Time()
			}
			d.Groups = append(d.Groups, m)
		}
		return err
	})
	if err != nil {
		return err
	}
	d.Stale = live.Stale
	return s.screen(r, status, "admin", d)
}

// userForm reads a form of a user's page and processes it. If that fails, it shows the page
// again.
func (s *Site) userForm(r *auth.Request, act, done string, process func(in *form, id uint64) error) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	if err := process(in, id); err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			form.Act = act
			return s.showUser(r, status, ui.PersonPage{
				Form: form, Edit: in.person(""), Was: in.person("was."), Class: in.text("class"), On: in.text("on"),
			})
		})
	}
	return did(r, userPath(id), done)
}

func (s *Site) editUser(r *auth.Request) error {
	return s.userForm(r, "edit", "changed", func(in *form, id uint64) error {
		b := in.readUser(id)
		if err := in.Done(); err != nil || b.IsEmpty() {
			return err
		}
		_, err := people.ChangeUser(r.Context(), r.Caller, in.keyFor("edit"), b)
		return err
	})
}

// activateUser activates or deactivates a user.
func (s *Site) activateUser(r *auth.Request) error {
	return s.userForm(r, "active", "changed", func(in *form, id uint64) error {
		switch in.text("active") {
		case "true":
			return people.ActivateUser(r.Context(), r.Caller, in.keyFor("activate"), id)
		case "false":
			return people.DeactivateUser(r.Context(), r.Caller, in.keyFor("deactivate"), id)
		}
		return problem.InvalidField("active", invalid.NotBoolean)
	})
}

func (s *Site) eraseUser(r *auth.Request) error {
	return s.userForm(r, "erase", "erased", func(in *form, id uint64) error {
		if in.text("confirmed") == "" {
			return problem.InvalidField("confirmed", invalid.Missing)
		}
		return people.EraseUser(r.Context(), r.Caller, in.keyFor("erase"), id)
	})
}

func (s *Site) endSessions(r *auth.Request) error {
	return s.userForm(r, "sessions", "sessions_ended", func(in *form, id uint64) error {
		return people.EndSessions(r.Context(), r.Caller, in.keyFor("sessions"), id)
	})
}

// setPassword sets a password under a new key each time, because a second attempt may have
// another password.
func (s *Site) setPassword(r *auth.Request) error {
	return s.userForm(r, "password", "password_set", func(in *form, id uint64) error {
		change, err := people.ReadPasswordChange(in.Body, r.Caller, id)
		if err != nil {
			return err
		}
		if err := r.Need(r.Context(), id); err != nil {
			return err
		}
		key, err := r.NewKey()
		if err != nil {
			return err
		}
		_, err = s.Auth.SetPassword(r, key, change)
		return err
	})
}
