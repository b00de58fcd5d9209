package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
)

// This file matches a line of an imported list (an entry) with a stored user by name, after the line's numbers have
// matched no user. Numbers are identifiers such as the NIS, a pupil's number within the school, and the national NISN.
// For example, a school starts in July from a list of names and classes, and the export of September is the first list
// with numbers.
//
// Namesakes are people with the same nameKey, the normalized form of a name. A line fits a user if its role, sex,
// identifiers, class and guardians allow it to describe that user; see entry.fits.

// candidate is an active user whom no line identifies by a number.
type candidate struct {
	*attendance.User
	// classes are a pupil's classes from the day of the import on. They are parsed, because one list has "7A" where
	// the next has "VII A".
	classes   []grade.Class
	className string // as the school spells them
	// isUnplaced is true if the user has never been in a group. An interrupted import leaves such users.
	isUnplaced bool
}

// unmatched contains the lines and the active users that no number connects.
type unmatched struct {
	lines     map[string][]*entry // by nameKey
	users     []candidate
	byName    map[string][]candidate      // users without the administrators, by nameKey
	hasLine   map[uint64]bool             // the users whose numbers occur in the file
	shifted   map[string]bool             // by nameKey: the lines may be for the next school year
	leftovers map[*entry]*attendance.User // the user whom an interrupted import created from a line
	fitting   map[uint64][]*entry         // the first two lines that fit a user; see fitsAnother
}

// namedPlace is a nameKey in a class. The zero class contains the staff, and the lines without a class.
type namedPlace struct {
	name  string
	class grade.Class
}

// maxPairs bounds the comparisons between the lines and the users that share one name.
const maxPairs = maxCompared * maxCompared

// findUnmatched fills p.unmatched from the whole file, so that no match depends on the order of the lines.
func (p *planner) findUnmatched(entries []entry) error {
	p.unmatched = unmatched{
		lines: make(map[string][]*entry), byName: make(map[string][]candidate),
		hasLine: make(map[uint64]bool), shifted: make(map[string]bool),
		leftovers: make(map[*entry]*attendance.User), fitting: make(map[uint64][]*entry),
	}
	// Collect the lines that no number connects with a user of the same name.
	for i := range entries {
		e := &entries[i]
		isKnown := false
		for _, u := range p.stored.holders(e) {
			p.unmatched.hasLine[u.ID] = true
			isKnown = isKnown || u == e.person || sameName(u.Name, e.user.Name)
		}
		if !isKnown && !e.hasLeft {
			key := nameKey(e.user.Name)
			p.unmatched.lines[key] = append(p.unmatched.lines[key], e)
		}
	}

	// Collect the users whose numbers occur on no line.
	for i := range p.stored.users {
		u := &p.stored.users[i]
		if !u.Active || p.unmatched.hasLine[u.ID] {
			continue
		}
		if err := p.addCandidate(u); err != nil {
			return err
		}
	}
	// Examine each set of namesakes as a whole.
	for key := range p.unmatched.lines {
		if p.unmatched.isTooCommon(key) {
			continue
		}
		if err := p.assignLeftovers(key); err != nil {
			return err
		}
		p.unmatched.shifted[key] = isShifted(p.unmatched.lines[key], p.unmatched.byName[key])
	}
	return nil
}

// isTooCommon reports whether so many lines and users share a name that it identifies nobody. This happens if the
// wrong column is read as the name.
func (u unmatched) isTooCommon(key string) bool {
	return len(u.lines[key])*len(u.byName[key]) > maxPairs
}

// assignLeftovers handles the namesakes that an interrupted import has created, but has not yet put into their classes.
// For example, two pupils named Budi have no class, and the file has a Budi in 7A and a Budi in 7B. Each pupil fits
// both lines, so matchByName would refuse both. But the two pupils are identical, so any pairing is correct. It records
// the pairs in leftovers, and removes their lines and users from the unmatched ones.
func (p *planner) assignLeftovers(key string) error {
	u := p.unmatched
	if len(u.lines[key]) < 2 || !slices.ContainsFunc(u.byName[key], candidate.isBlank) {
		return nil
	}

	var rest []*entry
	for _, e := range u.lines[key] {
		at, err := p.findLeftover(e, u.byName[key])
		if err != nil {
			return err
		}
		if at < 0 {
			rest = append(rest, e)
			continue
		}
		u.leftovers[e] = u.byName[key][at].User
		u.byName[key] = slices.Delete(u.byName[key], at, at+1)
	}
	u.lines[key] = rest
	return nil
}

// findLeftover returns the index of a namesake who is exactly what a line would have created, or -1. It also returns -1
// if the line fits a pupil who has a class. A pupil with the line's guardians comes before a pupil without guardians.
func (p *planner) findLeftover(e *entry, namesakes []candidate) (at int, err error) {
	// Only a valid line of a pupil without any identifier can have left such a user behind.
	isCreatable := cmp.Or(e.wrong, e.wrongClass, e.lostIdentifier()) == nil && p.checkNumberless(e) == nil
	if !isCreatable || len(e.user.Identifiers()) > 0 || e.role() != attendance.Student {
		return -1, nil
	}

	at = -1
	for i, c := range namesakes {
		if !e.fits(c, nil) {
			continue
		}
		guardians, err := p.tx.GuardiansOf(c.ID)
		if err != nil {
			return -1, err
		}
		parents := compareParents(guardians, e.guardians)
		if !c.isUnplaced && parents != differs {
			return -1, nil
		}
		isSame := c.isBlank() && c.Name == e.user.Name && c.Sex == e.user.Sex
		// The import may have stopped before it stored the guardians, so a pupil without any is the fallback.
		if isSame && (parents == agrees || len(guardians) == 0 && at < 0) {
			at = i
		}
	}
	return at, nil
}

// isBlank reports whether a candidate has never been in a group, and has no identifier, printed card or nickname.
func (c candidate) isBlank() bool {
	return c.isUnplaced && len(c.Identifiers()) == 0 && c.PrintedCard == "" && c.Nickname == ""
}

// isShifted reports whether the lines with one name may belong to the next school year, in which case classes cannot
// identify the namesakes. For example, the school has a Budi in 7A and a Budi in 8A, and the file has 8A and 9A. The
// line with 8A fits the older Budi, but probably describes the younger one. The sign is that one line fits a namesake,
// and another line fits only if a namesake moves up a grade.
func isShifted(lines []*entry, namesakes []candidate) bool {
	var hasMatch, hasPromoted bool
	for _, e := range lines {
		if slices.ContainsFunc(namesakes, func(c candidate) bool { return e.fits(c, nil) }) {
			hasMatch = true
		} else if slices.ContainsFunc(namesakes, e.fitsNextYear) {
			hasPromoted = true
		}
	}
	return hasMatch && hasPromoted
}

// addCandidate adds a user to the unmatched users.
func (p *planner) addCandidate(u *attendance.User) error {
	all, err := p.tx.MembershipsOf(u.ID)
	if err != nil {
		return err
	}

	c := candidate{User: u, isUnplaced: len(all) == 0}
	seats := p.during(all, p.On.Onwards())
	for _, s := range seats {
		if s.isClass() && s.part == store.Member {
			c.classes = append(c.classes, grade.Parse(s.group.Name))
		}
	}
	c.className = strings.Join(classNames(seats), ", ")
	if u.Role != attendance.Student {
		c.classes = []grade.Class{{}}
	}

	p.unmatched.users = append(p.unmatched.users, c)
	if u.Role != attendance.Admin { // A name alone never matches an administrator.
		key := nameKey(u.Name)
		p.unmatched.byName[key] = append(p.unmatched.byName[key], c)
	}
	return nil
}

// holders returns the users who have the reference or one of the identifiers of a line.
func (d directory) holders(e *entry) (all []*attendance.User) {
	if e.person != nil {
		all = append(all, e.person)
	}
	for _, id := range e.user.Identifiers() {
		for _, h := range d.alike(id) {
			if h.Kind == id.Kind {
				all = append(all, h.user)
			}
		}
	}
	return all
}

// matchByName returns the only user who fits a line, or the zero value. It refuses the line if two users fit it, if two
// lines fit the user, or if the line lacks the class that would confirm the match. A wrong guess would give one child
// the attendance records of another.
func (p *planner) matchByName(e *entry) (none attendance.User, err error) {
	if e.lostNumber() { // The line's unreadable number might have shown that this is another person.
		return none, nil
	}

	if u := p.unmatched.leftovers[e]; u != nil {
		e.warn(nameField, invalid.ByName, u.Name)
		return *u, nil
	}

	key := nameKey(e.user.Name)
	if p.unmatched.isTooCommon(key) || p.unmatched.shifted[key] && e.role() == attendance.Student {
		return none, invalid.New(nameField, invalid.ManyNamesakes)
	}

	var found *attendance.User
	for _, c := range p.unmatched.byName[key] {
		if !e.fits(c, nil) {
			continue
		}
		guardians, err := p.tx.GuardiansOf(c.ID)
		if err != nil {
			return none, err
		}
		if !e.fits(c, guardians) {
			continue
		}
		// The pupil has been in a group, but the line names no class that could confirm the match.
		if c.Role == attendance.Student && !c.isUnplaced && len(e.classes) == 0 {
			return none, cmp.Or[error](e.wrongClass, invalid.New(classField, invalid.NoClassColumn))
		}
		if found != nil || p.unmatched.fitsAnother(e, c, guardians) {
			return none, invalid.New(nameField, invalid.ManyNamesakes)
		}
		found = c.User
	}
	if found == nil {
		return none, nil
	}

	e.warn(nameField, invalid.ByName, found.Name)
	return *found, nil
}

// fitsAnother reports whether a candidate with these guardians fits an unmatched line other than e.
func (u unmatched) fitsAnother(e *entry, c candidate, guardians []attendance.Guardian) bool {
	lines, isKnown := u.fitting[c.ID]
	if !isKnown {
		for _, other := range u.lines[nameKey(c.Name)] {
			if len(lines) < 2 && other.fits(c, guardians) {
				lines = append(lines, other)
			}
		}
		u.fitting[c.ID] = lines
	}
	return slices.ContainsFunc(lines, func(other *entry) bool { return other != e })
}

// fits reports whether a line may be about a candidate with these guardians. The caller compares the names.
func (e *entry) fits(c candidate, guardians []attendance.Guardian) bool {
	return e.agreesWith(c) && e.sharesPlace(c) && compareParents(guardians, e.guardians) != differs
}

// fitsNextYear reports whether a line may be about a candidate who has moved up to any class of the next grade.
func (e *entry) fitsNextYear(c candidate) bool {
	isGradeBelow := func(class grade.Class) bool { return class.Year > 0 && class.Next().Year == e.place().Year }
	return e.agreesWith(c) && slices.ContainsFunc(c.classes, isGradeBelow)
}

// agreesWith reports whether the role, the identifiers and the sex of a line allow it to be about a candidate.
func (e *entry) agreesWith(c candidate) bool {
	// For a teacher who can already sign in, a match by name alone must not grant access to the account. So it never
	// sets the password, and adds a sign-in identifier only if the teacher has no number yet.
	setsPassword := c.SignInName() != "" && e.password != ""
	addsSignIn := c.SignInName() != "" && !awaitsNumber(*c.User) && e.user.SignInName() != ""
	if c.Role == attendance.Teacher && (setsPassword || addsSignIn) {
		return false
	}

	return e.role() == c.Role && e.mayBe(c) && !e.differsFrom(c.User) && !e.hasOtherEmail(c)
}

func (e *entry) hasOtherEmail(c candidate) bool {
	return c.Email != "" && e.user.Email != "" && !c.Has(e.identifier(attendance.Email))
}

// sharesPlace reports whether a candidate is a teacher, or may be in the class of a line. If the candidate has never
// had a class, or the list has no classes at all, only a pupil without a number qualifies.
func (e *entry) sharesPlace(c candidate) bool {
	switch {
	case c.Role == attendance.Teacher:
		return true
	case len(e.classes) == 1 && slices.Contains(c.classes, e.place()):
		return true
	}
	return awaitsNumber(*c.User) && (c.isUnplaced || len(e.classes) == 0 && !e.hasClassColumn)
}

// role returns the role among which the name of a line is matched.
func (e *entry) role() attendance.Role {
	if e.isStaff() {
		return attendance.Teacher
	}
	return cmp.Or(e.user.Role, e.newRole, attendance.Student)
}

// place returns the class of a pupil's line. It returns the zero class for the staff, and for a line without a class.
func (e *entry) place() grade.Class {
	if e.role() != attendance.Student || len(e.classes) == 0 {
		return grade.Class{}
	}
	return e.parsedClass
}

// hasNumber reports whether a user has an identifier by which a line can match: a name to sign in with, such as a NIS
// or an email address, or an id from Dapodik, the national school database.
func hasNumber(u attendance.User) bool { return u.SignInName() != "" || u.Dapodik != "" }

// awaitsNumber reports whether a stored user has no identifier that a school's list would contain. A generated user
// name such as sri.rahayu does not count: hadir gives one to each person who gets a printed password and has no number.
func awaitsNumber(u attendance.User) bool {
	if people.HasGeneratedLogin(u) {
		u.Login = ""
	}
	return !hasNumber(u)
}
