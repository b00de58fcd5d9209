package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// Person is a user with the facts that determine their attendance codes in a period.
type Person struct {
	User  attendance.User
	Facts attendance.JudgeInput

	now     attendance.Millis
	since   attendance.Day
	letters []attendance.Letters // of the days from since on; they show which absences are unknown
	noGate  bool                 // see AsShown
}

// ReadPerson returns a user with the facts of a period. It checks no permissions, because a kiosk shows the result of a
// card without seeing its holder. Call Scope.Need first for any other use.
func ReadPerson(s *access.Scope, user uint64, days attendance.DayRange) (Person, error) {
	register, err := s.Register(days)
	if err != nil {
		return Person{}, err
	}
	u, facts, err := register.Read(user)
	if err != nil {
		return Person{}, err
	}

	now := s.Now()
	judged, err := s.Turnouts(days, now).Letters([]uint64{user})
	if err != nil {
		return Person{}, err
	}
	return Person{User: u, Facts: facts, now: now, since: days.Since, letters: judged[0].Letters}, nil
}

// AsShown returns the person set up to produce the marks that pages show, as every [Attendee] and [Member] is. In a
// school without a gate (a check-in point at the entrance), nothing is known until a teacher takes the roll call. Until
// then, the code NotYet gets the flag NotTaken.
func (p Person) AsShown(tx *store.ReadTx) Person {
	p.noGate = !settings.Gate.IsOn(tx)
	return p
}

// awaitsRoll reports whether only a teacher can show if the person has come to a session; see AsShown.
func (p *Person) awaitsRoll(day attendance.Day, number uint8) bool {
	return p.noGate && !p.Facts.Absence(day, number).IsStated
}

// Verdict returns the current attendance codes for a day of the period, with the flag NotTaken.
func (p Person) Verdict(day attendance.Day) attendance.Verdict {
	v := attendance.Judge(p.Facts, day, p.now)
	var letters attendance.Letters
	if i := int(day - p.since); i >= 0 && i < len(p.letters) {
		letters = p.letters[i]
	}

	for i, m := range v.Marks {
		if letters[i] == attendance.Unknown || (m.Code == attendance.NotYet && p.awaitsRoll(day, uint8(i+1))) {
			v.Marks[i].Flags |= attendance.NotTaken
		}
	}
	return v
}
