package compat_test

import "github.com/hadir-school/hadir/attendance"

// spans covers a note of one day that grows into one span and keeps its rank, a batch that yields, a note with a
// gap, and a request that is divided.
func (w *writer) spans() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Fajar", Role: attendance.Student, Active: new(true)}).ID
	today := attendance.UTCDay(w.now)
	note := attendance.Note{
		UserID: pupil, Dates: attendance.Dates{First: today, Last: today}, Code: attendance.Sick,
		State: attendance.Approved, From: attendance.Bound{Set: true, At: 11 * 60},
	}
	created := w.mustDo(admin, "", attendance.PutFact{Content: note})

	note.Last, note.Continuous = today+2, true
	note.Until = attendance.Bound{Set: true, At: 9 * 60}
	w.mustDo(admin, "span", attendance.PutFact{ID: created.ID, Seq: created.Seq, Content: note})

	trip := attendance.Note{Dates: note.Dates, Code: attendance.OnDuty, State: attendance.Approved, Yields: true}
	w.mustDo(admin, "yields", attendance.PutBatch{Note: trip, Users: []uint64{pupil}})

	letter := attendance.Note{UserID: pupil, Code: attendance.Sick, State: attendance.Approved}
	letter.Dates, letter.Gaps = attendance.DatesOf(today+4, today+6)
	w.mustDo(admin, "gaps", attendance.PutFact{Content: letter})

	request := attendance.Note{UserID: pupil, Code: attendance.Sick, State: attendance.Requested}
	request.Dates = attendance.Dates{First: today + 7, Last: today + 9}
	sent := w.mustDo(admin, "request", attendance.PutFact{Content: request})
	request.Dates = attendance.Dates{First: today + 8, Last: today + 8}
	request.State, request.Rest = attendance.Approved, attendance.Requested
	w.mustDo(admin, "divided", attendance.PutFact{ID: sent.ID, Seq: sent.Seq, Content: request})
}
