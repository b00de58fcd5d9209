package servers_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestRemoveAServer(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	remove := func(body string) world.Reply { return w.Do(world.AdminID, "POST", "/api/v1/cluster/remove", body) }
	before := w.Node.Proposals()
	w.Want(remove(`{"id":"n9"}`), http.StatusNotFound, "not_found")
	w.Want(remove(`{}`), http.StatusBadRequest, "invalid_body")
	w.Want(remove(`{"id":"n3","force":true}`), http.StatusBadRequest, "invalid_body")
	if w.Node.Proposals() != before || len(w.Node.Removed) != 0 {
		t.Fatal("an invalid request had an effect")
	}
	for i, body := range []string{`{"id":"n3"}`, `{"id":"n3-cc"}`} {
		w.Want(remove(body), http.StatusOK, "")
		if w.Node.Proposals() != before+i+1 {
			t.Error("there is no audit event")
		}
	}
	if !slices.Equal(w.Node.Removed, []string{"n3-cc", "n3-cc"}) {
		t.Errorf("removed %q", w.Node.Removed)
	}
	for err, want := range map[error]struct {
		status int
		code   string
	}{
		fmt.Errorf("%w: of 2", cluster.ErrQuorumAtRisk): {http.StatusConflict, "quorum_at_risk"},
		cluster.ErrUnknownServer:                        {http.StatusNotFound, "not_found"},
		cluster.ErrNoLeader:                             {http.StatusServiceUnavailable, "no_leader"},
		cluster.ErrUnknown:                              {http.StatusServiceUnavailable, "unknown_outcome"},
	} {
		w.Node.Set(func(n *world.FakeNode) { n.ChangeErr = err })
		w.Want(remove(`{"id":"n3"}`), want.status, want.code)
	}
}

func TestFullDiskIsReported(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) {
		n.ProposeErr = fmt.Errorf("%w: 3 MiB", cluster.ErrDiskLow)
		n.EditStatus = func(s *cluster.Status) {
			s.Nodes[0].DiskLow, s.Nodes[0].DiskFree = true, 3<<20
			s.Warnings = []cluster.Warning{cluster.DiskLow}
			s.Health = cluster.Health{Known: true, Healthy: false, Tolerance: 1}
		}
	})
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusServiceUnavailable, "storage_unavailable")
	if r := w.Do(0, "GET", "/readyz", ""); r.StatusCode != http.StatusServiceUnavailable ||
		!strings.Contains(string(r.Bytes), "[-]disk space available") {
		t.Errorf("%d %s", r.StatusCode, r.Bytes)
	}
	r := w.Do(world.AdminID, "GET", "/api/v1/cluster", "")
	for _, want := range []string{`"warnings":["disk_low"]`, `"health":{"healthy":false,"failure_tolerance":1}`, `"disk_low":true,"disk_free_bytes":3145728`} {
		if !strings.Contains(string(r.Bytes), want) {
			t.Errorf("%s is not in %s", want, r.Bytes)
		}
	}
	if r := w.Do(world.AdminID, "GET", "/metrics", ""); !strings.Contains(string(r.Bytes), "hadir_disk_low 1") ||
		!strings.Contains(string(r.Bytes), "hadir_healthy 0") {
		t.Errorf("metrics: %s", r.Bytes)
	}
}
