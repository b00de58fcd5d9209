package compat_test

import (
	"bytes"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// stretches covers a clock that has stood still. A node starts, and stores a roll call and a note on the wrong day. The
// clock then steps, a card arrives that was dated by the old clock, and a time correction moves them all.
func (w *writer) stretches() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Fajar", Role: attendance.Student, Active: new(true)}).ID
	group := attendance.PutGroup{Name: "Baterai", Kind: attendance.Class, AddMembers: []uint64{pupil}}
	class := w.mustDo(admin, "", group).ID
	gate := w.mustDo(admin, "", attendance.PutToken{Name: "Pintu", Hash: bytes.Repeat([]byte{61}, 32)}).ID
	start := attendance.ClockRun{First: w.meta().Seq + 1, Began: w.now, After: w.now, IsStart: true}
	w.mustDo(system, "", attendance.PutClockRun{ClockRun: start})

	today, _ := attendance.DefaultParams().Zone.Day(w.now)
	call := attendance.RollCall{GroupID: class, Day: today, Session: 1, Missing: []uint64{pupil}, IsObserved: true}
	roll := attendance.PutRoll{Seq: w.meta().Seq, Call: call, Reason: "roll call"}
	roll.Codes = []attendance.RollCode{{UserID: pupil, Note: attendance.Sick}}
	w.mustDo(admin, "stood-still", roll)

	step := attendance.ClockRun{First: w.meta().Seq + 1, Began: w.now + day, After: w.now}
	w.now += day
	w.mustDo(system, "", attendance.PutClockRun{ClockRun: step})
	w.mustDo(system, "", attendance.PutClockRun{ClockRun: attendance.ClockRun{Checked: true}})
	card := attendance.CheckIn{UserID: pupil, Kind: attendance.In, ClientTime: step.After, Offline: true}
	w.propose(device(gate), "old-clock", card, attendance.AcceptedStatus, attendance.NoReason)

	correction := attendance.ClockRuns{start, step}.Offer(0, day)
	correction.State = attendance.TimeCorrectionRunning
	w.mustDo(admin, "", attendance.PutTimeCorrection{TimeCorrection: correction})
}

// oldClock covers a fast clock that is set further ahead, and the time correction of a card that was dated by the old
// clock. The correction's amount is the opposite of the step.
func (w *writer) oldClock() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Mira", Role: attendance.Student, Active: new(true)}).ID
	gate := w.mustDo(admin, "", attendance.PutToken{Name: "Lobi", Hash: bytes.Repeat([]byte{62}, 32)}).ID
	step := attendance.ClockRun{First: w.meta().Seq + 1, Began: w.now + hour, After: w.now}
	w.now += hour
	w.mustDo(system, "", attendance.PutClockRun{ClockRun: step})

	card := attendance.CheckIn{UserID: pupil, Kind: attendance.In, ClientTime: step.After}
	card.Offline, card.ClaimTrusted = true, true
	seq := w.propose(device(gate), "before-the-step", card, attendance.AcceptedStatus, attendance.NoReason).Seq
	correction := attendance.TimeCorrection{First: seq, Last: seq, By: -hour, State: attendance.TimeCorrectionRunning}
	correction.From, correction.Until = step.After, step.After+1
	w.mustDo(admin, "", attendance.PutTimeCorrection{TimeCorrection: correction})
}

// dailyClass creates a class that has school every day from today on.
func (w *writer) dailyClass(name string, pupils ...uint64) (class uint64, today attendance.Day) {
	class = w.mustDo(admin, "", attendance.PutGroup{Name: name, Kind: attendance.Class, AddMembers: pupils}).ID
	today, _ = attendance.DefaultParams().Zone.Day(w.now)
	daily := attendance.Version{Since: today}
	for i := range daily.Week {
		daily.Week[i] = []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	}
	schedule := attendance.Schedule{Name: "Harian", Versions: []attendance.Version{daily}}
	hours := attendance.Assignment{GroupID: class, DayRange: today.Onwards()}
	hours.ScheduleID = w.mustDo(admin, "", attendance.PutFact{Content: schedule}).ID
	w.mustDo(admin, "", attendance.PutFact{Content: hours})
	return class, today
}

// bothLists covers a roll call that lists a pupil as missing and present, and a time correction that moves it to the
// next day.
func (w *writer) bothLists() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Gita", Role: attendance.Student, Active: new(true)}).ID
	class, today := w.dailyClass("Kantin", pupil)

	call := attendance.RollCall{GroupID: class, Day: today, Session: 1, Missing: []uint64{pupil}, IsObserved: true}
	w.mustDo(admin, "missing", attendance.PutRoll{Seq: w.meta().Seq, Call: call, Reason: "roll call"})

	correction := attendance.TimeCorrection{First: w.meta().Seq + 1, By: day, State: attendance.TimeCorrectionRunning}
	call.Present = []uint64{pupil}
	w.mustDo(admin, "both-lists", attendance.PutRoll{Seq: w.meta().Seq, Call: call, Reason: "roll call"})
	correction.Last, correction.Span = w.meta().Seq, attendance.Span{From: w.meta().Clock, Until: w.meta().Clock + 1}

	w.now += day
	w.mustDo(admin, "", attendance.PutTimeCorrection{TimeCorrection: correction})
}

// unmentioned covers a roll call and a lesson whose second saves are about one of two pupils, and a time correction
// that moves those saves to the next day.
func (w *writer) unmentioned() {
	var pupils []uint64
	for _, name := range []string{"Kiki", "Lala"} {
		pupil := attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}
		pupils = append(pupils, w.mustDo(admin, "", pupil).ID)
	}
	class, _ := w.dailyClass("Aula", pupils...)
	w.now += day
	var today attendance.Day
	if err := w.machine.State().View(func(tx *store.ReadTx) error {
		today = tx.DayAt(w.now)
		return nil
	}); err != nil {
		w.t.Fatal(err)
	}

	call := attendance.RollCall{GroupID: class, Day: today, Session: 1, Missing: pupils, IsObserved: true}
	w.mustDo(admin, "", attendance.PutRoll{Seq: w.meta().Seq, Call: call, Reason: "roll call"})
	l := attendance.Lesson{HasPeriods: true, First: 1, Last: 1, Title: "IPA", State: attendance.LessonHeld}
	l.Slot = attendance.Slot{GroupID: class, TeacherID: admin.ID, Day: today, From: 420, Until: 465}
	l.Missing = pupils
	first := w.mustDo(admin, "", attendance.PutFact{Content: l})

	correction := attendance.TimeCorrection{First: w.meta().Seq + 1, By: day, State: attendance.TimeCorrectionRunning}
	correction.From = w.meta().Clock
	call.Present, call.Missing = pupils[:1], pupils[1:]
	l.Present, l.Missing = pupils[:1], pupils[1:]
	call.Unmentioned, l.Unmentioned = pupils[1:], pupils[1:]
	w.mustDo(admin, "part", attendance.PutRoll{Seq: w.meta().Seq, Call: call, Reason: "roll call"})
	w.mustDo(admin, "one-list", attendance.PutFact{ID: first.ID, Seq: first.Seq, Content: l})
	correction.Last, correction.Until = w.meta().Seq, w.meta().Clock+1

	w.now += day
	w.mustDo(admin, "", attendance.PutTimeCorrection{TimeCorrection: correction})
}

// shifts covers a clock that is a month ahead: a planned move that returns to its day, a change of that day, a record,
// a duplicate and an unknown card, and a time correction that is proposed and carried out.
func (w *writer) shifts() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Eka", Role: attendance.Student, Active: new(true)}).ID
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Jam", Kind: attendance.Class}).ID
	gate := w.mustDo(admin, "", attendance.PutToken{Name: "Gerbang", Hash: bytes.Repeat([]byte{15}, 32)}).ID
	planned := attendance.UTCDay(w.now) + 10
	w.mustDo(admin, "", attendance.Join{GroupID: class, Users: []uint64{pupil}, DayRange: planned.Onwards()})

	w.now += 30 * day
	s := attendance.TimeCorrection{First: w.meta().Seq + 1, Span: attendance.Span{From: w.now}, By: -30 * day}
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
	for _, s.State = range []attendance.TimeCorrectionState{
		attendance.TimeCorrectionOffered, attendance.TimeCorrectionRunning,
	} {
		w.mustDo(admin, "", attendance.PutTimeCorrection{TimeCorrection: s})
	}
	s.State = attendance.TimeCorrectionOffered // This proposed correction stays open.
	w.mustDo(system, "", attendance.PutTimeCorrection{TimeCorrection: s})
	w.propose(user(pupil), "right", arrival, attendance.AcceptedStatus, attendance.NoReason)
}
