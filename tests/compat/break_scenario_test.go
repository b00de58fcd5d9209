package compat_test

import "github.com/hadir-school/hadir/attendance"

// breaks covers a schedule that gains a version with a break, beside one without.
func (w *writer) breaks() {
	today := attendance.UTCDay(w.now)
	v := attendance.Version{Since: today, Week: attendance.Week{{attendance.NewHours(7*60, 16*60)}}}
	put := attendance.PutFact{Content: attendance.Schedule{Name: "Pegawai", Versions: []attendance.Version{v}}}
	created := w.mustDo(admin, "", put)

	v.Since++
	v.Breaks[0] = attendance.Break{Start: 12 * 60, End: 13 * 60}
	changed := attendance.Schedule{Name: "Pegawai", Versions: []attendance.Version{v}}
	w.mustDo(admin, "break", attendance.PutFact{ID: created.ID, Seq: created.Seq, Content: changed})
}
