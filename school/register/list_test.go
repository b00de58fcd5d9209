package register_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestSearchByNameFillsItsPageInALargeSchool(t *testing.T) {
	t.Parallel()
	const days = 8
	s := schooltest.New(t)
	admin, teacher := s.AddUser("Admin", attendance.Admin), s.AddUser("Guru", attendance.Teacher)
	pupils := []uint64{s.AddUser("Ani Lestari", attendance.Student), s.AddUser("Dewi Lestari", attendance.Student)}
	s.AddGroup("7A", attendance.Class, pupils[:1], teacher)
	other := attendance.PutUser{Name: "Siswa", Role: attendance.Student, Active: new(true)}
	last := s.Do(slices.Repeat([]attendance.Body{other}, 1_000)...).ID
	for id := pupils[1] + 1; id <= last; id++ {
		pupils = append(pupils, id)
	}
	for day := range attendance.Day(days) {
		s.At(schooltest.Monday+day, "06:50")
		s.CheckIn(attendance.In, pupils...)
	}

	for _, tt := range []struct {
		viewer uint64
		name   string
		want   int
	}{{admin, "lestari", 2 * days}, {admin, "budi", 0}, {teacher, "lestari", days}, {teacher, "dewi", 0}} {
		l := register.NewList()
		l.Name = tt.name
		var next store.Cursor
		page, err := schooltest.Read(s, tt.viewer, func(scope *access.Scope) (page []attendance.Record, err error) {
			page, next, err = l.Page(scope)
			return page, err
		})
		if err != nil || len(page) != tt.want || !next.IsZero() {
			t.Errorf("%+v: got %d records, next %v, error %v", tt, len(page), next, err)
		}
	}
}
