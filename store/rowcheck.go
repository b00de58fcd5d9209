package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file checks that the rows of state.db can be decoded and agree with each other, for example that each user is in
// the index of identifiers. A seq is an event's sequence number. The checks test only invariants that every release has
// maintained, so that an old file passes. Their errors contain no personal data.

// checkEvents checks the events from a given seq up to the next permanent checkpoint, and returns the seq after them.
// Each event must decode, have its index rows, and continue the hash chain, which also covers its personal data.
func (r *ReadTx) checkEvents(from uint64) (next uint64, err error) {
	m := r.meta
	from = max(from, m.FirstSeq)
	// Round from up to a multiple of chainEvery, where the hash is stored permanently.
	last := min(m.Seq, from+chainEvery-1-(from-1)%chainEvery)
	// The hash is unknown after deleted events, and after one that was erased without a salt.
	sum, known := r.ChainAt(from - 1)
	known = known || from == 1

	events, recent := r.tx.Bucket(bucketEvents).Cursor(), r.tx.Bucket(bucketRecent)
	days := r.tx.Bucket(bucketDays).Cursor()
	k, v := events.Seek(keySeq(from))
	for seq := from; seq <= last; seq++ {
		if len(k) != idLen || seqOf(k) != seq {
			return 0, fmt.Errorf("event %d is missing", seq)
		}
		e, err := attendance.DecodeEvent(v)
		if err != nil || e.Seq != seq {
			return 0, fmt.Errorf("event %d cannot be decoded", seq)
		}
		// A record that a time correction has withdrawn has no index rows.
		if !r.hasRecordRows(e, days.Seek) && !r.IsWithdrawn(seq) {
			return 0, fmt.Errorf("event %d does not match the indexes", seq)
		}

		// Extend the hash, and compare it with each copy that is stored for this event. A stored copy also makes an
		// unknown hash known again.
		sum, known = attendance.Chain(sum, v), known && !attendance.Unchained(v)
		var checkpoints [][]byte
		if seq%chainEvery == 0 {
			checkpoints = append(checkpoints, r.value(bucketChain, k))
		}
		if seq+recentEvents >= m.Seq && recent.Get(k) != nil {
			checkpoints = append(checkpoints, recent.Get(k))
		}
		if seq == m.Seq {
			checkpoints = append(checkpoints, m.Chain[:])
		}
		for _, stored := range checkpoints {
			if len(stored) != len(sum) || known && attendance.Hash(stored) != sum {
				return 0, fmt.Errorf("chain hash does not match the events from %d to %d", from, seq)
			}
			sum, known = attendance.Hash(stored), true
		}
		k, v = events.Next()
	}
	return last + 1, nil
}

// hasRecordRows reports whether the buckets days and times list the check-in that e accepts. It is true for any other
// event.
func (r *ReadTx) hasRecordRows(e attendance.Event, seekDay func([]byte) (k, v []byte)) bool {
	row, ok := timeOf(e)
	if !ok {
		return true
	}
	tap, _ := e.Detail.(attendance.Tap)
	key := keyDay(tap.Day, tap.At, e.Seq)
	value := encodeDayRow(tap.Kind, tap.UserID, e.ReceivedBy())
	if k, v := seekDay(key); !bytes.Equal(k, key) || !bytes.Equal(v, value) {
		return false
	}
	// The row in times may be missing if it has expired, or is still buffered in memory.
	if row.at < r.meta.Floor || e.Seq > r.mem.written && (r.mem.active.Has(row) || r.mem.frozen.Has(row)) {
		return true
	}
	return bytes.Equal(r.value(bucketTimes, row.key()), row.value())
}

// rowChecks lists, by bucket, functions that report whether a row is valid. A function may panic on a row that is too
// short, which progress.step reports as corruption.
var rowChecks = []struct {
	bucket []byte
	sound  func(r *ReadTx, k, v []byte) bool
}{
	{bucketUsers, func(r *ReadTx, k, v []byte) bool {
		u, err := attendance.DecodeUser(v)
		unlisted := func(id attendance.Identifier) bool {
			return id.Key() != "" && !bytes.Equal(r.value(bucketIdentifiers, []byte(id.Key())), k)
		}
		return err == nil && u.ID == seqOf(k) && !slices.ContainsFunc(u.Indexed(), unlisted)
	}},
	{bucketIdentifiers, func(r *ReadTx, _, v []byte) bool { return r.value(bucketUsers, v) != nil }},
	{bucketGroups, func(_ *ReadTx, k, v []byte) bool {
		g, err := attendance.DecodeGroup(v)
		return err == nil && g.ID == seqOf(k)
	}},
	{bucketArchive, func(r *ReadTx, k, v []byte) bool {
		g, err := attendance.DecodeGroup(v)
		return err == nil && g.ID == seqOf(k) && r.value(bucketGroups, k) == nil
	}},
	{bucketListChanges, func(r *ReadTx, k, v []byte) bool {
		c, err := decodeListChange(k, v)
		if err != nil {
			return false
		}
		unlisted := func(group uint64) bool {
			return r.value(bucketFormerMembers, keyOnDay(group, c.Day, seqOf(k))) == nil
		}
		return !slices.ContainsFunc(c.Before, unlisted)
	}},
	{bucketFormerMembers, func(r *ReadTx, k, _ []byte) bool { return r.value(bucketUsers, k[idLen+dayLen:]) != nil }},
	{bucketOtherKinds, decodes(decodeDaySet)},
	{bucketMembers, mirroredIn(bucketMemberships)},
	{bucketMemberships, mirroredIn(bucketMembers)},
	{bucketPeriods, mirroredIn(bucketUserPeriods)},
	{bucketPeriods, decodes(decodeDaySet)},
	{bucketUserPeriods, mirroredIn(bucketPeriods)},
	{bucketPromotions, decodes(attendance.DecodePromotion)},
	{bucketTokens, func(_ *ReadTx, k, v []byte) bool {
		t, err := attendance.DecodeToken(v)
		return err == nil && t.ID == seqOf(k)
	}},
	{bucketTokenHashes, func(r *ReadTx, k, v []byte) bool {
		t, err := r.Token(seqOf(v))
		return err == nil && bytes.Equal(t.Hash[:], k)
	}},
	{bucketSecrets, func(_ *ReadTx, k, v []byte) bool {
		s, err := attendance.DecodeSecret(v)
		return err == nil && s.Name == string(k)
	}},
	{bucketSignIns, func(_ *ReadTx, k, v []byte) bool {
		s, err := decodeSignIn(v)
		return err == nil && bytes.Equal(k, keyPair(s.UserID, uint64(s.ID)))
	}},
	{bucketFacts, func(r *ReadTx, k, v []byte) bool {
		f, err := attendance.DecodeFact(v)
		return err == nil && bytes.Equal(r.value(bucketFactIDs, keyFactID(f.Kind(), f.ID)), k)
	}},
	{bucketFactIDs, func(r *ReadTx, k, v []byte) bool { return len(k) == 1 || r.value(bucketFacts, v) != nil }},
	{bucketKeys, func(_ *ReadTx, _, v []byte) bool { return attendance.DecodeRow(v, new(KeyRow).fields()...) == nil }},
	{bucketOverlay, func(_ *ReadTx, _, v []byte) bool {
		return attendance.DecodeRow(v, new(attendance.Millis), new(attendance.Millis)) == nil
	}},
	{bucketOpen, func(r *ReadTx, k, _ []byte) bool { return r.value(bucketEvents, k) != nil }},
	{bucketClaims, func(_ *ReadTx, _, v []byte) bool {
		return attendance.DecodeRow(v, new(uint8), new(attendance.Millis)) == nil
	}},
	{bucketStats, func(_ *ReadTx, k, v []byte) bool {
		_, n := binary.Uvarint(v)
		return n == len(v) && slices.Contains([]byte{statMinute, statNode, statType}, k[dayLen])
	}},
	{bucketMachines, func(r *ReadTx, k, _ []byte) bool {
		_, err := r.Machine(seqOf(k))
		return err == nil
	}},
	{bucketBundles, func(_ *ReadTx, k, v []byte) bool {
		_, err := decodeLine(k, v)
		return err == nil
	}},
	{bucketPhones, func(r *ReadTx, k, _ []byte) bool {
		_, err := r.Phones(seqOf(k))
		return err == nil
	}},
	{bucketTimeCorrections, func(_ *ReadTx, _, v []byte) bool {
		return attendance.DecodeRow(v, new(attendance.TimeCorrection).Fields()...) == nil
	}},
	{bucketStretches, func(_ *ReadTx, _, v []byte) bool {
		return attendance.DecodeRow(v, new(attendance.ClockRun).Fields()...) == nil
	}},
	{bucketWithdrawn, func(r *ReadTx, k, _ []byte) bool { return r.value(bucketEvents, k) != nil }},
	{bucketDatings, decodes(decodeDating)},
	{bucketSaves, decodes(decodeSaves)},
	{bucketActs, decodes(decodeNamedAct)},
	{bucketActNames, func(r *ReadTx, _, v []byte) bool { return r.value(bucketActs, v) != nil }},
	{bucketActCommands, decodes(decodeActCommand)},
	{bucketActRows, func(r *ReadTx, k, _ []byte) bool {
		c, ok, err := r.actCommandAt(seqOf(k[2*idLen:]))
		return err == nil && ok && c.act == seqOf(k)
	}},
	{bucketEnded, isSoundEnded},
	{bucketTurnedAway, func(r *ReadTx, k, _ []byte) bool { return r.value(bucketEvents, k[idLen+dayLen:]) != nil }},
	{bucketLockouts, decodes(decodeLockout)},
	{bucketReplaced, isSoundReplaced},
	{bucketPrinted, isSoundPrinted},
	{bucketUndone, decodes(decodeUndoneRow)},
	{bucketPhotos, isSoundPhotoPart},
	{bucketPhotoNotes, isSoundPhoto},
	{bucketPhotoDays, isSoundPhotoDay},
	{bucketItems, func(r *ReadTx, k, _ []byte) bool {
		_, err := r.Item(string(k))
		return err == nil
	}},
}

// decodes returns a check that a row's value can be decoded.
func decodes[T any](decode func([]byte) (T, error)) func(*ReadTx, []byte, []byte) bool {
	return func(_ *ReadTx, _, v []byte) bool {
		_, err := decode(v)
		return err == nil
	}
}

// mirroredIn returns a check that a bucket has the same membership, with user and group exchanged.
func mirroredIn(bucket []byte) func(*ReadTx, []byte, []byte) bool {
	return func(r *ReadTx, k, _ []byte) bool {
		return r.value(bucket, keyMember(seqOf(k[idLen+1:]), Part(k[idLen]), seqOf(k))) != nil
	}
}

// checkRows runs one of rowChecks on at most limit rows from a key on. It returns the next key, or nil at the end.
func (r *ReadTx) checkRows(check int, from []byte, limit int) (next []byte, err error) {
	c := rowChecks[check]
	for k, v := range r.rows(c.bucket, from, 0) {
		if limit--; limit < 0 {
			return bytes.Clone(k), nil
		}
		if !c.sound(r, k, v) {
			return nil, fmt.Errorf("a row of bucket %s is wrong", c.bucket)
		}
	}
	return nil, nil
}

// checkScalars repeats the checks of OpenState, and verifies that the stored meta row equals the copy in memory.
func (r *ReadTx) checkScalars() error {
	stored, err := newReadTx(r.tx.Tx)
	if err != nil {
		return err
	}
	if stored.meta != r.meta {
		return errors.New("the meta row has changed")
	}
	for _, name := range bucketsOf(r.tx.Tx) {
		if r.tx.Bucket(name) == nil {
			return fmt.Errorf("bucket %s is missing", name)
		}
	}
	if k, _ := r.tx.Bucket(bucketEvents).Cursor().First(); k != nil && seqOf(k) != r.meta.FirstSeq {
		return fmt.Errorf("first event is %d instead of %d", seqOf(k), r.meta.FirstSeq)
	}
	return r.checkTail()
}
