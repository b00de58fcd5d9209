package store

import (
	"bytes"

	"go.etcd.io/bbolt"
)

// boltTx is a bbolt transaction that caches the buckets it has opened, each with one reusable cursor. bbolt itself
// caches buckets only in write transactions, and allocates a cursor for each Get. Without this cache, those allocations
// would be more than half of the garbage that a report produces.
type boltTx struct {
	*bbolt.Tx
	opened []openedBucket
}

type openedBucket struct {
	name   []byte
	bucket *bbolt.Bucket
	idle   *bbolt.Cursor // nil while it is in use
}

// Bucket returns a bucket, or nil if the state lacks it.
func (t *boltTx) Bucket(name []byte) *bbolt.Bucket {
	if t.Writable() { // It may have been created since the last call.
		return t.Tx.Bucket(name)
	}
	return t.open(name).bucket
}

func (t *boltTx) open(name []byte) *openedBucket {
	for i := len(t.opened) - 1; i >= 0; i-- { // The buckets of inner loops are opened last.
		if bytes.Equal(t.opened[i].name, name) {
			return &t.opened[i]
		}
	}
	t.opened = append(t.opened, openedBucket{name: name, bucket: t.Tx.Bucket(name)})
	return &t.opened[len(t.opened)-1]
}

// cursor returns a cursor at an undefined position, or nil if the bucket does not exist. The caller must pass the
// cursor to release when it is done.
func (t *boltTx) cursor(name []byte) *bbolt.Cursor {
	o := t.open(name)
	if t.Writable() {
		o.bucket = t.Tx.Bucket(name)
	}

	c := o.idle
	o.idle = nil
	switch {
	case o.bucket == nil:
		return nil
	case c == nil || c.Bucket() != o.bucket:
		return o.bucket.Cursor()
	}
	return c
}

// release makes a cursor available for the next read of its bucket.
func (t *boltTx) release(name []byte, c *bbolt.Cursor) { t.open(name).idle = c }

// value returns the value of a key, or nil. The result points into the database, and is valid only during the
// transaction.
func (t *boltTx) value(bucket, key []byte) []byte {
	c := t.cursor(bucket)
	if c == nil {
		return nil
	}

	k, v := c.Seek(key)
	t.release(bucket, c)
	if !bytes.Equal(k, key) {
		return nil
	}
	return v
}
