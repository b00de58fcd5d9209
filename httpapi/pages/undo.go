package pages

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/undo"
)

// This file takes back an act: what one press did. The button of the template undo sends its form here from any page. A
// small act is undone at once. For any other act, the page first shows what will change.

func (s *Site) undoRoutes() []auth.Route {
	p, staff := page.New(s.Site, "", readUndo), access.Staff.About(access.Person)
	return []auth.Route{
		page.Get(paths.Undo, staff, page.ShowAfter(p, concludeUndo)).FromHome(),
		page.Post(paths.Undo, staff, p.Form(undoAct)).FromHome(),
	}
}

// undoRef returns the act that a request is about. values is the submitted form, or nil.
//
// The confirmation of one save has a field of its own, confirmed_save. A node of 0.9.0 knows only the whole roll call,
// and so asks again instead of undoing more than was confirmed.
func undoRef(r *page.Request, values url.Values) (undo.Ref, error) {
	seq, err := r.PathID()
	return undo.Ref{Seq: seq, OneSave: values.Get("all_saves") == "" && values.Get("confirmed") == ""}, err
}

// readUndo describes the act whose event is in the path, and what undoing it would do.
func readUndo(r *page.Request, d *UndoPage) error {
	ref, err := undoRef(r, d.Values)
	if err != nil {
		return err
	}
	d.Seq = ref.Seq
	d.Return = cmp.Or(r.Site.ReturnURL(d.Values.Get("return")), d.Return)

	return r.ReadState(func(tx *access.Scope) error {
		p, err := undo.Read(tx, ref)
		if err != nil {
			return err
		}
		d.Kind, d.At = p.Kind.String(), page.Zone(tx.Params().Zone).Local(p.At)
		d.IsUndone, d.Changes = p.IsUndone(), countSubjects(p)
		if d.About, err = aboutAct(p).Text(tx, page.LangOf(r.Request)); err != nil {
			return err
		}
		if err := addAuthors(tx, p, d); err != nil {
			return err
		}

		for _, m := range p.Closed {
			d.Closed = append(d.Closed, m.Days.Since.Time())
		}
		d.Closed = slices.Compact(d.Closed)
		return addUndoLines(tx, p, d)
	})
}

// addAuthors names the users who made the act.
func addAuthors(tx *access.Scope, p undo.Plan, d *UndoPage) error {
	authors, atWork, err := undo.Authors(tx, p.Act)
	if err != nil {
		return err
	}
	for _, id := range authors {
		name, err := page.NamesOf(tx)(id)
		if err != nil {
			return err
		}
		d.By = append(d.By, name)
		if slices.Contains(atWork, id) {
			d.AtWork = append(d.AtWork, name)
		}
	}
	return nil
}

// countSubjects returns the number of people and groups that an undo changes. A leaver who returns both to the school
// and to her class counts once. A change that names no person, as that of a group, counts by itself. A roll call that
// only returns to an earlier save counts if nothing else changes.
func countSubjects(p undo.Plan) (n int) {
	seen := make(map[uint64]bool)
	for _, c := range p.Changes {
		if c.Stays || c.UserID != 0 && seen[c.UserID] || c.What == undo.RollCall && !c.Deletes {
			continue
		}
		seen[c.UserID] = true
		n++
	}
	return max(n, min(p.Reverted(), 1))
}

// aboutAct returns the people, the group and the days that an act is about. It names the people only if there are few.
func aboutAct(p undo.Plan) page.Details {
	d := page.Details{User: p.UserID, Group: p.GroupID, Days: p.Days}
	if users := p.Users(); d.User == 0 && d.Group == 0 && len(users) <= page.MaxNamed {
		d.Users = users
	}
	return d
}

// namedDeletions are the subjects whose deletion has a sentence of its own.
var namedDeletions = []undo.What{undo.RollCall, undo.Note, undo.Correction}

// addUndoLines counts the people or groups of each kind of change, and names those whose changes stay.
func addUndoLines(tx *access.Scope, p undo.Plan, d *UndoPage) error {
	for _, what := range undo.Whats {
		reverted, stays := UndoLine{What: string(what)}, UndoLine{What: string(what)}
		deleted := UndoLine{What: string(what), Deletes: true}
		seen := make(map[undo.Change]bool)
		for _, c := range p.Changes {
			c.Deletes = c.Deletes && slices.Contains(namedDeletions, what)
			if c.What != what || seen[c] && c.UserID != 0 {
				continue
			}
			seen[c] = true
			if c.Deletes {
				deleted.Count++
				continue
			}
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

		if deleted.Count > 0 {
			d.Reverts = append(d.Reverts, deleted)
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
		u, err := tx.Profile(c.UserID)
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
func undoAct(r *page.Request, in *page.Form, d *UndoPage) (page.Next, error) {
	ref, err := undoRef(r, in.Values)
	if err != nil {
		return nil, err
	}
	isConfirmed := in.Get("confirmed") != "" || in.Get("confirmed_save") != ""
	if !isConfirmed && in.Get("return") == "" {
		in.Values.Set("return", r.Site.FormPage(r.Request))
		d.Values = in.Values
	}

	p, err := undo.Prepare(r.Context(), r.Caller, ref)
	if err != nil {
		return nil, err
	}
	if !isConfirmed && !p.IsSmall() && !p.IsUndone() {
		return page.Stay(http.StatusOK), nil
	}
	request := undo.Request{Ref: ref, Reason: in.Get("reason")}
	if err := p.Check(request); err != nil {
		return nil, err
	}

	task := bulk.UndoTask(in.KeyFor("undo"), request, p)
	then, err := page.Submit(r, in, d, paths.WithID(paths.Undo, ref.Seq), task, concludeUndo)
	if err != nil {
		return nil, err
	}
	about := aboutAct(p)
	if p.KeptPasswords() > 0 {
		about.Label = "import.passwords_stay"
	}
	return then.Naming(about), nil
}

// concludeUndo returns to the page that has offered the undo. If that is unknown, it shows the undone act.
func concludeUndo(r *page.Request, in *page.Form, _ *UndoPage, o bulk.Outcome) (page.Next, error) {
	if o.AllStayed { // Another change has come first. The act's page says what stays.
		return page.GoTo(page.URL(paths.WithID(paths.Undo, o.Act), "return", in.Get("return"))), o.Err
	}
	done := "undone"
	if o.SomeStayed {
		done = "undone_partly"
	}
	back, err := url.Parse(cmp.Or(r.Site.ReturnURL(in.Get("return")), paths.Undo))
	if err != nil {
		return nil, err
	}
	var params []string
	for name := range back.Query() {
		params = append(params, name, back.Query().Get(name))
	}
	return page.Done(back.Path, done, params...), o.Err
}
