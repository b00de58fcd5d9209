package access

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A pupil's school day belongs to her class, so the head of her club has no permission for it. He records the club's
// meetings, which show him her name, her class and her attendance code; see [Scope.NeedToEnterLesson].
//
// Whether a department is only a club depends on the member and the day; see [store.Register.ClubDays]. The head of a
// work placement that sets Ani's hours from March to May has her days in those months, and no others.
//
// A carer is the head of a department, such as a dormitory, that an administrator has listed in [CaringItem].

// CaringItem is the name of the item that lists the departments whose heads care for their members, as a JSON array. It
// may keep the ids of deleted groups, which are never used again.
const CaringItem = "caring-groups"

func caringGroups(tx *store.ReadTx) (groups []uint64, _ error) {
	item, err := tx.Item(CaringItem)
	if err != nil || item.Version == 0 {
		return nil, err
	}
	if err := json.Unmarshal(item.Value, &groups); err != nil {
		return nil, fmt.Errorf("cannot decode item %s: %w", CaringItem, err)
	}
	return groups, nil
}

// HeadCares reports whether a group is a department whose heads care for its members.
func HeadCares(state structure.Reader, g attendance.Group) (bool, error) {
	caring, err := caringGroups(unchecked.Tx(state))
	return g.Kind == attendance.Department && slices.Contains(caring, g.ID), err
}

// readCaring determines whether a teacher is a carer. s.groups must be set.
func (s *Scope) readCaring() error {
	caring, err := caringGroups(s.tx)
	if err != nil {
		return err
	}
	s.caring = slices.DeleteFunc(caring, func(group uint64) bool { return !slices.Contains(s.groups, group) })
	s.capacities[carer] = len(s.caring) > 0
	return nil
}

// RequestsLeaveFor reports whether the caller, as a carer, may request leave for another person on some days. Like the
// pupil herself, he may go back to the first of the [Scope.RecentDays].
func (s *Scope) RequestsLeaveFor(user uint64, days attendance.DayRange) (bool, error) {
	if !s.capacities[carer] || user == s.Viewer.ID || days.Since < s.duties.firstRecent {
		return false, nil
	}

	asCarer := *s
	asCarer.grant = s.granted(requestLeave, days)
	err := asCarer.NeedAll(user, days)
	if problem.IsCode(err, problem.CodeForbidden) {
		return false, nil
	}
	return err == nil, err
}

// KnowsOnlyFromClub reports whether a member of a group is out of the scope, although the caller heads that group. A
// list of the group's members must then omit all that a meeting does not show.
func (s *Scope) KnowsOnlyFromClub(group, user uint64) bool {
	if !s.capacities[homeroomTeacher] || !slices.Contains(s.groups, group) {
		return false
	}
	isOwn, err := s.recordsToday(group, user)
	return (!isOwn || err != nil) && !s.Sees(user)
}

// recordsToday reports whether a group records today's school day of a member, and so is more than her club.
func (s *Scope) recordsToday(group, user uint64) (bool, error) {
	clubDays, err := s.clubDays(group, user, s.duties.today.Only())
	return len(clubDays) == 0 && err == nil, err
}

// withoutClubDays returns the days of a member in a group for which the scope covers her through that group. The days
// must lie within p.
func (s *Scope) withoutClubDays(
	group, user uint64, days attendance.DaySet, p attendance.DayRange,
) (attendance.DaySet, error) {
	if len(days) == 0 || (s.reaches(caredFor) && slices.Contains(s.caring, group)) {
		return days, nil
	}

	clubDays, err := s.clubDays(group, user, p)
	if err != nil {
		return nil, err
	}
	for _, inClub := range clubDays {
		days = days.Without(inClub)
	}
	return days, nil
}

// clubDays returns the days in p on which a group is only a club for a member.
func (s *Scope) clubDays(group, user uint64, p attendance.DayRange) (attendance.DaySet, error) {
	isClass, err := s.isClass(group)
	if isClass || err != nil {
		return nil, err
	}

	// A list asks about the same days for each of its rows.
	register, isKept := s.root.registers[p]
	if !isKept {
		if register, err = s.tx.Register(p); err != nil {
			return nil, err
		}
		if s.root.registers == nil {
			s.root.registers = make(map[attendance.DayRange]*store.Register)
		}
		s.root.registers[p] = register
	}
	return register.ClubDays(user, group)
}
