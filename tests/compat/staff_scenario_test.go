package compat_test

import "github.com/hadir-school/hadir/attendance"

// nonTeaching covers a user who does not teach, one who teaches again, and one who gets another role.
func (w *writer) nonTeaching() {
	var ids []uint64
	for _, name := range []string{"Penjaga", "Laboran", "Operator"} {
		b := put(name, "", attendance.Teacher, true)
		b.NonTeaching = new(true)
		ids = append(ids, w.mustDo(admin, name, b).ID)
	}

	w.mustDo(admin, "", attendance.PutUser{UserID: ids[1], NonTeaching: new(false)})
	w.mustDo(admin, "", attendance.PutUser{UserID: ids[2], Role: attendance.Admin})
}
