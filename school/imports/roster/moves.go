package roster

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/store"
)

// This file plans the groups that the person of a row joins and leaves. For example, if the file has Budi in 8A and he
// is stored in 7A, his work contains two moves: join 8A, and leave 7A.

// seat is a place in a group.
type seat struct {
	group *attendance.Group // its id is 0 until it is created
	part  store.Part        // member, or responsible teacher
}

// move is a change of a membership.
type move struct {
	seat
	step step
	// days replaces the user's days in the group from days.Since on. It is empty if the user leaves.
	days attendance.DayRange
}

// step is the kind of a move. An import makes its moves in this order.
type step int

const (
	// leaveAsPupil ends a class of a pupil who joins the staff. It precedes the change of her role, because only the
	// old role makes a resumed import plan it again.
	leaveAsPupil step = iota
	// makeRoom ends a membership that a join replaces. If it came later, a resumed import would not plan it again.
	makeRoom
	// join also takes a pupil out of all other classes, so she is never without one.
	join
	// joinSecond adds a class from today on, and keeps the others. A later join would end it.
	joinSecond
	leave
)

var fieldOfKind = map[attendance.GroupKind]string{attendance.Class: "class", attendance.Department: "groups"}

func (s seat) isClass() bool { return s.group.Kind == attendance.Class }

func classNames(seats []seat) (names []string) {
	for _, s := range seats {
		if s.isClass() {
			names = append(names, s.group.Name)
		}
	}
	return names
}

// noDaysFrom returns the days of a move that ends a membership before a day.
func noDaysFrom(day attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: day, Until: day}
}

// command returns the command that makes a move for users.
func (m move) command(users []uint64) attendance.Body {
	if m.step == joinSecond && m.days == m.days.Since.Onwards() {
		return attendance.PutGroup{GroupID: m.group.ID, AddMembers: users}
	}
	return attendance.Join{
		GroupID: m.group.ID, Users: users, AsTeachers: m.part == store.Responsible, DayRange: m.days,
		KeepsClasses: m.step == joinSecond,
	}
}

// during returns the seat of each membership that overlaps a period. It omits archived groups.
func (p *planner) during(all []store.Membership, period attendance.DayRange) (seats []seat) {
	for _, m := range all {
		if m.Days.Overlaps(period) && !p.tx.IsArchived(m.Group) {
			seats = append(seats, seat{p.byID[m.Group], m.Part})
		}
	}
	return seats
}

// namedGroups returns a seat in each group that a row names. own is the subset for the classes that come from the
// class column, rather than from the groups column.
func (p *planner) namedGroups(e *entry, role attendance.Role) (named, own []seat, err error) {
	for i, name := range slices.Concat(e.classes, e.groups) {
		field := groupsField
		if i < len(e.classes) {
			field = classField
		}
		found := p.named(name)
		if len(found) > 1 {
			return nil, nil, invalid.New(field, invalid.ManyGroups, shorten(name))
		}
		p.checkNewGroup(e, found[0])
		m := seat{group: found[0], part: store.Member}
		if m.isClass() && role != attendance.Student {
			m.part = store.Responsible
		}
		if slices.Contains(named, m) {
			continue
		}
		named = append(named, m)
		if m.isClass() && field == classField {
			own = append(own, m)
		}
	}
	if role == attendance.Student && len(own) > 1 {
		return nil, nil, invalid.New("class", invalid.ManyClasses)
	}
	return named, own, nil
}

// newDays returns the days that a user spends in a new group: from the day of the import to the planned last day. It
// is empty if the user leaves the school before the day of the import. all contains the user's memberships.
func (p *planner) newDays(u attendance.User, all []store.Membership) attendance.DayRange {
	days := p.On.Onwards()
	if last := u.PlannedLastDay(); last >= p.today {
		days.Until = last + 1
		return days
	}

	// A pupil's departure may also be stored only as the end of her last class.
	var end attendance.Day
	for _, m := range all {
		if g := p.byID[m.Group]; g != nil && g.Kind == attendance.Class && m.Part == store.Member && len(m.Days) > 0 {
			end = max(end, m.Days[len(m.Days)-1].Until)
		}
	}
	if u.Active && end > max(p.On, p.today) {
		days.Until = end
	}
	return days
}

// planMoves plans that a user joins the groups that the row names. If the class column names a class, the user also
// leaves every class that the row does not name.
func (p *planner) planMoves(w *work, e *entry, role attendance.Role) error {
	all, err := p.tx.MembershipsOf(w.ID)
	if err != nil {
		return err
	}
	if w.old.Role == attendance.Student && role != attendance.Student {
		all = p.planLeavesAsPupil(w, all)
	}
	// have contains the user's groups on the day of the import. later also contains those that begin afterwards.
	have, later := p.during(all, p.On.Only()), p.during(all, p.On.Onwards())
	if !w.old.Active { // A person who returns must rejoin the groups that the departure has ended.
		lasting := p.during(all, (p.today + 1).Onwards())
		have = slices.DeleteFunc(have, func(s seat) bool { return !slices.Contains(lasting, s) })
	}
	// A class from a heading applies only to students. A bare year, such as "Kelas 7", leaves a student of 7B in 7B.
	if e.isSheetClass && len(e.classes) > 0 && (role != attendance.Student || e.isCoveredBy(have)) {
		e.classes = nil
	}
	if w.named, w.own, err = p.namedGroups(e, role); err != nil {
		return err
	}
	w.keepsClasses = e.keepsClasses
	if p.joinsStaff(w, e, all, w.named) {
		w.named = append(w.named, seat{p.staff, store.Member})
	}

	days := p.newDays(w.old, all)
	if days.IsEmpty() {
		if len(w.own) > 0 {
			e.warn(classField, invalid.LeavesBefore, days.Until-1)
		}
		w.Class = strings.Join(classNames(p.during(all, p.today.Only())), ", ")
		return nil
	}
	changesClass := role == attendance.Student && len(w.own) > 0 && !slices.Contains(have, w.own[0])
	if err := p.planJoins(w, have, later, days, changesClass); err != nil {
		return err
	}
	if replaces := len(w.own) > 0 || (p.DeactivateMissing && e.hasClassColumn); replaces {
		p.planLeaves(w, have, later, changesClass)
	} else {
		joined := slices.DeleteFunc(slices.Clone(w.named), func(s seat) bool { return slices.Contains(have, s) })
		w.Class = strings.Join(classNames(slices.Concat(have, joined)), ", ")
	}

	if p.FirstDays != "" && role == attendance.Student && w.old.Active && len(w.own) > 0 && !changesClass {
		return p.planFirstDay(w, all)
	}
	return nil
}

// planLeavesAsPupil plans that a pupil who joins the staff leaves her present and planned classes. Her role changes at
// once, so she leaves them today at the latest. It returns her other memberships.
func (p *planner) planLeavesAsPupil(w *work, all []store.Membership) (others []store.Membership) {
	day := min(p.On, p.today)
	for _, m := range all {
		g := p.byID[m.Group]
		if g == nil || g.Kind != attendance.Class || m.Part != store.Member || !m.Days.Overlaps(day.Onwards()) {
			others = append(others, m)
			continue
		}

		w.moves = append(w.moves, move{seat: seat{g, m.Part}, step: leaveAsPupil, days: noDaysFrom(day)})
		if m.Days.Overlaps(day.Only()) {
			w.Status, w.OldClass = Moved, strings.Join(classNames(p.during(all, day.Only())), ", ")
		} else {
			w.change("later_classes")
		}
	}
	return others
}

// planJoins plans that a user joins the named groups for some days. The command that joins a class takes a student out
// of all others. So a further class from the groups column is a second class, and must be joined again after a change
// of class.
func (p *planner) planJoins(w *work, have, later []seat, days attendance.DayRange, changesClass bool) error {
	for _, s := range w.named {
		isOtherClass := func(other seat) bool { return other.isClass() && other != s }
		isSecond := s.isClass() && s.part == store.Member && !slices.Contains(w.own, s) &&
			slices.ContainsFunc(slices.Concat(w.named, later), isOtherClass)
		if slices.Contains(have, s) && (!isSecond || !changesClass) {
			continue
		}
		if isSecond && p.On != p.today { // The command for a second class has no date.
			return invalid.New("groups", invalid.SecondClass)
		}

		m := move{seat: s, step: join, days: days}
		if isSecond {
			m.step = joinSecond
		}
		w.moves = append(w.moves, m)
		w.change(fieldOfKind[s.group.Kind])
	}
	return nil
}

// planLeaves plans that a user leaves each class that the row does not name.
func (p *planner) planLeaves(w *work, have, later []seat, changesClass bool) {
	w.Class = strings.Join(classNames(w.named), ", ")
	for _, s := range later {
		if !s.isClass() || slices.Contains(w.named, s) {
			continue
		}
		if slices.Contains(have, s) {
			w.Status, w.OldClass = Moved, strings.Join(classNames(have), ", ")
			w.moves = append(w.moves, move{seat: s, step: leave, days: noDaysFrom(p.On)})
		} else if changesClass { // The new class replaces a planned one, too.
			w.change("later_classes")
		}
	}
}
