package people

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file lists plans: the changes of groups and the last days that still lie ahead. A plan is not stored, but read
// from the days of the memberships. So it does not matter whether a form, an import or an earlier release has made it.

// Seat is a person's place in a group, as a member or as a teacher.
type Seat struct {
	User, Group uint64
	Part        store.Part
}

func seatOf(m store.Membership) Seat { return Seat{m.User, m.Group, m.Part} }

// Plan is one change on a future day.
//
//   - A move has the pupil's old class as From, and her new class as To.
//   - A change of teacher has the old teacher as From, and the new teacher as To.
//   - A removal has only From, and an entry has only To.
//   - A last day has only From.User. It includes the end of the memberships on that day.
type Plan struct {
	Day      attendance.Day // the first day after the change
	From, To Seat
}

// IsLastDay reports whether p is the end of a person's time at the school.
func (p Plan) IsLastDay() bool { return p.From.User != 0 && p.From.Group == 0 }

// Seat returns the seat that identifies p among the plans of its day.
func (p Plan) Seat() Seat { return cmp.Or(p.From, p.To) }

// PlansOf returns the plans of an active user, the earliest first.
func PlansOf(s *access.Scope, user uint64) (all []Plan, _ error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	tx := unchecked.Tx(s)
	u, err := tx.User(user)
	if err != nil || !u.Active {
		return nil, err
	}
	memberships, err := tx.MembershipsOf(user)
	if err != nil {
		return nil, err
	}

	for _, m := range memberships {
		if tx.IsArchived(m.Group) {
			continue
		}
		plans, err := plansAt(tx, seatOf(m), s.Today())
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(plans, func(p Plan) bool { return slices.Contains(all, p) })...)
	}
	if u.LastDay != 0 {
		all = append(all, Plan{Day: u.LastDay + 1, From: Seat{User: user}})
	}
	slices.SortStableFunc(all, func(a, b Plan) int { return cmp.Compare(a.Day, b.Day) })
	return all, nil
}

// plansAt returns the plans that end or begin a seat after today, except for a last day.
func plansAt(tx *store.ReadTx, seat Seat, today attendance.Day) (all []Plan, _ error) {
	related, err := relatedTo(tx, seat)
	if err != nil {
		return nil, err
	}
	for _, m := range related {
		u, err := tx.User(m.User)
		if err != nil {
			return nil, err
		}
		for _, days := range m.Days {
			if days.Until > today && days.Until < endOf(u) {
				all = append(all, Plan{Day: days.Until, From: seatOf(m)})
			}
		}
	}

	// A beginning completes an end on the same day, if there is one.
	for _, m := range related {
		for _, days := range m.Days {
			i := slices.IndexFunc(all, func(p Plan) bool { return p.Day == days.Since && p.To == Seat{} })
			if i >= 0 {
				all[i].To = seatOf(m)
			} else if days.Since > today {
				all = append(all, Plan{Day: days.Since, To: seatOf(m)})
			}
		}
	}
	return slices.DeleteFunc(all, func(p Plan) bool { return p.From != seat && p.To != seat }), nil
}

// endOf returns the day after a user's last day, or Forever.
func endOf(u attendance.User) attendance.Day {
	if last := u.PlannedLastDay(); last != 0 {
		return last + 1
	}
	return attendance.Forever
}

// relatedTo returns the membership of a seat, and those that can take its place: the other teachers of its group, or a
// pupil's other classes.
func relatedTo(tx *store.ReadTx, seat Seat) (related []store.Membership, _ error) {
	if seat.Part == store.Responsible {
		all, err := tx.MembershipsIn(seat.Group)
		if err != nil {
			return nil, err
		}
		return slices.DeleteFunc(all, func(m store.Membership) bool { return m.Part != store.Responsible }), nil
	}

	stays, err := staysOf(tx, seat.User)
	if err != nil {
		return nil, err
	}
	all, err := tx.MembershipsOf(seat.User)
	if err != nil {
		return nil, err
	}
	isClass := func(group uint64) bool {
		return slices.ContainsFunc(stays, func(m Membership) bool { return m.ID == group })
	}
	for _, m := range all {
		if seatOf(m) == seat || m.Part == store.Member && isClass(seat.Group) && isClass(m.Group) {
			related = append(related, m)
		}
	}
	return related, nil
}
