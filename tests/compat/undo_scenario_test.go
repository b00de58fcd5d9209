package compat_test

import "github.com/hadir-school/hadir/attendance"

// undos covers the undo of an edited note, of an arrival by hand, and of an import with a new class and a new pupil.
func (w *writer) undos() {
	today, _ := berlin.Day(w.now)
	pupil := w.mustDo(admin, "", put("Keliru", "keliru@sekolah.example", attendance.Student, true)).ID
	note := attendance.Note{
		UserID: pupil, Dates: attendance.Dates{First: today, Last: today}, Code: attendance.Sick,
		State: attendance.Approved,
	}
	first := w.mustDo(admin, "", attendance.PutFact{Content: note})
	note.Code = attendance.Excused
	edit := w.mustDo(admin, "", attendance.PutFact{ID: first.ID, Seq: first.Seq, Content: note})
	w.mustDo(admin, "undo", attendance.Undo{Seq: edit.Seq, Reason: "salah anak"})

	byHand := attendance.CheckIn{UserID: pupil, Kind: attendance.In}
	arrival := w.propose(admin, "", byHand, attendance.AcceptedStatus, attendance.NoReason)
	w.mustDo(admin, "", attendance.Undo{Seq: arrival.Seq})

	imported := func(body attendance.Body) attendance.Outcome {
		act := attendance.NameAct(attendance.ImportAct, "job 1")
		out := w.entry(attendance.Command{Principal: admin, Node: "n1", Act: act, Body: body})[0]
		w.expect(body, out, attendance.DoneStatus, attendance.NoReason)
		return out
	}
	added := imported(put("Lulus", "lulus@sekolah.example", attendance.Student, true))
	imported(attendance.PutUser{UserID: pupil, Name: "Keliru Lama"})
	class := imported(attendance.PutGroup{Name: "Tahun lalu", Kind: attendance.Class}).ID
	imported(attendance.Join{GroupID: class, Users: []uint64{pupil, added.ID}, DayRange: today.Onwards()})
	w.mustDo(admin, "", attendance.Undo{Seq: added.Seq})

	// The first basis lacks the changes of the pupil, and the second is current.
	basis := attendance.Basis{Seq: first.Seq, Users: []uint64{pupil}, Days: today.Only()}
	checked := attendance.Command{
		Principal: admin, Key: "checked", Node: "n1", Basis: &basis, Body: attendance.Undo{Seq: first.Seq, UserID: pupil},
	}
	w.expect(checked.Body, w.entry(checked)[0], attendance.RejectedStatus, attendance.FactChanged)
	basis.Seq = w.meta().Seq
	w.expect(checked.Body, w.entry(checked)[0], attendance.DoneStatus, attendance.NoReason)
	w.mustReject(admin, "", attendance.Undo{Seq: first.Seq - 1}, attendance.UnknownSeq)
	w.undosOfSaves(pupil, today)
}

// undosOfSaves covers the undo of single saves of a roll call: one that a later save builds on, and then that save.
func (w *writer) undosOfSaves(pupil uint64, day attendance.Day) {
	other := w.mustDo(admin, "", put("Teman", "teman@sekolah.example", attendance.Student, true)).ID
	group := w.mustDo(admin, "", attendance.PutGroup{Name: "Disimpan dua kali", Kind: attendance.Class}).ID
	save := func(key string, code attendance.Code, users ...uint64) uint64 {
		roll := attendance.PutRoll{Seq: w.meta().Seq, Reason: "roll call"}
		roll.Call = attendance.RollCall{GroupID: group, Day: day, Session: 1, Missing: []uint64{pupil, other}}
		for _, user := range users {
			roll.Codes = append(roll.Codes, attendance.RollCode{UserID: user, Note: code})
		}
		return w.mustDo(admin, key, roll).Seq
	}
	first, second := save("first save", attendance.Sick, pupil, other), save("second save", attendance.Excused, pupil)
	w.mustDo(admin, "", attendance.Undo{Seq: first, OneSave: true})
	w.mustDo(admin, "", attendance.Undo{Seq: second, OneSave: true})
}
