package fsm

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file deletes personal data: an erased user's data, and data that the school no longer has to keep. The leader
// proposes the command Prune repeatedly until the day's work is done. Each command does one bounded step.
//
// Old school years are deleted by moving two bounds. Events up to the sequence number Meta.PruneThrough may be deleted,
// and so may accepted check-ins from before the time Meta.Floor.

// These constants bound one step of the daily Prune, because check-ins wait for that step.
const (
	// The maximum number of events from which personal data is erased.
	erasePerStep = 5_000
	// The maximum number of events or rows that are deleted.
	dropPerStep = 1_000
)

// noticeDays is the time between the announcement of a deletion and its start. It leaves time to correct a wrong clock
// or a wrong number of years.
const noticeDays = 7

// eraseUser erases the personal data of a deactivated user, and discards the user's pending check-ins from attendance
// machines. Later steps of Prune erase that data from the stored events.
func (a *applier) eraseUser(b attendance.EraseUser) (attendance.Outcome, error) {
	old, reason, err := a.changeableUser(b.UserID)
	switch {
	case err != nil || reason != attendance.NoReason:
		return a.refuseOrFail(reason, b.UserID, err)
	case old.Active:
		return a.refuse(attendance.ActiveUser, b.UserID)
	}
	u := old.Erase(a.Meta().Clock)
	if err := errors.Join(a.saveUser(u, old), a.EraseUser(u.ID), a.discardLinesOf(old)); err != nil {
		return attendance.Outcome{}, err
	}
	if err := a.EraseTypedPrincipal(old); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(attendance.UserErased, attendance.UserChange{User: u})
}

// pruneDaily does one step of the deletions that are due. It returns after the first kind of data for which there was
// work, and the next Prune continues. If nothing is left, it records that today's work is done.
func (a *applier) pruneDaily() error {
	// First come the data of erased users, and the expired photos of leave notes.
	if len(a.Retention().Erasing) > 0 {
		return a.EraseEvents(erasePerStep)
	}
	if a.PhotosDue(a.today()) {
		return a.ExpirePhotos(a.today(), photosPerStep)
	}
	// Next come the events of old school years. Deleting events changes Meta.
	if err := a.releaseOldYears(); err != nil {
		return err
	}
	before := a.Meta()
	if err := errors.Join(a.rejectOldReviews(), a.DropEvents(dropPerStep)); err != nil {
		return err
	}
	if a.Meta() != before {
		return nil // There may be more events to delete.
	}
	// Then come old coordinates, entered data such as leave notes (facts), the names that closed months have
	// printed, the guardians of former pupils, the check-ins that attendance machines have uploaded (lines), and the
	// history of memberships.
	switch due, err := a.LocationsDue(a.today()); {
	case err != nil:
		return err
	case due:
		return a.eraseLocations()
	}
	if n, err := a.DropFacts(dropPerStep); err != nil || n > 0 {
		return err
	}
	if n, err := a.DropPrinted(dropPerStep); err != nil || n > 0 {
		return err
	}
	if n, err := a.DropGuardians(dropPerStep); err != nil || n > 0 {
		return err
	}
	if n, err := a.DropLines(dropPerStep); err != nil || n > 0 {
		return err
	}
	if n, err := a.DropHistory(a.today(), dropPerStep); err != nil || n > 0 {
		return err
	}

	// Nothing is left. If events were deleted, note this entry: earlier log entries and snapshots may still hold them.
	r := a.Retention()
	r.DoneOn = a.today()
	if dropped := before.FirstSeq - 1; dropped > r.Dropped {
		r.Dropped, r.PurgeIndex = dropped, a.entry
	}
	return a.PutRetention(r)
}

// eraseLocations does one step of the erasure of old coordinates. It appends an event, from which the export targets
// learn to erase their copies.
func (a *applier) eraseLocations() error {
	erased, err := a.EraseLocations(a.today(), erasePerStep)
	if err == nil && erased.Last != 0 {
		_, err = a.appendEvent("", attendance.LocationsErased, erased)
	}
	return err
}

// releaseOldYears announces the deletion of the school years that are no longer kept. After noticeDays it permits the
// deletion, if the same years are still due.
func (a *applier) releaseOldYears() error {
	r, today := a.Retention(), a.today()
	first := a.Params().FirstKeptDay(today)
	floor := a.Params().Zone.StartFor(a.level, first)
	through, err := a.LastExpired(today)
	switch {
	case err != nil:
		return err
	case through <= a.Meta().PruneThrough: // No further events have expired, so cancel any announcement.
		r.Before = 0
	case first != r.Before: // The deletion before this day has not been announced yet.
		r.Before, r.Due = first, today+noticeDays
		err = a.noteRetention("retention.announced", r)
	case today >= r.Due: // The notice period is over.
		a.SetMeta(func(m *store.Meta) { m.Floor, m.PruneThrough = max(m.Floor, floor), through })
		err = a.noteRetention("retention.started", r)
		r.Before = 0
	}
	return errors.Join(err, a.PutRetention(r))
}

// reviseDeletion limits a running deletion to the events that are still due for it. It is called after the number of
// retained years or the clock has changed.
func (a *applier) reviseDeletion() error {
	if a.Retention().Due == 0 {
		return nil
	}
	p := a.Params()
	through, err := a.LastExpired(a.today())
	if err != nil {
		return err
	}
	a.SetMeta(func(m *store.Meta) {
		m.PruneThrough = min(m.PruneThrough, through)
		m.Floor = min(m.Floor, m.Clock-p.Deferral-p.Window) // A higher floor would send new check-ins to review.
	})
	return nil
}

// stopUnchosenDeletion cancels the announced or running deletion of school years that an earlier release has begun
// without an administrator's choice.
func (a *applier) stopUnchosenDeletion() error {
	r := a.Retention()
	if r.Due == 0 || !a.KeepsAllYears() {
		return nil
	}
	r.Before = 0
	return errors.Join(a.PutRetention(r), a.reviseDeletion())
}

// noteRetention adds the announcement or the start of a deletion to the audit trail.
func (a *applier) noteRetention(action string, r store.Retention) error {
	note := attendance.AuditNote{Action: action, Subject: "events before " + r.Before.String(), Note: "due on " + r.Due.String()}
	_, err := a.appendEvent("", attendance.AuditNoted, note)
	return err
}

// rejectOldReviews rejects the oldest open reviews whose check-in or record is due for deletion, because an open review
// blocks that deletion. A review is a check-in that waits for a person's decision.
func (a *applier) rejectOldReviews() error {
	if a.KeepsAllYears() {
		return nil
	}
	m, reviewer := a.Meta(), a.withoutKey()
	for _, seq := range a.Open(0, store.MaxPage) {
		e, err := a.Event(seq)
		if err != nil {
			return err
		}
		tap, _ := e.Detail.(attendance.Tap)
		// Skip a review that is not due. If it is about an earlier record (Winner), that record's sequence number and
		// time (At minus Delta) count.
		if cmp.Or(tap.Winner, seq) > m.PruneThrough || tap.At-tap.Delta >= m.Floor {
			continue
		}
		// Check-ins that were made offline, or with an unknown card, are often never reviewed. They are dropped without
		// an event, because the new event would keep the check-in's time for several more years.
		switch tap.Reason {
		case attendance.OfflineClaim:
			err = a.DropClaim(seq, tap)
		case attendance.UnknownCard:
			err = a.DropBadge(seq)
		default:
			_, err = reviewer.resolve(attendance.Resolve{Seq: seq, Note: "older than the retention"})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withoutDeleted returns a check-in (tap) for a new event, without the personal data that was deleted, or is about to
// be.
func (a *applier) withoutDeleted(tap attendance.Tap) (attendance.Tap, error) {
	erased, err := a.IsErased(tap.UserID)
	if err != nil {
		return attendance.Tap{}, err
	}
	if erased {
		tap.Note = ""
	}
	if erased || a.Body.Op() == attendance.OpPrune {
		tap.Location = tap.Location.Erase()
	}
	return tap, nil
}
