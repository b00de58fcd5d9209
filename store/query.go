package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// MaxPage is the maximum number of items in a page.
const MaxPage = 200

// maxDay bounds From and To, so that days near them cannot overflow.
const maxDay = 10_000_000

// rowsPerLookup is about the number of rows that a scan passes in the time needed to look up one user's day.
const rowsPerLookup = 20

// Query selects attendance records (accepted check-ins), newest first: by decision time, then by id.
type Query struct {
	From, To attendance.Day  // local days, inclusive
	UserID   uint64          // 0 for all, except removed users
	Among    []uint64        // if UserID is 0, limits the query to these users, ascending; nil for all
	Kind     attendance.Kind // arrivals or departures; 0 for both
	Node     string          // the node that received the check-in; "" for all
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

// Attendances returns one page of records and the cursor of the next page, which is zero at the end. Only the last page
// is short.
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

// pager fills one page of a Query. It walks one of two indexes: the bucket days lists all records by local day, and the
// bucket times lists each user's accepted times by UTC day.
type pager struct {
	tx   *ReadTx
	q    Query
	page []attendance.Record
	last Cursor // position of the last row examined

	events   *bbolt.Cursor
	eventKey []byte // key at which the cursor events stands; nil for none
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

// visit examines the index row at the position at, and adds its record to the page if it matches the query. matches is
// the result of the filters that need only the index row. If the page is already full, visit returns false and does
// nothing.
func (p *pager) visit(at Cursor, matches bool) (more bool, err error) {
	if len(p.page) == p.q.Limit {
		return false, nil
	}
	p.last = at
	if !matches {
		return true, nil
	}
	e, err := p.event(at.Seq)
	if err != nil {
		return false, fmt.Errorf("%w: index refers to attendance %d: %w", ErrCorrupt, at.Seq, err)
	}
	checkIn, ok := e.Detail.(attendance.Tap)
	// Apply the filters that an index row of the bucket times cannot answer.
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

// ofAll fills the page from the bucket days, newest first. It returns the cursor of the next page, or zero at the end.
func (p *pager) ofAll() (Cursor, error) {
	last := p.q.To
	if !p.q.Before.IsZero() {
		last = min(last, p.q.Before.Day)
	}
	for day := range p.tx.recordDays(p.q.From, last) {
		for at, row := range p.candidates(day) {
			kind, user, node, err := decodeDayRow(row)
			if err != nil {
				return Cursor{}, err
			}
			more, err := p.visit(at, p.q.selects(kind, node) && p.q.includes(user) && !p.tx.IsRemoved(user))
			if err != nil || !more {
				return p.last, err
			}
		}
	}
	return Cursor{}, nil
}

// selects reports whether the query selects records of a type from a node.
func (q *Query) selects(kind attendance.Kind, node []byte) bool {
	return (q.Kind == 0 || kind == q.Kind) && (q.Node == "" || string(node) == q.Node)
}

// includes reports whether Among allows a user.
func (q *Query) includes(user uint64) bool {
	_, found := slices.BinarySearch(q.Among, user)
	return found || q.Among == nil
}

// hasPassed reports whether a position belongs to an earlier page.
func (q *Query) hasPassed(at Cursor) bool { return !q.Before.IsZero() && at.compare(q.Before) >= 0 }

// candidates yields the remaining rows of a day that may match, newest first. The day's counters determine the cheapest
// way to find them, so a search for a few people or for an unused node costs the same in a school of any size.
func (p *pager) candidates(day attendance.Day) iter.Seq2[Cursor, []byte] {
	if p.q.Among == nil && p.q.Kind == 0 && p.q.Node == "" {
		return p.scan(day)
	}

	all, selected := p.count(day)
	if selected == 0 {
		return func(func(Cursor, []byte) bool) {}
	}
	if p.q.Among != nil && uint64(len(p.q.Among))*rowsPerLookup < all {
		return p.lookUp(day)
	}
	return p.scan(day)
}

// count returns the number of records of a day, and how many of them have the query's type and node.
func (p *pager) count(day attendance.Day) (all, selected uint64) {
	prefix := keyStat(day, statNode)
	for k, v := range p.tx.rows(bucketStats, prefix, len(prefix)) {
		n, _ := binary.Uvarint(v)
		all += n
		// The rest of the key is the kind (one byte) and the node's name.
		if rest := k[len(prefix):]; p.q.selects(attendance.Kind(rest[0]), rest[1:]) {
			selected += n
		}
	}
	return all, selected
}

// scan yields all remaining rows of a day, newest first.
func (p *pager) scan(day attendance.Day) iter.Seq2[Cursor, []byte] {
	bound := appendDay(nil, day+1)
	if b := p.q.Before; !b.IsZero() && b.Day == day {
		bound = keyDay(day, b.At, b.Seq)
	}
	return func(yield func(Cursor, []byte) bool) {
		c := p.tx.tx.Bucket(bucketDays).Cursor()
		for k, v := before(c, bound); k != nil && dayOf(k) == day; k, v = c.Prev() {
			// The key is day(4) time(8) seq(8).
			if !yield(Cursor{Day: day, At: millisOf(k[4:]), Seq: seqOf(k[12:])}, v) {
				return
			}
		}
	}
}

// lookUp is like scan, but yields only the rows of the users in Among. It finds them through the accepted times of the
// three UTC days that a local day can overlap.
func (p *pager) lookUp(day attendance.Day) iter.Seq2[Cursor, []byte] {
	var positions []Cursor
	var times []timeRow
	for utc := day - 1; utc <= day+1; utc++ {
		for _, user := range p.q.Among {
			times = p.tx.userDay(utc, user, times)
			for _, t := range times {
				positions = append(positions, Cursor{Day: day, At: t.at, Seq: t.seq})
			}
		}
	}
	positions = slices.DeleteFunc(positions, p.q.hasPassed)
	slices.SortFunc(positions, Cursor.compare)

	return func(yield func(Cursor, []byte) bool) {
		for _, at := range slices.Backward(positions) {
			row := p.tx.value(bucketDays, keyDay(day, at.At, at.Seq)) // nil if the record is of another local day
			if row != nil && !yield(at, row) {
				return
			}
		}
	}
}

// ofUser walks the accepted times of the user backwards, by UTC day. A local day can overlap three UTC days, so it
// walks more days than the query has, and visit filters by the local day.
func (p *pager) ofUser() (Cursor, error) {
	utc := p.q.To + 1 // the newest day that is still unread
	if !p.q.Before.IsZero() {
		utc = min(utc, p.q.Before.Day)
	}
	for day := range p.tx.recordDays(p.q.From, min(p.q.To, utc+1)) {
		for utc = min(utc, day+1); utc >= day-1; utc-- {
			for _, row := range p.tx.userDay(utc, p.q.UserID, nil) {
				if p.q.hasPassed(row.cursor()) {
					continue
				}
				more, err := p.visit(row.cursor(), p.q.Kind == 0 || row.kind == p.q.Kind)
				if err != nil || !more {
					return p.last, err
				}
			}
		}
	}
	return Cursor{}, nil
}

// recordDays yields the local days that have records, from last back to first.
func (r *ReadTx) recordDays(first, last attendance.Day) iter.Seq[attendance.Day] {
	return func(yield func(attendance.Day) bool) {
		c := r.tx.Bucket(bucketDays).Cursor()
		k, _ := before(c, appendDay(nil, last+1))
		for k != nil && dayOf(k) >= first && yield(dayOf(k)) {
			k, _ = before(c, k[:dayLen])
		}
	}
}

func (c Cursor) compare(d Cursor) int {
	return cmp.Or(cmp.Compare(c.Day, d.Day), cmp.Compare(c.At, d.At), cmp.Compare(c.Seq, d.Seq))
}

// userDay returns the accepted times of a user on one UTC day, newest first. They are few: at most one arrival and one
// departure per duplicate window. The result reuses the memory of buffer.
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

// CountRecords returns the number of a user's records.
func (r *ReadTx) CountRecords(user uint64) (n int) {
	var rows []timeRow
	utc := attendance.Day(maxDay) // the newest day that is still unread
	for day := range r.recordDays(-maxDay, maxDay) {
		for utc = min(utc, day+1); utc >= day-1; utc-- { // A local day can overlap three UTC days.
			rows = r.userDay(utc, user, rows)
			n += len(rows)
		}
	}
	return n
}

// RecordedSince returns a slice, indexed by user id, that reports whether each user has a record on or after a UTC day.
func (r *ReadTx) RecordedSince(day attendance.Day) []bool {
	has := make([]bool, r.meta.NextUser)
	r.times(timeRow{day: day}, func(row timeRow) bool {
		has[row.user] = true
		return true
	})
	return has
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

// decodeDayRow decodes the result of encodeDayRow. node points into v.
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
