package simulation

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// check verifies a complete history.
func (h *history) check() error {
	decided := map[string]attendance.Event{}
	copies := map[uint64][]attendance.Event{} // by the seq of the first decision
	for _, e := range h.events {
		if tap, _ := e.Detail.(attendance.Tap); tap.CopyOf != 0 {
			copies[tap.CopyOf] = append(copies[tap.CopyOf], e)
		}
		if first, again := decided[e.Key]; again {
			return fmt.Errorf("%w: events %d and %d decide %s", errDoubled, first.Seq, e.Seq, e.Key)
		}
		if e.Key != "" {
			decided[e.Key] = e
		}
	}
	for key, r := range h.requests {
		e := decided[key]
		if err := r.check(e, slices.Concat(copies[e.Seq], h.decisionsAgain(e))); err != nil {
			return err
		}
	}
	return errors.Join(h.checkWindow(), h.checkTimes(), h.checkRevocations(), h.checkLinearizable())
}

// decisionsAgain returns the later decisions about a check-in that counted, if it was decided again at its own time.
// For example, a duplicate becomes a record if a copy of another check-in withdraws the record that it duplicated.
func (h *history) decisionsAgain(first attendance.Event) (later []attendance.Event) {
	before, _ := first.Detail.(attendance.Tap)
	after, _ := h.replacedBy[first.Seq].Detail.(attendance.Tap)
	if !first.Type.Counts() || after.UserID != before.UserID || after.At != before.At {
		return nil
	}
	for e, ok := h.replacedBy[first.Seq]; ok; e, ok = h.replacedBy[e.Seq] {
		later = append(later, e)
	}
	return later
}

// check compares the responses to a request with the event under its key, which is zero if there is none, and with the
// later events about the same check-in.
func (r *request) check(e attendance.Event, later []attendance.Event) error {
	op, promised := r.command.Body.Op(), r.queued || r.answered != 0
	switch {
	case op.Quiet():
		return nil
	case promised && e.Seq == 0:
		return fmt.Errorf("%w: %s %s was acknowledged (queued: %t)", errLost, op, r.command.Key, r.queued)
	case !promised && !r.uncertain && e.Seq != 0:
		return fmt.Errorf("%w: %s %s failed for certain, and is event %d", errWrongResponse, op, r.command.Key, e.Seq)
	}
	answers := answersOf(e, later)
	for _, got := range r.decisions {
		isGot := func(want attendance.Outcome) bool {
			return got.Seq == want.Seq && got.Status == want.Status && got.Reason == want.Reason && got.At == want.At
		}
		if !slices.ContainsFunc(answers, isGot) {
			return fmt.Errorf("%w: %s %s got %+v, its event is %+v", errWrongResponse, op, r.command.Key, got, e)
		}
	}
	return nil
}

// answersOf returns the outcomes that a key may have had. An earlier copy of a check-in replaces the first decision,
// or moves the time of its record.
func answersOf(first attendance.Event, copies []attendance.Event) []attendance.Outcome {
	var answers []attendance.Outcome
	for _, e := range append([]attendance.Event{first}, copies...) {
		out := e.Outcome(attendance.Record{})
		answers = append(answers, out)
		for _, c := range copies {
			if tap, _ := c.Detail.(attendance.Tap); c.Type.IsDuplicate() && tap.Winner == e.Seq {
				out.At = tap.At
				answers = append(answers, out)
			}
		}
	}
	return answers
}

// checkWindow checks the rule: records of one person and kind are a window apart, and a duplicate is within one.
func (h *history) checkWindow() error {
	type subject struct {
		user uint64
		kind attendance.Kind
	}
	records, window := map[subject][]attendance.Record{}, h.window
	for _, e := range h.events {
		tap, _ := e.Detail.(attendance.Tap)
		of := subject{tap.UserID, tap.Kind}
		near := slices.IndexFunc(records[of], func(r attendance.Record) bool {
			return max(r.At-tap.At, tap.At-r.At) < window
		})
		record, accepted := e.Record()
		switch {
		case e.Type == attendance.RecordWithdrawn:
			records[of] = slices.DeleteFunc(records[of], func(r attendance.Record) bool { return r.ID == tap.Winner })
		case accepted && near >= 0:
			return fmt.Errorf("%w: records %d and %d are within the window", errDoubled, records[of][near].ID, e.Seq)
		case accepted:
			records[of] = append(records[of], record)
		case e.Type == attendance.TapDuplicate && near < 0:
			return fmt.Errorf("%w: event %d is the duplicate of no record", errLost, e.Seq)
		}
	}
	return nil
}

// checkRevocations checks that no deputy has changed anything after the head has dismissed them.
func (h *history) checkRevocations() error {
	dismissed := map[attendance.Principal]uint64{}
	for _, e := range h.events {
		if at, ok := dismissed[e.Principal]; ok && e.Type != attendance.CommandRefused {
			return fmt.Errorf("%w: %s was dismissed by event %d, and caused event %d (%s)",
				errRevoked, e.Principal, at, e.Seq, e.Type)
		}
		if r := h.requests[e.Key]; r != nil && e.Principal == user(head) {
			if id := dismissedBy(r.command.Body); id >= firstDeputy {
				dismissed[user(id)] = e.Seq
			}
		}
	}
	return nil
}

func TestWrongHistoriesAreFound(t *testing.T) {
	arrival := func(seq uint64, key string, at attendance.Millis) attendance.Event {
		tap := attendance.Tap{UserID: firstPupil, Kind: attendance.In, At: readFrom + at}
		return attendance.Event{Seq: seq, Key: key, Type: attendance.TapAccepted, Detail: tap}
	}
	first, second := arrival(1, "a", 1000), arrival(2, "b", 9000)
	send := func(h *history, key string, r response) {
		h.end(h.begin(attendance.Command{Key: key, Body: attendance.CheckIn{}}, 0), r)
	}
	answer := func(e attendance.Event) response { return response{outcome: e.Outcome(attendance.Record{})} }
	noLeader := response{err: cluster.ErrNoLeader}
	show := func(h *history, seq, record uint64) {
		h.addRead(read{pupil: firstPupil, call: h.tick(), seq: seq, record: record})
	}

	for name, c := range map[string]struct {
		then func(*history)
		want error
	}{
		"all is well":          {func(h *history) { send(h, "b", answer(second)); show(h, 2, 2) }, nil},
		"decided after a read": {func(h *history) { send(h, "b", response{queued: true}); show(h, 1, 1) }, nil},
		"queued, not decided":  {func(h *history) { send(h, "c", response{queued: true}) }, errLost},
		"a key decided twice":  {func(h *history) { h.events[1].Key = "a" }, errDoubled},
		"two in the window":    {func(h *history) { h.events[1] = arrival(2, "b", 2999) }, errDoubled},
		"a retry gets another": {func(h *history) { send(h, "a", answer(second)) }, errWrongResponse},
		"failed, but decided":  {func(h *history) { send(h, "b", noLeader) }, errWrongResponse},
		"a record is missing":  {func(h *history) { show(h, 2, 1) }, errWrongResponse},
		"a stale read":         {func(h *history) { send(h, "b", answer(second)); show(h, 1, 1) }, errNotLinearizable},
		"an early read":        {func(h *history) { show(h, 2, 2); send(h, "b", answer(second)) }, errNotLinearizable},
	} {
		h := &history{window: params().Window, events: []attendance.Event{first, second}}
		send(h, "a", answer(first))
		c.then(h)
		if err := h.check(); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestCopyChangesTheAnswerUnderAKey(t *testing.T) {
	event := func(seq uint64, typ attendance.EventType, tap attendance.Tap) attendance.Event {
		return attendance.Event{Seq: seq, Type: typ, Detail: tap}
	}
	first := event(1, attendance.TapAccepted, attendance.Tap{At: 900})
	lowering := event(2, attendance.TapDuplicate, attendance.Tap{At: 800, CopyOf: 1, Winner: 1})
	replacing := event(3, attendance.TapAccepted, attendance.Tap{At: 100, CopyOf: 1})

	for name, got := range map[string]attendance.Outcome{
		"an earlier time": {Status: attendance.AcceptedStatus, Seq: 1, At: 800},
		"another record":  {Status: attendance.AcceptedStatus, Seq: 3, At: 100},
	} {
		r := request{command: attendance.Command{Body: attendance.CheckIn{}}, answered: 1}
		r.decisions = append(r.decisions, got)
		if err := r.check(first, []attendance.Event{lowering, replacing}); err != nil {
			t.Errorf("%s with copies: %v", name, err)
		}
		if err := r.check(first, nil); !errors.Is(err, errWrongResponse) {
			t.Errorf("%s without copies: %v, want %v", name, err, errWrongResponse)
		}
	}
}

func TestRetryMayGetADecisionAgainAtTheSameTime(t *testing.T) {
	tap := attendance.Tap{UserID: firstPupil, At: 900}
	first := attendance.Event{Seq: 1, Type: attendance.TapDuplicate, Detail: tap}

	for at, want := range map[attendance.Millis]error{900: nil, 800: errWrongResponse} {
		tap.At = at
		again := attendance.Event{Seq: 2, Type: attendance.TapAccepted, Detail: tap}
		h := &history{replacedBy: map[uint64]attendance.Event{first.Seq: again}}
		r := request{command: attendance.Command{Body: attendance.CheckIn{}}, answered: 1}
		r.decisions = append(r.decisions, again.Outcome(attendance.Record{}))
		if err := r.check(first, h.decisionsAgain(first)); !errors.Is(err, want) {
			t.Errorf("decided again at %d: %v, want %v", at, err, want)
		}
	}
}
