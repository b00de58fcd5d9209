package store

import (
	"bytes"
	"iter"
)

// The methods in this file also work on optionalBuckets: a missing bucket is like an empty one.

// value returns the value of a key, or nil. It is memory of the database.
func (r *ReadTx) value(bucket, key []byte) []byte { return r.tx.value(bucket, key) }

// rows yields the rows from a key on that share its first prefixLen bytes. They are memory of the database.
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
