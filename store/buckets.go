package store

import (
	"bytes"

	"go.etcd.io/bbolt"
)

// boltTx is a transaction that keeps the buckets it has opened. bbolt does so only while it writes; otherwise it
// searches and copies a bucket for each row that is read.
type boltTx struct {
	*bbolt.Tx
	opened []openedBucket
}

type openedBucket struct {
	name   []byte
	bucket *bbolt.Bucket
}

// Bucket returns a bucket, or nil if the state lacks it.
func (t *boltTx) Bucket(name []byte) *bbolt.Bucket {
	if t.Writable() {
		return t.Tx.Bucket(name)
	}
	for _, o := range t.opened {
		if bytes.Equal(o.name, name) {
			return o.bucket
		}
	}
	b := t.Tx.Bucket(name)
	t.opened = append(t.opened, openedBucket{name, b})
	return b
}
