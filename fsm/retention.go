package fsm

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Bounds of one step of the daily Prune. Check-ins wait behind it for some milliseconds.
const (
	erasePerStep = 5_000
	dropPerStep  = 1_000
)

// noticeDays is the time between the announcement of a deletion and its start. It leaves time to correct a wrong clock
// or a wrong number of years.
const noticeDays = 7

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
	return a.decide(attendance.UserErased, attendance.UserChange{User: u})
}

// pruneDaily does one step of the deletions that are due. Erasure comes first.
func (a *applier) pruneDaily() error {
	if len(a.Retention().Erasing) > 0 {
		return a.EraseEvents(erasePerStep)
	}
	if a.PhotosDue(a.today()) {
		return a.ExpirePhotos(a.today(), photosPerStep)
	}
	if err := a.releaseOldYears(); err != nil {
		return err
	}
	before := a.Meta()
	if err := errors.Join(a.rejectOldReviews(), a.DropEvents(dropPerStep)); err != nil {
		return err
	}
	if a.Meta() != before {
		return nil // there may be more
	}
	switch due, err := a.LocationsDue(a.today()); {
	case err != nil:
		return err
	case due:
		return a.eraseLocations()
	}
	if n, err := a.DropFacts(dropPerStep); err != nil || n > 0 {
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
	case through <= a.Meta().PruneThrough:
		r.Before = 0
	case first != r.Before:
		r.Before, r.Due = first, today+noticeDays
		err = a.noteRetention("retention.announced", r)
	case today >= r.Due:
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

func (a *applier) noteRetention(action string, r store.Retention) error {
	note := attendance.AuditNote{Action: action, Subject: "events before " + r.Before.String(), Note: "due on " + r.Due.String()}
	_, err := a.appendEvent("", attendance.AuditNoted, note)
	return err
}

// rejectOldReviews rejects the oldest open reviews whose check-in or record is due for deletion, because an open review
// blocks that deletion.
func (a *applier) rejectOldReviews() error {
	if a.IsHeld() {
		return nil
	}
	m, reviewer := a.Meta(), a.withoutKey()
	for _, seq := range a.Open(0, store.MaxPage) {
		e, err := a.Event(seq)
		if err != nil {
			return err
		}
		tap, _ := e.Detail.(attendance.Tap)
		if cmp.Or(tap.Winner, seq) > m.PruneThrough || tap.At-tap.Delta >= m.Floor {
			continue
		}
		// Offline claims and unknown badges are often never reviewed. They are dropped without an event, because the
		// new event would keep the check-in's time for several more years.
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

// withoutDeleted returns the detail of a new event without the personal data that was deleted, or is about to be.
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
