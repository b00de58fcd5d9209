package pages

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/ui"
)

// This file takes back an act: what one press did. The button of the template undo sends its form here from any page. A
// small act is undone at once. For any other act, the page first shows what will change.

func (s *Site) undoRoutes() []auth.Route {
	p, staff := newPage(s, "", readUndo), access.Staff.About(access.Person)
	return []auth.Route{
		get(undoPath, staff, showAfter(p, concludeUndo)).FromHome(),
		post(undoPath, staff, p.form(undoAct)).FromHome(),
	}
}

// readUndo describes the act whose event is in the path, and what undoing it would do.
func readUndo(r *request, d *ui.UndoPage) error {
	seq, err := r.PathID()
	if err != nil {
		return err
	}
	d.Seq, d.Return = seq, cmp.Or(r.site.returnURL(d.Values.Get("return")), d.Return)

	return r.readState(func(tx *access.Scope) error {
		p, err := undo.Read(tx, seq)
		if err != nil {
			return err
		}
		d.Kind, d.At = p.Kind.String(), siteZone(tx.Params().Zone).local(p.At)
		d.IsUndone, d.Changes = p.IsUndone(), countSubjects(p)
		if d.About, err = aboutAct(p).text(tx.ReadTx, langOf(r.Request)); err != nil {
			return err
		}
		if p.By.Kind == attendance.UserPrincipal {
			if d.By, err = namesOf(tx.ReadTx)(p.By.ID); err != nil {
				return err
			}
		}

		for _, m := range p.Closed {
			d.Closed = append(d.Closed, m.Days.Since.Time())
		}
		d.Closed = slices.Compact(d.Closed)
		return addUndoLines(tx, p, d)
	})
}

// countSubjects returns the number of people and groups that an undo changes. A leaver who returns both to the school
// and to her class counts once. A change that names no person, as that of a group, counts by itself.
func countSubjects(p undo.Plan) (n int) {
	seen := make(map[uint64]bool)
	for _, c := range p.Changes {
		if c.Stays || c.UserID != 0 && seen[c.UserID] {
			continue
		}
		seen[c.UserID] = true
		n++
	}
	return n
}

// aboutAct returns the people, the group and the days that an act is about. It names the people only if there are few.
func aboutAct(p undo.Plan) details {
	d := details{user: p.UserID, group: p.GroupID, days: p.Days}
	if users := p.Users(); d.user == 0 && d.group == 0 && len(users) <= maxNamed {
		d.users = users
	}
	return d
}

// addUndoLines counts the people or groups of each kind of change, and names those whose changes stay.
func addUndoLines(tx *access.Scope, p undo.Plan, d *ui.UndoPage) error {
	for _, what := range undo.Whats {
		reverted, stays := ui.UndoLine{What: string(what)}, ui.UndoLine{What: string(what)}
		seen := make(map[undo.Change]bool)
		for _, c := range p.Changes {
			if c.What != what || seen[c] && c.UserID != 0 {
				continue
			}
			seen[c] = true
			if !c.Stays {
				reverted.Count++
				continue
			}
			name, err := nameInUndo(tx, c)
			if err != nil {
				return err
			}
			stays.Count, stays.Names = stays.Count+1, append(stays.Names, name)
		}

		if reverted.Count > 0 {
			d.Reverts = append(d.Reverts, reverted)
		}
		if stays.Count > 0 {
			slices.Sort(stays.Names)
			d.Stays = append(d.Stays, stays)
		}
	}
	return nil
}

// nameInUndo returns the name of the person or the group of a change, or "" if the caller may not see it.
func nameInUndo(tx *access.Scope, c undo.Change) (string, error) {
	if c.UserID != 0 {
		u, err := tx.User(c.UserID)
		if err != nil {
			return "", err
		}
		return tx.NameInSchool(u.ID, u.Name), nil
	}
	if c.GroupID != 0 {
		g, err := tx.AnyGroup(c.GroupID)
		if err != nil {
			return "", err
		}
		return g.Name, nil
	}
	return "", nil
}

// undoAct undoes an act, unless its plan must be confirmed first.
func undoAct(r *request, in *form, d *ui.UndoPage) (next, error) {
	seq, err := r.PathID()
	if err != nil {
		return nil, err
	}
	isConfirmed := in.text("confirmed") != ""
	if !isConfirmed && in.text("return") == "" {
		in.values.Set("return", r.site.formPage(r.Request))
		d.Values = in.values
	}

	p, err := undo.Prepare(r.Context(), r.Caller, seq)
	if err != nil {
		return nil, err
	}
	if !isConfirmed && !p.IsSmall() && !p.IsUndone() {
		return stay(http.StatusOK), nil
	}
	request := undo.Request{Seq: seq, Reason: in.text("reason")}
	if err := p.Check(request); err != nil {
		return nil, err
	}

	task := bulk.UndoTask(in.keyFor("undo"), request, p)
	then, err := submit(r, in, d, pathOf(undoPath, seq), task, concludeUndo)
	if err != nil {
		return nil, err
	}
	return then.naming(aboutAct(p)), nil
}

// concludeUndo returns to the page that has offered the undo. If that is unknown, it shows the undone act.
func concludeUndo(r *request, in *form, _ *ui.UndoPage, o bulk.Outcome) (next, error) {
	back, err := url.Parse(cmp.Or(r.site.returnURL(in.text("return")), undoPath))
	if err != nil {
		return nil, err
	}
	var params []string
	for name := range back.Query() {
		params = append(params, name, back.Query().Get(name))
	}
	return done(back.Path, "undone", params...), o.Err
}
