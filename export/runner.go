package export

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/internal/panics"
)

const (
	batchPause      = 500 * time.Millisecond // between two batches, unless the first was full
	standbyPause    = 250 * time.Millisecond // between two checks for leadership
	watchEvery      = 2 * time.Second        // how often a standby node reads the watermark
	checkEvery      = 5 * time.Second        // how often schema, parked events and resets are checked
	storeEvery      = 10 * time.Second       // how often the stored watermark is proposed …
	storeEvents     = 5_000                  // … or after how many events
	minPause        = 250 * time.Millisecond // after the first failure
	maxPause        = 30 * time.Second       // while a target is down
	maxStoppedPause = 5 * time.Second        // while a target is stopped
	maxConflicts    = 20                     // conflicts in a row after which a target counts as down
)

// runner copies the cluster's events to one target, an SQL database. Every node has a runner for each target, but only
// the leader's runner writes to MySQL. The others are on standby, and only read the target's status.
//
// The watermark is the sequence number (seq) of the last exported event, and is kept in the target. The stored
// watermark is its copy in the replicated state, which keeps later events from being pruned. To attach is to read and
// check the watermark before writing. A parked event is one that the database has refused. A target is down if it is
// unreachable, and stopped if it responds but cannot be written to.
//
// Only the goroutine of run uses the fields above mu.
type runner struct {
	writer
	cfg     Config
	target  Target
	cluster Cluster
	log     *slog.Logger
	wakeup  chan struct{}
	// term returns the Raft term for this node's writes, and whether it may write. For SQLite, it returns 0 and true.
	term func() (term uint64, ok bool)

	opened        os.FileInfo   // the SQLite file that db has open
	pos           *position     // the watermark as last read or written; nil until attached
	days          *daysCursor   // progress of the table attendance_days; nil until it is read
	conflicts     int           // consecutive batches that met a lock or a moved watermark
	pause         time.Duration // the current backoff after failures
	retry         []uint64      // parked events to retry
	stored        uint64        // last watermark that the cluster has accepted
	expired       uint64        // the target has no rows up to this event
	tooManyParked bool          // the target was stopped because it refused maxParked events
	isMasked      bool          // maskBadges has run since the runner attached
	registered    bool          // the cluster keeps events for this target
	unsent        *targetEvent  // failure event that the cluster has yet to accept
	outage        logs.Outage   // ensures that each failure is logged once

	// These are the last times of the tasks that storeEvery, checkEvery and watchEvery schedule.
	storedAt, checkedAt, watchedAt time.Time

	mu        sync.Mutex
	published report.Status
}

// targetEvent reports in the replicated history that a target has failed.
type targetEvent struct {
	key  string
	body attendance.Audit
}

func newRunner(cfg Config, t Target) *runner {
	guard := &driverGuard{log: cfg.Log.With("target", t.Name)}
	var d dialect = mysqlDialect{guard}
	term := cfg.Cluster.IsLeader
	if t.Kind == report.SQLite {
		d = sqliteDialect{guard}
		term = func() (uint64, bool) { return 0, true } // each node writes its own
	}
	return &runner{
		writer: writer{dialect: d, maxParked: maxParked}, cfg: cfg, target: t, cluster: cfg.Cluster, log: cfg.Log,
		wakeup: make(chan struct{}, 1), term: term, published: report.Status{Target: t.Name, Kind: t.Kind, State: report.Standby},
	}
}

// run exports until ctx ends.
func (r *runner) run(ctx context.Context) {
	defer r.close()
	for ctx.Err() == nil {
		r.wait(ctx, r.step(ctx))
	}
}

// wait waits for d, for wake, or for the end of ctx.
func (r *runner) wait(ctx context.Context, d time.Duration) {
	if d <= 0 {
		return
	}
	over, stop := clock.After(r.cfg.Clock, d)
	defer stop()
	select {
	case <-ctx.Done():
	case <-over:
	case <-r.wakeup:
		r.checkedAt = time.Time{}
	}
}

// wake makes the runner check the target at once.
func (r *runner) wake() {
	select {
	case r.wakeup <- struct{}{}:
	default:
	}
}

// step writes at most one batch, or watches the target on a node that does not export. It returns
// the pause before the next step.
func (r *runner) step(ctx context.Context) time.Duration {
	// Each statement has a timeout of its own. This one allows for migrations of large tables.
	ctx, cancel := context.WithTimeout(ctx, longTimeout)
	defer cancel()
	term, ok := r.term()
	if !ok {
		if r.pos != nil || r.registered {
			r.watchedAt = time.Time{} // the published status is out of date
		}
		r.pos = nil
		r.pause = 0
		r.unsent = nil // the new leader proposes the event
		r.registered = false
		return r.watch(ctx)
	}

	full := false
	err := r.catchPanic(func() (err error) {
		full, err = r.lead(ctx, term)
		return err
	})
	if err != nil {
		r.pos = nil
		return r.handleError(ctx, err)
	}
	r.handleSuccess(ctx)
	if full {
		return 0
	}
	return batchPause
}

// catchPanic turns a panic of the exporter itself into an error of the target. [driverGuard] covers the driver.
func (r *runner) catchPanic(f func() error) error {
	return panics.Catch(r.log.With("target", r.target.Name), "export", f)
}

// lead writes one batch and, unless that was full, the next attendance codes.
func (r *runner) lead(ctx context.Context, term uint64) (full bool, err error) {
	r.register(ctx)
	r.proposeEvent(ctx)
	full, err = r.export(ctx, term)
	if err != nil {
		return false, err
	}
	if r.published.State == report.Standby {
		// The first attendance codes may take seconds, and this node exports already.
		r.publish(markRunning)
	}
	if full {
		return true, nil
	}
	return false, r.exportDays(ctx, term)
}

// export attaches to the target if necessary, and writes one batch. full reports whether the next
// one can follow at once.
func (r *runner) export(ctx context.Context, term uint64) (full bool, err error) {
	if r.target.Kind == report.SQLite && r.opened != nil {
		if err := sameFile(r.target.path, r.opened); err != nil {
			r.close()
			return false, err
		}
	}
	if r.pos == nil {
		if err := r.attach(ctx, term); err != nil {
			return false, err
		}
	}

	// Notice a newer schema, and the retries and resets that an administrator has requested on any node.
	if r.cfg.Clock.Now().Sub(r.checkedAt) >= checkEvery {
		if err := migrate(ctx, r.dialect, r.target, r.db); err != nil {
			return false, err
		}
		if err := errors.Join(r.updateParked(ctx), r.checkDecision(ctx)); err != nil {
			return false, err
		}
	}

	// Read the next events.
	limit := maxBatch
	if r.tooManyParked && len(r.retry) > 0 {
		limit = 0 // retry parked events first, although their state is newer than the watermark
	}
	c, err := readChunk(ctx, r.cluster, r.pos.seq, limit, r.retry)
	if err != nil {
		return false, err
	}

	// Clean up old rows: mask card numbers, and delete what the retention policy has deleted in the cluster.
	if !r.isMasked {
		if err := maskBadges(ctx, r.db); err != nil {
			return false, err
		}
		r.isMasked = true
	}
	if c.expired > r.expired && c.history == r.pos.history {
		if err := r.expire(ctx, c.expired, term); err != nil {
			return false, err
		}
	}

	// Write the batch, and publish the progress.
	if len(c.events) == 0 && len(c.retries) == 0 {
		return false, nil
	}
	next, res, err := r.writeBatch(ctx, *r.pos, term, c)
	if err != nil {
		return false, err
	}
	r.pos = &next
	r.publish(func(s *report.Status) {
		s.Watermark = next.seq
		s.Exported += uint64(res.events)
		// Published together with the watermark; updateParked adds the list.
		s.Parked += uint64(res.parked)
		s.Parked -= min(s.Parked, uint64(res.retried))
		s.Batches++
	})
	if res.parked > 0 || len(c.retries) > 0 {
		r.log.Warn("events were parked or retried", "target", r.target.Name, "parked", res.parked, "retried", res.retried)
		if err := r.updateParked(ctx); err != nil {
			return false, err
		}
	}
	r.storeWatermark(ctx)
	if limit == 0 {
		return len(r.retry) > 0, nil
	}
	r.tooManyParked = false
	return res.events == maxBatch, nil
}

// open opens the runner's database handle.
func (r *runner) open() error {
	if r.db != nil {
		return nil
	}
	db, err := r.dialect.open(r.target, false)
	if err != nil {
		return err
	}
	if r.target.Kind == report.SQLite {
		if r.opened, err = os.Stat(r.target.path); err != nil {
			return errors.Join(err, db.Close())
		}
	}
	r.db = db
	return nil
}

func (r *runner) close() {
	if r.db == nil {
		return
	}
	if err := r.db.Close(); err != nil {
		r.log.Debug("cannot close export target", "target", r.target.Name, "error", err)
	}
	r.db, r.opened, r.pos = nil, nil, nil
}

// withDB runs f with a new database handle, because only the runner's goroutine may use the runner's handle.
func (r *runner) withDB(longRunning bool, f func(*sql.DB) error) error {
	db, err := r.dialect.open(r.target, longRunning)
	if err != nil {
		return err
	}
	err = f(db)
	return errors.Join(err, db.Close())
}

// watch reads the status of a target that another node writes to.
func (r *runner) watch(ctx context.Context) time.Duration {
	now := r.cfg.Clock.Now()
	if now.Sub(r.watchedAt) < watchEvery {
		return standbyPause
	}
	r.watchedAt = now
	var w watermark
	err := r.catchPanic(func() (err error) {
		if err := r.open(); err != nil {
			return err
		}
		if w, err = r.watchWatermark(ctx); err != nil {
			return err
		}
		return r.updateParked(ctx)
	})
	if ctx.Err() != nil {
		return 0
	}
	if err != nil {
		r.close() // a session keeps the privileges that it began with
	}
	r.publish(func(s *report.Status) {
		// A stopError means that the target has responded, but contains the events of another cluster or epoch.
		_, isForeign := errors.AsType[*stopError](err)
		s.State, s.Connected = report.Standby, err == nil || isForeign
		if err == nil {
			s.Watermark, s.Known, s.LastError = w.seq, true, nil
			return
		}
		// Before the watermark is known, Drift only means that the leader has not created the tables yet.
		if _, reason := r.classify(err); reason != report.Drift || s.Known {
			s.LastError = &report.Failure{At: now, Reason: reason, Detail: err.Error()}
		}
	})
	if err == nil {
		r.outage.End()
	}
	r.logFailure()
	return standbyPause
}

// logFailure logs each reason of the published failure once, until the target works again. A standby node logs too,
// because its URL may differ from the leader's.
func (r *runner) logFailure() {
	failure := r.published.LastError
	if failure != nil && r.outage.IsNew(string(failure.Reason)) {
		r.log.Warn("export target has failed", "target", r.target.Name,
			"state", string(r.published.State), "reason", string(failure.Reason), "error", failure.Detail)
	}
}

// watchWatermark reads the watermark. It returns a stopError if the watermark belongs to another history, because the
// lag cannot be computed from it.
func (r *runner) watchWatermark(ctx context.Context) (watermark, error) {
	w, found, err := readWatermark(ctx, r.db)
	if err != nil || !found {
		return w, err
	}
	h, err := readHead(ctx, r.cluster, cluster.Read{}, r.target.Name, 0)
	if errors.Is(err, errNotJoined) {
		return watermark{}, nil // This node has no history yet.
	} else if err != nil {
		return w, err
	}
	if w.history != h.history {
		return w, compareWatermark(w, h, 0)
	}
	return w, nil
}

// handleError returns the pause before the next step. It logs and proposes a change of state once.
func (r *runner) handleError(ctx context.Context, err error) time.Duration {
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return 0
	}
	r.log.Debug("cannot export", "target", r.target.Name, "error", err)
	kind, reason := r.classify(err)
	switch {
	case errors.Is(err, errFenced), errors.Is(err, errBehind):
		// The target is fine: a newer leader has taken over, or this node must catch up first.
		r.publish(func(s *report.Status) { s.State, s.Connected, s.LastError = report.Standby, true, nil })
		return batchPause
	case errors.Is(err, errReplaced):
		return 0 // the next step opens the new file
	case errors.Is(err, errMoved), kind == retryable:
		// Another writer was in the way. Retry after 0, 10, 20 ms and so on.
		r.conflicts++
		if r.conflicts < maxConflicts {
			return time.Duration(r.conflicts-1) * 10 * time.Millisecond
		}
	}

	// The target has failed. Back off, and report the failure unless it is the same as before.
	state, limit := report.Down, maxPause
	if kind == stopsTarget {
		state, limit = report.Stopped, maxStoppedPause
	}
	r.tooManyParked = r.tooManyParked || reason == report.Parked
	r.close() // a session keeps the privileges that it began with
	r.pause = min(max(minPause, 2*r.pause), limit)
	failure := &report.Failure{At: r.cfg.Clock.Now(), Reason: reason, Detail: err.Error()}
	old := r.published
	changed := old.State != state || old.LastError == nil || old.LastError.Reason != reason
	if !changed {
		failure.At = old.LastError.At
	}
	r.publish(func(s *report.Status) {
		s.State, s.LastError = state, failure
		s.Connected = state == report.Stopped && reason != report.Privileges
	})
	r.logFailure()
	if changed {
		r.prepareEvent(ctx, state, reason)
		r.proposeEvent(ctx)
	}
	return r.pause
}

func markRunning(s *report.Status) {
	s.State, s.Connected = report.Running, true
	s.LastError = nil
}

// handleSuccess resets the pauses and logs the end of an outage.
func (r *runner) handleSuccess(ctx context.Context) {
	r.conflicts, r.pause = 0, 0
	r.outage.End()
	old := r.published
	r.publish(markRunning)
	if old.State == report.Down || old.State == report.Stopped {
		after := r.cfg.Clock.Now().Sub(old.LastError.At).Round(time.Millisecond)
		r.log.Info("export target has recovered", "target", r.target.Name, "after", after.String())
		r.proposeEvent(ctx)
	}
}

// prepareEvent sets r.unsent to the audit event about a failed target. While the stored watermark is unchanged, every
// node computes the same idempotency key and content, so one outage creates one event even if the leader changes. The
// key for a SQLite target includes the node, because each node has its own file.
func (r *runner) prepareEvent(ctx context.Context, state report.State, reason report.Reason) {
	node, stored := "", r.published.Watermark
	if r.target.Kind == report.SQLite {
		node = r.cluster.Name()
	} else if h, err := readHead(ctx, r.cluster, cluster.Read{}, r.target.Name, 0); err == nil {
		stored = h.stored
	}
	note := string(reason) + ": " + advice[reason] // Part of the key, because its wording may differ by release.
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s %d", state, note, r.target.Name, node, stored))
	r.unsent = &targetEvent{
		key:  fmt.Sprintf("export-%x", sum[:16]),
		body: attendance.Audit{Action: "export." + string(state), Subject: r.target.Name, Note: note},
	}
}

// proposeEvent proposes the unsent event. Without a quorum the next step tries again.
func (r *runner) proposeEvent(ctx context.Context) {
	if r.unsent == nil {
		return
	}
	if _, err := r.cfg.propose(ctx, r.unsent.key, r.unsent.body); err != nil {
		r.log.Debug("cannot propose event about export target yet", "target", r.target.Name, "error", err)
		return
	}
	r.unsent = nil
}

// register makes the cluster keep events for a new target, even before it can be reached.
func (r *runner) register(ctx context.Context) {
	if r.target.Kind == report.SQLite || r.registered {
		return
	}
	h, err := readHead(ctx, r.cluster, cluster.Read{}, r.target.Name, 0)
	if err == nil && !h.hasStored {
		_, err = r.cfg.propose(ctx, "", attendance.PutWatermark{Target: r.target.Name})
	}
	r.registered = err == nil
}

// storeWatermark proposes the watermark as the target's stored watermark, which protects later events from Prune. A
// stored watermark may fall: a target that was restored from a backup needs its events again.
func (r *runner) storeWatermark(ctx context.Context) {
	if r.target.Kind == report.SQLite {
		return
	}
	now := r.cfg.Clock.Now()
	// A rising stored watermark waits for storeEvents or storeEvery. A falling stored watermark is proposed at once.
	tooSoon := r.pos.seq > r.stored && r.pos.seq-r.stored < storeEvents && now.Sub(r.storedAt) < storeEvery
	if r.pos.seq == r.stored || tooSoon {
		return
	}
	r.storedAt = now
	out, err := r.cfg.propose(ctx, "", attendance.PutWatermark{Target: r.target.Name, Seq: r.pos.seq})
	switch {
	case err != nil:
		r.log.Debug("cannot propose export mark yet", "target", r.target.Name, "error", err)
	case out.Reason != attendance.NoReason:
		r.log.Warn("export mark refused: events may be pruned before they are exported",
			"target", r.target.Name, "reason", out.Reason.String())
	default:
		r.stored = r.pos.seq
	}
}
