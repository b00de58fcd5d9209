package queue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Node is what the queue needs of the cluster; *cluster.Node implements it.
type Node interface {
	Name() string
	// Propose submits a command and retries until ctx ends.
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
	Freshness() cluster.Freshness
	// Answered returns the decision under a command's key, if this node's state has one, or
	// store.ErrKeyReused.
	Answered(c attendance.Command) (out attendance.Outcome, known bool, err error)
}

// Outbox stores waiting check-ins; *store.Outbox implements it.
type Outbox interface {
	Put(e store.OutboxEntry) (store.OutboxEntry, error)
	Decide(d store.OutboxDecision) error
	Fail(n uint64, reason string, at attendance.Millis) error
	Retry(n uint64) (found bool, err error)
	Dismiss(n uint64) (found bool, err error)
	Waiting(after uint64, limit int) ([]store.OutboxEntry, error)
	Failed(after uint64, limit int) ([]store.OutboxEntry, error)
	Find(p attendance.Principal, key string) (store.OutboxEntry, error)
	Waits(user uint64) (bool, error)
	Depth() store.OutboxDepth
	Usable() error
}

// Clock is the source of time.
type Clock interface {
	clock.Clock
	// Boot returns an id of the last start of the machine, and the time since then, including sleep.
	Boot() (id string, since time.Duration)
}

// Mirror keeps second copies of entries, in case this node's disk is lost.
type Mirror interface {
	// Copy stores a copy, in 100 ms at most. An orphan could not be written to the outbox, so the copy is
	// the only one and may take a second.
	Copy(ctx context.Context, e store.OutboxEntry, orphan bool) (Copy, error)
	// Drop deletes a copy that is not needed any more. It does not block.
	Drop(e store.OutboxEntry)
	View() MirrorView
}

// Config configures a Queue. Fields without "optional" are required.
type Config struct {
	Node   Node
	Outbox Outbox
	Clock  Clock
	Log    *slog.Logger
	// Time returns the state of Clock, if that can be in doubt. Optional.
	Time func() siteclock.Status
	// Origin is the incarnation of this node's disk.
	Origin string
	// Budget bounds the wait for a decision. Optional: 2.5 s.
	Budget time.Duration
	// Peers asks the other nodes for keys that this one does not have.
	Peers Peers
	// Mirror keeps second copies. Optional.
	Mirror Mirror
	// Changed is called for each entry that was recorded, decided or marked as failed. It must not block.
	// Optional.
	Changed func(store.OutboxEntry)
}

const (
	defaultBudget = 2500 * time.Millisecond
	// freshAtStart is how long a node counts as fresh after its start: as long as a proof of freshness is
	// valid.
	freshAtStart = 2 * time.Second
)

// Queue is this node's queue of undecided check-ins. All methods may be called concurrently.
type Queue struct {
	cfg     Config
	started time.Time
	rewind  atomic.Bool // entries that the drain has passed wait again
	meter   meter
	arrived atomic.Uint64 // see Received
	putting sync.RWMutex  // held while an entry is written
	leaving atomic.Bool   // no more entries are written; set under putting
	wake    chan struct{} // holds one signal that there may be work

	mu      sync.Mutex
	waiters map[uint64][]chan cluster.Result // callers that wait for the decision of an entry
}

// New returns a queue. Run drains it.
func New(c Config) *Queue {
	c.Budget = cmp.Or(c.Budget, defaultBudget)
	if c.Changed == nil {
		c.Changed = func(store.OutboxEntry) {}
	}
	if c.Time == nil {
		c.Time = func() siteclock.Status { return siteclock.Status{} }
	}
	q := &Queue{
		cfg: c, started: c.Clock.Now(), wake: make(chan struct{}, 1), waiters: make(map[uint64][]chan cluster.Result),
	}
	c.Peers.Answer(questionFind, q.answerFind)
	c.Peers.Answer(questionView, q.answerView)
	c.Peers.Answer(questionAct, q.answerAct)
	return q
}

// Answer is the result of a check-in: a decision or, if Queued is not nil, the entry that waits for one.
type Answer struct {
	Result cluster.Result
	Queued *store.OutboxEntry
	Copies []Copy // of the entry
}

// Copy is a place that has a queued check-in.
type Copy struct {
	Where string // name of a node, or redis
	Fsync bool   // the copy survives a power cut
}

// CheckIn gets a check-in decided, or records it; see the table in the package comment. It takes no longer
// than the budget and a sync. After an error nothing was recorded: those of cluster.Node.Propose except
// ErrNoLeader and ErrUnknown, and those of store.Outbox.Put. cluster.ErrUnknown means that the check-in may
// have been decided and could not be recorded.
func (q *Queue) CheckIn(ctx context.Context, req cluster.Request) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, q.cfg.Budget)
	defer cancel()
	body, ok := req.Command.Body.(attendance.CheckIn)
	if !ok || req.Command.Key == "" {
		return Answer{}, fmt.Errorf("%w: only a check-in with a key can be queued", cluster.ErrInvalid)
	}
	to, err := q.route(req.Command, body.Subject())
	if err != nil {
		return Answer{}, err
	}
	if to != proposeFirst {
		return q.record(ctx, req, body, to == recordBehind)
	}
	result, err := q.cfg.Node.Propose(ctx, req)
	if err == nil && !result.Outcome.Replayed {
		q.arrived.Add(1)
	}
	if err == nil || !isUndecided(err) {
		return Answer{Result: result}, err
	}
	answer, failed := q.record(ctx, req, body, false)
	if failed == nil {
		return answer, nil
	}
	return Answer{}, errors.Join(err, failed)
}

// Received returns how many check-ins this node has had decided or has recorded since its start. A request that is
// repeated under its key counts once.
func (q *Queue) Received() uint64 { return q.arrived.Load() }

// isUndecided reports whether a check-in must be recorded after this error.
func isUndecided(err error) bool {
	return errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown)
}

// route is where a check-in goes.
type route uint8

const (
	proposeFirst route = iota
	recordBehind       // record and wait: the entries before it are being decided
	recordNow          // record and return
)

// route decides where a check-in goes.
func (q *Queue) route(c attendance.Command, subject uint64) (route, error) {
	degraded := !q.leaving.Load() && q.degraded()
	if q.cfg.Outbox.Depth().Waiting > 0 && !degraded {
		known, err := q.cfg.Outbox.Find(c.Principal, c.Key)
		if err == nil && known.State == store.OutboxWaiting {
			return recordBehind, nil
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return 0, err
		}
		waits, err := q.cfg.Outbox.Waits(subject)
		if err != nil || waits {
			return recordBehind, err
		}
	}
	if degraded {
		return recordNow, nil
	}
	return proposeFirst, nil
}

// degraded reports whether a proposal would probably fail.
func (q *Queue) degraded() bool {
	if q.cfg.Time().Doubt != "" {
		return true
	}
	f := q.cfg.Node.Freshness()
	if f.Age < 0 {
		return q.cfg.Clock.Now().Sub(q.started) > freshAtStart
	}
	return f.Stale && !f.HasNewLeader
}

// record writes a check-in to the outbox and optionally waits for its decision.
func (q *Queue) record(ctx context.Context, req cluster.Request, body attendance.CheckIn, wait bool) (Answer, error) {
	body.Recorded = true
	command := req.Command
	command.Body = body
	if out, known, err := q.cfg.Node.Answered(command); err != nil || known {
		return Answer{Result: cluster.Result{Outcome: out}}, err
	}
	receipt := q.receipt(req.ReceivedAt)
	e, err := q.put(store.OutboxEntry{Command: command, Receipt: receipt})
	switch {
	case errors.Is(err, store.ErrOutboxFull), errors.Is(err, store.ErrOutboxBroken):
		return q.orphan(ctx, e, err)
	case err != nil:
		return Answer{}, err
	case e.State == store.OutboxDecided: // an earlier request under the same key
		return replayed(e.Outcome), nil
	case e.State == store.OutboxWaiting:
		if e.Receipt == receipt { // A repeated request gets the entry with the first receipt.
			q.arrived.Add(1)
		}
		q.cfg.Changed(e)
		q.wakeUp()
	}
	if wait {
		if answer, decided := q.await(ctx, e); decided {
			return answer, nil
		}
	}
	copies := []Copy{{Where: q.cfg.Node.Name(), Fsync: true}}
	if q.cfg.Mirror != nil {
		// The copy has its own timeout: the caller may have no time left.
		if c, err := q.cfg.Mirror.Copy(context.WithoutCancel(ctx), e, false); err == nil {
			copies = append(copies, c)
		}
	}
	return Answer{Queued: &e, Copies: copies}, nil
}

// put writes an entry to the outbox, unless this node is leaving its cluster.
func (q *Queue) put(e store.OutboxEntry) (store.OutboxEntry, error) {
	q.putting.RLock()
	defer q.putting.RUnlock()
	if !q.leaving.Load() {
		return q.cfg.Outbox.Put(e)
	}
	known, err := q.Find(e.Command.Principal, e.Command.Key)
	switch {
	case err != nil || known.Damaged != nil:
		return e, fmt.Errorf("%w: this server was removed from its cluster", cluster.ErrNoLeader)
	case known.Command.BodyHash() != e.Command.BodyHash():
		return e, store.ErrKeyReused
	}
	return known, nil
}

// orphan stores a check-in that could not be written to the outbox in the mirror, if it is safe there. Otherwise
// it returns failed.
func (q *Queue) orphan(ctx context.Context, e store.OutboxEntry, failed error) (Answer, error) {
	if q.cfg.Mirror == nil {
		return Answer{}, failed
	}
	c, err := q.cfg.Mirror.Copy(context.WithoutCancel(ctx), e, true)
	if err != nil || !c.Fsync {
		return Answer{}, failed
	}
	e.State = store.OutboxWaiting
	return Answer{Queued: &e, Copies: []Copy{c}}, nil
}

func replayed(out attendance.Outcome) Answer {
	out.Replayed = true
	return Answer{Result: cluster.Result{Outcome: out}}
}

// await waits for the decision of an entry until ctx ends.
func (q *Queue) await(ctx context.Context, e store.OutboxEntry) (answer Answer, decided bool) {
	decision := make(chan cluster.Result, 1)
	q.mu.Lock()
	q.waiters[e.N] = append(q.waiters[e.N], decision)
	q.mu.Unlock()
	defer q.stopWaiting(e.N, decision)
	// It may have been decided before. If that cannot be read, it is recorded anyway.
	if known, err := q.Find(e.Command.Principal, e.Command.Key); err == nil && known.State == store.OutboxDecided {
		return replayed(known.Outcome), true
	}
	select {
	case result := <-decision:
		return Answer{Result: result}, true
	case <-ctx.Done():
		return Answer{}, false
	}
}

func (q *Queue) stopWaiting(n uint64, decision chan cluster.Result) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiters[n] = slices.DeleteFunc(q.waiters[n], func(c chan cluster.Result) bool { return c == decision })
	if len(q.waiters[n]) == 0 {
		delete(q.waiters, n)
	}
}

// deliver sends a decision to the callers that wait for it.
func (q *Queue) deliver(n uint64, result cluster.Result) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, c := range q.waiters[n] {
		c <- result // buffered, and sent once
	}
	delete(q.waiters, n)
}

// wakeUp wakes the drain.
func (q *Queue) wakeUp() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// Find returns the entry of a key in this node's outbox, which waits, has failed or was decided recently, or
// store.ErrNotFound.
func (q *Queue) Find(p attendance.Principal, key string) (store.OutboxEntry, error) {
	return q.cfg.Outbox.Find(p, key)
}

// Usable returns nil if check-ins can be recorded on this node, and else the reason.
func (q *Queue) Usable() error { return q.cfg.Outbox.Usable() }

// Retry makes a failed entry wait again, at its old place, and reports whether there was one.
func (q *Queue) Retry(n uint64) (found bool, err error) {
	found, err = q.cfg.Outbox.Retry(n)
	if err != nil {
		return false, err
	}
	if found {
		q.rewind.Store(true)
		q.wakeUp()
	}
	return found, nil
}

// Waiting returns waiting entries of this node's outbox; see store.Outbox.Waiting.
func (q *Queue) Waiting(after uint64, limit int) ([]store.OutboxEntry, error) {
	return q.cfg.Outbox.Waiting(after, limit)
}

// Depth returns how much is in the outbox.
func (q *Queue) Depth() store.OutboxDepth { return q.cfg.Outbox.Depth() }
