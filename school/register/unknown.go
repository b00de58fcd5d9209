package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// unknowns finds the absences on class lists that are not certain. If too few members of a class have checked in, the
// card reader may have been off. A missing check-in then proves nothing, and the member gets the code Unknown.
//
// [store.Turnouts] makes that decision from a group's turnout: how many of its members have come to a session. unknowns
// passes it the members that Rolls has cached, so that one check-in does not make a page reevaluate the whole class.
type unknowns struct {
	rolls    *Rolls
	all      attendees
	key      cacheKey
	turnouts *store.Turnouts
}

// unknowns returns the finder for one read. all reads the people in that read's transaction.
func (r *Rolls) unknowns(all attendees) unknowns {
	u := unknowns{
		r, all, cacheKeyOf(unchecked.Tx(all.s), all.today), unchecked.Tx(all.s).Turnouts(all.today.Only(), all.now),
	}
	u.turnouts.Kept = u.count
	return u
}

// roll returns a group's class list. It checks no permissions.
func (u unknowns) roll(g attendance.Group) (Roll, error) {
	members, err := u.members(g.ID)
	if err != nil {
		return Roll{}, err
	}

	roll := Roll{Group: g, Members: members, NoGate: !u.key.hasGate}
	err = roll.readCall(unchecked.Tx(u.all.s))
	return roll, err
}

// members returns the members of a group, with Unknown in place of each unproven absence. It copies the cached members
// only if it replaces a code.
func (u unknowns) members(group uint64) ([]Member, error) {
	j, err := u.rolls.evaluated(u.all, u.key, group)
	if err != nil {
		return nil, err
	}

	members, isShared := slices.Clip(j.members), true
	for i := range j.members {
		m := &j.members[i]
		if m.absence == nil {
			continue
		}
		unknown, err := u.turnouts.IsUnknown(m.ID, *m.absence)
		if err != nil {
			return nil, err
		}
		if !unknown {
			continue
		}

		if isShared {
			members, isShared = slices.Clone(members), false
		}
		members[i].Code = attendance.Unknown
	}
	return members, nil
}

// count returns a group's turnouts on a day, by adding up its cached members. ok is false unless all members are in a
// session of that day: at 02:00, some may be in Monday's overnight session, and others already in Tuesday.
func (u unknowns) count(group uint64, day attendance.Day) (sum attendance.Turnouts, ok bool, _ error) {
	j, err := u.rolls.evaluated(u.all, u.key, group)
	if err != nil {
		return nil, false, err
	}

	for _, people := range [][]Member{j.members, j.others} {
		for i := range people {
			if people[i].Session.Day != day {
				return nil, false, nil
			}
			if slices.Contains(people[i].groups, group) {
				sum.Add(people[i].turnouts)
			}
		}
	}
	return sum, true, nil
}

// findUnknown determines which absences of the session's day are Unknown.
func (a *Attendee) findUnknown(t *store.Turnouts) error {
	v, err := t.Evaluate(a.User, a.Facts, a.Session.Day)
	if err != nil {
		return err
	}
	a.since, a.codes = a.Session.Day, []attendance.DayCodes{v.Codes()}
	return nil
}
