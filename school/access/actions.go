package access

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file answers the question "may the caller do this, to this person, on these days?" from the table in
// permissions.go. A handler names its action and its days, as in [Scope.ToView], and receives a scope that covers the
// matching people. Most rules depend on the day: the front desk (the teacher on duty for the day) sees the whole
// school, but only for today.
//
// A night is a session that is open across midnight, and belongs to the day on which it starts. A group is a class or a
// department, such as a club. A stand-in is a substitute teacher. An audience is a set of categories of people, such as
// "all pupils", and a grant holds the audiences for one action.

// ToView returns the scope for reading the attendance codes, notes and corrections of some days. The handler must read
// no other days with it.
//
// On Monday at 09:00, the front desk gets everyone for Monday alone, and only its own groups for the whole week.
func (s *Scope) ToView(days attendance.DayRange) *Scope { return s.with(s.granted(view, days)) }

// ToSeeRecaps returns the scope for reading the recap of some days, which is the report with each person's totals. A
// stand-in gets a class only if she runs it as its acting homeroom teacher.
func (s *Scope) ToSeeRecaps(days attendance.DayRange) *Scope {
	return s.with(s.granted(seeRecaps, days))
}

// ToSeeNumbers returns the scope for showing pupils' school and national numbers (NIS and NISN), with which they sign
// in. It drops what ToView has added to s, so the front desk keeps only its own groups.
func (s *Scope) ToSeeNumbers(days attendance.DayRange) *Scope {
	numbers := *s
	numbers.grant = s.granted(seeNumbers, days)
	return &numbers
}

// SeesReasons reports whether the caller, who may see a user's attendance on some days, may also read why that user was
// away. The front desk duty grants that only for pupils. It returns false if the user cannot be read.
//
// On Monday, the front desk sees that a colleague is sick. She reads the diagnosis only if she is also the principal,
// or the head of that colleague's department.
func (s *Scope) SeesReasons(user uint64, days attendance.DayRange) bool {
	if !s.capacities[frontDesk] || s.sees(pupils, user) {
		return true
	}

	offDuty := *s
	offDuty.capacities[frontDesk] = false
	offDuty.grant = offDuty.granted(view, days)
	return offDuty.NeedSome(user, days) == nil
}

// ToOverseeStaff returns the scope for the timesheets and the requests of the staff.
func (s *Scope) ToOverseeStaff() *Scope { return s.with(s.granted(overseeStaff, attendance.Always())) }

// ToChange returns the scope for a change that affects only these days. It omits the permissions that depend on a
// person's running night; use ToChangeFor for those.
func (s *Scope) ToChange(days attendance.DayRange) *Scope {
	g := s.granted(change, days)
	return s.with(grant{always: g.always, covered: g.covered})
}

// ToChangeFor returns the scope for a change about some users on some days. The user 0 stands for the whole school.
// Unlike ToChange, it also grants the day of a night that is running for one of the users.
//
// On Tuesday at 00:30, the front desk corrects Monday for a pupil who has school from Monday 22:00 to 06:00. The same
// correction for a pupil of a day class is refused.
func (s *Scope) ToChangeFor(days attendance.DayRange, users ...uint64) (*Scope, error) {
	g, err := s.resolveNight(s.granted(change, days), users...)
	if err != nil {
		return nil, err
	}
	return s.with(g), nil
}

// EarliestDayOf returns the earliest day for which the caller may change a user's attendance, or 0 if there is no
// limit. It grants nothing: the change also needs [Scope.ToChangeFor].
//
// On 20 March, the result is normally 13 March. The setting WiderPermissions extends that. A teacher may then go back
// to 1 February for a pupil, unless she has that pupil only in a department. The principal then has no limit, except
// for changes about herself.
func (s *Scope) EarliestDayOf(user uint64) attendance.Day {
	isOther := user != s.Viewer.ID || s.capacities[administrator]
	isMember := func(group uint64) bool { return s.Belongs(group, store.Member, user) }
	isOnlyInDepartment := slices.ContainsFunc(s.groups, isMember) && !s.sees(ownClasses, user)
	return s.earliestDay(func(w audience) bool {
		// The user must be another person in the audience. A teacher's permission excludes the pupils whom she has only
		// in a department, but a permission for everyone includes them.
		return isOther && s.sees(w, user) && (w.hasAny(everyone) || !isOnlyInDepartment)
	})
}

// EarliestDayOfGroup returns the first day for which the caller may save the roll call of a group; 0 for no limit.
func (s *Scope) EarliestDayOfGroup(g attendance.Group) attendance.Day {
	return s.earliestDay(func(w audience) bool {
		return w.hasAny(everyone) || (w.hasAny(pupils) && g.Kind == attendance.Class)
	})
}

// earliestDay returns the earliest day that the caller may change. It tries two limits in turn: 0 (no limit), and the
// start of last month. For each, it passes isReached the people for whom the caller may go back that far. If isReached
// accepts neither, the result is the first of the RecentDays.
func (s *Scope) earliestDay(isReached func(audience) bool) attendance.Day {
	for _, first := range []attendance.Day{0, s.duties.lastMonth()} {
		if isReached(s.granted(reachBack, first.Onwards()).always) {
			return min(first, s.duties.firstRecent)
		}
	}
	return s.duties.firstRecent
}

// RecentDays returns today and the seven days before. If a restore from a backup has lost some days, the range begins
// that much earlier, so that they can be entered again. The caller must be a user.
func (s *Scope) RecentDays() attendance.DayRange {
	return attendance.DayRange{Since: s.duties.firstRecent, Until: s.duties.today + 1}
}

// MayTakeRoll reports whether the caller may save the roll call of a group on a day that has begun. It ignores what
// [Scope.ToView] has added to s. It is always false in a closed month, and for a deleted group.
func (s *Scope) MayTakeRoll(group uint64, day attendance.Day) (bool, error) {
	s.MarkChecked()
	g, err := s.Group(group)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil || day < s.EarliestDayOfGroup(g) {
		return false, err
	}
	closings, err := s.tx.Closings(group, day.Only())
	if err != nil || len(closings) > 0 {
		return false, err
	}

	// Test the group with a copy of the scope that has only the permission to change that day.
	mine := *s
	mine.grant = s.granted(change, day.Only())
	err = mine.NeedGroupDuring(group, day.Only())
	if problem.IsCode(err, problem.CodeForbidden) {
		return false, nil
	}
	return err == nil, err
}

// MayCloseMonth reports whether the caller may close a month. Closing makes the month's report final. Only an
// administrator may close it again, which stores a revision of that report.
func (s *Scope) MayCloseMonth() bool { return s.mayAlways(closeMonth) }

// MayNameStandIns reports whether the caller may name and remove stand-ins.
func (s *Scope) MayNameStandIns() bool { return s.mayAlways(nameStandIns) }

// mayAlways reports whether a permission allows an action for everyone on any day.
func (s *Scope) mayAlways(what action) bool {
	s.MarkChecked()
	return s.granted(what, attendance.Always()).always.hasAny(everyone)
}

// SetsHours reports whether the caller may set the hours of the whole school on some days.
func (s *Scope) SetsHours(days attendance.DayRange) (bool, error) {
	s.MarkChecked()
	g, err := s.resolveNight(s.granted(setHours, days), 0)
	if err != nil {
		return false, err
	}
	return g.always.hasAny(everyone), nil
}

// NeedNow returns a problem unless the caller may act on the running session of a user, as with a check-in.
func (s *Scope) NeedNow(user uint64) error {
	may, err := s.mayNow(checkIn, user)
	if may || err != nil {
		s.MarkChecked()
		return err
	}
	return s.Need(user)
}

// granted returns the people for whom the caller may perform an action on some days.
func (s *Scope) granted(what action, days attendance.DayRange) grant {
	return s.capacities.grant(what, days, s.duties)
}

// with returns a scope that also covers the people of g. It returns s itself if g adds nothing, or if s already covers
// everyone.
func (s *Scope) with(g grant) *Scope {
	sum := grant{
		always:  s.grant.always | g.always,
		inGroup: s.grant.inGroup | g.inGroup,
		atNight: s.grant.atNight | g.atNight,
		night:   cmp.Or(s.grant.night, g.night),
		covered: cmp.Or(g.covered, s.grant.covered),
	}
	if sum == s.grant || s.reaches(everyone) {
		return s
	}

	wide := *s
	wide.grant = sum
	return &wide
}

// mayNow reports whether a permission allows an action for a user today, or in the user's running night.
func (s *Scope) mayNow(what action, user uint64) (bool, error) {
	today := s.duties.today
	g := s.granted(what, today.Only())
	if s.covers(g, user) {
		return true, nil
	}
	may, err := s.includes(g.all(), user)
	if may || err != nil || len(s.duties.nights) == 0 {
		return may, err
	}

	// Yesterday's night may still be running, or tomorrow's may already have opened before midnight. A permission for
	// such a day counts only while the user is in that night.
	for _, night := range []attendance.Day{today - 1, today + 1} {
		g = s.granted(what, night.Only())
		may, err = s.includes(g.atNight, user)
		if err != nil {
			return may, err
		}
		if may || s.covers(g, user) {
			may, err = s.IsRunning(night, user)
		}
		if may || err != nil {
			return may, err
		}
	}
	return false, nil
}

// resolveNight decides the part of a grant that depends on a night, and returns a grant without that condition. The
// people of g.atNight move to always if g.night is the running session of one of the users, and are dropped otherwise.
func (s *Scope) resolveNight(g grant, users ...uint64) (grant, error) {
	resolved := grant{always: g.always, inGroup: g.inGroup, covered: g.covered}
	if !g.needsNight() {
		return resolved, nil
	}

	running, err := s.IsRunning(g.night, users...)
	if err != nil {
		return grant{}, err
	}
	if running {
		resolved.always |= g.atNight
	}
	return resolved, nil
}

// includes reports whether a user is in any category of the audience w. An unknown user is only in the category
// everyone.
func (s *Scope) includes(w audience, user uint64) (bool, error) {
	isMember := func(group uint64) bool { return s.Belongs(group, store.Member, user) }
	switch {
	case w.hasAny(everyone),
		w.hasAny(oneself) && user == s.Viewer.ID,
		w.hasAny(caredFor) && slices.ContainsFunc(s.caring, isMember),
		w.hasAny(actingClasses) && slices.ContainsFunc(s.duties.ActingClasses(), isMember),
		w.hasAny(deviceGroups) && s.tx.TakesPart(user, s.groups):
		return true, nil
	}

	// The remaining categories need reads of the state: first the caller's groups, and then the user.
	if w.hasAny(ownGroups | ownClasses) {
		for _, group := range s.groups {
			if !isMember(group) {
				continue
			}
			isOwn, err := s.isClass(group)
			if !isOwn && err == nil && w.hasAny(ownGroups) {
				isOwn, err = s.recordsToday(group, user)
			}
			if isOwn || err != nil {
				return isOwn, err
			}
		}
	}

	if !w.hasAny(pupils | activePeople) {
		return false, nil
	}
	u, err := s.tx.User(user)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return w.hasAny(pupils) && u.Role == attendance.Student || w.hasAny(activePeople) && u.Active, nil
}

// includesGroup reports whether a group is in any category of the audience w.
func (s *Scope) includesGroup(w audience, group uint64) (bool, error) {
	isOwn := slices.Contains(s.groups, group)
	switch {
	case w.hasAny(everyone),
		w.hasAny(ownGroups|deviceGroups) && isOwn,
		w.hasAny(actingClasses) && slices.Contains(s.duties.ActingClasses(), group):
		return true, nil
	case w.hasAny(pupils), w.hasAny(ownClasses) && isOwn:
		return s.isClass(group)
	}
	return false, nil
}

// isClass reports whether a group is a class, or was one when it was deleted.
func (s *Scope) isClass(group uint64) (bool, error) {
	if group != 0 && group == s.root.knownClass {
		return true, nil
	}
	g, err := s.AnyGroup(group)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil || g.Kind != attendance.Class {
		return false, err
	}
	s.root.knownClass = group
	return true, nil
}
