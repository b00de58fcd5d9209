package mirror

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hibiken/asynq"
	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// site is a cluster that decides each key once.
type site struct {
	isCopy atomic.Bool

	mu      sync.Mutex
	decided map[string]int // number of proposals by principal and key
	seqs    map[string]uint64
	audits  []attendance.Audit
	nodes   map[string]*node
	cluster attendance.ClusterID
	former  []attendance.ClusterID
}

func newSite() *site {
	return &site{cluster: attendance.ClusterID{9}, decided: map[string]int{}, seqs: map[string]uint64{}, nodes: map[string]*node{}}
}

// node is a node with its outbox, queue and mirror.
type node struct {
	t      *testing.T
	site   *site
	name   string
	id     string
	file   *store.Node
	queue  *queue.Queue
	mirror *Mirror
	stop   func()

	mu      sync.Mutex
	cut     bool // no quorum
	dead    bool
	answers map[string]cluster.Answerer
}

var keys = [][]byte{bytes.Repeat([]byte{1}, 32)}

// pace turns 15 s into 300 ms.
const pace = 50

// start starts a node. The optional functions replace its outbox.
func (s *site) start(t *testing.T, name string, r *redistest.Server, outbox ...func(queue.Outbox) queue.Outbox) *node {
	t.Helper()
	n := &node{t: t, site: s, name: name, answers: map[string]cluster.Answerer{}}
	var err error
	if n.file, err = store.OpenNode(filepath.Join(scratch.Dir(t), "node.db"), rand.Reader); err != nil {
		t.Fatal(err)
	}
	n.id = name + "-" + n.file.Incarnation()
	box, err := n.file.Outbox(store.OutboxOptions{})
	if err != nil {
		t.Fatal(err)
	}
	var kept queue.Outbox = box
	for _, change := range outbox {
		kept = change(kept)
	}
	n.mirror = New(Config{
		Redis: r.Connect(n), Node: n, Clock: clock.System{}, Log: slog.New(slog.DiscardHandler), Origin: n.file.Incarnation(), Keys: keys, Pace: pace,
		CopyTimeout: time.Minute, // a busy disk syncs late
		IsCopy:      s.isCopy.Load,
	})
	n.queue = queue.New(queue.Config{
		Node: n, Outbox: kept, Clock: clock.System{}, Log: slog.New(slog.DiscardHandler), Origin: n.file.Incarnation(), Peers: n, Mirror: n.mirror,
		Budget: 300 * time.Millisecond,
	})
	s.mu.Lock()
	s.nodes[name] = n
	s.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { n.queue.Run(ctx) })
	wg.Go(func() { n.mirror.Run(ctx, n.queue) })
	var once sync.Once
	n.stop = func() {
		once.Do(func() {
			cancel()
			wg.Wait()
			if err := n.file.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	t.Cleanup(n.stop)
	return n
}

// die stops the node for good when its entries have copies, which takes a while on a busy machine.
func (n *node) die() {
	n.t.Helper()
	entries, err := n.queue.Waiting(0, 100)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, e := range entries {
		redistest.Await(n.t, "an entry has a copy", func() bool {
			_, err := n.mirror.cfg.Redis.Inspector.GetTaskInfo(queueName, taskID(e.Command, e.Receipt.Origin))
			return err == nil
		})
	}
	n.set(func(n *node) { n.dead = true })
	n.stop()
}

func (n *node) set(f func(*node)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f(n)
}

func (n *node) is(f func(*node) bool) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return f(n)
}

func (n *node) Name() string { return n.name }

func (n *node) Freshness() cluster.Freshness {
	if n.is(func(n *node) bool { return n.cut }) {
		return cluster.Freshness{Age: time.Minute, Stale: true}
	}
	return cluster.Freshness{}
}

// Answered knows no decision, so every check-in without a quorum is queued.
func (n *node) Answered(attendance.Command) (out attendance.Outcome, known bool, err error) {
	return out, false, nil
}

func (n *node) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if n.Freshness().Stale {
		<-ctx.Done()
		return cluster.Result{}, cluster.ErrNoLeader
	}
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	if a, ok := req.Command.Body.(attendance.Audit); ok {
		n.site.audits = append(n.site.audits, a)
		return cluster.Result{Outcome: attendance.Outcome{Status: attendance.DoneStatus}}, nil
	}
	key := req.Command.Principal.String() + " " + req.Command.Key
	n.site.decided[key]++
	if n.site.seqs[key] == 0 {
		n.site.seqs[key] = uint64(len(n.site.seqs) + 1)
	}
	return cluster.Result{Outcome: attendance.Outcome{Status: attendance.AcceptedStatus, Seq: n.site.seqs[key]}}, nil
}

func (n *node) Status() cluster.Status {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	s := cluster.Status{Node: n.name, Cluster: n.site.cluster, Former: n.site.former}
	for _, other := range n.site.nodes {
		alive := other.is(func(n *node) bool { return !n.dead })
		s.Nodes = append(s.Nodes, cluster.NodeStatus{ID: other.id, Name: other.name, Reachable: alive, LastContact: -1})
	}
	return s
}

func (n *node) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	n.site.mu.Lock()
	other := n.site.nodes[member]
	n.site.mu.Unlock()
	if other.is(func(n *node) bool { return n.dead }) {
		return nil, errors.New("unreachable")
	}
	return other.answers[question](ctx, body)
}

func (n *node) Answer(question string, f cluster.Answerer) { n.answers[question] = f }

// checkInOf returns a check-in of a user under a key.
func checkInOf(user uint64, key string) attendance.Command {
	return attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: key, Node: "a",
		Body: attendance.CheckIn{UserID: user, Kind: attendance.In},
	}
}

func (n *node) checkIn(c attendance.Command) (queue.Answer, error) {
	return n.queue.CheckIn(context.Background(), cluster.Request{ReceivedAt: time.Now(), Command: c})
}

// queued sends a check-in that must be queued, and returns its copies.
func (n *node) queued(user uint64, key string) string {
	n.t.Helper()
	a, err := n.checkIn(checkInOf(user, key))
	if err != nil || a.Queued == nil {
		n.t.Fatalf("%s: %+v, %v", key, a, err)
	}
	return fmt.Sprint(a.Copies)
}

func (s *site) decisions(user int, key string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.decided[fmt.Sprintf("user:%d %s", user, key)]
}

func (s *site) auditTrail() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprint(s.audits)
}

const queueName = "hadir-0900000000000000"

// copies returns the number of tasks; -1 when Redis fails.
func copies(t *testing.T, n *node) int {
	t.Helper()
	info, err := n.mirror.cfg.Redis.Inspector.GetQueueInfo(queueName)
	if errors.Is(err, asynq.ErrQueueNotFound) {
		return 0
	}
	if err != nil {
		return -1
	}
	return info.Size
}

// taskOf returns the id of the node's copy of a check-in under the key "k".
func (n *node) taskOf(user uint64) string { return taskID(checkInOf(user, "k"), n.file.Incarnation()) }

// awaitCopy waits until Redis has the copy of a check-in under the key "k". On a busy machine the
// first attempt may fail.
func (n *node) awaitCopy(user uint64) {
	n.t.Helper()
	redistest.Await(n.t, "the entry has a copy", func() bool {
		_, err := n.mirror.cfg.Redis.Inspector.GetTaskInfo(queueName, n.taskOf(user))
		return err == nil
	})
}

func (n *node) awaitRedis(fsync bool) {
	n.t.Helper()
	redistest.Await(n.t, "redis is reachable", func() bool { s := n.mirror.View(); return s.Up && s.Fsync == fsync && s.Why == "" })
}

func TestCopyIsKeptUntilDecision(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	for _, user := range []uint64{1, 2} { // one key, two principals
		if got := a.queued(user, "k"); got != "[{a true} {redis true}]" {
			t.Errorf("copies of %d: %s", user, got)
		}
	}
	a.queued(1, "k") // a retry
	if got := copies(t, a); got != 2 {
		t.Errorf("%d copies", got)
	}
	a.set(func(n *node) { n.cut = false })
	redistest.Await(t, "the copies are deleted", func() bool { return copies(t, a) == 0 })
	if s.decisions(1, "k") != 1 || s.decisions(2, "k") != 1 {
		t.Errorf("proposed %d and %d times", s.decisions(1, "k"), s.decisions(2, "k"))
	}
}

func TestCopiesOfDeadNodeAreTakenOver(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a, b := s.start(t, "a", r), s.start(t, "b", r)
	a.awaitRedis(true)
	b.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	for i := range 20 {
		a.queued(uint64(i+1), "k")
	}
	// While a can be reached, b leaves its entries alone.
	redistest.Await(t, "a worker has checked a copy", func() bool {
		info, err := b.mirror.cfg.Redis.Inspector.GetQueueInfo(queueName)
		return err == nil && info.Retry > 0 && info.Failed == 0
	})
	if s.decisions(1, "k") != 0 {
		t.Error("b took over an entry of a reachable node")
	}
	for i := range 20 {
		a.awaitCopy(uint64(i + 1))
	}
	redistest.Await(t, "b knows that copies wait", b.mirror.HasCopies)
	a.die()
	redistest.Await(t, "b has decided", func() bool {
		for i := range 20 {
			if s.decisions(i+1, "k") == 0 {
				return false
			}
		}
		return copies(t, b) == 0 && !b.mirror.HasCopies()
	})
	for i := range 20 {
		if n := s.decisions(i+1, "k"); n != 1 {
			t.Errorf("user %d was proposed %d times", i+1, n)
		}
	}
}

func TestRestoredClusterDecidesOldCopies(t *testing.T) {
	r, old := redistest.Start(t, redistest.Safe...), newSite()
	a := old.start(t, "a", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	a.queued(1, "k")
	a.awaitCopy(1)
	a.die()
	site := newSite()
	site.cluster = attendance.ClusterID{8}
	b := site.start(t, "b", r)
	b.awaitRedis(true)
	site.isCopy.Store(true)
	site.mu.Lock()
	site.former = []attendance.ClusterID{old.cluster, {9}} // this Redis has no queue of the second
	site.mu.Unlock()
	if tasks, _, err := b.mirror.Tasks(); err != nil || tasks != (Tasks{}) || len(b.mirror.clusters()) != 1 {
		t.Fatalf("a copy reaches for the check-ins of the school: %+v, %v", tasks, err)
	}

	site.isCopy.Store(false)
	if _, _, err := b.mirror.Tasks(); err != nil {
		t.Errorf("tasks after a restore: %v", err)
	}
	redistest.Await(t, "the new cluster has decided", func() bool { return site.decisions(1, "k") == 1 })
}

func TestMissingLeaderDoesNotCountAsFailure(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a, b := s.start(t, "a", r), s.start(t, "b", r)
	a.awaitRedis(true)
	b.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	b.set(func(n *node) { n.cut = true })
	a.queued(1, "k")
	a.awaitCopy(1)
	task := a.taskOf(1)
	a.die()
	redistest.Await(t, "a worker found no leader", func() bool {
		info, err := b.mirror.cfg.Redis.Inspector.GetTaskInfo(queueName, task)
		return err == nil && strings.Contains(info.LastErr, errNoLeader.Error()) && info.Retried == 0
	})
	b.set(func(n *node) { n.cut = false })
	redistest.Await(t, "b has decided", func() bool { return s.decisions(1, "k") == 1 && copies(t, b) == 0 })
}

func TestEverythingIsCopiedAgainAfterFlush(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	for i := range 300 { // more than a page
		a.queued(uint64(i+1), "k")
	}
	r.Must("FLUSHALL")
	defer func() {
		if t.Failed() {
			info, err := a.mirror.cfg.Redis.Inspector.GetQueueInfo(queueName)
			t.Logf("%+v %v %+v", info, err, a.mirror.View())
		}
	}()
	redistest.Await(t, "all entries have copies", func() bool { return copies(t, a) == 300 })
}

func TestCheckInsAreCopiedAfterRedisReturns(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	a.queued(1, "before")
	r.Kill()
	if got := a.queued(2, "gone"); got != "[{a true}]" {
		t.Errorf("without redis: %s", got)
	}
	if state := a.mirror.View(); state.Up || state.Fsync || state.Why == "" {
		t.Errorf("state: %+v", state)
	}
	r.Dir = t.TempDir() // it restarts empty
	r.Restart()
	redistest.Await(t, "both entries have copies", func() bool { return copies(t, a) == 2 })
	a.awaitRedis(true)

	// While Redis hangs, only the first request waits for it.
	r.Pause()
	for i := range 50 {
		if got := a.queued(uint64(i+10), "hangs"); got != "[{a true}]" {
			t.Errorf("copies: %s", got)
		}
	}
	r.Resume()
	redistest.Await(t, "all entries have copies", func() bool { return copies(t, a) == 52 })
	a.awaitRedis(true)
	r.Pause()
	started := time.Now()
	a.stop()
	if took := time.Since(started); took > 20*time.Second {
		t.Errorf("it took %s to stop while redis hangs", took)
	}
	r.Resume()
}

// A restarted Redis may have lost its last second of copies and still have the marker.
func TestReconnectCopiesEverythingAgain(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	a.queued(1, "k")
	redistest.Await(t, "the marker covers the copy", func() bool {
		marker, err := r.Get(t.Context(), queueName+":mirror:"+a.file.Incarnation()).Result()
		return err == nil && strings.HasSuffix(marker, ".1")
	})
	inspector := asynq.NewInspectorFromRedisClient(r.Client)
	redistest.Await(t, "the copy is lost", func() bool { return inspector.DeleteTask(queueName, a.taskOf(1)) == nil })
	r.Kill()
	redistest.Await(t, "redis is missed", func() bool { return !a.mirror.View().Up })
	r.Restart()
	redistest.Await(t, "the copy is back", func() bool { return copies(t, a) == 1 })
}

// hooked marks the context of calls after which afterCall runs.
type hooked struct{}

type afterCall func()

func (afterCall) DialHook(next goredis.DialHook) goredis.DialHook { return next }

func (f afterCall) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook {
	return func(ctx context.Context, cmd goredis.Cmder) error {
		err := next(ctx, cmd)
		if ctx.Value(hooked{}) != nil && err == nil {
			f()
		}
		return err
	}
}

func (afterCall) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}

func TestCopyWrittenBeforeRedisWasSafeIsUnsafe(t *testing.T) {
	r, s := redistest.Start(t, "--appendonly", "yes", "--appendfsync", "everysec", "--maxmemory-policy", "noeviction"), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(false)
	a.mirror.cfg.Redis.AddHook(afterCall(func() {
		r.Must("CONFIG", "SET", "appendfsync", "always")
		a.awaitRedis(true)
	}))
	e := store.OutboxEntry{Command: checkInOf(1, "k")}
	if c, err := a.mirror.Copy(context.WithValue(t.Context(), hooked{}, true), e, true); err != nil || c.Fsync {
		t.Errorf("%+v, %v", c, err)
	}
}

// INFO may be forbidden. Copies are made all the same, but do not count as safe.
func TestForbiddenInfoDoesNotPreventCopies(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	r.Must("ACL", "SETUSER", "default", "-info")
	a := s.start(t, "a", r)
	a.awaitRedis(false)
	a.set(func(n *node) { n.cut = true })
	a.queued(1, "k")
	r.Must("FLUSHALL")
	redistest.Await(t, "the copy is back", func() bool { return copies(t, a) == 1 })
}

func TestRefusedCopyIsMadeLater(t *testing.T) {
	for name, tc := range map[string]struct{ fail, repair []any }{
		"out of memory": {[]any{"CONFIG", "SET", "maxmemory", "1"}, []any{"CONFIG", "SET", "maxmemory", "0"}},
		"read-only":     {[]any{"REPLICAOF", "127.0.0.1", "1"}, []any{"REPLICAOF", "NO", "ONE"}},
	} {
		t.Run(name, func(t *testing.T) {
			r, s := redistest.Start(t, redistest.Safe...), newSite()
			a := s.start(t, "a", r)
			a.awaitRedis(true)
			a.set(func(n *node) { n.cut = true })
			r.Must(tc.fail...)
			if got := a.queued(1, "k"); got != "[{a true}]" {
				t.Errorf("copies: %s", got)
			}
			r.Must(tc.repair...)
			redistest.Await(t, "the entry has a copy", func() bool { return copies(t, a) == 1 })
		})
	}
}

func TestCopyIsSafeOnlyWithFsync(t *testing.T) {
	for name, args := range map[string][]string{
		"every second": {"--appendonly", "yes", "--appendfsync", "everysec", "--maxmemory-policy", "noeviction"},
		"in memory":    {"--appendonly", "no", "--appendfsync", "always", "--maxmemory-policy", "noeviction"},
		"evicting":     {"--appendonly", "yes", "--appendfsync", "always", "--maxmemory-policy", "allkeys-lru"},
	} {
		t.Run(name, func(t *testing.T) {
			r, s := redistest.Start(t, args...), newSite()
			a := s.start(t, "a", r)
			a.awaitRedis(false)
			a.set(func(n *node) { n.cut = true })
			if got := a.queued(1, "k"); got != "[{a true} {redis false}]" {
				t.Errorf("copies: %s", got)
			}
		})
	}
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(true)
	r.Must("CONFIG", "SET", "appendfsync", "no")
	a.awaitRedis(false)
}

func TestUnusableCopyIsArchived(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a, b := s.start(t, "a", r), s.start(t, "b", r)
	a.awaitRedis(true)
	b.awaitRedis(true)
	good := store.OutboxEntry{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: "forged", Node: "a",
		Body: attendance.CheckIn{UserID: 1, Kind: attendance.In},
	}}
	otherKey, err := Seal(bytes.Repeat([]byte{7}, 32), attendance.ClusterID{9}, good, true)
	if err != nil {
		t.Fatal(err)
	}
	otherCluster, err := Seal(keys[0], attendance.ClusterID{8}, good, true)
	if err != nil {
		t.Fatal(err)
	}
	for name, payload := range map[string][]byte{"invalid": []byte("invalid"), "empty": nil, "other key": otherKey, "other cluster": otherCluster} {
		if _, err := a.mirror.cfg.Redis.Tasks.Enqueue(asynq.NewTask(taskType, payload), asynq.TaskID(name), asynq.Queue(queueName)); err != nil {
			t.Fatal(err)
		}
	}
	a.set(func(n *node) { n.cut = true })
	a.queued(2, "k")
	a.awaitCopy(2)
	a.die()
	redistest.Await(t, "the valid copy is decided", func() bool { return s.decisions(2, "k") == 1 })
	redistest.Await(t, "the other copies are archived", func() bool {
		info, err := b.mirror.cfg.Redis.Inspector.GetQueueInfo(queueName)
		return err == nil && info.Archived == 4
	})
	archived, err := b.mirror.cfg.Redis.Inspector.ListArchivedTasks(queueName)
	if err != nil {
		t.Fatal(err)
	}
	for _, task := range archived {
		if !strings.Contains(task.LastErr, ErrForeign.Error()) || !strings.Contains(s.auditTrail(), task.ID) {
			t.Errorf("%s was archived because %q; audit trail %s", task.ID, task.LastErr, s.auditTrail())
		}
	}
	if s.decisions(1, "forged") != 0 {
		t.Error("a forged copy was decided")
	}
}

func TestOtherTaskDoesNotPassForCopy(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	name := a.taskOf(1)
	if _, err := a.mirror.cfg.Redis.Tasks.Enqueue(asynq.NewTask(taskType, []byte("invalid")), asynq.TaskID(name), asynq.Queue(queueName), asynq.ProcessIn(time.Hour)); err != nil {
		t.Fatal(err)
	}
	if got := a.queued(1, "k"); got != "[{a true}]" {
		t.Errorf("copies: %s", got)
	}
	redistest.Await(t, "the copy replaces the task", func() bool {
		info, err := a.mirror.cfg.Redis.Inspector.GetTaskInfo(queueName, name)
		return err == nil && len(info.Payload) > 50
	})
}

// Two nodes without a quorum may record different requests under one key.
func TestRequestsWithOneKeyHaveOwnCopies(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	other := checkInOf(1, "k")
	other.Body = attendance.CheckIn{UserID: 1, Kind: attendance.Out}
	for name, c := range map[string]attendance.Command{"a": checkInOf(1, "k"), "b": other} {
		n := s.start(t, name, r)
		n.awaitRedis(true)
		n.set(func(n *node) { n.cut = true })
		if a, err := n.checkIn(c); err != nil || len(a.Copies) != 2 {
			t.Errorf("%s: %+v, %v", name, a, err)
		}
		if got := copies(t, n); got != len(s.nodes) {
			t.Errorf("redis has %d copies, want %d", got, len(s.nodes))
		}
	}
}

// brokenOutbox refuses every entry.
type brokenOutbox struct{ queue.Outbox }

func (brokenOutbox) Put(e store.OutboxEntry) (store.OutboxEntry, error) {
	return e, store.ErrOutboxBroken
}

func TestCheckInOnlyInRedisIsDecided(t *testing.T) {
	r, s := redistest.Start(t, redistest.Safe...), newSite()
	a := s.start(t, "a", r, func(o queue.Outbox) queue.Outbox { return brokenOutbox{o} })
	b := s.start(t, "b", r)
	a.awaitRedis(true)
	a.set(func(n *node) { n.cut = true })
	if got := a.queued(1, "k"); got != "[{redis true}]" {
		t.Errorf("copies: %s", got)
	}
	redistest.Await(t, "b has decided it, although a is reachable", func() bool { return s.decisions(1, "k") > 0 && copies(t, b) == 0 })

	r.Must("CONFIG", "SET", "appendfsync", "everysec")
	a.awaitRedis(false)
	if answer, err := a.checkIn(checkInOf(2, "k")); !errors.Is(err, store.ErrOutboxBroken) {
		t.Errorf("neither disk nor redis is safe: %+v, %v", answer, err)
	}
}

func TestOpenDetectsChangedPayload(t *testing.T) {
	e := store.OutboxEntry{
		Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: "k", Node: "a", Body: attendance.CheckIn{UserID: 1, Kind: attendance.In},
		},
		Receipt: store.Receipt{Wall: 5, Boot: 6, BootID: "b", Origin: "o"},
	}
	site, old, now := attendance.ClusterID{9}, bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	for _, orphan := range []bool{false, true} {
		payload, err := Seal(old, site, e, orphan)
		if err != nil {
			t.Fatal(err)
		}
		got, o, err := Open([][]byte{now, old}, []attendance.ClusterID{site}, payload)
		if err != nil || o != orphan || got.Command != e.Command || got.Receipt != e.Receipt {
			t.Errorf("%+v, %v, %v", got, o, err)
		}
		for i := range payload {
			changed := bytes.Clone(payload)
			changed[i] ^= 1
			if _, _, err := Open([][]byte{now, old}, []attendance.ClusterID{site}, changed); err == nil {
				t.Errorf("a change of byte %d was not detected", i)
			}
		}
		if _, _, err := Open([][]byte{now}, []attendance.ClusterID{site}, payload); !errors.Is(err, ErrForeign) {
			t.Errorf("with another key: %v", err)
		}
	}
}

// Run may wait for Redis for a long time. Until it goes on, reachable nodes still count as reachable.
func TestReachableNodeIsNotGoneWhileRedisHangs(t *testing.T) {
	c := clocktest.New()
	a := &node{name: "a", id: "a-1"}
	s := newSite()
	a.site, s.nodes["a"] = s, a
	m := New(Config{Node: a, Clock: c})
	c.Advance(2 * CheckAfter)
	if m.gone("1") {
		t.Error("a reachable node is gone")
	}
	a.set(func(n *node) { n.dead = true })
	c.Advance(CheckAfter)
	if !m.gone("1") {
		t.Error("a dead node is not gone")
	}
}
