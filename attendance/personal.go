package attendance

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"sync"
)

// Events are chained by hashes (see [Chain]), yet their personal data must be erasable. An event is therefore stored in
// two parts, public and personal, and the chain covers only a salted hash of the personal part. Erasing replaces the
// personal part with that hash, so the chain stays valid.

// Salt is random data that is hashed with personal data, so that the data cannot be guessed from the hash. It is zero
// in log entries of the oldest format, command level 1, whose events have no separate part for personal data.
type Salt [16]byte

// NewEntry returns an entry without commands. random supplies the salt, and must be cryptographically secure.
func NewEntry(level uint32, cluster ClusterID, proposedAt Millis, random io.Reader) (Entry, error) {
	e := Entry{Level: level, Cluster: cluster, ProposedAt: proposedAt}
	if level < saltLevel {
		return e, nil
	}
	if _, err := io.ReadFull(random, e.Salt[:]); err != nil {
		return e, fmt.Errorf("cannot generate a salt: %w", err)
	}
	return e, nil
}

// Of derives the salt of one event from the salt of its entry. The result does not reveal the salt of any other event.
func (s Salt) Of(seq uint64) Salt {
	if s == (Salt{}) {
		return s
	}
	var input [len(s) + 8]byte
	copy(input[:], s[:])
	binary.BigEndian.PutUint64(input[len(s):], seq)
	sum := sha256.Sum256(input[:])
	return Salt(sum[:len(s)])
}

// Layouts of stored events.
const (
	singleLayout = 1 // all fields in order
	splitLayout  = 2 // the public part (singleLayout without personal fields), the salt, the personal fields
	erasedLayout = 3 // the public part, and the hash of the salt and the personal fields
)

// Encode returns the stored form of the event.
func (e Event) Encode() []byte {
	if e.Salt == (Salt{}) {
		return encode(e.canon)
	}
	splitter := splitters.Get().(*eventSplitter)
	defer splitters.Put(splitter)
	public, personal := splitter.split(e)
	if len(personal) == 0 {
		return slices.Clone(public)
	}

	w := NewWriter(make([]byte, 0, len(public)+len(e.Salt)+len(personal)+4))
	w.Uint(splitLayout)
	w.Bytes(public)
	w.Bytes(e.Salt[:])
	return append(w.b, personal...)
}

// eventSplitter contains the buffers for the two parts of an event. The zero value is ready to use.
type eventSplitter struct {
	public, personal Writer
	personalCodec    codec
}

// splitters keeps the buffers for reuse, because every node encodes an event for every check-in.
var splitters = sync.Pool{New: func() any { return new(eventSplitter) }}

// split returns an event in singleLayout without its personal fields, and those fields. The next call overwrites both.
func (s *eventSplitter) split(e Event) (public, personal []byte) {
	s.public.b, s.personal.b = s.public.b[:0], s.personal.b[:0]
	s.personalCodec.w = &s.personal
	e.canon(codec{w: &s.public, personal: &s.personalCodec})
	return s.public.b, s.personal.b
}

// DecodeEvent reads what Encode or Erase returned. Personal fields that were erased are zero.
func DecodeEvent(b []byte) (Event, error) {
	if len(b) == 0 || b[0] == singleLayout {
		return decodeEvent(b, nil)
	}
	r := NewReader(b)
	erased := r.Version(erasedLayout) == erasedLayout
	event := r.take()
	// The public part is followed by the hash of the erased data, or by the salt and the personal fields. A codec
	// without a reader stands for erased data; see codec.erased.
	personal := codec{r: r}
	var salt Salt
	if erased {
		var sum Hash
		personal.fields(sum[:])
		personal.r = nil
	} else if personal.fields(salt[:]); salt == (Salt{}) || len(r.b) == 0 {
		r.fail("salt or personal data is missing")
	}
	e, err := decodeEvent(event, &personal)
	if err := cmp.Or(r.Err(), err); err != nil {
		return Event{}, err
	}
	e.Salt = salt
	return e, nil
}

// TypeOfEvent returns the type of a stored event, at a fraction of the cost of [DecodeEvent].
func TypeOfEvent(b []byte) (EventType, error) {
	r := NewReader(b)
	if r.Version(erasedLayout) != singleLayout {
		r = NewReader(r.take())
		r.Version(singleLayout)
	}
	var e Event
	e.header(codec{r: r})
	return e.Type, r.err
}

// decodeEvent is like decode, but keeps the event off the heap. personal is nil for an event with a single part.
func decodeEvent(b []byte, personal *codec) (e Event, _ error) {
	r := NewReader(b)
	e.canon(codec{r: r, personal: personal})
	if err := r.Err(); err != nil {
		return Event{}, err
	}
	return e, nil
}

// Erase returns the stored form of an event without its personal data.
func Erase(event []byte) []byte { return eraseInto(nil, event) }

// eraseInto is like Erase, but builds an erased event in the empty slice buf.
func eraseInto(buf, event []byte) []byte {
	r := NewReader(event)
	if r.Uint() != splitLayout {
		return event
	}
	public := r.take()
	return appendErased(buf, public, sha256.Sum256(r.b))
}

// appendErased appends an event in erasedLayout to b.
func appendErased(b, public []byte, sum Hash) []byte {
	b = binary.AppendUvarint(b, erasedLayout)
	return appendBytes(appendBytes(b, public), sum[:])
}

// EraseUsers returns an encoded event without its personal data, if that data belongs to one of the users. Otherwise,
// it returns nil. users must be ascending. subjectOf determines whose data an event contains, as [Event.DataSubject]
// does.
func EraseUsers(event []byte, users []uint64, subjectOf func(Event) uint64) ([]byte, error) {
	e, err := DecodeEvent(event)
	if err != nil {
		return nil, err
	}
	if _, found := slices.BinarySearch(users, subjectOf(e)); !found {
		return nil, nil
	}
	return e.Erased(event), nil
}

// Erased returns stored, the encoding of e, without its personal data. It returns nil if there is nothing to erase.
func (e Event) Erased(stored []byte) []byte {
	switch stored[0] {
	case erasedLayout:
		return nil
	case splitLayout:
		return Erase(stored)
	}
	if public, personal := new(eventSplitter).split(e); len(personal) > 0 {
		// The event is from command level 1, and has no salt. A hash could reveal its data, so zeros are stored.
		return appendErased(nil, public, Hash{})
	}
	return nil
}

// Unchained reports whether the chain hash of a stored event can no longer be verified. That is the case for an erased
// event without a salt, whose chain hash covered the personal data itself. Such an event ends with a hash of zeros.
func Unchained(event []byte) bool {
	return bytes.HasPrefix(event, []byte{erasedLayout}) && bytes.HasSuffix(event, make([]byte, sha256.Size))
}

// DataSubject returns the user whose personal data the event may have; 0 for none.
func (e Event) DataSubject() uint64 {
	switch d := e.Detail.(type) {
	case Tap:
		return d.UserID
	case Fact:
		return d.Subject()
	case UndoStep:
		return d.UserID
	case UserChange:
		if !d.User.Erased {
			return d.User.ID
		}
	}
	return 0
}

// Erase returns the user without personal data. The id takes the place of the name, as in "#7".
func (u User) Erase(now Millis) User {
	if u.Removed { // The time of the removal determines which closed months she has signed.
		now = u.UpdatedAt
	}
	return User{
		ID: u.ID, Name: fmt.Sprintf("#%d", u.ID), Role: u.Role, Erased: true, SignInEpoch: u.SignInEpoch + 1,
		Removed: u.Removed, CreatedAt: u.CreatedAt, UpdatedAt: now,
	}
}

// Erase returns the location without coordinates.
func (l Location) Erase() Location { return Location{Error: l.Error} }

// personalFields is like fields, for personal data. In an event with a salt, the fields go to the personal part, and
// are skipped if that part was erased. In any other value, they are encoded in place.
func (c codec) personalFields(pointers ...any) {
	switch {
	case c.personal == nil:
		c.fields(pointers...)
	case !c.erased():
		c.personal.fields(pointers...)
	}
}

// erased reports whether the personal fields of the event were deleted.
func (c codec) erased() bool { return c.personal != nil && c.personal.w == nil && c.personal.r == nil }
