package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// A roll that has waited on a phone is evaluated at the time at which it was taken. Newer answers take precedence.
//
// A teacher misses Ani at 07:12, without a signal. The principal ticks Ani at 08:00. When the first roll arrives at
// 13:00, Ani stays present.

// Read returns the roll call that the answers are about.
func (t Answers) Read(s *access.Scope) (RollCall, error) {
	r, err := ReadRollCall(s, t.GroupID, t.Day, t.Session)
	if err != nil || t.TakenAt == 0 || r.Obstacle != "" {
		return r, err
	}

	for i := range r.Rows {
		row := &r.Rows[i]
		if err := row.rewind(s.ReadTx, cmp.Or(t.Changes[row.ID].At, t.TakenAt)); err != nil {
			return RollCall{}, err
		}
	}
	return r, nil
}

// rewind makes a row speak about an earlier time, and records what was entered since. The time comes from a phone, so
// it is kept between the opening of the session and the present.
func (s *Row) rewind(tx *store.ReadTx, at attendance.Millis) (err error) {
	f := &s.person.Facts
	at = min(max(at, f.Zone.At(s.Session.Day, s.Session.Start+s.Session.Opens)), s.person.now)
	s.look = f.LookAtRoll(s.Session, at)
	s.Expected = f.Expect(s.look)

	isLaterTick := func(o attendance.Observed) bool { return o.IsTick() && !o.Afterwards && o.At > at }
	observed := f.Observations.In(s.Session.Day, s.Session.Number)
	s.hasComeSince = s.checkedInAt > at || slices.ContainsFunc(observed, isLaterTick)

	s.isAnsweredSince, err = isAfter(tx, s.lastAnswer(), at)
	if err != nil {
		return err
	}
	s.isRefusedSince, err = isAfter(tx, s.lastNote(attendance.Refused, attendance.Withdrawn), at)
	return err
}

// isAfter reports whether an event is later than a time. The event 0 is not, and neither is one that was pruned.
func isAfter(tx *store.ReadTx, seq uint64, t attendance.Millis) (bool, error) {
	e, err := tx.Event(seq)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return e.At > t, nil
}

// lastAnswer returns the last event that has entered a row of the roll, or the note or the correction that decides the
// letter; 0 for none.
func (s *Row) lastAnswer() (seq uint64) {
	if s.Excused() {
		seq = s.lastNote(attendance.Approved)
	}
	for _, f := range s.person.Facts.Entered {
		c, ok := f.Content.(attendance.Correction)
		if ok && s.HasCorrectedLetter && s.Session.Is(c.Day, c.Session) {
			seq = max(seq, f.Seq)
		}
	}
	for _, o := range s.own {
		seq = max(seq, o.Seq)
	}
	return seq
}

// lastNote returns the last event that has left a note in one of some states; 0 for none.
func (s *Row) lastNote(states ...attendance.NoteState) (seq uint64) {
	for _, f := range s.Notes {
		if n, _ := f.Content.(attendance.Note); slices.Contains(states, n.State) {
			seq = max(seq, f.Seq)
		}
	}
	return seq
}

// isOutdated reports whether something newer takes precedence over a change in a delayed roll call. A newer answer
// that equals c.Was is the exception, because the teacher has seen it. That happens when she changes her own roll call
// after its response was lost.
func (c Change) isOutdated(s Row) bool {
	if s.isAnsweredSince && (c.Was != s.Answer || s.HasCorrectedLetter) {
		return true
	}
	if s.isRefusedSince && (c.Answer == Sick || c.Answer == Excused) {
		return true
	}
	return s.hasComeSince && (c.ByAll || !c.Answer.isThere())
}
