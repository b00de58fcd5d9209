package roster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/store"
)

// This file matches a line by its name, after its numbers have matched no user. For example, a pupil is added by hand
// in July, and the export of September is the first one with her NISN.

// staffID stands for the staff in place of the id of a class.
const staffID = 0

// nameInClass is a nameKey within one class, or within the staff.
type nameInClass struct {
	name  string
	class uint64
}

// unmatched contains the lines and the active users that no number connects.
type unmatched struct {
	lines map[nameInClass][]*entry
	users map[nameInClass][]*attendance.User
}

// findUnmatched reads the whole file first, so that the order of its lines decides no match.
func (p *planner) findUnmatched(entries []entry) error {
	p.unmatched = unmatched{make(map[nameInClass][]*entry), make(map[nameInClass][]*attendance.User)}
	hasLine := make(map[uint64]bool)
	isSought := make(map[string]bool)
	for i := range entries {
		e := &entries[i]
		isKnown := false
		for _, u := range p.stored.holders(e) {
			hasLine[u.ID] = true
			isKnown = isKnown || sameName(u.Name, e.user.Name)
		}
		if key, ok := p.nameInClass(e); ok && !isKnown && !e.hasLeft {
			p.unmatched.lines[key] = append(p.unmatched.lines[key], e)
			isSought[key.name] = true
		}
	}

	for i := range p.stored.users {
		u := &p.stored.users[i]
		if !u.Active || hasLine[u.ID] || !isSought[nameKey(u.Name)] {
			continue
		}
		classes, err := p.classesOf(u)
		if err != nil {
			return err
		}
		for _, class := range classes {
			key := nameInClass{nameKey(u.Name), class}
			p.unmatched.users[key] = append(p.unmatched.users[key], u)
		}
	}
	return nil
}

// holders returns the users who have one of the identifiers of a line.
func (d directory) holders(e *entry) (all []*attendance.User) {
	for _, id := range e.user.Identifiers() {
		for _, h := range d.alike(id) {
			if h.Kind == id.Kind {
				all = append(all, h.user)
			}
		}
	}
	return all
}

// nameInClass returns the key of a line. ok is false unless the line is about staff, or names one existing class.
func (p *planner) nameInClass(e *entry) (key nameInClass, ok bool) {
	if e.isStaff() || e.user.Role == attendance.Teacher {
		return nameInClass{nameKey(e.user.Name), staffID}, true
	}
	if e.user.Role == attendance.Admin || len(e.classes) != 1 {
		return key, false
	}
	found := p.named(e.classes[0])
	if len(found) != 1 || found[0].ID == 0 {
		return key, false
	}
	return nameInClass{nameKey(e.user.Name), found[0].ID}, true
}

// classesOf returns the classes of a pupil from the day of the import on, or staffID for a teacher. It returns nothing
// for an administrator, whose account only an identifier may match.
func (p *planner) classesOf(u *attendance.User) (classes []uint64, err error) {
	switch u.Role {
	case attendance.Admin:
		return nil, nil
	case attendance.Teacher:
		return []uint64{staffID}, nil
	}

	all, err := p.tx.MembershipsOf(u.ID)
	if err != nil {
		return nil, err
	}
	for _, m := range p.during(all, p.On.Onwards()) {
		if m.isClass() && m.part == store.Member {
			classes = append(classes, m.group.ID)
		}
	}
	return classes, nil
}

// matchByName returns the only user who fits a line, or the zero value. It refuses the line if two users fit it, or if
// two lines fit the user: a guess could give one child the days of another.
func (p *planner) matchByName(e *entry) (none attendance.User, err error) {
	key, ok := p.nameInClass(e)
	if !ok || e.lostNumber() {
		return none, nil
	}

	var found *attendance.User
	for _, u := range p.unmatched.users[key] {
		if e.differsFrom(u) {
			continue
		}
		guardians, err := p.tx.GuardiansOf(u.ID)
		if err != nil {
			return none, err
		}
		if !e.fits(u, guardians) {
			continue
		}
		alsoFits := func(other *entry) bool { return other != e && other.fits(u, guardians) }
		if found != nil || slices.ContainsFunc(p.unmatched.lines[key], alsoFits) {
			return none, invalid.New(nameField, invalid.ManyNamesakes)
		}
		found = u
	}
	if found == nil {
		return none, nil
	}

	e.warn(nameField, invalid.ByName, found.Name)
	return *found, nil
}

// fits reports whether a line may be about a user of the same name, who has these guardians.
func (e *entry) fits(u *attendance.User, guardians []attendance.Guardian) bool {
	// A name alone gives no further way to sign in to a teacher's account that is in use.
	if u.Role == attendance.Teacher && u.SignInName() != "" && (e.user.SignInName() != "" || e.password != "") {
		return false
	}

	hasOtherEmail := u.Email != "" && e.user.Email != "" && !u.Has(e.identifier(attendance.Email))
	hasOtherSex := u.Sex != 0 && e.user.Sex != 0 && u.Sex != e.user.Sex
	return !e.differsFrom(u) && !hasOtherEmail && !hasOtherSex && compareParents(guardians, e.guardians) != differs
}
