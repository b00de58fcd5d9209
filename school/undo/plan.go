package undo

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// Plan describes what undoing an act would do now. The plan of an undone act has only the passwords that stay.
type Plan struct {
	Act
	Changes []Change
	Closed  []recap.Selection // the closed months that the undo affects
	AtWork  []uint64          // the teachers who still count as present after the undo; see [Authors]

	needsClosing bool // one of them must be closed again first

	revived map[uint64]uint64 // by deleted note that returns: the UserID of its Change
	lost    []Change          // the part of Changes that no step reports; see lost.go
}

// Change is one thing that an undo reverts, or that stays.
type Change struct {
	What    What
	UserID  uint64 // 0 for a roll call or a group, and for a person whom the caller may not see
	GroupID uint64 // the group of a roll call, the group that is deleted, or the first to which a person returns
	Stays   bool   // it has changed since the act, so the undo leaves it
	Deletes bool   // the act has created this roll call, note or other fact, so the undo deletes it
}

// What is the subject of a [Change]. The values appear in the API.
type What string

// The subjects of changes.
const (
	Departure  What = "departure"  // whether and until when a person is at the school
	Class      What = "class"      // a pupil returns to a class
	Membership What = "membership" // any other change of a person's groups
	Account    What = "account"    // a person's name, role or numbers
	Password   What = "password"   // a password that an import has set; it always stays
	Badge      What = "badge"      // a linked card or PIN is free again
	Person     What = "person"     // a person whom the act created is removed
	Group      What = "group"      // a group that the act created is deleted
	RollCall   What = "roll_call"
	Mark       What = "mark" // what a roll call says about one person
	CheckIn    What = "check_in"
	Note       What = "note"
	Photo      What = "photo" // the photo of a deleted note; it always stays deleted
	Correction What = "correction"
	Duty       What = "duty"
	Guardian   What = "guardian"
	Totals     What = "earlier_totals"
)

// Whats has all subjects, in the order in which a page lists them.
var Whats = []What{
	Departure, Class, Membership, Account, Password, Badge, Person, Group, RollCall, Mark, CheckIn, Note, Photo,
	Correction, Duty, Guardian, Totals,
}

var whatOfFact = map[attendance.FactKind]What{
	attendance.RollCallFact: RollCall, attendance.ObservationFact: Mark, attendance.NoteFact: Note,
	attendance.CorrectionFact: Correction, attendance.DutyFact: Duty, attendance.GuardianFact: Guardian,
	attendance.EarlierTotalsFact: Totals,
}

// Read returns the plan for an act, or a problem unless the caller may undo that act.
func Read(s *access.Scope, ref Ref) (Plan, error) {
	act, err := Find(s, ref)
	if err != nil {
		return Plan{}, err
	}
	p, err := plan(s, act)
	if err != nil {
		return Plan{}, err
	}
	if p.lost, err = p.losses(unchecked.Tx(s)); err != nil {
		return Plan{}, err
	}
	p.Changes = append(p.Changes, p.lost...)
	if !act.IsUndone() {
		if _, p.AtWork, err = Authors(s, act); err != nil {
			return Plan{}, err
		}
	}
	p.needsClosing, err = p.hasOtherChanges(s)
	return p, err
}

// plan returns the changes and the closed months of an act that the caller may see.
func plan(s *access.Scope, act Act) (Plan, error) {
	reverts, err := unchecked.Tx(s).PlanUndo(act.Act)
	if err != nil {
		return Plan{}, err
	}
	return checkReverts(s, act, reverts)
}

// checkReverts returns the plan that consists of some reverts of an act, or a problem unless the caller may make them.
func checkReverts(s *access.Scope, act Act, reverts []store.Revert) (Plan, error) {
	p, closed := Plan{Act: act, revived: map[uint64]uint64{}}, newClosedMonths(s)
	since, _ := s.Params().Zone.Day(act.At)
	for _, x := range reverts {
		change, err := describe(s, x)
		if err != nil {
			return Plan{}, err
		}
		if act.Kind == attendance.CardLinkAct && x.Kind == store.AccountRevert {
			change.What, change.UserID = Badge, act.UserID
		}
		p.Changes = append(p.Changes, change)
		if x.Stays {
			continue
		}
		if change.What == Note && x.After.Fact.Content == nil {
			p.revived[x.Before.Fact.ID] = change.UserID
		}
		if err := checkRevert(s, act, x); err != nil {
			return Plan{}, err
		}
		if err := closed.addRevert(x, since); err != nil {
			return Plan{}, err
		}
	}

	p.Closed = closed.list()
	if len(p.Closed) > 0 && s.Viewer.Role != attendance.Admin {
		return Plan{}, errClosed
	}
	return p, nil
}

// describe returns a revert as the caller may see it.
func describe(s *access.Scope, x store.Revert) (Change, error) {
	what, err := whatOf(unchecked.Tx(s), x)
	if err != nil {
		return Change{}, err
	}
	c := Change{What: what, UserID: x.UserID, GroupID: x.GroupID, Stays: x.Stays}
	c.Deletes = x.Kind == store.FactRevert && !x.Stays && x.Before.Fact.Content == nil
	if c.UserID == 0 || s.Sees(c.UserID) {
		return c, nil
	}

	for _, days := range x.Days {
		days = s.Narrow(days)
		if err := s.ToView(days).NeedSome(c.UserID, days); !problem.IsCode(err, problem.CodeForbidden) {
			return c, err
		}
	}
	c.UserID = 0
	return c, nil
}

func whatOf(tx *store.ReadTx, x store.Revert) (What, error) {
	switch x.Kind {
	case store.FactRevert:
		return whatOfFact[contentOf(x).Kind()], nil
	case store.CheckInRevert:
		return CheckIn, nil
	case store.PersonRevert:
		return Person, nil
	case store.GroupRevert:
		return Group, nil
	case store.AccountRevert:
		if keepsAtSchool(x) {
			return Departure, nil
		}
		return Account, nil
	}

	if x.GroupID == 0 {
		return Membership, nil
	}
	g, err := tx.AnyGroup(x.GroupID)
	if err != nil {
		return "", err
	}
	isPupil := slices.ContainsFunc(x.Before.Memberships, func(m store.Membership) bool {
		return m.Group == g.ID && m.Part == store.Member
	})
	if isPupil && g.Kind == attendance.Class {
		return Class, nil
	}
	return Membership, nil
}

// keepsAtSchool reports whether the revert of an account gives its user days back, or cancels a last day.
func keepsAtSchool(x store.Revert) bool {
	before, after := x.Before, x.After
	hasLastDay := func(u attendance.User) bool { return !u.Active || u.PlannedLastDay() != 0 }
	return len(after.Inactive.Minus(before.Inactive)) > 0 || hasLastDay(after.User) && !hasLastDay(before.User)
}

// Reverted returns the number of changes that the undo reverts.
func (p Plan) Reverted() (n int) {
	for _, c := range p.Changes {
		if !c.Stays {
			n++
		}
	}
	return n
}

// Users returns the people whom the plan names, ascending.
func (p Plan) Users() (ids []uint64) {
	for _, c := range p.Changes {
		if c.UserID != 0 {
			ids = append(ids, c.UserID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// IsSmall reports whether a page may undo the act without showing the plan first: the act is about one person, all of
// it is reverted, and no reason is needed.
func (p Plan) IsSmall() bool {
	if p.Kind.IsOfRollCall() || p.Kind == attendance.ImportAct {
		return false
	}
	if p.Kind == attendance.CardLinkAct && len(p.Changes) > 2 { // The card has more than one scan.
		return false
	}
	return len(p.Users()) == 1 && p.Reverted() == len(p.Changes) && len(p.Closed) == 0
}
