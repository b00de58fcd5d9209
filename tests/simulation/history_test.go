package simulation

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// history is what the clients have sent and received, and what the cluster has stored in the end. Its times are
// ticks of a counter, because much happens at one instant of virtual time.
type history struct {
	ticks  atomic.Int64
	window attendance.Millis // of the school's rule

	mu       sync.Mutex
	requests map[string]*request // by key
	reads    []read

	events  []attendance.Event // of the final state
	shifted map[uint64]bool    // those that a time correction has replaced
	// replacedBy maps the seq of a check-in's decision to the event that has decided it again.
	replacedBy map[uint64]attendance.Event
}

// request is all attempts under one key.
type request struct {
	command   attendance.Command
	call      int64                // of the first attempt
	answered  int64                // when the first decision arrived; 0 if none did
	decisions []attendance.Outcome // all that arrived
	queued    bool                 // a node has promised a decision
	uncertain bool                 // an attempt may have had an effect

	sent, lastSent attendance.Millis // true times of the first and the last attempt
	beyondRepair   bool              // no page can separate its wrong time from right ones
}

// read is a strong read.
type read struct {
	node           string
	pupil          uint64
	call, answered int64
	seq            uint64 // last event that it saw
	record         uint64 // the pupil's last arrival; 0 for none
}

func (h *history) tick() int64 { return h.ticks.Add(1) }

func (h *history) newKey() string { return fmt.Sprint("key-", h.tick()) }

func (h *history) begin(c attendance.Command, now attendance.Millis) *request {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.requests == nil {
		h.requests = map[string]*request{}
	}
	if h.requests[c.Key] == nil {
		h.requests[c.Key] = &request{command: c, call: h.tick(), sent: now}
	}
	h.requests[c.Key].lastSent = now
	return h.requests[c.Key]
}

func (h *history) end(r *request, got response) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case got.err != nil:
		r.uncertain = r.uncertain || errors.Is(got.err, cluster.ErrUnknown)
	case got.outcome.Reason.IsRevocation(): // leaves the key unused
	case got.queued:
		r.queued = true
	default:
		r.decisions = append(r.decisions, got.outcome)
		if r.answered == 0 {
			r.answered = h.tick()
		}
	}
}

func (h *history) addRead(r read) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r.answered = h.tick()
	h.reads = append(h.reads, r)
}
