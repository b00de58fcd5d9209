package main

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/client/api"
)

func TestMissingNamesWhatIsIncomplete(t *testing.T) {
	complete := func(change func(v *api.Cluster)) api.Cluster {
		v := api.Cluster{LeaderID: "n1", Health: &api.Health{Healthy: true}, Nodes: []api.Node{
			{ID: "n1", Voter: true, Reachable: true}, {ID: "n2", Voter: true, Reachable: true, Lag: maxLag},
			{ID: "n3", Replica: true, Reachable: true},
		}}
		change(&v)
		return v
	}
	for _, tc := range []struct {
		name   string
		change func(v *api.Cluster)
		want   string
	}{
		{"nothing", func(*api.Cluster) {}, ""},
		{"a leader", func(v *api.Cluster) { v.LeaderID = "" }, "no leader"},
		{"an answer", func(v *api.Cluster) { v.Nodes[1].Reachable = false }, "n2 does not answer"},
		{"a connection", func(v *api.Cluster) {
			v.LeaderID, v.Refusals = "", []api.Refusal{{NodeID: "n2", Detail: "another key"}}
		}, "cannot talk to n2: another key"},
		{"progress", func(v *api.Cluster) { v.Nodes[1].Stall = "disk" }, "n2 is stalled: disk"},
		{"healthy data", func(v *api.Cluster) { v.Nodes[1].Damaged = true }, "n2 has damaged data"},
		{"events", func(v *api.Cluster) { v.Nodes[1].Lag++ }, "n2 is 501 events behind"},
		{"a vote", func(v *api.Cluster) { v.Nodes[2].Replica = false }, "n3 has no vote yet"},
		{"a third vote", func(v *api.Cluster) { v.Nodes[2].Replica, v.Nodes[2].Paired = false, true }, "n3 has no vote"},
		{"only a partner", func(v *api.Cluster) { v.Nodes[1].Voter, v.Nodes[1].Paired = false, true }, ""},
		{"the health report", func(v *api.Cluster) { v.Health = nil }, "healthy"},
	} {
		got := ""
		if err := missing(complete(tc.change)); err != nil {
			got = err.Error()
		}
		if (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s is missing: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// The command must not sign in before the node is ready.
func TestStatusWaitsForACompleteCluster(t *testing.T) {
	var readyRequests, statusRequests, earlySignIns atomic.Int32
	complete := int32(3)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/readyz":
			if readyRequests.Add(1) < 3 {
				http.Error(w, "[-]raft no leader", http.StatusServiceUnavailable)
			}
		case "/api/v1/session":
			if readyRequests.Load() < 3 {
				earlySignIns.Add(1)
			}
			fmt.Fprint(w, `{"token":"t"}`)
		case "/api/v1/cluster":
			fmt.Fprintf(w, `{"node_id":"n2","leader_id":"n1","health":{"healthy":true},"nodes":[{"id":"n1","voter":true,"reachable":%v}]}`,
				statusRequests.Add(1) >= complete)
		}
	}))
	defer s.Close()
	status := func(wait string) (int, string) {
		code, out, errs := try(t, "cluster", "status", "--url="+s.URL, "--email=a@example.test", "--password=p", "--wait="+wait)
		return code, out + errs
	}
	if code, out := status("1m"); code != 0 || !strings.Contains(out, "leader n1") || statusRequests.Load() != complete+1 || earlySignIns.Load() != 0 {
		t.Errorf("code %d after %d requests, %d early sign-ins: %s", code, statusRequests.Load(), earlySignIns.Load(), out)
	}
	complete = 1 << 30
	if code, out := status("3s"); code != 1 || !strings.Contains(out, "timed out: n1 does not answer") {
		t.Errorf("code %d: %s", code, out)
	}
}

func TestVerifyRepeatsOnlyWhileNodesAreAhead(t *testing.T) {
	const (
		good  = `{"node_id":"n1","index":5,"seq":4,"chain":"aa","state":"bb"}`
		moved = `{"node_id":"n2","index":6,"seq":5,"error":"entries were applied meanwhile"}`
		dead  = `{"node_id":"n3","error":"no answer"}`
	)
	for _, tc := range []struct {
		name      string
		responses []string // the last one is repeated
		requests  int32
		code      int
		want      string
	}{
		{"caught", []string{good + "," + moved, good + "," + moved, good}, 3, 0, "equal"},
		{"never caught", []string{good + "," + moved}, 10, 1, "incomplete"},
		{"dead", []string{good + "," + moved + "," + dead}, 1, 1, "incomplete"},
	} {
		var requests atomic.Int32
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			i := min(int(requests.Add(1)), len(tc.responses)) - 1
			fmt.Fprintf(w, `{"equal":false,"items":[%s]}`, tc.responses[i])
		}))
		code, out, errs := try(t, "cluster", "verify", "--url="+s.URL, "--token=t")
		s.Close()
		if code != tc.code || requests.Load() != tc.requests || !strings.Contains(out, "\n"+tc.want+"\n") {
			t.Errorf("%s: %d requests, code %d, %s%s", tc.name, requests.Load(), code, out, errs)
		}
	}
}

func TestStatusStopsWaitingOnASignal(t *testing.T) {
	s := httptest.NewServer(http.NotFoundHandler())
	defer s.Close()
	signals := make(chan os.Signal, 1)
	defer close(signals)
	signals <- os.Interrupt
	var out, errs bytes.Buffer
	code := run([]string{"cluster", "status", "--url=" + s.URL, "--token=t", "--wait=10m"}, &process{
		stdout: &out, stderr: &errs, signals: signals,
	})
	if code != 1 || !strings.Contains(errs.String(), "timed out") {
		t.Errorf("code %d: %s%s", code, out.String(), errs.String())
	}
}

func TestStatusWarnsOfSlowNodesWithoutWaitingForThem(t *testing.T) {
	v := api.Cluster{NodeID: "n1", LeaderID: "n1", Health: &api.Health{Healthy: true}, Nodes: []api.Node{
		{ID: "n1", Voter: true, Reachable: true, LogWriteMS: 2},
		{ID: "n2", Voter: true, Reachable: true, LogWriteMS: 700.2, SlowDisk: true, RoundTripMS: 1},
		{ID: "n3", Voter: true, Reachable: true, RoundTripMS: 300, SlowLink: true},
	}}
	if err := missing(v); err != nil {
		t.Errorf("--wait would wait: %v", err)
	}

	var out strings.Builder
	if err := writeStatus(&out, v); err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]int{"warning:": 2, "disk of n2 takes 700 ms": 1, "n1 to n3 takes 300 ms": 1} {
		if got := strings.Count(out.String(), part); got != want {
			t.Errorf("%q occurs %d times, want %d:\n%s", part, got, want, &out)
		}
	}
}
