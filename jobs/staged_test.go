package jobs_test

import (
	"testing"

	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/redis/redistest"
)

func TestStagedFailureEndsWithARetryAtAnyNode(t *testing.T) {
	withAndWithoutRedis(t, func(t *testing.T, r *redistest.Server) {
		s := newSite()
		a, b := s.start(t, "a", r), s.start(t, "b", r)
		awaitRedisIfUsed(t, r, a, b)
		id := a.startJob(t, jobs.Task{Kind: "report", FailOnce: true})
		if job := b.await(t, id, jobs.Failed); job.Reason != jobs.ErrStaged.Error() {
			t.Errorf("reason %q, want %q", job.Reason, jobs.ErrStaged)
		}

		if found, err := b.jobs.Act(t.Context(), id, false); err != nil || !found {
			t.Fatalf("retry: found %t, error %v", found, err)
		}
		if job := b.await(t, id, jobs.Done); job.Size == 0 {
			t.Error("the retried job has no result")
		}
	})
}
