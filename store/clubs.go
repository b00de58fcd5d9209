package store

import "github.com/hadir-school/hadir/attendance"

// Club divides the members of a department on one day. It is zero for a class.
type Club struct {
	Members []uint64 // the pupils for whom the group is only a club, ascending; see [attendance.EvalInput.IsClub]
	Others  []uint64 // the members whose school day it records, such as staff, ascending
}

// Meets reports whether the group keeps attendance in meetings.
func (c Club) Meets() bool { return len(c.Members) > 0 }

// OnlyMeets reports whether the group has meetings, and nobody for a roll call. A roll call has no row for its taker,
// so a club whose coach is listed as a member has none for that coach.
func (c Club) OnlyMeets(taker uint64) bool {
	return c.Meets() && len(attendance.Minus(c.Others, []uint64{taker})) == 0
}

// Club returns the members of a group on a day. It omits those who need not attend, such as a graduate who is still
// listed in the scouts.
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
		if !f.InAny(day, group) || f.Classless.Overlaps(day.Only()) {
			continue
		}
		if f.IsClub(day, group) {
			c.Members = append(c.Members, id)
		} else {
			c.Others = append(c.Others, id)
		}
	}
	return c, nil
}
