package store

import (
	"bytes"
	"iter"
)

// The buckets in optionalBuckets exist only once they have had a row. The methods in this file treat a missing bucket
// as empty, and put creates it.

// value returns the value of a key, or nil. The result points into the database, and is valid only during the
// transaction.
func (r *ReadTx) value(bucket, key []byte) []byte { return r.tx.value(bucket, key) }

// rows yields the rows with keys at or after from that share its first prefixLen bytes. Keys and values point into the
// database, and are valid only during the transaction.
func (r *ReadTx) rows(bucket, from []byte, prefixLen int) iter.Seq2[[]byte, []byte] {
	return func(yield func(k, v []byte) bool) {
		c := r.tx.cursor(bucket)
		if c == nil {
			return
		}
		defer r.tx.release(bucket, c)

		for k, v := c.Seek(from); k != nil && bytes.HasPrefix(k, from[:prefixLen]); k, v = c.Next() {
			if !yield(k, v) {
				return
			}
		}
	}
}

func (t *Tx) put(bucket, key, value []byte) error {
	b, err := t.tx.CreateBucketIfNotExists(bucket)
	if err != nil {
		return err
	}
	return b.Put(key, value)
}

func (t *Tx) delete(bucket, key []byte) error {
	if b := t.tx.Bucket(bucket); b != nil {
		return b.Delete(key)
	}
	return nil
}
