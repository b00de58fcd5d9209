package people

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Before a school year begins, staff print cards and the secret links at which guardians see attendance. They need each
// class as it will be, and not as it is today. This file computes those lists.

// Coming is a group with its upcoming people: those for whom the school prepares cards, guardians' links and homeroom
// teachers.
//
// These people are the group's current and planned members, except those who move on to another class. If most of the
// current members leave, the list describes the time after they have left. For example, on 28 June, with a promotion to
// the next classes on 12 July, VII A contains the new pupils and those who repeat the year, and the graduates are in no
// list. A pupil who joins next Monday is already listed today.
type Coming struct {
	attendance.Group
	Since  attendance.Day    // the day by which most current members have left; otherwise today
	First  attendance.Day    // the first day, from Since on, on which the group has a member
	People []attendance.User // the active members, by name
	Heads  []attendance.User // the active teachers in charge from Since on, by name
}

// ReadComing returns a group with its coming people.
func ReadComing(s *access.Scope, g attendance.Group, today attendance.Day) (Coming, error) {
	if err := s.NeedEveryone(); err != nil {
		return Coming{}, err
	}
	return readComing(unchecked.Tx(s), g, today)
}

func readComing(tx *store.ReadTx, g attendance.Group, today attendance.Day) (Coming, error) {
	all, err := tx.MembershipsIn(g.ID)
	if err != nil {
		return Coming{}, err
	}

	c := Coming{Group: g, Since: turnover(all, today)}
	var starts []attendance.Day
	for _, m := range all {
		stay, ok := m.Days.Find(c.Since.Onwards())
		if !ok {
			continue
		}
		if m.Part == store.Member {
			starts = append(starts, stay.Since)
		}
		if err := c.add(tx, m); err != nil {
			return Coming{}, err
		}
	}

	c.First = c.Since
	if len(starts) > 0 {
		c.First = max(c.Since, slices.Min(starts))
	}

	name := func(u attendance.User) string { return u.Name }
	names.Sort(c.People, name)
	names.Sort(c.Heads, name)
	return c, nil
}

// Pupils returns the People who are pupils.
func (c *Coming) Pupils() []attendance.User {
	isStaff := func(u attendance.User) bool { return u.Role != attendance.Student }
	return slices.DeleteFunc(slices.Clone(c.People), isStaff)
}

// add lists the user of a membership, unless that user is deactivated or moves on to another class.
func (c *Coming) add(tx *store.ReadTx, m store.Membership) error {
	u, err := tx.User(m.User)
	if err != nil || !u.Active {
		return err
	}
	if m.Part == store.Responsible {
		c.Heads = append(c.Heads, u)
		return nil
	}

	// A pupil moves on if this membership ends, and a membership in a class (isStay) begins then or later.
	end := m.Days[len(m.Days)-1].Until
	if c.Kind == attendance.Class && end != attendance.Forever {
		stays, err := Memberships(tx, u.ID)
		if err != nil || slices.ContainsFunc(stays, func(s Membership) bool { return s.isStay() && s.Since >= end }) {
			return err
		}
	}
	c.People = append(c.People, u)
	return nil
}

// turnover returns the day by which most of today's members will have left the group, or today if there is no such day.
// A day that is more than NearDays away counts only if new members are planned, because a school may enter the end of
// each school year at its start.
func turnover(all []store.Membership, today attendance.Day) attendance.Day {
	var ends []attendance.Day
	hasPlanned := false
	for _, m := range all {
		stay, ok := m.Days.Find(today.Onwards())
		switch {
		case !ok || m.Part != store.Member:
		case stay.Has(today):
			ends = append(ends, stay.Until)
		default:
			hasPlanned = true
		}
	}
	if len(ends) == 0 {
		return today
	}

	slices.Sort(ends)
	// By the median of the ends, more than half of the members have left.
	day := ends[len(ends)/2]
	if day == attendance.Forever || !hasPlanned && day > today+attendance.NearDays {
		return today
	}
	return day
}

// WithoutCard returns the ids of the people in some groups who have no card.
func WithoutCard(groups ...Coming) (ids []uint64) {
	for _, g := range groups {
		for _, u := range g.People {
			if !u.HasBadge() {
				ids = append(ids, u.ID)
			}
		}
	}
	return ids
}

// Readiness counts pupils, and how many of them have a card, a guardian with a phone number, and a link for guardians.
type Readiness struct{ Pupils, Cards, Guardians, Links int }

// ReadinessOf counts the coming pupils of some classes.
func ReadinessOf(tx structure.Reader, classes ...Coming) (r Readiness, err error) {
	for _, class := range classes {
		for _, u := range class.Pupils() {
			if err := r.add(unchecked.Tx(tx), u); err != nil {
				return Readiness{}, err
			}
		}
	}
	return r, nil
}

func (r *Readiness) add(tx *store.ReadTx, pupil attendance.User) error {
	hasNumber, err := hasPhone(tx, pupil.ID)
	if err != nil {
		return err
	}
	hasLink, err := HasLink(tx, pupil.ID)
	if err != nil {
		return err
	}

	r.Pupils++
	if pupil.HasBadge() {
		r.Cards++
	}
	if hasNumber {
		r.Guardians++
	}
	if hasLink {
		r.Links++
	}
	return nil
}

// hasPhone reports whether a guardian of a pupil has a number.
func hasPhone(tx *store.ReadTx, pupil uint64) (bool, error) {
	guardians, err := tx.GuardiansOf(pupil)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(guardians, func(g attendance.Guardian) bool { return g.Phone != "" }), nil
}
