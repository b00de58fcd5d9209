package journal

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/store"
)

// heldStore keeps rows in memory. It waits for hold and returns err, if they are set.
type heldStore struct {
	mu   sync.Mutex
	rows []store.JournalRow
	keep store.JournalKeep
	err  error
	hold chan struct{}
	held func() // called before each wait for hold
}

func (s *heldStore) AppendJournal(rows []store.JournalRow, keep store.JournalKeep) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hold != nil {
		s.held()
		<-s.hold
	}
	if s.err != nil {
		return s.err
	}
	s.rows, s.keep = append(s.rows, rows...), keep
	return nil
}

func (s *heldStore) Journal(uint64, int) ([]store.JournalRow, error) {
	return nil, errors.New("unexpected read: the journal only appends")
}

func newTestJournal() (*Journal, *heldStore, *clocktest.Clock) {
	clock := clocktest.Running()
	to := &heldStore{}
	return New(to, clock, slog.New(slog.DiscardHandler)), to, clock
}

// sum returns the number of requests that rows describe.
func sum(rows []store.JournalRow) (n uint64) {
	for _, r := range rows {
		n += r.Count
	}
	return n
}

var school = netip.MustParseAddr("203.0.113.7")

// Above 100 requests per second from one source, and 1 000 in total, only counts are kept. They add
// up to the number of requests.
func TestJournalIsCapped(t *testing.T) {
	j, to, clock := newTestJournal()
	clock.Freeze()
	for range 350 {
		j.Note(school, store.JournalRow{Why: "rate_limited", Who: "user:7", Status: 429})
		clock.Advance(time.Millisecond)
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if len(to.rows) != maxPerSource+1 || sum(to.rows) != 350 {
		t.Fatalf("%d rows describe %d requests", len(to.rows), sum(to.rows))
	}
	last := to.rows[maxPerSource]
	if last.Count != 250 || last.From != "203.0.113.7/32" || last.Who != "user:7" || last.Why != "rate_limited" || last.Last-last.First != 249 {
		t.Errorf("summary: %+v", last)
	}
	if one := to.rows[0]; one.Count != 1 || one.From != "203.0.113.7" || one.First != one.Last {
		t.Errorf("row: %+v", one)
	}
	if want := clock.Now().AddDate(0, 0, -maxDays).UnixMilli(); to.keep.Rows != maxRows || int64(to.keep.Since) != want {
		t.Errorf("limits are %+v", to.keep)
	}

	j, to, clock = newTestJournal()
	const sources, each = 5_000, 4
	for i := range sources * each {
		j.Note(netip.AddrFrom4([4]byte{10, 0, byte(i % sources >> 8), byte(i % sources)}), store.JournalRow{Why: "unauthenticated"})
	}
	clock.Advance(time.Second)
	j.Note(school, store.JournalRow{Why: "unauthenticated"})
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if sum(to.rows) != sources*each+1 {
		t.Errorf("the rows describe %d requests", sum(to.rows))
	}
	if n := len(to.rows); n > maxPerNode+1+maxSummaries+1 {
		t.Errorf("%d rows for one second", n)
	}
	if i := slices.IndexFunc(to.rows, func(r store.JournalRow) bool { return r.From == "" }); i < 0 || to.rows[i].Count < 1_000 {
		t.Error("the summaries above the limit are not combined")
	}
	if fresh := to.rows[maxPerNode]; fresh.From != school.String() || fresh.Count != 1 {
		t.Errorf("first row of the next second: %+v", fresh)
	}
}

func TestIPv6NetworkIsOneSource(t *testing.T) {
	j, to, _ := newTestJournal()
	for i := range 2 * maxPerSource {
		j.Note(netip.MustParseAddr(fmt.Sprintf("2001:db8::%x", i+1)), store.JournalRow{Why: "x"})
	}
	j.Note(netip.Addr{}, store.JournalRow{Why: "y"})
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if n := len(to.rows); n != maxPerSource+2 || to.rows[n-1].From != "2001:db8::/64" || to.rows[n-1].Count != maxPerSource {
		t.Errorf("%d rows, the last %+v", n, to.rows[n-1])
	}
}

// A disk that hangs does not delay requests, and the rows that wait for it are bounded. When writes
// fail, the requests are still counted.
func TestFailingDiskLosesDetailsOnly(t *testing.T) {
	j, to, clock := newTestJournal()
	// Set err before the first write: the journal's timer may write at any time.
	hanging, release := make(chan struct{}), make(chan struct{})
	to.mu.Lock()
	to.hold, to.err = release, errors.New("no space left on device")
	to.held = sync.OnceFunc(func() { close(hanging) })
	to.mu.Unlock()
	writing := make(chan struct{})
	go func() {
		defer close(writing)
		j.write()
	}()
	<-hanging // A write that began later would take the rows that the test counts.
	for range 10 * maxWaiting {
		j.Note(school, store.JournalRow{Why: "x"})
		clock.Advance(20 * time.Millisecond)
	}
	j.mu.Lock()
	waiting, counted := len(j.rows), len(j.summaries)
	j.mu.Unlock()
	if waiting > maxWaiting || counted != 1 {
		t.Errorf("%d rows and %d counts wait", waiting, counted)
	}
	close(release)
	<-writing
	j.write()
	j.writing.Lock() // waits for a write by the timer
	if j.mu.Lock(); len(j.rows) != 0 || len(j.summaries) != 1 || !j.scheduled {
		t.Errorf("after an error %d rows and %d counts wait", len(j.rows), len(j.summaries))
	}
	j.mu.Unlock()
	j.writing.Unlock()
	to.mu.Lock()
	to.err = nil
	to.mu.Unlock()
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if sum(to.rows) != 10*maxWaiting {
		t.Errorf("the rows describe %d requests", sum(to.rows))
	}
}

// The journal's timer writes rows until Close.
func TestJournalWritesByItself(t *testing.T) {
	j, to, _ := newTestJournal()
	j.Note(school, store.JournalRow{Why: "x"})
	deadline := time.Now().Add(20 * time.Second)
	for written := 0; written == 0; {
		to.mu.Lock()
		written = len(to.rows)
		to.mu.Unlock()
		if time.Now().After(deadline) {
			t.Fatal("the journal has written nothing")
		}
		time.Sleep(5 * time.Millisecond) //nolint:forbidigo // polls a condition
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	j.Note(school, store.JournalRow{Why: "late"})
	if j.mu.Lock(); j.scheduled {
		t.Error("a write is scheduled after Close")
	}
	j.mu.Unlock()
	j.write() // a timer that fires late
	if len(to.rows) != 1 {
		t.Errorf("written after Close: %+v", to.rows[1:])
	}
	var none *Journal
	none.Note(school, store.JournalRow{})
	if rows, _, err := none.Page(0, 1); rows != nil || err != nil || none.Close() != nil {
		t.Error("a nil journal is not empty")
	}
}
