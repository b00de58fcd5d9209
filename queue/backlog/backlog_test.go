package backlog_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hibiken/asynq"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/queue/mirror"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// loneNode is the only node of its cluster, and has no leader.
type loneNode struct{}

func (loneNode) Name() string                    { return "n1" }
func (loneNode) Freshness() cluster.Freshness    { return cluster.Freshness{} }
func (loneNode) Answer(string, cluster.Answerer) {}

func (loneNode) Status() cluster.Status {
	return cluster.Status{Node: "n1", Cluster: attendance.ClusterID{1, 2, 3}, Nodes: []cluster.NodeStatus{{Name: "n1"}}}
}

func (loneNode) Ask(context.Context, string, string, []byte) ([]byte, error) {
	return nil, cluster.ErrUnknownServer
}

func (loneNode) Propose(context.Context, cluster.Request) (cluster.Result, error) {
	return cluster.Result{}, cluster.ErrNoLeader
}

func (loneNode) Answered(attendance.Command) (attendance.Outcome, bool, error) {
	return attendance.Outcome{}, false, nil
}

// printer fails every job permanently until it is repaired.
type printer struct{ repaired atomic.Bool }

func (p *printer) RunJob(context.Context, string, jobs.Task) (jobs.Result, error) {
	if p.repaired.Load() {
		return jobs.Result{Body: []byte("done")}, nil
	}
	return jobs.Result{}, fmt.Errorf("%w: paper jam", jobs.ErrPermanent)
}

type site struct {
	*backlog.Backlog
	t       *testing.T
	place   string // of jobs
	outbox  *store.Outbox
	printer printer
	redis   *redistest.Server // nil unless the jobs are there
}

// newSite starts the queue and the jobs of a node; with Redis, jobs and copies go there.
func newSite(t *testing.T, place string) *site {
	t.Helper()
	s := &site{t: t, place: place}
	file, err := store.OpenNode(filepath.Join(scratch.Dir(t), "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if s.outbox, err = file.Outbox(store.OutboxOptions{}); err != nil {
		t.Fatal(err)
	}
	log, keys := slog.New(slog.DiscardHandler), [][]byte{bytes.Repeat([]byte{1}, 32)}
	s.Backlog = &backlog.Backlog{Keys: keys, Clusters: func() []attendance.ClusterID { return []attendance.ClusterID{{1, 2, 3}} }}
	jobConfig := jobs.Config{Peers: loneNode{}, Clock: clock.System{}, Rand: rand.Reader, Log: log, Keys: keys, Pace: 50}
	if place == backlog.Redis {
		s.redis = redistest.Start(t)
		jobConfig.Redis = s.redis.Connect(loneNode{})
		s.Mirror = mirror.New(mirror.Config{Redis: jobConfig.Redis, Node: loneNode{}, Clock: clock.System{}, Log: log, Origin: file.Incarnation(), Keys: keys, Pace: 50})
	}
	s.Jobs = jobs.New(jobConfig)
	s.Queue = queue.New(queue.Config{
		Node: loneNode{}, Outbox: s.outbox, Clock: clock.System{}, Log: log, Origin: file.Incarnation(), Peers: loneNode{},
	})
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { s.Jobs.Run(ctx, &s.printer) })
	if s.Mirror != nil {
		wg.Go(func() { s.Mirror.Run(ctx, s.Queue) })
		redistest.Await(t, "redis has tasks", func() bool { _, _, err := s.Mirror.Tasks(); return err == nil })
	}
	t.Cleanup(func() {
		cancel()
		wg.Wait()
		if err := file.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// failJob starts a job at the site's place and returns its name once it has failed.
func (s *site) failJob(kind string) (name string) {
	s.t.Helper()
	redistest.Await(s.t, "a job is at "+s.place, func() bool {
		job, err := s.Jobs.Start(s.t.Context(), jobs.Task{Kind: kind})
		name = job.ID
		at, _ := jobs.Split(name)
		return err == nil && at == s.place
	})
	s.awaitState(name, jobs.Failed)
	return name
}

func (s *site) awaitState(name string, want jobs.State) {
	s.t.Helper()
	redistest.Await(s.t, "the job is "+string(want), func() bool {
		job, err := s.Jobs.Find(s.t.Context(), name)
		return err == nil && job.State == want
	})
}

// failCheckIn adds a failed check-in to the outbox.
func (s *site) failCheckIn() {
	s.t.Helper()
	e, err := s.outbox.Put(store.OutboxEntry{Receipt: store.Receipt{Wall: 1_700_000_000_000, Origin: "x"}, Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 3}, Key: "01930000-0000-7000-8000-0000000000aa", Node: "n1",
		Body: attendance.CheckIn{UserID: 3, Kind: attendance.In, Recorded: true},
	}})
	if err != nil {
		s.t.Fatal(err)
	}
	if err := s.outbox.Fail(e.N, "unreadable", 1_700_000_001_000); err != nil {
		s.t.Fatal(err)
	}
}

// failed returns what failed at a place.
func (s *site) failed(place string) (out []backlog.Failed) {
	s.t.Helper()
	v := s.view()
	if int(v.FailedTotal) != len(v.Failed) {
		s.t.Errorf("%d failures are listed, %d counted", len(v.Failed), v.FailedTotal)
	}
	for _, f := range v.Failed {
		if f.Place == place {
			out = append(out, f)
		}
	}
	if archived := len(out); place == backlog.Redis && v.Redis.Archived != archived {
		s.t.Errorf("redis has %d archived tasks, want %d", v.Redis.Archived, archived)
	}
	return out
}

func (s *site) act(a backlog.Action) int {
	s.t.Helper()
	done, err := s.Act(s.t.Context(), a)
	if err != nil {
		s.t.Fatal(err)
	}
	return done
}

// Jobs are retried and dismissed by id, by reason and all together, on a node and in Redis.
func TestFailedJobsAreListedAndRetried(t *testing.T) {
	for _, place := range []string{"n1", backlog.Redis} {
		t.Run(place, func(t *testing.T) {
			s := newSite(t, place)
			name := s.failJob("report")
			all := s.failed(place)
			i := slices.IndexFunc(all, func(f backlog.Failed) bool { return f.Key == name })
			if i < 0 {
				t.Fatalf("%s is not listed: %+v", name, all)
			}
			f := all[i]
			if !strings.HasPrefix(f.Reason, "report: ") || !strings.HasSuffix(f.Reason, "paper jam") || f.FailedAt == 0 || f.ReceivedAt == 0 {
				t.Errorf("failed job: %+v", f)
			}
			s.printer.repaired.Store(true)
			if done := s.act(backlog.Action{Place: place, IDs: []string{f.ID}}); done != 1 {
				t.Errorf("retried %d jobs, want 1", done)
			}
			s.awaitState(name, jobs.Done)
			s.printer.repaired.Store(false)
			s.failJob("report")
			s.failJob("import")
			if n := s.Jobs.Counts()[jobs.Failed]; n < 2 {
				t.Errorf("%d jobs have failed, want 2 or more", n)
			}
			all = s.failed(place)
			reason := ""
			for _, f := range all {
				if strings.HasPrefix(f.Reason, "import: ") {
					reason = f.Reason
				}
			}
			if done := s.act(backlog.Action{Place: place, Reason: reason, Dismiss: true}); reason == "" || done == 0 || done == len(all) {
				t.Errorf("dismissed %d of %d by the reason %q", done, len(all), reason)
			}
			left := s.failed(place)
			if done := s.act(backlog.Action{Place: place, All: true, Dismiss: true}); done != len(left) || done == 0 {
				t.Errorf("dismissed %d of %d", done, len(left))
			}
			if left := s.failed(place); len(left) != 0 {
				t.Errorf("left: %+v", left)
			}
			// The first jobs may have failed at the node, before it had reached Redis.
			listed := make(map[jobs.State]int)
			every, away := s.Jobs.List(t.Context())
			for _, j := range every {
				listed[j.State]++
			}
			counts := s.Jobs.Counts()
			if len(away) > 0 || counts[jobs.Failed] != listed[jobs.Failed] || counts[jobs.Done] != listed[jobs.Done] || counts[jobs.Done] == 0 {
				t.Errorf("jobs by state: %v, listed %v, away %v", counts, listed, away)
			}
		})
	}
}

func TestActionCoversCheckInsAndJobs(t *testing.T) {
	s := newSite(t, "n1")
	s.failCheckIn()
	s.failJob("report")
	all := s.failed("n1")
	if len(all) != 2 || all[0].UserID != 3 || all[0].Kind != "in" || all[0].Principal != "user:3" || all[0].Reason != "unreadable" {
		t.Fatalf("failed: %+v", all)
	}
	if done := s.act(backlog.Action{Place: "n1", IDs: []string{all[0].ID, all[1].ID}, Dismiss: true}); done != 2 {
		t.Errorf("dismissed %d, want 2", done)
	}
	if left := s.failed("n1"); len(left) != 0 {
		t.Errorf("left: %+v", left)
	}
	if _, err := s.Act(t.Context(), backlog.Action{Place: backlog.Redis, All: true}); !errors.Is(err, backlog.ErrNoRedis) {
		t.Errorf("without redis: %v", err)
	}
	if _, err := s.Import([]byte("invalid")); !errors.Is(err, backlog.ErrForeign) {
		t.Errorf("import of invalid data: %v", err)
	}
}

// view returns the backlog.
func (s *site) view() backlog.View {
	s.t.Helper()
	v, err := s.View(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	return v
}

func TestNewestJobsAreListedAndAllAreRetried(t *testing.T) {
	const total = queue.MaxListed + 10
	s := newSite(t, backlog.Redis)
	s.failJob("report")
	redistest.Await(t, "the jobs from before Redis was used are gone", func() bool {
		s.act(backlog.Action{Place: "n1", All: true, Dismiss: true})
		return len(s.view().Jobs) == 1
	})
	for range total - 2 {
		if _, err := s.Jobs.Start(t.Context(), jobs.Task{Kind: "report"}); err != nil {
			t.Fatal(err)
		}
	}
	newest := s.failJob("report")
	redistest.Await(t, "all jobs have failed", func() bool { return s.view().FailedTotal == total })

	if v := s.view(); len(v.Jobs) != total || len(v.Failed) != queue.MaxListed || v.Failed[0].Key != newest {
		t.Errorf("%d jobs and %d failures are listed, beginning with %+v", len(v.Jobs), len(v.Failed), v.Failed[0])
	}
	s.printer.repaired.Store(true)
	if done := s.act(backlog.Action{Place: backlog.Redis, All: true}); done != total {
		t.Errorf("retried %d jobs, want %d", done, total)
	}
	redistest.Await(t, "all jobs are done", func() bool { return s.Jobs.Counts()[jobs.Done] == total })
}

func TestActionCoversUnlistedCopies(t *testing.T) {
	const total = queue.MaxListed + 10
	s := newSite(t, backlog.Redis)
	client := asynq.NewClientFromRedisClient(s.redis.Client)
	name := redis.QueueOf(loneNode{}.Status().Cluster)
	for range total {
		_, err := client.Enqueue(asynq.NewTask("checkin", nil), asynq.Queue(name), asynq.ProcessIn(time.Hour))
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := asynq.NewInspectorFromRedisClient(s.redis.Client).ArchiveAllScheduledTasks(name); err != nil {
		t.Fatal(err)
	}

	done := s.act(backlog.Action{Place: backlog.Redis, All: true, Dismiss: true})
	if left := s.view().FailedTotal; done != total || left != 0 {
		t.Errorf("dismissed %d of %d copies, and %d are left", done, total, left)
	}
}

func TestActionReportsJobsThatCannotBeListed(t *testing.T) {
	s := newSite(t, backlog.Redis)
	s.failJob("report")
	// A value of another type makes only the list of jobs fail.
	s.redis.Must("SET", "asynq:{"+redis.QueueOf(loneNode{}.Status().Cluster)+"-jobs}:retry", "text")

	if _, err := s.Act(t.Context(), backlog.Action{Place: backlog.Redis, All: true}); !errors.Is(err, jobs.ErrAway) {
		t.Errorf("got %v, want %v", err, jobs.ErrAway)
	}
}
