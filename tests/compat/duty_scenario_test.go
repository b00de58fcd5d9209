package compat_test

import "github.com/hadir-school/hadir/attendance"

// longDuty covers a duty without an end, which then gets one after more than a year.
func (w *writer) longDuty() {
	teacher := w.mustDo(admin, "", attendance.PutUser{Name: "Wahid", Role: attendance.Teacher, Active: new(true)}).ID
	today := attendance.UTCDay(w.now)
	duty := attendance.Duty{
		UserID: teacher, Post: attendance.PrincipalDuty, Dates: attendance.Dates{First: today, Last: attendance.NoEnd},
	}
	created := w.mustDo(admin, "long-duty", attendance.PutFact{Content: duty})

	duty.Last = today + 2*attendance.MaxDates
	w.mustDo(admin, "", attendance.PutFact{ID: created.ID, Seq: created.Seq, Content: duty})
}
