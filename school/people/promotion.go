package people

import (
	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/school/access"
)

// recentDays is how long a promotion belongs to the present change of the school year.
const recentDays = 180

// YearChange is the state of the present change of the school year.
type YearChange struct {
	Classes []attendance.Group // in the order of a school
	// Recent are the promotions of this change, which can be undone.
	Recent []attendance.Promotion
	// Suggested has the next class of each class that is yet to be promoted, if its name reveals it; 0 if it graduates.
	Suggested map[uint64]uint64
}

// ReadYearChange returns which classes were promoted, and where the others probably go.
func ReadYearChange(s *access.Scope) (YearChange, error) {
	classes, err := Classes(s)
	if err != nil {
		return YearChange{}, err
	}
	all, err := s.Promotions()
	if err != nil {
		return YearChange{}, err
	}

	change := YearChange{Classes: classes, Suggested: suggestTargets(classes)}
	for _, p := range all {
		if p.On > s.Today()-recentDays {
			delete(change.Suggested, p.From)
			change.Recent = append(change.Recent, p)
		}
	}
	return change, nil
}

// Classes returns all classes in the order of a school.
func Classes(s *access.Scope) (classes []attendance.Group, err error) {
	groups, err := s.AllGroups()
	for _, g := range groups {
		if g.Kind == attendance.Class {
			classes = append(classes, g)
		}
	}
	grade.Sort(classes, func(g attendance.Group) string { return g.Name })
	return classes, err
}

// suggestTargets returns the class of the next year for each class whose name reveals it, and 0 for the last year.
// VIII-A goes to IX-A. IX-A graduates, unless the school has a year X.
func suggestTargets(classes []attendance.Group) map[uint64]uint64 {
	ids, years := make(map[grade.Class]uint64), make(map[int]bool)
	for _, g := range classes {
		class := grade.Parse(g.Name)
		ids[class] = g.ID
		years[class.Year] = true
	}
	targets := make(map[uint64]uint64)
	for class, id := range ids {
		if next, exists := ids[class.Next()]; exists || (class.MayGraduate() && !years[class.Year+1]) {
			targets[id] = next
		}
	}
	return targets
}
