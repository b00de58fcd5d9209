package roster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/people"
)

// This file checks the lines of an imported list (entries) that match no stored user, so that no person is silently
// stored twice. For example, a new "M. Rizky" in 7A gets a warning if 7A has a "Muhammad Rizki" whom the file does not
// list.
//
// A number is an identifier by which a line can match, such as a pupil's school number or the national number, NISN.

// maxCompared bounds the classmates, and the other pupils, whose names are compared with the name of a new user.
const maxCompared = 200

// checkNew returns an error if a line that matches no user may still be about one, or if a later import could not
// recognize the user whom it creates.
func (p *planner) checkNew(e *entry) error {
	if !hasNumber(e.user) {
		return cmp.Or(e.lostIdentifier(), e.wrongClass, p.checkNumberless(e))
	}

	// A stored user has the same number in another spelling, such as 00123 for 123. Only different NISNs prove that
	// they are two people.
	for _, id := range e.user.Identifiers() {
		for _, h := range p.stored.alike(id) {
			hasOtherNISN := h.user.NISN != "" && e.user.NISN != "" && !people.SameNumber(h.user.NISN, e.user.NISN)
			if h.Kind == id.Kind && !h.user.Has(id) && !hasOtherNISN {
				return invalid.New(id.Kind.String(), invalid.Similar, h.user.Name, h.user.Identifier(id.Kind))
			}
		}
	}

	// If an invalid identifier was left out of the line, it may have been the one that identifies a stored namesake.
	mayHaveLostNumber := func(u *attendance.User) bool { return u.SignInName() != "" && !e.differsFrom(u) }
	if slices.ContainsFunc(p.stored.byName[nameKey(e.user.Name)], mayHaveLostNumber) {
		return e.lostIdentifier()
	}
	return nil
}

// checkNumberless returns an error unless the name of a line without a number identifies a teacher, or a pupil within
// a class.
func (p *planner) checkNumberless(e *entry) error {
	u := e.user
	u.Role = e.role()
	if u.Role == attendance.Admin || u.Role == attendance.Student && len(e.classes) == 0 {
		return invalid.New("", invalid.NoIdentifier)
	}
	if e.isStray { // The line has only a name, and may be a remark or a signature.
		return invalid.New("", invalid.OnlyName)
	}

	// Refuse the line if another line would fit the new user equally well. The next import could not tell them apart.
	created := candidate{User: &u, classes: []grade.Class{e.place()}}
	isTwin := func(other *entry) bool { return other != e && other.fits(created, e.guardians) }
	for _, class := range slices.Compact([]grade.Class{e.place(), {}}) { // A line without a class may be in any.
		namesakes := p.classmates[namedPlace{nameKey(u.Name), class}]
		if len(namesakes) > maxCompared || slices.ContainsFunc(namesakes, isTwin) {
			return invalid.New(nameField, invalid.ManyNamesakes)
		}
	}
	return nil
}

// addCreated records that a line creates a user. A user without a number gets an idempotency key, which is the same in
// two concurrent imports of a file. A later import counts one more user of that name, and so computes another key.
func (p *planner) addCreated(w *work, e *entry) {
	p.created[w] = e
	if hasNumber(e.user) {
		return
	}

	name := nameKey(w.Name)
	namesakes := len(p.stored.byName[name]) + len(p.stored.inactive[name])
	w.key = importKey(fmt.Sprintf("user %q %q %q %s %d", w.Place(), w.Name, w.Class, w.Role, namesakes))
}

// checkCreated warns of each new user who may already be stored. It adds one more warning that counts the new users who
// cannot sign in. It runs after all lines have been matched.
func (p *planner) checkCreated() {
	withoutLogin, numberless := 0, p.indexNumberless()
	for w, e := range p.created {
		if why, found := p.findLookalike(e, numberless); found {
			w.warnings = append(w.warnings, warning{Field: why})
		}
		if w.Login == "" {
			withoutLogin++
		}
	}

	if withoutLogin > 0 {
		p.warnings = append(p.warnings, newDiagnostic("", 0, "", invalid.New("file", invalid.NoSignIn, withoutLogin)))
	}
}

// findLookalike returns a warning about a stored user whom the file does not list, and who may be the person of a line.
func (p *planner) findLookalike(e *entry, numberless nameIndex) (why invalid.Field, found bool) {
	isListed := func(u *attendance.User) bool { return p.matched[u.ID] != "" }
	key := nameKey(e.user.Name)
	// Look for an active user with the same name.
	for _, u := range p.stored.byName[key] {
		if isListed(u) {
			continue
		}
		if u.SignInName() == "" {
			return invalid.New(nameField, invalid.NoNumberYet), true
		}
		return invalid.New(nameField, invalid.Namesake, u.SignInName()), true
	}

	// Look for a deactivated user with the same name, whose numbers do not contradict the line.
	for _, u := range p.stored.inactive[key] {
		if !isListed(u) && !e.differsFrom(u) {
			return invalid.New(nameField, invalid.NameOfLeaver), true
		}
	}

	// A school's own list may have "M. Rizky" where the national register has "Muhammad Rizki Pratama".
	classmates := p.unmatched.byClass[e.place()]
	for _, c := range slices.Concat(classmates[:min(len(classmates), maxCompared)], numberless.near(e.user.Name)) {
		// Two people who both have numbers were already told apart by them.
		hasOnlyName := !hasNumber(e.user) || awaitsNumber(*c.User)
		if hasOnlyName && !isListed(c.User) && e.agreesWith(c) && isRespelled(c.Name, e.user.Name) {
			return invalid.New(nameField, invalid.SimilarName, c.Name), true
		}
	}
	return why, false
}

// nameIndex contains candidates by each of the wordStarts of their names.
type nameIndex map[string][]candidate

// indexNumberless returns the active pupils who have no number, and whom the file does not list.
func (p *planner) indexNumberless() nameIndex {
	index := make(nameIndex)
	for i := range p.stored.users {
		u := &p.stored.users[i]
		if !u.Active || u.Role != attendance.Student || !awaitsNumber(*u) || p.matched[u.ID] != "" {
			continue
		}
		for _, start := range wordStarts(u.Name) {
			index[start] = append(index[start], candidate{User: u})
		}
	}
	return index
}

// near returns at most maxCompared candidates whose names share one of the wordStarts with name. Those who share the
// rarest start come first.
func (x nameIndex) near(name string) (found []candidate) {
	starts := wordStarts(name)
	slices.SortStableFunc(starts, func(a, b string) int { return cmp.Compare(len(x[a]), len(x[b])) })
	for _, start := range starts {
		found = append(found, x[start][:min(len(x[start]), maxCompared-len(found))]...)
	}
	return found
}
