package http_test

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/tests/http/world"
)

// The node adds processors during long work. Check-ins alone must not cause that, because it lowers their throughput.
func TestEverythingButCheckInsIsReportedAsWork(t *testing.T) {
	t.Parallel()
	var begun, ended atomic.Int32
	w := world.New(t, func(c *httpapi.Config) {
		c.BeginWork = func() func() {
			begun.Add(1)
			return func() { ended.Add(1) }
		}
	})
	w.TokenOf(world.AniID)
	w.TokenOf(world.AdminID)
	want := func(after string, n int32) {
		t.Helper()
		if begun.Load() != n || ended.Load() != n {
			t.Errorf("after %s: %d begun and %d ended, want %d", after, begun.Load(), ended.Load(), n)
		}
	}

	want("two sign-ins", 2)

	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", world.CheckInBody), http.StatusCreated, "")
	want("a check-in", 2)

	w.Want(w.Get(world.AdminID, "/api/v1/attendances"), http.StatusOK, "")
	want("a list", 3)

	_, err := w.API.RunJob(t.Context(), world.JobID, jobs.Task{Kind: "dance", Owner: world.AdminID})
	if !errors.Is(err, jobs.ErrPermanent) {
		t.Fatalf("a job of an unknown kind: %v", err)
	}
	want("a failed job", 4)
}
