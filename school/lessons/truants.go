package lessons

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// This file finds the pupils who have skipped lessons, from the lessons that teachers have entered. A mark is one
// pupil's attendance in one lesson, and a Marked is a lesson with its marks. A mark that is flagged as unsure does not
// count.

// Truant is a pupil with skipped lessons.
type Truant struct {
	UserID  uint64
	Skipped int    // the number of skipped lessons
	Last    Marked // the latest skipped lesson
}

// Truants returns the pupils who have certainly skipped a lesson on some days, in the lessons that the caller may read.
// They are sorted by the number of skipped lessons, and then by the latest one, both descending. Several entries for
// the same time count once.
func Truants(s *access.Scope, days attendance.DayRange) ([]Truant, error) {
	all, err := List{Days: days}.Unmarked(s)
	if err != nil {
		return nil, err
	}
	// Give each lesson only the marks of the pupils who have skipped it.
	marker := NewMarker(s, days)
	for i := range all {
		if all[i].Marks, err = marker.skipped(all[i].Lesson); err != nil {
			return nil, err
		}
	}

	// If two teachers list a pupil at the same time, Counted keeps only one of the marks.
	counted, byUser := Counted(all), make(map[uint64]Truant)
	for _, m := range all {
		for _, mark := range counted[m.ID] {
			byUser[mark.UserID] = Truant{mark.UserID, byUser[mark.UserID].Skipped + 1, m}
		}
	}

	return slices.SortedFunc(maps.Values(byUser), func(a, b Truant) int {
		return cmp.Or(
			b.Skipped-a.Skipped, cmp.Compare(b.Last.position(), a.Last.position()), cmp.Compare(a.UserID, b.UserID))
	}), nil
}

// SkippedBy returns the lessons that a pupil has certainly skipped. Several entries for the same time count once. It
// reads only the lessons of the groups that the pupil was ever in, so a semester takes a few milliseconds.
func SkippedBy(s *access.Scope, user uint64, days attendance.DayRange) ([]Marked, error) {
	memberships, err := s.MembershipsOf(user)
	if err != nil {
		return nil, err
	}

	groups := []uint64{}
	for _, m := range memberships {
		groups = append(groups, m.Group)
	}
	slices.Sort(groups)

	all, err := ofPupil(s, user, days, slices.Compact(groups))
	if err != nil {
		return nil, err
	}
	// Each lesson has exactly one mark here, which is this pupil's.
	all = slices.DeleteFunc(all, func(m Marked) bool { return !m.Marks[0].HasSkipped() })
	counted := Counted(all)
	return slices.DeleteFunc(all, func(m Marked) bool { return len(counted[m.ID]) == 0 }), nil
}
