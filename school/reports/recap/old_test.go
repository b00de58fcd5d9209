package recap_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

func TestWorkbookOfAnOldMonthKeepsThePlainNamesOfNamesakes(t *testing.T) {
	s, l := newClass(t), english(t)
	s.Do(attendance.PutUser{UserID: 2, Name: "Siswa 0"})
	firstName := func() string {
		card := readSheet(s, class, recap.ReportCard)
		table := recap.Report{Format: "xlsx"}.Tables([]recap.Sheet{card}, 0, l)[0]
		name := slices.IndexFunc(table.Columns, func(c sheet.Column) bool { return c.Class == "name" })
		return table.Columns[name].Cell(0).Text
	}
	if got := firstName(); got == "Siswa 0" {
		t.Fatalf("the open month has the name %q without a label", got)
	}

	sign(s, class, attendance.Absent, attendance.Unknown)
	if got := firstName(); got != "Siswa 0" {
		t.Errorf("the closed month has the name %q", got)
	}
}
