package notices

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// sitting is one session of one class.
type sitting struct {
	class   uint64
	day     attendance.Day
	session uint8
}

// tally is what the hold needs of a sitting. It changes only with events.
type tally struct {
	seats map[uint64]seat // by pupil

	dayBegins  attendance.Millis
	opens      attendance.Millis // the earliest opening of the session
	heardSince attendance.Millis // see heardDays
	usedSince  attendance.Millis // see usedDays
}

// seat is what the hold needs of one pupil.
type seat struct {
	user     attendance.User
	starts   attendance.Millis
	missedAt attendance.Millis // time of the roll call that has missed the pupil; 0 for none

	isDue     bool // the pupil has come, or has no leave
	isMissing bool // without a sign, and no roll call has missed the pupil
	isLate    bool // by a check-in alone

	isUnknown   bool // the session is not taken
	isUndecided bool // a check-in that would change the letter waits for a person
	isRequested bool // a request for leave that is not a guardian's waits for a person
}

func readTally(v *view, s sitting) (t tally, err error) {
	members, err := v.MembersDuring(s.class, s.day.Only())
	if err != nil {
		return t, err
	}

	t = tally{seats: make(map[uint64]seat), dayBegins: v.Params().Zone.Start(s.day), opens: v.now}
	for _, id := range members {
		l, err := v.letters(id, s.day)
		if err != nil {
			return t, err
		}
		if !l.isPupil() || !l.has(s.session) || !l.facts.InAny(s.day, s.class) {
			continue
		}
		if t.seats[id], err = readSeat(v, l, s.session); err != nil {
			return t, err
		}
		h := l.hours[s.session-1]
		t.opens = min(t.opens, l.at(h.Start+h.Opens))
	}

	var errHeard error
	t.heardSince, errHeard = schoolDaysBefore(v, s, heardDays)
	t.usedSince, err = schoolDaysBefore(v, s, usedDays)
	return t, errors.Join(errHeard, err)
}

func readSeat(v *view, l letters, session uint8) (seat, error) {
	sign, errSign := v.sign(l, session)
	missedAt, errRoll := v.missedAt(l, session)
	isUnknown, errUnknown := v.isUnknown(l, session)
	reviews, err := v.openReviews()
	if err := errors.Join(errSign, errRoll, errUnknown, err); err != nil {
		return seat{}, err
	}

	m, h := l.mark(session), l.hours[session-1]
	s := seat{user: l.user, starts: l.at(h.Start), missedAt: missedAt, isUnknown: isUnknown}
	isAway := m.Code == attendance.Absent || (m.Code == attendance.NotYet && m.Leave == 0)
	s.isDue = isAway || l.facts.Turnout(l.day, session, m).Come > 0
	s.isMissing = isAway && sign == Sign{} && missedAt == 0
	isByGate := m.Flags&attendance.Corrected == 0 && missedAt == 0
	s.isLate = m.Code == attendance.Late && isByGate

	// An undecided arrival counts from midnight, or from an earlier opening, to the end of the session at 14:00.
	isForSession := func(tap attendance.Tap) bool {
		return tap.Kind == attendance.In && l.at(min(0, h.Start+h.Opens)) <= tap.At && tap.At <= l.at(h.End)
	}
	s.isUndecided = isByGate &&
		(m.Flags&attendance.ClaimPending != 0 || slices.ContainsFunc(reviews[l.user.ID], isForSession))

	// A tally of 07:59 may still be in use at 08:00, when the letter has become A. So every pupil who is not late is
	// examined as for an absence.
	key := attendance.NoticeKey{Session: session, About: attendance.Absent}
	if m.Code == attendance.Late {
		key.About = attendance.Late
	}
	s.isRequested = l.hasRequest(key)
	return s, nil
}

// count returns the numbers of pupils who are due by a time, and of the missing and the late ones among them. At 08:00
// it leaves out those who start at 13:00.
func (t tally) count(by attendance.Millis) (due, missing, late int) {
	for _, s := range t.seats {
		if !s.isDue || s.starts > by {
			continue
		}
		due++
		if s.isMissing {
			missing++
		}
		if s.isLate {
			late++
		}
	}
	return due, missing, late
}

// hasCheckIn reports whether a pupil of the sitting has a time of a check-in that passes a test.
func (t tally) hasCheckIn(times map[uint64]attendance.Millis, passes func(attendance.Millis) bool) bool {
	for pupil := range t.seats {
		if at, has := times[pupil]; has && passes(at) {
			return true
		}
	}
	return false
}

// schoolDaysBefore returns the start of the day that lies a number of school days before a sitting.
//
// Two school days before a Monday that follows a free weekend, that is Thursday at 00:00. So a gate that was switched
// off before a holiday still counts after the holiday.
func schoolDaysBefore(v *view, s sitting, number int) (attendance.Millis, error) {
	days := attendance.Period{Since: s.day - maxHoliday, Until: s.day}
	f, err := v.SiteFacts(days)
	if err != nil {
		return 0, err
	}

	f.Groups = map[uint64]attendance.Periods{s.class: {days}}
	since, found := s.day-attendance.Day(number), 0
	for day := s.day - 1; day >= days.Since && found < number; day-- {
		if len(f.Timetable(day)) > 0 {
			since = min(since, day)
			found++
		}
	}
	return f.Zone.Start(since), nil
}
