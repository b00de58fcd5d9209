package jobs_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/redis/redistest"
)

// site has the nodes of a cluster.
type site struct {
	mu    sync.Mutex
	nodes map[string]*node
	clock *clocktest.Clock
}

func newSite() *site { return &site{nodes: make(map[string]*node), clock: clocktest.Running()} }

// node runs jobs and counts the runs.
type node struct {
	site    *site
	name    string
	jobs    *jobs.Jobs
	answers map[string]cluster.Answerer
	stop    func()

	mu          sync.Mutex
	unreachable bool
	runs        int
	log         strings.Builder
	run         func(ctx context.Context, id string, t jobs.Task) (jobs.Result, error)
}

func (n *node) Name() string { return n.name }

func (n *node) Status() cluster.Status {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	s := cluster.Status{Node: n.name, Cluster: attendance.ClusterID{1, 2, 3}}
	for name := range n.site.nodes {
		s.Nodes = append(s.Nodes, cluster.NodeStatus{Name: name, Reachable: true})
	}
	return s
}

func (n *node) Answer(question string, f cluster.Answerer) { n.answers[question] = f }

func (n *node) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	n.site.mu.Lock()
	other := n.site.nodes[member]
	n.site.mu.Unlock()
	if other == nil {
		return nil, cluster.ErrUnknownServer
	}
	other.mu.Lock()
	unreachable := other.unreachable
	other.mu.Unlock()
	if unreachable {
		return nil, errors.New("unreachable")
	}
	return other.answers[question](ctx, body)
}

func (n *node) RunJob(ctx context.Context, id string, t jobs.Task) (jobs.Result, error) {
	n.mu.Lock()
	n.runs++
	run := n.run
	n.mu.Unlock()
	return run(ctx, id, t)
}

func (n *node) count() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.runs
}

func (n *node) set(f func(*node)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f(n)
}

// echo returns the task and its file.
func echo(_ context.Context, _ string, t jobs.Task) (jobs.Result, error) {
	return jobs.Result{Body: append([]byte(t.Kind+" "+string(t.Spec)+" "), t.File...), Seq: 17}, nil
}

var keys = [][]byte{bytes.Repeat([]byte{9}, 32)}

const pace = 50

func (s *site) start(t *testing.T, name string, r *redistest.Server, own ...[]byte) *node {
	t.Helper()
	n := &node{site: s, name: name, answers: make(map[string]cluster.Answerer), run: echo}
	log := slog.New(slog.NewTextHandler(n, nil))
	c := jobs.Config{Peers: n, Clock: s.clock, Rand: rand.Reader, Log: log, Keys: append(own, keys...), Pace: pace}
	if r != nil {
		c.Redis = r.Connect(n)
	}
	n.jobs = jobs.New(c)
	s.mu.Lock()
	s.nodes[name] = n
	s.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { n.jobs.Run(ctx, n) })
	n.stop = sync.OnceFunc(func() {
		cancel()
		wg.Wait()
	})
	t.Cleanup(n.stop)
	return n
}

func (n *node) startJob(t *testing.T, task jobs.Task) string {
	t.Helper()
	job, err := n.jobs.Start(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	return job.ID
}

func (n *node) await(t *testing.T, id string, want jobs.State) (job jobs.Job) {
	t.Helper()
	redistest.Await(t, fmt.Sprintf("%s is %s", id, want), func() bool {
		var err error
		job, err = n.jobs.Find(t.Context(), id)
		return err == nil && job.State == want
	})
	return job
}

// withAndWithoutRedis runs a test twice.
func withAndWithoutRedis(t *testing.T, f func(t *testing.T, r *redistest.Server)) {
	t.Run("memory", func(t *testing.T) { f(t, nil) })
	t.Run("redis", func(t *testing.T) { f(t, redistest.Start(t)) })
}

// awaitRedisIfUsed calls awaitRedis for each node, unless r is nil.
func awaitRedisIfUsed(t *testing.T, r *redistest.Server, nodes ...*node) {
	t.Helper()
	if r == nil {
		return
	}
	for _, n := range nodes {
		n.awaitRedis(t)
	}
}

// awaitRedis waits until a node passes its jobs to Redis.
func (n *node) awaitRedis(t *testing.T) {
	t.Helper()
	redistest.Await(t, "jobs go to redis", func() bool {
		id := n.startJob(t, jobs.Task{Kind: "probe"})
		where, _ := jobs.Split(id)
		n.await(t, id, jobs.Done)
		return where == "redis"
	})
	n.set(func(n *node) { n.runs = 0 })
}

func TestJobRunsOnceAndAllNodesSeeIt(t *testing.T) {
	withAndWithoutRedis(t, func(t *testing.T, r *redistest.Server) {
		s := newSite()
		a, b := s.start(t, "a", r), s.start(t, "b-1", r)
		awaitRedisIfUsed(t, r, a, b)
		a.set(func(n *node) { n.runs = 0 }) // it may have run the first job of b
		file := bytes.Repeat([]byte("0123456789abcdef"), 20_000)
		if _, err := rand.Read(file[:200_000]); err != nil { // cannot be compressed, so that the result has several parts
			t.Fatal(err)
		}
		id := b.startJob(t, jobs.Task{Kind: "echo", Owner: 7, Spec: []byte(`{"a":1}`), File: file})
		for _, n := range []*node{a, b} {
			job := n.await(t, id, jobs.Done)
			if job.Owner != 7 || job.Kind != "echo" || string(job.Spec) != `{"a":1}` || job.Seq != 17 || job.CreatedAt.IsZero() || job.EndedAt.IsZero() || job.Tries != 0 {
				t.Errorf("at %s: %+v", n.name, job)
			}
			body, err := n.jobs.Result(t.Context(), id)
			if want := append([]byte(`echo {"a":1} `), file...); err != nil || !bytes.Equal(body, want) || job.Size != len(want) {
				t.Errorf("at %s: %d bytes, want %d, %v", n.name, len(body), len(want), err)
			}
			all, away := n.jobs.List(t.Context())
			if len(away) != 0 || len(all) == 0 || all[0].ID != id {
				t.Errorf("list at %s: %+v, away %v", n.name, all, away)
			}
		}
		if n := a.count() + b.count(); n != 1 {
			t.Errorf("the job ran %d times", n)
		}
		for _, name := range []string{"c-9999999999999999", "redis-" + strings.Repeat("0", 32)} {
			if _, err := a.jobs.Find(t.Context(), name); !errors.Is(err, jobs.ErrUnknown) && !errors.Is(err, jobs.ErrAway) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// A job that fails is retried, and then waits for a person. A retry by the person keeps its id.
func TestFailedJobIsRetried(t *testing.T) {
	withAndWithoutRedis(t, func(t *testing.T, r *redistest.Server) {
		s := newSite()
		a, b := s.start(t, "a", r), s.start(t, "b", r)
		awaitRedisIfUsed(t, r, a, b)
		fail := func(context.Context, string, jobs.Task) (jobs.Result, error) {
			return jobs.Result{}, errors.New("no paper")
		}
		for _, n := range []*node{a, b} {
			n.set(func(n *node) { n.run = fail; n.runs = 0 })
		}
		id := a.startJob(t, jobs.Task{Kind: "echo"})
		job := b.await(t, id, jobs.Failed)
		if runs := a.count() + b.count(); job.Reason != "no paper" || job.Tries != jobs.MaxTries || runs != jobs.MaxTries {
			t.Errorf("%+v after %d runs", job, runs)
		}
		if _, err := b.jobs.Result(t.Context(), id); !errors.Is(err, jobs.ErrNotDone) {
			t.Errorf("result of a failed job: %v", err)
		}
		for _, n := range []*node{a, b} {
			n.set(func(n *node) { n.run = echo })
		}
		if found, err := b.jobs.Act(t.Context(), id, false); !found || err != nil {
			t.Fatalf("retry: %v %v", found, err)
		}
		if job := b.await(t, id, jobs.Done); job.Reason != "" && r == nil {
			t.Errorf("after the retry: %+v", job)
		}
		if found, err := b.jobs.Act(t.Context(), id, false); found || err != nil {
			t.Errorf("retry of a job that is done: %v %v", found, err)
		}
		for _, n := range []*node{a, b} {
			n.set(func(n *node) {
				n.run = func(context.Context, string, jobs.Task) (jobs.Result, error) {
					return jobs.Result{}, fmt.Errorf("%w: wrong format", jobs.ErrPermanent)
				}
				n.runs = 0
			})
		}
		id = a.startJob(t, jobs.Task{Kind: "echo"})
		if job := b.await(t, id, jobs.Failed); a.count()+b.count() != 1 || !strings.HasSuffix(job.Reason, "wrong format") || job.Tries != 1 {
			t.Errorf("permanent failure: %+v", job)
		}
		if found, err := b.jobs.Act(t.Context(), id, true); !found || err != nil {
			t.Fatalf("dismiss: %v %v", found, err)
		}
		if _, err := a.jobs.Find(t.Context(), id); !errors.Is(err, jobs.ErrUnknown) {
			t.Errorf("dismissed job: %v", err)
		}
	})
}

func TestOtherNodeRunsJobOfStoppedNode(t *testing.T) {
	r, s := redistest.Start(t), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(t)
	started := make(chan struct{}, 1)
	a.set(func(n *node) {
		n.run = func(ctx context.Context, _ string, _ jobs.Task) (jobs.Result, error) {
			started <- struct{}{}
			<-ctx.Done()
			return jobs.Result{}, ctx.Err()
		}
	})
	id := a.startJob(t, jobs.Task{Kind: "echo", File: []byte("x")})
	<-started
	a.set(func(n *node) { n.unreachable = true })
	a.stop()
	b := s.start(t, "b", r)
	if job := b.await(t, id, jobs.Done); job.Tries != 0 {
		t.Errorf("the stop of a node counts as a failure: %+v", job)
	}
	if _, away := b.jobs.List(t.Context()); len(away) != 1 || away[0] != "a" {
		t.Errorf("away: %v", away)
	}
}

// Meanwhile a job in Redis is reported as unreachable, not as unknown.
func TestJobsStayInMemoryWhileRedisHangs(t *testing.T) {
	r, s := redistest.Start(t), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(t)
	kept := a.startJob(t, jobs.Task{Kind: "echo"})
	a.await(t, kept, jobs.Done)
	r.Pause()
	id := a.startJob(t, jobs.Task{Kind: "echo"})
	if where, _ := jobs.Split(id); where != "a" {
		t.Errorf("the job is at %q", where)
	}
	a.await(t, id, jobs.Done)
	if _, err := a.jobs.Find(t.Context(), kept); !errors.Is(err, jobs.ErrAway) {
		t.Errorf("a job in the hanging redis: %v", err)
	}
	r.Resume()
	s.clock.Advance(time.Minute)
	a.awaitRedis(t)
	a.await(t, kept, jobs.Done)
	r.Must("FLUSHALL")
	if _, err := a.jobs.Find(t.Context(), kept); !errors.Is(err, jobs.ErrUnknown) {
		t.Errorf("a job in the flushed redis: %v", err)
	}
	a.awaitRedis(t)
}

// Another Redis client may replace the input of a job.
func TestForeignInputIsRejected(t *testing.T) {
	r, s := redistest.Start(t), newSite()
	a := s.start(t, "a", r)
	a.awaitRedis(t)
	block := make(chan struct{})
	a.set(func(n *node) {
		n.run = func(ctx context.Context, id string, task jobs.Task) (jobs.Result, error) {
			<-block
			return echo(ctx, id, task)
		}
	})
	// Two jobs occupy both workers, so that the third one waits.
	first, second := a.startJob(t, jobs.Task{Kind: "echo"}), a.startJob(t, jobs.Task{Kind: "echo", File: []byte("secret word")})
	a.await(t, first, jobs.Running)
	a.await(t, second, jobs.Running)
	id := a.startJob(t, jobs.Task{Kind: "echo"})
	found, err := r.Keys(t.Context(), "*:task:*").Result()
	if err != nil {
		t.Fatal(err)
	}
	var victim, other []byte
	key := ""
	for _, k := range found {
		v, err := r.Get(t.Context(), k).Bytes()
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(v, []byte("secret word")) {
			t.Error("redis has a readable file")
		}
		if strings.HasSuffix(k, id) {
			key, victim = k, v
		} else if strings.HasSuffix(k, second) {
			other = v
		}
	}
	if victim == nil || other == nil {
		t.Fatalf("keys: %v", found)
	}
	r.Must("SET", key, other) // the input of another job
	close(block)
	if job := a.await(t, id, jobs.Failed); !strings.Contains(job.Reason, "not made by this cluster") {
		t.Errorf("%+v", job)
	}
	a.await(t, second, jobs.Done)
}

func TestMemoryIsBounded(t *testing.T) {
	s := newSite()
	a := s.start(t, "a", nil)
	block := make(chan struct{})
	a.set(func(n *node) {
		n.run = func(ctx context.Context, id string, task jobs.Task) (jobs.Result, error) {
			<-block
			return echo(ctx, id, task)
		}
	})
	var ids []string
	for {
		job, err := a.jobs.Start(t.Context(), jobs.Task{Kind: "echo"})
		if errors.Is(err, jobs.ErrFull) {
			break
		} else if err != nil || len(ids) > 1000 {
			t.Fatal(len(ids), err)
		}
		ids = append(ids, job.ID)
	}
	close(block)
	for _, id := range ids {
		a.await(t, id, jobs.Done)
	}
	next := a.startJob(t, jobs.Task{Kind: "echo"}) // replaces the oldest one
	a.await(t, next, jobs.Done)
	if _, err := a.jobs.Find(t.Context(), ids[0]); !errors.Is(err, jobs.ErrUnknown) {
		t.Errorf("the oldest job: %v", err)
	}
	a.await(t, ids[1], jobs.Done)
	s.clock.Advance(jobs.Keep)
	if all, _ := a.jobs.List(t.Context()); len(all) != 0 {
		t.Errorf("%d jobs are kept for too long", len(all))
	}
	large := make([]byte, jobs.MaxBytes+1<<19)
	if _, err := rand.Read(large); err != nil {
		t.Fatal(err)
	}
	if _, err := a.jobs.Start(t.Context(), jobs.Task{File: large[:8<<20]}); err != nil {
		t.Errorf("the largest workbook: %v", err)
	}
	if _, err := a.jobs.Start(t.Context(), jobs.Task{File: large}); !errors.Is(err, jobs.ErrTooLarge) {
		t.Errorf("file above the limit: %v", err)
	}
}

func TestSplit(t *testing.T) {
	for id, want := range map[string]string{
		"n1-1763850000000001": "n1 1763850000000001", "a-b-1763850000000001": "a-b 1763850000000001", "redis-" + strings.Repeat("a1", 16): "redis 0",
		"": " 0", "n1": " 0", "n1-": " 0", "-1763850000000001": " 0", "n1-17": " 0", "n1-x": " 0", "redis-17": " 0", "n1--1763850000000001": "n1- 1763850000000001",
		strings.Repeat("a", 200) + "-1763850000000001": " 0",
	} {
		if place, n := jobs.Split(id); fmt.Sprint(place, " ", n) != want {
			t.Errorf("%q: %q %d, want %q", id, place, n, want)
		}
	}
}

func TestJobIsListedOnceWhileItChangesState(t *testing.T) {
	a := newSite().start(t, "a", redistest.Start(t))
	a.awaitRedis(t)
	for range 10 {
		id := a.startJob(t, jobs.Task{Kind: "report"})
		for isDone := false; !isDone; {
			all, _ := a.jobs.List(t.Context())
			listed := slices.DeleteFunc(all, func(j jobs.Job) bool { return j.ID != id })
			if len(listed) > 1 {
				t.Fatalf("one job is listed as %s and as %s", listed[0].State, listed[1].State)
			}
			isDone = len(listed) == 1 && listed[0].State == jobs.Done
		}
	}
}
