package classlist_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const monday = schooltest.Monday

// impactOf returns the impact of one more fact, in a school that has closed November on Saturday the 28th. Its last day
// is off. A teacher worked from 07:00 to 14:15 on the first Monday.
func impactOf(t *testing.T, added attendance.Content) (impact classlist.Impact) {
	s := schooltest.New(t)
	admin, teacher := s.AddUser("Admin", attendance.Admin), s.AddUser("Sri", attendance.Teacher)
	s.AddSchedule(0, facts.UsualWeek())
	s.AddGroup("Guru", attendance.Department, []uint64{teacher})
	s.Put(attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: monday + 7, Last: monday + 7}})
	s.At(monday, "07:00")
	s.CheckIn(attendance.In, teacher)
	s.At(monday, "14:15")
	s.CheckIn(attendance.Out, teacher)
	s.At(monday+5, "09:00")
	_, err := recap.Close(t.Context(), s.Caller(admin), recap.Selection{Days: monday.Month(), View: recap.Days}, "")
	s.Must(err)

	edit := classlist.Edit{Days: attendance.Always()}
	edit.Apply = func(_ uint64, f attendance.EvalInput) attendance.EvalInput {
		f.Entered = append(slices.Clone(f.Entered), attendance.Fact{Content: added})
		return f
	}
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		impact, err = edit.Impact(t.Context(), tx, s.Now())
		return err
	}))
	return impact
}

func hoursOn(day attendance.Day, start, end attendance.Minute) attendance.SpecialDay {
	sessions := []attendance.Hours{attendance.NewHours(start, end)}
	return attendance.SpecialDay{Dates: attendance.Dates{First: day, Last: day}, Sessions: sessions}
}

func TestFutureDayCountsOnlyInAClosedMonth(t *testing.T) {
	impact := impactOf(t, hoursOn(monday+7, 7*60, 12*60))
	if impact.School.Days != 0 || !slices.Equal(impact.Months(), []string{"2026-11"}) {
		t.Errorf("school on 30 November: %+v", impact)
	}
	if impact := impactOf(t, hoursOn(monday+12, 7*60, 12*60)); !(classlist.Confirmation{}).Covers(impact) {
		t.Errorf("school on Saturday, 5 December: %+v", impact)
	}
}

func TestMinutesChangeTheClosedReportOfTheStaff(t *testing.T) {
	impact := impactOf(t, hoursOn(monday, 7*60, 15*60))
	if impact.Since() != monday.String() || impact.School.Recorded != 1 || len(impact.Closed) != 1 {
		t.Errorf("a later end: %+v", impact)
	}
}
