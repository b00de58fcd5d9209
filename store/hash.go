package store

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"maps"
	"slices"
	"sort"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// StateHash returns a hash of all rows of the replicated state, in order. Nodes at the same applied index have the same
// hash, even if their files differ. The hash excludes rows about the file itself, the Raft configuration, which is only
// informational, and expired idempotency keys, which nodes delete at different times. StateHash reads the whole state,
// which takes seconds per million records.
func (r *ReadTx) StateHash() (attendance.Hash, error) {
	h := sha256.New()
	for _, name := range bucketsOf(r.tx.Tx) {
		writeRow(h, name, nil)
		if bytes.Equal(name, bucketKeys) {
			if err := r.writeKeys(h); err != nil {
				return attendance.Hash{}, err
			}
			continue
		}
		c := r.tx.Bucket(name).Cursor()
		k, v := c.First()
		// Some rows of this bucket are still buffered in memory. Merge them with the stored rows in key order.
		if bytes.Equal(name, bucketTimes) {
			more := r.unwrittenTimes()
			for _, next := range slices.Sorted(maps.Keys(more)) {
				for ; k != nil && string(k) < next; k, v = c.Next() {
					writeRow(h, k, v)
				}
				writeRow(h, []byte(next), more[next])
			}
		}
		for ; k != nil; k, v = c.Next() {
			// Skip the three meta rows that may differ between nodes.
			if !bytes.Equal(name, bucketMeta) || !bytes.Equal(k, rowConfiguration) && !bytes.Equal(k, rowSchema) && !bytes.Equal(k, rowProgress) {
				writeRow(h, k, v)
			}
		}
	}
	return attendance.Hash(h.Sum(nil)), nil
}

// unwrittenTimes returns the rows of the bucket times that are only in memory.
func (r *ReadTx) unwrittenTimes() map[string][]byte {
	rows := make(map[string][]byte)
	for _, tree := range r.mem.trees() {
		tree.Ascend(func(row timeRow) bool {
			rows[string(row.key())] = row.value()
			return true
		})
	}
	return rows
}

// writeKeys hashes the idempotency keys from the UTC day of Meta.KeyFloor on, before which all keys have expired, each
// as a row of the bucket keys. It derives the rows from the events, because check-ins have no stored row. It collects
// one day at a time, because all days together might not fit in memory.
func (r *ReadTx) writeKeys(h hash.Hash) error {
	day := attendance.UTCDay(r.meta.KeyFloor)
	// Find the first event of that day. An event's Elapsed time never falls, even if the clock was set back.
	seq := r.meta.FirstSeq
	seq += uint64(sort.Search(int(r.meta.Seq+1-seq), func(i int) bool {
		e, err := r.Event(seq + uint64(i))
		return err != nil || attendance.UTCDay(e.Elapsed()) >= day // The loop below returns the error.
	}))
	for ; seq <= r.meta.Seq; day++ {
		decisions := make(map[string]uint64) // newest event under each key
		for ; seq <= r.meta.Seq; seq++ {
			e, err := r.Event(seq)
			if err != nil {
				return err
			}
			if attendance.UTCDay(e.Elapsed()) > day {
				break
			}
			if e.DecidesKey() {
				decisions[string(keyKey(day, e.Principal, e.Key))] = seq
			}
		}
		for _, k := range slices.Sorted(maps.Keys(decisions)) {
			e, err := r.Event(decisions[k])
			if err != nil {
				return err
			}
			row, err := r.keyRow(e)
			if err != nil {
				return err
			}
			writeRow(h, []byte(k), attendance.EncodeRow(row.fields()...))
		}
	}
	return nil
}

// writeRow hashes a key and a value after their lengths, so that different rows never yield the same bytes.
func writeRow(h hash.Hash, k, v []byte) {
	var n [8]byte
	binary.BigEndian.PutUint32(n[:4], uint32(len(k)))
	binary.BigEndian.PutUint32(n[4:], uint32(len(v)))
	h.Write(n[:])
	h.Write(k)
	h.Write(v)
}

// Sizes returns the statistics of each bucket. It walks all trees.
func (r *ReadTx) Sizes() map[string]bbolt.BucketStats {
	out := make(map[string]bbolt.BucketStats)
	for _, name := range bucketsOf(r.tx.Tx) {
		out[string(name)] = r.tx.Bucket(name).Stats()
	}
	return out
}
