package http_test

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
)

func TestHealth(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, prefix := range []string{"", "/api/v1"} {
		if r := w.get(0, prefix+"/healthz"); r.StatusCode != http.StatusOK || string(r.body) != "ok\n" {
			t.Errorf("healthz: %d %s", r.StatusCode, r.body)
		}
		if r := w.get(0, prefix+"/readyz?decide"); r.StatusCode != http.StatusOK || strings.Contains(string(r.body), "[-]") ||
			!strings.Contains(string(r.body), "[+]raft leader known\n") || !strings.Contains(string(r.body), "[+]quorum reachable\n") {
			t.Errorf("readyz: %d %s", r.StatusCode, r.body)
		}
	}
	w.queue.set(func(q *fakeQueue) { q.unable = store.ErrOutboxFull })
	for line, change := range map[string]func(*cluster.Status){
		"[-]raft leader known":   func(s *cluster.Status) { s.Leader = "" },
		"[-]member of a cluster": func(s *cluster.Status) { s.Nodes = nil },
		"[-]not shutting down":   func(s *cluster.Status) { s.Nodes[0].State = cluster.Stopping },
	} {
		w.node.set(func(n *fakeNode) { n.status = change })
		if r := w.get(0, "/readyz"); r.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(r.body), line) {
			t.Errorf("%s: %d %s", line, r.StatusCode, r.body)
		}
	}
	w.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Nodes[1].Reachable = false } })
	if r := w.get(0, "/readyz"); r.StatusCode != http.StatusOK {
		t.Errorf("readyz: %d %s", r.StatusCode, r.body)
	}
	if r := w.get(0, "/readyz?decide"); r.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(r.body), "[-]quorum reachable") {
		t.Errorf("readyz?decide: %d %s", r.StatusCode, r.body)
	}
}

func TestRefusalMakesOnlyAnExcludedNodeUnready(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for excluded, status := range map[bool]int{false: http.StatusOK, true: http.StatusServiceUnavailable} {
		refuse := func(s *cluster.Status) {
			s.Refusals, s.Excluded = []cluster.Refusal{{Node: "n3", Cause: cluster.OtherVersion}}, excluded
		}
		w.node.set(func(n *fakeNode) { n.status = refuse })
		r := w.get(0, "/readyz")
		if r.StatusCode != status || !strings.Contains(string(r.body), "[-]cannot talk to n3: the two versions") {
			t.Errorf("excluded %v: %d %s", excluded, r.StatusCode, r.body)
		}
	}
	r := w.get(adminID, "/api/v1/cluster")
	if !strings.Contains(string(r.body), `"refusals":[{"node_id":"n3","cause":"version","detail":"the two versions`) {
		t.Errorf("cluster: %d %s", r.StatusCode, r.body)
	}
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	m := metrics.New("1.2.3")
	m.Committed(3, time.Millisecond)
	m.Forwarded(time.Millisecond)
	m.StoredLogs("StoreLogs", time.Millisecond)
	m.Elected(time.Second)
	w := newWorld(t, func(c *httpapi.Config) {
		c.Metrics, c.MetricsAllow = m, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(aniID, key2, checkInBody), http.StatusConflict, "")
	w.do(0, "BREW", "/api/v1/coffee", "")
	text := string(w.get(0, "/metrics").body)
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
	newWorld(t)
}

func TestStallIsReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.MetricsAllow = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	b := w.browser()
	postPage(w, b, "/sign-in", url.Values{"login": {emails[adminID]}, "password": {testPassword}})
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
		w.node.set(func(n *fakeNode) {
			n.status = func(s *cluster.Status) {
				s.Nodes[2].State, s.Nodes[2].Reachable = cluster.Follower, true
				s.Nodes[c.node].Stall = c.stall
			}
		})
		name := fmt.Sprint("n", c.node+1)
		line := fmt.Sprintf("[-]%s is stalled: %s\n", name, c.stall)
		if r := w.get(0, "/readyz?decide"); r.StatusCode != c.decides || !strings.Contains(string(r.body), line) {
			t.Errorf("%s: readyz?decide: %d %s", line, r.StatusCode, r.body)
		}
		if r := w.get(0, "/readyz"); r.StatusCode != http.StatusOK { // it can queue
			t.Errorf("%s: readyz: %d %s", line, r.StatusCode, r.body)
		}
		wantParts(t, string(w.get(0, "/metrics").body), "hadir_stalled "+c.metric)
		wantParts(t, string(w.get(adminID, "/api/v1/cluster").body), fmt.Sprintf(`"stall":%q`, c.stall))
		_, page := getPage(w, b, "/cluster?lang=id")
		wantParts(t, page, ">Server "+name+" macet.<", c.id)
		_, page = getPage(w, b, "/cluster?lang=en")
		wantParts(t, page, ">Server "+name+" is stuck.<", c.en)
	}
}

func TestDamageIsReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.MetricsAllow = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	b := w.browser()
	postPage(w, b, "/sign-in", url.Values{"login": {emails[adminID]}, "password": {testPassword}})
	wantParts(t, string(w.get(0, "/metrics").body), "hadir_damaged 0")
	w.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Nodes[0].Damaged = true } })

	r := w.get(0, "/readyz?decide") // it still decides
	if r.StatusCode != http.StatusOK || !strings.Contains(string(r.body), "[-]n1 has damaged data\n") {
		t.Errorf("readyz: %d %s", r.StatusCode, r.body)
	}
	wantParts(t, string(w.get(0, "/metrics").body), "hadir_damaged 1")
	wantParts(t, string(w.get(adminID, "/api/v1/cluster").body), `"damaged":true`)
	_, page := getPage(w, b, "/cluster?lang=id")
	wantParts(t, page, ">Data di server n1 rusak.<", "data rusak", "Periksa disk")
	_, page = getPage(w, b, "/cluster?lang=en")
	wantParts(t, page, ">Server n1 has damaged data.<", "> damaged data<", "Check its disk")
}

func TestOldBinaryIsAWarningThatChangesNoStatus(t *testing.T) {
	t.Parallel()
	w := school{newWorld(t, func(c *httpapi.Config) { c.SourceDate = c.Clock.Now().AddDate(-1, 0, -2) })}
	text := w.page(adminID, "/health")
	wantParts(t, text, "ok\n", "\nwarning: This version of hadir is more than a year old.", "#the-program-is-old")
	wantNone(t, text, "error:")
	wantParts(t, w.page(adminID, "/admin"), `data-warning="old_program"`)
	wantParts(t, w.page(adminID, "/guide/trouble"), `id="the-program-is-old"`)
	for _, path := range []string{"/healthz", "/readyz", "/readyz?decide"} {
		w.want(w.get(0, path), http.StatusOK, "")
	}
}
