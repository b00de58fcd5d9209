package family

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the pages on which staff list and edit a pupil's guardians and their phone numbers. Pupils whose
// guardians share a number are called siblings here. When a number changes, the form offers to change it for them, too.

func (s *Pages) guardianRoutes() []auth.Route {
	p, pupil := page.New(s.Site, "", s.readGuardiansPage), access.Staff.About(access.Person)
	remove := page.DeleteFact(p, attendance.GuardianFact, page.Done(paths.Guardians, "guardian_deleted"))
	ofClass := page.New(s.Site, "", readClassGuardians)
	return []auth.Route{
		page.Get("/groups/{id}/guardians", access.Staff.About(access.OneGroup), ofClass.Show).FromHome(),
		page.Get(paths.Guardians, pupil, p.Show).FromHome(),
		page.Post(paths.Guardians, pupil, p.Form(saveGuardian)).FromHome(),
		page.Post(paths.Guardians+"/delete", pupil, p.Form(remove)).FromHome(),
	}
}

func (s *Pages) readGuardiansPage(r *page.Request, d *GuardiansPage) (err error) {
	if d.User, err = r.PathID(); err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error { return s.readGuardians(tx, d) })
}

func (s *Pages) readGuardians(tx *access.Scope, d *GuardiansPage) (err error) {
	if d.Guardians, err = frontdesk.GuardiansView(tx, d.User); err != nil {
		return err
	}
	u, err := tx.Profile(d.User)
	if err != nil {
		return err
	}
	isPupil := u.Role == attendance.Student && !u.Erased
	if !isPupil && len(d.Guardians) == 0 { // The guardians of a former pupil can still be deleted.
		return problem.NotFound("Only pupils have guardians.")
	}
	if d.MayChange, err = tx.ChangesGuardians(u.ID); err != nil {
		return err
	}
	d.Name = tx.NameInClass(u.ID, u.Name)
	d.MayAdd = d.MayChange && isPupil && len(d.Guardians) < attendance.MaxGuardians

	for _, id := range tx.GroupsOf(u.ID, store.Member) {
		g, err := tx.Group(id)
		if err != nil {
			return err
		}
		if g.Kind == attendance.Class && tx.ToView(tx.Today().Only()).NeedGroup(id) == nil {
			d.Classes = append(d.Classes, ui.Link{Name: g.Name, Href: paths.Class(id)})
		}
	}
	if err := addSiblings(tx, d); err != nil {
		return err
	}
	return s.addQuestion(tx, d)
}

const (
	// maxShownSiblings bounds the pupils that a form names for one number.
	maxShownSiblings = 20
	// maxTickedSiblings is the number of other pupils above which a shared number is probably not a family's.
	maxTickedSiblings = 4
)

// addSiblings lists the other pupils with each guardian's number, for a caller who may change that number.
func addSiblings(tx *access.Scope, d *GuardiansPage) error {
	if !d.MayChange {
		return nil
	}

	d.Siblings = make(map[uint64]Siblings)
	for _, g := range d.Guardians {
		shared, err := facts.SharedNumbers(tx, g.ID)
		if err != nil {
			return err
		}
		list := Siblings{More: max(0, len(shared)-maxShownSiblings)}
		for _, other := range shared[:len(shared)-list.More] {
			row, err := uiSibling(tx, other)
			if err != nil {
				return err
			}
			// A mistyped number may be another family's, so preselect a sibling only if the guardian's name and
			// relation match.
			isSamePerson := names.Key(other.Guardian.Name) == names.Key(g.Name) && row.Relation == g.Relation
			row.IsPicked = isSamePerson && len(shared) <= maxTickedSiblings
			list.Rows = append(list.Rows, row)
		}
		d.Siblings[g.ID] = list
	}
	return nil
}

// uiSibling returns the row of a pupil who shares a number, with the pupil's class and its teachers.
func uiSibling(tx *access.Scope, other facts.SharedNumber) (Sibling, error) {
	row := Sibling{
		ID: other.ID, Name: tx.NameInClass(other.Pupil.ID, other.Pupil.Name),
		Relation: other.Guardian.Relation.String(), MayChange: other.MayChange,
	}
	for _, id := range tx.GroupsOf(other.Pupil.ID, store.Member) {
		g, err := tx.Group(id)
		if err != nil {
			return row, err
		}
		if g.Kind != attendance.Class {
			continue
		}

		row.Class = g.Name
		for _, teacher := range tx.PeopleOf(id, store.Responsible) {
			u, err := tx.Profile(teacher)
			if err != nil {
				return row, err
			}
			if u.Active {
				row.Teachers = append(row.Teachers, u.Name)
			}
		}
	}
	return row, nil
}

// addQuestion sets the prefilled text of the chat links to the guardians. The text is empty unless the school needs to
// ask about the pupil today.
func (s *Pages) addQuestion(tx *access.Scope, d *GuardiansPage) error {
	b, errRows := s.DeskPages.NewRows(tx, tx.Today(), "")
	members, errMembers := register.ReadMembers(tx, []uint64{d.User})
	class, err := schoolday.ClassOf(tx, d.User)
	if err := cmp.Or(errRows, errMembers, err); err != nil || len(members) == 0 {
		return err
	}
	for i := range d.Guardians {
		d.Guardians[i].Text = b.Question(members[0], class)
	}
	return nil
}

// saveGuardian creates a guardian of the pupil in the path, or replaces the one in the field id. A changed phone number
// is also applied to the selected siblings.
func saveGuardian(r *page.Request, in *page.Form, _ *GuardiansPage) (page.Next, error) {
	pupil, errPupil := r.PathID()
	id, errID := in.Number("id", 63)
	if err := cmp.Or(errPupil, errID); err != nil {
		return nil, err
	}
	guardian := facts.Form{
		"user_id": pupil, "relation": in.Get("relation"), "name": in.Get("name"), "phone": in.Get("phone"),
	}
	key := in.KeyFor("guardian")
	err := facts.PutGuardian(r.Context(), r.Caller, key, id, guardian, in.PickedIDs())
	return page.Done(paths.Guardians, "guardian_saved").Naming(page.Details{Key: key}), err
}

// readClassGuardians reads the pupils of a class with their guardians, so that a teacher sees the missing numbers.
func readClassGuardians(r *page.Request, d *ClassGuardians) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error { return listGuardians(tx, d) })
}

func listGuardians(tx *access.Scope, d *ClassGuardians) error {
	if err := tx.ToView(tx.Today().Only()).NeedGroup(d.ID); err != nil {
		return err
	}
	lists, err := people.Selection{Group: d.ID}.Read(tx)
	if err != nil {
		return err
	}
	d.Name = lists[0].Name

	for _, u := range lists[0].Pupils() {
		all, err := frontdesk.GuardiansView(tx, u.ID)
		if err != nil {
			return err
		}
		d.Pupils = append(d.Pupils, ui.ContactButton{User: u.ID, Name: tx.NameInClass(u.ID, u.Name), Guardians: all})
		d.Reached += schoolday.OneIf(slices.ContainsFunc(all, func(g ui.Guardian) bool { return g.Digits != "" }))
	}
	return nil
}
