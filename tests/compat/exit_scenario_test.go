package compat_test

import (
	"bytes"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// exits covers the direction of card scans after an exit pass, being sent home and a closure, for each way in which a
// pupil is known to have come. A change of these directions needs a new command level.
func (w *writer) exits() {
	var pupils []uint64
	cards := make(map[uint64]attendance.Identifier)
	for i, name := range []string{"Scanned", "Ticked", "Corrected", "Away"} {
		card := attendance.Identifier{Kind: attendance.Card, Value: fmt.Sprint("000000700", i)}
		pupil := attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}
		pupil.Identifiers = []attendance.Identifier{card}
		id := w.mustDo(admin, "", pupil).ID
		pupils, cards[id] = append(pupils, id), card
	}
	scanned, ticked := pupils[0], pupils[1]
	corrected, away := pupils[2], pupils[3]
	class, today := w.dailyClass("Pagar", pupils...)
	gate := device(w.mustDo(admin, "", attendance.PutToken{Name: "Pagar", Hash: bytes.Repeat([]byte{70}, 32)}).ID)
	today += 2

	at := func(clock attendance.Minute) { w.now = berlin.At(today, clock) }
	enter := func(c attendance.Content) { w.mustDo(admin, "", attendance.PutFact{Content: c}) }
	leave := func(pupil uint64, reason attendance.NoteReason, until attendance.Bound) {
		enter(attendance.Note{
			UserID: pupil, Dates: attendance.Dates{First: today, Last: today}, Code: attendance.Excused,
			State: attendance.Approved, Reason: reason, From: attendance.Bound{Set: true, At: 9 * 60}, Until: until,
		})
	}
	scan := func(pupil uint64, want attendance.Kind) {
		w.t.Helper()
		b := attendance.CheckIn{Badge: cards[pupil], Kind: attendance.In, BySchedule: true}
		if got := w.propose(gate, "", b, attendance.AcceptedStatus, attendance.NoReason).Record.Kind; got != want {
			w.t.Fatalf("entry %d: the scan of user %d is %s, want %s", w.index, pupil, got, want)
		}
	}

	at(6*60 + 50)
	scan(scanned, attendance.In)
	at(7*60 + 20)
	call := attendance.RollCall{GroupID: class, Day: today, Session: 1, Present: []uint64{ticked}, IsObserved: true}
	roll := attendance.PutRoll{Seq: w.meta().Seq, Call: call, Reason: "roll call"}
	roll.Observations.Added = []attendance.Observation{
		{UserID: ticked, GroupID: class, Day: today, Session: 1, Saw: attendance.Present, At: w.now},
	}
	w.mustDo(admin, "", roll)
	enter(attendance.Correction{UserID: corrected, Day: today, Session: 1, Code: attendance.Present, Reason: "seen"})

	at(9 * 60)
	leave(scanned, attendance.Permit, attendance.Bound{Set: true, At: 10 * 60})
	leave(ticked, attendance.SentHome, attendance.Bound{})
	leave(corrected, attendance.Permit, attendance.Bound{})
	leave(away, attendance.Permit, attendance.Bound{})
	scan(scanned, attendance.Out)
	scan(ticked, attendance.Out)
	scan(corrected, attendance.Out)
	scan(away, attendance.In) // The first scan of a day is an arrival.

	at(9*60 + 40)
	scan(scanned, attendance.In) // The second half of the pass has begun.
	back := attendance.CheckIn{UserID: corrected, Kind: attendance.In}
	w.propose(admin, "", back, attendance.AcceptedStatus, attendance.NoReason)
	at(10 * 60)
	scan(corrected, attendance.In)
	scan(ticked, attendance.Out)

	at(11 * 60)
	flood := attendance.Dates{First: today, Last: today + 2}
	enter(attendance.SpecialDay{Name: "Banjir", Dates: flood, Groups: []uint64{class}})
	scan(scanned, attendance.Out)
	at(11*60 + 30)
	scan(scanned, attendance.Out)
}
