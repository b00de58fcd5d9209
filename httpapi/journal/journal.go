// Package journal records a node's rejected requests, failed sign-ins and replayed decisions.
//
// These entries are not events, because any untrusted client could then make Raft replicate data. Each node keeps its
// own journal, which is limited in write rate and size. A crash may lose the last half second of entries, and the
// last hour of the counts of external requests.
package journal

import (
	"cmp"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Store stores the journal's rows; *store.Node implements it.
type Store interface {
	// AppendJournal adds rows, synced to disk, and removes the rows that keep excludes.
	AppendJournal(rows []store.JournalRow, keep store.JournalKeep) error
	// Journal returns rows below a number, newest first; 0 starts at the end.
	Journal(below uint64, limit int) ([]store.JournalRow, error)
}

const (
	maxRows    = 100_000
	maxDays    = 30
	writeEvery = 500 * time.Millisecond
)

// In each second, this many requests get their own row. The others are counted in summary rows.
const (
	maxPerSource = 100
	maxPerNode   = 1_000
	// While the disk hangs, up to this many rows wait for it.
	maxWaiting = 2 * maxPerNode
	// Beyond this many summaries, new ones are keyed by their reason alone.
	maxSummaries = 1_000
)

// Journal records refused requests. Note never waits for the disk. Methods may be called
// concurrently. A nil Journal records nothing.
type Journal struct {
	store Store
	clock clock.Clock
	log   *slog.Logger

	mu        sync.Mutex
	second    int64                // the Unix second that total and sources refer to
	total     int                  // requests that got their own row in that second
	sources   map[netip.Prefix]int // the same count for each client network
	rows      []store.JournalRow   // wait to be written
	summaries summaries
	outside   *outsideWindow // counts of requests from the internet; nil between periods
	scheduled bool           // a timer for the next write is running
	closed    bool

	writing sync.Mutex // keeps rows in order
	failing bool       // the last write failed; guarded by writing
}

// summary is the key under which similar attempts are counted in one row.
type summary struct{ from, who, why string }

// summaries contains one journal row for each key.
type summaries map[summary]*store.JournalRow

// New returns the journal of a node. Close it before the store.
func New(to Store, c clock.Clock, log *slog.Logger) *Journal {
	j := &Journal{
		store: to, clock: c, log: log, sources: make(map[netip.Prefix]int), summaries: make(summaries),
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.schedule() // removes rows that expired while the node was down
	return j
}

// network returns what counts as one source: for IPv6 the 2^64 addresses of a household.
// Requests without an address are one source, the zero Prefix.
func network(from netip.Addr) netip.Prefix {
	p, _ := from.Prefix(min(from.BitLen(), 64))
	return p
}

func sourceName(source netip.Prefix) string {
	if !source.IsValid() {
		return ""
	}
	return source.String()
}

// Note records a request from an address. It sets the times and the count of the row.
func (j *Journal) Note(from netip.Addr, row store.JournalRow) {
	if j == nil {
		return
	}
	now := j.clock.Now()
	row.First, row.Last, row.Count = attendance.MillisOf(now), attendance.MillisOf(now), 1
	source := network(from)
	j.mu.Lock()
	defer j.mu.Unlock()
	if s := now.Unix(); s != j.second {
		j.second, j.total = s, 0
		clear(j.sources)
	}
	// Within the limits, the request gets its own row. Beyond them it is only counted, so a flood cannot fill the disk.
	if j.sources[source] < maxPerSource && j.total < maxPerNode && len(j.rows) < maxWaiting {
		j.sources[source]++
		j.total++
		if from.IsValid() {
			row.From = from.String()
		}
		j.rows = append(j.rows, row)
	} else {
		row.From = sourceName(source)
		j.summaries.add(row)
	}
	j.schedule()
}

// add adds a row to its summary.
func (s summaries) add(row store.JournalRow) {
	key := summary{row.From, row.Who, row.Why}
	if s[key] == nil && len(s) >= maxSummaries {
		key = summary{why: row.Why}
	}
	sum := s[key]
	if sum == nil {
		s[key] = &store.JournalRow{
			First: row.First, Last: row.Last, Count: row.Count, Why: key.why, Status: row.Status, From: key.from, Who: key.who,
		}
		return
	}
	sum.First = min(sum.First, row.First)
	sum.Last = max(sum.Last, row.Last)
	sum.Count += row.Count
}

// schedule starts a timer for the next write.
func (j *Journal) schedule() {
	if !j.scheduled && !j.closed {
		j.scheduled = true
		j.clock.AfterFunc(writeEvery, j.write)
	}
}

// write stores the waiting rows, unless Close has done so. If that fails, it merges them into the summaries, which take
// bounded memory, and tries again later.
func (j *Journal) write() {
	j.writing.Lock()
	defer j.writing.Unlock()
	rows, open := j.take()
	if !open {
		return
	}
	err := j.append(rows)
	j.mu.Lock()
	defer j.mu.Unlock()
	if err != nil {
		for _, row := range rows {
			if from, err := netip.ParseAddr(row.From); err == nil {
				row.From = sourceName(network(from))
			}
			j.summaries.add(row)
		}
	}
	j.scheduled = false
	if len(j.rows)+len(j.summaries) > 0 {
		j.schedule()
	}
}

// take removes and returns the rows that wait, with the summaries at the end.
func (j *Journal) take() (rows []store.JournalRow, open bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	rows = j.rows
	for _, sum := range j.summaries {
		rows = append(rows, *sum)
	}
	slices.SortStableFunc(rows[len(j.rows):], func(a, b store.JournalRow) int { return cmp.Compare(a.Last, b.Last) })
	j.rows = nil
	clear(j.summaries)
	return rows, !j.closed
}

// oldest returns the time before which rows expire.
func (j *Journal) oldest() attendance.Millis {
	return attendance.MillisOf(j.clock.Now().AddDate(0, 0, -maxDays))
}

func (j *Journal) append(rows []store.JournalRow) error {
	err := j.store.AppendJournal(rows, store.JournalKeep{Rows: maxRows, Since: j.oldest()})
	if err != nil && !j.failing {
		j.log.Error("cannot write journal of refused requests: only counting them", "error", err)
	}
	j.failing = err != nil
	return err
}

// Close writes the rows that wait and stops the journal.
func (j *Journal) Close() error {
	if j == nil {
		return nil
	}
	j.endPeriod()
	j.writing.Lock()
	defer j.writing.Unlock()
	rows, _ := j.take()
	j.mu.Lock()
	j.closed = true
	j.mu.Unlock()
	return j.append(rows)
}

// Page returns up to limit rows whose row number is less than below, newest first. If below is 0, it starts at the
// newest row. next is the value of below for the following page, or 0 after the last page.
func (j *Journal) Page(below uint64, limit int) (rows []store.JournalRow, next uint64, err error) {
	if j == nil {
		return nil, 0, nil
	}
	rows, err = j.store.Journal(below, limit)
	if err != nil {
		return nil, 0, err
	}
	oldest := j.oldest()
	rows = slices.DeleteFunc(rows, func(r store.JournalRow) bool { return r.Last < oldest })
	if len(rows) == limit && rows[limit-1].No > 1 {
		next = rows[limit-1].No
	}
	return rows, next, nil
}
