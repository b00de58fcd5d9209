package roster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/people"
)

// This file decides whether a line of an import file describes the same person as the stored user with the same
// identifier. A mistyped identifier must not transfer one person's attendance history, card and guardians to another.

// agreement is the result of comparing one attribute between a line and a user.
type agreement int

const (
	unknown agreement = iota // one of the two lacks it
	agrees
	differs
)

// likeness records what a line and a user have in common, besides the number by which they were matched.
type likeness struct {
	respelled bool // the names differ only by typing mistakes, abbreviations, added words or word order
	firstName bool // the first name is unchanged, as when a surname changes on marriage
	// numbers is set if a second identifier matches, or if the id from Dapodik (the national school database) does,
	// which is never typed by hand.
	numbers bool
	// misplaced is set if the other names in the file suggest that the line belongs to another user, rather than that
	// this user was renamed. See isMisplaced.
	misplaced bool

	class, parents, sex agreement
}

// isOnePerson reports whether a line describes the user even though their names differ. The more the names differ, the
// more of the other attributes must match. A different class alone is not evidence of a different person, because
// pupils change class every school year.
func (l likeness) isOnePerson() bool {
	switch {
	case l.misplaced:
		return false
	case l.respelled && l.numbers:
		return true
	case l.parents == differs || l.sex == differs:
		return false
	case l.respelled:
		return true
	case l.firstName:
		return l.numbers || l.parents == agrees || l.class != differs
	case l.numbers:
		return l.parents == agrees || l.class != differs
	}
	return l.parents == agrees && l.class == agrees // Siblings share parents, and classmates share a class.
}

// checkPerson returns an invalid.Field error if line e describes someone other than u, the user with whom it was
// matched by an identifier of the kind by. If it accepts a new name but the line does not clearly confirm that this is
// the same person, it adds a warning to e.
func (p *planner) checkPerson(e *entry, u attendance.User, by attendance.IdentifierKind) error {
	isRenamed := !sameName(u.Name, e.user.Name)
	if !isRenamed && len(p.stored.byName[nameKey(u.Name)]) < 2 {
		return nil // The name is the same, and no other user has it.
	}
	guardians, err := p.tx.GuardiansOf(u.ID)
	if err != nil {
		return err
	}
	l, err := p.compare(e, u, guardians)
	if err != nil {
		return err
	}

	// A line with the same name but other parents probably describes a namesake, and has this user's number by mistake.
	// Of the accepted new names, only a respelling passes without a warning. For a pupil with guardians, a second
	// number or the parents must also confirm it.
	isConfirmed := l.numbers || l.parents == agrees
	switch {
	case !isRenamed && l.parents == differs && !l.numbers:
		return invalid.New(by.String(), invalid.OtherParents, u.Name)
	case !isRenamed:
	case !l.isOnePerson():
		return invalid.New(by.String(), invalid.OtherName, u.Name, e.user.Name)
	case !l.respelled || len(guardians) > 0 && !isConfirmed:
		e.warn(nameField, invalid.Renamed, u.Name)
	}
	return nil
}

// compare returns the likeness of a line and a user with these guardians.
func (p *planner) compare(e *entry, u attendance.User, guardians []attendance.Guardian) (likeness, error) {
	l := likeness{
		respelled: isRespelled(u.Name, e.user.Name),
		numbers:   e.sharesNumbers(u),
		misplaced: p.isMisplaced(u.Name, e.user.Name),
		parents:   compareParents(guardians, e.guardians),
	}
	if u.Sex != 0 && e.user.Sex != 0 && u.Sex != e.user.Sex {
		l.sex = differs
	}
	// Among pupils, a first name as common as Muhammad proves nothing, so ownName skips it. Only pupils have a class to
	// compare.
	if u.Role != attendance.Student {
		l.firstName = beginAlike(nameWords(u.Name), nameWords(e.user.Name))
		return l, nil
	}
	l.firstName = beginAlike(ownName(u.Name), ownName(e.user.Name))

	all, err := p.tx.MembershipsOf(u.ID)
	if err != nil {
		return l, err
	}
	have := p.during(all, p.On.Only())
	if len(e.classes) == 0 || len(classNames(have)) == 0 {
		return l, nil
	}
	l.class = differs
	if slices.ContainsFunc(have, func(s seat) bool { return slices.Contains(p.named(e.classes[0]), s.group) }) {
		l.class = agrees
	}
	return l, nil
}

// isMisplaced reports whether an apparent change of name is probably a line with the wrong identifier. There are two
// signs of this. The first is that the file has a line with the old name for every stored user of that name, so the
// user appears on another line. The second is that stored users already have the new name and the file has no more
// lines with that name than there are such users, so the line belongs to one of them. Two lines with swapped
// identifiers show both signs.
func (p *planner) isMisplaced(oldName, newName string) bool {
	from, to := nameKey(oldName), nameKey(newName)
	hasOwnLine := len(p.lines[from]) > 0 && len(p.lines[from]) >= len(p.stored.byName[from])
	return hasOwnLine || len(p.stored.byName[to]) > 0 && len(p.lines[to]) <= len(p.stored.byName[to])
}

// sharesNumbers reports whether the line and u have the same Dapodik id, or share at least two distinct identifier
// values.
func (e *entry) sharesNumbers(u attendance.User) bool {
	shared := make(map[string]bool)
	for _, kind := range matchKinds {
		value := e.user.Identifier(kind)
		if value == "" || !people.SameNumber(value, u.Identifier(kind)) {
			continue
		}
		if kind == attendance.Dapodik {
			return true
		}
		shared[people.NumberStem(value)] = true
	}
	return len(shared) > 1
}

// compareParents compares the stored guardians of a pupil with those of a line. They agree if they have one person in
// common. Otherwise they differ if a father, a mother or a guardian has another name.
func compareParents(stored, file []attendance.Guardian) agreement {
	result := unknown
	for _, s := range stored {
		for _, g := range file {
			switch {
			case g.Phone != "" && g.Phone == s.Phone, isRespelled(s.Name, g.Name):
				return agrees
			case g.Relation == s.Relation && g.Name != "" && s.Name != "":
				result = differs
			}
		}
	}
	return result
}
