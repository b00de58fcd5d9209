package compat_test

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// observations covers the observations of a roll call and of a lesson: they are added, replaced, and deleted with their
// lesson. In a closed month they stay as they are.
func (w *writer) observations() {
	var pupils []uint64
	for _, name := range []string{"Kiki", "Lina"} {
		pupil := attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}
		pupils = append(pupils, w.mustDo(admin, "", pupil).ID)
	}
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Amatan", Kind: attendance.Class, AddMembers: pupils}).ID
	day, _ := berlin.Day(w.now)
	saw := func(user uint64, code attendance.Code) attendance.Observation {
		return attendance.Observation{UserID: user, Day: day, Session: 1, Saw: code, At: w.now, GroupID: class}
	}

	call := attendance.RollCall{GroupID: class, Day: day, Session: 1, ByName: true, IsObserved: true}
	roll := attendance.PutRoll{Request: [32]byte{1}, Seq: w.meta().Seq, Call: call, Reason: "Cek kelas"}
	teacher := saw(admin.ID, attendance.Present)
	teacher.GroupID, teacher.SavedFor = 0, class
	roll.Call.Missing = pupils[1:]
	roll.Observations.Added = []attendance.Observation{
		saw(pupils[0], attendance.Present), saw(pupils[1], attendance.Absent), teacher,
	}
	w.mustDo(admin, "observed", roll)

	roll.Call.Missing = nil
	roll.Observations.Deleted = w.observed(pupils[1], day, 1)
	roll.Observations.Added = []attendance.Observation{saw(pupils[1], attendance.Late)}
	w.mustReject(admin, "observed again", roll, attendance.FactChanged)
	roll.Seq = w.meta().Seq
	w.mustDo(admin, "observed again", roll)

	l := attendance.Lesson{HasPeriods: true, First: 1, Last: 1, Title: "IPA", State: attendance.LessonHeld}
	l.Slot = attendance.Slot{GroupID: class, TeacherID: admin.ID, Day: day, From: 420, Until: 465}
	l.Missing = pupils
	l.Observations.Added = []attendance.Observation{
		saw(pupils[0], attendance.Absent), saw(pupils[1], attendance.Absent),
	}
	stored := w.mustDo(admin, "", attendance.PutFact{Content: l})

	tick := saw(pupils[0], attendance.Present)
	tick.Afterwards = true
	l.Present, l.Missing = pupils[:1], pupils[1:]
	l.Observations.Deleted = w.observed(pupils[0], day, 2)[1:]
	l.Observations.Added = []attendance.Observation{tick}
	stored = w.mustDo(admin, "", attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: l})
	w.observed(pupils[0], day, 2)

	w.mustDo(admin, "", attendance.DeleteFact{Kind: attendance.LessonFact, ID: stored.ID, Seq: stored.Seq})
	w.observed(pupils[0], day, 1)
	w.observed(pupils[1], day, 1)

	x := attendance.Closing{GroupID: class, Month: day.Month().Since, Revision: 1, Name: "Amatan"}
	x.Lines = []attendance.Line{{UserID: pupils[0], Days: make([]attendance.DayCodes, day.Month().Len())}}
	w.mustDo(admin, "", attendance.PutFact{Content: x})
	l.Observations.Deleted = w.observed(pupils[0], day, 1)
	l.Observations.Added = []attendance.Observation{tick, tick}
	w.mustDo(admin, "", attendance.PutFact{Content: l})
	w.observed(pupils[0], day, 1)
}

// delayedForms covers a roll call and a lesson that have waited on a phone, and the origins of their observations.
func (w *writer) delayedForms() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Mira", Role: attendance.Student, Active: new(true)}).ID
	pupils := []uint64{pupil}
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Tunda", Kind: attendance.Class, AddMembers: pupils}).ID
	day, _ := berlin.Day(w.now)
	savedAt := w.now - attendance.HourMillis
	o := attendance.Observation{UserID: pupil, Day: day, Session: 1, At: savedAt, GroupID: class}

	call := attendance.RollCall{GroupID: class, Day: day, Session: 1, ByName: true, IsObserved: true, SavedAt: savedAt}
	roll := attendance.PutRoll{Request: [32]byte{2}, Seq: w.meta().Seq, Call: call, Reason: "Cek kelas"}
	o.Saw, o.Yields = attendance.Present, attendance.YieldsToAll|attendance.Blind
	roll.Observations.Added = []attendance.Observation{o}
	roll.Codes = []attendance.RollCode{{UserID: pupil, Corrected: attendance.Late}}
	w.mustDo(admin, "delayed", roll)

	l := attendance.Lesson{HasPeriods: true, First: 1, Last: 1, Title: "IPA", State: attendance.LessonHeld}
	l.Slot = attendance.Slot{GroupID: class, TeacherID: admin.ID, Day: day, From: 420, Until: 465}
	l.Missing, l.At = pupils, savedAt
	o.Saw, o.Origin = attendance.Absent, attendance.Origin{From: l.From, Until: l.Until}
	l.Observations.Added = []attendance.Observation{o}
	w.mustDo(admin, "", attendance.PutFact{Content: l})
	w.observed(pupil, day, 2)
}

// staffPause ends the attendance of the staff, and begins it again on the next day.
func (w *writer) staffPause() {
	w.mustDo(admin, "", attendance.PutItem{Name: attendance.NoStaffItem, Value: []byte("true")})
	w.now += attendance.DayMillis
	w.mustDo(admin, "", attendance.PutItem{Name: attendance.NoStaffItem})
}

// observed returns the ids of a user's observations on a day, which must have a number of them.
func (w *writer) observed(user uint64, day attendance.Day, want int) (ids []uint64) {
	w.t.Helper()
	var all attendance.Observations
	err := w.machine.State().View(func(tx *store.ReadTx) (err error) {
		all, err = tx.Observations(user, day.Only())
		return err
	})
	if err != nil {
		w.t.Fatal(err)
	}

	for _, o := range all {
		ids = append(ids, o.ID)
	}
	if len(ids) != want {
		w.t.Fatalf("user %d has the observations %v, want %d", user, ids, want)
	}
	return ids
}
