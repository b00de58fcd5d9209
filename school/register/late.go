package register

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// This file is about a roll that has waited on a phone. It speaks of the moment at which it was taken, and gives way to
// what was entered after that.
//
// A teacher misses Ani at 07:12, without a signal. The principal ticks Ani at 08:00. When the first roll arrives at
// 13:00, Ani stays present.

// Read returns the roll call that the answers are about.
func (t Answers) Read(s *access.Scope) (RollCall, error) {
	r, err := ReadRollCall(s, t.GroupID, t.Day, t.Session)
	if err != nil || t.TakenAt == 0 || r.Obstacle != "" {
		return r, err
	}

	for i := range r.Seats {
		if err := r.Seats[i].rewind(s.ReadTx, t.TakenAt); err != nil {
			return RollCall{}, err
		}
	}
	return r, nil
}

// rewind moves the look of a seat back to a time, and notes what has been entered since. The time comes from a phone,
// so it is kept between the opening of the session and the present.
func (s *Seat) rewind(tx *store.ReadTx, at attendance.Millis) error {
	f := &s.person.Facts
	at = min(max(at, f.Zone.At(s.Session.Day, s.Session.Start+s.Session.Opens)), s.person.now)
	s.look = f.LookAtRoll(s.Session, at)
	s.Expected = f.Expect(s.look)

	isLater := func(o attendance.Observed) bool { return !o.Afterwards && o.At > at }
	isLaterTick := func(o attendance.Observed) bool { return o.IsTick() && isLater(o) }
	observed := f.Observations.In(s.Session.Day, s.Session.Number)
	s.hasComeSince = s.ArrivedAt > at || slices.ContainsFunc(observed, isLaterTick)

	entry, err := tx.Event(s.lastAnswer())
	if err != nil && !errors.Is(err, store.ErrNotFound) { // There is none, or it is so old that it was pruned.
		return err
	}
	s.isAnsweredSince = entry.At > at || slices.ContainsFunc(s.own, isLater)
	return nil
}

// lastAnswer returns the last event that has entered an answer without a time of its own; 0 for none. Such an answer is
// an approved note, a correction, or a row of the roll after its session.
func (s *Seat) lastAnswer() (seq uint64) {
	for _, f := range s.Notes {
		if n, _ := f.Content.(attendance.Note); s.Excused() && n.State == attendance.Approved {
			seq = max(seq, f.Seq)
		}
	}
	for _, f := range s.person.Facts.Entered {
		c, ok := f.Content.(attendance.Correction)
		if ok && s.HasCorrectedLetter && s.Session.Is(c.Day, c.Session) {
			seq = max(seq, f.Seq)
		}
	}
	for _, o := range s.own {
		if o.Afterwards {
			seq = max(seq, o.Seq)
		}
	}
	return seq
}

// isOutdated reports whether a change of a late roll has to give way.
func (c Change) isOutdated(s Seat) bool {
	return s.isAnsweredSince || (s.hasComeSince && (c.ByAll || !c.Answer.isThere()))
}
