package store

import (
	"bytes"
	"errors"
	"slices"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// outboxTx is one transaction on the outbox, a node's durable queue of check-ins. Each entry has a position n, and is
// in the bucket of its state: waiting, failed or decided. Two indexes find entries by idempotency key and by user. The
// methods keep those indexes and the counters in OutboxDepth up to date.
type outboxTx struct {
	tx *bbolt.Tx
	OutboxDepth
}

func (t *outboxTx) put(bucket, k, v []byte) error { return t.tx.Bucket(bucket).Put(k, v) }

// decodeOutboxRow decodes the entry at position n from the bucket that holds entries in the given state. A decoding
// error is returned in the field Damaged.
func decodeOutboxRow(n uint64, state OutboxState, v []byte) OutboxEntry {
	e := OutboxEntry{N: n, State: state}
	row := v
	switch state {
	case OutboxFailed:
		e.Damaged = attendance.DecodeRow(v, &e.At, &e.Reason, &row)
	case OutboxDecided:
		var outcome []byte
		if e.Damaged = attendance.DecodeRow(v, &e.At, &outcome, &row); e.Damaged == nil {
			e.Outcome, e.Damaged = attendance.DecodeOutcome(outcome)
		}
	}
	if e.Damaged == nil {
		var recorded OutboxEntry
		recorded, e.Damaged = DecodeOutboxEntry(row)
		e.Command, e.Receipt = recorded.Command, recorded.Receipt
	}
	return e
}

// byKey returns the entry with a principal's idempotency key, whatever its state.
func (t *outboxTx) byKey(p attendance.Principal, key string) (e OutboxEntry, found bool) {
	at := t.tx.Bucket(bucketOutboxKeys).Get(appendKey(nil, p, key))
	if len(at) != 8 {
		return e, false
	}
	// The buckets are in the order of their states.
	for i, bucket := range [][]byte{bucketOutbox, bucketOutboxFailed, bucketOutboxDecided} {
		if v := t.tx.Bucket(bucket).Get(at); v != nil {
			return decodeOutboxRow(seqOf(at), OutboxWaiting+OutboxState(i), v), true
		}
	}
	return e, false
}

// addWaiting stores row as the waiting entry n. subject is a number for the check-in's user or card.
func (t *outboxTx) addWaiting(n, subject uint64, row []byte) error {
	t.Waiting++
	t.Bytes += uint64(len(row))
	err := t.put(bucketOutbox, keySeq(n), row)
	if subject != 0 { // 0 in a damaged row
		err = errors.Join(err, t.put(bucketOutboxUsers, keyPair(subject, n), []byte{}))
	}
	return err
}

// removeWaiting removes the waiting entry n and returns its row, or nil if there is none. The entry's idempotency key
// stays indexed.
func (t *outboxTx) removeWaiting(n uint64) ([]byte, error) {
	bucket := t.tx.Bucket(bucketOutbox)
	row := bytes.Clone(bucket.Get(keySeq(n)))
	if row == nil {
		return nil, nil
	}
	t.Waiting--
	t.Bytes -= min(t.Bytes, uint64(len(row)))
	if err := bucket.Delete(keySeq(n)); err != nil {
		return nil, err
	}
	e := decodeOutboxRow(n, OutboxWaiting, row)
	if e.Damaged == nil {
		return row, t.tx.Bucket(bucketOutboxUsers).Delete(keyPair(e.CheckIn().Subject(), n))
	}
	// A damaged entry's subject is unknown, so search the index, whose keys are subject(8) n(8).
	return row, t.deleteWhere(bucketOutboxUsers, func(k, _ []byte) bool { return len(k) == 16 && seqOf(k[8:]) == n })
}

// removeFailed removes a failed row and returns it, or nil.
func (t *outboxTx) removeFailed(n uint64) (e OutboxEntry, row []byte, err error) {
	bucket := t.tx.Bucket(bucketOutboxFailed)
	v := bucket.Get(keySeq(n))
	if v == nil {
		return e, nil, nil
	}
	var at attendance.Millis
	var reason string
	if err := attendance.DecodeRow(v, &at, &reason, &row); err != nil || row == nil {
		row = []byte{} // the row exists, but nothing in it can be decoded
	}
	e = decodeOutboxRow(n, OutboxFailed, v)
	t.Failed--
	t.Bytes -= min(t.Bytes, uint64(len(row)))
	return e, row, bucket.Delete(keySeq(n))
}

// deleteKey deletes the key of an entry.
func (t *outboxTx) deleteKey(n uint64, e OutboxEntry) error {
	isOwn := func(_, v []byte) bool { return len(v) == 8 && seqOf(v) == n }
	if e.Damaged != nil {
		return t.deleteWhere(bucketOutboxKeys, isOwn)
	}
	keys, key := t.tx.Bucket(bucketOutboxKeys), appendKey(nil, e.Command.Principal, e.Command.Key)
	if !isOwn(key, keys.Get(key)) { // A copy with an earlier receipt has taken the key over.
		return nil
	}
	return keys.Delete(key)
}

// deleteWhere searches a whole bucket. It is for damaged rows, whose index keys are unknown.
func (t *outboxTx) deleteWhere(bucket []byte, match func(k, v []byte) bool) error {
	b := t.tx.Bucket(bucket)
	var found [][]byte
	c := b.Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		if match(k, v) {
			found = append(found, slices.Clone(k))
		}
	}
	return deleteAll(b, found)
}

// trimDecided deletes the oldest decisions beyond the number to keep, at most two per call.
func (t *outboxTx) trimDecided(keep int) error {
	b := t.tx.Bucket(bucketOutboxDecided)
	for range 2 {
		if t.Decided <= uint64(keep) {
			return nil
		}
		k, v := b.Cursor().First()
		if k == nil {
			t.Decided = 0
			return nil
		}
		if err := t.deleteDecided(decodeOutboxRow(seqOf(k), OutboxDecided, v)); err != nil {
			return err
		}
	}
	return nil
}

// deleteDecided deletes a decided entry and its key, if the entry still exists.
func (t *outboxTx) deleteDecided(e OutboxEntry) error {
	b := t.tx.Bucket(bucketOutboxDecided)
	if b.Get(keySeq(e.N)) == nil {
		return nil
	}
	t.Decided--
	return errors.Join(b.Delete(keySeq(e.N)), t.deleteKey(e.N, e))
}
