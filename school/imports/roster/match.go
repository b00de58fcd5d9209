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

// This file finds the stored user whom a row of an imported list (an entry) describes, by the row's identifiers.
// Spreadsheets alter numbers, so similar numbers are compared, too. For example, a row with the NIS 123 matches the
// user with the NIS 00123, provided that the names agree.
//
// NIS and NISN are a pupil's school number and national number. NIP and NUPTK are numbers of the staff. Dapodik is the
// national school database, which has ids of its own.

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
	byStem map[string][]holding // by people.NumberStem, which the spellings of a number share
	// byName contains the active users by nameKey, and inactive the deactivated ones; at most maxNamesakes for each
	// key.
	byName, inactive map[string][]*attendance.User
}

// maxNamesakes bounds the comparisons for a row.
const maxNamesakes = 16

func readDirectory(tx *store.ReadTx) (directory, error) {
	d := directory{
		byStem: make(map[string][]holding), byName: make(map[string][]*attendance.User),
		inactive: make(map[string][]*attendance.User),
	}
	for u, err := range tx.AllUsers() {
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

// readings returns the identifiers by which a row can match u: the stored ones, and what each would become if it were
// parsed from a cell. It omits cards and PINs.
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

// byNameAnd returns the user who has this name and the same number as id, in any spelling, or nil. Among several, it
// prefers an active user, and then the user with exactly that identifier.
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

// match returns the user whom a row describes, or the zero value. If the row's email address belongs to another person,
// it drops the address from the row, provided that the row has another identifier.
func (p *planner) match(e *entry) (attendance.User, error) {
	if e.person != nil {
		return *e.person, nil
	}
	for _, kind := range matchKinds {
		id := e.identifier(kind)
		if id.Value == "" {
			continue
		}
		// A user with the same name matches with any spelling of the number.
		if u := p.stored.byNameAnd(e.user.Name, id); u != nil {
			return *u, p.checkPerson(e, *u, kind)
		}
		// A user with another name matches only with exactly this identifier, and if the row may rename that user.
		u, err := p.tx.Holder(id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return u, err
		}
		if err != nil || !u.Has(id) {
			continue
		}

		u = u.WithoutPlaceholders()
		switch {
		case e.mayRename(u, kind):
			return u, p.checkPerson(e, u, kind)
		case e.canSpare(kind):
			e.drop(id, invalid.Taken)
		default:
			return u, invalid.New(kind.String(), invalid.OtherName, u.Name, e.user.Name)
		}
	}

	// A user may be stored with the literal text of a cell that parsing has repaired or rejected.
	for _, id := range e.written {
		if u := p.stored.byNameAnd(e.user.Name, id); u != nil && !id.Kind.IsBadge() && !e.differsFrom(u) {
			return *u, nil
		}
	}
	return p.matchByName(e)
}

// mayRename reports whether the row may give u another name, judging by the row's numbers and role. by is the kind of
// the identifier that matched u. checkPerson compares the remaining attributes.
func (e *entry) mayRename(u attendance.User, by attendance.IdentifierKind) bool {
	isNew := func(id attendance.Identifier) bool { return !people.SameNumber(u.Identifier(id.Kind), id.Value) }
	ids := e.user.Identifiers()
	switch {
	case by == attendance.Dapodik: // This id is never typed by hand, so it has no typing errors.
		return true
	case !u.Active || u.Role == attendance.Admin || e.lostNumber():
		return false
	case u.Role == attendance.Teacher: // A pupil's row may have the email address of a parent who teaches.
		isTeacher := by == attendance.NIP || e.user.Role == u.Role || e.newRole == u.Role || e.listRole == u.Role
		return isTeacher && e.password == "" && !slices.ContainsFunc(ids, isNew)
	case e.isStaff():
		return false
	}
	// A pupil may be renamed unless the row contradicts one of the pupil's stored numbers.
	return !slices.ContainsFunc(ids, func(id attendance.Identifier) bool {
		isNumber := id.Kind == attendance.NIS || id.Kind == attendance.NISN || id.Kind == attendance.Dapodik
		return isNumber && u.Identifier(id.Kind) != "" && isNew(id)
	})
}

// isStaff reports whether a row has no role, and may be about a member of the staff.
func (e *entry) isStaff() bool {
	return e.user.Role == 0 && e.newRole != attendance.Student && (e.listRole == attendance.Teacher || e.needsRole)
}

// keepStored restores u's stored name and identifiers in a row that only spells them differently, so that people can
// still sign in with what they know. For example, a stored NIS 00123 stays if the file has 123. But a stored 123
// becomes 00123 if the file has the zeros.
func (p *planner) keepStored(e *entry, u attendance.User) {
	if clean(u.Name) == e.user.Name {
		e.user.Name = u.Name
	}
	if e.isNUPTK && u.Login != "" {
		e.user.Login = u.Login
	}
	// A cell that is literally the stored identifier changes nothing, and needs no warning even if it is malformed.
	for _, id := range e.written {
		if u.Has(id) {
			e.set(id.Kind, "")
			e.warnings = slices.DeleteFunc(e.warnings, func(w warning) bool { return w.Name == id.Kind.String() })
		}
	}
	// Another spelling of the stored number wins only if it has more digits, and no other user has it.
	for _, id := range e.user.Identifiers() {
		stored := u.Identifier(id.Kind)
		if stored == "" || u.Has(id) || !people.SameNumber(stored, id.Value) {
			continue
		}
		if len(onlyDigits(id.Value)) <= len(onlyDigits(stored)) || p.isTaken(id, u.ID) {
			e.set(id.Kind, stored)
		}
	}
	// A warning about dots in the NIS is pointless if the NIS stays as it is.
	e.warnings = slices.DeleteFunc(e.warnings, func(w warning) bool {
		return (w.Code == invalid.Dots || w.Code == invalid.Fraction) && (e.user.NIS == "" || e.user.NIS == u.NIS)
	})
}

// dropTaken removes from a row the identifiers that belong to another user, where canSpare allows it.
func (p *planner) dropTaken(e *entry, user uint64) {
	for _, id := range e.user.Identifiers() {
		if e.canSpare(id.Kind) && p.isTaken(id, user) {
			e.drop(id, invalid.Taken)
		}
	}
}

// isTaken reports whether a user other than except has the identifier.
func (p *planner) isTaken(id attendance.Identifier, except uint64) bool {
	var probe entry
	probe.user.ID = except
	probe.set(id.Kind, id.Value)
	return p.tx.Taken(probe.user) != 0
}

// claim records the user and the identifiers of a row. It refuses the row if an earlier row has claimed any of them.
func (p *planner) claim(w *work, row attendance.User) error {
	// A number gets a second key, without leading zeros and with the name. So Budi with 123 and Budi with 00123 count
	// as the same row twice.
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
