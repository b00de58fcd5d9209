package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A save is one version of a roll call, with the marks, notes and corrections that came with it. This file plans the
// undo of one save, and finds what is left for the undo of all saves.
//
// A save stores only how each member differs from the saves before it. Its changes of a member therefore stay in force
// as long as a later save builds on them, and are reverted together with that save. For example, three saves mark Ani
// present, absent and late. Undoing the second leaves her late. Undoing the third then makes her present.

// save is a version of a roll call.
type save struct {
	attendance.Event
	replaced attendance.RollCall // zero for the first save
	undoneBy uint64              // seq of the decision that has undone this save alone; 0 for none

	// These fields are set by addChanges.
	changes   []attendance.Event // the parts of its command that are about members
	approvals []attendance.Event // see [attendance.ApprovalKey]
}

func (s save) fact() attendance.Fact {
	f, _ := s.Detail.(attendance.Fact)
	return f
}

func (s save) call() attendance.RollCall {
	call, _ := s.fact().Content.(attendance.RollCall)
	return call
}

// people returns the members for whom the save has answered, ascending. An edit answers only for those whom it changes.
// A form that opened blank, or that changes nothing, also answers for all whom it finds present: it stores no second
// mark for them, and relies on that of an earlier save.
func (s save) people() (users []uint64) {
	wasBlank := false
	for _, e := range slices.Concat(s.changes, s.approvals) {
		users = append(users, e.DataSubject())
		f, _ := e.Detail.(attendance.Fact)
		o, _ := f.Content.(attendance.Observation)
		wasBlank = wasBlank || e.Type == attendance.FactCreated && o.Yields.IsBlind()
	}
	if wasBlank || len(users) == 0 {
		users = append(users, attendance.Minus(s.call().Present, s.call().Unmentioned)...)
	}
	return attendance.Union(users, nil)
}

// savesOf returns the saves of the roll call that has the version in the event seq, oldest first. They include an
// undone save only if a later one is not undone. The error is ErrNotFound if the roll call is gone, or if its first
// save cannot be found.
func (r *ReadTx) savesOf(seq uint64) (all []save, _ error) {
	version, err := r.Event(seq)
	if err != nil {
		return nil, err
	}
	f, err := r.Fact(attendance.RollCallFact, save{Event: version}.fact().ID)
	if err != nil {
		return nil, err
	}
	for f.Content != nil {
		var s save
		if s.Event, err = r.Event(f.Seq); err != nil {
			return nil, err
		}
		earlier, errEarlier := r.replacedFacts([]attendance.Event{s.Event})
		s.undoneBy, err = r.SaveUndoneBy(s.Seq)
		if err := cmp.Or(errEarlier, err); err != nil {
			return nil, err
		}

		f = earlier[s.Seq]
		s.replaced, _ = f.Content.(attendance.RollCall)
		all = slices.Insert(all, 0, s)
	}
	if all[0].Type != attendance.FactCreated {
		return nil, fmt.Errorf("save before event %d: %w", all[0].Seq, ErrNotFound)
	}
	return all, nil
}

// SaveUndoneBy returns the seq of the decision that has undone the save in the event seq alone, or 0.
func (r *ReadTx) SaveUndoneBy(seq uint64) (uint64, error) {
	row, _, err := r.undoneRowOf(seq)
	if err != nil || row.kind != attendance.SaveAct {
		return 0, err
	}
	return row.by, nil
}

// saveOf narrows the act of a roll call to the save that has stored the event seq. The error is ErrNotFound if a time
// correction has derived the roll call again since.
func (r *ReadTx) saveOf(whole Act, seq uint64) (Act, error) {
	decision, err := r.decisionAfter(seq)
	if err != nil {
		return Act{}, err
	}
	i := slices.Index(whole.decisions, decision.Seq)
	if i < 0 || slices.ContainsFunc(whole.decisions[i:], r.isDerived) {
		return Act{}, fmt.Errorf("save of event %d: %w", seq, ErrNotFound)
	}

	act, err := r.newAct(decision.Seq, attendance.SaveAct)
	act.decisions = []uint64{decision.Seq}
	return act, err
}

// EventsOfSaves returns the events of the saves that form an act, or none if the act is undone. A version that a time
// correction has derived stands for the saves that it was derived from.
func (r *ReadTx) EventsOfSaves(act Act) (all []attendance.Event, _ error) {
	seqs := act.decisions
	for _, seq := range act.decisions {
		origins, err := r.Saves(seq)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		seqs = attendance.Union(seqs, origins)
	}

	for _, seq := range seqs {
		if seq < r.meta.FirstSeq || r.isDerived(seq) {
			continue
		}
		events, err := r.EventsOf(seq)
		if err != nil {
			return nil, err
		}
		all = append(all, events...)
	}
	return all, nil
}

// addChanges reads what each save has changed.
func (r *ReadTx) addChanges(saves []save) error {
	var members []uint64
	for _, s := range saves {
		members = attendance.Union(members, attendance.Union(s.call().Missing, s.call().Present))
	}
	approved, err := r.approvedReports(members, saves[0].call().Day)
	if err != nil {
		return err
	}

	for i, s := range saves {
		events, err := r.EventsOf(s.Seq)
		if err != nil {
			return err
		}
		saves[i].changes = slices.DeleteFunc(events[:len(events)-1], isProofOfWork)
		saves[i].approvals = slices.DeleteFunc(slices.Clone(approved), func(e attendance.Event) bool {
			note, _ := e.Detail.(attendance.Fact)
			return e.Principal != s.Principal || e.Key != attendance.ApprovalKey(s.Key, note.ID)
		})
	}
	return nil
}

// isProofOfWork reports whether e is the observation about the teacher who saved a form. An undo keeps it: she was at
// work, and her later forms rely on it.
func isProofOfWork(e attendance.Event) bool {
	f, _ := e.Detail.(attendance.Fact)
	o, isMark := f.Content.(attendance.Observation)
	return isMark && o.IsOwn()
}

// approvedReports returns the events that have stored an approved version of a guardian's report about one of the users
// on a day. It omits those that were undone.
func (r *ReadTx) approvedReports(users []uint64, day attendance.Day) (all []attendance.Event, _ error) {
	for _, user := range users {
		versions, errFacts := r.FactsAbout(user, day.Only())
		ended, err := r.EndedEntries(user, day.Only())
		if err := cmp.Or(errFacts, err); err != nil {
			return nil, err
		}
		for _, x := range ended {
			f, _ := x.Entry.Detail.(attendance.Fact)
			versions = append(versions, f)
		}

		for _, f := range versions {
			n, _ := f.Content.(attendance.Note)
			if !n.ByGuardian || n.State != attendance.Approved || r.IsUndone(f.Seq) {
				continue
			}
			e, err := r.Event(f.Seq)
			if errors.Is(err, ErrNotFound) {
				continue
			}
			if err != nil {
				return nil, err
			}
			all = append(all, e)
		}
	}
	return all, nil
}

// inForce contains, for each member, the seqs of the saves whose changes of that member are not reverted, newest first.
type inForce map[uint64][]uint64

func findInForce(saves []save) inForce {
	all := make(inForce)
	for i, s := range slices.Backward(saves) {
		for _, user := range s.people() {
			buildsOn := func(later save) bool {
				isInForce := later.Seq < s.undoneBy && slices.Contains(all[user], later.Seq)
				return isInForce && !later.disputes(s, user) && !later.confirms(user)
			}
			if s.undoneBy == 0 || slices.ContainsFunc(saves[i+1:], buildsOn) {
				all[user] = append(all[user], s.Seq)
			}
		}
	}
	all.dropConfirmations(saves)
	return all
}

// dropConfirmations removes the marks that only confirm an absence that is no longer in force.
func (x inForce) dropConfirmations(saves []save) {
	for i, s := range saves {
		for _, user := range s.replaced.Missing {
			if !s.confirms(user) {
				continue
			}
			for _, earlier := range slices.Backward(saves[:i]) {
				wasUndone := earlier.undoneBy != 0 && earlier.undoneBy < s.Seq
				if wasUndone || !slices.Contains(earlier.people(), user) {
					continue
				}
				if !slices.Contains(x[user], earlier.Seq) {
					x[user] = slices.DeleteFunc(x[user], func(seq uint64) bool { return seq == s.Seq })
				}
				break
			}
		}
	}
}

// confirms reports whether s has only repeated a user's absence, from a row that the teacher left untouched. For
// example, Ani is marked absent at 07:30. A save for Budi at 08:30, when she is overdue, marks her absent again.
func (s save) confirms(user uint64) bool {
	mark, isAdded := s.addedMark(user)
	isRepeated := isAdded && !mark.IsTick() && mark.Yields == attendance.YieldsToAll
	return isRepeated && slices.Contains(s.replaced.Missing, user)
}

// disputes reports whether s has put the opposite mark about a user beside that of an earlier save, instead of
// replacing it. See [attendance.Dispute].
func (s save) disputes(earlier save, user uint64) bool {
	mark, isAdded := s.addedMark(user)
	other, hasOther := earlier.addedMark(user)
	return isAdded && hasOther && mark.Yields.IsBlind() && mark.IsTick() != other.IsTick()
}

// addedMark returns the mark that the save has added about a user. It reports false if there is none, or if the save
// has also deleted one.
func (s save) addedMark(user uint64) (mark attendance.Observation, isAdded bool) {
	for _, e := range s.changes {
		f, _ := e.Detail.(attendance.Fact)
		o, isMark := f.Content.(attendance.Observation)
		if !isMark || o.UserID != user {
			continue
		}
		if e.Type != attendance.FactCreated {
			return attendance.Observation{}, false
		}
		mark, isAdded = o, true
	}
	return mark, isAdded
}

// has reports whether e, a change that came with the save s, is in force.
func (x inForce) has(s save, e attendance.Event) bool {
	return slices.Contains(x[e.DataSubject()], s.Seq)
}

// planRollCall plans the undo of all saves of a roll call. The reports that they have approved stay approved.
func (p *planner) planRollCall() ([]Revert, error) {
	saves, err := p.savesOf(p.act.ID)
	if err != nil {
		return nil, err
	}
	if err := p.addChanges(saves); err != nil {
		return nil, err
	}

	var events []attendance.Event
	now := findInForce(saves)
	for _, s := range saves {
		for _, e := range s.changes {
			if now.has(s, e) {
				events = append(events, e)
			}
		}
		events = append(events, s.Event)
	}
	return p.planEvents(events)
}

// planSave plans the undo of one save of a roll call.
func (p *planner) planSave() ([]Revert, error) {
	saves, err := p.savesOf(p.act.ID)
	if err != nil {
		return nil, err
	}
	if err := p.addChanges(saves); err != nil {
		return nil, err
	}
	now := findInForce(saves)
	undone := &saves[slices.IndexFunc(saves, func(s save) bool { return s.Seq == p.act.ID })]
	undone.undoneBy = math.MaxUint64
	afterwards := findInForce(saves)

	// Revert the changes that go out of force, and name each member whose changes stay.
	var events []attendance.Event
	stays := make(map[uint64]Revert)
	for _, s := range saves {
		for _, e := range slices.Concat(s.changes, s.approvals) {
			if now.has(s, e) && !afterwards.has(s, e) {
				events = append(events, e)
			} else if f, _ := e.Detail.(attendance.Fact); s.Seq == undone.Seq {
				stays[f.Subject()] = Revert{
					Kind: FactRevert, UserID: f.Subject(), Days: attendance.DaySet{f.Days()}, After: Value{Fact: f},
					Stays: true,
				}
			}
		}
	}
	slices.SortFunc(events, func(a, b attendance.Event) int { return cmp.Compare(a.Seq, b.Seq) })
	reverts, err := p.planEvents(events)
	if err != nil {
		return nil, err
	}
	for _, user := range slices.Sorted(maps.Keys(stays)) {
		reverts = append(reverts, stays[user])
	}

	stored, err := p.Fact(attendance.RollCallFact, undone.fact().ID)
	if err != nil {
		return nil, err
	}
	rest := remainingVersion(saves, afterwards)
	if rest.Content != nil && bytes.Equal(rest.Encode(), stored.Encode()) {
		return reverts, nil
	}
	return append(reverts, Revert{
		Kind: FactRevert, GroupID: undone.call().GroupID, Days: attendance.DaySet{stored.Days()},
		Before: Value{Fact: rest}, After: Value{Fact: stored},
	}), nil
}

// remainingVersion returns the newest save that is not undone, or zero. Its lists omit what only repeats an undone
// save.
func remainingVersion(saves []save, changes inForce) attendance.Fact {
	for len(saves) > 0 && saves[len(saves)-1].undoneBy != 0 {
		saves = saves[:len(saves)-1]
	}
	if len(saves) == 0 {
		return attendance.Fact{}
	}

	f, call := saves[len(saves)-1].fact(), saves[len(saves)-1].call()
	for _, s := range slices.Backward(saves) {
		// These members are as they were before s.
		reverted := slices.DeleteFunc(s.people(), func(user uint64) bool {
			return len(changes[user]) > 0 && changes[user][0] >= s.Seq
		})
		call = call.WithRowsOf(s.replaced, reverted)
	}
	f.Content = call
	return f
}
