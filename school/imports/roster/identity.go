package roster

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/people"
)

// This file decides whether a line is about the user who has its number. A mistyped number must not hand the days, the
// card and the guardians of one person to another.

// agreement is the result of comparing one attribute between a line and a user.
type agreement int

const (
	unknown agreement = iota // one of the two lacks it
	agrees
	differs
)

// likeness records what a line and a user have in common, besides the number by which they were matched.
type likeness struct {
	respelled bool // see isRespelled
	firstName bool // it stays, as in a married name
	numbers   bool // a second number agrees, or the id of Dapodik, which is never typed
	// misplaced is set if the names of the file are those of the stored people only without the change.
	misplaced bool

	class, parents, sex agreement
}

// isOnePerson reports whether a line with another name is about the user. The more of the name changes, the more else
// must agree. A new class alone says nothing, because each school year changes it.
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
	return l.parents == agrees && l.class == agrees // A sibling has the parents, and a classmate the class.
}

// checkPerson returns an invalid.Field if a line is about another person than the user who has its identifier of a
// kind. It warns of a new name that the line leaves in doubt.
func (p *planner) checkPerson(e *entry, u attendance.User, by attendance.IdentifierKind) error {
	isRenamed := !sameName(u.Name, e.user.Name)
	if !isRenamed && len(p.stored.byName[nameKey(u.Name)]) < 2 {
		return nil
	}
	guardians, err := p.tx.GuardiansOf(u.ID)
	if err != nil {
		return err
	}
	l, err := p.compare(e, u, guardians)
	if err != nil {
		return err
	}

	isConfirmed := l.numbers || l.parents == agrees
	switch {
	case p.basic && len(guardians) == 0: // The address alone identifies such a user.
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
	switch {
	case len(e.classes) == 0 || len(classNames(have)) == 0:
	case slices.ContainsFunc(have, func(m move) bool { return slices.Contains(p.named(e.classes[0]), m.group) }):
		l.class = agrees
	default:
		l.class = differs
	}
	return l, nil
}

// isMisplaced reports whether a user has a line of their own under the old name, or another user needs the line with
// the new one. Two lines with swapped numbers have both signs.
func (p *planner) isMisplaced(oldName, newName string) bool {
	from, to := nameKey(oldName), nameKey(newName)
	hasOwnLine := len(p.lines[from]) > 0 && len(p.lines[from]) >= len(p.stored.byName[from])
	return hasOwnLine || len(p.stored.byName[to]) > 0 && len(p.lines[to]) <= len(p.stored.byName[to])
}

// sharesNumbers reports whether a line has two different identifiers of a user, or their id of Dapodik.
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
