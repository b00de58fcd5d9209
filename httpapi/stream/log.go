package stream

import (
	"net"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// The log keeps the newest events in at most maxChunks chunks of chunkBytes: 8 MiB, about
// 15 000 events.
const (
	chunkBytes = 64 << 10
	maxChunks  = 128
)

// frameLog holds the newest events, encoded once for all clients. Bytes that it has returned are
// never changed.
type frameLog struct {
	mu     sync.RWMutex
	epoch  string   // names the history of events; a restore begins a new history
	chunks []*chunk // oldest first; each has an event
	next   uint64   // seq of the next event
	size   int      // capacity of a chunk, in bytes
	limit  int      // maximum number of chunks
}

// chunk holds consecutive events. data and entries are appended to within their capacity, so that
// returned slices stay valid.
type chunk struct {
	first   uint64 // seq of the first event
	data    []byte // the WebSocket frames of the events
	entries []entry
}

// entry describes one event of a chunk. user and days determine who may see it.
type entry struct {
	end  int    // offset in chunk.data at which the event's frame ends
	user uint64 // see Event.User
	days attendance.DayRange
	at   time.Duration // when it was applied; see Hub.now
}

// start returns where the i-th frame begins.
func (c *chunk) start(i int) int {
	if i == 0 {
		return 0
	}
	return c.entries[i-1].end
}

// reset empties the log, which then continues in the given epoch with the event number next.
func (l *frameLog) reset(epoch string, next uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.epoch, l.chunks, l.next = epoch, nil, next
}

// append appends the next event.
func (l *frameLog) append(e Event, at time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e.Erases { // Earlier frames may contain personal data that is now erased.
		l.chunks = nil
	}
	need := len(e.Text) + maxHeader
	var c *chunk
	if n := len(l.chunks); n > 0 {
		c = l.chunks[n-1]
	}
	if c == nil || cap(c.data)-len(c.data) < need {
		c = &chunk{first: l.next, data: make([]byte, 0, max(l.size, need))}
		if len(l.chunks) >= l.limit { // Drop the oldest chunk. Copying the slice lets the collector free that chunk.
			l.chunks = append(l.chunks[:0:0], l.chunks[1:]...)
		}
		l.chunks = append(l.chunks, c)
	}
	c.data = appendFrame(c.data, textFrame, e.Text)
	c.entries = append(c.entries, entry{end: len(c.data), user: e.User, days: e.Days, at: at})
	l.next++
}

// head returns the history and the seq of its newest event.
func (l *frameLog) head() (epoch string, head uint64) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.epoch, l.next - 1
}

// covers reports whether the events of a history from seq on are in memory.
func (l *frameLog) covers(epoch string, seq uint64) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return epoch == l.epoch && (seq == l.next || l.holds(seq))
}

// holds reports whether an event is in memory. The caller holds l.mu.
func (l *frameLog) holds(seq uint64) bool {
	return len(l.chunks) > 0 && seq >= l.chunks[0].first && seq < l.next
}

// output is the content of one write.
type output struct {
	bufs   net.Buffers
	buf    []byte // frames of this client alone; parts of it in bufs stay valid when it grows
	bytes  int
	events int
	epoch  string        // history of the events
	next   uint64        // seq of the event after this write
	last   uint64        // seq of its last event or mark (a frame with only a position); 0 for none
	at     time.Duration // when its oldest event was applied
}

// add appends whole frames.
func (o *output) add(frames []byte) {
	if len(frames) > 0 {
		o.bufs = append(o.bufs, frames)
		o.bytes += len(frames)
	}
}

// addText appends a text frame for this client alone.
func (o *output) addText(text []byte) { o.add(appendFrame(nil, textFrame, text)) }

func (o *output) countEvent(seq uint64, at time.Duration) {
	if o.events == 0 {
		o.at = at
	}
	o.events++
	o.last = seq
}

// gather appends the events from o.next on that the audience may see, and advances o.next. It
// stops at the newest event or after about maxBytes. It returns false, and leaves o unchanged, if
// the events are not in memory.
func (l *frameLog) gather(o *output, a *Audience, maxBytes int) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	switch {
	case o.epoch != l.epoch:
		return false
	case o.next == l.next:
		return true
	case !l.holds(o.next):
		return false
	}
	for _, c := range l.chunks {
		if i := int(o.next) - int(c.first); i >= 0 && i < len(c.entries) {
			c.gather(o, i, a, maxBytes)
			if o.bytes >= maxBytes {
				return true
			}
		}
	}
	return true
}

// gather appends the frames of a chunk that the audience may see, from the i-th on. Adjacent frames become one buffer.
func (c *chunk) gather(o *output, i int, a *Audience, maxBytes int) {
	from, to := 0, 0 // c.data[from:to] contains the adjacent frames that are not added yet.
	for ; i < len(c.entries) && o.bytes+to-from < maxBytes; i++ {
		e := c.entries[i]
		o.next = c.first + uint64(i) + 1
		if !a.seesOn(e.user, e.days) {
			continue
		}
		o.countEvent(o.next-1, e.at)
		begin := c.start(i)
		if begin != to { // Frames were skipped, so a new buffer begins.
			o.add(c.data[from:to])
			from = begin
		}
		to = e.end
	}
	o.add(c.data[from:to])
}
