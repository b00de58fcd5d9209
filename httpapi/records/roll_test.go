package records

import (
	"slices"
	"testing"

	"hadir/attendance"
)

func TestGroupsAreSortedAsInASchool(t *testing.T) {
	for _, want := range [][]string{
		{"VIII-2", "VIII-10", "IX-1", "X IPA 1", "X IPS 1", "XII-1"},
		{"VII-A", "VII-H", "VII-I", "VII-J"},
		{"Kelas VIII", "Kelas IX"},
		{"7a", "7B", "10A", "Guru", "IT"},
	} {
		var groups []attendance.Group
		for _, name := range slices.Backward(want) {
			groups = append(groups, attendance.Group{Name: name})
		}
		sortGroups(groups)
		if !slices.EqualFunc(groups, want, func(g attendance.Group, name string) bool { return g.Name == name }) {
			t.Errorf("got %v, want %v", groups, want)
		}
	}
}
