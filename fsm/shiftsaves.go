package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A save is one version of a roll call, a lesson or a note, as a person stored it. Those three are kinds of facts. A
// time correction moves the events that a wrong clock has dated. It assigns a save its correct time, day and session (a
// part of the school day, such as the morning), and so may move it to another fact. Both facts are then derived again
// from all their saves, so the order of several time corrections does not matter.
//
// For example, on Tuesday the clock shows Monday, so Tuesday's roll call replaces Monday's. The roll call then has two
// saves. After the time correction, Monday is derived from the first save and Tuesday from the second, even if another
// time correction has already changed the time of the first.

// save is a version of a roll call, a lesson or a note that a person has stored.
type save struct {
	attendance.Fact
	event        attendance.Event
	dated, right store.Dating // as stored and as corrected; equal until a time correction
	replacedBy   uint64       // last event that the correction of this save stored; 0 if uncorrected
}

func isSameSession(a, b store.Dating) bool { return a.Day == b.Day && a.Session == b.Session }

// hasMoved reports whether a time correction has assigned the save to another day or session.
func (s save) hasMoved() bool { return !isSameSession(s.dated, s.right) }

// isCreation reports whether the save created its fact, and so was made without knowledge of any other save.
func (s save) isCreation() bool { return s.event.Type == attendance.FactCreated }

// omits reports whether a user is in the save's lists only because of an earlier save or other evidence, so that the
// save itself makes no statement about the user.
func (s save) omits(user uint64) (isOmitted bool) {
	switch c := s.Content.(type) {
	case attendance.RollCall:
		_, isOmitted = slices.BinarySearch(c.Unmentioned, user)
	case attendance.Lesson:
		_, isOmitted = slices.BinarySearch(c.Unmentioned, user)
	}
	return isOmitted
}

// takenAt returns when the teacher saved the form on the phone, if it reached the server at least a minute later.
// Otherwise, it returns 0.
func (s save) takenAt() (at attendance.Millis) {
	if call, ok := s.Content.(attendance.RollCall); ok {
		at = call.SavedAt
	}
	if l, ok := s.Content.(attendance.Lesson); ok && s.isCreation() {
		at = l.At
	}
	if s.event.At-at < attendance.MinuteMillis {
		return 0
	}
	return at
}

// rightTimeOf returns the correct time at which the teacher made the save s. That is normally the corrected time of its
// event. A form that waited on a phone has its own, earlier time. Phones follow the server's clock, so that time is
// corrected by the same amount, unless it is from before the clock went wrong.
func (x misdated) rightTimeOf(s save) attendance.Millis {
	takenAt := s.takenAt()
	if takenAt == 0 || s.Seq != x.event.Seq {
		return x.at
	}
	if takenAt >= x.correction.From {
		return min(takenAt+x.correction.By, x.at)
	}
	// The form is from before the clock went wrong. Its time stands, unless the save moves to another day.
	if x.wrong == x.right {
		return min(takenAt, x.at)
	}
	return x.at
}

// sessionOf returns the day and the session that a fact is stored for.
func sessionOf(f attendance.Fact) store.Dating {
	call, _ := f.Content.(attendance.RollCall)
	return store.Dating{Day: f.Days().Since, Session: call.Session}
}

// history is a fact with all its saves, in the order of their events.
type history struct {
	stored  attendance.Fact // zero for a fact that a time correction is about to create
	session store.Dating    // the day and session that the fact is for
	saves   []save

	// isTruncated is set if the search for saves ended at maxEventsBack before it reached the misdated event.
	isTruncated bool
}

// holds reports whether s, as corrected, belongs to the day and session of h.
func (h history) holds(s save) bool { return isSameSession(s.right, h.session) }

// yields reports whether s is overridden by the second save. That is the case if a time correction moved s into h's
// session, and a person made the second save directly in that session, after s but before the correction.
func (h history) yields(s, later save) bool {
	return s.hasMoved() && h.holds(later) && !later.hasMoved() && s.Seq < later.Seq && later.Seq < s.replacedBy
}

// counts reports whether a save belongs to the session, and yields to no later save.
func (h history) counts(s save) bool {
	return h.holds(s) && !slices.ContainsFunc(h.saves, func(later save) bool { return h.yields(s, later) })
}

// isRearranged reports whether the save with index i, or an earlier save, has left or joined the session. The lists of
// that save may then repeat what was said in another session.
func (h history) isRearranged(i int) bool { return slices.ContainsFunc(h.saves[:i+1], save.hasMoved) }

// add adds or replaces a save.
func (h *history) add(s save) {
	h.saves = append(slices.DeleteFunc(h.saves, func(old save) bool { return old.Seq == s.Seq }), s)
	slices.SortFunc(h.saves, func(a, b save) int { return cmp.Compare(a.Seq, b.Seq) })
}

// find returns the index of the save that the event of x refers to, or -1. That event is either the save itself, or a
// version that an earlier time correction derived from the save while the clock still showed the wrong day.
func (h history) find(x misdated) int {
	return slices.IndexFunc(h.saves, func(s save) bool {
		return h.holds(s) && (s.Seq == x.event.Seq || s.replacedBy == x.event.Seq && x.wrong != x.right)
	})
}

// maxEventsBack bounds the search for the earlier saves of a fact. A time correction therefore skips a fact that was
// changed weeks later.
const maxEventsBack = 50_000

// historyOf returns the history of the fact that has the given id and the same kind as x. It returns the zero value if
// there is no such fact.
func (a *applier) historyOf(x misdated, id uint64) (history, error) {
	stored, ok, err := found(a.Fact(x.Kind(), id))
	if err != nil || !ok {
		return history{}, err
	}
	oldest := stored.Seq - min(stored.Seq, maxEventsBack)
	seqs, isWhole, err := a.findSaves(stored, oldest)
	if err != nil {
		return history{}, err
	}

	h := history{stored: stored, session: sessionOf(stored), isTruncated: !isWhole && x.event.Seq < oldest}
	undos := make(map[uint64]uint64) // by the seq of the undone save
	for _, seq := range seqs {
		undoneBy, err := a.SaveUndoneBy(seq)
		if err != nil {
			return history{}, err
		}
		if undoneBy != 0 {
			undos[seq] = undoneBy
		}
		if seq < a.Meta().FirstSeq || undoneBy != 0 {
			continue
		}
		s, err := a.readSave(seq)
		if err != nil {
			return history{}, err
		}
		h.add(s)
	}
	for _, seq := range slices.Sorted(maps.Keys(undos)) {
		if err := a.forgetSave(h, seq, undos[seq]); err != nil {
			return history{}, err
		}
	}
	return h, nil
}

// forgetSave removes what a roll call's saves only repeat from the save seq, which the decision undoneBy has undone.
// Otherwise a time correction would derive the undone marks from their lists again.
func (a *applier) forgetSave(h history, seq, undoneBy uint64) error {
	decision, err := a.Event(undoneBy)
	if err != nil {
		return err
	}
	step, _ := decision.Detail.(attendance.UndoStep)
	var reverted []uint64
	for part := max(step.First, a.Meta().FirstSeq); part < undoneBy; part++ {
		e, err := a.Event(part)
		if err != nil {
			return err
		}
		reverted = append(reverted, e.DataSubject())
	}
	reverted = attendance.Union(reverted, nil)

	var before attendance.RollCall
	for i, s := range h.saves {
		call, _ := s.Content.(attendance.RollCall)
		if s.Seq < seq {
			before = call
		} else if s.Seq < undoneBy {
			h.saves[i].Content = call.WithRowsOf(before, reverted)
		}
	}
	return nil
}

// otherHistory is like historyOf, but reuses the given history if that is already the history of the fact id.
func (a *applier) otherHistory(x misdated, read history, id uint64) (history, error) {
	if id == read.stored.ID {
		return read, nil
	}
	return a.historyOf(x, id)
}

// findSaves returns the seqs of a fact's saves. It reads the events backwards until it finds the fact's creation, or a
// version that a time correction derived, whose saves are stored as a list. isWhole is false if it finds neither at or
// after the event oldest.
func (a *applier) findSaves(stored attendance.Fact, oldest uint64) (seqs []uint64, isWhole bool, _ error) {
	for seq := stored.Seq; seq >= max(oldest, a.Meta().FirstSeq); seq-- {
		e, err := a.Event(seq)
		if err != nil {
			return nil, false, err
		}
		f, isFact := e.Detail.(attendance.Fact)
		if !isFact || f.ID != stored.ID || f.Kind() != stored.Kind() {
			continue
		}
		if e.Restores() { // The saves after that version were undone.
			seq = f.Seq + 1
			continue
		}

		earlier, isDerived, err := found(a.Saves(seq))
		if err != nil || isDerived {
			return append(seqs, earlier...), true, err
		}
		seqs = append(seqs, seq)
		if e.Type == attendance.FactCreated {
			return seqs, true, nil
		}
	}
	return seqs, false, nil
}

// readSave returns the save in the event seq, with the result of any earlier time correction.
func (a *applier) readSave(seq uint64) (save, error) {
	e, err := a.Event(seq)
	if err != nil {
		return save{}, err
	}
	right, isShifted, err := found(a.Dating(seq))
	if err != nil {
		return save{}, err
	}

	s := save{event: e}
	s.Fact, _ = e.Detail.(attendance.Fact)
	s.dated = sessionOf(s.Fact)
	s.dated.At = e.At
	s.right = s.dated
	if isShifted {
		s.right = right
		s.replacedBy, _ = a.ResolvedBy(seq)
	}
	return s, nil
}

// redate stores the corrected time, day and session of saves, which move from one history to another, and derives both
// facts again. from and to may be the same history. It does nothing if to is truncated.
func (a *applier) redate(from, to history, saves []save, derive func(history) error) error {
	if to.isTruncated {
		return nil
	}
	from.saves = slices.Clone(from.saves)
	for _, s := range saves {
		if err := a.PutDating(s.Seq, s.right); err != nil {
			return err
		}
		// The events of the derived facts do not exist yet, so use the next sequence number until they do.
		s.replacedBy = a.Meta().Seq + 1
		from.add(s)
		to.add(s)
	}

	if from.stored.ID != to.stored.ID {
		if err := derive(from); err != nil {
			return err
		}
	}
	if err := derive(to); err != nil {
		return err
	}
	for _, s := range saves {
		// The table of closed reviews also stores which event has replaced a corrected save.
		if err := a.CloseReview(s.Seq, a.Meta().Seq); err != nil {
			return err
		}
	}
	return nil
}

// saveDerived stores f, the version of a fact that was derived from h, with the list of its saves. If f has no content,
// it deletes the fact instead.
func (a *applier) saveDerived(h history, f attendance.Fact) error {
	if f.Content == nil {
		_, err := a.saveFact(attendance.FactDeleted, h.stored)
		return err
	}

	typ := attendance.FactUpdated
	if h.stored.ID == 0 {
		typ = attendance.FactCreated
	}
	out, err := a.saveFact(typ, f)
	if err != nil {
		return err
	}
	var seqs []uint64
	for _, s := range h.saves {
		seqs = append(seqs, s.Seq)
	}
	return a.PutSaves(out.Seq, seqs)
}
