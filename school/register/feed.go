package register

import (
	"cmp"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A record is an accepted check-in. A duplicate is a check-in that was rejected because the same person had just
// checked in. The store indexes only records, so this file keeps today's check-ins of both kinds in memory. A seq is
// the sequence number of an event, a Tap is the check-in in an event, and an access.Scope is the state as the caller
// may see it.

// Feed is an index of today's records and duplicates, for the page that shows them live. It holds no names or
// coordinates, so an erasure leaves nothing in it. The zero value is ready for use, and its methods may be called
// concurrently.
type Feed struct {
	mu         sync.Mutex
	events     presentFollower
	records    []feedEntry // ascending by seq
	duplicates []feedEntry // ascending by seq
}

// feedEntry holds the fields of a check-in that filters and totals need.
type feedEntry struct {
	seq, user uint64
	at        attendance.Millis
	day       attendance.Day
	kind      attendance.Kind
	node      string               // the node that received the check-in
	place     attendance.Placement // inside or outside the school's area; 0 without a position
	isAtGate  bool                 // made at one of the school's devices
	copyOf    uint64               // see attendance.Tap
	winner    uint64               // the record of a duplicate
}

// read calls f while the index covers the state of s. The index may also have the events of a newer state.
func (x *Feed) read(s *access.Scope, f func()) error {
	start, err := s.PresentSince(s.Now())
	if err != nil {
		return err
	}

	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.events.follow(unchecked.Tx(s), start, x.reset, x.add); err != nil {
		return err
	}
	f()
	return nil
}

func (x *Feed) reset() { x.records, x.duplicates = nil, nil }

// add indexes an event if it is a record or a duplicate of the current day. If the event withdraws a record, add
// removes that record.
func (x *Feed) add(e attendance.Event) {
	tap, _ := e.Detail.(attendance.Tap)
	if e.Type == attendance.RecordWithdrawn {
		x.records = slices.DeleteFunc(x.records, func(r feedEntry) bool { return r.seq == tap.Winner })
		return
	}
	if tap.At < x.events.start {
		return
	}

	entry := feedEntry{
		seq: e.Seq, user: tap.UserID, at: tap.At, day: tap.Day, kind: tap.Kind, node: e.ReceivedBy(), place: tap.Place,
		isAtGate: e.Evidence().By.Kind == attendance.DevicePrincipal, copyOf: tap.CopyOf, winner: tap.Winner,
	}
	switch {
	case e.Type.MakesRecord():
		x.records = append(x.records, entry)
	case e.Type.IsDuplicate():
		x.duplicates = append(x.duplicates, entry)
	}
}

// isIn reports whether the check-in's event exists in the state that m describes, and its day is today or earlier.
func (e feedEntry) isIn(m store.Meta, today attendance.Day) bool {
	return m.FirstSeq <= e.seq && e.seq <= m.Seq && e.day <= today
}

// FeedTotals are the totals of today's records.
type FeedTotals struct {
	ByNode map[string]int               // the number of records that each node has received
	Places map[attendance.Placement]int // the records with a position, inside and outside the school's area
	AtGate int                          // the records from a kiosk or another device of the school
}

// Totals counts today's records of the people whom s sees.
func (x *Feed) Totals(s *access.Scope) (FeedTotals, error) {
	t := FeedTotals{ByNode: make(map[string]int), Places: make(map[attendance.Placement]int)}
	err := x.eachRecord(s, func(e feedEntry) {
		t.ByNode[e.node]++
		switch {
		case e.isAtGate:
			t.AtGate++
		case e.place != 0:
			t.Places[e.place]++
		}
	})
	return t, err
}

// Position is the location at which a check-in was made.
type Position struct {
	attendance.Point
	Place attendance.Placement
}

// Positions returns the positions of today's latest records of the people whom s sees, oldest first, at most limit. It
// omits the records that [FeedTotals.Places] omits. s must be a scope that may read coordinates.
func (x *Feed) Positions(s *access.Scope, limit int) ([]Position, error) {
	var seqs []uint64
	err := x.eachRecord(s, func(e feedEntry) {
		if !e.isAtGate && e.place != 0 {
			seqs = append(seqs, e.seq)
		}
	})
	if err != nil {
		return nil, err
	}

	var positions []Position
	for _, seq := range seqs[max(0, len(seqs)-limit):] {
		e, err := unchecked.Tx(s).Event(seq)
		if err != nil {
			return nil, err
		}
		if tap, _ := e.Detail.(attendance.Tap); tap.Location.Known { // Its user may be erased.
			positions = append(positions, Position{tap.Location.Point(), tap.Place})
		}
	}
	return positions, nil
}

// eachRecord calls f with today's records of the people whom s sees, oldest first. It omits an overnight session's
// records from before midnight, because the permissions of yesterday may differ.
func (x *Feed) eachRecord(s *access.Scope, f func(feedEntry)) error {
	var records []feedEntry
	if err := x.read(s, func() { records = slices.Clone(x.records) }); err != nil {
		return err
	}

	seesAll := s.Everyone()
	own, isLimited := s.OwnPeople()
	m, today := s.Meta(), s.Today()
	for _, e := range records {
		if _, isOwn := slices.BinarySearch(own, e.user); isLimited && !isOwn {
			continue
		}
		if e.day == today && e.isIn(m, today) && (seesAll || s.Sees(e.user)) {
			f(e)
		}
	}
	return nil
}

// CountDuplicates returns the number of today's duplicates. It counts none unless s sees everyone.
func (x *Feed) CountDuplicates(s *access.Scope) (int, error) {
	today := NewList()
	today.From = s.Today()
	all, err := x.duplicatesOf(s, today)
	return len(all), err
}

// duplicatesOf returns today's duplicates that match the filters of l, ignoring l.Name. It returns nil unless the
// caller may see everyone.
func (x *Feed) duplicatesOf(s *access.Scope, l List) (found []feedEntry, err error) {
	if !s.Everyone() {
		return nil, nil
	}
	m, today := s.Meta(), s.Today()
	err = x.read(s, func() {
		for _, e := range x.duplicates {
			if e.isIn(m, today) && l.matches(e) {
				found = append(found, e)
			}
		}
	})
	if err != nil {
		return nil, err
	}

	// Drop the duplicates that another event has replaced, and those that are only a record's earlier receipt.
	kept := found[:0]
	for _, e := range found {
		isSame, err := unchecked.Tx(s).IsCopyOfRecord(e.copyOf, e.winner)
		if err != nil {
			return nil, err
		}
		if _, isReplaced := unchecked.Tx(s).ResolvedBy(e.seq); !isReplaced && !isSame {
			kept = append(kept, e)
		}
	}
	return kept, nil
}

// matches reports whether a check-in passes the filters of the list, apart from the name and the cursor.
func (l List) matches(e feedEntry) bool {
	isOfUser := l.UserID == 0 || e.user == l.UserID
	isOfKind := l.Kind == 0 || e.kind == l.Kind
	isOfNode := l.Node == "" || e.node == l.Node
	return isOfUser && isOfKind && isOfNode && l.From <= e.day && e.day <= l.To
}

// Attempt is a check-in in a list: a record, or a duplicate that the first-write-wins rule has rejected.
type Attempt struct {
	attendance.Record        // its ID is the seq of the event, also for a duplicate
	Winner            uint64 // the record that a duplicate has lost to; 0 for a record
}

// Attempts returns the records of a list as attempts.
func Attempts(records []attendance.Record) []Attempt {
	attempts := make([]Attempt, len(records))
	for i, r := range records {
		attempts[i].Record = r
	}
	return attempts
}

// Page is like [List.Page], but also returns today's duplicates, each at its time. Records and duplicates together fill
// the limit of the list.
func (x *Feed) Page(s *access.Scope, l List) ([]Attempt, store.Cursor, error) {
	records, next, err := l.Page(s)
	if err != nil {
		return nil, store.Cursor{}, err
	}
	duplicates, err := x.duplicatesOf(s, l)
	if err != nil {
		return nil, store.Cursor{}, err
	}
	duplicates, err = l.between(s, duplicates, next)
	if err != nil {
		return nil, store.Cursor{}, err
	}

	// Merge the duplicates into the page of records, newest first.
	page := Attempts(records)
	for _, d := range duplicates {
		e, err := unchecked.Tx(s).Event(d.seq)
		if err != nil {
			return nil, store.Cursor{}, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		a := Attempt{Record: RowOf(e), Winner: tap.Winner}
		a.ID, a.Node = d.seq, d.node
		a.Location = tap.Location
		page = append(page, a)
	}
	slices.SortFunc(page, func(a, b Attempt) int {
		return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(b.ID, a.ID))
	})
	if len(page) <= l.Limit {
		return page, next, nil
	}

	// The duplicates have overfilled the page, so the next page begins earlier in the list.
	page = page[:l.Limit]
	next, err = l.cursorAt(unchecked.Tx(s), page[l.Limit-1].Record)
	if err != nil {
		return nil, store.Cursor{}, err
	}
	return page, next, nil
}

// between returns, newest first, the duplicates that lie between the cursors l.Before and next, and whose users match
// l.Name. It returns at most l.Limit+1 entries. The extra entry tells the caller that there is another page.
func (l List) between(s *access.Scope, duplicates []feedEntry, next store.Cursor) (kept []feedEntry, err error) {
	isBefore := func(e feedEntry, c store.Cursor) bool { return e.at < c.At || (e.at == c.At && e.seq < c.Seq) }
	slices.SortFunc(duplicates, func(a, b feedEntry) int {
		return cmp.Or(cmp.Compare(b.at, a.at), cmp.Compare(b.seq, a.seq))
	})

	for _, e := range duplicates {
		if len(kept) > l.Limit || (!next.IsZero() && isBefore(e, next)) {
			break
		}
		if !l.Before.IsZero() && !isBefore(e, l.Before) {
			continue
		}
		if l.Name != "" {
			// keeps returns no days if the user's name does not match.
			days, err := l.keeps(s, e.user)
			if err != nil {
				return nil, err
			}
			if len(days) == 0 {
				continue
			}
		}
		kept = append(kept, e)
	}
	return kept, nil
}
