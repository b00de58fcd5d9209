package fsm

import "github.com/hadir-school/hadir/attendance"

// This file applies what can happen to a request for leave besides a decision about all of its days: it is divided, a
// guardian withdraws it, or a letter reopens it. A request is stored as an attendance.Note.

// divideNote stores f, a version of the note old with fewer days. The days that it loses become the notes rests. Only
// the event of f has the idempotency key.
func (a *applier) divideNote(old, f attendance.Fact, rests []attendance.Note) (attendance.Outcome, error) {
	before, _ := old.Content.(attendance.Note)
	for _, rest := range rests {
		reason, err := a.checkFact(attendance.Fact{Content: rest})
		if err != nil || reason != attendance.NoReason {
			return a.refuseOrFail(reason, old.ID, err)
		}
	}

	for _, rest := range rests {
		id, err := a.NewFactID(attendance.NoteFact)
		if err != nil {
			return attendance.Outcome{}, err
		}
		rest.PartOf = before.Origin(old.ID)
		created := attendance.Fact{ID: id, Content: rest}
		if _, err := a.withoutKey().saveFact(attendance.FactCreated, created); err != nil {
			return attendance.Outcome{}, err
		}
		if rest.State == attendance.Withdrawn {
			continue
		}
		if err := a.copyPhoto(old.ID, created); err != nil {
			return attendance.Outcome{}, err
		}
	}

	// Days that were approved before keep their precedence, so that their attendance codes stay the same.
	if n, _ := f.Content.(attendance.Note); n.State == attendance.Approved && before.State == attendance.Approved {
		n.Rank = before.Precedence(old.Seq)
		f.Content = n
	}
	return a.saveFact(attendance.FactUpdated, f)
}

// copyPhoto copies the stored photo of a note, if there is one, to another note. Each copy expires with its own note.
func (a *applier) copyPhoto(from uint64, to attendance.Fact) error {
	p, err := a.Photo(from)
	if err != nil || p.State != attendance.PhotoStored || p.IsExpired(a.today()) {
		return err
	}
	image, err := a.PhotoImage(from)
	if err != nil {
		return err
	}

	parts, _ := attendance.SplitPhoto(to.ID, image)
	for _, part := range parts {
		if err := a.PutPhotoPart(to.ID, part.Part, part.Data); err != nil {
			return err
		}
	}
	p.NoteID = to.ID
	return a.savePhoto(p, to)
}

// isWithdrawal reports whether a guardian may replace the note before by n. A guardian withdraws an open request as a
// whole. Of an approved request, a guardian withdraws the days from today or a later day on. Nothing else may change.
func (a *applier) isWithdrawal(before, n attendance.Note) bool {
	withdrawn, want := before, before
	want.State = attendance.Withdrawn
	if rests := before.Remainders(n); len(rests) > 0 {
		withdrawn = rests[0]
		want, _ = before.Within(attendance.DayRange{Since: before.First, Until: withdrawn.First})
		want.Rest = attendance.Withdrawn
	}
	if n != want {
		return false
	}

	if before.State == attendance.Approved && a.level >= attendance.RequestLevel {
		return withdrawn.First >= a.today()
	}
	return before.State == attendance.Requested && n.Rest == 0
}

// reopenRefused turns a refused note back into a request, because its letter has arrived.
func (a *applier) reopenRefused(note attendance.Fact) error {
	n, _ := note.Content.(attendance.Note)
	if n.State != attendance.Refused || a.level < attendance.RequestLevel {
		return nil
	}
	n.State = attendance.Requested
	note.Content = a.storedNote(note, n)
	_, err := a.withoutKey().saveFact(attendance.FactUpdated, note)
	return err
}
