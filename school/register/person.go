package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
)

// Person is a user with the facts that determine their attendance codes in a period: schedules, check-ins, teachers'
// marks, sick notes and corrections. A day has one code for each session.
type Person struct {
	User  attendance.User
	Facts attendance.EvalInput

	now attendance.Millis // the time as of which the codes are computed

	// codes contains the attendance codes of each day from since on. They were computed with the classmates' data,
	// so an absence has the code Unknown if attendance was not taken in the class.
	codes []attendance.DayCodes
	since attendance.Day

	noGate bool // see AsShown
}

// ReadPerson returns a user with the facts of a period. It checks no permissions, because a kiosk (a card reader with a
// display) shows the result of a card without the permission to see its holder. Call Scope.Need first for any other
// use.
func ReadPerson(s *access.Scope, user uint64, days attendance.DayRange) (Person, error) {
	register, err := unchecked.Tx(s).Register(days)
	if err != nil {
		return Person{}, err
	}
	u, facts, err := register.Read(user)
	if err != nil {
		return Person{}, err
	}

	now := s.Now()
	evaluated, err := unchecked.Tx(s).Turnouts(days, now).Codes([]uint64{user})
	if err != nil {
		return Person{}, err
	}
	return Person{User: u, Facts: facts, now: now, since: days.Since, codes: evaluated[0].Codes}, nil
}

// AsShown returns the person set up to produce the marks that pages show, as every [Attendee] and [Member] is. In a
// school without a gate (a check-in point at the entrance), nothing is known until a teacher takes the roll call. Until
// then, the code NotYet gets the flag AwaitsRoll.
func (p Person) AsShown(tx structure.Reader) Person {
	p.noGate = !settings.Gate.IsOn(tx)
	return p
}

// awaitsRoll reports whether only a teacher can show if the person has come to a session; see AsShown.
func (p *Person) awaitsRoll(day attendance.Day, number uint8) bool {
	return p.noGate && !p.Facts.Absence(day, number).IsStated
}

// Result returns the current attendance codes for a day of the period. Unlike [attendance.Evaluate], it tells Absent
// from Unknown.
func (p Person) Result(day attendance.Day) attendance.DayResult {
	v := attendance.Evaluate(p.Facts, day, p.now)
	var codes attendance.DayCodes
	if i := int(day - p.since); i >= 0 && i < len(p.codes) {
		codes = p.codes[i]
	}

	for i, m := range v.Marks {
		switch {
		case m.Code == attendance.Absent && codes[i] == attendance.Unknown:
			v.Marks[i].Code = attendance.Unknown
		case m.Code == attendance.NotYet && p.awaitsRoll(day, uint8(i+1)):
			v.Marks[i].Flags |= attendance.AwaitsRoll
		}
	}
	return v
}
