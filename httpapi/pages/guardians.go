package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// guardiansPath is the route of a pupil's guardians.
const guardiansPath = "/people/{id}/guardians"

func (s *Site) guardianRoutes() []auth.Route {
	p, pupil := newPage(s, "", s.readGuardiansPage), access.Staff.About(access.Person)
	remove := p.deleteFact(attendance.GuardianFact, done(guardiansPath, "guardian_deleted"))
	ofClass := newPage(s, "", readClassGuardians)
	return []auth.Route{
		get("/groups/{id}/guardians", access.Staff.About(access.OneGroup), ofClass.show).FromHome(),
		get(guardiansPath, pupil, p.show).FromHome(),
		post(guardiansPath, pupil, p.form(saveGuardian)).FromHome(),
		post(guardiansPath+"/delete", pupil, remove).FromHome(),
	}
}

// uiGuardians returns the guardians of a pupil, or a problem unless the caller may see them.
func uiGuardians(tx *access.Scope, pupil uint64) (all []ui.Guardian, err error) {
	if err := tx.NeedGuardians(pupil); err != nil {
		return nil, err
	}
	stored, err := tx.Guardians(pupil)
	if err != nil {
		return nil, err
	}
	for _, f := range stored {
		g, _ := f.Content.(attendance.Guardian)
		all = append(all, ui.Guardian{
			ID: f.ID, Relation: g.Relation.String(), Name: g.Name,
			Phone: g.Phone.Display(), Digits: string(g.Phone), IsMobile: g.Phone.IsMobile(),
		})
	}
	return all, nil
}

func (s *Site) readGuardiansPage(r *request, d *ui.GuardiansPage) (err error) {
	if d.User, err = r.PathID(); err != nil {
		return err
	}
	return r.readState(func(tx *access.Scope) error { return s.readGuardians(tx, d) })
}

func (s *Site) readGuardians(tx *access.Scope, d *ui.GuardiansPage) (err error) {
	if d.Guardians, err = uiGuardians(tx, d.User); err != nil {
		return err
	}
	u, err := tx.User(d.User)
	if err != nil {
		return err
	}
	isPupil := u.Role == attendance.Student && !u.Erased
	if !isPupil && len(d.Guardians) == 0 { // Those of an earlier pupil can still be deleted.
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
			d.Classes = append(d.Classes, ui.Link{Name: g.Name, Href: classPath(id)})
		}
	}
	return s.addQuestion(tx, d)
}

// addQuestion sets the text of the chats if the pupil is missing.
func (s *Site) addQuestion(tx *access.Scope, d *ui.GuardiansPage) error {
	b, errRows := s.newRows(tx, tx.Today(), "")
	members, errMembers := register.ReadMembers(tx, []uint64{d.User})
	class, err := classOf(tx.ReadTx, d.User)
	if err := cmp.Or(errRows, errMembers, err); err != nil || len(members) == 0 {
		return err
	}
	for i := range d.Guardians {
		d.Guardians[i].Text = b.question(members[0], class)
	}
	return nil
}

// saveGuardian creates a guardian of the pupil in the path, or replaces the one in the field id.
func saveGuardian(r *request, in *form, _ *ui.GuardiansPage) (next, error) {
	pupil, errPupil := r.PathID()
	id, errID := in.number("id", 63)
	if err := cmp.Or(errPupil, errID); err != nil {
		return nil, err
	}
	guardian := facts.Form{
		"user_id": pupil, "relation": in.text("relation"), "name": in.text("name"), "phone": in.text("phone"),
	}
	ref := facts.Ref{Kind: attendance.GuardianFact, ID: id}
	_, err := facts.PutForm(r.Context(), r.Caller, in.keyFor("guardian"), ref, guardian)
	return done(guardiansPath, "guardian_saved"), err
}

// readClassGuardians reads the pupils of a class with their guardians, so that a teacher sees the missing numbers.
func readClassGuardians(r *request, d *ui.ClassGuardians) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	return r.readState(func(tx *access.Scope) error { return listGuardians(tx, d) })
}

func listGuardians(tx *access.Scope, d *ui.ClassGuardians) error {
	if err := tx.ToView(tx.Today().Only()).NeedGroup(d.ID); err != nil {
		return err
	}
	lists, err := people.Selection{Group: d.ID}.Read(tx)
	if err != nil {
		return err
	}
	d.Name = lists[0].Name

	for _, u := range lists[0].Pupils() {
		all, err := uiGuardians(tx, u.ID)
		if err != nil {
			return err
		}
		d.Pupils = append(d.Pupils, ui.ContactButton{User: u.ID, Name: tx.NameInClass(u.ID, u.Name), Guardians: all})
		d.Reached += oneIf(slices.ContainsFunc(all, func(g ui.Guardian) bool { return g.Digits != "" }))
	}
	return nil
}
