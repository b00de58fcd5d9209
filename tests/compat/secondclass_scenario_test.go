package compat_test

import "github.com/hadir-school/hadir/attendance"

// secondClass covers a pupil who joins a class and stays in another one.
func (w *writer) secondClass() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Zahra", Role: attendance.Student, Active: new(true)}).ID
	days := (attendance.UTCDay(w.now) - 1).Onwards()
	for _, name := range []string{"9A", "Tahfiz"} {
		class := w.mustDo(admin, "", attendance.PutGroup{Name: name, Kind: attendance.Class}).ID
		w.mustDo(admin, "", attendance.Join{GroupID: class, Users: []uint64{pupil}, DayRange: days, KeepsClasses: true})
	}
}
