package attendance

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// The canonical encoding: fields in a fixed order, integers as minimal varints (signed ones zigzag), strings and byte
// strings after their length, one byte for a bool. A value has exactly one encoding and an encoding exactly one value,
// so equal bytes mean equal content. Every stored layout starts with a version byte. A new field is appended in a new
// version, and all earlier versions stay readable (tests/compat).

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
	v := int64(u >> 1)
	if u&1 != 0 {
		v = ^v
	}
	return v
}

// Int32 reads a signed integer of at most 32 bits.
func (r *Reader) Int32() int32 { return narrow[int32](r, r.Int()) }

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
// nodes with the same chain hash at the same seq have the same history. Personal data is included only as a hash.
func Chain(prev Hash, event []byte) Hash {
	h := sha256.New()
	h.Write([]byte("hadir-chain-1"))
	h.Write(prev[:])
	h.Write(eraseInto(make([]byte, 0, 256), event)) // A check-in fits into this buffer, which stays on the stack.
	var out Hash
	h.Sum(out[:0])
	return out
}

// BodyHash is the part of a SHA-256 hash that is stored with an idempotency key.
type BodyHash [16]byte

// BodyHash returns the hash that detects the reuse of an idempotency key for a different request. It covers the
// operation and the fields that the client chose. Fields that the receiving node adds (time of receipt, salted password
// hashes, generated secrets) are excluded, so that a retry has the same hash.
func (c Command) BodyHash() BodyHash {
	w := NewWriter(make([]byte, 0, 128))
	w.String("hadir-body-1")
	w.Uint(uint64(c.Body.Op()))
	c.Body.canon(codec{w: w})
	sum := sha256.Sum256(w.Data())
	return BodyHash(sum[:16])
}

// The canon methods of command bodies write the input of [Command.BodyHash]. A field from a later command level is
// written only if it is set, so that a retry of an older request still has the same hash after an upgrade.

func (b CheckIn) canon(c codec) {
	if b.BySchedule { // Kind is then the node's estimate, which may differ in a retry.
		b.Kind = 0
	}
	c.fields(&b.UserID, (*uint8)(&b.Kind))
	b.Location.canon(c)
	c.fields(&b.ClientTime, &b.Offline)
	if b.Badge.Value != "" { // The value is also empty after an erasure.
		c.fields(&b.Badge.Value)
	}
}

func (b Resolve) canon(c codec) {
	c.fields(&b.Seq, &b.Accept, &b.Note)
	if b.At != 0 {
		c.fields(&b.At)
	}
}

func (b PutUser) canon(c codec) {
	c.fields(&b.UserID, &b.Name, &b.Email, (*uint8)(&b.Role))
	if b.Active == nil && b.UserID != 0 {
		c.w.Uint(2) // This means "unchanged"; 0 and 1 are false and true.
	} else {
		c.w.Bool(b.Active != nil && *b.Active)
	}
	if b.extended() {
		c.fields((*uint8)(&b.Sex))
	}
	for _, id := range b.Identifiers {
		c.fields((*uint8)(&id.Kind), &id.Value)
	}
	if b.Nickname != nil {
		c.w.Uint(0) // No identifier has kind 0, so a nickname cannot hash like an identifier.
		c.fields(b.Nickname)
	}
	if b.NonTeaching != nil { // This single byte cannot be mistaken for an identifier, which takes at least two.
		c.fields(b.NonTeaching)
	}
}

func (b Promote) canon(c codec) {
	c.fields(&b.From, &b.To, (*int32)(&b.On), &b.Except)
	if b.Once {
		c.fields(&b.Once)
	}
}

func (b Join) canon(c codec) {
	b.Change().canon(c)
	if b.KeepsClasses {
		c.fields(&b.KeepsClasses)
	}
}

func (b UndoPromotion) canon(c codec) { c.fields(&b.From) }
func (BeginDay) canon(codec)          {}

func (b ListSession) canon(c codec) { SessionEnd{b.UserID, b.ID}.canon(c) }
func (b EndSession) canon(c codec)  { SessionEnd{b.UserID, b.ID}.canon(c) }

func (b PutGroup) canon(c codec) {
	c.fields(&b.GroupID, &b.Name, (*uint8)(&b.Kind), &b.AddMembers, &b.RemoveMembers, &b.AddTeachers, &b.RemoveTeachers)
}

func (b DeactivateUser) canon(c codec)   { c.fields(&b.UserID) }
func (b EraseUser) canon(c codec)        { c.fields(&b.UserID) }
func (b SetPassword) canon(c codec)      { c.fields(&b.UserID) }
func (b DeleteGroup) canon(c codec)      { c.fields(&b.GroupID) }
func (b SetParams) canon(c codec)        { b.Params.canon(c) }
func (b SetClock) canon(c codec)         { c.fields(&b.Clock) }
func (b SetLevel) canon(c codec)         { c.fields(&b.Level) }
func (b RotateSecret) canon(c codec)     { c.fields(&b.Name, &b.DropPrevious) }
func (b BumpSessionEpoch) canon(c codec) { c.fields(&b.UserID) }
func (b ExportMark) canon(c codec)       { c.fields(&b.Target, &b.Seq, &b.Retired) }
func (b Prune) canon(c codec)            { c.fields(&b.Floor, &b.ThroughSeq) }
func (b RevokeToken) canon(c codec)      { c.fields(&b.TokenID) }
func (b Audit) canon(c codec)            { c.fields(&b.Action, &b.Subject, &b.Note) }

func (b PutToken) canon(c codec) {
	c.fields(&b.TokenID, &b.Name, &b.Groups)
	if b.Scope != CheckInScope {
		c.fields((*uint8)(&b.Scope))
	}
	if b.Serial != "" || b.OwnDirection {
		c.fields(&b.Serial, &b.OwnDirection)
	}
}

func (b Verify) canon(c codec) {
	c.w.Uint(b.Seq)
	c.w.Bytes(b.Hash[:])
}

func (l *Location) canon(c codec) {
	c.fields(&l.Known)
	if l.Known {
		c.personalFields(&l.LatE7, &l.LonE7, &l.AccuracyCM)
		l.Known = !c.erased()
	} else {
		c.fields((*uint8)(&l.Error))
	}
}

func (p *Principal) canon(c codec) { c.fields((*uint8)(&p.Kind), &p.ID) }

func (p *Params) canon(c codec) {
	version := c.layout(p.School != "", p.KeepYears != 0, p.NoRequests, p.CoordinateDays != 0, p.CountsFrom != 0)
	c.fields(&p.Window, &p.Skew, &p.Deferral, &p.KeyRetention, &p.ExportMargin, &p.Zone.Name)
	items(c, &p.Zone.Changes, MaxZoneChanges, func(z *ZoneChange, c codec) { c.fields(&z.From, &z.OffsetS) })
	switch version {
	case 2:
		c.fields(&p.School)
		c.requireExtension(p.School != "")
	case 3:
		c.fields(&p.School, &p.KeepYears)
		c.requireExtension(p.KeepYears != 0)
	case 4:
		c.fields(&p.School, &p.KeepYears, &p.NoRequests)
		c.requireExtension(p.NoRequests)
	case 5:
		c.fields(&p.School, &p.KeepYears, &p.NoRequests, &p.CoordinateDays)
		c.requireExtension(p.CoordinateDays != 0)
	case 6:
		c.fields(&p.School, &p.KeepYears, &p.NoRequests, &p.CoordinateDays, (*int32)(&p.CountsFrom))
		c.requireExtension(p.CountsFrom != 0)
	}
}

// Encode returns the stored form of the parameters.
func (p Params) Encode() []byte { return encode(p.canon) }

// DecodeParams reads what Encode wrote.
func DecodeParams(b []byte) (Params, error) { return decode(b, (*Params).canon) }

func (u *User) canon(c codec) {
	needed := func() bool {
		return u.Sex != 0 || cmp.Or(u.Login, u.NIS, u.NISN, u.NIP, u.Card, u.MachinePIN, u.Dapodik) != ""
	}
	version := c.layout(needed(), u.Erased, u.PrintedCard != "", u.NonTeaching, u.Nickname != "")
	u.Erased = version == 3
	c.fields(&u.ID)
	c.personalFields(&u.Name, &u.Email)
	c.fields((*uint8)(&u.Role), &u.Active, &u.SessionEpoch, &u.CreatedAt, &u.UpdatedAt)
	if version == 2 || version >= 4 {
		c.personalFields((*uint8)(&u.Sex), &u.Login, &u.NIS, &u.NISN, &u.NIP, &u.Card, &u.MachinePIN, &u.Dapodik)
	}
	switch version {
	case 2:
		c.requireExtension(needed() || c.erased())
	case 4:
		c.personalFields(&u.PrintedCard)
		c.requireExtension(u.PrintedCard != "" || c.erased())
	case 5:
		c.personalFields(&u.PrintedCard)
		u.NonTeaching = true
	case 6:
		c.personalFields(&u.PrintedCard, &u.Nickname)
		c.fields(&u.NonTeaching)
		c.requireExtension(u.Nickname != "" || c.erased())
	}
}

// Encode returns the stored form of the user.
func (u User) Encode() []byte { return encode(u.canon) }

// DecodeUser reads what Encode wrote.
func DecodeUser(b []byte) (User, error) { return decode(b, (*User).canon) }

// DecodeRole reads only the role from an encoded user. It does not allocate.
func DecodeRole(b []byte) (Role, error) {
	r := Reader{b: b}
	r.Uint() // version
	r.Uint() // id
	r.take() // name
	r.take() // email
	return Role(r.Uint8()), r.err
}

func (g *Group) canon(c codec) {
	c.version()
	c.fields(&g.ID)
	c.personalFields(&g.Name)
	c.fields((*uint8)(&g.Kind), &g.Members, &g.Teachers, &g.CreatedAt, &g.UpdatedAt)
}

// Encode returns the stored form of the group.
func (g Group) Encode() []byte { return encode(g.canon) }

// DecodeGroup reads what Encode wrote.
func DecodeGroup(b []byte) (Group, error) { return decode(b, (*Group).canon) }

func (p *Promotion) fields() []any { return []any{&p.From, &p.To, (*int32)(&p.On), &p.Users} }

// Encode returns the stored form of the promotion.
func (p Promotion) Encode() []byte { return EncodeRow(p.fields()...) }

// DecodePromotion reads what Encode wrote.
func DecodePromotion(b []byte) (p Promotion, err error) {
	err = DecodeRow(b, p.fields()...)
	return p, err
}

func (t *Token) canon(c codec) {
	hash := t.Hash[:]
	extended := c.layout(t.Scope != CheckInScope) == 2
	c.fields(&t.ID, &t.Name, &hash)
	if len(hash) == len(t.Hash) {
		t.Hash = [32]byte(hash)
	} else {
		c.r.fail("token hash has the wrong length")
	}
	c.fields(&t.Groups, &t.Revoked, &t.CreatedAt, &t.UpdatedAt)
	if extended {
		c.fields((*uint8)(&t.Scope), &t.PairBy, &t.SetBack)
		c.requireExtension(t.Scope != CheckInScope)
	}
	if t.Scope == MachineScope {
		c.fields(&t.Serial, &t.OwnDirection, t.Salt[:])
	}
	if t.Scope == APIScope {
		c.fields(&t.Owner)
	}
}

// Encode returns the stored form of the token.
func (t Token) Encode() []byte { return encode(t.canon) }

// DecodeToken reads what Encode wrote.
func DecodeToken(b []byte) (Token, error) { return decode(b, (*Token).canon) }

func (s *Secret) canon(c codec) {
	c.version()
	c.fields(&s.Name, &s.ID, &s.Value, &s.Previous, &s.At)
}

// Encode returns the stored form of the secret.
func (s Secret) Encode() []byte { return encode(s.canon) }

// DecodeSecret reads what Encode wrote.
func DecodeSecret(b []byte) (Secret, error) { return decode(b, (*Secret).canon) }

func encode(canon func(codec)) []byte {
	w := NewWriter(make([]byte, 0, 240))
	canon(codec{w: w})
	return w.Data()
}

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
