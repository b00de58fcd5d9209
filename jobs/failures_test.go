package jobs_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/redis/redistest"
)

// Write appends to the node's log.
func (n *node) Write(line []byte) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.log.Write(line)
}

func (n *node) logged() (log string) {
	n.set(func(n *node) { log = n.log.String() })
	return log
}

// startBuggy starts a node at which jobs of the kind "panic" panic, and jobs of the kind "refused" fail.
func startBuggy(t *testing.T, r *redistest.Server) *node {
	a := newSite().start(t, "a", r)
	awaitRedisIfUsed(t, r, a)
	a.set(func(n *node) { n.run = buggyRun })
	return a
}

func buggyRun(ctx context.Context, id string, task jobs.Task) (jobs.Result, error) {
	switch task.Kind {
	case "panic":
		panic("a bug")
	case "refused":
		return jobs.Result{}, fmt.Errorf("event %s: status 401", task.Spec)
	}
	return echo(ctx, id, task)
}

func TestPanicFailsOnlyItsJob(t *testing.T) {
	withAndWithoutRedis(t, func(t *testing.T, r *redistest.Server) {
		a := startBuggy(t, r)
		job := a.await(t, a.startJob(t, jobs.Task{Kind: "panic"}), jobs.Failed)
		if job.Tries != 1 || !strings.HasSuffix(job.Reason, "internal error: see the log of node a") {
			t.Errorf("got %+v", job)
		}
		if log := a.logged(); !strings.Contains(log, "a bug") || !strings.Contains(log, "buggyRun") {
			t.Errorf("the log lacks the panic or its stack:\n%s", log)
		}
		a.await(t, a.startJob(t, jobs.Task{Kind: "echo"}), jobs.Done)
	})
}

func TestRepeatedReasonIsLoggedOnceUntilAJobSucceeds(t *testing.T) {
	withAndWithoutRedis(t, func(t *testing.T, r *redistest.Server) {
		a := startBuggy(t, r)
		for want := 1; want <= 2; want++ {
			first := a.startJob(t, jobs.Task{Kind: "refused", Spec: []byte("9")})
			second := a.startJob(t, jobs.Task{Kind: "refused", Spec: []byte("10")})
			a.await(t, first, jobs.Failed)
			a.await(t, second, jobs.Failed)
			if log := a.logged(); strings.Count(log, "status 401") != want {
				t.Errorf("want the reason %d times in the log:\n%s", want, log)
			}
			a.await(t, a.startJob(t, jobs.Task{Kind: "echo"}), jobs.Done)
		}
	})
}
