package store

import (
	"bytes"
	"fmt"
	"hash/crc32"

	"github.com/hadir-school/hadir/attendance"
)

// encodeItem returns the row of an item, which is a named value that all nodes share, such as the school's logo. The
// row has its own checksum, because no event contains the value, and so the hash chain does not cover it.
func encodeItem(item attendance.Item) []byte {
	w := attendance.NewWriter(nil)
	w.Uint(item.Version)
	w.Bytes(item.Value)
	w.Uint(uint64(crc32.ChecksumIEEE(append([]byte(item.Name), w.Data()...))))
	return w.Data()
}

// Item returns the named item. If the item does not exist, the result has version 0 and no value.
func (r *ReadTx) Item(name string) (attendance.Item, error) {
	item := attendance.Item{Name: name}
	row := r.value(bucketItems, []byte(name))
	if row == nil {
		return item, nil
	}
	fields := attendance.NewReader(row)
	item.Version, item.Value = fields.Uint(), fields.Bytes()
	if !bytes.Equal(row, encodeItem(item)) {
		return attendance.Item{}, fmt.Errorf("%w: %s: checksum of %q does not match", ErrCorrupt, bucketItems, name)
	}
	return item, nil
}

// ItemVersion returns the version of an item without copying its value; 0 if it does not exist.
func (r *ReadTx) ItemVersion(name string) uint64 {
	return attendance.NewReader(r.value(bucketItems, []byte(name))).Uint()
}

// ItemNames returns the names of the items with a prefix, in order.
func (r *ReadTx) ItemNames(prefix string) (names []string) {
	for k := range r.rows(bucketItems, []byte(prefix), len(prefix)) {
		names = append(names, string(k))
	}
	return names
}

// PutItem stores an item, or deletes it if its value is empty.
func (t *Tx) PutItem(item attendance.Item) error {
	if item.Name == attendance.RemoteAccessItem { // It decides how far a request is trusted.
		t.principals = nil
	}
	if len(item.Value) == 0 {
		return t.delete(bucketItems, []byte(item.Name))
	}
	return t.put(bucketItems, []byte(item.Name), encodeItem(item))
}
