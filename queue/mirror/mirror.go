package mirror

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hibiken/asynq"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/store"
)

// Where is the value of [queue.Copy.Where] for a copy in Redis.
const Where = "redis"

// Node is the part of [*cluster.Node] that the mirror uses.
type Node interface {
	Name() string
	Status() cluster.Status
	Freshness() cluster.Freshness
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
}

// Config configures a Mirror. Fields without "optional" are required.
type Config struct {
	Redis *redis.Client
	Node  Node
	Clock clock.Clock
	Log   *slog.Logger
	// Origin is this node's incarnation, the random id of its data directory.
	Origin string
	// Keys authenticate copies; the first one signs.
	Keys [][]byte
	// IsCopy reports whether this cluster was restored from a backup, and is not yet confirmed as the replacement of
	// the original cluster. The original may still be running, so the workers leave its check-ins alone. Optional.
	IsCopy func() bool
	// CopyTimeout is how long the response to a check-in waits for Redis to store the copy. Optional: 100 ms.
	CopyTimeout time.Duration
	// Pace speeds up tests by dividing the polling and retry intervals. Optional: 1.
	Pace int
}

const (
	onlyTimeout  = time.Second            // timeout for a copy whose check-in the outbox could not store
	callTimeout  = 500 * time.Millisecond // timeout of each background call to Redis
	checkEvery   = time.Second            // pause between two rounds of Run
	policyEvery  = 10 * time.Second       // between two checks of how safely Redis stores copies
	sweepPage    = 256                    // outbox entries that are read at a time when all are copied again
	sweepAtOnce  = 16                     // copies that are then written concurrently
	maxDeletions = 4096                   // copies that may wait for deletion

	// CheckAfter is the delay before a worker first checks a copy. It is also how long a node must be unreachable
	// before other nodes take over its check-ins.
	CheckAfter = 15 * time.Second
)

// Mirror stores copies of queued check-ins in Redis. It implements [queue.Mirror].
//
// A check-in that the cluster cannot decide yet waits in the outbox, a queue on one node's disk. If that node dies,
// another node finds the copy and takes the check-in over. Each copy is a task of asynq, a task queue in Redis.
type Mirror struct {
	cfg       Config
	deletions chan store.OutboxEntry // entries whose copies deleteCopies will delete

	cluster    atomic.Pointer[attendance.ClusterID] // nil before Run knows it
	safe       atomic.Uint64                        // Redis session in which copies survive a power cut, or 0
	incomplete atomic.Bool                          // a waiting check-in may have no copy
	occupied   atomic.Bool                          // Redis had copies at the last check

	mu        sync.Mutex
	reachable map[string]time.Time // when other nodes were last reachable, by incarnation
	started   time.Time            // when New was called
}

// New returns a mirror that makes no copies until Run is called.
func New(c Config) *Mirror {
	c.Pace, c.CopyTimeout = max(1, c.Pace), cmp.Or(c.CopyTimeout, 100*time.Millisecond)
	m := &Mirror{cfg: c, deletions: make(chan store.OutboxEntry, maxDeletions), reachable: make(map[string]time.Time), started: c.Clock.Now()}
	m.incomplete.Store(true) // An earlier process may have left check-ins without a copy.
	return m
}

func (m *Mirror) paced(d time.Duration) time.Duration { return d / time.Duration(m.cfg.Pace) }

// pause waits for d at the configured pace, or until ctx ends.
func (m *Mirror) pause(ctx context.Context, d time.Duration) {
	_ = clock.Sleep(ctx, m.cfg.Clock, m.paced(d), nil) // callers check ctx
}

// generation returns the cluster id and the number of the Redis session, which changes after each outage. It returns an
// error if no copies can be made at the moment.
func (m *Mirror) generation() (attendance.ClusterID, uint64, error) {
	id := m.cluster.Load()
	if id == nil {
		return attendance.ClusterID{}, 0, cluster.ErrNotMember
	}
	generation, err := m.cfg.Redis.Generation()
	return *id, generation, err
}

// clusters returns the clusters whose copies this node processes: its own, and then those from whose backups it was
// restored. It omits the latter while they may still be running; see [Config.IsCopy].
func (m *Mirror) clusters() []attendance.ClusterID {
	all := m.cfg.Node.Status().Clusters()
	if len(all) > 1 && m.cfg.IsCopy != nil && m.cfg.IsCopy() {
		return all[:1]
	}
	return all
}

// Copy implements queue.Mirror. orphan is set if the outbox could not store e, so that Redis will hold the only copy.
func (m *Mirror) Copy(ctx context.Context, e store.OutboxEntry, orphan bool) (queue.Copy, error) {
	id, generation, err := m.generation()
	if err != nil {
		m.incomplete.Store(true)
		return queue.Copy{}, err
	}
	safe := m.safe.Load() == generation // Read first: a later check proves nothing about this write.

	timeout := m.cfg.CopyTimeout
	if orphan {
		timeout = onlyTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := m.cfg.Redis.Guard(func() error { return m.enqueue(ctx, id, e, orphan) }); err != nil {
		m.incomplete.Store(true)
		return queue.Copy{}, err
	}
	m.occupied.Store(true)
	return queue.Copy{Where: Where, Fsync: safe}, nil
}

// enqueue adds the task of an entry unless it exists.
func (m *Mirror) enqueue(ctx context.Context, id attendance.ClusterID, e store.OutboxEntry, orphan bool) error {
	payload, err := Seal(m.cfg.Keys[0], id, e, orphan)
	if err != nil {
		return err
	}
	name := taskID(e.Command, e.Receipt.Origin)
	queue, inspector := redis.QueueOf(id), m.cfg.Redis.Inspector
	_, err = m.cfg.Redis.Tasks.EnqueueContext(ctx, asynq.NewTask(taskType, payload), asynq.TaskID(name), asynq.Queue(queue),
		asynq.MaxRetry(math.MaxInt32), asynq.Timeout(taskTimeout), asynq.ProcessIn(m.paced(CheckAfter)))
	if !errors.Is(err, asynq.ErrTaskIDConflict) {
		return err
	}
	// A task with this id exists. It is either the copy, or an unusable task that must make way for the next attempt.
	info, err := inspector.GetTaskInfo(queue, name)
	switch {
	case errors.Is(err, asynq.ErrTaskNotFound):
		return nil // a worker has just completed it, so the check-in is decided
	case err != nil:
		return err
	case info.State == asynq.TaskStateArchived || !bytes.Equal(info.Payload, payload) && !m.sameEntry(id, info.Payload, e):
		// The task was set aside as unusable, or contains something other than this check-in.
		if err := inspector.DeleteTask(queue, name); err != nil {
			return err
		}
		return fmt.Errorf("%w: another task had the name of a copy", ErrForeign)
	}
	return nil
}

// sameEntry reports whether a payload contains the same check-in as e. The bytes may differ if e is a later receipt
// of an orphan, or if a node has signed the payload with another key of this cluster.
func (m *Mirror) sameEntry(id attendance.ClusterID, payload []byte, e store.OutboxEntry) bool {
	other, _, err := Open(m.cfg.Keys, []attendance.ClusterID{id}, payload)
	return err == nil && other.Command.BodyHash() == e.Command.BodyHash()
}

// Drop implements queue.Mirror. It deletes the copy in the background. If the deletion fails or too many are pending, a
// worker removes the copy later.
func (m *Mirror) Drop(e store.OutboxEntry) {
	select {
	case m.deletions <- e:
	default:
	}
}

// View implements queue.Mirror.
func (m *Mirror) View() queue.MirrorView {
	_, generation, err := m.generation()
	if err != nil {
		return queue.MirrorView{Why: err.Error()}
	}
	return queue.MirrorView{Up: true, Fsync: m.safe.Load() == generation}
}

// HasCopies reports whether Redis held queued check-ins from any node at the last check, which runs once a second. It
// returns false while Redis is unavailable.
func (m *Mirror) HasCopies() bool { return m.occupied.Load() }

// noteCopies checks whether Redis contains waiting copies, and stores the result for HasCopies.
func (m *Mirror) noteCopies(ctx context.Context, clusters []attendance.ClusterID) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	found, err := m.cfg.Redis.HasTasks(ctx, clusters)
	if err != nil {
		m.cfg.Log.Debug("cannot look for copies in redis", "error", err)
	}
	m.occupied.Store(found)
}

// Tasks holds the number of copies from all nodes in each asynq task state.
type Tasks struct{ Scheduled, Pending, Active, Retry, Archived int }

// Tasks counts the copies in Redis, and returns the oldest of the copies that were archived as unusable.
func (m *Mirror) Tasks() (t Tasks, unusable []*asynq.TaskInfo, err error) {
	if _, _, err := m.generation(); err != nil {
		return t, nil, err
	}
	// GetQueueInfo has no sentinel for a queue that Redis lacks.
	queues, err := m.cfg.Redis.Inspector.Queues()
	if err != nil {
		return t, nil, err
	}
	for _, c := range m.clusters() {
		if !slices.Contains(queues, redis.QueueOf(c)) {
			continue
		}
		info, err := m.cfg.Redis.Inspector.GetQueueInfo(redis.QueueOf(c))
		if err != nil {
			return t, nil, err
		}
		t.Scheduled += info.Scheduled
		t.Pending += info.Pending
		t.Active += info.Active
		t.Retry += info.Retry
		t.Archived += info.Archived
		archived, err := m.cfg.Redis.Inspector.ListArchivedTasks(redis.QueueOf(c), asynq.PageSize(queue.MaxListed))
		if err != nil {
			return t, nil, err
		}
		unusable = append(unusable, archived...)
	}
	return t, unusable, nil
}

// Unusable returns all copies that were archived as unusable.
func (m *Mirror) Unusable() (all []*asynq.TaskInfo, err error) {
	if _, _, err := m.generation(); err != nil {
		return nil, err
	}
	for _, c := range m.clusters() {
		archived, err := m.cfg.Redis.AllTasks(m.cfg.Redis.Inspector.ListArchivedTasks, redis.QueueOf(c))
		if err != nil && !errors.Is(err, asynq.ErrQueueNotFound) {
			return nil, err
		}
		all = append(all, archived...)
	}
	return all, nil
}

// Act retries an archived copy, or deletes it, and reports whether it existed.
func (m *Mirror) Act(task string, dismiss bool) (found bool, err error) {
	if _, _, err := m.generation(); err != nil {
		return false, err
	}
	inspector := m.cfg.Redis.Inspector
	for _, c := range m.clusters() {
		info, err := inspector.GetTaskInfo(redis.QueueOf(c), task)
		switch {
		// If this cluster's queue has no such archived task, try the next queue.
		case errors.Is(err, asynq.ErrTaskNotFound), errors.Is(err, asynq.ErrQueueNotFound), err == nil && info.State != asynq.TaskStateArchived:
		case err != nil:
			return false, err
		case dismiss:
			return true, inspector.DeleteTask(redis.QueueOf(c), task)
		default:
			return true, inspector.RunTask(redis.QueueOf(c), task)
		}
	}
	return false, nil
}

// Run copies the waiting check-ins of source, this node's queue, to Redis, and runs the workers that check the copies
// of all nodes. It returns when ctx is done.
func (m *Mirror) Run(ctx context.Context, source *queue.Queue) {
	id, err := m.cfg.Redis.AwaitCluster(ctx)
	if err != nil {
		return // the node stops
	}
	m.cluster.Store(&id)
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { m.deleteCopies(ctx, id) })
	// Each round restarts the workers if necessary, copies the check-ins that may lack a copy, and refreshes what this
	// node knows about the other nodes and about Redis.
	w := &worker{Mirror: m, source: source}
	stop := func() {}
	defer func() { stop() }()
	s := syncer{Mirror: m, cluster: id, source: source}
	for ctx.Err() == nil {
		// After a restore, Redis may also have check-ins of the cluster that the backup is from.
		if clusters := m.clusters(); len(clusters) != len(w.clusters) {
			stop()
			w.clusters = clusters
			stop = w.start()
		}
		if err := m.cfg.Redis.Guard(func() error { return s.sync(ctx) }); err != nil {
			m.cfg.Log.Debug("cannot copy queued check-ins to redis", "error", err)
		}
		m.noteReachable()
		m.noteCopies(ctx, w.clusters)
		m.pause(ctx, checkEvery)
	}
}

// deleteCopies deletes the copies of decided check-ins.
func (m *Mirror) deleteCopies(ctx context.Context, id attendance.ClusterID) {
	for {
		select {
		case e := <-m.deletions:
			err := m.cfg.Redis.Guard(func() error {
				return m.cfg.Redis.Inspector.DeleteTask(redis.QueueOf(id), taskID(e.Command, e.Receipt.Origin))
			})
			if err != nil && !errors.Is(err, asynq.ErrTaskNotFound) && !errors.Is(err, asynq.ErrQueueNotFound) {
				m.cfg.Log.Debug("cannot delete a copy, a worker will", "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// noteReachable records when each node was last reachable.
func (m *Mirror) noteReachable() {
	now := m.cfg.Clock.Now()
	status := m.cfg.Node.Status()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, n := range status.Nodes {
		if n.Reachable {
			m.reachable[incarnationOf(n.ID)] = now
		} else if n.LastContact >= 0 { // It is negative if the node has never responded.
			m.reachable[incarnationOf(n.ID)] = now.Add(-n.LastContact)
		}
	}
}

// incarnationOf returns a node's incarnation, the random id of its data directory. A server id has the form
// name-incarnation.
func incarnationOf(id string) string { return id[strings.LastIndexByte(id, '-')+1:] }

// gone reports whether a node was unreachable for so long that its copies are taken over. The start of
// this process counts as contact.
func (m *Mirror) gone(incarnation string) bool {
	m.noteReachable() // The times may be stale while Run waits for Redis.
	m.mu.Lock()
	defer m.mu.Unlock()
	last := m.started
	if at, known := m.reachable[incarnation]; known && at.After(last) {
		last = at
	}
	return m.cfg.Clock.Now().Sub(last) >= m.paced(CheckAfter)
}
