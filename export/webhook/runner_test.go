package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// hourlyClock advances by an hour with each reading, so that a watermark is always due.
type hourlyClock struct {
	clock.System
	now time.Time
}

func (l *hourlyClock) Now() time.Time {
	l.now = l.now.Add(time.Hour)
	return l.now
}

// manualLeader returns a leader whose hook runs only by steps.
func manualLeader(t *testing.T, e *endpoint) (*member, *runner) {
	t.Helper()
	h := newHistory(t)
	a := h.add("a", e.line("all private"), &hourlyClock{now: time.Now()})
	h.lead("a")
	return a, a.hooks.runners[0]
}

// restoredHistory returns a history with another epoch and a watermark from the backup.
func restoredHistory(t *testing.T, stored uint64, subjects ...string) *history {
	t.Helper()
	h := newHistory(t)
	err := h.machine.State().Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Epoch = 2 })
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range subjects {
		h.note("x", s)
	}
	h.setWatermark(attendance.PutWatermark{Target: WatermarkPrefix + "h", Seq: stored})
	return h
}

// setWatermark changes a watermark as another node does.
func (h *history) setWatermark(m attendance.PutWatermark) {
	h.t.Helper()
	o, err := h.apply(attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "b", Body: m})
	if err != nil || o.Status != attendance.DoneStatus {
		h.t.Fatalf("%+v %v", o, err)
	}
}

func (m *member) steps(n int) {
	for range n {
		m.hooks.runners[0].step(m.t.Context())
	}
}

func (m *member) failProposals(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.proposeError = err
}

// The position in the old history must not become a watermark in the new one.
func TestRestoreBetweenDeliveries(t *testing.T) {
	e := newEndpoint(t)
	a, r := manualLeader(t, e)
	a.steps(1)
	for i := range 4 {
		a.note("x", fmt.Sprint("old ", i))
	}
	a.failProposals(errors.New("no response"))
	a.steps(1)
	if r.pos != 5 || r.stored != 1 {
		t.Fatalf("at %d, marked %d", r.pos, r.stored)
	}
	a.failProposals(nil)
	a.restore(restoredHistory(t, 2, "1", "2", "3", "4", "5"))
	e.mu.Lock()
	e.epoch = 2
	e.mu.Unlock()
	a.steps(1)
	if at := a.watermark("h"); at != 2 {
		t.Errorf("the mark from the backup is now %d", at)
	}
	a.steps(2)
	if want := []string{"old 0", "old 1", "old 2", "old 3", "2", "3", "4", "5"}; !slices.Equal(e.all(), want) ||
		a.watermark("h") != 6 {
		t.Errorf("%v, marked %d", e.all(), a.watermark("h"))
	}
}

// The remaining events of the old history are neither delivered nor marked.
func TestRestoreDuringDelivery(t *testing.T) {
	e := newEndpoint(t)
	a, _ := manualLeader(t, e)
	a.steps(1)
	a.note("x", "old 0")
	a.note("x", "old 1")
	other := restoredHistory(t, 1, "1", "2", "3")
	e.set(func(subject string) int {
		if subject == "old 0" {
			a.restore(other)
			e.epoch = 2
		}
		return http.StatusOK
	})
	a.steps(1)
	if at := a.watermark("h"); at != 1 {
		t.Errorf("the mark from the backup is now %d", at)
	}
	a.steps(2)
	if want := []string{"old 0", "1", "2", "3"}; !slices.Equal(e.all(), want) || a.watermark("h") != 4 {
		t.Errorf("%v, marked %d", e.all(), a.watermark("h"))
	}
}

// Another node may have delivered events between two terms of a leader.
func TestNewTermContinuesFromMark(t *testing.T) {
	e := newEndpoint(t)
	a, _ := manualLeader(t, e)
	a.steps(1)
	a.note("x", "by b")
	a.setWatermark(attendance.PutWatermark{Target: WatermarkPrefix + "h", Seq: 2})
	a.mu.Lock()
	a.term = 3
	a.mu.Unlock()
	a.note("x", "by a")
	a.steps(1)
	if want := []string{"by a"}; !slices.Equal(e.all(), want) || a.watermark("h") != 3 {
		t.Errorf("%v, marked %d", e.all(), a.watermark("h"))
	}
	a.lead("b")
	a.steps(1)
	if s := a.hooks.runners[0].status(); s.State != Standby {
		t.Errorf("status of a follower: %+v", s)
	}
}

// The number of watermarks is limited. A new hook reports why it cannot begin; one that has begun continues.
func TestRejectedMarkIsRetried(t *testing.T) {
	e := newEndpoint(t)
	a, r := manualLeader(t, e)
	target := func(i int) string { return fmt.Sprint("other", i) }
	for i := range attendance.MaxTargets {
		a.setWatermark(attendance.PutWatermark{Target: target(i), Seq: 1})
	}
	a.steps(1)
	if s := a.status(); s.State != Pausing || !strings.Contains(s.Reason, attendance.TooMany.String()) || s.FailedAt.IsZero() {
		t.Errorf("%+v", s)
	}
	a.setWatermark(attendance.PutWatermark{Target: target(0), Retired: true})
	a.steps(1)
	if s := a.status(); s.State != Delivering || s.Reason != "" || a.watermark("h") != 1 {
		t.Errorf("after a mark was retired: %+v, marked %d", s, a.watermark("h"))
	}
	a.setWatermark(attendance.PutWatermark{Target: r.target, Retired: true})
	a.setWatermark(attendance.PutWatermark{Target: target(0), Seq: 1})
	a.note("x", "1")
	a.steps(1)
	if r.stored != 1 || r.pos != 2 {
		t.Errorf("marked %d at %d", r.stored, r.pos)
	}
	a.setWatermark(attendance.PutWatermark{Target: target(0), Retired: true})
	a.steps(1)
	if a.watermark("h") != 2 || !slices.Equal(e.all(), []string{"1"}) {
		t.Errorf("marked %d, %v", a.watermark("h"), e.all())
	}
}

func TestSkipEndsTheBackoff(t *testing.T) {
	e := newEndpoint(t)
	a, r := manualLeader(t, e)
	a.steps(1)
	e.set(refuseBad)
	a.note("x", "bad")
	a.steps(1)
	if err := a.hooks.Skip(t.Context(), "h", 2); err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r.wait(ctx, 24*time.Hour)
	if ctx.Err() != nil {
		t.Error("the hook has continued to wait")
	}
}
