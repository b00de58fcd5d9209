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

// A pupil's check-in must not be lost or refused because the cluster has no leader for a moment. This file decides
// whether a check-in is proposed at once, or is stored in the outbox, a queue on this node's disk. The drain
// ([Queue.Run]) proposes the stored entries later. "Decided" means that the cluster has accepted or rejected it.

// Node is the part of the cluster that the queue uses. [cluster.Node] implements it.
type Node interface {
	Name() string
	// Propose submits a command and retries until ctx ends.
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
	// Freshness returns how recently the leader confirmed that this node is up to date.
	Freshness() cluster.Freshness
	// Answered looks up the decision for a command's idempotency key in this node's state. It returns
	// store.ErrKeyReused if the key belongs to a different command.
	Answered(c attendance.Command) (out attendance.Outcome, known bool, err error)
}

// Outbox stores queued check-ins on this node's disk. [store.Outbox] implements it and documents the methods.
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

// Mirror keeps a second copy of each entry, in case this node's disk is lost.
type Mirror interface {
	// Copy stores a copy of e, and gives up after 100 ms. orphan means that the outbox could not store e. The copy is
	// then the only one, and may take up to a second.
	Copy(ctx context.Context, e store.OutboxEntry, orphan bool) (Copy, error)
	// Drop deletes the copy of e without blocking.
	Drop(e store.OutboxEntry)
	// View returns the mirror's status.
	View() MirrorView
}

// Config configures a Queue. Fields without "optional" are required.
type Config struct {
	Node   Node
	Outbox Outbox
	Clock  Clock
	Log    *slog.Logger
	// Time returns the status of Clock, whose Doubt is set while the time cannot be trusted. Optional: it is always
	// trusted.
	Time func() siteclock.Status
	// Origin is the random id of this node's data directory.
	Origin string
	// Budget bounds the wait for a decision. Optional: 2.5 s.
	Budget time.Duration
	// Peers queries the queues of the other nodes.
	Peers Peers
	// Mirror keeps second copies. Optional.
	Mirror Mirror
	// Cache returns the value of View.Cache. Optional.
	Cache func() CacheView
	// Changed is called for each entry that was recorded, decided or marked as failed. It must not block.
	// Optional.
	Changed func(store.OutboxEntry)
}

const (
	defaultBudget = 2500 * time.Millisecond
	// freshAtStart is how long a node that has just started counts as up to date without the leader's confirmation. A
	// confirmation is valid for the same time.
	freshAtStart = 2 * time.Second
)

// Queue is this node's queue of undecided check-ins. It is safe for concurrent use.
type Queue struct {
	cfg     Config
	started time.Time
	meter   meter
	arrived atomic.Uint64 // see Received

	wake   chan struct{} // signals the drain that there may be work
	rewind atomic.Bool   // makes the drain start again from the first entry

	putting sync.RWMutex // read-locked during each write, so that Leave can wait for the writes
	leaving atomic.Bool  // new entries are refused; set under putting

	mu      sync.Mutex                       // guards waiters
	waiters map[uint64][]chan cluster.Result // callers that wait for a decision, by entry number
}

// New returns a queue. The caller must start [Queue.Run], the drain, which proposes the queued check-ins.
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
	Copies []Copy // where Queued is stored
}

// Copy describes a place that stores a queued check-in.
type Copy struct {
	Where string // name of a node, or redis
	Fsync bool   // the copy survives a power cut
}

// CheckIn returns the cluster's decision about a check-in. If none is available within Config.Budget, it stores the
// check-in durably and returns it as queued. Storing adds one disk sync and the mirror's timeout to the budget.
//
// After an error, the check-in is not in the outbox, and the client should retry under the same key. It may be decided
// all the same, after cluster.ErrUnknown or through a copy in the mirror. Errors come from [Node.Propose] or from the
// outbox.
func (q *Queue) CheckIn(ctx context.Context, req cluster.Request) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, q.cfg.Budget)
	defer cancel()

	body, ok := req.Command.Body.(attendance.CheckIn)
	if !ok || req.Command.Key == "" {
		return Answer{}, fmt.Errorf("%w: only a check-in with a key can be queued", cluster.ErrInvalid)
	}
	if !q.leaving.Load() && q.degraded() {
		return q.record(ctx, req, body, returnAtOnce)
	}
	isBehind, err := q.isBehindQueued(req.Command, body.Subject())
	if err != nil {
		return Answer{}, err
	}
	if isBehind {
		return q.record(ctx, req, body, awaitDecision)
	}
	return q.proposeOrRecord(ctx, req, body)
}

// proposeOrRecord proposes a check-in, and queues it if no decision arrives. That is safe even if the proposal has
// succeeded unnoticed: the queued entry has the same idempotency key, so it gets the same decision.
func (q *Queue) proposeOrRecord(ctx context.Context, req cluster.Request, body attendance.CheckIn) (Answer, error) {
	result, err := q.cfg.Node.Propose(ctx, req)
	if isUndecided(err) {
		answer, recordErr := q.record(ctx, req, body, returnAtOnce)
		if recordErr != nil {
			return Answer{}, errors.Join(err, recordErr)
		}
		return answer, nil
	}
	if err != nil {
		return Answer{}, err
	}

	if !result.Outcome.Replayed {
		q.arrived.Add(1)
	}
	return Answer{Result: result}, nil
}

// Received returns the number of check-ins that were decided or queued through this node since its start. Retries
// under the same key count once.
func (q *Queue) Received() uint64 { return q.arrived.Load() }

// isUndecided reports whether a proposal failed for lack of a leader or a response, so that queueing can help.
func isUndecided(err error) bool {
	return errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown)
}

// isBehindQueued reports whether the outbox contains a waiting check-in with the same key, or for the same user or
// badge. A new check-in must not overtake it. For example, if 07:00 is still queued and 07:02 were proposed directly,
// 07:02 would become the record and 07:00 its duplicate.
func (q *Queue) isBehindQueued(c attendance.Command, subject uint64) (bool, error) {
	if q.cfg.Outbox.Depth().Waiting == 0 {
		return false, nil
	}
	sameKey, err := q.cfg.Outbox.Find(c.Principal, c.Key)
	if errors.Is(err, store.ErrNotFound) {
		return q.cfg.Outbox.Waits(subject)
	}
	if err != nil {
		return false, err
	}
	if sameKey.State == store.OutboxWaiting {
		return true, nil
	}
	return q.cfg.Outbox.Waits(subject)
}

// degraded reports whether a proposal would probably fail, because the time is in doubt or this node has lost contact
// with the leader. Queueing at once then saves the client from waiting out the budget.
func (q *Queue) degraded() bool {
	if q.cfg.Time().Doubt != "" {
		return true
	}
	freshness := q.cfg.Node.Freshness()
	if freshness.Age < 0 { // No leader has confirmed this node since its start.
		return q.cfg.Clock.Now().Sub(q.started) > freshAtStart
	}
	// A leader that was just elected has had no chance to confirm this node yet.
	return !reachesLeader(freshness) && !freshness.HasNewLeader
}

// reachesLeader reports whether the leader has recently confirmed that a node is up to date, or only a little behind.
func reachesLeader(f cluster.Freshness) bool { return !f.Stale || f.Lags }

// recordMode selects what record does once the check-in is stored.
type recordMode uint8

const (
	returnAtOnce  recordMode = iota
	awaitDecision            // wait for the drain to get a decision, until the context ends
)

// record queues a check-in. A retry gets the decision or the entry of the first request, and stores nothing new unless
// it was received earlier.
func (q *Queue) record(
	ctx context.Context, req cluster.Request, body attendance.CheckIn, mode recordMode,
) (Answer, error) {
	body.Recorded = true
	command := req.Command
	command.Body = body
	command.Act = attendance.ActName{} // The outbox must stay readable after a rollback to a release without acts.
	outcome, isDecided, err := q.cfg.Node.Answered(command)
	if err != nil {
		return Answer{}, err
	}

	// The receipt records when the request arrived, so that the check-in counts at that time.
	receipt := q.receipt(req.ReceivedAt)
	if isDecided {
		return q.answerDecided(ctx, store.OutboxEntry{Command: command, Receipt: receipt}, outcome, mode), nil
	}
	entry, err := q.put(store.OutboxEntry{Command: command, Receipt: receipt})
	if isOutboxUnusable(err) {
		return q.recordInMirror(ctx, entry, err)
	}
	if err != nil {
		return Answer{}, err
	}
	if entry.State == store.OutboxDecided {
		return replayed(entry.Outcome), nil
	}
	if entry.State == store.OutboxWaiting {
		if entry.Receipt == receipt { // For a retry, the entry contains the first request's receipt.
			q.arrived.Add(1)
		}
		q.announce(entry)
	}

	if mode == awaitDecision {
		if answer, ok := q.await(ctx, entry); ok {
			return answer, nil
		}
	}
	return Answer{Queued: &entry, Copies: q.copyToMirror(ctx, entry)}, nil
}

// answerDecided answers a request whose key already has a decision. If this node has a copy that is still waiting, that
// copy may improve the decision, so in the mode awaitDecision the request waits for it.
func (q *Queue) answerDecided(
	ctx context.Context, e store.OutboxEntry, decided attendance.Outcome, mode recordMode,
) Answer {
	q.keepIfEarlier(e, decided)
	own, err := q.Find(e.Command.Principal, e.Command.Key)
	if err == nil && own.State == store.OutboxWaiting && mode == awaitDecision {
		if answer, ok := q.await(ctx, own); ok {
			return answer
		}
	}
	return Answer{Result: cluster.Result{Outcome: decided}}
}

// keepIfEarlier queues a check-in that is already decided, if this node received it before that decision. For example,
// a node receives it at 07:09 and freezes. When the node continues, it learns that another node has accepted the same
// check-in at 07:12. The state machine needs the earlier receipt.
//
// A failure is only logged, because the client must get the decision in any case.
func (q *Queue) keepIfEarlier(e store.OutboxEntry, decided attendance.Outcome) {
	if q.cfg.Time().Doubt != "" || !attendance.IsEarlierReceipt(e.Receipt.Wall, decided.DecidedAt) {
		return
	}
	entry, err := q.put(e)
	if err != nil {
		q.cfg.Log.Warn("cannot queue the earlier receipt of a decided check-in", "seq", decided.Seq, "error", err)
		return
	}
	if entry.State == store.OutboxWaiting {
		q.announce(entry)
	}
}

// isOutboxUnusable reports whether err means that the outbox cannot store any new entry.
func isOutboxUnusable(err error) bool {
	return errors.Is(err, store.ErrOutboxFull) || errors.Is(err, store.ErrOutboxBroken)
}

// announce notifies Config.Changed and the drain of a waiting entry.
func (q *Queue) announce(entry store.OutboxEntry) {
	q.cfg.Changed(entry)
	q.wakeUp()
}

// copyToMirror tries to mirror an entry of the outbox, and returns all places that store it. The entry is already on
// this node's disk, so a failure only shortens that list.
func (q *Queue) copyToMirror(ctx context.Context, entry store.OutboxEntry) []Copy {
	copies := []Copy{{Where: q.cfg.Node.Name(), Fsync: true}}
	if q.cfg.Mirror == nil {
		return copies
	}
	// The budget may be used up by now, and the mirror has its own timeout.
	mirrored, err := q.cfg.Mirror.Copy(context.WithoutCancel(ctx), entry, false)
	if err != nil {
		return copies
	}
	return append(copies, mirrored)
}

// put writes an entry to the outbox, or returns the existing entry with its key; see [store.Outbox.Put]. After
// [Queue.Leave], a new entry is refused with cluster.ErrNoLeader.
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
	case !known.Command.IsCopyOf(e.Command):
		return e, store.ErrKeyReused
	}
	return known, nil
}

// recordInMirror queues an entry in the mirror alone, after the outbox has failed with outboxErr. It returns outboxErr
// unless the mirror has synced the entry to disk, because a queued check-in must survive a power cut.
func (q *Queue) recordInMirror(ctx context.Context, entry store.OutboxEntry, outboxErr error) (Answer, error) {
	if q.cfg.Mirror == nil {
		return Answer{}, outboxErr
	}
	mirrored, err := q.cfg.Mirror.Copy(context.WithoutCancel(ctx), entry, true)
	if err != nil || !mirrored.Fsync {
		return Answer{}, outboxErr
	}
	entry.State = store.OutboxWaiting
	return Answer{Queued: &entry, Copies: []Copy{mirrored}}, nil
}

// replayed returns the answer to a request whose key was decided earlier.
func replayed(out attendance.Outcome) Answer {
	out.Replayed = true
	return Answer{Result: cluster.Result{Outcome: out}}
}

// await waits for the decision of an entry. If ctx ends first, decided is false and the entry stays queued.
func (q *Queue) await(ctx context.Context, e store.OutboxEntry) (answer Answer, decided bool) {
	decision := make(chan cluster.Result, 1)
	q.mu.Lock()
	q.waiters[e.N] = append(q.waiters[e.N], decision)
	q.mu.Unlock()
	defer q.stopWaiting(e.N, decision)

	// The drain may have decided the entry before the registration above. If this lookup fails, the wait times out at
	// worst, and the entry is reported as queued.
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

// stopWaiting unregisters a channel that await has registered for entry n.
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
		c <- result // This never blocks: the channel is buffered, and receives one value.
	}
	delete(q.waiters, n)
}

// wakeUp wakes the drain without blocking.
func (q *Queue) wakeUp() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// Find returns the entry with an idempotency key from this node's outbox, or store.ErrNotFound. The entry may be
// waiting, failed or recently decided.
func (q *Queue) Find(p attendance.Principal, key string) (store.OutboxEntry, error) {
	return q.cfg.Outbox.Find(p, key)
}

// Usable returns an error if this node cannot queue check-ins.
func (q *Queue) Usable() error { return q.cfg.Outbox.Usable() }

// Retry returns the failed entry n to its original position in the queue, and reports whether it was found.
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

// Depth returns the number of entries in the outbox, by state.
func (q *Queue) Depth() store.OutboxDepth { return q.cfg.Outbox.Depth() }
