package compat_test

import "github.com/hadir-school/hadir/attendance"

// rolls covers a roll call for an earlier day, an outdated roll call, and a mistake that is fixed under the same key.
// The class is then promoted twice.
func (w *writer) rolls() {
	var pupils []uint64
	for _, name := range []string{"Fajar", "Gita"} {
		pupil := attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}
		pupils = append(pupils, w.mustDo(admin, "", pupil).ID)
	}
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Kertas", Kind: attendance.Class, AddMembers: pupils}).ID

	call := attendance.RollCall{GroupID: class, Day: attendance.UTCDay(w.now) - 1, Session: 1, Afterwards: true}
	call.Missing, call.ByName = pupils[1:], true
	roll := attendance.PutRoll{Request: [32]byte{1}, Seq: w.meta().Seq, Call: call, Reason: "Cek kelas"}
	roll.Codes = []attendance.RollCode{
		{UserID: pupils[0], Corrected: attendance.Present}, {UserID: pupils[1], Note: attendance.Sick},
	}
	w.mustDo(admin, "roll", roll)

	roll.Request[0]++
	roll.Codes = []attendance.RollCode{{UserID: pupils[0], Clears: true}}
	w.mustReject(admin, "mended", roll, attendance.FactChanged)
	roll.Seq = w.meta().Seq
	w.mustDo(admin, "mended", roll)

	next := w.mustDo(admin, "", attendance.PutGroup{Name: "Kertas 2", Kind: attendance.Class}).ID
	w.mustDo(admin, "", attendance.Promote{From: class, To: next, On: call.Day + 7, Once: true})
	w.mustReject(admin, "", attendance.Promote{From: next, On: call.Day + 8, Once: true}, attendance.NoMembers)
}
