package notices

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/gates"
)

// Whether a pupil's absence can be trusted depends on the rest of the class. If 20 of 30 pupils have no check-in, the
// card reader has probably failed. This file summarises a class's attendance for the rules in hold.go, which compute
// holds: reasons to delay a message to guardians. A gate is a device at which pupils check in.

// classSession identifies one sign-in of one class.
type classSession struct {
	class   uint64
	day     attendance.Day
	session uint8
}

// classCounts is the attendance of a class in one session, as far as the holds depend on it. Only events change it, so
// the leader caches it until the next event that affects attendance.
type classCounts struct {
	pupils map[uint64]pupilState // by pupil

	dayBegins  attendance.Millis // midnight at the start of the session's day
	opens      attendance.Millis // the earliest time at which a pupil's check-in counts for the session
	lateFrom   attendance.Millis // the time from which every pupil's arrival is late
	heardSince attendance.Millis // a gate that has sent a request since then counts as in use
	usedSince  attendance.Millis // a gate at which a classmate has checked in since then counts as used by the class

	previousDayBegins attendance.Millis // midnight at the start of the class's previous school day
}

// pupilState is the attendance of one pupil in one session, as far as the holds depend on it.
type pupilState struct {
	user   attendance.User
	starts attendance.Millis // when the session starts for this pupil

	isDue     bool // the pupil counts for the class: has come, or is missing without leave
	isMissing bool // the pupil has not come, and no teacher has stated that
	isLate    bool // only a check-in shows that the pupil is late
	hasCard   bool // the pupil has a card or a PIN, or has checked in without one

	isConfirmed bool // a teacher has stated the absence by a correction, or after the cut-off for arriving
	mayBeOnTime bool // the teacher may have confirmed the absence while an arrival was still on time
	isUnlisted  bool // see Absence.IsUnlisted
	gateWorked  bool // enough classmates have checked in; set only for a missing pupil
	isDisputed  bool // two teachers contradict each other; see [attendance.Dispute]
	isUndecided bool // a check-in that would change the attendance code waits for a person
	isRequested bool // a request for leave that is not a guardian's waits for a person
}

// readClassCounts reads the state of each pupil who has a session in a class.
func readClassCounts(v *view, s classSession) (t classCounts, err error) {
	members, err := v.MembersDuring(s.class, s.day.Only())
	if err != nil {
		return t, err
	}

	t = classCounts{pupils: make(map[uint64]pupilState), dayBegins: v.Params().Zone.Start(s.day), opens: v.now}
	for _, id := range members {
		// codes returns the pupil's attendance codes and school hours on the day.
		l, err := v.dayCodes(id, s.day)
		if err != nil {
			return t, err
		}
		if !l.isPupil() || !l.has(s.session) || !l.facts.InAny(s.day, s.class) {
			continue
		}
		if t.pupils[id], err = readPupilState(v, l, s.session); err != nil {
			return t, err
		}
		h := l.hours[s.session-1]
		t.opens = min(t.opens, l.at(h.Start+h.Opens))
		t.lateFrom = max(t.lateFrom, l.at(h.LateFrom()))
	}

	if t.previousDayBegins, err = schoolDaysBefore(v, s, 1); err != nil {
		return t, err
	}
	if t.heardSince, err = schoolDaysBefore(v, s, heardDays); err != nil {
		return t, err
	}
	t.usedSince, err = schoolDaysBefore(v, s, gates.UsedDays)
	return t, err
}

// readPupilState derives the state of a pupil in a session from the day's attendance codes.
func readPupilState(v *view, l dayCodes, session uint8) (s pupilState, err error) {
	m, a := l.mark(session), l.facts.Absence(l.day, session)
	s = pupilState{user: l.user, starts: l.at(a.Session.Start), hasCard: m.ArrivedAt != 0 || l.user.HasBadge()}
	// Until the cut-off, a pupil with leave for a part of the session is not expected.
	isAway := m.Code.IsMissing() && (m.Code != attendance.NotYet || m.Leave == 0)
	s.isDue = isAway || m.Code.IsAttending() || m.ArrivedAt != 0
	s.isMissing = isAway && !a.IsStated
	s.isLate = m.Code == attendance.Late && m.Late > 0 && m.Flags&attendance.Corrected == 0 && !a.IsStated
	_, s.isDisputed = l.facts.Dispute(a.Session, m)

	if m.Code.IsMissing() {
		s.isConfirmed, s.isUnlisted = a.IsConfirmed, a.IsUnlisted
		s.mayBeOnTime = a.Session.HasEarlyCutOff() && !a.IsCorrected
		if s.gateWorked, err = v.turnouts.GateWorked(a); err != nil {
			return s, err
		}
	}
	// A check-in may await a review, or be a claim: one whose time needs a person's approval. It no longer matters once
	// a teacher has confirmed the absence or corrected the code.
	isWaiting, err := v.turnouts.IsWaitingFor(l.user.ID, a.Session)
	if err != nil {
		return s, err
	}
	s.isUndecided = (isWaiting || m.Flags&attendance.ClaimPending != 0) && !s.isConfirmed &&
		m.Flags&attendance.Corrected == 0

	// The counts of 07:59 may still be in use at 08:00, when the attendance code has become Absent. So every pupil who
	// is not late is examined as for an absence.
	key := attendance.NoticeKey{Session: session, About: attendance.Absent}
	if m.Code == attendance.Late {
		key.About = attendance.Late
	}
	s.isRequested = l.hasRequest(key)
	return s, nil
}

// count returns the number of expected pupils whose session starts at or before by, and how many of them are missing or
// late. For example, at 08:00 it leaves out the pupils who start at 13:00.
func (t classCounts) count(by attendance.Millis) (due, away int) {
	for _, s := range t.pupils {
		if !s.isDue || s.starts > by {
			continue
		}
		due++
		if s.isMissing || s.isLate {
			away++
		}
	}
	return due, away
}

// hasCards reports whether over a quarter of the class use cards, so that the gate should have counted them.
func (t classCounts) hasCards() bool {
	n := 0
	for _, s := range t.pupils {
		if s.hasCard {
			n++
		}
	}
	return attendance.ExceedsQuarter(n, len(t.pupils))
}

// hasCheckIn reports whether any pupil of the class has a time in times for which passes returns true. times contains
// check-in times by pupil.
func (t classCounts) hasCheckIn(times map[uint64]attendance.Millis, passes func(attendance.Millis) bool) bool {
	for pupil := range t.pupils {
		if at, has := times[pupil]; has && passes(at) {
			return true
		}
	}
	return false
}

// schoolDaysBefore returns the start of the day that lies a number of school days before a session.
//
// For example, two school days before a Monday is Thursday at 00:00, if the weekend is free. Counting school days means
// that a gate which was switched off for a holiday still counts as in use afterwards.
func schoolDaysBefore(v *view, s classSession, number int) (attendance.Millis, error) {
	days := attendance.DayRange{Since: s.day - gates.MaxHoliday, Until: s.day}
	f, err := v.SiteFacts(days)
	if err != nil {
		return 0, err
	}

	// Evaluate the timetable for an imaginary pupil who is only in this class. If too few school days are found, the
	// result is at least number calendar days back.
	f.Groups = map[uint64]attendance.DaySet{s.class: {days}}
	since, found := s.day-attendance.Day(number), 0
	for day := s.day - 1; day >= days.Since && found < number; day-- {
		if len(f.Timetable(day)) > 0 {
			since = min(since, day)
			found++
		}
	}
	return f.Zone.Start(since), nil
}
