package compat_test

import "github.com/hadir-school/hadir/attendance"

// lessons covers a lesson with requests for leave, its repetition, a change, and the deletion of its group.
func (w *writer) lessons() {
	var pupils []uint64
	for _, name := range []string{"Hana", "Ilham", "Joko"} {
		pupil := attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}
		pupils = append(pupils, w.mustDo(admin, "", pupil).ID)
	}
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Jurnal", Kind: attendance.Class, AddMembers: pupils}).ID

	l := attendance.Lesson{HasPeriods: true, First: 3, Last: 4, Title: "Matematika", State: attendance.LessonHeld}
	l.Slot = attendance.Slot{GroupID: class, TeacherID: admin.ID, Day: attendance.UTCDay(w.now), From: 525, Until: 615}
	l.Present, l.Missing = pupils[:1], pupils[1:]
	l.Reports = []attendance.LeaveReport{
		{UserID: pupils[1], Code: attendance.Sick, Session: 1},
		{UserID: pupils[2], Code: attendance.Excused, Session: 1, InNight: true, AtSchool: true},
	}
	first := w.mustDo(admin, "lesson", attendance.PutFact{Content: l})
	w.mustReject(admin, "", attendance.PutFact{Content: l}, attendance.LessonExists)

	l.Topic = "Pecahan"
	l.Present, l.Late = nil, pupils[:1]
	change := attendance.PutFact{ID: first.ID, Seq: first.Seq, Content: l}
	w.mustDo(admin, "", attendance.DeleteGroup{GroupID: class})
	w.mustDo(admin, "", change)
	w.mustReject(admin, "", change, attendance.FactChanged)
}
