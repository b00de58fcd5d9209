package access

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/store"
)

// These errors refuse access to a person or a group that the caller's permissions do not cover.
var (
	errDeviceScope = problem.Forbidden(problem.RuleDeviceScope,
		"A device acts for the members of its own groups only.")
	errTeacherScope = problem.Forbidden(problem.RuleOwnMembers,
		"Teachers see and act for the members of their own groups only.")
	errOwnScope   = problem.Forbidden(problem.RuleOwnAccount, "This account sees and acts for itself only.")
	errOtherGroup = problem.Forbidden(problem.RuleOwnGroups, "Teachers see their own groups only.")
)

// Scope is a consistent view of the state, together with the caller's permissions. It is valid only inside the function
// that receives it. A handler asks it whom the caller may see: for the teacher of 7A, Need accepts a pupil of 7A, and
// refuses a pupil of 7B with a problem, an error that can be shown to the caller.
//
// A scope reads the structure of the school freely; see [structure.Reader]. Personal data comes from methods that check
// the permissions, such as [Scope.User], and from the other packages of school.
//
// A new scope has the permissions that apply to everything a route offers. [Scope.ToView] and the other methods that
// are named after an action return a scope that also has the permissions for that action.
type Scope struct {
	structureView
	Viewer attendance.User // the caller; zero for a device, and the child for a guardian

	tx         *store.ReadTx
	caller     *Caller
	capacities capacities     // the caller's roles and duties, which select rows of the table in permissions.go
	duties     Duties         // a teacher's extra tasks at this time, such as front desk or substitute
	groups     []uint64       // the groups of which a teacher is in charge, or that a device's token names
	caring     []uint64       // those of a teacher's groups that CaringItem lists
	taught     []taughtPeriod // when the teacher was in charge of which group; nil until readOwnPeriods

	grant grant // the people whom the scope covers

	root    *Scope // the original scope, from which ToView and similar methods copy
	nameErr error  // the first error of NameInClass and NameInSchool; set only in root
	// knownClass is the group that isClass has last found to be a class; set only in root. A page asks about the same
	// class for each of its rows.
	knownClass uint64
	registers  map[attendance.DayRange]*store.Register // see clubDays; set only in root
}

// structureView is a name for an embedded field that other packages cannot select.
type structureView = unchecked.View

// scope reads the caller's permissions again, because the state may be newer than when the request was admitted.
func (c *Caller) scope(tx *store.ReadTx) (*Scope, error) {
	s := &Scope{structureView: unchecked.ViewOf(tx), tx: tx, caller: c}
	s.root = s
	var err error
	switch {
	case c.Device != nil:
		err = s.readDevice()
	case c.Child != 0:
		err = s.readChild()
	default:
		err = s.readUser()
	}
	if err != nil {
		return nil, err
	}

	// Compute the permissions that hold on all days.
	s.capacities = c.capacities(s.Viewer, s.groups, s.duties)
	s.grant = s.granted(ordinary, attendance.Always())
	if s.capacities[homeroomTeacher] {
		s.groups = tx.GroupsOf(s.Viewer.ID, store.Responsible)
		if err := s.readCaring(); err != nil {
			return nil, err
		}
	}

	// Some routes admit a teacher only through a duty: the day's front desk, or the principal. Verify that duty.
	if !c.needsDuty() {
		return s, nil
	}
	hasDuty := s.capacities[frontDesk] || (c.access.OrPrincipal && s.capacities[principal])
	if c.access.FrontDesk && !hasDuty {
		return nil, errNoDuty
	}
	if c.access.Principal && !s.capacities[widerPrincipal] {
		return nil, wrongRole(problem.RulePrincipalOnly)
	}
	s.MarkChecked()
	return s, nil
}

// readUser reads the caller and the caller's duties.
func (s *Scope) readUser() error {
	if err := s.caller.checkAPIToken(s.tx); err != nil {
		return err
	}
	u, err := s.tx.User(s.caller.User.ID)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return ErrNoSignIn
	case err != nil:
		return err
	case !u.Active:
		return ErrNoSignIn
	case u.Role != s.caller.User.Role:
		return wrongRole(problem.RuleRoleChanged)
	}

	s.Viewer = u
	s.duties, err = DutiesAt(s, u, s.Now())
	return err
}

// readDevice reads the groups of a device. A deleted group stays among them, and has no members.
func (s *Scope) readDevice() error {
	token, err := s.tx.Token(s.caller.Device.ID)
	if err := checkDevice(token, err); err != nil {
		return err
	}
	s.groups = token.Groups
	return nil
}

// Now returns the time of this node.
func (s *Scope) Now() attendance.Millis { return attendance.MillisOf(s.caller.cluster.Clock.Now()) }

// Today returns the local day of Now.
func (s *Scope) Today() attendance.Day {
	day, _ := s.Params().Zone.Day(s.Now())
	return day
}

// Everyone reports whether the caller sees everyone.
func (s *Scope) Everyone() bool { return s.Reach() == All }

// Reach returns whose data the caller may see.
func (s *Scope) Reach() Reach {
	s.MarkChecked()
	return s.reach()
}

// reach returns whose data the scope covers. Unlike [Scope.Reach], it does not count as a permission check.
func (s *Scope) reach() Reach {
	switch {
	case s.reaches(everyone):
		return All
	case s.reaches(ownGroups | caredFor | deviceGroups):
		return Group
	case s.reaches(oneself):
		return Own
	}
	return None
}

// reaches reports whether the scope covers any of the categories of people, such as pupils or ownGroups.
func (s *Scope) reaches(categories audience) bool { return s.grant.all().hasAny(categories) }

// AllPupils reports whether the caller sees all pupils and classes, with or without the staff.
func (s *Scope) AllPupils() bool { return s.Everyone() || s.reaches(pupils) }

// SeesOnlyPupilsOf reports whether the caller sees only the pupils of a group, without its staff. That applies to a
// counsellor, who sees all pupils, in a group that is not her own.
func (s *Scope) SeesOnlyPupilsOf(group uint64) bool {
	return s.reaches(pupils) && !s.Everyone() && !slices.Contains(s.groups, group)
}

// MarkChecked records that the use case has checked the caller's permissions, as [Caller.Cleared] requires. The methods
// that check a permission call it themselves.
func (s *Scope) MarkChecked() { s.caller.scoped.Store(true) }

// OwnGroups returns the ids of the groups that the caller's permissions come from, ascending. They include clubs, so
// each member still needs [Scope.Sees].
func (s *Scope) OwnGroups() []uint64 { return s.groups }

// reachedGroups returns OwnGroups, together with the classes that the scope covers because the caller is a stand-in (a
// substitute teacher).
func (s *Scope) reachedGroups() []uint64 {
	groups := attendance.Union(s.groups, s.duties.classesOn(s.grant.covered))
	if s.reaches(actingClasses) {
		return attendance.Union(groups, s.duties.ActingClasses())
	}
	return groups
}

// OwnPeople returns the caller and the members of their groups, ascending. It may include people whom the caller does
// not see, such as a club's members. ok is false if the caller sees others, too.
func (s *Scope) OwnPeople() (ids []uint64, ok bool) {
	if s.Everyone() || s.reaches(pupils|deviceGroups) {
		return nil, false
	}
	ids = []uint64{s.Viewer.ID}
	for _, g := range s.reachedGroups() {
		ids = attendance.Union(ids, s.PeopleOf(g, store.Member))
	}
	return ids, true
}

// VisibleGroups returns all groups that the caller may see, by id.
func (s *Scope) VisibleGroups() (all []attendance.Group, err error) {
	if s.Everyone() {
		return s.AllGroups()
	}
	if s.reaches(pupils) {
		all, err = s.AllGroups()
		if err != nil {
			return nil, err
		}
		return slices.DeleteFunc(all, func(g attendance.Group) bool { return s.NeedGroup(g.ID) != nil }), nil
	}
	for _, id := range s.reachedGroups() {
		g, err := s.Group(id)
		if errors.Is(err, store.ErrNotFound) {
			continue // a token keeps the ids of deleted groups
		}
		if err != nil {
			return nil, err
		}
		all = append(all, g)
	}
	return all, nil
}

// Sees reports whether the caller may see a person.
func (s *Scope) Sees(user uint64) bool {
	s.MarkChecked()
	return s.sees(s.grant.all(), user) || s.covers(s.grant, user)
}

// sees reports whether a user is in any category of the audience w. It returns false if the user cannot be read.
func (s *Scope) sees(w audience, user uint64) bool {
	included, err := s.includes(w, user)
	return included && err == nil
}

// Need returns a problem unless the caller may see a person.
func (s *Scope) Need(user uint64) error {
	switch {
	case s.Sees(user):
		return nil
	case s.caller.Device != nil:
		return errDeviceScope
	case s.reach() == Group:
		return s.refusePupil(user, errTeacherScope)
	}
	return errOwnScope
}

// NeedGroup returns a problem unless the caller may see a group.
func (s *Scope) NeedGroup(group uint64) error {
	s.MarkChecked()
	if slices.Contains(s.duties.classesOn(s.grant.covered), group) {
		return nil
	}
	sees, err := s.includesGroup(s.grant.all(), group)
	if sees || err != nil {
		return err
	}
	return s.refuseGroup(group)
}

// Visible returns, in ascending order, up to limit ids greater than after of the people whom the caller may see. It is
// only for callers who do not see everyone.
func (s *Scope) Visible(after uint64, limit int) []uint64 {
	s.MarkChecked()
	if s.reaches(pupils) {
		return s.scanVisible(after, limit)
	}
	var ids []uint64
	if s.Viewer.ID > after {
		ids = append(ids, s.Viewer.ID)
	}
	for _, g := range s.groups {
		ids = append(ids, s.visibleIn(g, after, limit)...)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return ids[:min(len(ids), limit)]
}

// visibleIn returns up to limit ids greater than after of the members of a group whom the caller may see.
func (s *Scope) visibleIn(group, after uint64, limit int) (ids []uint64) {
	for _, id := range s.PeopleOf(group, store.Member) {
		if id > after && len(ids) < limit && !s.KnowsOnlyFromClub(group, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// scanVisible returns up to limit ids of visible users by testing each one, which suits a caller who sees most.
func (s *Scope) scanVisible(after uint64, limit int) (ids []uint64) {
	// User ids are consecutive. id > after guards against an overflow.
	for id := after + 1; id > after && id < s.Meta().NextUser && len(ids) < limit; id++ {
		if s.Sees(id) && !s.tx.IsRemoved(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// IsInPerson reports whether the caller is a person, rather than an API client with that person's token.
func (s *Scope) IsInPerson() bool { return s.caller.User.ID != 0 && s.caller.APIToken == 0 }

// ThroughTunnel reports whether the caller's request has arrived from the internet, through a tunnel.
func (s *Scope) ThroughTunnel() bool { return s.caller.ThroughTunnel() }

// Hosting describes the provider that hosts the school. It is zero if the school has its own servers.
func (s *Scope) Hosting() hosting.Hosting { return s.caller.Hosting() }
