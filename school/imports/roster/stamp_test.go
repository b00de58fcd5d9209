package roster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
)

// outdatedList returns a school, and the header and Ani's line in a download, after which she has changed in each part
// other than her name and her status.
func outdatedList(t *testing.T) (s listedSchool, ani uint64, header, line string) {
	t.Helper()
	s = newListedSchool(t)
	put := attendance.PutUser{Name: "Ani", Role: attendance.Student, Active: new(true), Sex: attendance.Male}
	put.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: "0042"})
	put.SetIdentifier(attendance.Identifier{Kind: attendance.Card, Value: "0000001111"})
	ani = s.Do(put).ID
	s.AddGroup("7A", attendance.Class, []uint64{ani})
	lines := strings.SplitAfter(s.csv(), "\n")

	put = attendance.PutUser{UserID: ani, Sex: attendance.Female}
	put.SetIdentifier(attendance.Identifier{Kind: attendance.Card, Value: "0000002222"})
	other := s.AddGroup("7B", attendance.Class, nil)
	s.Do(put, attendance.Join{GroupID: other, Users: []uint64{ani}, DayRange: schooltest.Monday.Onwards()})
	s.Put(attendance.Guardian{UserID: ani, Relation: attendance.Mother, Name: "Sri", Phone: "6281234567890"})
	return s, ani, lines[0], lines[2]
}

func TestUneditedLineOfAnOlderDownloadChangesNothing(t *testing.T) {
	s, ani, header, line := outdatedList(t)
	file := []byte(header + line)
	s.wantNoEffect("changed", file, Options{})
	s.Do(attendance.PutUser{UserID: ani, Name: "Citra"})
	s.wantNoEffect("renamed", file, Options{})
	s.Do(attendance.DeactivateUser{UserID: ani})
	s.wantNoEffect("left", file, Options{DeactivateMissing: true})
}

func TestEditedLineOfAnOlderDownloadRevertsNothing(t *testing.T) {
	const refused = "error conflict []"
	for name, c := range map[string]struct{ old, edited, want string }{
		"name":         {"Ani,", "Ani Lestari,", "updated  [name]"},
		"the same":     {",7A,", ",7B,", "unchanged  []"},
		"another name": {"Ani,", "Citra,", refused},
		"number":       {",0042,", ",0043,", refused},
		"class":        {",7A,", ",7C,", refused},
	} {
		s, _, header, line := outdatedList(t)
		row := s.upload([]byte(header+strings.Replace(line, c.old, c.edited, 1)), Options{}).Items[0]
		if got := fmt.Sprintf("%s %s %v", row.Status, row.Code, row.Changed); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		if now := s.csv(); !strings.Contains(now, ",0042,,7B,Female,") || !strings.Contains(now, "0000002222") {
			t.Errorf("%s: the list is now\n%s", name, now)
		}
	}
}
