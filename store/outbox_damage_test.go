package store

import (
	"crypto/rand"
	"path/filepath"
	"slices"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/tests/scratch"
)

// overwriteOutboxRow replaces a row with bytes that cannot be decoded.
func overwriteOutboxRow(t *testing.T, o *Outbox, bucket, key []byte) {
	t.Helper()
	if err := o.db.Update(func(tx *bbolt.Tx) error { return tx.Bucket(bucket).Put(key, []byte{0xff}) }); err != nil {
		t.Fatal(err)
	}
}

// With counters of zero, the next check-in would overwrite the first entry.
func TestOutboxWithDamagedCountersStaysClosedButReadable(t *testing.T) {
	path := filepath.Join(scratch.Dir(t), "node.db")
	o, closeFile := openOutbox(t, path, OutboxOptions{})
	mustPut(t, o, checkIn(7, "k1"))
	overwriteOutboxRow(t, o, bucketOutboxMeta, rowCounters)
	closeFile()

	n, err := OpenNode(path, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Outbox(OutboxOptions{}); err == nil {
		t.Error("the outbox was opened")
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}

	var keys []string
	_, err = ReadOutbox(path, func(e OutboxEntry) error {
		keys = append(keys, e.Command.Key)
		return nil
	})
	if err != nil || !slices.Equal(keys, []string{"k1"}) {
		t.Errorf("got %q, %v, want the waiting check-in", keys, err)
	}
}

func TestRetryIsRecordedAgainIfItsSettledEntryIsDamaged(t *testing.T) {
	for bucket, settle := range map[string]func(*Outbox) error{
		string(bucketOutboxDecided): func(o *Outbox) error {
			return o.Decide(OutboxDecision{N: 1, Outcome: decided(1)})
		},
		string(bucketOutboxFailed): func(o *Outbox) error { return o.Fail(1, "invalid", testClock) },
	} {
		t.Run(bucket, func(t *testing.T) {
			o := newOutbox(t, OutboxOptions{})
			e := mustPut(t, o, checkIn(7, "k1"))
			if err := settle(o); err != nil {
				t.Fatal(err)
			}
			overwriteOutboxRow(t, o, []byte(bucket), keySeq(e.N))

			mustPut(t, o, checkIn(7, "k1"))
			if _, err := o.Dismiss(e.N); err != nil { // This must leave the key of the new entry.
				t.Fatal(err)
			}
			if got, err := o.Find(e.Command.Principal, "k1"); err != nil || got.State != OutboxWaiting {
				t.Errorf("got %+v, %v, want a waiting entry", got, err)
			}
		})
	}
}
