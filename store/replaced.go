package store

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// An event contains only the new value. The bucket replaced keeps what an undo needs besides: the earlier version of an
// updated fact, and a person before and after a command of a named act. These rows are personal data. They are deleted
// with their event, and when their person is erased.

// The types of row in the bucket replaced.
const (
	replacedFact   = 'f'
	replacedPerson = 'p'
)

// replaced: user(8) seq(8) type(1)
func keyReplaced(user, seq uint64, typ byte) []byte { return append(keyPair(user, seq), typ) }

// EndVersion records that the next event, of the type FactUpdated or FactDeleted, ends the stored version of f. It
// keeps the version that an update replaces.
func (t *Tx) EndVersion(typ attendance.EventType, f attendance.Fact) error {
	if !isRevertibleKind(f.Kind()) {
		return nil
	}
	old, err := t.Fact(f.Kind(), f.ID)
	if errors.Is(err, ErrNotFound) { // Like PutFact and DeleteFact, accept a fact that is already gone.
		return nil
	}
	if err != nil {
		return err
	}
	if err := t.EndEntry(old.Seq); err != nil || typ == attendance.FactDeleted {
		return err
	}
	if old.Subject() != f.Subject() { // The erasure of the old subject would miss the row.
		return nil
	}
	return t.put(bucketReplaced, keyReplaced(f.Subject(), t.meta.Seq+1, replacedFact), old.Encode())
}

// factKey identifies a fact.
type factKey struct {
	kind attendance.FactKind
	id   uint64
}

func keyOf(f attendance.Fact) factKey { return factKey{f.Kind(), f.ID} }

// maxSearchedEvents bounds the search for a version that an earlier release has replaced without keeping it. It covers
// a day of a large school.
const maxSearchedEvents = 10_000

// replacedFacts returns, by seq, the version that each update among the events has replaced. It omits the versions that
// it cannot find. The events must be ascending.
func (r *ReadTx) replacedFacts(events []attendance.Event) (map[uint64]attendance.Fact, error) {
	found := make(map[uint64]attendance.Fact)
	wanted := make(map[factKey]uint64) // the first update of each fact without a row
	var from uint64
	for _, e := range events {
		f, _ := e.Detail.(attendance.Fact)
		if e.Type != attendance.FactUpdated {
			continue
		}
		if v := r.value(bucketReplaced, keyReplaced(f.Subject(), e.Seq, replacedFact)); v != nil {
			old, err := decodeFact(v)
			if err != nil {
				return nil, err
			}
			found[e.Seq] = old
		} else if wanted[keyOf(f)] == 0 {
			wanted[keyOf(f)], from = e.Seq, e.Seq
		}
	}

	oldest := max(r.meta.FirstSeq, from-min(from, maxSearchedEvents))
	for seq := from; len(wanted) > 0 && seq >= oldest; seq-- {
		e, err := r.Event(seq)
		if err != nil {
			return nil, err
		}
		if f, isFact := e.Detail.(attendance.Fact); isFact && seq < wanted[keyOf(f)] {
			found[wanted[keyOf(f)]] = f
			delete(wanted, keyOf(f))
		}
	}
	return found, nil
}

// Person contains a user's account and memberships: all that an act can change about the user, except facts.
type Person struct {
	User        attendance.User   // zero for a user who does not exist yet
	Inactive    attendance.DaySet // the days without an active account, including those after a planned last day
	Memberships []Membership

	equipped attendance.Millis // see EquippedSince
	lists    []listRow
}

// listRow is a row of the bucket list_changes.
type listRow struct{ key, value string }

func (row listRow) day() attendance.Day { return dayOf([]byte(row.key[idLen:])) }

// Person returns the present state of a user. It returns the zero value for a user who does not exist.
func (r *ReadTx) Person(user uint64) (p Person, err error) {
	p.User, err = r.User(user)
	if errors.Is(err, ErrNotFound) {
		return Person{}, nil
	}
	if err != nil {
		return Person{}, err
	}
	if p.Inactive, err = r.InactiveDays(p.User); err != nil {
		return Person{}, err
	}
	if p.User.LastDay != 0 {
		p.Inactive = p.Inactive.With((p.User.LastDay + 1).Onwards())
	}

	p.equipped, p.lists = r.EquippedSince(p.User), r.listRows(user)
	p.Memberships, err = r.MembershipsOf(user)
	return p, err
}

func (r *ReadTx) listRows(user uint64) (all []listRow) {
	for k, v := range r.rows(bucketListChanges, keySeq(user), idLen) {
		all = append(all, listRow{string(k), string(v)})
	}
	return all
}

func (p Person) write(w *attendance.Writer) {
	w.Bytes(p.User.Encode())
	w.Bytes(encodeDaySet(p.Inactive))
	w.Millis(p.equipped)
	w.Uint(uint64(len(p.Memberships)))
	for _, m := range p.Memberships {
		w.Uint(m.Group)
		w.Uint(uint64(m.Part))
		w.Bytes(encodeDaySet(m.Days))
	}
	w.Uint(uint64(len(p.lists)))
	for _, row := range p.lists {
		w.String(row.key)
		w.String(row.value)
	}
}

// readPerson reads what Person.write wrote. size bounds the length of each list.
func readPerson(r *attendance.Reader, size uint64) (p Person, err error) {
	if p.User, err = attendance.DecodeUser(r.Bytes()); err != nil {
		return Person{}, err
	}
	if p.Inactive, err = decodeDaySet(r.Bytes()); err != nil {
		return Person{}, err
	}
	p.equipped = r.Millis()
	for range min(r.Uint(), size) {
		m := Membership{Group: r.Uint(), Part: Part(r.Uint8()), User: p.User.ID}
		if m.Days, err = decodeDaySet(r.Bytes()); err != nil {
			return Person{}, err
		}
		p.Memberships = append(p.Memberships, m)
	}
	for range min(r.Uint(), size) {
		p.lists = append(p.lists, listRow{r.String(), r.String()})
	}
	return p, nil
}

// personChange is a person before and after one command.
type personChange struct{ before, after Person }

// putPersonChange stores how the command whose last event is seq has changed a user.
func (t *Tx) putPersonChange(user, seq uint64, before Person) error {
	after, err := t.Person(user)
	if err != nil || before.User.Erased || after.User.Erased {
		return err
	}
	var w attendance.Writer
	w.Uint(1) // the version of the layout
	before.write(&w)
	after.write(&w)
	return t.put(bucketReplaced, keyReplaced(user, seq, replacedPerson), w.Data())
}

func decodePersonChange(v []byte) (c personChange, err error) {
	r := attendance.NewReader(v)
	r.Version(1)
	if c.before, err = readPerson(r, uint64(len(v))); err == nil {
		c.after, err = readPerson(r, uint64(len(v)))
	}
	if err := errors.Join(err, r.Err()); err != nil {
		return personChange{}, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketReplaced, err)
	}
	return c, nil
}

// eraseReplaced deletes all replaced values about a user.
func (t *Tx) eraseReplaced(user uint64) error {
	var keys [][]byte
	for k := range t.rows(bucketReplaced, keySeq(user), idLen) {
		keys = append(keys, bytes.Clone(k))
	}
	return deleteAll(t.tx.Bucket(bucketReplaced), keys)
}

// isSoundReplaced reports whether a row of the bucket replaced can be decoded, and its event is still stored.
func isSoundReplaced(r *ReadTx, k, v []byte) bool {
	isDecodable := decodes(decodePersonChange)
	if k[2*idLen] == replacedFact {
		isDecodable = decodes(decodeFact)
	}
	return isDecodable(r, k, v) && r.value(bucketEvents, k[idLen:2*idLen]) != nil
}
