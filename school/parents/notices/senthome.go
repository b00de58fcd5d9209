package notices

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file informs guardians that their child was sent home ill. If the entry was a mistake and is withdrawn, a second
// message with the topic StayedTopic retracts the first. "Illness" in the names here covers both messages. Each is
// stored as a bulletin: the record of a message that reports no attendance code. A note is a stored request for leave.

const (
	// maxSentHome bounds the bulletins to one phone about the illness of one day: two entries, each with a retraction.
	maxSentHome = 4
	// stayedLife is how long after the expiry of a "sent home" message its retraction may still be sent.
	stayedLife = 4 * hour
)

func isAboutIllness(n store.Notice) bool {
	return n.Topic == attendance.SentHomeTopic || n.Topic == attendance.StayedTopic
}

// HasFailedSentHome reports whether the message that a pupil was sent home ill on a day has failed, and no phone was
// sent one. A message that was retracted does not count.
func HasFailedSentHome(s *access.Scope, pupil uint64, day attendance.Day) (bool, error) {
	if err := s.NeedWithinReach(pupil); err != nil {
		return false, err
	}
	all, err := unchecked.Tx(s).Bulletins(pupil)
	if err != nil {
		return false, err
	}

	var standing []store.Notice
	for _, n := range all {
		retracts := func(x store.Notice) bool {
			isLater := x.Day == day && x.Phone == n.Phone && x.Number > n.Number
			return x.Topic == attendance.StayedTopic && isLater && x.MayHaveArrived()
		}
		if n.Topic == attendance.SentHomeTopic && n.Day == day && !slices.ContainsFunc(all, retracts) {
			standing = append(standing, n)
		}
	}
	return haveFailed(standing), nil
}

// illnesses returns the bulletins about a pupil who was sent home ill, or whose entry was taken back.
func (v *view) illnesses(p plan) (all []store.Notice, err error) {
	if !v.settings.SentHome {
		return nil, nil
	}

	for _, phone := range p.phones {
		n := p.illness(phone)
		if n.State != attendance.NoticeWaiting || v.now >= n.Expires {
			continue
		}
		if !n.MayHaveArrived() { // The time to undo a mistake, passageWait, counts from the last entry.
			entered, err := v.lastEntry(p.dayCodes)
			if err != nil {
				return nil, err
			}
			n.Due = max(n.Due, entered)
		}
		all = append(all, n)
	}
	return all, nil
}

// illness returns the bulletin that a phone needs, given the last bulletin that may have reached it. It returns zero if
// no bulletin is needed.
//
// A pupil is sent home at 10:15. The message may be sent until the session ends at 14:00, so a teacher who enters
// this only in the evening causes none. If the entry is withdrawn at 10:30, the message is retracted. If a sick note
// replaces it, the message stands.
func (p plan) illness(phone attendance.PhoneNumber) store.Notice {
	// Find the last message of this day that may have arrived. The messages are numbered from 1.
	var last store.Notice
	for _, n := range p.bulletinsTo(phone) {
		if isAboutIllness(n) && n.Day == p.day && n.MayHaveArrived() && n.Number > last.Number {
			last = n
		}
	}

	// Decide what the phone should know now: that the pupil was sent home, or that the last message was wrong.
	home := p.facts.SentHomeIll(p.day, p.Marks)
	next := p.newBulletin(attendance.NoticeKey{Phone: phone, Number: last.Number + 1})
	switch {
	case home.At != 0 && !p.isByGuardian(home):
		next.Topic, next.Session = attendance.SentHomeTopic, home.Session
		next.Due, next.Expires = home.At, max(p.at(p.hours[home.Session-1].End), home.At+hour)
	case last.ID != 0 && p.code(last.Session) != attendance.Sick:
		next.Topic, next.Session = attendance.StayedTopic, last.Session
		next.Due, next.Expires = last.At, last.Expires+stayedLife
	default:
		return store.Notice{}
	}

	// If the last message had that topic already, it stays the current bulletin.
	switch {
	case next.Topic == last.Topic && last.State == attendance.NoticeSending: // The attempt may still be running.
		last.Due = last.At + lease
		return afterAttempt(last, &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer})
	case next.Topic == last.Topic:
		return last
	case next.Number > maxSentHome:
		return store.Notice{}
	}

	if i := slices.IndexFunc(p.bulletins, func(n store.Notice) bool { return n.NoticeKey == next.NoticeKey }); i >= 0 {
		stored := p.bulletins[i] // The gateway was unavailable, or has refused it.
		stored.Due, stored.Expires = next.Due, next.Expires
		return stored
	}
	return next
}

// isByGuardian reports whether a guardian has asked for the leave, and so needs no message. For example, the mother
// reports her child sick from 10:00, and the front desk sends the child home when she arrives at 10:15.
func (l dayCodes) isByGuardian(home attendance.Illness) bool {
	return home.ByGuardian || slices.ContainsFunc(l.facts.Entered, func(f attendance.Fact) bool {
		n, _ := f.Content.(attendance.Note)
		stands := n.State == attendance.Requested || n.State == attendance.Approved
		return n.ByGuardian && n.Code == attendance.Sick && stands && l.facts.Spans(n, l.day, home.Session, home.At)
	})
}

// lastEntry returns the time of the last change of a pupil's notes and corrections around a day; 0 for none.
func (v *view) lastEntry(l dayCodes) (attendance.Millis, error) {
	for _, f := range slices.Backward(l.facts.Entered) {
		if f.Kind() != attendance.NoteFact && f.Kind() != attendance.CorrectionFact {
			continue
		}
		e, err := v.Event(f.Seq)
		if errors.Is(err, store.ErrNotFound) { // the event may be pruned
			return 0, nil
		}
		if err != nil {
			return 0, err
		}
		return e.At, nil
	}
	return 0, nil
}
