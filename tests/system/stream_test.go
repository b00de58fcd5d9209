package system_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// streamDuration returns how long clients of the stream change nodes while leaders are killed.
func streamDuration(t *testing.T) time.Duration {
	if longtest.Enabled(t) {
		return time.Minute
	}
	return 8 * time.Second
}

const streamRate = 50 // check-ins per second

// TestStreamHasNoGapAcrossNodes lets clients move from node to node while leaders are killed and
// check-ins arrive. Each client must receive every event that it may see, once and in order, with
// the same bytes as in the logs of all nodes.
func TestStreamHasNoGapAcrossNodes(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, kind := c.Fresh()
	me := signInStudent(t, c, user, c.Nodes[0])
	teacher, err := api.Client{HTTP: c.Admin.HTTP, Base: c.Nodes[0].URL}.SignIn(within(t, 30*time.Second), harness.TeacherEmail, harness.StudentPassword)
	must(t, err)
	followers := []*load.Follower{
		c.Follow("an admin", c.Admin, true, 0), c.Follow("another admin", c.Admin, true, 0),
		c.Follow("a teacher", teacher, false, 0), c.Follow("a student", me, false, user),
	}
	for _, f := range followers {
		t.Cleanup(f.Stop)
		must(t, f.AwaitSeq(within(t, 20*time.Second), 1)) // it has a position to resume from
	}
	running := c.Load(load.Config{Rate: streamRate})
	t.Cleanup(func() { running.Stop() })
	kills, checkIns := 0, 0
	for end := time.Now().Add(streamDuration(t)); time.Now().Before(end); kills++ {
		must(t, running.Progress(within(t, 30*time.Second), 2*streamRate))
		// The student checks in, too, through any node. A duplicate is also an event.
		resp := do(t, me.At(c.Nodes[checkIns%3].URL), "POST", "/api/v1/checkins", api.NewKey(), api.CheckIn{Type: kind})
		if resp.Status == 201 || resp.Status == 409 {
			checkIns++
		}
		leader, _, err := c.Leader(within(t, 20*time.Second), "")
		must(t, err)
		leader.Kill()
		_, _, err = c.Leader(within(t, 30*time.Second), leader.ID)
		must(t, err)
		must(t, running.Progress(within(t, 30*time.Second), streamRate))
		must(t, leader.Start())
		must(t, c.Ready(within(t, 40*time.Second)))
	}
	ops := running.Stop()
	must(t, c.Healthy(within(t, 40*time.Second)))
	// The event of one more check-in is the last: all clients must receive it.
	var last uint64
	key := api.NewKey()
	must(t, api.Await(within(t, 30*time.Second), func() error {
		resp := do(t, me.At(c.Nodes[0].URL), "POST", "/api/v1/checkins", key, api.CheckIn{Type: kind})
		if resp.Status != 201 && resp.Status != 409 {
			return fmt.Errorf("the last check-in: %s", resp)
		}
		last = parseDecision(t, resp).Sync.Seq
		return nil
	}))
	for _, f := range followers {
		must(t, f.AwaitSeq(within(t, 30*time.Second), last))
		f.Stop()
		t.Log(f)
	}
	var log []api.Frame
	for i, n := range c.Nodes {
		must(t, api.Await(within(t, 20*time.Second), func() error {
			events, err := c.At(n).Events(within(t, 30*time.Second), 0)
			if err == nil && (len(events) == 0 || events[len(events)-1].Seq < last) {
				err = fmt.Errorf("%s has not applied event %d", n.ID, last)
			}
			if err == nil && i > 0 && !slices.EqualFunc(log, events[:min(len(log), len(events))], func(a, b api.Frame) bool { return a.Text == b.Text }) {
				t.Errorf("the events of %s and %s differ", n.ID, c.Nodes[0].ID)
			}
			if i == 0 {
				log = events
			}
			return err
		}))
	}
	isCheckIn := func(e api.Frame) bool {
		return strings.HasPrefix(e.Type, "attendance.") || strings.HasPrefix(e.Type, "review.") || strings.HasPrefix(e.Type, "claim.")
	}
	var faults []string
	for i, want := range []func(api.Frame) bool{
		func(api.Frame) bool { return true }, func(api.Frame) bool { return true },
		isCheckIn, // the teacher has all classes
		func(e api.Frame) bool { return isCheckIn(e) && e.UserID == user },
	} {
		faults = append(faults, followers[i].Check(log, want)...)
	}
	for _, fault := range faults {
		t.Error(fault)
	}
	t.Logf("%d leaders were killed; %s", kills, load.Summary(ops))
	check(t, c, ops)
}

// TestStreamChecksSignInAndOrigin connects as browsers and API clients do, with and without access.
func TestStreamChecksSignInAndOrigin(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, _ := c.Fresh()
	me := signInStudent(t, c, user, c.Nodes[0])
	host := strings.TrimPrefix(c.Nodes[0].URL, "http://")
	cookie := "hadir_session=" + me.Token
	browser := api.Client{HTTP: me.HTTP, Base: me.Base}
	connect := func(c api.Client, query url.Values, header ...string) (*api.Socket, int) {
		s, err := c.Stream(within(t, 10*time.Second), query, header...)
		var refused *api.Refused
		switch {
		case errors.As(err, &refused):
			return nil, refused.Response.Status
		case err != nil:
			t.Fatal(err)
		}
		t.Cleanup(s.Close)
		if _, err := s.Await(10*time.Second, func(f api.Frame) bool { return f.T == "hello" }); err != nil {
			t.Fatal(err)
		}
		return s, http.StatusSwitchingProtocols
	}
	for _, tc := range []struct {
		what   string
		client api.Client
		query  url.Values
		header []string
		want   int
	}{
		{"a page of this site", browser, nil, []string{"Cookie", cookie, "Origin", "http://" + host}, 101},
		{"a page of another site", browser, nil, []string{"Cookie", cookie, "Origin", "https://evil.example"}, 403},
		{"a page of another port", browser, nil, []string{"Cookie", cookie, "Origin", "http://127.0.0.1:1"}, 403},
		{"no session", browser, nil, nil, 401},
		{"a program", me, nil, nil, 101},
		{"a student with the topic cluster", me, url.Values{"topics": {"cluster"}}, nil, 403},
	} {
		if _, got := connect(tc.client, tc.query, tc.header...); got != tc.want {
			t.Errorf("%s: %d, want %d", tc.what, got, tc.want)
		}
	}
	resp := do(t, me, "POST", "/api/v1/stream-ticket", "", nil)
	ticket, _ := fields(t, resp)["ticket"].(string)
	for i, want := range []int{101, 401} {
		if _, got := connect(browser, url.Values{"ticket": {ticket}}); got != want {
			t.Errorf("ticket, use %d: %d, want %d", i+1, got, want)
		}
	}
	if ticket == "" || strings.Contains(c.Log(), ticket) || strings.Contains(c.Log(), me.Token) {
		t.Errorf("invalid ticket, or the ticket or the session is in a log: %s", resp)
	}
}

// TestStreamReportsProgressAndPresence checks the messages about progress, presence and the cluster
// across nodes, and that a stopping node asks its clients to connect to another one.
func TestStreamReportsProgressAndPresence(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, kind := c.Fresh()
	me := signInStudent(t, c, user, c.Nodes[1])
	open := func(client api.Client, topics string) *api.Socket {
		s, err := client.Stream(within(t, 10*time.Second), url.Values{"topics": {topics}})
		must(t, err)
		t.Cleanup(s.Close)
		return s
	}
	await := func(s *api.Socket, what string, ok func(api.Frame) bool) api.Frame {
		t.Helper()
		f, err := s.Await(20*time.Second, ok)
		if err != nil {
			t.Fatalf("waiting for %s: %v", what, err)
		}
		return f
	}
	admin := open(c.At(c.Nodes[0]), "cluster,presence")
	student := open(me, "attendance,progress")
	await(student, "hello", func(f api.Frame) bool { return f.T == "hello" })

	// A check-in at one node: another node reports its progress until all have it.
	first := checkIn(t, me.At(c.Nodes[2].URL), "", api.CheckIn{Type: kind})
	await(student, "progress", func(f api.Frame) bool {
		var p struct {
			Seq uint64
			On  int `json:"applied_on"`
			Of  int
		}
		return f.T == "progress" && json.Unmarshal(f.Data, &p) == nil && p.Seq == first.Sync.Seq && p.On == 3 && p.Of == 3
	})
	await(admin, "the student's presence at the other node", func(f api.Frame) bool {
		var p struct {
			Nodes []struct {
				ID    string   `json:"node_id"`
				Users []uint64 `json:"user_ids"`
			}
		}
		if f.T != "presence" || json.Unmarshal(f.Data, &p) != nil {
			return false
		}
		for _, n := range p.Nodes {
			if n.ID == c.Nodes[1].ID && slices.Contains(n.Users, user) {
				return true
			}
		}
		return false
	})
	must(t, api.Await(within(t, 20*time.Second), func() error { // the nodes learn of it at different times
		resp := do(t, c.At(c.Nodes[2]), "GET", "/api/v1/presence?limit=200", "", nil)
		if resp.Status != 200 || !strings.Contains(string(resp.Body), fmt.Sprintf(`"user_id":%d,`, user)) {
			return fmt.Errorf("presence at a third node: %s", resp)
		}
		return nil
	}))

	// The node of the student stops: it closes the stream, and the other nodes report its end.
	began := time.Now()
	code := make(chan int, 1)
	go func() { code <- student.Code(20 * time.Second) }()
	status, _, err := c.Nodes[1].Stop(within(t, 20*time.Second))
	must(t, err)
	if got := <-code; got != 4001 || status != 0 {
		t.Errorf("stream closed with code %d, exit code %d", got, status)
	}
	await(admin, "the end of the node", func(f api.Frame) bool {
		var v api.Cluster
		if f.T != "cluster" || json.Unmarshal(f.Data, &v) != nil || v.LeaderID == "" || v.LeaderID == c.Nodes[1].ID {
			return false
		}
		return slices.ContainsFunc(v.Nodes, func(n api.Node) bool { return n.ID == c.Nodes[1].ID && !n.Reachable })
	})
	t.Logf("the others' view changed %.2f s after the node was asked to stop", time.Since(began).Seconds())
	must(t, c.Nodes[1].Start())
	must(t, c.Healthy(within(t, 40*time.Second)))
}
