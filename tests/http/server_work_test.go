package http_test

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
)

// The node adds processors during long work. Check-ins alone must not cause that, because it lowers their throughput.
func TestEverythingButCheckInsIsReportedAsWork(t *testing.T) {
	t.Parallel()
	var begun, ended atomic.Int32
	w := newWorld(t, func(c *httpapi.Config) {
		c.BeginWork = func() func() {
			begun.Add(1)
			return func() { ended.Add(1) }
		}
	})
	w.tokenOf(aniID)
	w.tokenOf(adminID)
	want := func(after string, n int32) {
		t.Helper()
		if begun.Load() != n || ended.Load() != n {
			t.Errorf("after %s: %d begun and %d ended, want %d", after, begun.Load(), ended.Load(), n)
		}
	}

	want("two sign-ins", 2)

	w.want(w.do(aniID, "POST", "/api/v1/checkins", checkInBody), http.StatusCreated, "")
	want("a check-in", 2)

	w.want(w.get(adminID, "/api/v1/attendances"), http.StatusOK, "")
	want("a list", 3)

	_, err := w.api.RunJob(t.Context(), jobID, jobs.Task{Kind: "dance", Owner: adminID})
	if !errors.Is(err, jobs.ErrPermanent) {
		t.Fatalf("a job of an unknown kind: %v", err)
	}
	want("a failed job", 4)
}
