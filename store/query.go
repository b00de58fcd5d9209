package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// Limits of a page. maxExamined keeps one request from reading a whole busy day to find three rows.
// maxDays keeps the search for a user with ten empty years cheap.
const (
	MaxPage     = 200
	maxExamined = 5_000
	maxDays     = 800
	maxDay      = 10_000_000 // bounds From and To, so that days near them cannot overflow
)

// Query selects attendance records, newest first: by decision time, then by id.
type Query struct {
	From, To attendance.Day  // local days, inclusive
	UserID   uint64          // 0 for all
	Among    []uint64        // if UserID is 0, limits the query to these users, ascending; nil for all
	Kind     attendance.Kind // 0 for both
	Node     string          // "" for all
	Before   Cursor          // cursor of the previous page; zero for the first
	Limit    int             // 1 … MaxPage

	// Buffer is memory that the returned page may use. Optional.
	Buffer []attendance.Record
}

// Cursor is a position in the order of a Query. It stays valid while records are added and removed.
type Cursor struct {
	Day attendance.Day // a UTC day if the query has a UserID, otherwise a local day
	At  attendance.Millis
	Seq uint64
}

// IsZero reports whether c selects the first page.
func (c Cursor) IsZero() bool { return c == Cursor{} }

// Time returns the cursor's position as a time, or 0 for the zero cursor. The cursor must come from a query with a
// UserID.
func (c Cursor) Time() attendance.Millis {
	return min(c.At, attendance.Millis(c.Day+1)*attendance.DayMillis)
}

// String returns the cursor as text for ParseCursor.
func (c Cursor) String() string { return fmt.Sprintf("%d.%d.%d", c.Day, c.At, c.Seq) }

// ErrCursor means that a text is not a cursor.
var ErrCursor = errors.New("cursor is malformed")

// ParseCursor parses the result of String. "" is the zero cursor.
func ParseCursor(s string) (Cursor, error) {
	var c Cursor
	if s == "" {
		return c, nil
	}
	_, err := fmt.Sscanf(s, "%d.%d.%d", &c.Day, &c.At, &c.Seq)
	// Only the exact text of String is valid, so "+1" and "01" are errors.
	if err != nil || c.String() != s || c.IsZero() || c.At < 0 || c.At > attendance.MaxMillis {
		return Cursor{}, ErrCursor
	}
	return c, nil
}

// Attendances returns one page of records and the cursor of the next page, which is zero at the end. Each call examines
// a bounded number of rows, so a short or empty page may still be followed by more.
func (r *ReadTx) Attendances(q Query) (page []attendance.Record, next Cursor, err error) {
	q.Limit = max(1, min(q.Limit, MaxPage))
	q.From, q.To = max(q.From, -maxDay), min(q.To, maxDay)
	p := pager{tx: r, q: q, page: q.Buffer[:0], events: r.tx.Bucket(bucketEvents).Cursor()}
	if q.UserID != 0 {
		next, err = p.ofUser()
	} else {
		next, err = p.ofAll()
	}
	if err != nil {
		return nil, Cursor{}, err
	}
	return p.page, next, nil
}

type pager struct {
	tx       *ReadTx
	q        Query
	page     []attendance.Record
	examined int
	last     Cursor // of the last row examined

	events   *bbolt.Cursor
	eventKey []byte // the position of events; nil for none
}

// event is like [ReadTx.Event]. The records of a page usually have nearby ids, in descending order, so it steps back
// from the previous event instead of seeking.
func (p *pager) event(seq uint64) (attendance.Event, error) {
	var value []byte
	for p.eventKey != nil && seq < seqOf(p.eventKey) && seqOf(p.eventKey) <= seq+maxGap {
		p.eventKey, value = p.events.Prev()
	}
	if value == nil || seqOf(p.eventKey) != seq {
		p.eventKey, value = p.events.Seek(keySeq(seq))
	}
	if value == nil || seqOf(p.eventKey) != seq {
		return attendance.Event{}, fmt.Errorf("event %d: %w", seq, ErrNotFound)
	}
	return decodeEvent(seq, p.tx.visible(value))
}

// visit examines a row of an index, and adds its record to the page if the row and the event match
// the query. It returns false, without examining the row, at the end of the page.
func (p *pager) visit(at Cursor, matches bool) (more bool, err error) {
	if len(p.page) == p.q.Limit || p.examined == maxExamined {
		return false, nil
	}
	p.examined++
	p.last = at
	if !matches {
		return true, nil
	}
	e, err := p.event(at.Seq)
	if err != nil {
		return false, fmt.Errorf("%w: index refers to attendance %d: %w", ErrCorrupt, at.Seq, err)
	}
	checkIn, ok := e.Detail.(attendance.Tap)
	if ok && (checkIn.Day < p.q.From || checkIn.Day > p.q.To || (p.q.Node != "" && e.ReceivedBy() != p.q.Node)) {
		return true, nil
	}
	record, err := p.tx.recordOf(e)
	if err != nil {
		return false, fmt.Errorf("%w: index refers to it: %w", ErrCorrupt, err)
	}
	p.page = append(p.page, record)
	return true, nil
}

// ofAll walks the day list backwards.
func (p *pager) ofAll() (Cursor, error) {
	c := p.tx.tx.Bucket(bucketDays).Cursor()
	bound := keyDay(p.q.To+1, -1<<62, 0) // less than every key of the next day
	if b := p.q.Before; !b.IsZero() {
		if key := keyDay(b.Day, b.At, b.Seq); bytes.Compare(key, bound) < 0 {
			bound = key
		}
	}
	for k, v := before(c, bound); k != nil && dayOf(k) >= p.q.From; k, v = c.Prev() {
		kind, user, node, err := decodeDayRow(v)
		if err != nil {
			return Cursor{}, err
		}
		matches := (p.q.Kind == 0 || kind == p.q.Kind) && (p.q.Node == "" || string(node) == p.q.Node)
		if matches && p.q.Among != nil {
			_, matches = slices.BinarySearch(p.q.Among, user)
		}
		more, err := p.visit(Cursor{Day: dayOf(k), At: millisOf(k[4:]), Seq: seqOf(k[12:])}, matches)
		if err != nil || !more {
			return p.last, err
		}
	}
	return Cursor{}, nil
}

// ofUser walks the accepted times of the user backwards, by UTC day. A local day overlaps up to
// three UTC days, so it walks more days than the query has and filters by the local day.
func (p *pager) ofUser() (Cursor, error) {
	// Limit the walk to the days that have rows.
	oldest, newest := p.tx.timeDays()
	first, start := max(p.q.From-1, oldest), min(p.q.To+1, newest)
	if b := p.q.Before; !b.IsZero() {
		start = min(start, b.Day)
	}
	for day := start; day >= first; day-- {
		if start-day == maxDays {
			return Cursor{Day: day, At: attendance.MaxMillis, Seq: 1<<64 - 1}, nil
		}
		for _, row := range p.tx.userDay(day, p.q.UserID, nil) {
			if b := p.q.Before; !b.IsZero() && row.cursor().compare(b) >= 0 {
				continue
			}
			more, err := p.visit(row.cursor(), p.q.Kind == 0 || row.kind == p.q.Kind)
			if err != nil || !more {
				return p.last, err
			}
		}
	}
	return Cursor{}, nil
}

func (c Cursor) compare(d Cursor) int {
	return cmp.Or(cmp.Compare(c.Day, d.Day), cmp.Compare(c.At, d.At), cmp.Compare(c.Seq, d.Seq))
}

// userDay returns the accepted times of a user on one UTC day, newest first. They are few: at most
// one per window and type. The result reuses the memory of buffer.
func (r *ReadTx) userDay(day attendance.Day, user uint64, buffer []timeRow) []timeRow {
	rows := buffer[:0]
	r.times(timeRow{day: day, user: user}, func(row timeRow) bool {
		if row.day != day || row.user != user {
			return false
		}
		rows = append(rows, row)
		return true
	})
	slices.SortFunc(rows, func(a, b timeRow) int { return b.cursor().compare(a.cursor()) })
	return rows
}

func (r timeRow) cursor() Cursor { return Cursor{Day: r.day, At: r.at, Seq: r.seq} }

// RecordedSince returns a slice, indexed by user id, that reports whether each user has a record on or after a UTC day.
func (r *ReadTx) RecordedSince(day attendance.Day) []bool {
	has := make([]bool, r.meta.NextUser)
	r.times(timeRow{day: day}, func(row timeRow) bool {
		has[row.user] = true
		return true
	})
	return has
}

// timeDays returns the first and the last day with accepted times; first is later if there is none.
func (r *ReadTx) timeDays() (first, last attendance.Day) {
	first, last = maxDay, -maxDay
	c := r.tx.Bucket(bucketTimes).Cursor()
	if k, _ := c.First(); k != nil {
		first = dayOf(k)
		k, _ = c.Last()
		last = dayOf(k)
	}
	for _, tree := range r.mem.trees() {
		if oldest, ok := tree.Min(); ok {
			newest, _ := tree.Max()
			first, last = min(first, oldest.day), max(last, newest.day)
		}
	}
	return first, last
}

// before returns the last row below bound.
func before(c *bbolt.Cursor, bound []byte) (k, v []byte) {
	if k, _ = c.Seek(bound); k == nil {
		return c.Last()
	}
	return c.Prev()
}

// encodeDayRow returns the value of a day entry: the fields that the filters need, so that they can
// skip events without reading them.
func encodeDayRow(kind attendance.Kind, user uint64, node string) []byte {
	b := make([]byte, 0, 8+len(node))
	b = append(b, byte(kind))
	b = binary.AppendUvarint(b, user)
	return append(b, node...)
}

// decodeDayRow returns the type, the user and the node. The node is memory of the database.
func decodeDayRow(v []byte) (kind attendance.Kind, user uint64, node []byte, err error) {
	if len(v) < 2 {
		return 0, 0, nil, fmt.Errorf("%w: day entry is too short", ErrCorrupt)
	}
	user, n := binary.Uvarint(v[1:])
	if n <= 0 {
		return 0, 0, nil, fmt.Errorf("%w: day entry has no user", ErrCorrupt)
	}
	return attendance.Kind(v[0]), user, v[1+n:], nil
}
