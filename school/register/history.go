package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file lists what happened on one person's day: the check-ins, teachers' marks, notes and corrections. The list
// includes the entries that were later edited, deleted or undone. A seq is the sequence number of an event.

// Entry is a check-in, or one version of a fact about a person: an observation, a note or a correction.
type Entry struct {
	Stamp

	CheckIn     attendance.Sighting // zero for a fact
	IsDiscarded bool                // a correction keeps the check-in from counting

	Fact attendance.Fact // zero for a check-in

	// Before and After are the session's attendance codes around a correction, at the time when it was entered.
	Before, After attendance.Code

	// End is the event that edited, deleted or undid the entry. It is zero while the entry applies.
	End    Stamp
	Ending Ending // what End has done
}

// Ending is the way in which an entry has ceased to apply. The values select texts.
type Ending string

// The endings.
const (
	Edited   Ending = "edited"   // a later version applies
	Replaced Ending = "replaced" // a later save of a roll call or a lesson has superseded a mark
	Deleted  Ending = "deleted"
	Undone   Ending = "undone"
)

// Stamp identifies an event with its time and its author. At and By are zero if the event has expired.
type Stamp struct {
	Seq uint64
	At  attendance.Millis
	By  attendance.Principal
}

// ReadHistory returns the entries of a person's day in the order of time. f is the person's data for that day; see
// [ReadPerson]. The facts contain their private reasons.
func ReadHistory(s *access.Scope, u attendance.User, f attendance.EvalInput, day attendance.Day) ([]Entry, error) {
	if err := s.NeedWithinReach(u.ID); err != nil {
		return nil, err
	}
	h := history{tx: unchecked.Tx(s), user: u, facts: f, day: day}
	if err := cmp.Or(h.addCheckIns(), h.addObservations(), h.addEntered(), h.addEnded()); err != nil {
		return nil, err
	}

	for i := range h.entries {
		if err := h.addCodes(&h.entries[i]); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(h.entries, func(a, b Entry) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Seq, b.Seq))
	})
	return h.entries, nil
}

// history collects the entries of one person's day.
type history struct {
	tx      *store.ReadTx
	user    attendance.User
	facts   attendance.EvalInput
	day     attendance.Day
	entries []Entry
}

// addCheckIns adds the day's records and claims, including those that a correction has discarded.
func (h *history) addCheckIns() error {
	counted := CheckInsOf(h.facts, h.day)
	for _, x := range CheckInsOf(h.uncorrected(), h.day) {
		isDiscarded := !slices.ContainsFunc(counted, func(c attendance.Sighting) bool { return c.Seq == x.Seq })
		if err := h.addCheckIn(Entry{CheckIn: x, IsDiscarded: isDiscarded}); err != nil {
			return err
		}
	}
	return nil
}

// uncorrected returns the person's data without the corrections.
func (h *history) uncorrected() attendance.EvalInput {
	f := h.facts
	f.Entered = slices.DeleteFunc(slices.Clone(f.Entered), func(x attendance.Fact) bool {
		return x.Kind() == attendance.CorrectionFact
	})
	return f
}

// CheckInsOf returns the check-ins of all sessions of a day. A stay across two sessions appears once.
func CheckInsOf(f attendance.EvalInput, day attendance.Day) (all []attendance.Sighting) {
	for number := range uint8(attendance.MaxSessions) {
		for _, x := range f.CheckIns(day, number+1) {
			if !slices.Contains(all, x) {
				all = append(all, x)
			}
		}
	}
	return all
}

// addCheckIn adds the entry of a check-in, with the time at which it counts and with its sender.
func (h *history) addCheckIn(e Entry) error {
	event, err := h.tx.Event(e.CheckIn.Seq)
	if err != nil {
		return err
	}
	e.Stamp = Stamp{Seq: event.Seq, At: e.CheckIn.At, By: event.Evidence().By}
	h.entries = append(h.entries, e)
	return nil
}

// addObservations adds the marks of roll calls and lessons.
func (h *history) addObservations() error {
	for _, o := range h.facts.Observations {
		// Saw is 0 if a roll call was taken, but recorded nothing about this person.
		if o.Day != h.day || o.Saw == 0 {
			continue
		}
		if o.Seq == 0 { // The observation follows from a roll call that only lists the missing members.
			call, err := h.tx.RollCall(o.GroupID, o.Day, o.Session)
			if err != nil {
				return err
			}
			o.Seq = call.Seq
		}
		if err := h.addFact(Entry{Fact: attendance.Fact{ID: o.ID, Seq: o.Seq, Content: o.Observation}}); err != nil {
			return err
		}
	}
	return nil
}

// addEntered adds the notes and corrections that cover the day.
func (h *history) addEntered() error {
	for _, f := range h.facts.Entered {
		isListed := f.Kind() == attendance.NoteFact || f.Kind() == attendance.CorrectionFact
		if !isListed || !h.isAbout(f) {
			continue
		}
		if err := h.addFact(Entry{Fact: f}); err != nil {
			return err
		}
	}
	return nil
}

// isAbout reports whether the day is one of the days of a fact.
func (h *history) isAbout(f attendance.Fact) bool {
	if n, isNote := f.Content.(attendance.Note); isNote {
		return n.Includes(h.day)
	}
	return f.Days().Has(h.day)
}

// addFact adds the entry of a fact. Its time is when its author saved it. An observation has a time of its own.
func (h *history) addFact(e Entry) (err error) {
	if e.Stamp, err = h.stamp(e.Fact.Seq); err != nil {
		return err
	}
	if o, ok := e.Fact.Content.(attendance.Observation); ok {
		e.At = o.At
	} else if e.At != 0 {
		if e.At, err = h.tx.SavedAt(e.Fact); err != nil {
			return err
		}
	}
	h.entries = append(h.entries, e)
	return nil
}

func (h *history) stamp(seq uint64) (Stamp, error) {
	event, err := h.tx.Event(seq)
	if errors.Is(err, store.ErrNotFound) {
		return Stamp{Seq: seq}, nil
	}
	if err != nil {
		return Stamp{}, err
	}
	return Stamp{Seq: seq, At: event.At, By: event.Principal}, nil
}

// addEnded adds the entries that were edited, deleted or undone.
func (h *history) addEnded() error {
	// A check-in of a night session may lie on the next date.
	all, err := h.tx.EndedEntries(h.user.ID, h.day.Only().Widen(1))
	if err != nil {
		return err
	}
	for _, x := range all {
		e := Entry{End: Stamp{Seq: x.By.Seq, At: x.By.At, By: x.By.Principal}}
		if e.Ending, err = h.endingOf(x); err != nil {
			return err
		}
		switch d := x.Entry.Detail.(type) {
		case attendance.Tap:
			e.CheckIn = attendance.Sighting{Seq: x.Entry.Seq, Kind: d.Kind, At: d.At}
			if h.wouldCount(e.CheckIn) {
				err = h.addCheckIn(e)
			}
		case attendance.Fact:
			e.Fact = d
			if h.isAbout(d) {
				err = h.addFact(e)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// endingOf returns what the command that has ended an entry did to it.
func (h *history) endingOf(x store.Ended) (Ending, error) {
	decision, err := h.tx.DecisionOf(x.By.Seq)
	switch {
	case err != nil:
		return "", err
	case decision.Type == attendance.ActUndone:
		return Undone, nil
	case x.By.Type == attendance.FactUpdated:
		return Edited, nil
	case decision.Type == attendance.FactDeleted:
		return Deleted, nil
	}
	return Replaced, nil
}

// wouldCount reports whether a withdrawn check-in would belong to the day.
func (h *history) wouldCount(x attendance.Sighting) bool {
	f := h.uncorrected()
	f.Records = append(slices.Clip(f.Records), x)
	return slices.Contains(CheckInsOf(f, h.day), x)
}

// addCodes sets Before and After if e is a correction.
func (h *history) addCodes(e *Entry) (err error) {
	c, ok := e.Fact.Content.(attendance.Correction)
	if !ok || e.At == 0 {
		return nil
	}
	turnouts := h.tx.Turnouts(h.day.Only(), e.At)
	codeAfter := func(seq uint64) (attendance.Code, error) {
		v, err := turnouts.Evaluate(h.user, h.asOf(seq), h.day)
		if err != nil || int(c.Session) > len(v.Marks) {
			return 0, err
		}
		return v.Marks[c.Session-1].Code, nil
	}

	if e.Before, err = codeAfter(e.Seq - 1); err != nil {
		return err
	}
	e.After, err = codeAfter(e.Seq)
	return err
}

// asOf returns the person's data as it was after the event seq. Schedules and memberships stay as they are now.
func (h *history) asOf(seq uint64) attendance.EvalInput {
	f := h.facts
	f.Entered = slices.DeleteFunc(slices.Clone(f.Entered), func(x attendance.Fact) bool {
		isListed := slices.ContainsFunc(h.entries, func(e Entry) bool { return e.Seq == x.Seq })
		return isListed && x.Seq > seq
	})
	f.Observations = slices.DeleteFunc(slices.Clone(f.Observations), func(o attendance.Observed) bool {
		return o.Seq > seq
	})
	f.Records = slices.DeleteFunc(slices.Clone(f.Records), func(x attendance.Sighting) bool { return x.Seq > seq })
	f.Claims = slices.DeleteFunc(slices.Clone(f.Claims), func(c attendance.Claim) bool { return c.Seq > seq })

	// Add the entries that applied then, and have ended since.
	for _, e := range h.entries {
		if e.Seq > seq || e.End.Seq <= seq {
			continue
		}
		switch c := e.Fact.Content.(type) {
		case nil:
			f.Records = append(f.Records, e.CheckIn)
		case attendance.Observation:
			f.Observations = append(f.Observations, attendance.Observed{ID: e.Fact.ID, Seq: e.Seq, Observation: c})
		default: // An undo may have restored the version that this one had replaced.
			isRestored := func(x attendance.Fact) bool { return x.Kind() == c.Kind() && x.ID == e.Fact.ID }
			f.Entered = append(slices.DeleteFunc(f.Entered, isRestored), e.Fact)
		}
	}
	slices.SortStableFunc(f.Entered, attendance.CompareOrder)
	f.Observations.Sort()
	return f
}
