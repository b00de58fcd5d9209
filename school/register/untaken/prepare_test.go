package untaken

import (
	"reflect"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestPrepareContinuesWhereItStopped(t *testing.T) {
	s := schooltest.NewAt(t, attendance.DefaultParams().Zone.At(schooltest.Monday-1, 12*60).Time())
	admin := s.AddUser("Admin", attendance.Admin)
	for _, name := range []string{"7A", "7B", "7C"} {
		s.AddGroup(name, attendance.Class, []uint64{s.AddUser("Pupil of "+name, attendance.Student)})
	}
	s.AddSchedule(0, facts.UsualWeek())
	s.At(schooltest.Monday+14, "18:00")

	var x Index
	wantReady := func(maxCodes, want int) {
		t.Helper()
		got, err := schooltest.Read(s, admin, func(tx *access.Scope) (Progress, error) {
			return x.Prepare(tx, maxCodes)
		})
		s.Must(err)
		if got != (Progress{Ready: want, Classes: 3}) || got.IsDone() != (want == 3) {
			t.Fatalf("the progress is %+v, want %d of 3", got, want)
		}
	}
	wantReady(0, 0)
	wantReady(1, 1)
	wantReady(0, 1)
	wantReady(1_000, 3)

	s.At(s.Today(), "19:00") // Today and yesterday have expired.
	wantReady(0, 3)
	dates := attendance.Dates{First: schooltest.Monday, Last: schooltest.Monday}
	s.Put(attendance.Note{UserID: admin + 1, Dates: dates, Code: attendance.Sick, State: attendance.Approved})
	wantReady(0, 2)
	wantReady(1, 3)

	got, err := schooltest.Read(s, admin, x.School)
	s.Must(err)
	want, err := schooltest.Read(s, admin, new(Index).School)
	s.Must(err)
	if len(want.Questions) == 0 || !reflect.DeepEqual(got, want) {
		t.Errorf("the prepared index has %+v, want %+v", got, want)
	}
}
