package store

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file plans the undo of an act. The preview and the state machine use the same plan. A change is reverted only if
// its value is still what the act left. Values are compared by content, so after a later act was undone, the earlier
// one can be undone, too. revertperson.go plans the changes of accounts and memberships, and
// revertsaves.go those of roll calls.

// RevertKind is what a [Revert] changes.
type RevertKind uint8

// The kinds of Revert, each with the fields of [Value] that it uses.
const (
	FactRevert       RevertKind = iota + 1 // Fact
	CheckInRevert                          // CheckIn: a check-in is withdrawn; Badge, if it is a scan
	AccountRevert                          // User and Inactive
	MembershipRevert                       // Memberships: those that differ, in the same order in both values
	PersonRevert                           // User: a person whom the act created is removed
	GroupRevert                            // Group: a group that the act created is deleted
)

// Revert is one change that an undo reverts, or that stays.
type Revert struct {
	Kind    RevertKind
	UserID  uint64            // 0 for a roll call or a group
	GroupID uint64            // the group of a roll call or a GroupRevert; the first group that a person returns to
	Days    attendance.DaySet // the days whose attendance or class lists the change affects; may have no end

	// Before is the value that the undo restores, and After is the present value. A field is zero for something that
	// does not exist.
	Before, After Value

	// Stays means that the undo leaves the value, because it has changed since or cannot be restored. If only a part of
	// an account or of the memberships stays, the plan has a second Revert for the rest.
	Stays bool

	// Parts contains what a PersonRevert reverts before the person is removed: the memberships and the guardians.
	Parts []Revert

	person *Person // the whole person afterwards; see RestoreDays
}

// Value is one side of a [Revert].
type Value struct {
	Fact        attendance.Fact
	CheckIn     attendance.Event
	Badge       attendance.Identifier // the unknown badge for which a withdrawn scan waits again
	User        attendance.User
	Inactive    attendance.DaySet
	Memberships []Membership
	Group       attendance.Group
}

// ReturnsScan reports whether x makes a scan the check-in of an unknown badge again.
func (x Revert) ReturnsScan() bool { return x.Before.Badge.Value != "" }

// IsRulingAbout reports whether reverting x is a decision about a user, which that user may not make.
func (x Revert) IsRulingAbout(user uint64) bool {
	if x.Stays || x.UserID != user {
		return false
	}
	isRuling := attendance.IsRuling(x.Before.Fact.Content) || attendance.IsRuling(x.After.Fact.Content)
	return isRuling || x.Kind == CheckInRevert || x.Kind == PersonRevert
}

// ChangesAdmin reports whether reverting x changes an administrator's account, which an API token may not do.
func (x Revert) ChangesAdmin() bool {
	return !x.Stays && (x.Before.User.Role == attendance.Admin || x.After.User.Role == attendance.Admin)
}

// UndoStep is the part of an act that one command reverts.
type UndoStep struct {
	Reverts []Revert
	IsLast  bool

	lastUser uint64 // see namedAct
}

// Reverted returns the number of changes that the step reverts.
func (s UndoStep) Reverted() (n uint64) {
	for _, x := range s.Reverts {
		if !x.Stays {
			n++
		}
	}
	return n
}

// checkIns returns the seqs of the check-ins that the step withdraws.
func (s UndoStep) checkIns() (seqs []uint64) {
	for _, x := range s.Reverts {
		if x.Kind == CheckInRevert && !x.Stays {
			seqs = append(seqs, x.After.CheckIn.Seq)
		}
	}
	return seqs
}

// PlanUndo returns what undoing an act would revert now, and what would stay. It omits the changes that are already
// reverted, so the plan of an undone act is empty.
func (r *ReadTx) PlanUndo(act Act) ([]Revert, error) {
	step, err := r.planStep(act, math.MaxInt)
	if err != nil {
		return nil, err
	}
	return step.Reverts, nil
}

// peoplePerStep bounds one step of an undo, because check-ins wait for the step.
const peoplePerStep = 50

// NextUndoStep returns the next part of [ReadTx.PlanUndo]. It reads only the rows of that part. An act without a name
// has one step, which is no longer than the commands that it reverts.
func (r *ReadTx) NextUndoStep(act Act) (UndoStep, error) {
	// The search for a new person's check-ins reads each day since the act, so the steps shrink with its age.
	months := int(max(0, r.meta.Clock-act.At) / (30 * attendance.DayMillis))
	return r.planStep(act, 1+peoplePerStep/(1+months))
}

// planner plans reverts. It writes nothing, and so remembers what the reverts before the current one will change.
type planner struct {
	*ReadTx
	act Act

	holders   map[string]uint64 // by the key of an identifier; 0 if it is released
	demoted   map[uint64]bool   // administrators who will no longer be one
	guardians map[uint64]int    // by pupil: how many guardians are restored
	ended     map[string]bool   // by keyMember: memberships that will have no day left

	waiting map[uint64][]attendance.Tap // see hasAttendance; nil until it is read
}

func (r *ReadTx) newPlanner(act Act) *planner {
	return &planner{
		ReadTx: r, act: act, holders: map[string]uint64{}, demoted: map[uint64]bool{}, guardians: map[uint64]int{},
		ended: map[string]bool{},
	}
}

// PlanUndoFor returns the part of [ReadTx.PlanUndo] that is about one user, and reads only that part. act must be a
// result of [ReadTx.LatestActAbout] for that user.
func (r *ReadTx) PlanUndoFor(act Act, user uint64) ([]Revert, error) {
	p := r.newPlanner(act)
	return p.planPerson(p.rowsBelow(user + 1))
}

// planStep plans the reverts of at most limit people of a named act, or all reverts of any other act.
func (r *ReadTx) planStep(act Act, limit int) (UndoStep, error) {
	if act.IsUndone() {
		return UndoStep{IsLast: true}, nil
	}
	p := r.newPlanner(act)
	if act.isNamed {
		return p.planPeople(limit)
	}
	reverts, err := p.planUnnamed()
	return UndoStep{Reverts: reverts, IsLast: true}, err
}

// planUnnamed plans all reverts of an act without a name.
func (p *planner) planUnnamed() ([]Revert, error) {
	switch p.act.Kind {
	case attendance.RollCallAct:
		return p.planRollCall()
	case attendance.SaveAct:
		return p.planSave()
	}
	events, err := p.EventsOf(p.act.ID)
	if err != nil {
		return nil, err
	}
	return p.planEvents(events)
}

// planPeople plans the next limit people of a named act. Its groups count as the last person.
func (p *planner) planPeople(limit int) (step UndoStep, _ error) {
	row, err := p.namedAct(p.act.ID)
	if err != nil {
		return UndoStep{}, err
	}
	step.lastUser = row.lastUser
	for range limit {
		user, seqs := p.rowsBelow(step.lastUser)
		reverts, err := p.planPerson(user, seqs)
		if err != nil {
			return UndoStep{}, err
		}
		step.Reverts = append(step.Reverts, reverts...)
		step.lastUser, step.IsLast = user, user == 0
		if step.IsLast {
			break
		}
	}
	return step, nil
}

// rowsBelow returns the act's next person after last, which is 0 at first, and the seqs of that person's rows. user is
// 0 after the last person.
func (p *planner) rowsBelow(last uint64) (user uint64, seqs []uint64) {
	for k := range p.rows(bucketActRows, keyActRow(p.act.ID, last-1, 0), idLen) {
		if len(seqs) > 0 && ^seqOf(k[idLen:]) != user {
			break
		}
		user, seqs = ^seqOf(k[idLen:]), append(seqs, seqOf(k[2*idLen:]))
	}
	return user, seqs
}

// hasRows reports whether the act has changed a user.
func (p *planner) hasRows(user uint64) bool {
	for range p.rows(bucketActRows, keyActRow(p.act.ID, user, 0), 2*idLen) {
		return true
	}
	return false
}

// planEvents plans the reverts of the facts, check-ins and new groups in the events, which must be ascending.
func (p *planner) planEvents(events []attendance.Event) (all []Revert, _ error) {
	changes, err := p.factChanges(events)
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		more, err := p.planFact(c)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}

	for _, e := range events {
		switch d := e.Detail.(type) {
		case attendance.Tap:
			if !p.WasShifted(e) {
				days := attendance.DaySet{d.Day.Only()}
				all = append(all, Revert{Kind: CheckInRevert, UserID: d.UserID, Days: days, After: Value{CheckIn: e}})
			}
		case attendance.GroupChange:
			more, err := p.planGroup(d.Group)
			if err != nil {
				return nil, err
			}
			all = append(all, more...)
		}
	}
	return all, nil
}

// factChange is a fact before and after an act. A side has no content if the fact did not exist.
type factChange struct {
	key           factKey
	before, after attendance.Fact
	isKnown       bool // before was found
}

// factChanges returns the net change of each fact in the events.
func (p *planner) factChanges(events []attendance.Event) (all []*factChange, _ error) {
	replaced, err := p.replacedFacts(events)
	if err != nil {
		return nil, err
	}
	byKey := make(map[factKey]*factChange)
	for _, e := range events {
		f, isFact := e.Detail.(attendance.Fact)
		if !isFact || isProofOfWork(e) {
			continue
		}
		before, isKnown := replaced[e.Seq]
		after := f
		if e.Type == attendance.FactDeleted {
			before, after = f, attendance.Fact{}
		}

		c := byKey[keyOf(f)]
		if c == nil {
			c = &factChange{key: keyOf(f), before: before, isKnown: isKnown || e.Type != attendance.FactUpdated}
			byKey[c.key], all = c, append(all, c)
		} else if isKnown && !isSameContent(before, c.after) {
			c.before = before // Another change came between two saves. Only the later save is reverted.
		}
		c.after = after
	}
	return all, nil
}

// isSameContent reports whether two versions of a fact say the same, or are both missing.
func isSameContent(a, b attendance.Fact) bool {
	if a.Content == nil || b.Content == nil {
		return a.Content == nil && b.Content == nil
	}
	// The undo of an earlier save may have changed the lists of a roll call's version.
	if a.Kind() == attendance.RollCallFact && a.Seq == b.Seq {
		return true
	}
	if n, isNote := a.Content.(attendance.Note); isNote {
		other, _ := b.Content.(attendance.Note)
		return n.Entered() == other.Entered()
	}
	return bytes.Equal(attendance.Fact{Content: a.Content}.Encode(), attendance.Fact{Content: b.Content}.Encode())
}

// planFact returns the revert of a fact, or nothing if the fact is as it was before the act.
func (p *planner) planFact(c *factChange) ([]Revert, error) {
	now, err := p.Fact(c.key.kind, c.key.id)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	if c.isKnown && (isSameContent(c.before, now) || isSameContent(c.before, c.after)) {
		return nil, nil
	}

	x := Revert{Kind: FactRevert, Before: Value{Fact: c.before}, After: Value{Fact: now}}
	for _, f := range []attendance.Fact{c.before, c.after, now} {
		if f.Content == nil {
			continue
		}
		x.UserID = f.Subject()
		if call, isRollCall := f.Content.(attendance.RollCall); isRollCall {
			x.GroupID = call.GroupID
		}
		if f.Kind().ChangesCodes() || x.GroupID != 0 {
			x.Days = x.Days.With(f.Days())
		}
	}
	x.Stays = !c.isKnown || !isSameContent(c.after, now)
	if !x.Stays && c.before.Content != nil {
		isPossible, err := p.canRestore(c.before, now)
		if err != nil {
			return nil, err
		}
		x.Stays = !isPossible
	}
	return []Revert{x}, nil
}

// canRestore reports whether the rules for new facts still permit the version f in place of now.
func (p *planner) canRestore(f, now attendance.Fact) (bool, error) {
	if f.Subject() == 0 { // A deleted roll call stays deleted, because its session may have another by now.
		return false, nil
	}
	u, err := p.User(f.Subject())
	if err != nil || u.Erased {
		return false, err
	}
	for _, id := range f.NamedGroups() {
		if p.value(bucketGroups, keySeq(id)) == nil {
			return false, nil
		}
	}

	switch f.Kind() {
	case attendance.DutyFact:
		return u.Role != attendance.Student, nil
	case attendance.GuardianFact:
		if now.Content == nil {
			p.guardians[u.ID]++
			return p.CountGuardians(u.ID)+p.guardians[u.ID] <= attendance.MaxGuardians, nil
		}
	case attendance.EarlierTotalsFact:
		others, err := p.EarlierTotals(u.ID, f.Days())
		if err != nil {
			return false, err
		}
		return !slices.ContainsFunc(others, func(other attendance.Fact) bool { return other.ID != f.ID }), nil
	}
	return true, nil
}

// planGroup returns the deletion of a group that the act created. The group stays if it was renamed, has a closed
// month, or keeps a member or a teacher.
func (p *planner) planGroup(created attendance.Group) ([]Revert, error) {
	g, err := p.Group(created.ID)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	people, errPeople := p.MembershipsIn(g.ID)
	closings, errClosings := p.Closings(g.ID, attendance.Always())
	if err := cmp.Or(err, errPeople, errClosings); err != nil {
		return nil, err
	}

	remains := func(m Membership) bool { return !p.ended[string(keyMember(m.Group, m.Part, m.User))] }
	stays := g.Name != created.Name || g.Kind != created.Kind || len(closings) > 0 ||
		slices.ContainsFunc(people, remains)
	return []Revert{{Kind: GroupRevert, GroupID: g.ID, After: Value{Group: g}, Stays: stays}}, nil
}
