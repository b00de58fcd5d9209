package people

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// TestSplitGroup: each part can be proposed, and together they are the whole.
func TestSplitGroup(t *testing.T) {
	list := func(n, from int) (ids []uint64) {
		for i := range n {
			ids = append(ids, math.MaxInt64-uint64(from)+uint64(i))
		}
		return ids
	}
	for _, n := range []int{0, 1, 349, 350, 351, 700, 5000} {
		whole := attendance.PutGroup{
			GroupID: math.MaxInt64, Name: strings.Repeat("é", attendance.MaxName/2), Kind: attendance.Class, AddMembers: list(n, 10_000), RemoveMembers: list(n/2, 20_000),
			AddTeachers: list(min(n, 200), 30_000), RemoveTeachers: list(min(n, 100), 40_000),
		}
		var sum attendance.PutGroup
		parts := split(whole)
		for _, p := range parts {
			c := attendance.Command{
				Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: math.MaxInt64}, Key: "01930000-0000-7000-8000-000000000001", Node: strings.Repeat("n", attendance.MaxNodeID), Body: p,
			}
			if size, err := c.Size(); err != nil {
				t.Errorf("%d people: a part of %d bytes: %v", n, size, err)
			}
			sum.AddMembers, sum.RemoveMembers = append(sum.AddMembers, p.AddMembers...), append(sum.RemoveMembers, p.RemoveMembers...)
			sum.AddTeachers, sum.RemoveTeachers = append(sum.AddTeachers, p.AddTeachers...), append(sum.RemoveTeachers, p.RemoveTeachers...)
		}
		sum.GroupID, sum.Name, sum.Kind = whole.GroupID, whole.Name, whole.Kind
		if fmt.Sprint(sum) != fmt.Sprint(whole) || len(parts) == 0 {
			t.Errorf("%d people: %d parts are not the whole", n, len(parts))
		}
	}
}
