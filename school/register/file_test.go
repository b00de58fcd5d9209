package register_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestOnlyTheWorkbookEndsWithTheClassOfThatDayAndTheNIS(t *testing.T) {
	s := schooltest.New(t)
	admin := s.AddUser("Admin", attendance.Admin)
	ani := s.AddUser("Ani", attendance.Student)
	nis := attendance.Identifier{Kind: attendance.NIS, Value: "0026417"}
	s.Do(attendance.PutUser{UserID: ani, Identifiers: []attendance.Identifier{nis}})
	s.AddGroup("7-1", attendance.Class, []uint64{ani})
	next := s.AddGroup("7-2", attendance.Class, nil)
	s.CheckIn(attendance.In, ani)
	s.At(schooltest.Tuesday, "06:50")
	s.Do(attendance.Join{GroupID: next, Users: []uint64{ani}, DayRange: schooltest.Tuesday.Onwards()})
	s.CheckIn(attendance.In, ani)

	// Both files have the column warning, which must keep its place.
	write := func(form sheet.Form) *bytes.Buffer {
		b, err := schooltest.Read(s, admin, func(scope *access.Scope) (*bytes.Buffer, error) {
			var b bytes.Buffer
			out := new(sheet.Spool).NewWriter(t.Context(), &b, form)
			file := register.NewFile(out, form, incomplete.NodeAway)
			_, _, err := file.ReadPage(scope, register.NewList())
			return &b, errors.Join(err, file.WritePage(), out.Close())
		})
		s.Must(err)
		return b
	}
	book, err := excelize.OpenReader(write(sheet.XLSX))
	s.Must(err)
	rows, err := book.GetRows("Sheet1")
	s.Must(err)

	var got []string
	for _, row := range rows {
		got = append(got, row[len(row)-2:]...)
	}
	if want := []string{"class", "nis", "7-2", "0026417", "7-1", "0026417"}; !slices.Equal(got, want) {
		t.Errorf("the rows end with %q, want %q", got, want)
	}
	titles, _, _ := strings.Cut(write(sheet.CSV).String(), "\r\n")
	if want := strings.Join(rows[0][:len(rows[0])-2], ","); titles != want {
		t.Errorf("the CSV file has the columns %s, want %s", titles, want)
	}
}
