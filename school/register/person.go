package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// Person is a user with the facts that decide their letters in a period.
type Person struct {
	User  attendance.User
	Facts attendance.Facts

	now     attendance.Millis
	since   attendance.Day
	letters []attendance.Letters // of the days from since on; they show which absences are unknown
}

// ReadPerson returns a user with the facts of a period. It checks no rights: a kiosk shows the result of a card
// without seeing its holder. Call Scope.Need first for any other use.
func ReadPerson(s *access.Scope, user uint64, days attendance.Period) (Person, error) {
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
	return Person{u, facts, now, days.Since, judged[0].Letters}, nil
}

// Verdict returns the letters of a day of the period, as they stand now, with the flag NotTaken.
func (p Person) Verdict(day attendance.Day) attendance.Verdict {
	v := attendance.Judge(p.Facts, day, p.now)
	if day < p.since || int(day-p.since) >= len(p.letters) {
		return v
	}

	for i := range v.Marks {
		if p.letters[day-p.since][i] == attendance.Unknown {
			v.Marks[i].Flags |= attendance.NotTaken
		}
	}
	return v
}
