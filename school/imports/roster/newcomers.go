package roster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file checks the lines of an imported list (entries) that create a user. A later import must be able to recognize
// that user, and a number that a spreadsheet has altered must not create a person twice.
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
			if h.Kind == id.Kind && !h.user.Has(id) && !hasOtherNISN(*h.user, e.user) {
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

// setKey sets the idempotency key of a new user without a number. The key is the same in two concurrent imports
// of a file. A later import counts one more user of that name, and so computes another key.
func (p *planner) setKey(w *work, e *entry) {
	if hasNumber(e.user) {
		return
	}

	name := nameKey(w.Name)
	namesakes := len(p.stored.byName[name]) + len(p.stored.inactive[name])
	w.key = importKey(fmt.Sprintf("user %q %q %q %s %d", w.Place(), w.Name, w.Class, w.Role, namesakes))
}

// checkSignIn adds one warning that counts the new users who cannot sign in.
func (p *planner) checkSignIn() {
	withoutLogin := 0
	for _, w := range p.rows {
		if w.Status == Created && w.Login == "" {
			withoutLogin++
		}
	}

	if withoutLogin > 0 {
		p.warnings = append(p.warnings, newDiagnostic("", 0, "", invalid.New("file", invalid.NoSignIn, withoutLogin)))
	}
}
