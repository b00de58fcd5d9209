package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Club divides the members of a department on one day. It is zero for a class.
type Club struct {
	Members []uint64 // the pupils for whom the group is only a club, ascending
	Others  []uint64 // the members whose school day it records, such as staff, ascending
}

// Meets reports whether the group keeps attendance in meetings.
func (c Club) Meets() bool { return len(c.Members) > 0 }

// OnlyMeets reports whether the group has meetings, and nobody for a roll call. A roll call has no row for its taker,
// so a club whose coach is listed as a member has none for that coach.
func (c Club) OnlyMeets(taker uint64) bool {
	return c.Meets() && len(attendance.Minus(c.Others, []uint64{taker})) == 0
}

// Club returns the members of a group on a day. It omits those without an attendance code, such as a leaver.
func (r *ReadTx) Club(group uint64, day attendance.Day) (c Club, _ error) {
	register, err := r.Register(day.Only())
	if err != nil {
		return Club{}, err
	}
	if len(register.site.DaysAsClass(group, attendance.DaySet{day.Only()})) > 0 {
		return Club{}, nil
	}
	members, err := r.MembersDuring(group, day.Only())
	if err != nil {
		return Club{}, err
	}

	for _, id := range members {
		f, err := register.Schedule(id)
		if err != nil {
			return Club{}, err
		}
		if !f.InAny(day, group) {
			continue
		}
		if f.IsOnlyClub(day, group) {
			c.Members = append(c.Members, id)
		} else {
			c.Others = append(c.Others, id)
		}
	}
	return c, nil
}

// ClubDays returns the days of the register on which a department is only a club for a user, as in [Club.Members]. The
// result is valid for the user's days in that department, including those on which her account was inactive.
func (g *Register) ClubDays(user, department uint64) (days attendance.DaySet, _ error) {
	u, err := g.tx.User(user)
	if err != nil || u.Role != attendance.Student {
		return nil, err
	}

	// On the day of a change, count the groups that the pupil has left as well as those that she has joined.
	f := g.site
	if f.Groups, err = g.tx.DaysIn(user, g.period); err != nil {
		return nil, err
	}
	all, err := g.tx.MembershipsOf(user)
	if err != nil {
		return nil, err
	}
	for _, m := range all {
		if m.Part == Member {
			f.Groups[m.Group] = f.Groups[m.Group].Plus(m.Days)
		}
	}
	if f.Classless, err = g.classless(u, &f); err != nil {
		return nil, err
	}
	f.Entered = g.factsFor(f.Groups)

	for _, p := range steadyParts(&f, g.period) {
		if f.IsOnlyClub(p.Since, department) {
			days = days.With(p)
		}
	}
	return days, nil
}

// steadyParts divides p into ranges in which a person's groups, their kinds and the source of her hours stay the same.
// One day then stands for its whole range, which may have no end.
func steadyParts(f *attendance.EvalInput, p attendance.DayRange) (parts []attendance.DayRange) {
	changes := slices.Clone(f.Classless)
	for group, days := range f.Groups {
		changes = slices.Concat(changes, days, f.OtherKind[group])
	}
	for _, fact := range f.Entered {
		switch c := fact.Content.(type) {
		case attendance.Assignment:
			changes = append(changes, c.DayRange)
		case attendance.Schedule:
			for _, v := range c.Versions {
				changes = append(changes, v.Since.Onwards())
			}
		case attendance.SpecialDay: // A group's special day may skip the days off among its dates.
			for day := c.First; day <= c.Last && len(c.Groups) > 0; day++ {
				changes = append(changes, day.Only())
			}
		}
	}

	bounds := []attendance.Day{p.Since, p.Until}
	for _, change := range changes {
		if change = change.Within(p); !change.IsEmpty() {
			bounds = append(bounds, change.Since, change.Until)
		}
	}
	slices.Sort(bounds)
	bounds = slices.Compact(bounds)
	for i, until := range bounds[1:] {
		parts = append(parts, attendance.DayRange{Since: bounds[i], Until: until})
	}
	return parts
}
