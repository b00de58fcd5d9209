package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"github.com/hadir-school/hadir/attendance"
)

// A fact is an entered input of attendance, such as a schedule, a leave note or a roll call. Its key begins with its
// subject: the id of the user whom it is about, or 0 for the whole school (the site). One scan thus reads a person's
// facts.
//
// Some kinds of fact are numerous, or irrelevant to that scan. For each of them, one of these bits is set in the
// subject, which moves the kind to a key range of its own. For example, the roll calls of group 7 are stored under
// rollCallBit|7, and the guardians of pupil 12 under guardianBit|12. Places are stored under placeBit alone.
const (
	rollCallBit = 1 << 63 // with the group's id
	closingBit  = 1 << 62 // with the group's id; a closing is a finalized monthly report
	placeBit    = 1 << 61 // a place is an area in which people may check in
	guardianBit = 1 << 60 // with the pupil's id
	noticeBit   = 1 << 58 // messages to guardians about an absence or lateness; see noticesUnder
	linkBit     = 1 << 59 // with the pupil's id; a link is a guardian's secret URL
	bulletinBit = 1 << 57 // with the pupil's id; other messages to guardians, such as about an arrival
	lessonBit   = 1 << 56 // see lessonsUnder

	observationBit = 1 << 55 // with the person's id; an observation is a teacher's mark, such as present

	earlierTotalsBit = 1 << 54 // with the pupil's id; absences from before hadir was used
	outageBit        = 1 << 53 // an outage is a time in which a gate was out of service
)

// factBits contains the bit of each kind that has a key range of its own. Each attendance.GroupContent needs a bit, or
// its group's id would be taken for a user's.
var factBits = map[attendance.FactKind]uint64{
	attendance.RollCallFact: rollCallBit,
	attendance.ClosingFact:  closingBit,
	attendance.PlaceFact:    placeBit,
	attendance.GuardianFact: guardianBit,
	attendance.NoticeFact:   noticeBit,
	attendance.LinkFact:     linkBit,
	attendance.LessonFact:   lessonBit,

	attendance.ObservationFact:   observationBit,
	attendance.EarlierTotalsFact: earlierTotalsBit,
	attendance.OutageFact:        outageBit,
}

// filedUnder returns the number with which the key of a fact begins: its subject or group, with the bit of its kind.
func filedUnder(c attendance.Content) (uint64, error) {
	if n, ok := c.(attendance.Notice); ok {
		if n.IsBulletin() {
			return bulletinBit | n.UserID, nil
		}
		return noticesUnder(n.Day, n.UserID), nil
	}
	if l, ok := c.(attendance.Lesson); ok {
		return lessonsUnder(l.Day, l.GroupID), nil
	}
	bit := factBits[c.Kind()]
	g, ofGroup := c.(attendance.GroupContent)
	switch {
	case ofGroup && bit == 0:
		return 0, fmt.Errorf("cannot store fact: kind %s is about a group and has no row in factBits", c.Kind())
	case ofGroup:
		return bit | g.Group(), nil
	}
	return bit | c.Subject(), nil
}

// keyFact returns a key of the bucket facts: subject(8) until(4) kind(1) id(8). until is the day after the fact's last
// day, so a read of recent days skips the older facts.
func keyFact(subject uint64, until attendance.Day, id []byte) []byte {
	return append(appendDay(keySeq(subject), until), id...)
}

// keyFactID returns a key of the bucket fact_ids: kind(1) id(8). The row whose key is the kind alone stores the last id
// that was allocated for that kind.
func keyFactID(kind attendance.FactKind, id uint64) []byte {
	return append([]byte{byte(kind)}, keySeq(id)...)
}

// Fact returns a fact, or ErrNotFound.
func (r *ReadTx) Fact(kind attendance.FactKind, id uint64) (attendance.Fact, error) {
	key := r.value(bucketFactIDs, keyFactID(kind, id))
	if key == nil {
		return attendance.Fact{}, fmt.Errorf("%s %d: %w", kind, id, ErrNotFound)
	}
	return get(r.tx, bucketFacts, key, attendance.DecodeFact)
}

// FactRow contains the fields of a fact that can be read from the index alone.
type FactRow struct {
	ID, Subject uint64
	Group       uint64         // set only for an attendance.GroupContent
	Until       attendance.Day // the day after the fact's last day
}

// FactRows yields the index rows of the facts of a kind, starting at the id from. It omits the facts about removed
// users.
func (r *ReadTx) FactRows(kind attendance.FactKind, from uint64) iter.Seq[FactRow] {
	return func(yield func(FactRow) bool) {
		for row := range r.FactRowsWithRemoved(kind, from) {
			if !r.IsRemoved(row.Subject) && !yield(row) {
				return
			}
		}
	}
}

// FactRowsWithRemoved is like FactRows, but includes the facts about removed users.
func (r *ReadTx) FactRowsWithRemoved(kind attendance.FactKind, from uint64) iter.Seq[FactRow] {
	bit := factBits[kind]
	_, ofGroup := kind.Empty().(attendance.GroupContent)
	return func(yield func(FactRow) bool) {
		for k, v := range r.rows(bucketFactIDs, keyFactID(kind, from), 1) {
			row := FactRow{ID: seqOf(k[1:]), Subject: seqOf(v) &^ bit, Until: dayOf(v[idLen:])}
			// The keys of notices and lessons also contain the day, which the masks remove.
			switch kind {
			case attendance.NoticeFact:
				row.Subject &= noticePupil
			case attendance.LessonFact:
				row.Subject &= lessonGroup
			}
			if ofGroup {
				row.Subject, row.Group = 0, row.Subject
			}
			if !yield(row) {
				return
			}
		}
	}
}

// FactsAbout returns the facts about a subject that apply on any day in p, sorted by their last day.
func (r *ReadTx) FactsAbout(subject uint64, p attendance.DayRange) (all []attendance.Fact, err error) {
	for _, v := range r.rows(bucketFacts, keyFact(subject, p.Since+1, nil), idLen) {
		f, err := decodeFact(v)
		if err != nil {
			return nil, err
		}
		if f.Days().Since < p.Until {
			all = append(all, f)
		}
	}
	return all, nil
}

// Batch returns the leave notes that were entered together for many people, sorted by id. id is the id of the first
// note. Batch omits the notes of removed users, and those of erased users, whose text has been deleted.
func (r *ReadTx) Batch(id uint64) (notes []attendance.Fact, err error) {
	for row := range r.FactRows(attendance.NoteFact, id) {
		if id == 0 || row.ID-id >= attendance.MaxBatch {
			break
		}
		f, batch, err := r.batchNote(row)
		if err != nil {
			return nil, err
		}
		if batch == id {
			notes = append(notes, f)
		}
	}
	return notes, nil
}

// BatchesDuring returns the notes of batches that apply on a day in p, by the id of their batch; see [ReadTx.Batch].
func (r *ReadTx) BatchesDuring(p attendance.DayRange) (map[uint64][]attendance.Fact, error) {
	all := make(map[uint64][]attendance.Fact)
	for row := range r.FactRows(attendance.NoteFact, 0) {
		if row.Until <= p.Since {
			continue
		}
		f, batch, err := r.batchNote(row)
		if err != nil {
			return nil, err
		}
		if batch != 0 && f.Days().Since < p.Until {
			all[batch] = append(all[batch], f)
		}
	}
	return all, nil
}

// batchNote returns the note of an index row, and the id of its batch. That id is 0 for a single note, and for the note
// of an erased user.
func (r *ReadTx) batchNote(row FactRow) (_ attendance.Fact, batch uint64, _ error) {
	f, err := r.Fact(attendance.NoteFact, row.ID)
	if err != nil {
		return f, 0, err
	}
	n, _ := f.Content.(attendance.Note)
	if n.Batch == 0 {
		return f, 0, nil
	}
	if erased, err := r.IsErased(row.Subject); err != nil || erased {
		return f, 0, err
	}
	return f, n.Batch, nil
}

// RollCalls returns a group's roll calls during p, sorted by day.
func (r *ReadTx) RollCalls(group uint64, p attendance.DayRange) ([]attendance.Fact, error) {
	return r.factsOfDays(rollCallBit|group, p)
}

// RollCall returns the roll call of a group in a session of a day, counted from 1, or ErrNotFound.
func (r *ReadTx) RollCall(group uint64, day attendance.Day, session uint8) (attendance.Fact, error) {
	all, err := r.RollCalls(group, day.Only())
	if err != nil {
		return attendance.Fact{}, err
	}
	for _, f := range all {
		if call, _ := f.Content.(attendance.RollCall); call.Session == session {
			return f, nil
		}
	}
	return attendance.Fact{}, ErrNotFound
}

// Closings returns all revisions of a group's closed months that overlap p, sorted by month and revision.
func (r *ReadTx) Closings(group uint64, p attendance.DayRange) (all []attendance.Closing, err error) {
	facts, err := r.ClosingFacts(group, p)
	if err != nil {
		return nil, err
	}
	for _, f := range facts {
		x, _ := f.Content.(attendance.Closing)
		all = append(all, x)
	}
	return all, nil
}

// ClosingFacts is like [ReadTx.Closings], but returns each revision as a fact, with the seq of its event.
func (r *ReadTx) ClosingFacts(group uint64, p attendance.DayRange) (all []attendance.Fact, err error) {
	for k, v := range r.rows(bucketFacts, keyFact(closingBit|group, p.Since+1, nil), idLen) {
		if lastDay := dayOf(k[idLen:]) - 1; lastDay.Month().Since >= p.Until {
			break
		}
		f, err := decodeFact(v)
		if err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

// CountClosings returns the number of revisions of a group's month, without decoding them.
func (r *ReadTx) CountClosings(group uint64, month attendance.DayRange) (n int) {
	for range r.rows(bucketFacts, keyFact(closingBit|group, month.Until, nil), idLen+dayLen) {
		n++
	}
	return n
}

// PlaceFacts returns the places of the site, by id.
func (r *ReadTx) PlaceFacts() ([]attendance.Fact, error) {
	return r.FactsAbout(placeBit, attendance.Always())
}

// Places returns the contents of PlaceFacts from memory. They are read only.
func (r *ReadTx) Places() []attendance.Place { return r.places }

// loadPlaces reads the places into memory, because each check-in with a location needs them.
func (r *ReadTx) loadPlaces() error {
	all, err := r.PlaceFacts()
	if err != nil {
		return err
	}
	r.places = make([]attendance.Place, len(all))
	for i, f := range all {
		r.places[i], _ = f.Content.(attendance.Place)
	}
	return nil
}

// CountFacts returns the number of facts with a subject that apply on a day or later.
func (r *ReadTx) CountFacts(subject uint64, since attendance.Day) (n int) {
	for range r.rows(bucketFacts, keyFact(subject, since+1, nil), idLen) {
		n++
	}
	return n
}

func decodeFact(v []byte) (attendance.Fact, error) {
	f, err := attendance.DecodeFact(v)
	if err != nil {
		return f, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketFacts, err)
	}
	return f, nil
}

// NewFactID allocates the next id for a kind of fact. Ids start at 1, and are never reused.
func (t *Tx) NewFactID(kind attendance.FactKind) (uint64, error) {
	key := []byte{byte(kind)}
	last, _ := binary.Uvarint(t.value(bucketFactIDs, key))
	return last + 1, t.put(bucketFactIDs, key, binary.AppendUvarint(nil, last+1))
}

// PutFact stores a fact in place of its previous version.
func (t *Tx) PutFact(f attendance.Fact) error {
	id := keyFactID(f.Kind(), f.ID)
	subject, err := filedUnder(f.Content)
	if err != nil {
		return err
	}
	key := keyFact(subject, f.Days().Until, id)
	return errors.Join(t.DeleteFact(f), t.put(bucketFacts, key, f.Encode()), t.put(bucketFactIDs, id, key), t.reload(f))
}

// reload refreshes the cached places if the changed fact is a place.
func (t *Tx) reload(changed attendance.Fact) error {
	if changed.Kind() != attendance.PlaceFact {
		return nil
	}
	return t.loadPlaces()
}

// DeleteFact deletes the stored version of a fact, if there is one.
func (t *Tx) DeleteFact(f attendance.Fact) error {
	id := keyFactID(f.Kind(), f.ID)
	key := bytes.Clone(t.value(bucketFactIDs, id))
	if key == nil {
		return nil
	}
	return errors.Join(t.tx.Bucket(bucketFacts).Delete(key), t.tx.Bucket(bucketFactIDs).Delete(id), t.reload(f))
}

// DropFacts deletes at most limit facts that end before the oldest kept day, and returns how many.
func (t *Tx) DropFacts(limit int) (n int, err error) {
	var old []attendance.Fact
	first, err := t.firstDay()
	if err != nil {
		return 0, err
	}
	for v := range t.expiredFacts(first) {
		if len(old) == limit {
			break
		}
		f, err := decodeFact(v)
		if err != nil {
			return 0, err
		}
		old = append(old, f)
	}
	for _, f := range old {
		err = errors.Join(err, t.DeleteFact(f))
		if f.Kind() == attendance.NoteFact {
			err = errors.Join(err, t.ForgetPhoto(f.ID, t.DayAt(t.meta.Clock)))
		}
	}
	return len(old), err
}

// deleteFacts deletes all facts that are filed under a subject.
func (t *Tx) deleteFacts(subject uint64) error {
	all, err := t.FactsAbout(subject, attendance.Always())
	if err != nil {
		return err
	}
	for _, f := range all {
		if err := t.DeleteFact(f); err != nil {
			return err
		}
	}
	return nil
}

// eraseFacts deletes the personal data from the facts about a user.
func (t *Tx) eraseFacts(user uint64) error {
	all, err := t.FactsAbout(user, attendance.Always())
	if err != nil {
		return err
	}
	for _, f := range all {
		if err := t.PutFact(f.Erase()); err != nil {
			return err
		}
	}
	return nil
}
