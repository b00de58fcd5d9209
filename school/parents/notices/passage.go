package notices

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A passage is an arrival or a departure. This file decides which passages are reported to the guardians who have
// subscribed to them. The stored message is a bulletin: one that reports no attendance code. A session's mark contains
// the pupil's code and times. A remote check-in is one that may have been sent from outside the school.
const (
	// passageWait is the time in which a pupil can correct a wrong button: "out" at 10:00:00 and "in" at 10:00:20 cause
	// no message. A bulletin about an illness waits as long.
	passageWait = 30 * second
	// passageLife is the age at which an unsent passage is dropped. An arrival at 06:50 is not reported after 07:20.
	passageLife = 30 * minute
	// minStay is how long a pupil must stay for a check-out to count as a departure, rather than a wrong button. It is
	// measured from the arrival or the start of the session, whichever is later. After an arrival at 06:50 for a start
	// at 07:00, a check-out is a departure from 07:10 on.
	minStay = 10 * minute
	// maxPassages is the maximum number of passages that one phone is sent about one pupil's day.
	maxPassages = 6
)

func isPassage(n store.Notice) bool {
	return n.Topic == attendance.ArrivalTopic || n.Topic == attendance.DepartureTopic
}

// retractsPassage reports whether a key is that of the retraction of a passage. It has the topic of that passage, the
// next number, and no session.
func retractsPassage(key attendance.NoticeKey) bool {
	return key.Session == 0 && (key.Topic == attendance.ArrivalTopic || key.Topic == attendance.DepartureTopic)
}

// passages returns the bulletins about the latest arrival or departure of a pupil. An earlier one that was not sent is
// dropped, so no message is outdated when it is sent.
func (v *view) passages(p plan) (all []store.Notice, err error) {
	if !v.settings.Arrivals {
		return nil, nil
	}

	phones, err := passageNumbers(v.ReadTx, p.user.ID)
	if err != nil {
		return nil, err
	}
	for _, phone := range phones {
		if n := p.passage(phone); n.State == attendance.NoticeWaiting {
			all = append(all, n)
		}
	}
	return all, nil
}

// passageNumbers returns the distinct numbers of a pupil's guardians that have chosen the passages.
func passageNumbers(tx *store.ReadTx, pupil uint64) ([]attendance.PhoneNumber, error) {
	all, err := tx.GuardiansOf(pupil)
	if err != nil {
		return nil, err
	}
	return mobileNumbers(slices.DeleteFunc(all, func(g attendance.Guardian) bool { return !g.Choice.Arrivals })), nil
}

// passage returns the next bulletin about an arrival or a departure for a phone; zero for none. An attempt counts as
// sent unless the gateway has clearly refused it, so nothing is reported twice.
func (p plan) passage(phone attendance.PhoneNumber) store.Notice {
	// Find the last passage of this day that was attempted. Passages are numbered from 1.
	var last store.Notice
	for _, n := range p.bulletinsTo(phone) {
		if isPassage(n) && n.Day == p.day && n.State != attendance.NoticeWaiting && n.Number > last.Number {
			last = n
		}
	}

	n := p.newBulletin(attendance.NoticeKey{Session: p.lastAttended(), Phone: phone, Number: last.Number + 1})
	switch {
	case p.isMisreported(last):
		n.Topic, n.Session = last.Topic, 0
		n.Due, n.Expires = last.Due, p.closes(last.Session)
	case n.Session != 0 && n.Number <= maxPassages:
		n.Topic, n.Due = p.unreportedPassage(n.NoticeKey, last)
		n.Expires = n.Due + passageLife
	}
	if (n.Topic == 0 || p.now >= n.Expires) && p.isRetractionOutdated(last) {
		n.Topic, n.Session = last.Topic, 0
		n.Due, n.Expires = last.Due, p.closes(p.sessionOf(last))
	}
	if n.Topic == 0 || p.now >= n.Expires {
		return store.Notice{}
	}

	if i := slices.IndexFunc(p.bulletins, func(x store.Notice) bool { return x.NoticeKey == n.NoticeKey }); i >= 0 {
		stored := p.bulletins[i] // The gateway was unavailable.
		stored.Due, stored.Expires = n.Due, n.Expires
		return stored
	}
	return n
}

// isMisreported reports whether a passage needs a retraction, because its arrival or departure was taken back. For
// example, the front desk enters the arrival of the wrong pupil at 07:20, and undoes that at 07:25. After the cut-off,
// the message about the absence corrects such an arrival instead.
func (p plan) isMisreported(passage store.Notice) bool {
	if passage.Session == 0 || !p.has(passage.Session) || !passage.MayHaveArrived() {
		return false
	}
	m := p.mark(passage.Session)
	if passage.Topic == attendance.ArrivalTopic {
		absent := attendance.NoticeKey{
			UserID: p.user.ID, Day: p.day, Session: passage.Session, About: attendance.Absent, Phone: passage.Phone,
		}
		return m.ArrivedAt == 0 && !p.callsFor(absent) && !p.find(absent).MayHaveArrived()
	}
	// A pupil who has returned has no departure either, but has a check-in from that time on.
	isSince := func(r attendance.Sighting) bool { return r.At >= passage.Due }
	return m.LeftAt == 0 && !slices.ContainsFunc(p.facts.Records, isSince)
}

// isRetractionOutdated reports whether last has retracted an arrival, and the pupil has been found present since, so
// that one more retraction must say so. For example, a wrong card link is undone at 07:00, and the teacher marks the
// pupil present at 07:15. That mark does not count as an arrival.
func (p plan) isRetractionOutdated(last store.Notice) bool {
	if last.Topic != attendance.ArrivalTopic || last.Session != 0 || !last.MayHaveArrived() {
		return false
	}
	arrival := p.retractedBy(last)
	key := arrival.NoticeKey
	isSecond := arrival.Number != last.Number-1 // last is already that further retraction.
	if isSecond || key.Session == 0 || !p.has(key.Session) {
		return false
	}
	m := p.reported(key.Session)
	if !m.Code.IsAttending() || p.isToldOtherwise(key) {
		return false
	}
	if m.ArrivedAt != 0 {
		return true
	}

	// A bulletin stores no code, so compute the one that last has stated.
	then := p.facts
	then.Entered = slices.DeleteFunc(slices.Clone(then.Entered), func(f attendance.Fact) bool {
		return f.Seq > last.Seq
	})
	then.Observations = slices.DeleteFunc(slices.Clone(then.Observations), func(o attendance.Observed) bool {
		return o.Seq > last.Seq
	})
	marks := attendance.Evaluate(then, p.day, 0).Marks
	return int(key.Session) <= len(marks) && !marks[key.Session-1].Code.IsAttending()
}

// retractedBy returns the passage that a retraction is about; zero if it is no longer stored.
func (p plan) retractedBy(n store.Notice) (passage store.Notice) {
	for _, x := range p.bulletinsTo(n.Phone) {
		if x.Topic == n.Topic && x.Day == n.Day && x.Session != 0 && passage.Number < x.Number && x.Number < n.Number {
			passage = x
		}
	}
	return passage
}

// sessionOf returns the session that a notice is about. For the retraction of a passage, it is that of the passage.
func (p plan) sessionOf(n store.Notice) uint8 {
	if !retractsPassage(n.NoticeKey) {
		return n.Session
	}
	return max(p.retractedBy(n).Session, 1)
}

// lastAttended returns the last session for which the pupil has arrived; 0 for none. A session with the code Absent
// does not count, even if it has a check-in.
func (l dayCodes) lastAttended() (session uint8) {
	for i := range l.hours {
		if m := l.Marks[i]; m.ArrivedAt != 0 && m.Code != attendance.Absent {
			session = uint8(i + 1)
		}
	}
	return session
}

// unreportedPassage returns the arrival or departure in the session of a key that its phone has not been sent, with its
// time. last is the phone's latest such message. The topic is 0 for none.
//
// A pupil comes at 06:50, leaves at 09:00, returns at 10:30, and leaves at 14:00: each of these is reported. A second
// check-out at 14:20 is not. Neither is "in" at 14:05 instead of "out", or at 12:05 between two sessions. A remote
// check-in is never reported.
func (p plan) unreportedPassage(key attendance.NoticeKey, last store.Notice) (attendance.Topic, attendance.Millis) {
	seen := p.atSchool()
	m, h := seen.mark(key.Session), p.hours[key.Session-1]
	// came is the pupil's last entry before leaving and before the session's end, which may be a return.
	came := m.ArrivedAt
	for _, r := range seen.facts.Records {
		if r.Kind == attendance.In && r.At <= p.at(h.End) && (m.LeftAt == 0 || r.At < m.LeftAt) {
			came = max(came, r.At)
		}
	}

	hasLeft := m.LeftAt >= max(came, p.at(h.Start))+minStay
	isToldGone := last.Topic == attendance.DepartureTopic && !retractsPassage(last.NoticeKey)
	switch {
	case hasLeft && isToldGone && last.Due > came: // This departure was reported already.
		return 0, 0
	case hasLeft:
		return attendance.DepartureTopic, m.LeftAt
	case last.Session != key.Session && last.Due < m.ArrivedAt: // The first arrival in this session.
		if !seen.hasStayed(key.Session) && !p.isToldOtherwise(key) {
			return attendance.ArrivalTopic, m.ArrivedAt
		}
	case isToldGone && last.Due < came && m.LeftAt == 0: // A return after a reported departure.
		return attendance.ArrivalTopic, came
	}
	return 0, 0
}

// hasStayed reports whether the pupil came for the previous session, and has not left before arriving for the given
// session.
func (l dayCodes) hasStayed(session uint8) bool {
	if session == 1 {
		return false
	}
	before := l.mark(session - 1)
	return before.ArrivedAt != 0 && (before.LeftAt == 0 || before.LeftAt > l.mark(session).ArrivedAt)
}

// isToldOtherwise reports whether another message has reported the arrival for the session of a key, or will report it.
// That can be a message about lateness, or a retraction, which corrects an earlier message, as when an absence was
// reported at 08:00 and the pupil arrives at 08:20.
func (p plan) isToldOtherwise(key attendance.NoticeKey) bool {
	late := attendance.NoticeKey{
		UserID: p.user.ID, Day: p.day, Session: key.Session, About: attendance.Late, Phone: key.Phone,
	}
	absent := late
	absent.About = attendance.Absent

	retraction := p.find(absent.Retraction())
	// A retraction names the arrival unless it was sent before the pupil came.
	isNamed := retraction.State != attendance.NoticeSent || retraction.At >= p.mark(key.Session).ArrivedAt
	return p.callsFor(late) || p.find(late).MayHaveArrived() || (p.find(absent).MayHaveArrived() && isNamed)
}
