package store

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"sort"

	"github.com/hadir-school/hadir/attendance"
)

// Retention is the progress of deletions. The daily command Prune deletes expired school years, and the personal data
// of erased users, a limited number of events at a time. Events are identified by their sequence number (seq).
// Retention is zero, and has no row, until something is due.
type Retention struct {
	DoneOn attendance.Day // local day on which Prune last found no more work

	Before attendance.Day // the deletion of everything before this day is announced; 0 for none
	Due    attendance.Day // first day of the last announced deletion; 0 if there never was one

	Erasing []uint64 // ascending: erased users whose data may still be in stored events
	Scanned uint64   // events up to this seq contain no data of those users

	Dropped    uint64 // events up to this seq had been deleted when Prune last finished
	PurgeIndex uint64 // raft index of the last finished deletion; earlier entries and snapshots may have the data
}

func (r *Retention) fields() []any {
	return []any{
		(*int32)(&r.DoneOn), (*int32)(&r.Before), (*int32)(&r.Due), &r.Erasing, &r.Scanned, &r.Dropped, &r.PurgeIndex,
	}
}

// Retention returns the progress of deletions. Its slice is read only.
func (r *ReadTx) Retention() Retention { return *r.retention }

// PutRetention stores the progress of deletions.
func (t *Tx) PutRetention(r Retention) error {
	t.retention = &r
	return t.tx.Bucket(bucketMeta).Put(rowRetention, attendance.EncodeRow(r.fields()...))
}

// PruneDue reports whether the daily Prune may have work on a day.
func (r *ReadTx) PruneDue(today attendance.Day) (bool, error) {
	if due, err := r.LocationsDue(today); due || err != nil {
		return due, err
	}
	switch p := r.retention; {
	case len(p.Erasing) > 0 || r.PhotosDue(today): // Erased users and expired photos never wait.
		return true, nil
	// Today's work is done, or the cluster's rules predate deletion.
	case p.DoneOn == today || r.meta.Level < attendance.RetentionLevel:
		return false, nil
	case p.Before != 0 || p.Dropped < r.meta.PruneThrough: // A deletion is announced or unfinished.
		return true, nil
	}
	last, err := r.LastExpired(today)
	return last > r.meta.PruneThrough, err
}

// LastExpired returns the seq of the last event before the school years that are retained as of today. It returns
// FirstSeq − 1 if no event has expired, or if deletion is suspended.
func (r *ReadTx) LastExpired(today attendance.Day) (seq uint64, err error) {
	floor := r.params.Zone.StartFor(r.meta.Level, r.params.FirstKeptDay(today))
	// later reports whether the i-th stored event belongs to a retained school year.
	later := func(i int) bool {
		e, failed := r.Event(r.meta.FirstSeq + uint64(i))
		err = cmp.Or(err, failed)
		if e.At > r.meta.Clock { // The event was dated by a clock that has since been set back.
			return e.Elapsed()-r.meta.SetBack >= floor
		}
		return e.At >= floor
	}
	seq = r.meta.FirstSeq - 1
	if seq < r.meta.Seq && !r.KeepsAllYears() && !later(0) {
		seq += uint64(sort.Search(int(r.meta.Seq-seq), later))
	}
	return seq, err
}

// EraseUser deletes a user's password, sign-ins, phones, guardians, notices, guardian link and earlier totals, the free
// text in the user's facts, the photos of the user's notes, and the values that are kept for an undo or for closed
// months. It also hides the user's personal data in all events, until EraseEvents deletes it.
func (t *Tx) EraseUser(id uint64) error {
	signIns, err := t.SignIns(id)
	if err != nil {
		return err
	}
	for _, s := range signIns {
		if err := t.DeleteSignIn(s); err != nil {
			return err
		}
	}
	r := t.Retention()
	r.Erasing, r.Scanned = attendance.Union(r.Erasing, []uint64{id}), 0
	return errors.Join(
		t.tx.Bucket(bucketPasswords).Delete(keySeq(id)), t.SetTemporaryPassword(id, false), t.eraseFacts(id),
		t.PutPhones(id, attendance.Phones{}), t.deleteGuardians(id), t.deleteNotices(id), t.deleteLink(id),
		t.deleteEarlierTotals(id), t.erasePhotos(id), t.eraseReplaced(id), t.erasePrinted(id), t.PutRetention(r),
	)
}

// visible returns a stored event as it will be after EraseEvents.
func (r *ReadTx) visible(event []byte) []byte {
	if len(r.retention.Erasing) == 0 {
		return event
	}
	// The reader of a damaged event gets the error when it decodes it.
	if erased, _ := attendance.EraseUsers(event, r.retention.Erasing, r.DataSubject); erased != nil {
		return erased
	}
	return event
}

// EraseEvents examines the next limit events, and deletes the personal data of erased users from them.
func (t *Tx) EraseEvents(limit int) error {
	r, events := t.Retention(), t.tx.Bucket(bucketEvents)
	r.Scanned = max(r.Scanned, t.meta.FirstSeq-1)
	for end := min(r.Scanned+uint64(limit), t.meta.Seq); r.Scanned < end; {
		r.Scanned++
		key := keySeq(r.Scanned)
		erased, err := attendance.EraseUsers(events.Get(key), r.Erasing, t.DataSubject)
		if err == nil && erased != nil {
			err = events.Put(key, erased)
		}
		if err != nil {
			return fmt.Errorf("cannot erase event %d: %w", r.Scanned, err)
		}
	}
	if r.Scanned == t.meta.Seq {
		r.Erasing, r.PurgeIndex = nil, t.meta.Applied
	}
	return t.PutRetention(r)
}

// DropEvents deletes at most limit of the oldest events that Prune has released, with all their rows. It stops at the
// first event that is still needed by:
//
//   - an export target;
//   - the duplicate rule, which needs the records at or above the floor;
//   - an open review;
//   - a valid idempotency key, whose outcome is in this event or in a later event that refers to it.
//
// These conditions are checked at deletion, because watermarks may have fallen and key retention may have been raised
// since Prune was proposed.
func (t *Tx) DropEvents(limit int) error {
	through := t.meta.PruneThrough
	if t.meta.FirstSeq > through {
		return nil
	}
	// A watermark is the last event that an export target has received. Keep ExportMargin events before it, too.
	for _, watermark := range t.Watermarks() {
		through = min(through, watermark-min(watermark, t.params.ExportMargin))
	}
	for n := 0; n < limit && t.meta.FirstSeq <= through; n++ {
		e, err := t.Event(t.meta.FirstSeq)
		if err != nil {
			return err
		}
		checkIn, _ := e.Detail.(attendance.Tap)
		if e.Type.MakesRecord() && checkIn.At >= t.meta.Floor && !t.IsWithdrawn(e.Seq) {
			return nil
		}
		if needed, err := t.needed(e); err != nil || needed {
			return err
		}
		if err := t.dropEvent(e, checkIn); err != nil {
			return err
		}
		t.meta.FirstSeq++
	}
	return nil
}

// needed reports whether an open review or a valid key needs an event, or a later one about it.
func (t *Tx) needed(e attendance.Event) (bool, error) {
	last := e
	if t.IsOpen(e.Seq) {
		return true, nil
	}
	// The bucket trail lists the later events about e, such as its duplicates.
	for _, seq := range idsAfter(t.tx, bucketTrail, keySeq(e.Seq), 0, math.MaxInt) {
		if t.IsOpen(seq) {
			return true, nil
		}
		last.Seq = seq
	}
	if last.Seq != e.Seq { // the key of the last event expires last
		var err error
		if last, err = t.Event(last.Seq); err != nil {
			return false, err
		}
	}
	return last.Elapsed() > t.meta.KeyFloor, nil
}

// dropEvent deletes an event and its index rows. It also removes the event from the trails of the events that it is
// about.
func (t *Tx) dropEvent(e attendance.Event, checkIn attendance.Tap) error {
	k := keySeq(e.Seq)
	errs := []error{
		t.tx.Bucket(bucketEvents).Delete(k),
		t.tx.Bucket(bucketOverlay).Delete(k),
		t.tx.Bucket(bucketResolved).Delete(k),
		t.unlistRecord(e, checkIn),
		t.delete(bucketWithdrawn, k),
		t.delete(bucketDatings, k),
		t.delete(bucketSaves, k),
		t.dropFromActs(e),
		t.dropFromLockouts(e),
		t.dropEnded(e),
	}
	for _, about := range []uint64{checkIn.Winner, checkIn.ReviewOf, checkIn.CopyOf} {
		if about != 0 {
			errs = append(errs, t.tx.Bucket(bucketTrail).Delete(keyPair(about, e.Seq)))
		}
	}
	return errors.Join(errs...)
}
