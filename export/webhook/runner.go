package webhook

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/internal/panics"
	"github.com/hadir-school/hadir/store"
)

// runner delivers events to one webhook while this node is the leader. It keeps its position in memory, and regularly
// stores it in the replicated state as the hook's watermark, from which the next leader resumes. A watermark that is
// ahead of the position means that an administrator has skipped an event.
//
// A position is valid only within one history. A restore from a backup begins a new history, in which the same sequence
// number (seq) may belong to another event.
//
// Only the goroutine of run uses the fields above mu.
type runner struct {
	cfg    *Config
	sender *sender
	target string // name of the watermark

	leads    bool   // begin has run, and neither the term nor the history has changed since
	term     uint64 // term in which begin ran
	epoch    string // identifies the history that pos belongs to
	pos      uint64 // every event up to this seq was delivered, skipped, or not wanted
	stored   uint64 // value of the watermark
	storedAt time.Time
	sending  uint64        // seq of the event whose delivery has begun, and not succeeded yet; 0 for none
	pause    time.Duration // the current backoff after failures
	outage   logs.Outage   // ensures that each failure is logged once

	mu   sync.Mutex
	view Status
}

func (r *runner) status() Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.view
}

func (r *runner) updateStatus(f func(*Status)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.view)
}

// run delivers until ctx ends.
func (r *runner) run(ctx context.Context) {
	for ctx.Err() == nil {
		r.wait(ctx, r.guardedStep(ctx))
	}
}

// wait pauses for d, or until the event that has failed is skipped.
func (r *runner) wait(ctx context.Context, d time.Duration) {
	for ; d > 0; d -= minPause {
		err := clock.Sleep(ctx, r.cfg.Clock, min(d, minPause)/time.Duration(r.cfg.Pace), nil)
		if err != nil || r.sending != 0 && r.isSkipped(ctx) {
			return
		}
	}
}

// isSkipped reports whether the watermark is ahead of pos. It leaves a read error to the next step.
func (r *runner) isSkipped(ctx context.Context) bool {
	var stored uint64
	_, err := r.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		stored = tx.Watermarks()[r.target]
		return nil
	})
	return err == nil && stored > r.pos
}

// guardedStep is like step, but turns a panic into a failure of this hook. The event is then tried again.
func (r *runner) guardedStep(ctx context.Context) (pause time.Duration) {
	err := panics.Catch(r.cfg.Log.With("hook", r.sender.hook.Name), "webhook", func() error {
		pause = r.step(ctx)
		return nil
	})
	if err != nil {
		return r.failed(err)
	}
	return pause
}

// step delivers a page of events and returns the pause before the next one.
func (r *runner) step(ctx context.Context) time.Duration {
	if !r.leading() {
		term, ok := r.cfg.Cluster.IsLeader()
		if !ok {
			r.sending, r.pause = 0, 0
			r.outage.End()
			r.updateStatus(func(s *Status) { *s = Status{State: Standby} })
			return idle
		}
		if err := r.begin(ctx, term); err != nil {
			return r.failed(fmt.Errorf("read the mark: %w", err))
		}
	}
	events, last, err := r.next(ctx)
	if errors.Is(err, errCopy) {
		r.failed(err)
		r.updateStatus(func(s *Status) { s.Failures = 0 }) // The health status has its own finding for a copy.
		return minPause                                    // The endpoint was not contacted, so no backoff is needed.
	}
	if err != nil {
		return r.failed(err)
	}
	if !r.leads { // next has found a new history, so the next step must read the watermark again.
		return minPause
	}

	for _, e := range events {
		if !r.leading() || ctx.Err() != nil {
			return idle
		}
		if err := r.deliver(ctx, e); err != nil {
			return r.failed(err)
		}
		r.settled(e.Seq)
		// storeWatermark clears r.leads if the term or the history has changed.
		if r.storeWatermark(ctx); !r.leads {
			return minPause
		}
	}
	// Skip the unwanted events at the end of the page.
	if last > r.pos {
		r.settled(last)
	}
	r.storeWatermark(ctx)
	if len(events) > 0 {
		return 0
	}
	return idle
}

// leading reports whether the node still leads in the term in which it began: between two terms another node may have
// delivered, or the history may have changed.
func (r *runner) leading() bool {
	term, ok := r.cfg.Cluster.IsLeader()
	r.leads = r.leads && ok && term == r.term
	return r.leads
}

// begin reads the watermark. A new hook begins with the next event, and gets a watermark.
func (r *runner) begin(ctx context.Context, term uint64) error {
	known := false
	var at uint64
	_, err := r.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		r.epoch = tx.Meta().History()
		if at, known = tx.Watermarks()[r.target]; !known {
			at = tx.Meta().Seq
		}
		return nil
	})
	if err == nil && !known {
		err = r.cfg.putWatermark(ctx, r.target, at)
	}
	if err != nil {
		return err
	}

	r.leads, r.term = true, term
	r.pos = at
	r.stored, r.storedAt = at, r.cfg.Clock.Now()
	r.sending, r.pause = 0, 0
	r.updateStatus(func(s *Status) { *s = Status{State: Delivering, Seq: at} })
	return nil
}

// next returns the next events that the hook wants, and the number of the last one that was read. If the history has
// changed there are none, and the hook begins again.
func (r *runner) next(ctx context.Context) (events []attendance.Event, last uint64, err error) {
	_, err = r.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		if !r.isSameHistory(tx) {
			return nil
		}
		if err := r.refuseCopy(tx); err != nil {
			return err
		}
		if stored := tx.Watermarks()[r.target]; stored > r.pos { // An administrator has skipped an event.
			r.settled(stored)
			r.stored = stored
		}
		var wrong error
		tx.Events(r.pos, pageEvents, func(seq uint64, raw []byte) bool {
			e, err := attendance.DecodeEvent(raw)
			if err != nil {
				wrong = fmt.Errorf("%w: event %d: %w", store.ErrCorrupt, seq, err)
				return false
			}
			if last = seq; r.sender.hook.wants(e) {
				events = append(events, e)
			}
			return true
		})
		return wrong
	})
	return events, last, err
}

var errCopy = errors.New("this is a restored copy: confirm it on the page /admin/restored")

// refuseCopy returns errCopy if this cluster was restored from a backup, and is not yet confirmed as the replacement of
// the original cluster.
func (r *runner) refuseCopy(tx *store.ReadTx) error {
	if r.cfg.IsCopy == nil {
		return nil
	}
	isCopy, err := r.cfg.IsCopy(tx)
	if err != nil {
		return err
	}
	if isCopy {
		return errCopy
	}
	return nil
}

// isSameHistory reports whether pos still belongs to the current history. If it does not, the runner must begin again,
// because a restore replaces both the history and the watermark.
func (r *runner) isSameHistory(tx *store.ReadTx) bool {
	r.leads = r.leads && tx.Meta().History() == r.epoch
	return r.leads
}

// deliver makes one attempt to send an event.
func (r *runner) deliver(ctx context.Context, e attendance.Event) error {
	r.sending = e.Seq
	if err := r.sender.send(ctx, r.epoch, e, r.cfg.Clock.Now()); err != nil {
		return err
	}
	if r.outage.End() {
		r.cfg.Log.Info("webhook accepts events again", "hook", r.sender.hook.Name, "seq", e.Seq)
	}
	return nil
}

// settled records that everything up to an event was delivered or skipped, or is not wanted.
func (r *runner) settled(seq uint64) {
	r.pos = seq
	r.sending, r.pause = 0, 0
	r.updateStatus(func(s *Status) { *s = Status{State: Delivering, Seq: seq} })
}

// failed returns the pause after a failure. It logs each cause once, until the endpoint accepts an event.
func (r *runner) failed(err error) time.Duration {
	if r.outage.IsNew(err.Error()) {
		r.cfg.Log.Warn("cannot deliver events to a webhook", "hook", r.sender.hook.Name, "error", err)
	}
	r.pause = min(max(minPause, 2*r.pause), maxPause)
	r.updateStatus(func(s *Status) {
		s.State, s.FailedSeq = Pausing, r.sending
		s.Failures++
		s.Reason, s.FailedAt = err.Error(), r.cfg.Clock.Now()
	})
	return r.pause
}

// storeWatermark stores pos as the hook's watermark, at most once per storeEvery. It never stores a position from an
// earlier history, because the hook would then skip new events.
func (r *runner) storeWatermark(ctx context.Context) {
	now := r.cfg.Clock.Now()
	if r.pos == r.stored || now.Sub(r.storedAt) < storeEvery/time.Duration(r.cfg.Pace) {
		return
	}
	r.storedAt = now // also after a failure
	_, err := r.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		r.isSameHistory(tx) // After a restore, this clears r.leads, which r.leading checks below.
		return nil
	})
	if err == nil {
		if !r.leading() {
			return
		}
		err = r.cfg.putWatermark(ctx, r.target, r.pos)
	}
	if err != nil {
		r.cfg.Log.Debug("cannot store the delivery position of a webhook", "hook", r.sender.hook.Name, "error", err)
		return
	}
	r.stored = r.pos
}

// putWatermark stores the watermark of a hook.
func (c *Config) putWatermark(ctx context.Context, target string, seq uint64) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	result, err := c.Cluster.Propose(ctx, cluster.Request{
		Command:    attendance.SystemCommand(c.Cluster.Name(), "", attendance.PutWatermark{Target: target, Seq: seq}),
		ReceivedAt: c.Clock.Now(),
	})
	if err != nil {
		return err
	}
	if result.Outcome.Status == attendance.RejectedStatus {
		return fmt.Errorf("refused: %s", result.Outcome.Reason)
	}
	return nil
}
