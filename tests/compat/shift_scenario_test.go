package compat_test

import (
	"bytes"

	"github.com/hadir-school/hadir/attendance"
)

// shifts covers a clock that is a month ahead: a planned move that returns to its day, a change of that day, a record,
// a duplicate and an unknown card, and a shift that is offered and carried out.
func (w *writer) shifts() {
	w.mustDo(system, "", attendance.SetLevel{Level: attendance.ClockLevel})
	w.level = attendance.ClockLevel
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Eka", Role: attendance.Student, Active: new(true)}).ID
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Jam", Kind: attendance.Class}).ID
	gate := w.mustDo(admin, "", attendance.PutToken{Name: "Gerbang", Hash: bytes.Repeat([]byte{15}, 32)}).ID
	planned := attendance.UTCDay(w.now) + 10
	w.mustDo(admin, "", attendance.Join{GroupID: class, Users: []uint64{pupil}, Period: planned.Onwards()})

	w.now += 30 * day
	s := attendance.Shift{First: w.meta().Seq + 1, Span: attendance.Span{From: w.now}, By: -30 * day}
	w.mustDo(admin, "wrong-day", attendance.PutGroup{GroupID: class, AddMembers: []uint64{3}})
	arrival := attendance.CheckIn{UserID: pupil, Kind: attendance.In}
	w.propose(user(pupil), "wrong-1", arrival, attendance.AcceptedStatus, attendance.NoReason)
	w.propose(user(pupil), "wrong-2", arrival, attendance.DuplicateStatus, attendance.NoReason)
	badge := attendance.Identifier{Kind: attendance.Card, Value: "0000001515"}
	card := attendance.CheckIn{Badge: badge, Kind: attendance.In}
	w.propose(device(gate), "wrong-3", card, attendance.ReviewStatus, attendance.UnknownCard)
	s.Last, s.Until = w.meta().Seq, w.now+1

	w.now += s.By
	w.mustDo(system, "", attendance.SetClock{Clock: w.now})
	for _, s.State = range []attendance.ShiftState{attendance.ShiftOffered, attendance.ShiftRunning} {
		w.mustDo(admin, "", attendance.PutShift{Shift: s})
	}
	s.State = attendance.ShiftOffered // This offer stays.
	w.mustDo(system, "", attendance.PutShift{Shift: s})
	w.propose(user(pupil), "right", arrival, attendance.AcceptedStatus, attendance.NoReason)
}
