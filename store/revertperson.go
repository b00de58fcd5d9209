package store

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file plans the undo of what a named act did to one person. It reverts the act's commands one by one, the last
// first. Fields of the account are reverted separately. Days are reverted up to the first day that has changed since.
// For example, a pupil is taken out of school by mistake on Monday, and readmitted a week later. The undo gives her the
// week back. revertgroups.go does the same for memberships.

// personPlan is a person during the planning.
type personPlan struct {
	Person // as reverted so far

	keepsAccount     bool // a part of the account has changed since
	keepsMemberships bool
}

// planPerson plans the reverts of a user's rows in the act. The user 0 has the rows of the groups.
func (p *planner) planPerson(user uint64, seqs []uint64) ([]Revert, error) {
	var changes []personChange
	var events []attendance.Event
	for _, seq := range seqs {
		if seq < p.meta.FirstSeq { // The retention has stopped just before the act's first decision.
			continue
		}
		if v := p.value(bucketReplaced, keyReplaced(user, seq, replacedPerson)); v != nil {
			c, err := decodePersonChange(v)
			if err != nil {
				return nil, err
			}
			changes = append(changes, c)
		}
		e, err := p.Event(seq)
		if err != nil {
			return nil, err
		}
		if e.DataSubject() == user && (isRevertible(e) || e.Type == attendance.GroupCreated) {
			events = append(events, e)
		}
	}

	now, err := p.Person(user)
	if err != nil {
		return nil, err
	}
	if now.User.Erased { // Her rows were deleted with her personal data.
		return []Revert{keptAccount(now)}, nil
	}
	others, err := p.planEvents(events)
	if err != nil || len(changes) == 0 {
		return others, err
	}
	if changes[0].before.User.ID == 0 {
		return p.planNewPerson(now, changes, others)
	}
	if now.User.Removed && !changes[len(changes)-1].after.User.Removed {
		return append(others, keptAccount(now)), nil
	}

	revert := p.revertChanges
	if p.act.Kind == attendance.DepartureAct && p.meta.Level >= attendance.ResumptionLevel {
		revert = p.revertDeparture
	}
	plan, err := revert(now, changes)
	if err != nil {
		return nil, err
	}
	if err := p.keepAttended(now, &plan); err != nil {
		return nil, err
	}
	if err := p.keepValid(now, &plan); err != nil {
		return nil, err
	}
	if p.act.Kind == attendance.CardLinkAct {
		scans, ok, err := p.planScans(changes[0], plan.User)
		if err != nil {
			return nil, err
		}
		if !ok {
			return []Revert{keptAccount(now)}, nil
		}
		others = append(others, scans...)
	}
	all := slices.Concat(plan.accountReverts(changes[0].before, now), plan.membershipReverts(changes[0].before, now))
	for i, x := range all {
		if !p.IsArchived(x.GroupID) && p.value(bucketGroups, keySeq(x.GroupID)) == nil {
			all[i].GroupID = 0 // The membership stays, because its group is gone.
		}
	}
	isReverted := func(x Revert) bool { return !x.Stays }
	if days := differingLists(plan.lists, now.lists); len(days) > 0 && !slices.ContainsFunc(all, isReverted) {
		// The act has changed only the groups that a day counts for, as by a move there and back.
		all = append(all, Revert{Kind: MembershipRevert, UserID: user, Days: days, person: &plan.Person})
	}
	p.note(now, plan.Person)
	return append(all, others...), nil
}

// keptAccount returns the Revert for an account that stays as it is, as after an erasure or a removal.
func keptAccount(now Person) Revert {
	return Revert{Kind: AccountRevert, UserID: now.User.ID, After: Value{User: now.User}, Stays: true}
}

// revertChanges returns the person now without the changes.
func (p *planner) revertChanges(now Person, changes []personChange) (personPlan, error) {
	plan := personPlan{Person: now}
	plan.Memberships, plan.lists = slices.Clone(now.Memberships), slices.Clone(now.lists)
	for _, c := range slices.Backward(changes) {
		plan.revertFields(c.before.User, c.after.User)
		statusUntil := plan.revertStatus(c)
		groupsUntil, err := p.revertMemberships(&plan, c)
		if err != nil {
			return personPlan{}, err
		}
		plan.revertLists(c, min(statusUntil, groupsUntil))

		hasEquipment := plan.User.HasBadge() || p.PasswordHash(now.User.ID) != ""
		if plan.equipped == c.after.equipped && !hasEquipment {
			plan.equipped = c.before.equipped
		}
	}
	return plan, nil
}

// revertField sets a field back to before if it still has the value after. It reports whether a later value stays.
func revertField[T comparable](field *T, before, after T) (stays bool) {
	if *field == after {
		*field = before
	}
	return before != after && *field != before
}

// revertFields reverts the name, the role, the identifiers and the like. Passwords and sessions are never restored.
func (x *personPlan) revertFields(before, after attendance.User) {
	u := &x.User
	stays := []bool{
		revertField(&u.Name, before.Name, after.Name), revertField(&u.Nickname, before.Nickname, after.Nickname),
		revertField(&u.Sex, before.Sex, after.Sex), revertField(&u.Role, before.Role, after.Role),
		revertField(&u.NonTeaching, before.NonTeaching, after.NonTeaching),
	}
	for _, kind := range storedIdentifiers() {
		value := u.Identifier(kind)
		stays = append(stays, revertField(&value, before.Identifier(kind), after.Identifier(kind)))
		u.SetIdentifier(attendance.Identifier{Kind: kind, Value: value})
	}
	x.keepsAccount = x.keepsAccount || slices.Contains(stays, true)
}

// storedIdentifiers returns all kinds of identifier that a user can have.
func storedIdentifiers() []attendance.IdentifierKind {
	return append(attendance.IdentifierKinds(), attendance.PrintedCard)
}

// status contains the fields that determine on which days an account is active.
type status struct {
	isOff                bool // deactivated by hand
	isRemoved            bool
	lastDay, heldLastDay attendance.Day
}

func statusOf(u attendance.User) status {
	return status{!u.Active && u.LastDay == 0, u.Removed, u.LastDay, u.HeldLastDay}
}

// withStatus returns u with the status s on a day.
func withStatus(u attendance.User, s status, today attendance.Day) attendance.User {
	u.Active, u.Removed = !s.isOff, s.isRemoved
	u.LastDay, u.HeldLastDay = s.lastDay, s.heldLastDay
	u.Active = u.IsActiveOn(today)
	return u
}

// revertStatus reverts the activation or the end of an account. It returns the first day that stays, or Forever.
func (x *personPlan) revertStatus(c personChange) attendance.Day {
	before, after := statusOf(c.before.User), statusOf(c.after.User)
	if before == after && slices.Equal(c.before.Inactive, c.after.Inactive) {
		return attendance.Forever
	}

	since := c.before.Inactive.FirstDifference(c.after.Inactive, 0)
	until := x.Inactive.FirstDifference(c.after.Inactive, since)
	if until == attendance.Forever {
		if statusOf(x.User) != after {
			x.keepsAccount = true
			return since
		}
		x.User = withStatus(x.User, before, 0) // keepValid applies today's date.
	}
	x.Inactive = x.Inactive.Replace(attendance.DayRange{Since: since, Until: until}, c.before.Inactive)
	isRestored := x.Inactive.FirstDifference(c.before.Inactive, since) == attendance.Forever
	x.keepsAccount = x.keepsAccount || statusOf(x.User) != before || !isRestored
	return until
}

// keepValid takes back the parts of a plan that would break a rule of accounts now.
func (p *planner) keepValid(now Person, x *personPlan) error {
	x.User = withStatus(x.User, statusOf(x.User), p.DayAt(p.now))
	wanted := x.User
	for _, kind := range storedIdentifiers() {
		id := attendance.Identifier{Kind: kind, Value: x.User.Identifier(kind)}
		if p.isTaken(id, x.User.ID) {
			id.Value = now.User.Identifier(kind)
		}
		if p.isTaken(id, x.User.ID) { // She was removed, which has released her identifiers.
			id.Value = ""
		}
		x.User.SetIdentifier(id)
	}
	if slices.ContainsFunc(x.Memberships, p.willTeach) && x.User.Role == attendance.Student {
		x.User.Role = now.User.Role
	}
	x.User.NonTeaching = x.User.NonTeaching && x.User.Role == attendance.Teacher

	isLast, err := p.losesLastAdmin(now.User, x.User, p.demoted)
	if err != nil {
		return err
	}
	if isLast {
		x.User, x.Inactive = now.User, now.Inactive
	}
	x.keepsAccount = x.keepsAccount || x.User != wanted
	return nil
}

// willTeach reports whether m makes its user a teacher today or later.
func (p *planner) willTeach(m Membership) bool {
	return m.Part == Responsible && m.Days.Overlaps(p.DayAt(p.now).Onwards()) && !p.IsArchived(m.Group)
}

// isTaken reports whether a user other than the given one will have an identifier.
func (p *planner) isTaken(id attendance.Identifier, user uint64) bool {
	if id.Value == "" {
		return false
	}
	holder, isPlanned := p.holders[id.Key()]
	if v := p.value(bucketIdentifiers, []byte(id.Key())); v != nil && !isPlanned {
		holder = seqOf(v)
	}
	return holder != 0 && holder != user
}

// note remembers what turning the person now into planned changes for the reverts that follow.
func (p *planner) note(now, planned Person) {
	for _, id := range now.User.Indexed() {
		p.holders[id.Key()] = 0
	}
	for _, id := range planned.User.Indexed() {
		p.holders[id.Key()] = planned.User.ID
	}
	if isLastingAdmin(now.User) && !isLastingAdmin(planned.User) {
		p.demoted[now.User.ID] = true
	}
	for _, m := range now.Memberships {
		if len(planned.daysIn(m.Group, m.Part)) == 0 {
			p.ended[string(keyMember(m.Group, m.Part, m.User))] = true
		}
	}
}

// accountReverts returns the reverts of the account. first is the person before the act.
func (x *personPlan) accountReverts(first, now Person) (all []Revert) {
	revert := Revert{Kind: AccountRevert, UserID: now.User.ID, After: Value{User: now.User, Inactive: now.Inactive}}
	if x.User != now.User || !slices.Equal(x.Inactive, now.Inactive) {
		reverted := revert
		reverted.Before, reverted.person = Value{User: x.User, Inactive: x.Inactive}, &x.Person
		reverted.Days = x.Inactive.Differences(now.Inactive)
		all = append(all, reverted)
	}
	if x.keepsAccount {
		revert.Before, revert.Stays = Value{User: first.User, Inactive: first.Inactive}, true
		all = append(all, revert)
	}
	return all
}

// planNewPerson plans the removal of a person whom the first of the changes created. others contains the reverts of her
// facts. She stays, with her groups and guardians, if she or they have changed since, or she has any attendance.
func (p *planner) planNewPerson(now Person, changes []personChange, others []Revert) ([]Revert, error) {
	if now.User.Removed {
		return others, nil
	}
	plan, err := p.revertChanges(now, changes[1:])
	if err != nil {
		return nil, err
	}
	hasAttendance, errAttendance := p.hasAttendance(now.User.ID, attendance.DaySet{attendance.Always()})
	isLast, err := p.losesLastAdmin(now.User, attendance.User{ID: now.User.ID}, p.demoted)
	if err := cmp.Or(errAttendance, err); err != nil {
		return nil, err
	}

	x := Revert{Kind: PersonRevert, UserID: now.User.ID, After: Value{User: now.User, Memberships: now.Memberships}}
	hasDays := func(m Membership) bool { return len(m.Days) > 0 }
	isChanged := !isSameAccount(plan.User, changes[0].after.User) || slices.ContainsFunc(plan.Memberships, hasDays)
	hasChangedFacts := slices.ContainsFunc(others, func(other Revert) bool { return other.Stays })
	x.Stays = hasAttendance || isLast || isChanged || hasChangedFacts
	if x.Stays {
		return []Revert{x}, nil
	}

	plan.keepsMemberships = false
	x.Parts = append(plan.membershipReverts(Person{}, now), others...)
	for _, part := range x.Parts {
		x.Days = x.Days.Plus(part.Days)
	}
	p.note(now, Person{})
	return []Revert{x}, nil
}

// isSameAccount reports whether two versions of a user differ only in what printing cards and passwords changes.
func isSameAccount(a, b attendance.User) bool {
	isSameStatus := statusOf(a) == statusOf(b)
	a.PrintedCard, a.Active = b.PrintedCard, b.Active
	a.SignInEpoch, a.UpdatedAt = b.SignInEpoch, b.UpdatedAt
	return isSameStatus && a == b
}

// RestoreDays stores the rows that go with the revert of an account or of memberships: the inactive days, the list
// changes, and since when the person is equipped. Call it after the account is stored.
func (t *Tx) RestoreDays(x Revert) error {
	p := x.person
	inactive := p.Inactive
	if p.User.LastDay != 0 { // InactiveDays derives these days.
		inactive = inactive.Without((p.User.LastDay + 1).Onwards())
	}
	err := errors.Join(t.PutInactiveDays(x.UserID, inactive), t.replaceListChanges(x.UserID, p.lists))
	if p.equipped == attendance.MaxMillis {
		err = errors.Join(err, t.delete(bucketEquipped, keySeq(x.UserID)))
	}
	return err
}
