package attendance

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// Nodes compare their histories by hashes, so a value must have the same bytes on every node and in every release.
// Protobuf does not guarantee that. This file defines the canonical encoding, which does: a value has exactly one
// encoding, and an encoding exactly one value.
//
// Fields are written in a fixed order. An integer is a minimal varint (zigzag if signed), a string follows its length,
// and a bool is one byte. Every stored layout starts with a version byte. A new field is appended in a new version, and
// all earlier versions stay readable (tests/compat).

// ErrCanon reports that stored bytes are not a canonical encoding: the file is damaged or is from a newer version.
var ErrCanon = errors.New("not a canonical encoding")

// Writer appends canonical fields to a byte slice. The zero value is ready to use.
type Writer struct{ b []byte }

// NewWriter returns a writer that appends to b.
func NewWriter(b []byte) *Writer { return &Writer{b: b} }

// Data returns the bytes written so far.
func (w *Writer) Data() []byte { return w.b }

// Uint writes an unsigned integer.
func (w *Writer) Uint(v uint64) { w.b = binary.AppendUvarint(w.b, v) }

// Int writes a signed integer.
func (w *Writer) Int(v int64) { w.b = binary.AppendVarint(w.b, v) }

// Millis writes an instant or a duration.
func (w *Writer) Millis(m Millis) { w.Int(int64(m)) }

// Bool writes one byte, 0 or 1.
func (w *Writer) Bool(v bool) {
	if v {
		w.b = append(w.b, 1)
	} else {
		w.b = append(w.b, 0)
	}
}

// String writes a string after its length.
func (w *Writer) String(s string) {
	w.Uint(uint64(len(s)))
	w.b = append(w.b, s...)
}

// Bytes writes a byte string after its length.
func (w *Writer) Bytes(b []byte) { w.b = appendBytes(w.b, b) }

func appendBytes(to, b []byte) []byte { return append(binary.AppendUvarint(to, uint64(len(b))), b...) }

// IDs writes a list of ids after its length.
func (w *Writer) IDs(ids []uint64) {
	w.Uint(uint64(len(ids)))
	for _, id := range ids {
		w.Uint(id)
	}
}

// Reader reads canonical fields from a byte slice. After the first error every field reads as zero, and Err returns
// that error. The returned values share no memory with the input, which may belong to a database transaction.
type Reader struct {
	b   []byte
	err error
}

// NewReader returns a reader of b.
func NewReader(b []byte) *Reader { return &Reader{b: b} }

// Err returns the first error. Unread bytes are an error, too.
func (r *Reader) Err() error {
	if r.err == nil && len(r.b) > 0 {
		return fmt.Errorf("%w: %d unread bytes", ErrCanon, len(r.b))
	}
	return r.err
}

func (r *Reader) fail(what string) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrCanon, what)
	}
	r.b = nil
}

// Version reads a version byte, which must be within 1 … newest.
func (r *Reader) Version(newest uint64) uint64 {
	v := r.Uint()
	if r.err == nil && (v == 0 || v > newest) {
		r.fail(fmt.Sprintf("layout version %d: this binary reads 1 … %d", v, newest))
	}
	return v
}

// Uint reads an unsigned integer.
func (r *Reader) Uint() uint64 {
	if len(r.b) > 0 && r.b[0] < 0x80 { // Most integers take one byte.
		v := r.b[0]
		r.b = r.b[1:]
		return uint64(v)
	}
	v, n := binary.Uvarint(r.b)
	if n <= 0 || (n > 1 && r.b[n-1] == 0) { // a last byte 0 is a longer form of the same value
		r.fail("bad integer")
		return 0
	}
	r.b = r.b[n:]
	return v
}

// Uint8 reads an unsigned integer of at most 8 bits.
func (r *Reader) Uint8() uint8 { return narrow[uint8](r, r.Uint()) }

// Uint32 reads an unsigned integer of at most 32 bits.
func (r *Reader) Uint32() uint32 { return narrow[uint32](r, r.Uint()) }

// Int reads a signed integer.
func (r *Reader) Int() int64 {
	u := r.Uint()
	// Undo the zigzag encoding, which keeps the sign in the lowest bit.
	v := int64(u >> 1)
	if u&1 != 0 {
		v = ^v
	}
	return v
}

// Int32 reads a signed integer of at most 32 bits.
func (r *Reader) Int32() int32 { return narrow[int32](r, r.Int()) }

// narrow converts v to a smaller type, and fails the reader if v does not fit.
func narrow[T uint8 | uint32 | int32, V uint64 | int64](r *Reader, v V) T {
	if v != V(T(v)) {
		r.fail("integer is out of range")
		return 0
	}
	return T(v)
}

// Millis reads an instant or a duration.
func (r *Reader) Millis() Millis { return Millis(r.Int()) }

// Bool reads one byte, 0 or 1.
func (r *Reader) Bool() bool {
	if len(r.b) == 0 || r.b[0] > 1 {
		r.fail("bad bool")
		return false
	}
	v := r.b[0] == 1
	r.b = r.b[1:]
	return v
}

// String reads a string.
func (r *Reader) String() string { return string(r.take()) }

// Bytes reads a byte string; nil when it is empty.
func (r *Reader) Bytes() []byte {
	b := r.take()
	if len(b) == 0 {
		return nil
	}
	return slices.Clone(b)
}

// take reads a byte string without copying it.
func (r *Reader) take() []byte {
	n := r.Uint()
	if n > uint64(len(r.b)) {
		r.fail("length exceeds the data")
		return nil
	}
	b := r.b[:n]
	r.b = r.b[n:]
	return b
}

// IDs reads a list of ids; nil when it is empty.
func (r *Reader) IDs() []uint64 {
	n := r.Uint()
	if n > uint64(len(r.b)) { // an id takes at least one byte
		r.fail("length exceeds the data")
		return nil
	}
	if n == 0 {
		return nil
	}
	ids := make([]uint64, n)
	for i := range ids {
		ids[i] = r.Uint()
	}
	return ids
}

// codec writes the fields of a value to w, or reads them from r if r is set. A type's canon method lists its fields
// once for both directions, so the encoder and the decoder cannot differ.
type codec struct {
	w        *Writer
	r        *Reader
	personal *codec // encodes the separate part for personal data; nil if there is no such part
}

// version writes or checks the version byte of a layout that has only had version 1.
func (c codec) version() {
	if c.r != nil {
		c.r.Version(1)
	} else {
		c.w.Uint(1)
	}
}

// layout writes or reads the version byte of a layout whose versions 2, 3, … append fields, and returns the version.
// needs[0] reports whether the value needs version 2, needs[1] version 3, and so on. A value is written with the lowest
// possible version, so older values keep their bytes.
func (c codec) layout(needs ...bool) uint64 {
	if c.r != nil {
		return c.r.Version(uint64(len(needs)) + 1)
	}
	version := uint64(1)
	for i, needed := range needs {
		if needed {
			version = uint64(i) + 2
		}
	}
	c.w.Uint(version)
	return version
}

// requireExtension fails the decoding unless needed is true. Callers pass whether the optional fields that were just
// read are set. If all are zero, the value has a shorter encoding, and only that encoding is canonical.
func (c codec) requireExtension(needed bool) {
	if !needed {
		c.r.fail("appended fields are empty")
	}
}

// fields writes or reads the fields that the pointers refer to, in this order.
func (c codec) fields(pointers ...any) {
	for _, p := range pointers {
		switch p := p.(type) {
		case *uint64:
			field(c, p, (*Writer).Uint, (*Reader).Uint)
		case *Millis:
			field(c, p, (*Writer).Millis, (*Reader).Millis)
		case *bool:
			field(c, p, (*Writer).Bool, (*Reader).Bool)
		case *string:
			field(c, p, (*Writer).String, (*Reader).String)
		case *[]byte:
			field(c, p, (*Writer).Bytes, (*Reader).Bytes)
		case []byte: // an array, which must have its exact length
			if c.r == nil {
				c.w.Bytes(p)
			} else if b := c.r.take(); copy(p, b) != len(p) || len(b) != len(p) {
				c.r.fail("array has another length")
			}
		case *[]uint64:
			field(c, p, (*Writer).IDs, (*Reader).IDs)
		case *uint8:
			field(c, p, func(w *Writer, v uint8) { w.Uint(uint64(v)) }, (*Reader).Uint8)
		case *uint32:
			field(c, p, func(w *Writer, v uint32) { w.Uint(uint64(v)) }, (*Reader).Uint32)
		case *int32:
			field(c, p, func(w *Writer, v int32) { w.Int(int64(v)) }, (*Reader).Int32)
		default:
			panic("a field has no canonical encoding")
		}
	}
}

// field writes or reads one field, with the given methods of Writer and Reader.
func field[T any](c codec, p *T, write func(*Writer, T), read func(*Reader) T) {
	if c.r != nil {
		*p = read(c.r)
	} else {
		write(c.w, *p)
	}
}

// items writes or reads a list of at most maxLen items after its length; nil when it is empty.
func items[T any](c codec, list *[]T, maxLen uint64, canon func(*T, codec)) {
	n := uint64(len(*list))
	c.fields(&n)
	if c.r != nil && n > 0 {
		if n > maxLen {
			c.r.fail("list is too long")
			return
		}
		*list = make([]T, n)
	}
	for i := range *list {
		canon(&(*list)[i], c)
	}
}

// EncodeRow returns the canonical encoding of the fields, with layout version 1. Pass each field as a pointer, and an
// array as a slice.
func EncodeRow(fields ...any) []byte {
	return encode(func(c codec) {
		c.version()
		c.fields(fields...)
	})
}

// DecodeRow decodes the result of EncodeRow into the fields. After an error, the remaining fields are set to zero.
func DecodeRow(b []byte, fields ...any) error {
	r := NewReader(b)
	c := codec{r: r}
	c.version()
	c.fields(fields...)
	return r.Err()
}

// Hash is a SHA-256 hash.
type Hash [sha256.Size]byte

// String returns the hash in hexadecimal.
func (h Hash) String() string { return fmt.Sprintf("%x", h[:]) }

// Chain returns the chain hash after an event. It covers the event's bytes and, through prev, all earlier events, so
// nodes with the same chain hash after the same event have the same history. Personal data is included only as a hash.
func Chain(prev Hash, event []byte) Hash {
	h := sha256.New()
	h.Write([]byte("hadir-chain-1"))
	h.Write(prev[:])
	h.Write(eraseInto(make([]byte, 0, 256), event)) // A check-in fits into this buffer, which stays on the stack.
	var out Hash
	h.Sum(out[:0])
	return out
}

// encode returns the bytes that a canon method writes.
func encode(canon func(codec)) []byte {
	w := NewWriter(make([]byte, 0, 240))
	canon(codec{w: w})
	return w.Data()
}

// decode reads a value with its canon method. It fails if any bytes remain.
func decode[T any](b []byte, canon func(*T, codec)) (T, error) {
	var state struct { // Both fields escape to the heap, and one struct needs only one allocation.
		value  T
		reader Reader
	}
	state.reader.b = b
	canon(&state.value, codec{r: &state.reader})
	if err := state.reader.Err(); err != nil {
		var none T
		return none, err
	}
	return state.value, nil
}
