package people

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// seating collects the days that some memberships should have, and returns the commands that store them.
type seating struct {
	tx      *store.ReadTx
	changes []*seatChange
}

// seatChange contains the stored and the wanted days of a seat.
type seatChange struct {
	Seat
	stored, wanted attendance.DaySet
}

// since returns the first day that changes, or Forever.
func (c *seatChange) since() attendance.Day { return c.wanted.FirstDifference(c.stored, 0) }

// changeOf returns the change of a seat, which begins with its stored days.
func (s *seating) changeOf(seat Seat) (*seatChange, error) {
	if i := slices.IndexFunc(s.changes, func(c *seatChange) bool { return c.Seat == seat }); i >= 0 {
		return s.changes[i], nil
	}
	m, err := s.tx.Membership(seat.Group, seat.Part, seat.User)
	if err != nil {
		return nil, err
	}
	c := &seatChange{Seat: seat, stored: m.Days, wanted: m.Days}
	s.changes = append(s.changes, c)
	return c, nil
}

// set replaces all days of the memberships.
func (s *seating) set(all ...store.Membership) error {
	for _, m := range all {
		c, err := s.changeOf(seatOf(m))
		if err != nil {
			return err
		}
		c.wanted = m.Days
	}
	return nil
}

// add adds days to a seat.
func (s *seating) add(seat Seat, days attendance.DayRange) error {
	c, err := s.changeOf(seat)
	if err != nil {
		return err
	}
	c.wanted = c.wanted.With(days)
	return nil
}

// extend is like add, but stops at the person's last day. It ignores the zero seat.
func (s *seating) extend(seat Seat, days attendance.DayRange) error {
	if seat == (Seat{}) {
		return nil
	}
	u, err := s.tx.User(seat.User)
	if err != nil {
		return err
	}
	return s.add(seat, days.Within(attendance.DayRange{Until: endOf(u)}))
}

// withdraw ends the period of a seat that contains a day, and returns the days from then on. The zero seat has none.
func (s *seating) withdraw(seat Seat, day attendance.Day) (attendance.DayRange, error) {
	c, err := s.changeOf(seat)
	if err != nil {
		return attendance.DayRange{}, err
	}
	days, _ := c.wanted.Within(day.Onwards()).Find(day.Only())
	c.wanted = c.wanted.Without(days)
	return days, nil
}

// commands returns the commands that store the wanted days. The seats that lose days come first, and then the others
// from the latest change to the earliest. So the plan that is being cancelled lasts until the last command, and a
// repetition finds it after an interruption.
func (s *seating) commands() (all []attendance.Body) {
	var losses, gains []*seatChange
	for _, c := range s.changes {
		if len(c.stored.Minus(c.wanted)) > 0 {
			losses = append(losses, c)
		} else if c.since() != attendance.Forever {
			gains = append(gains, c)
		}
	}
	slices.SortStableFunc(gains, func(a, b *seatChange) int { return cmp.Compare(b.since(), a.since()) })

	for _, c := range slices.Concat(losses, gains) {
		b := leaving(c.Group, c.User, c.Part, c.since())
		b.KeepsClasses = true
		if !c.wanted.Overlaps(b.Since.Only()) {
			all = append(all, b)
		}
		for _, days := range c.wanted.Within(b.Since.Onwards()) {
			b.DayRange = days
			all = append(all, b)
		}
	}
	return all
}
