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

// nicknames covers a user with a nickname, one who also does not teach, and one who loses it.
func (w *writer) nicknames() {
	var last uint64
	for i, name := range []string{"Dewi", "Sri", "Tuti"} {
		b := put(name, "", attendance.Teacher, true)
		b.Nickname, b.NonTeaching = new("Bu "+name), new(i == 1)
		last = w.mustDo(admin, "nickname-"+name, b).ID
	}
	w.mustDo(admin, "", attendance.PutUser{UserID: last, Nickname: new("")})
}
