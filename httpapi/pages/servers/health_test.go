package servers_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestHealth(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, prefix := range []string{"", "/api/v1"} {
		if r := w.Get(0, prefix+"/healthz"); r.StatusCode != http.StatusOK || string(r.Bytes) != "ok\n" {
			t.Errorf("healthz: %d %s", r.StatusCode, r.Bytes)
		}
		if r := w.Get(0, prefix+"/readyz?decide"); r.StatusCode != http.StatusOK ||
			strings.Contains(string(r.Bytes), "[-]") ||
			!strings.Contains(string(r.Bytes), "[+]raft leader known\n") ||
			!strings.Contains(string(r.Bytes), "[+]quorum reachable\n") {
			t.Errorf("readyz: %d %s", r.StatusCode, r.Bytes)
		}
	}
	w.Queue.Set(func(q *world.FakeQueue) { q.Unable = store.ErrOutboxFull })
	for line, change := range map[string]func(*cluster.Status){
		"[-]raft leader known":   func(s *cluster.Status) { s.Leader = "" },
		"[-]member of a cluster": func(s *cluster.Status) { s.Nodes = nil },
		"[-]not shutting down":   func(s *cluster.Status) { s.Nodes[0].State = cluster.Stopping },
	} {
		w.Node.Set(func(n *world.FakeNode) { n.EditStatus = change })
		if r := w.Get(0, "/readyz"); r.StatusCode != http.StatusServiceUnavailable ||
			!strings.Contains(string(r.Bytes), line) {
			t.Errorf("%s: %d %s", line, r.StatusCode, r.Bytes)
		}
	}
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Nodes[1].Reachable = false } })
	if r := w.Get(0, "/readyz"); r.StatusCode != http.StatusOK {
		t.Errorf("readyz: %d %s", r.StatusCode, r.Bytes)
	}
	if r := w.Get(0, "/readyz?decide"); r.StatusCode != http.StatusServiceUnavailable ||
		!strings.Contains(string(r.Bytes), "[-]quorum reachable") {
		t.Errorf("readyz?decide: %d %s", r.StatusCode, r.Bytes)
	}
}

func TestRefusalMakesOnlyAnExcludedNodeUnready(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for excluded, status := range map[bool]int{false: http.StatusOK, true: http.StatusServiceUnavailable} {
		refuse := func(s *cluster.Status) {
			s.Refusals, s.Excluded = []cluster.Refusal{{Node: "n3", Cause: cluster.OtherVersion}}, excluded
		}
		w.Node.Set(func(n *world.FakeNode) { n.EditStatus = refuse })
		r := w.Get(0, "/readyz")
		if r.StatusCode != status || !strings.Contains(string(r.Bytes), "[-]cannot talk to n3: the two versions") {
			t.Errorf("excluded %v: %d %s", excluded, r.StatusCode, r.Bytes)
		}
	}
	r := w.Get(world.AdminID, "/api/v1/cluster")
	if !strings.Contains(string(r.Bytes), `"refusals":[{"node_id":"n3","cause":"version","detail":"the two versions`) {
		t.Errorf("cluster: %d %s", r.StatusCode, r.Bytes)
	}
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	m := metrics.New("1.2.3")
	m.Committed(3, time.Millisecond)
	m.Forwarded(time.Millisecond)
	m.StoredLogs("StoreLogs", time.Millisecond)
	m.Elected(time.Second)
	w := world.New(t, func(c *httpapi.Config) {
		c.Metrics, c.MetricsAllow = m, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	w.Do(0, "BREW", "/api/v1/coffee", "")
	text := string(w.Get(0, "/metrics").Bytes)
	for _, line := range []string{
		`hadir_checkins_total{outcome="accepted"} 1`, `hadir_checkins_total{outcome="duplicate"} 1`, `hadir_checkin_replays_total 1`,
		`hadir_sign_ins_total{result="ok"} 1`, `hadir_commit_seconds_count 1`, `hadir_forward_seconds_count 1`,
		`hadir_store_logs_seconds_count{op="StoreLogs"} 1`, `hadir_elections_total 1`, `hadir_leaderless_seconds_count 1`,
		`hadir_build_info{version="1.2.3"} 1`, `hadir_leader_known 1`, `hadir_is_leader 0`, `hadir_node_reachable{node="n3"} 0`,
		`hadir_http_requests_total{method="other",route="none",status="404"} 1`, `go_goroutines`,
	} {
		if !strings.Contains(text, line) {
			t.Errorf("no %s in the metrics", line)
		}
	}
	// A process may have several APIs with separate metrics.
	world.New(t)
}

func TestStallIsReported(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) { c.MetricsAllow = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	b := w.Browser()
	world.PostPage(w, b, "/sign-in", url.Values{
		"login": {world.Emails[world.AdminID]}, "password": {world.TestPassword},
	})
	for _, c := range []struct {
		node           int // n1 answers, n2 leads
		stall          cluster.Stall
		decides        int
		metric, id, en string
	}{
		{0, cluster.StallDisk, http.StatusServiceUnavailable, "1", "Disknya tidak menjawab", "Its disk is not"},
		{0, cluster.StallBehind, http.StatusServiceUnavailable, "1", "tidak menyusul", "not catching up"},
		{1, cluster.StallUndecided, http.StatusServiceUnavailable, "0", "tidak bisa mencatat", "cannot record"},
		{2, cluster.StallDisk, http.StatusOK, "0", "disk macet", "disk not responding"},
	} {
		w.Node.Set(func(n *world.FakeNode) {
			n.EditStatus = func(s *cluster.Status) {
				s.Nodes[2].State, s.Nodes[2].Reachable = cluster.Follower, true
				s.Nodes[c.node].Stall = c.stall
			}
		})
		name := fmt.Sprint("n", c.node+1)
		line := fmt.Sprintf("[-]%s is stalled: %s\n", name, c.stall)
		if r := w.Get(0, "/readyz?decide"); r.StatusCode != c.decides || !strings.Contains(string(r.Bytes), line) {
			t.Errorf("%s: readyz?decide: %d %s", line, r.StatusCode, r.Bytes)
		}
		if r := w.Get(0, "/readyz"); r.StatusCode != http.StatusOK { // it can queue
			t.Errorf("%s: readyz: %d %s", line, r.StatusCode, r.Bytes)
		}
		world.WantParts(t, string(w.Get(0, "/metrics").Bytes), "hadir_stalled "+c.metric)
		world.WantParts(t, string(w.Get(world.AdminID, "/api/v1/cluster").Bytes), fmt.Sprintf(`"stall":%q`, c.stall))
		_, page := world.GetPage(w, b, "/cluster?lang=id")
		world.WantParts(t, page, ">Server "+name+" macet.<", c.id)
		_, page = world.GetPage(w, b, "/cluster?lang=en")
		world.WantParts(t, page, ">Server "+name+" is stuck.<", c.en)
	}
}

func TestDamageIsReported(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) { c.MetricsAllow = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	b := w.Browser()
	world.PostPage(w, b, "/sign-in", url.Values{
		"login": {world.Emails[world.AdminID]}, "password": {world.TestPassword},
	})
	world.WantParts(t, string(w.Get(0, "/metrics").Bytes), "hadir_damaged 0")
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Nodes[0].Damaged = true } })

	r := w.Get(0, "/readyz?decide") // it still decides
	if r.StatusCode != http.StatusOK || !strings.Contains(string(r.Bytes), "[-]n1 has damaged data\n") {
		t.Errorf("readyz: %d %s", r.StatusCode, r.Bytes)
	}
	world.WantParts(t, string(w.Get(0, "/metrics").Bytes), "hadir_damaged 1")
	world.WantParts(t, string(w.Get(world.AdminID, "/api/v1/cluster").Bytes), `"damaged":true`)
	_, page := world.GetPage(w, b, "/cluster?lang=id")
	world.WantParts(t, page, ">Data di server n1 rusak.<", "data rusak", "Periksa disk")
	_, page = world.GetPage(w, b, "/cluster?lang=en")
	world.WantParts(t, page, ">Server n1 has damaged data.<", "> damaged data<", "Check its disk")
}

func TestOldBinaryIsAWarningThatChangesNoStatus(t *testing.T) {
	t.Parallel()
	w := world.School{World: world.New(t, func(c *httpapi.Config) { c.SourceDate = c.Clock.Now().AddDate(-1, 0, -2) })}
	text := w.Page(world.AdminID, "/health")
	world.WantParts(t, text, "ok\n", "\nwarning: This version of hadir is more than a year old.", "#the-program-is-old")
	world.WantNone(t, text, "error:")
	world.WantParts(t, w.Page(world.AdminID, "/admin"), `data-warning="old_program"`)
	world.WantParts(t, w.Page(world.AdminID, "/guide/trouble"), `id="the-program-is-old"`)
	for _, path := range []string{"/healthz", "/readyz", "/readyz?decide"} {
		w.Want(w.Get(0, path), http.StatusOK, "")
	}
}
