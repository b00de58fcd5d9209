package roster

import (
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
)

// matchKinds are the identifiers by which a row is matched with a user, the most reliable first.
var matchKinds = []attendance.IdentifierKind{
	attendance.Dapodik, attendance.NISN, attendance.NIS, attendance.NIP, attendance.Login, attendance.Email,
}

// holding is an identifier with the user who holds it. The identifier is in its stored form, or in the form that
// importing the same text would produce.
type holding struct {
	attendance.Identifier
	user *attendance.User
}

// directory indexes the stored users, so that they can also be found by similar numbers and names.
type directory struct {
	users  []attendance.User
	byStem map[string][]holding
	// byName and inactive contain the first active and the first deactivated users, by nameKey.
	byName, inactive map[string][]*attendance.User
}

// maxNamesakes bounds the comparisons for a row.
const maxNamesakes = 16

func readDirectory(tx *store.ReadTx) (directory, error) {
	d := directory{
		byStem: make(map[string][]holding), byName: make(map[string][]*attendance.User),
		inactive: make(map[string][]*attendance.User),
	}
	for id := uint64(1); id < tx.Meta().NextUser; id++ { // Users are never deleted.
		u, err := tx.User(id)
		if err != nil {
			return d, err
		}
		d.users = append(d.users, u.WithoutPlaceholders())
	}
	for i := range d.users {
		u := &d.users[i]
		for _, id := range readings(*u) {
			stem := people.NumberStem(id.Value)
			d.byStem[stem] = append(d.byStem[stem], holding{id, u})
		}
		index := d.byName
		if !u.Active {
			index = d.inactive
		}
		if key := nameKey(u.Name); len(index[key]) < maxNamesakes {
			index[key] = append(index[key], u)
		}
	}
	return d, nil
}

// readings returns the identifiers that match a user: the stored ones, and what those mean in a cell.
func readings(u attendance.User) []attendance.Identifier {
	stored, c := u.Identifiers(), make(cells)
	for _, id := range stored {
		if id.Kind != attendance.Email && !isDigits(id.Value) {
			c[id.Kind.String()] = table.Cell{Text: id.Value}
		}
	}
	var e entry
	e.readIdentifiers(c)
	return slices.DeleteFunc(append(stored, slices.DeleteFunc(e.user.Identifiers(), u.Has)...),
		func(id attendance.Identifier) bool { return id.Kind.IsBadge() })
}

// alike returns the holdings whose value is the same number as that of an identifier, of any kind.
func (d directory) alike(id attendance.Identifier) (found []holding) {
	for _, h := range d.byStem[people.NumberStem(id.Value)] {
		if people.SameNumber(h.Value, id.Value) {
			found = append(found, h)
		}
	}
	return found
}

// byNameAnd returns the user who has a name, and a number like an identifier, or nil. Of two, it prefers the active
// one, and then the one with exactly that identifier.
func (d directory) byNameAnd(name string, id attendance.Identifier) (best *attendance.User) {
	for _, h := range d.alike(id) {
		isBetter := best == nil || (h.user.Active && !best.Active) || (h.user.Active == best.Active && h.user.Has(id))
		if isBetter && h.Kind.SignsIn() == id.Kind.SignsIn() && sameName(h.user.Name, name) {
			best = h.user
		}
	}
	return best
}

// identifier returns the identifier of a kind, whose value is "" if the row has none.
func (e *entry) identifier(kind attendance.IdentifierKind) attendance.Identifier {
	return attendance.Identifier{Kind: kind, Value: e.user.Identifier(kind)}
}

// differsFrom reports whether a row and a user have different numbers of one kind.
func (e *entry) differsFrom(u *attendance.User) bool {
	return slices.ContainsFunc(matchKinds, func(kind attendance.IdentifierKind) bool {
		a, b := e.user.Identifier(kind), u.Identifier(kind)
		if kind == attendance.Login && e.isNUPTK && people.HasGeneratedLogin(*u) { // A user name is not another NUPTK.
			return false
		}
		return kind != attendance.Email && a != "" && b != "" && !people.SameNumber(a, b)
	})
}

// match returns the user whom a row is about, or the zero value. It leaves out an address that another user has.
func (p *planner) match(e *entry) (attendance.User, error) {
	for _, kind := range matchKinds {
		id := e.identifier(kind)
		if id.Value == "" {
			continue
		}
		if u := p.stored.byNameAnd(e.user.Name, id); u != nil {
			return *u, p.checkPerson(e, *u, kind)
		}
		u, err := p.tx.Holder(id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return u, err
		}
		if err != nil || !u.Has(id) {
			continue
		}

		u = u.WithoutPlaceholders()
		switch {
		case p.basic || e.mayRename(u, kind):
			return u, p.checkPerson(e, u, kind)
		case e.canSpare(kind):
			e.drop(id, invalid.Taken)
		default:
			return u, invalid.New(kind.String(), invalid.OtherName, u.Name, e.user.Name)
		}
	}
	for _, id := range e.written {
		if u := p.stored.byNameAnd(e.user.Name, id); u != nil && !id.Kind.IsBadge() && !e.differsFrom(u) {
			return *u, nil
		}
	}
	return p.matchByName(e)
}

// mayRename reports whether the numbers and the role of a row allow another name for the user whom one identifier
// matches. checkPerson compares the rest.
func (e *entry) mayRename(u attendance.User, by attendance.IdentifierKind) bool {
	isNew := func(id attendance.Identifier) bool { return !people.SameNumber(u.Identifier(id.Kind), id.Value) }
	ids := e.user.Identifiers()
	switch {
	case by == attendance.Dapodik: // never typed
		return true
	case !u.Active || u.Role == attendance.Admin || e.lostNumber():
		return false
	case u.Role == attendance.Teacher: // a pupil may have the address of a parent who teaches
		isTeacher := by == attendance.NIP || e.user.Role == u.Role || e.newRole == u.Role || e.listRole == u.Role
		return isTeacher && e.password == "" && !slices.ContainsFunc(ids, isNew)
	case e.isStaff():
		return false
	}
	return !slices.ContainsFunc(ids, func(id attendance.Identifier) bool {
		isNumber := id.Kind == attendance.NIS || id.Kind == attendance.NISN || id.Kind == attendance.Dapodik
		return isNumber && u.Identifier(id.Kind) != "" && isNew(id)
	})
}

// isStaff reports whether a row has no role, and may be about a member of the staff.
func (e *entry) isStaff() bool {
	return e.user.Role == 0 && e.newRole != attendance.Student && (e.listRole == attendance.Teacher || e.needsRole)
}

// keepStored gives a row the name and the identifiers of its user where the file has only another form of them. So
// people still sign in with what they know. Leading zeros that the file has regained are a change.
func (p *planner) keepStored(e *entry, u attendance.User) {
	if clean(u.Name) == e.user.Name {
		e.user.Name = u.Name
	}
	if e.isNUPTK && u.Login != "" {
		e.user.Login = u.Login
	}
	for _, id := range e.written {
		if u.Has(id) {
			e.set(id.Kind, "")
			e.warnings = slices.DeleteFunc(e.warnings, func(w warning) bool { return w.Name == id.Kind.String() })
		}
	}
	for _, id := range e.user.Identifiers() {
		stored := u.Identifier(id.Kind)
		if stored == "" || u.Has(id) || !people.SameNumber(stored, id.Value) {
			continue
		}
		if len(onlyDigits(id.Value)) <= len(onlyDigits(stored)) || p.isTaken(id, u.ID) {
			e.set(id.Kind, stored)
		}
	}
	e.warnings = slices.DeleteFunc(e.warnings, func(w warning) bool {
		return (w.Code == invalid.Dots || w.Code == invalid.Fraction) && (e.user.NIS == "" || e.user.NIS == u.NIS)
	})
}

// dropTaken leaves out the identifiers that another user has and a row can spare.
func (p *planner) dropTaken(e *entry, user uint64) {
	for _, id := range e.user.Identifiers() {
		if e.canSpare(id.Kind) && p.isTaken(id, user) {
			e.drop(id, invalid.Taken)
		}
	}
}

func (p *planner) isTaken(id attendance.Identifier, except uint64) bool {
	var probe entry
	probe.user.ID = except
	probe.set(id.Kind, id.Value)
	return p.tx.Taken(probe.user) != 0
}

// claim refuses a row if an earlier one has the same user or one of its identifiers.
func (p *planner) claim(w *work, row attendance.User) error {
	keys := func(id attendance.Identifier) []string {
		if !isDigits(id.Value) {
			return []string{id.Key()}
		}
		return []string{id.Key(), id.Kind.String() + "\n" + strings.TrimLeft(id.Value, "0") + "\n" + compact(row.Name)}
	}
	for _, id := range row.Identifiers() {
		for _, key := range keys(id) {
			if place, seen := p.keys[key]; seen {
				return invalid.New(id.Kind.String(), invalid.Twice, place)
			}
		}
	}
	if place, seen := p.matched[w.old.ID]; seen && w.old.ID != 0 {
		return invalid.New("name", invalid.Twice, place)
	}

	place := w.Place()
	for _, id := range row.Identifiers() {
		for _, key := range keys(id) {
			p.keys[key] = place
		}
	}
	p.matched[w.old.ID] = place
	return nil
}
