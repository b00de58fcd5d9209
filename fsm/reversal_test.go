package fsm

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestArrivalAfterAMistakenDepartureCounts(t *testing.T) {
	m := newMorning(t)
	for _, step := range []struct {
		kind   attendance.Kind
		at     string
		status attendance.Status
		reason attendance.Reason
		left   string
	}{
		{attendance.In, "07:05:00", attendance.AcceptedStatus, attendance.NoReason, ""},
		{attendance.Out, "07:06:00", attendance.AcceptedStatus, attendance.NoReason, "07:06:00"},
		{attendance.Out, "07:06:10", attendance.DuplicateStatus, attendance.NoReason, "07:06:00"},
		{attendance.In, "07:07:00", attendance.DuplicateStatus, attendance.Reversal, ""},
		{attendance.In, "07:07:10", attendance.DuplicateStatus, attendance.NoReason, ""},
		{attendance.Out, "07:08:00", attendance.DuplicateStatus, attendance.Reversal, "07:08:00"},
	} {
		out := m.propose("n1", "", attendance.CheckIn{UserID: 2, Kind: step.kind}, m.at(step.at))
		if out.Status != step.status || out.Reason != step.reason {
			t.Fatalf("%s at %s: %s", step.kind, step.at, show(out))
		}
		var left attendance.Millis
		if step.left != "" {
			left = m.at(step.left)
		}
		mark := m.marks(m.day)[0]
		isEarly := mark.Flags&attendance.LeftEarly != 0
		if mark.ArrivedAt != m.at("07:05:00") || mark.LeftAt != left || isEarly != (left != 0) {
			t.Errorf("after %s at %s, the mark is %+v", step.kind, step.at, mark)
		}
	}
	m.wantRecords(m.at("07:05:00"), m.at("07:06:00"))
}

func TestArrivalAfterHundredsOfDuplicatesCounts(t *testing.T) {
	m := newMorning(t)
	for i := range store.MaxPage + 2 {
		m.press(press{fmt.Sprint("in-", i), attendance.In, m.at("07:05:00") + attendance.Millis(i)})
	}
	m.press(press{"out", attendance.Out, m.at("07:06:00")})

	for _, want := range []attendance.Reason{attendance.Reversal, attendance.NoReason} {
		out := m.propose("n1", "", attendance.CheckIn{UserID: 2, Kind: attendance.In}, m.at("07:07:00"))
		if mark := m.marks(m.day)[0]; out.Reason != want || mark.LeftAt != 0 {
			t.Errorf("%s, want the reason %q; the mark is %+v", show(out), want, mark)
		}
	}
}

// pressInOutIn decides an arrival at 07:00, a departure at 07:01, and an arrival at 07:02 with the key "k".
func (m morning) pressInOutIn() {
	m.press(press{"in", attendance.In, m.at("07:00:00")})
	m.press(press{"out", attendance.Out, m.at("07:01:00")})
	m.press(press{"k", attendance.In, m.at("07:02:00")})
}

// discardArrival stores a correction that discards the arrival of pupil 2 at a time of day.
func (m morning) discardArrival(clock string) {
	m.done(attendance.PutFact{Content: attendance.Correction{
		UserID: 2, Day: m.day, Session: 1, Reason: "a friend", After: m.meta().Seq,
		Discards: []attendance.Discard{{Kind: attendance.In, At: m.at(clock)}},
	}})
}

func TestReversalIsDiscardedWithItsRecord(t *testing.T) {
	m := newMorning(t)
	m.pressInOutIn()
	m.discardArrival("07:00:00")
	if mark := m.marks(m.day)[0]; mark.ArrivedAt != 0 {
		t.Errorf("after the correction, the mark is %+v", mark)
	}

	m.press(press{"own", attendance.In, m.at("07:03:00")})
	if mark := m.marks(m.day)[0]; mark.ArrivedAt != m.at("07:03:00") {
		t.Errorf("after her own check-in, the mark is %+v", mark)
	}
}

func TestDiscardedReversalStaysDiscarded(t *testing.T) {
	for name, move := range map[string]func(morning, *wrongClock){
		"earlier copy":    func(m morning, _ *wrongClock) { m.press(press{"k", attendance.In, m.at("07:01:30")}) },
		"time correction": func(_ morning, wrong *wrongClock) { wrong.correct(); wrong.carryOut() },
	} {
		t.Run(name, func(t *testing.T) {
			m := newMorning(t)
			wrong := m.setClockWrong(-aMinute)
			m.pressInOutIn()
			m.discardArrival("07:02:00")
			move(m, wrong)
			if mark := m.marks(m.day)[0]; mark.LeftAt == 0 {
				t.Errorf("she is back at school: %+v", mark)
			}
		})
	}
}

// press is a check-in of pupil 2.
type press struct {
	key  string
	kind attendance.Kind
	at   attendance.Millis
}

func drawPause(t *rapid.T) attendance.Millis {
	return attendance.Millis(rapid.IntRange(1, 12).Draw(t, "pause")) * 30_000
}

// drawPresses returns an arrival at 07:05, and further check-ins in both directions, in order.
func (m morning) drawPresses(t *rapid.T) []press {
	presses := []press{{"first", attendance.In, m.at("07:05:00")}}
	for i := range rapid.IntRange(1, 6).Draw(t, "presses") {
		kind := rapid.SampledFrom([]attendance.Kind{attendance.In, attendance.Out}).Draw(t, "kind")
		presses = append(presses, press{fmt.Sprint(i), kind, presses[i].at + drawPause(t)})
	}
	return presses
}

func (m morning) press(p press) attendance.Outcome {
	return m.propose("n1", p.key, attendance.CheckIn{UserID: 2, Kind: p.kind}, p.at)
}

func TestReversalIsReported(t *testing.T) {
	property(t, func(rt *rapid.T) {
		m := newMorning(t)
		defer m.discard()
		m.setTime("09:00:00")
		var last attendance.Kind
		for _, p := range m.drawPresses(rt) {
			out := m.press(p)
			want := out.Status == attendance.DuplicateStatus && p.kind != last
			if got := out.Reason == attendance.Reversal; got != want {
				rt.Fatalf("%+v after %s: %s", p, last, show(out))
			}
			last = p.kind
		}
	})
}

// Whatever the order of their decisions and copies, the last check-in says whether the pupil is at school.
func TestLastCheckInDecidesTheWhereabouts(t *testing.T) {
	property(t, func(rt *rapid.T) {
		m := newMorning(t)
		defer m.discard()
		m.setTime("09:00:00")
		presses := m.drawPresses(rt)
		copies := slices.Clone(presses)
		for _, p := range presses {
			if rapid.Bool().Draw(rt, "resent") {
				copies = append(copies, press{p.key, p.kind, p.at + drawPause(rt)})
			}
		}
		for _, p := range rapid.Permutation(copies).Draw(rt, "order") {
			m.press(p)
		}

		mark := m.marks(m.day)[0]
		hasLeft := presses[len(presses)-1].kind == attendance.Out
		if mark.ArrivedAt != presses[0].at || (mark.LeftAt != 0) != hasLeft {
			rt.Fatalf("after %v, the mark is %+v", presses, mark)
		}
	})
}
