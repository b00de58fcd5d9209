package queue

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Limits of the drain.
const (
	maxInFlight    = 64
	window         = 512 // entries read at a time
	retryPause     = 250 * time.Millisecond
	proposeTimeout = 5 * time.Second
)

// drain is the state of Run, which empties the outbox, this node's on-disk queue of undecided check-ins, by proposing
// its entries in order. Only the goroutine of Run uses it. The subject of an entry is the user or the card that checks
// in.
type drain struct {
	*Queue
	ready    []store.OutboxEntry // entries that were read but not yet proposed, in order
	loaded   uint64              // number of the last entry that was read
	inFlight map[uint64]bool     // numbers of the entries that are being proposed
	busy     map[uint64]bool     // subjects with an entry in flight
	results  chan result
	pausing  time.Time // no proposal starts before this time
}

// result reports that the proposal of entry number n has ended.
type result struct {
	n, subject uint64
	retry      bool // the entry was not decided
}

// Run proposes the queued check-ins until ctx is done, and then waits for the proposals in flight. Undecided entries
// remain in the outbox.
func (q *Queue) Run(ctx context.Context) {
	d := &drain{
		Queue: q, inFlight: make(map[uint64]bool), busy: make(map[uint64]bool), results: make(chan result, maxInFlight),
	}
	for ctx.Err() == nil {
		if d.mayStart() {
			d.fill()
			d.start(ctx)
		}
		over, stop := clock.After(q.cfg.Clock, d.untilRetry())
		select {
		case r := <-d.results:
			d.finish(r)
		case <-q.wake:
		case <-over:
		case <-ctx.Done():
		}
		stop()
	}
	for len(d.inFlight) > 0 {
		d.finish(<-d.results)
	}
}

// untilRetry returns the time until the pause after a failure ends, or else until the next periodic check.
func (d *drain) untilRetry() time.Duration {
	if left := d.pausing.Sub(d.cfg.Clock.Now()); left > 0 {
		return min(left, retryPause)
	}
	return clock.UntilTick(d.cfg.Clock, retryPause)
}

// mayStart reports whether to propose entries. The node must reach the leader, or have been removed from its cluster,
// after which it is never confirmed as up to date. It must also trust its time, have a working outbox, and not be
// pausing after a failure.
func (d *drain) mayStart() bool {
	fresh := d.leaving.Load() || reachesLeader(d.cfg.Node.Freshness())
	fresh = fresh && d.cfg.Time().Doubt == ""
	return fresh && !d.cfg.Clock.Now().Before(d.pausing) && !errors.Is(d.cfg.Outbox.Usable(), store.ErrOutboxBroken)
}

// fill reads more entries into d.ready. If an earlier entry must be proposed again, it restarts at the first entry.
func (d *drain) fill() {
	if d.rewind.Swap(false) {
		d.ready, d.loaded = nil, 0
	}
	// Read only if at most half a window is left, and the outbox has unread entries.
	if len(d.ready) > window/2 || d.loaded >= d.cfg.Outbox.Depth().Newest {
		return
	}
	entries, err := d.cfg.Outbox.Waiting(d.loaded, window)
	if err != nil {
		d.cfg.Log.Error("cannot read the outbox", "error", err)
		d.pausing = d.cfg.Clock.Now().Add(retryPause)
		return
	}
	for _, e := range entries {
		d.loaded = e.N
		if !d.inFlight[e.N] {
			d.ready = append(d.ready, e)
		}
	}
}

// start proposes the ready entries in order. It proposes only one entry of a user or card at a time, so that a later
// check-in never overtakes an earlier one.
func (d *drain) start(ctx context.Context) {
	kept := d.ready[:0]
	for i, e := range d.ready {
		if len(d.inFlight) >= maxInFlight {
			kept = append(kept, d.ready[i:]...)
			break
		}
		subject := e.CheckIn().Subject() // 0 for a damaged entry, which waits for no other
		if subject != 0 && d.busy[subject] {
			kept = append(kept, e)
			continue
		}
		d.inFlight[e.N] = true
		if subject != 0 {
			d.busy[subject] = true
		}
		go func() { d.results <- result{n: e.N, subject: subject, retry: !d.settle(ctx, e)} }()
	}
	d.ready = kept
}

// finish ends a proposal. An entry that was not decided is read again after a pause.
func (d *drain) finish(r result) {
	delete(d.inFlight, r.n)
	delete(d.busy, r.subject)
	if r.retry {
		d.rewind.Store(true)
		d.pausing = d.cfg.Clock.Now().Add(retryPause)
	}
}

// settle gets one entry decided, or marks it as failed, and reports whether either was done.
func (q *Queue) settle(ctx context.Context, e store.OutboxEntry) bool {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	if e.Damaged != nil {
		return q.fail(ctx, e, fmt.Sprintf("entry is damaged: %s", e.Damaged))
	}
	result, err := q.cfg.Node.Propose(ctx, q.request(e))
	switch {
	case errors.Is(err, cluster.ErrInvalid):
		return q.fail(ctx, e, err.Error())
	case err != nil:
		q.cfg.Log.Debug("queued check-in is not decided yet", "entry", e.N, "error", err)
		return false
	}
	at := attendance.MillisOf(q.cfg.Clock.Now())
	if err := q.cfg.Outbox.Decide(store.OutboxDecision{N: e.N, Outcome: result.Outcome, At: at}); err != nil {
		// It will be proposed again, and get the same decision.
		q.cfg.Log.Error("cannot record a decision in the outbox", "entry", e.N, "error", err)
		return false
	}
	// Notify the statistics and the waiting requests, and delete the entry's second copy in Redis.
	q.meter.decided(q.cfg.Clock.Now(), q.age(e.Receipt))
	e.State, e.Outcome, e.At = store.OutboxDecided, result.Outcome, at
	q.deliver(e.N, result)
	if q.cfg.Mirror != nil {
		q.cfg.Mirror.Drop(e)
	}
	q.cfg.Changed(e)
	return true
}

// fail marks an entry that can never be decided as failed, and reports whether it has done so. It first records the
// failure in the audit trail, with an idempotency key, so that a repeated call adds no second record.
func (q *Queue) fail(ctx context.Context, e store.OutboxEntry, reason string) bool {
	// "Poison" is the usual name for a queued message that can never be processed.
	key := fmt.Sprintf("poison-%s-%d", q.cfg.Origin, e.N)
	note := attendance.SystemCommand(q.cfg.Node.Name(), key, attendance.Audit{
		Action:  "queue.poison",
		Subject: fmt.Sprintf("%s outbox %d", q.cfg.Node.Name(), e.N),
		Note:    plain(reason, attendance.MaxNote),
	})
	if _, err := q.cfg.Node.Propose(ctx, cluster.Request{Command: note, ReceivedAt: q.cfg.Clock.Now()}); err != nil {
		q.cfg.Log.Warn("queued check-in cannot be decided, and the audit trail cannot be written yet",
			"entry", e.N, "reason", reason, "error", err)
		return false
	}
	if err := q.cfg.Outbox.Fail(e.N, reason, attendance.MillisOf(q.cfg.Clock.Now())); err != nil {
		q.cfg.Log.Error("cannot mark a queued check-in as failed", "entry", e.N, "error", err)
		return false
	}
	q.cfg.Log.Warn("queued check-in cannot be decided: retry or dismiss it", "entry", e.N, "reason", reason)
	e.State, e.Reason = store.OutboxFailed, reason
	q.cfg.Changed(e)
	return true
}

// plain returns a text as printable ASCII of limited length.
func plain(s string, limit int) string {
	b := []byte(s[:min(len(s), limit)])
	for i, c := range b {
		if c < ' ' || c > '~' {
			b[i] = '?'
		}
	}
	return string(b)
}
