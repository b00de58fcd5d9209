package register

import (
	"hadir/attendance"
	"hadir/school/access"
)

// Person is a user with the facts that decide their letters in a period.
type Person struct {
	User  attendance.User
	Facts attendance.Facts

	now attendance.Millis
}

// ReadPerson returns a user with the facts of a period. It checks no rights: a kiosk shows the result of a card
// without seeing its holder. Call Scope.Need first for any other use.
func ReadPerson(s *access.Scope, user uint64, days attendance.Period) (Person, error) {
	register, err := s.Register(days)
	if err != nil {
		return Person{}, err
	}
	u, facts, err := register.Read(user)
	return Person{u, facts, s.Now()}, err
}

// Verdict returns the letters of a day of the period, as they stand now.
func (p Person) Verdict(day attendance.Day) attendance.Verdict {
	return attendance.Judge(p.Facts, day, p.now)
}
