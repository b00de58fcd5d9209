package journal

import (
	"net/netip"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Rows per period that requests from outside get one by one. The others are counted by reason. So a flood of maxDays
// fills less than half of maxRows, and leaves the school's rows in place.
const (
	outsidePeriod = time.Hour
	maxPerVisitor = 10
	maxOutside    = 50
)

// outsideWindow counts the requests from outside during one time window. The window starts with its first request.
type outsideWindow struct {
	total     int
	visitors  map[netip.Prefix]int
	summaries summaries
}

// NoteOutside records a request from the internet. Its summaries are written when their period ends.
func (j *Journal) NoteOutside(from netip.Addr, row store.JournalRow) {
	if j != nil && !j.summariseOutside(network(from), row) {
		j.Note(from, row)
	}
}

// summariseOutside counts a request, and reports whether it has gone into a summary.
func (j *Journal) summariseOutside(visitor netip.Prefix, row store.JournalRow) bool {
	j.mu.Lock()
	defer j.mu.Unlock()

	if j.outside == nil {
		j.outside = &outsideWindow{visitors: make(map[netip.Prefix]int), summaries: make(summaries)}
		j.clock.AfterFunc(outsidePeriod, j.endPeriod)
	}
	p := j.outside
	if p.total < maxOutside && p.visitors[visitor] < maxPerVisitor {
		p.total++
		p.visitors[visitor]++
		return false
	}

	now := attendance.MillisOf(j.clock.Now())
	p.summaries.add(store.JournalRow{First: now, Last: now, Count: 1, Why: row.Why, Status: row.Status})
	return true
}

// endPeriod adds the summaries of the outside to the next write.
func (j *Journal) endPeriod() {
	j.mu.Lock()
	defer j.mu.Unlock()

	if j.outside == nil {
		return
	}
	for _, sum := range j.outside.summaries {
		j.summaries.add(*sum)
	}
	j.outside = nil
	j.schedule()
}
