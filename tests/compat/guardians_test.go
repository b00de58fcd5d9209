package compat_test

import "github.com/hadir-school/hadir/attendance"

// guardians covers their limit, a change, and their deletion by an erasure.
func (w *writer) guardians() {
	pupil := w.mustDo(admin, "", put("Anak", "anak@sekolah.example", attendance.Student, true)).ID
	mother := attendance.Guardian{UserID: pupil, Relation: attendance.Mother, Name: "Ibu", Phone: "6280000001234"}
	first := w.mustDo(admin, "", attendance.PutFact{Content: mother})
	w.mustDo(admin, "", attendance.PutFact{Content: attendance.Guardian{UserID: pupil, Name: "Ayah"}})
	w.mustReject(admin, "", attendance.PutFact{Content: mother}, attendance.TooMany)
	mother.Phone = ""
	w.mustDo(admin, "", attendance.PutFact{ID: first.ID, Seq: first.Seq, Content: mother})

	mother.UserID, mother.Phone = 3, "60123456789"
	w.mustDo(admin, "", attendance.PutFact{Content: mother})
	w.mustDo(admin, "", attendance.DeactivateUser{UserID: pupil})
	w.mustDo(admin, "", attendance.EraseUser{UserID: pupil})
}
