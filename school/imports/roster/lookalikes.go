package roster

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/people"
)

// This file finds the lookalikes of a line that matches no user: the stored users whom the file does not list, and whom
// the line is likely to be about. A lookalike has one of these:
//
//   - the same name, such as Citra Dewi in 7A for a line with 7B;
//   - a respelled name, such as "M. Rizky" for "Muhammad Rizki Pratama";
//   - the same first name, such as "Kirana Putri" for "Kirana Wijaya". She must be in the line's class, or be missing
//     from a class that the file lists.

// maxLookalikes bounds the people of one question.
const maxLookalikes = 5

// lookalikeFinder indexes the active users whom no line matches.
type lookalikeFinder struct {
	*planner
	byName map[string][]candidate // by nameKey

	// The other indexes omit a user whose name occurs in the file, because that line is the likelier one.
	byClass            map[grade.Class][]candidate // The zero class contains the staff.
	pupils, numberless nameIndex

	listed map[grade.Class]int // the number of matched lines in each class
}

func (p *planner) newLookalikeFinder() lookalikeFinder {
	f := lookalikeFinder{
		planner: p, byName: make(map[string][]candidate), byClass: make(map[grade.Class][]candidate),
		pupils: make(nameIndex), numberless: make(nameIndex), listed: make(map[grade.Class]int),
	}
	isMatched := make(map[uint64]bool)
	for e, m := range p.matches {
		if m.user.ID != 0 {
			isMatched[m.user.ID] = true
			f.listed[e.place()]++
		}
	}

	for _, c := range p.unmatched.users {
		if isMatched[c.ID] {
			continue
		}
		key := nameKey(c.Name)
		f.byName[key] = append(f.byName[key], c)
		if len(p.lines[key]) == 0 {
			f.add(c)
		}
	}
	return f
}

// add makes a candidate findable by a different name.
func (f lookalikeFinder) add(c candidate) {
	for _, class := range c.classes {
		f.byClass[class] = append(f.byClass[class], c)
	}
	if c.Role != attendance.Student {
		return
	}
	f.pupils.add(c)
	if awaitsNumber(*c.User) {
		f.numberless.add(c)
	}
}

// find returns the lookalikes of a line, those in its class first.
func (f lookalikeFinder) find(e *entry) ([]candidate, error) {
	key := nameKey(e.user.Name)
	namesakes := slices.Clone(f.byName[key][:min(len(f.byName[key]), maxCompared)])
	for _, u := range f.stored.inactive[key] {
		if !f.unmatched.hasLine[u.ID] && !e.differsFrom(u) {
			namesakes = append(namesakes, candidate{User: u})
		}
	}
	namesakes = slices.DeleteFunc(namesakes, func(c candidate) bool { return !e.mayBeNamesake(c) })

	var respelled, renamed []candidate
	for _, c := range f.near(e) {
		switch {
		case !e.mayBe(c) || e.differsFrom(c.User) || e.hasOtherEmail(c):
			continue
		case isRespelled(c.Name, e.user.Name):
			respelled = append(respelled, c)
		case (c.isIn(e.place()) || f.isMissed(c)) && shareFirstName(c.Name, e.user.Name):
			renamed = append(renamed, c)
		}
	}

	found, err := f.choose(e, slices.Concat(namesakes, respelled))
	if err != nil || len(found) > 0 {
		return found, err
	}
	return f.choose(e, renamed)
}

// near returns a bounded number of candidates whose names may resemble that of a line. Some occur twice.
func (f lookalikeFinder) near(e *entry) []candidate {
	classmates := f.byClass[e.place()]
	all := slices.Concat(classmates[:min(len(classmates), maxCompared)], f.numberless.near(e.user.Name))
	if !hasNumber(e.user) {
		all = append(all, f.pupils.near(e.user.Name)...)
	}
	return all
}

// isMissed reports whether the file lists at least half of a candidate's class.
func (f lookalikeFinder) isMissed(c candidate) bool {
	return slices.ContainsFunc(c.classes, func(class grade.Class) bool {
		return f.listed[class] >= len(f.byClass[class])
	})
}

// choose returns at most maxLookalikes distinct candidates, those in the class of a line first. It omits a pupil with
// other parents.
func (f lookalikeFinder) choose(e *entry, candidates []candidate) (chosen []candidate, _ error) {
	isElsewhere := func(c candidate) bool { return !c.isIn(e.place()) }
	classmates := slices.DeleteFunc(slices.Clone(candidates), isElsewhere)
	for _, c := range slices.Concat(classmates, candidates) {
		if len(chosen) == maxLookalikes {
			break
		}
		if slices.ContainsFunc(chosen, func(other candidate) bool { return other.ID == c.ID }) {
			continue
		}
		guardians, err := f.tx.GuardiansOf(c.ID)
		if err != nil {
			return nil, err
		}
		// In the same class, another father is more likely a stepfather than the sign of a second child.
		if !isElsewhere(c) || compareParents(guardians, e.guardians) != differs {
			chosen = append(chosen, c)
		}
	}
	return chosen, nil
}

func (c candidate) isIn(class grade.Class) bool { return slices.Contains(c.classes, class) }

// mayBe reports whether a line and a candidate are both pupils or both staff, and do not differ in their sex.
func (e *entry) mayBe(c candidate) bool {
	hasOtherSex := c.Sex != 0 && e.user.Sex != 0 && c.Sex != e.user.Sex
	return (e.role() == attendance.Student) == (c.Role == attendance.Student) && !hasOtherSex
}

// mayBeNamesake reports whether a line may be about a candidate with the same name. One of their numbers may be
// mistyped, so different numbers tell them apart only together with a grade that the pupil cannot have reached.
// Different national numbers always do.
func (e *entry) mayBeNamesake(c candidate) bool {
	if !e.mayBe(c) || hasOtherNISN(*c.User, e.user) {
		return false
	}
	year := e.place().Year
	mayReach := func(class grade.Class) bool { return class.Year == 0 || class.Year == year || class.Year == year-1 }
	return !e.differsFrom(c.User) || year == 0 || len(c.classes) == 0 || slices.ContainsFunc(c.classes, mayReach)
}

// hasOtherNISN reports whether two users have different national pupil numbers.
func hasOtherNISN(a, b attendance.User) bool {
	return a.NISN != "" && b.NISN != "" && !people.SameNumber(a.NISN, b.NISN)
}

// shareFirstName reports whether two names agree in the first word that tells classmates apart, and in their digits.
func shareFirstName(a, b string) bool {
	return onlyDigits(a) == onlyDigits(b) && beginAlike(ownName(a), ownName(b))
}

// nameIndex contains candidates by each of the wordStarts of their names.
type nameIndex map[string][]candidate

func (x nameIndex) add(c candidate) {
	for _, start := range wordStarts(c.Name) {
		x[start] = append(x[start], c)
	}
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
