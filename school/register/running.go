package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Attendee is a person in one session. The person's facts (schedule, check-ins, teachers' marks and sick notes) are
// those of the session's day. The running session is the one that a given time belongs to: at 02:00, that may be a
// night that began yesterday.
type Attendee struct {
	Person
	Session attendance.DatedSession

	steady attendance.Span // for a running session, the period in which only new data can change the result
}

// ReadAttendee returns a person in the session that is running at a time. Like ReadPerson, it checks no permissions.
func ReadAttendee(s *access.Scope, user uint64, at attendance.Millis) (Attendee, error) {
	all := newAttendees(s, at)
	all.now = s.Now()
	a, err := all.running(user)
	if err != nil {
		return a, err
	}

	err = a.findUnknown(unchecked.Tx(s).Turnouts(a.Session.Day.Only(), all.now))
	return a, err
}

// Mark returns the session's attendance code with its times and flags. It is zero for a person who is in no group.
func (a Attendee) Mark() attendance.Mark { return a.markIn(a.Result(a.Session.Day)) }

// IsUncounted reports whether a record is a check-in after the end of the session, by a person who has attended no
// session of that day. On a day off, it reports false.
func (a Attendee) IsUncounted(r attendance.Record) bool {
	s := a.Session
	if r.Kind != attendance.In || s.Number == 0 || r.FirstSeenAt < a.Facts.Zone.At(s.Day, s.End) {
		return false
	}
	hasCome := func(m attendance.Mark) bool { return m.ArrivedAt != 0 || m.Code.IsAttending() }
	return !slices.ContainsFunc(a.Result(s.Day).Marks, hasCome)
}

// CountedDuplicates returns the duplicates in [from, until) that count like records, in the form of [RowOf]. An example
// is an arrival that takes back a mistaken departure.
func (a Attendee) CountedDuplicates(tx structure.Reader, from, until attendance.Millis) ([]attendance.Record, error) {
	var rows []attendance.Record
	for _, x := range a.Facts.Records {
		if x.Seq == 0 || x.At < from || x.At >= until {
			continue
		}
		e, err := unchecked.Tx(tx).Event(x.Seq)
		if err != nil {
			return nil, err
		}
		if e.Type.IsDuplicate() {
			rows = append(rows, RowOf(e))
		}
	}
	return rows, nil
}

// markIn returns the mark of the session from the computed attendance of its day. A person without a schedule is either
// present or not there yet.
func (a Attendee) markIn(v attendance.DayResult) attendance.Mark {
	if len(v.Marks) == 0 {
		return attendance.Mark{}
	}
	m := v.Marks[min(max(int(a.Session.Number), 1), len(v.Marks))-1]
	// The computed mark stands, unless it is NoSchool merely because the person has no schedule.
	if m.Code != attendance.NoSchool || a.Facts.Version(a.Session.Day) != nil || !a.Facts.Counts(a.Session.Day) {
		return m
	}

	switch {
	case m.ArrivedAt != 0:
		m.Code = attendance.Present
	// The school has no check-in point, so nothing is known until a teacher takes the roll call.
	case a.noGate:
		m.Code, m.Flags = attendance.NotYet, m.Flags|attendance.AwaitsRoll
	default:
		m.Code = attendance.NotYet
	}
	return m
}

// attendees reads people as of one time. It is valid as long as s, the caller's read transaction with its permissions.
type attendees struct {
	s         *access.Scope
	at        attendance.Millis // decides the running session
	now       attendance.Millis // the time as of which attendance codes are computed
	today     attendance.Day
	registers map[attendance.Day]*store.Register
	lessons   map[attendance.Day][]InLesson // see lessonsOf; nil while lessons are off
}

func newAttendees(s *access.Scope, at attendance.Millis) attendees {
	today, _ := s.Params().Zone.Day(at)
	all := attendees{s: s, at: at, now: at, today: today, registers: make(map[attendance.Day]*store.Register)}
	if s.HasLessons() {
		all.lessons = make(map[attendance.Day][]InLesson)
	}
	return all
}

// register returns the reader of people's facts for a day. It creates only one reader per day.
func (all attendees) register(day attendance.Day) (g *store.Register, err error) {
	if g = all.registers[day]; g == nil {
		if g, err = unchecked.Tx(all.s).Register(day.Only()); err == nil {
			all.registers[day] = g
		}
	}
	return g, err
}

// on returns a user with the facts of a day.
func (all attendees) on(user uint64, day attendance.Day) (Person, error) {
	g, err := all.register(day)
	if err != nil {
		return Person{}, err
	}
	u, facts, err := g.Read(user)
	if err != nil {
		return Person{}, err
	}
	return Person{User: u, Facts: facts, now: all.now}.AsShown(all.s), nil
}

// running returns a user in the running session.
func (all attendees) running(user uint64) (a Attendee, err error) {
	if a.Person, err = all.on(user, all.today); err != nil {
		return a, err
	}
	a.Session, a.steady = a.Facts.Running(all.at), a.Facts.Steady(all.today, all.at)
	if a.Session.Day == all.today {
		return a, nil
	}
	if a.Person, err = all.on(user, a.Session.Day); err != nil {
		return a, err
	}
	a.steady = a.steady.Within(a.Facts.Steady(a.Session.Day, all.at))
	return a, nil
}

// named returns a user in the session with the given day and number. The result's session number is 0 if the user does
// not have that session.
func (all attendees) named(user uint64, day attendance.Day, number uint8) (a Attendee, err error) {
	a.Session.Day = day
	a.Person, err = all.on(user, day)
	if sessions := a.Facts.Sessions(day); number > 0 && int(number) <= len(sessions) {
		a.Session.Number, a.Session.Hours = number, sessions[number-1]
	}
	return a, err
}

// leavesAfter is the time from an arrival until a departure is likely, on a day without a session.
const leavesAfter attendance.Millis = 3 * 3_600_000

// NextKind returns whether the person probably arrives (In) or leaves (Out) next. records are the person's check-ins of
// today, newest first.
//
// The hours of the session decide, with two exceptions. Within window after an arrival, the result is still In: for
// example, at 13:02 after an arrival at 13:00. On a day without a session, the result is Out from three hours after the
// arrival: from 11:00 after an arrival at 08:00.
func (a Attendee) NextKind(records []attendance.Record, now, window attendance.Millis) attendance.Kind {
	if len(records) == 0 || records[0].Kind != attendance.In {
		return a.Facts.Direction(now)
	}
	day := a.Session.Day
	hasSession := a.Session.Number != 0 && a.Facts.IsMember(day) && a.Facts.Counts(day)
	switch since := now - records[0].At; {
	case since < window:
		return attendance.In
	case !hasSession && since >= leavesAfter:
		return attendance.Out
	}
	return a.Facts.Direction(now)
}
