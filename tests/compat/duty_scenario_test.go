package compat_test

import "github.com/hadir-school/hadir/attendance"

// actingTeacher covers a stand-in who runs her class.
func (w *writer) actingTeacher() {
	teacher := w.mustDo(admin, "", attendance.PutUser{Name: "Ratna", Role: attendance.Teacher, Active: new(true)}).ID
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "9F", Kind: attendance.Class}).ID
	today := attendance.UTCDay(w.now)
	w.mustDo(admin, "acting-teacher", attendance.PutFact{Content: attendance.Duty{
		UserID: teacher, Post: attendance.StandInDuty, Dates: attendance.Dates{First: today, Last: today + 90},
		Cover: attendance.Cover{GroupID: class, RunsClass: true},
	}})
}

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

// vicePrincipal covers a second principal who becomes the vice-principal.
func (w *writer) vicePrincipal() {
	teacher := w.mustDo(admin, "", attendance.PutUser{Name: "Lilis", Role: attendance.Teacher, Active: new(true)}).ID
	days := attendance.Dates{First: attendance.UTCDay(w.now), Last: attendance.NoEnd}
	duty := attendance.Duty{UserID: teacher, Post: attendance.PrincipalDuty, Dates: days}
	created := w.mustDo(admin, "", attendance.PutFact{Content: duty})

	duty.Post = attendance.VicePrincipalDuty
	w.mustDo(admin, "vice-principal", attendance.PutFact{ID: created.ID, Seq: created.Seq, Content: duty})
}
