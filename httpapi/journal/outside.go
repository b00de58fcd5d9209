package journal

import (
	"net/netip"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// In each outsidePeriod, only maxOutside refused requests from the internet get their own row, and only maxPerVisitor
// from one network. The others are counted in one summary row per reason. So a flood that lasts for maxDays fills less
// than half of maxRows, and does not evict the rows about the school's network.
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

// summariseOutside adds a request to a summary if it exceeds the limits of the period, and reports whether it did.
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

// endPeriod ends the current outsideWindow, and adds its summaries to the next write.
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
