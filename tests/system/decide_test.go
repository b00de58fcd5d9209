package system_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// fields decodes a response that is a JSON object.
func fields(t *testing.T, resp *api.Response) map[string]any {
	t.Helper()
	var m map[string]any
	if err := json.Unmarshal(resp.Body, &m); err != nil {
		t.Fatalf("%s: %v", resp, err)
	}
	return m
}

func parseDecision(t *testing.T, resp *api.Response) api.Decision {
	t.Helper()
	var d api.Decision
	if err := json.Unmarshal(resp.Body, &d); err != nil {
		t.Fatalf("%s: %v", resp, err)
	}
	return d
}

// signInStudent returns the client of a student at a node.
func signInStudent(t *testing.T, c *harness.Cluster, id uint64, at *harness.Node) api.Client {
	t.Helper()
	me, err := api.Client{HTTP: c.Admin.HTTP, Base: at.URL}.SignIn(
		within(t, 30*time.Second), harness.StudentEmail(int(id)-harness.FirstStudent), harness.StudentPassword)
	must(t, err)
	return me
}

// checkIn sends a check-in that must be accepted, under a new key if key is "".
func checkIn(t *testing.T, c api.Client, key string, body api.CheckIn) api.Decision {
	t.Helper()
	key = cmp.Or(key, api.NewKey())
	d := awaitDecision(t, c, key, do(t, c, "POST", "/api/v1/checkins", key, body))
	if d.Status != "accepted" {
		t.Fatalf("check-in: %+v", d)
	}
	return d
}

// awaitDecision returns the decision of a check-in, given the first response to it. After an
// election a slow node may not know the new leader yet. It then queues the check-in, and the
// decision comes later.
func awaitDecision(t *testing.T, c api.Client, key string, resp *api.Response) (d api.Decision) {
	t.Helper()
	if resp.Status != 202 {
		return parseDecision(t, resp)
	}
	must(t, api.Await(within(t, 30*time.Second), func() error {
		resp := do(t, c, "GET", "/api/v1/checkins/"+key, "", nil)
		if d = parseDecision(t, resp); resp.Status != 200 || d.Status == "queued" {
			return fmt.Errorf("%s is not decided yet: %s", key, resp)
		}
		return nil
	}))
	return d
}

// TestCheckInHasOneDecisionOnAllNodes signs in at one node, checks in at another and reads at the
// third. A retry under the same key must get the same decision on each node.
func TestCheckInHasOneDecisionOnAllNodes(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, kind := c.Fresh()
	n := c.Nodes
	me := signInStudent(t, c, user, n[0])
	lat, lon := -6.2009, 106.8451
	body := api.CheckIn{Type: kind, Latitude: &lat, Longitude: &lon}
	key := api.NewKey()

	first := do(t, me.At(n[1].URL), "POST", "/api/v1/checkins", key, body)
	if first.Status != 201 {
		t.Fatalf("check-in: %s", first)
	}
	d := parseDecision(t, first)
	if d.Status != "accepted" || d.Key != key || d.Attendance == nil || d.Sync.HandledBy != n[1].ID {
		t.Fatalf("check-in: %s", first)
	}
	at := d.Attendance
	if at.ID == 0 || at.ID != at.Seq || at.UserID != user || at.Type != kind || at.Node != n[1].ID || at.Timestamp.IsZero() {
		t.Errorf("attendance: %s", first)
	}
	if c.Node(d.Sync.Leader) == nil || d.Sync.Forwarded != (d.Sync.Leader != n[1].ID) || d.Sync.Seq != at.ID {
		t.Errorf("sync: %s", first)
	}
	if first.Header.Get("X-Hadir-Node") != n[1].ID || first.Header.Get("X-Request-Id") == "" ||
		first.Header.Get("X-Hadir-Index") != strconv.FormatUint(d.Sync.Index, 10) {
		t.Errorf("headers: %v, index %d", first.Header, d.Sync.Index)
	}
	if first.Header.Get("Idempotency-Replayed") != "" {
		t.Error("the first response has the header Idempotency-Replayed")
	}

	// With min_index the third node has the record, by id and in the list.
	minIndex := fmt.Sprintf("min_index=%d", d.Sync.Index)
	record := fields(t, first)["attendance"].(map[string]any)
	one := do(t, me.At(n[2].URL), "GET", fmt.Sprintf("/api/v1/attendances/%d?%s", at.ID, minIndex), "", nil)
	got := fields(t, one)
	for name, want := range record {
		if one.Status != 200 || !reflect.DeepEqual(got[name], want) {
			t.Fatalf("%s of the record is %v, want %v as in the response: %s", name, got[name], want, one)
		}
	}
	list, err := c.At(n[2]).List(within(t, 30*time.Second), "/api/v1/attendances",
		url.Values{"user_id": {fmt.Sprint(user)}, "min_index": {fmt.Sprint(d.Sync.Index)}})
	must(t, err)
	found := 0
	for _, item := range list {
		var r map[string]any
		must(t, json.Unmarshal(item, &r))
		if reflect.DeepEqual(r, record) {
			found++
		}
	}
	if found != 1 {
		t.Errorf("the list has the record %d times: %s", found, list)
	}
	page := do(t, me.At(n[2].URL), "GET", "/api/v1/attendances?consistency=strong", "", nil)
	if f := fields(t, page); page.Status != 200 || f["stale"] != false || f["as_of"] == nil || f["index"].(float64) < float64(d.Sync.Index) {
		t.Errorf("strong list: %s", page)
	}

	// The same key, on each node.
	for _, node := range n {
		resp := do(t, me.At(node.URL), "POST", "/api/v1/checkins", key, body)
		if resp.Status != 201 || resp.Header.Get("Idempotency-Replayed") != "true" {
			t.Fatalf("replay at %s: %s", node.ID, resp)
		}
		was, is := fields(t, first), fields(t, resp)
		delete(was, "sync")
		delete(is, "sync")
		if !reflect.DeepEqual(was, is) {
			t.Errorf("replay at %s: %s\nfirst: %s", node.ID, resp, first)
		}
		state := do(t, me.At(node.URL), "GET", "/api/v1/checkins/"+key+"?"+minIndex, "", nil)
		if s := fields(t, state); state.Status != 200 || s["status"] != "accepted" || !reflect.DeepEqual(s["attendance"], fields(t, first)["attendance"]) {
			t.Errorf("state of the key at %s: %s", node.ID, state)
		}
	}

	// A second check-in under another key is a duplicate of the first, also when it is retried.
	second := api.NewKey()
	for i, node := range n {
		resp := do(t, me.At(node.URL), "POST", "/api/v1/checkins", second, body)
		duplicate := parseDecision(t, resp)
		if resp.Status != 409 || duplicate.Status != "duplicate" || duplicate.Attendance == nil || duplicate.Attendance.ID != at.ID ||
			duplicate.DeltaMS == nil || *duplicate.DeltaMS < 0 || *duplicate.DeltaMS >= judge.Window.Milliseconds() {
			t.Fatalf("another key at %s: %s", node.ID, resp)
		}
		if replay := resp.Header.Get("Idempotency-Replayed") == "true"; replay != (i > 0) {
			t.Errorf("another key at %s: replayed %v", node.ID, replay)
		}
	}

	// The same key with another body is refused and changes nothing.
	other := map[string]string{"in": "out", "out": "in"}[kind]
	for _, node := range n {
		resp := do(t, me.At(node.URL), "POST", "/api/v1/checkins", key, api.CheckIn{Type: other})
		if resp.Status != 422 || resp.Problem().Code != "key_reused" || fields(t, resp)["status"] != "rejected" {
			t.Errorf("another body at %s: %s", node.ID, resp)
		}
	}

	// Each user has their own keys and cannot look up those of others.
	otherStudent := signInStudent(t, c, user%sharedStudents+harness.FirstStudent, n[2])
	if resp := do(t, otherStudent, "GET", "/api/v1/checkins/"+key, "", nil); resp.Status != 404 {
		t.Errorf("another student reads the key: %s", resp)
	}
	if resp := do(t, otherStudent, "GET", fmt.Sprintf("/api/v1/attendances/%d?%s", at.ID, minIndex), "", nil); resp.Status != 403 && resp.Status != 404 {
		t.Errorf("another student reads the record: %s", resp)
	}
	if resp := do(t, me, "GET", "/api/v1/checkins/"+api.NewKey(), "", nil); resp.Status != 404 {
		t.Errorf("an unused key: %s", resp)
	}

	// Without a key the server generates one, under which the decision can be read.
	user, kind = c.Fresh()
	created := checkIn(t, c.At(n[1]), "", api.CheckIn{Type: kind, UserID: user})
	if resp := do(t, c.At(n[0]), "GET", fmt.Sprintf("/api/v1/checkins/%s?min_index=%d", created.Key, created.Sync.Index), "", nil); resp.Status != 200 {
		t.Errorf("the key that the server generated: %s", resp)
	}
}

// TestStatusRoutesCheckTheRole requests the cluster, health, readiness and metrics of each node with and without the
// required role. A leader may step down at any time on a busy machine, so the test awaits each response.
func TestStatusRoutesCheckTheRole(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	me := signInStudent(t, c, harness.FirstStudent, c.Nodes[0])
	for _, n := range c.Nodes {
		v, err := c.At(n).Cluster(within(t, 10*time.Second))
		must(t, err)
		if v.NodeID != n.ID || v.Quorum != 2 || v.CanLose != 1 || len(v.Nodes) != 3 || v.Term == 0 {
			t.Errorf("cluster as seen by %s: %+v", n.ID, v)
		}
		signedOut := api.Client{HTTP: c.Admin.HTTP, Base: n.URL}
		for _, want := range []struct {
			client api.Client
			path   string
			status int
			text   string
		}{
			{signedOut, "/healthz", 200, ""},
			{signedOut, "/readyz", 200, "[+]raft leader known"},
			{signedOut, "/readyz?decide", 200, "[+]"},
			{signedOut, "/metrics", 200, "\nhadir_"},
			{signedOut, "/api/v1/cluster/health", 200, "leader"},
			{signedOut, "/api/v1/cluster", 401, "unauthenticated"},
			{me.At(n.URL), "/api/v1/cluster", 403, "forbidden"},
			{c.At(n), "/api/v1/nothing", 404, "not_found"},
		} {
			var resp *api.Response
			if err := api.Await(within(t, 10*time.Second), func() error {
				if resp = do(t, want.client, "GET", want.path, "", nil); resp.Status != want.status || !strings.Contains("\n"+string(resp.Body), want.text) {
					return fmt.Errorf("%s of %s: want %d with %q, got %s", want.path, n.ID, want.status, want.text, resp)
				}
				return nil
			}); err != nil {
				t.Error(err)
			}
			if resp.Header.Get("X-Hadir-Node") != n.ID || resp.Header.Get("X-Hadir-Index") == "" || resp.Header.Get("X-Request-Id") == "" {
				t.Errorf("%s of %s: headers %v", want.path, n.ID, resp.Header)
			}
		}
	}
	must(t, c.Healthy(within(t, 10*time.Second))) // all report the same leader
	out, err := command(t, "cluster", "status", "--url", c.Nodes[1].URL, "--token", c.Admin.Token)
	if err != nil || !strings.Contains(out, "as "+c.Nodes[1].ID+" sees it") {
		t.Errorf("hadir cluster status: %v\n%s", err, out)
	}
}

// TestInvalidCheckInsAreRefused checks that each invalid request gets its error code and creates no
// event.
func TestInvalidCheckInsAreRefused(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, kind := c.Fresh()
	n := c.Nodes[1]
	me := signInStudent(t, c, user, n)
	signedOut := api.Client{HTTP: me.HTTP, Base: me.Base}
	forged := me
	forged.Token = me.Token[:len(me.Token)-4] + "AAAA"
	before := newestSeq(t, c, n)
	good := fmt.Sprintf(`{"type":%q}`, kind)
	for _, tc := range []struct {
		name, key, body string
		client          api.Client
		status          int
		code            string
	}{
		{"signed out", "", good, signedOut, 401, "unauthenticated"},
		{"forged token", "", good, forged, 401, "unauthenticated"},
		{"empty", "", ``, me, 400, "invalid_body"},
		{"not JSON", "", `type=in`, me, 400, "invalid_body"},
		{"array", "", `[]`, me, 400, "invalid_body"},
		{"trailing data", "", good + good, me, 400, "invalid_body"},
		{"unknown field", "", `{"type":"in","colour":"red"}`, me, 400, "invalid_body"},
		{"wrong type", "", `{"type":7}`, me, 400, "invalid_body"},
		{"no type", "", `{}`, me, 400, "invalid_body"},
		{"other type", "", `{"type":"sideways"}`, me, 400, "invalid_body"},
		{"NaN", "", `{"type":"in","latitude":NaN,"longitude":1}`, me, 400, "invalid_body"},
		{"latitude out of range", "", `{"type":"in","latitude":91,"longitude":1}`, me, 400, "invalid_body"},
		{"infinite", "", `{"type":"in","latitude":1e999,"longitude":1}`, me, 400, "invalid_body"},
		{"not UTF-8", "", "{\"type\":\"in\xff\"}", me, 400, "invalid_body"},
		{"large", "", `{"type":"in","x":"` + strings.Repeat("x", 70<<10) + `"}`, me, 413, "too_large"},
		{"invalid key", "hello", good, me, 400, ""},
		{"for another student", "", fmt.Sprintf(`{"type":"in","user_id":%d}`, user+1), me, 403, "forbidden"},
		{"for an unknown user", "", `{"type":"in","user_id":99999999}`, c.At(n), 400, "invalid_body"},
	} {
		resp := do(t, tc.client, "POST", "/api/v1/checkins", tc.key, tc.body)
		if resp.Status != tc.status || (tc.code != "" && resp.Problem().Code != tc.code) {
			t.Errorf("%s: want %d %s, got %s", tc.name, tc.status, tc.code, resp)
		}
		if kind := resp.Header.Get("Content-Type"); !strings.HasPrefix(kind, "application/problem+json") {
			t.Errorf("%s: content type %q", tc.name, kind)
		}
	}
	for _, account := range [][2]string{{harness.AdminEmail, "wrong"}, {"nobody@system.example", "wrong"}} {
		resp := do(t, signedOut, "POST", "/api/v1/session", "", map[string]string{"email": account[0], "password": account[1]})
		if resp.Status != 401 {
			t.Errorf("sign-in as %s: %s", account[0], resp)
		}
	}
	if after := newestSeq(t, c, n); after != before {
		t.Errorf("invalid requests created %d events", after-before)
	}
}

// newestSeq returns the number of the last event of a node. It includes everything that was acknowledged before: a
// check-in is answered before the node's state has it.
func newestSeq(t *testing.T, c *harness.Cluster, n *harness.Node) uint64 {
	t.Helper()
	if resp := do(t, c.At(n), "GET", "/api/v1/attendances?limit=1&consistency=strong", "", nil); resp.Status != 200 {
		t.Fatalf("strong read: %s", resp)
	}
	return ownView(t, c, n, 10*time.Second).Seq
}

// ownView returns the entry of a node in its own view of the cluster.
func ownView(t *testing.T, c *harness.Cluster, n *harness.Node, timeout time.Duration) api.Node {
	t.Helper()
	v, err := c.At(n).Cluster(within(t, timeout))
	must(t, err)
	for _, m := range v.Nodes {
		if m.ID == n.ID {
			return m
		}
	}
	t.Fatalf("%s is not in its own list of nodes: %+v", n.ID, v)
	return api.Node{}
}
