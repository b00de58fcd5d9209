package people

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// Graduates are the active pupils whose class has graduated or is planned to graduate, and who have no later class.
type Graduates struct {
	Gone   []uint64       // ids of the graduates whose last day has passed
	Coming int            // number of the graduates whose last day is still to come
	From   attendance.Day // the day by which all graduates have left; 0 if Coming is 0
}

// ReadGraduates returns the graduates. It checks no permissions.
func ReadGraduates(s *access.Scope) (g Graduates, err error) {
	promotions, err := s.Promotions()
	if err != nil {
		return g, err
	}

	for _, p := range promotions {
		// A promotion moves a class up at the end of a school year. Without a next class, it is a graduation.
		if p.To != 0 {
			continue
		}
		for _, id := range p.Users {
			if err := g.add(s, id, p.On); err != nil {
				return Graduates{}, err
			}
		}
	}
	g.Gone = attendance.Union(g.Gone, nil) // sorted, and without duplicates
	return g, nil
}

// add counts a user who graduates on a day, unless the user is not an active pupil, or is in a class after that day.
func (g *Graduates) add(s *access.Scope, id uint64, on attendance.Day) error {
	u, err := s.User(id)
	if err != nil || !u.Active || u.Role != attendance.Student {
		return err
	}
	all, err := Memberships(s.ReadTx, id)
	if err != nil || slices.ContainsFunc(all, func(m Membership) bool { return m.isStay() && m.Until > on }) {
		return err
	}

	if on <= s.Today() {
		g.Gone = append(g.Gone, id)
		return nil
	}
	g.Coming++
	g.From = max(g.From, on)
	return nil
}

// DeactivateGraduates deactivates the graduates whose last day has passed. The caller must be an administrator. After
// an error, a repeated call deactivates the rest.
func DeactivateGraduates(ctx context.Context, c *access.Caller) error {
	var g Graduates
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		g, err = ReadGraduates(s)
		return err
	}); err != nil {
		return err
	}

	return changeEach(ctx, c, g.Gone, func(user uint64) error {
		_, err := c.Step(ctx, attendance.DeactivateUser{UserID: user})
		return err
	})
}
