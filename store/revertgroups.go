package store

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file plans the undo of a person's memberships and list changes (listchanges.go). A track is a set of memberships
// that are reverted together: all of a pupil's classes, or any other single membership. For example, an import moves a
// pupil from 8A to 7A on Monday, and the office moves her to 8B on Thursday. The undo returns Monday to Wednesday to
// 8A, and leaves her in 8B.

// seat identifies one of a person's memberships.
type seat struct {
	group uint64
	part  Part
}

// daysIn returns the days of one of the person's memberships.
func (p Person) daysIn(group uint64, part Part) attendance.DaySet {
	for _, m := range p.Memberships {
		if m.Group == group && m.Part == part {
			return m.Days
		}
	}
	return nil
}

// seatsOf returns the memberships that any of the people has, each once.
func seatsOf(people ...Person) (all []seat) {
	for _, p := range people {
		for _, m := range p.Memberships {
			if s := (seat{m.Group, m.Part}); !slices.Contains(all, s) {
				all = append(all, s)
			}
		}
	}
	return all
}

// firstChange returns the first day from a day on in which two people differ in a track, or Forever.
func firstChange(track []seat, a, b Person, from attendance.Day) attendance.Day {
	first := attendance.Forever
	for _, s := range track {
		first = min(first, a.daysIn(s.group, s.part).FirstDifference(b.daysIn(s.group, s.part), from))
	}
	return first
}

// tracksOf divides the memberships of the people into tracks.
func (p *planner) tracksOf(people ...Person) ([][]seat, error) {
	tracks := [][]seat{nil} // The classes come first.
	for _, s := range seatsOf(people...) {
		g, err := p.AnyGroup(s.group)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		if s.part == Member && g.Kind != attendance.Department { // A group that is gone may have been a class.
			tracks[0] = append(tracks[0], s)
		} else {
			tracks = append(tracks, []seat{s})
		}
	}
	return tracks, nil
}

// revertMemberships reverts the memberships that c has changed. It returns the first day that stays, or Forever.
func (p *planner) revertMemberships(x *personPlan, c personChange) (attendance.Day, error) {
	tracks, err := p.tracksOf(c.before, c.after, x.Person)
	if err != nil {
		return 0, err
	}
	kept := attendance.Forever
	for _, track := range tracks {
		since := firstChange(track, c.before, c.after, 0)
		if since == attendance.Forever {
			continue
		}
		days, err := p.revertibleDays(x.Person, track, c, since)
		if err != nil {
			return 0, err
		}
		if err := x.revertTrack(track, c, days); err != nil {
			return 0, err
		}
		kept = min(kept, days.Until)
		x.keepsMemberships = x.keepsMemberships || firstChange(track, x.Person, c.before, since) != attendance.Forever
	}
	return kept, nil
}

// revertibleDays returns the days of a track that can be reverted. since is the first day that c has changed.
func (p *planner) revertibleDays(
	now Person, track []seat, c personChange, since attendance.Day,
) (attendance.DayRange, error) {
	days := attendance.DayRange{Since: since, Until: firstChange(track, now, c.after, since)}
	for _, s := range track {
		regained := c.before.daysIn(s.group, s.part).Minus(now.daysIn(s.group, s.part)).Within(days)
		if len(regained) == 0 {
			continue
		}
		until, err := p.mayReturnUntil(now.User, s, regained[0].Since)
		if err != nil {
			return days, err
		}
		days.Until = min(days.Until, until)
	}
	return days, nil
}

// mayReturnUntil returns the day before which u may return to a group from the day since on. That is since itself if
// the group is deleted or full. The teacher of a class returns only until a successor began.
func (p *planner) mayReturnUntil(u attendance.User, s seat, since attendance.Day) (attendance.Day, error) {
	g, err := p.Group(s.group)
	switch {
	case errors.Is(err, ErrNotFound):
		return since, nil
	case err != nil:
		return 0, err
	case s.part == Member && g.Members < attendance.MaxGroupMembers:
		return attendance.Forever, nil
	case s.part == Member, g.Teachers >= attendance.MaxGroupTeachers, u.Role == attendance.Student:
		return since, nil
	case g.Kind != attendance.Class:
		return attendance.Forever, nil
	}

	people, err := p.MembershipsIn(g.ID)
	if err != nil {
		return 0, err
	}
	until := attendance.Forever
	for _, m := range people {
		// A teacher whom the act itself appointed leaves with the undo.
		if m.Part != Responsible || m.User == u.ID || p.hasRows(m.User) {
			continue
		}
		if i := slices.IndexFunc(m.Days, func(d attendance.DayRange) bool { return d.Since >= since }); i >= 0 {
			until = min(until, m.Days[i].Since)
		}
	}
	return until, nil
}

// revertTrack restores the person's memberships in a track, on some days, to their values before c.
func (x *personPlan) revertTrack(track []seat, c personChange, days attendance.DayRange) error {
	if days.IsEmpty() {
		return nil
	}
	for _, s := range track {
		m := Membership{Group: s.group, Part: s.part, User: x.User.ID}
		m.Days = x.daysIn(s.group, s.part).Replace(days, c.before.daysIn(s.group, s.part))
		isOld := func(old Membership) bool { return old.Group == s.group && old.Part == s.part }
		x.Memberships = append(slices.DeleteFunc(x.Memberships, isOld), m)
	}

	// A later list change names the groups that c gave her. That includes the change that ends the reverted days.
	for i, row := range x.lists {
		change, err := decodeListChange([]byte(row.key), []byte(row.value))
		if err != nil {
			return err
		}
		_, isOlder := findRow(c.after.lists, row.key)
		if isOlder || change.Day < days.Since || change.Day > days.Until {
			continue
		}
		wrong, right := c.after.groupsOn(change.Day, track), c.before.groupsOn(change.Day, track)
		inTrack := func(group uint64) bool { return slices.Contains(track, seat{group, Member}) }
		others := slices.DeleteFunc(slices.Clone(change.Before), inTrack)
		if slices.Equal(change.Before, attendance.Union(others, wrong)) {
			change.Before = attendance.Union(others, right)
			x.lists[i].value = string(attendance.EncodeRow(change.fields()...))
		}
	}
	return nil
}

// groupsOn returns the groups of a track that the person is a member of on a day, ascending.
func (p Person) groupsOn(day attendance.Day, track []seat) (groups []uint64) {
	for _, s := range track {
		if s.part == Member && p.daysIn(s.group, s.part).Overlaps(day.Only()) {
			groups = append(groups, s.group)
		}
	}
	slices.Sort(groups)
	return groups
}

// findRow returns the row with a key, and reports whether there is one.
func findRow(rows []listRow, key string) (listRow, bool) {
	if i := slices.IndexFunc(rows, func(row listRow) bool { return row.key == key }); i >= 0 {
		return rows[i], true
	}
	return listRow{}, false
}

// revertLists reverts the list changes that c has added, rewritten or deleted on the days before until.
func (x *personPlan) revertLists(c personChange, until attendance.Day) {
	for _, row := range slices.Concat(c.before.lists, c.after.lists) {
		before, existed := findRow(c.before.lists, row.key)
		after, _ := findRow(c.after.lists, row.key)
		now, _ := findRow(x.lists, row.key)
		if now != after || row.day() >= until {
			continue
		}
		x.lists = slices.DeleteFunc(x.lists, func(other listRow) bool { return other.key == row.key })
		if existed {
			x.lists = append(x.lists, before)
		}
	}
}

// differingLists returns the days of the list changes that are not the same in a and b.
func differingLists(a, b []listRow) (days attendance.DaySet) {
	for _, row := range slices.Concat(a, b) {
		if slices.Contains(a, row) != slices.Contains(b, row) {
			days = days.With(row.day().Only())
		}
	}
	return days
}

// membershipReverts returns the reverts of the memberships. first is the person before the act.
func (x *personPlan) membershipReverts(first, now Person) (all []Revert) {
	if reverted := newMembershipRevert(x.Person, now); len(reverted.Days) > 0 {
		reverted.person = &x.Person
		all = append(all, reverted)
	}
	if x.keepsMemberships {
		kept := newMembershipRevert(first, x.Person)
		kept.Stays = true
		all = append(all, kept)
	}
	return all
}

// newMembershipRevert returns the Revert that turns the memberships of after into those of before.
func newMembershipRevert(before, after Person) Revert {
	x := Revert{Kind: MembershipRevert, UserID: after.User.ID}
	for _, s := range seatsOf(before, after) {
		restored, present := before.daysIn(s.group, s.part), after.daysIn(s.group, s.part)
		if slices.Equal(restored, present) {
			continue
		}
		x.Before.Memberships = append(x.Before.Memberships, Membership{s.group, s.part, x.UserID, restored})
		x.After.Memberships = append(x.After.Memberships, Membership{s.group, s.part, x.UserID, present})
		x.Days = x.Days.Plus(restored.Differences(present))
		if x.GroupID == 0 && len(restored.Minus(present)) > 0 {
			x.GroupID = s.group
		}
	}
	return x
}

// replaceListChanges replaces all list changes of a user.
func (t *Tx) replaceListChanges(user uint64, rows []listRow) error {
	for _, row := range t.listRows(user) {
		c, err := decodeListChange([]byte(row.key), []byte(row.value))
		if err != nil {
			return err
		}
		for _, group := range c.Before {
			err = errors.Join(err, t.delete(bucketFormerMembers, keyOnDay(group, c.Day, user)))
		}
		if err := errors.Join(err, t.delete(bucketListChanges, []byte(row.key))); err != nil {
			return err
		}
	}
	for _, row := range rows {
		c, err := decodeListChange([]byte(row.key), []byte(row.value))
		if err != nil {
			return err
		}
		if err := t.putListChange([]byte(row.key), c); err != nil {
			return err
		}
	}
	return nil
}
