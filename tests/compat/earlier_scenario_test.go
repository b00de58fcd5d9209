package compat_test

import "github.com/hadir-school/hadir/attendance"

// earlierTotals covers the creation, the change, the deletion and the erasure of earlier totals, and an overlap.
func (w *writer) earlierTotals() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Wulan", Role: attendance.Student, Active: new(true)}).ID
	today := attendance.UTCDay(w.now)
	totals := attendance.EarlierTotals{
		UserID: pupil, Dates: attendance.Dates{First: today - 20, Last: today - 1},
		Missed: attendance.Missed{Sick: 3, Excused: 2, Absent: 1},
	}
	created := w.mustDo(admin, "earlier-totals", attendance.PutFact{Content: totals})
	w.mustReject(admin, "", attendance.PutFact{Content: totals}, attendance.TooMany)

	totals.Sick = 4
	changed := w.mustDo(admin, "", attendance.PutFact{ID: created.ID, Seq: created.Seq, Content: totals})
	w.mustDo(admin, "", attendance.DeleteFact{Kind: totals.Kind(), ID: changed.ID, Seq: changed.Seq})
	w.mustDo(admin, "", attendance.PutFact{Content: totals})

	newcomer := attendance.PutUser{Name: "Yuda", Role: attendance.Student, Active: new(true)}
	totals.UserID = w.mustDo(admin, "", newcomer).ID
	w.mustDo(admin, "", attendance.PutFact{Content: totals})
	w.mustDo(admin, "", attendance.DeactivateUser{UserID: totals.UserID})
	w.mustDo(admin, "", attendance.EraseUser{UserID: totals.UserID})
}
