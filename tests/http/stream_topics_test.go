package http_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestStreamByRole(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	admin, teacher, ani, citra := w.Subscribe(world.AdminID, ""), w.Subscribe(world.TeacherID, ""), w.Subscribe(world.AniID, ""), w.Subscribe(world.CitraID, "")
	hello := admin.Next("hello")
	if hello["node"] != "n1" || hello["resume"] != "ok" || hello["epoch"] != "0102030000000000-1" {
		t.Fatalf("hello: %s", hello["text"])
	}
	at := hello["seq"].(float64)
	for _, s := range []*world.Subscriber{teacher, ani, citra} {
		s.Next("hello") // events from here on are sent
	}
	for i, user := range []int{world.AniID, world.BudiID, world.CitraID, world.TeacherID} {
		if seq := w.CheckInSeq(user, i); seq != at+float64(i)+1 {
			t.Fatalf("seq %v", seq)
		}
	}
	w.Node.SetUp(t, attendance.PutUser{Name: "Dewi", Email: "dewi@sekolah.test", Role: attendance.Student, Active: new(true), PasswordHash: "$argon2id$secret"})
	// Administrators get all events, without a gap.
	for i := range 5 {
		if f := admin.Next("event", "mark"); f["seq"] != at+float64(i)+1 || f["t"] != "event" {
			t.Fatalf("event %d: %s", i, f["text"])
		} else if strings.Contains(f["text"].(string), "argon2") {
			t.Errorf("the event has a secret: %s", f["text"])
		}
	}
	// Other roles get the events in their scope, and a mark.
	for name, tc := range map[string]struct {
		s    *world.Subscriber
		want []float64
	}{
		"teacher": {teacher, []float64{1, 2, 4}}, "ani": {ani, []float64{1}}, "citra": {citra, []float64{3}},
	} {
		for _, want := range tc.want {
			if f := tc.s.Next("event"); f["seq"] != at+want {
				t.Fatalf("%s: got %s, want event %v", name, f["text"], at+want)
			}
		}
		for {
			f := tc.s.Next("event", "mark")
			if f["t"] == "event" {
				t.Fatalf("%s: %s is not in their scope", name, f["text"])
			}
			if f["seq"] == at+5 {
				break
			}
		}
	}
	// An event equals the item of /logs, with one more field.
	r := w.Get(world.AdminID, fmt.Sprintf("/api/v1/logs?after=%.0f&limit=1", at))
	var page struct{ Items []json.RawMessage }
	if err := json.Unmarshal(r.Bytes, &page); err != nil || len(page.Items) != 1 {
		t.Fatalf("logs: %s", r.Bytes)
	}
	again := w.Subscribe(world.AdminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", at))
	if got, want := again.Next("event")["text"], `{"t":"event",`+string(page.Items[0][1:]); got != want {
		t.Errorf("frame %s\nwant  %s", got, want)
	}
}

func TestStreamTotalsOfAPupilCountNoOneElse(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.CheckInSeq(world.BudiID, 1)
	w.CheckInSeq(world.CitraID, 2)

	teacher := w.Subscribe(world.TeacherID, "")
	ani, budi := w.Subscribe(world.AniID, ""), w.Subscribe(world.BudiID, "topics=totals")
	world.WantParts(t, fmt.Sprint(teacher.Next("totals")["text"]), `"people":{"arrived":2,"left":0,"present":2}`)
	world.WantParts(t, fmt.Sprint(budi.Next("totals")["text"]), `"people":{"arrived":1,"left":0,"present":1}`)
	world.WantParts(t, fmt.Sprint(ani.Next("totals")["text"]), `"people":{"arrived":0,"left":0,"present":0}`)

	w.CheckInSeq(world.AniID, 3)
	world.WantParts(t, fmt.Sprint(teacher.Next("totals")["text"]), `"people":{"arrived":3,"left":0,"present":3}`)
	world.WantParts(t, fmt.Sprint(ani.Next("totals")["text"]), `"people":{"arrived":1,"left":0,"present":1}`)
}

func TestStreamResume(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for i, user := range []int{world.AniID, world.BudiID, world.CitraID} {
		w.CheckInSeq(user, i)
	}
	last := w.CheckInSeq(world.TeacherID, 9)
	// The stream reads events after their commit.
	w.Subscribe(world.AdminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last-1)).Next("event")
	for name, tc := range map[string]struct {
		query string
		want  world.Frame
		first float64
	}{
		"from here":        {fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last-2), world.Frame{"resume": "ok", "seq": last - 2}, last - 1},
		"another epoch":    {"epoch=0102030000000000-2&after=1", world.Frame{"resume": "reset", "reason": "epoch", "seq": last}, 0},
		"no such position": {fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last+1000), world.Frame{"resume": "reset", "reason": "future", "seq": last}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := *w
			w.T = t
			s := w.Subscribe(world.AdminID, tc.query)
			hello := s.Next("hello")
			for k, v := range tc.want {
				if hello[k] != v {
					t.Fatalf("got %s, want %v", hello["text"], tc.want)
				}
			}
			if tc.first > 0 {
				if f := s.Next("event"); f["seq"] != tc.first {
					t.Errorf("got %s, want event %v", f["text"], tc.first)
				}
			}
		})
	}
	// A node that may be behind does not reset a position that it does not have yet.
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) { s.Fresh.AsOf = time.Time{} }
	})
	s := w.Subscribe(world.AdminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last+1000))
	if code := s.CloseCode(); code != 4010 {
		t.Errorf("closed with %d", code)
	}
}

func TestStreamRejectsConnections(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) { c.StreamLimits = stream.Limits{PerPerson: 2, PerNode: 3} })
	cookie := []string{"Cookie", "hadir_session=" + w.TokenOf(world.AniID)}
	host := strings.TrimPrefix(w.URL, "http://")
	for name, tc := range map[string]struct {
		user   int
		query  string
		header []string
		status int
		code   string
	}{
		"a guest":               {0, "", nil, 401, "unauthenticated"},
		"a forged ticket":       {0, "ticket=x", nil, 401, "unauthenticated"},
		"no ticket":             {0, "ticket=", nil, 401, "unauthenticated"},
		"a ticket counts":       {world.AdminID, "ticket=x", nil, 401, "unauthenticated"},
		"another origin":        {0, "", append(cookie, "Origin", "https://evil.test"), 403, "cross_origin"},
		"another port":          {0, "", append(cookie, "Origin", "http://"+host+"0"), 403, "cross_origin"},
		"no origin at all":      {0, "", append(cookie, "Origin", "null"), 403, "cross_origin"},
		"a bearer's too":        {world.AniID, "", []string{"Origin", "https://evil.test"}, 403, "cross_origin"},
		"through no proxy":      {0, "", append(cookie, "Origin", "https://school.test", "X-Forwarded-Host", "school.test"), 403, "cross_origin"},
		"a topic for staff":     {world.AniID, "topics=attendance,presence", nil, 403, "forbidden"},
		"a topic for admins":    {world.TeacherID, "topics=queue", nil, 403, "forbidden"},
		"another":               {world.AniID, "topics=cluster", nil, 403, "forbidden"},
		"a topic that is none":  {world.AniID, "topics=all", nil, 400, "invalid_query"},
		"a parameter":           {world.AniID, "since=1", nil, 400, "invalid_query"},
		"a position without":    {world.AniID, "after=3", nil, 400, "invalid_query"},
		"an epoch without":      {world.AniID, "epoch=0102030000000000-1", nil, 400, "invalid_query"},
		"a position before all": {world.AniID, "epoch=0102030000000000-1&after=-1", nil, 400, "invalid_query"},
		"no position":           {world.AniID, "epoch=0102030000000000-1&after=", nil, 400, "invalid_query"},
		"a position of nothing": {world.AdminID, "topics=cluster&epoch=0102030000000000-1&after=1", nil, 400, "invalid_query"},
		"an old version":        {world.AniID, "", []string{"Sec-Fetch-Mode", "websocket"}, 0, ""}, // accepted
	} {
		t.Run(name, func(t *testing.T) {
			w := *w
			w.T = t
			conn, r := w.Dial(tc.user, tc.query, tc.header...)
			if conn != nil {
				conn.Close() //nolint:errcheck // only the status matters
			}
			if tc.status == 0 {
				if conn == nil {
					t.Fatalf("%d %s", r.StatusCode, r.Bytes)
				}
				return
			}
			w.Want(r, tc.status, tc.code)
		})
	}
	awaitClients(t, w, 0)
	// Without a WebSocket, or with an incomplete handshake.
	r := w.Get(world.AniID, "/api/v1/stream")
	w.Want(r, http.StatusUpgradeRequired, "upgrade_required")
	if r.Header.Get("Upgrade") != "websocket" {
		t.Error("no Upgrade header")
	}
	w.Want(w.Do(world.AniID, "GET", "/api/v1/stream", "", "Connection", "upgrade", "Upgrade", "websocket"), http.StatusBadRequest, "invalid_handshake")
	// The same origin, also behind a trusted proxy.
	own := w.Subscribe(0, "", append(cookie, "Origin", w.URL)...)
	own.Next("hello")
	// Limits.
	w.Subscribe(world.AniID, "").Next("hello")
	conn, r := w.Dial(world.AniID, "")
	if conn != nil {
		t.Fatal("a third connection of one user was accepted")
	}
	w.Want(r, http.StatusTooManyRequests, "rate_limited")
	if r.Header.Get("Retry-After") == "" {
		t.Error("no Retry-After")
	}
	w.Subscribe(world.BudiID, "").Next("hello")
	_, r = w.Dial(world.CitraID, "")
	w.Want(r, http.StatusServiceUnavailable, "overloaded")
	own.Conn.Close() //nolint:errcheck // frees a connection
	awaitClients(t, w, 2)
	w.Subscribe(world.CitraID, "").Next("hello")
}

func awaitClients(t *testing.T, w *world.World, want int) {
	t.Helper()
	world.Await(t, fmt.Sprintf("%d connections", want), func() bool { return w.API.Hub().Connections() == want })
}

func TestStreamBehindProxy(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	cookie := []string{"Cookie", "hadir_session=" + w.TokenOf(world.AniID), "Origin", "https://school.test"}
	w.Subscribe(0, "", append(cookie, "X-Forwarded-Host", "school.test")...).Next("hello")
	_, r := w.Dial(0, "", append(cookie, "X-Forwarded-Host", "evil.test")...)
	w.Want(r, http.StatusForbidden, "cross_origin")
	_, r = w.Dial(0, "", cookie...)
	w.Want(r, http.StatusForbidden, "cross_origin")
}

func TestStreamTickets(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var log bytes.Buffer
	w := world.New(t, func(c *httpapi.Config) {
		c.Log = slog.New(slog.NewTextHandler(writerFunc(func(b []byte) (int, error) {
			mu.Lock()
			defer mu.Unlock()
			return log.Write(b)
		}), &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	newTicket := func(user int) string {
		r := w.Do(user, "POST", "/api/v1/stream-ticket", "")
		w.Want(r, http.StatusOK, "")
		if r.Doc["node_id"] != "n1" {
			t.Errorf("ticket: %s", r.Bytes)
		}
		name, _ := r.Doc["ticket"].(string)
		return name
	}
	w.Want(w.Do(0, "POST", "/api/v1/stream-ticket", ""), http.StatusUnauthorized, "unauthenticated")
	name := newTicket(world.AniID)
	s := w.Subscribe(0, "ticket="+name)
	at := s.Next("hello")["seq"].(float64)
	w.CheckInSeq(world.BudiID, 1)
	w.CheckInSeq(world.AniID, 2)
	if f := s.Next("event"); f["seq"] != at+2 {
		t.Errorf("got %s", f["text"])
	}
	// A ticket is valid once.
	_, r := w.Dial(0, "ticket="+name)
	w.Want(r, http.StatusUnauthorized, "unauthenticated")
	// It is valid for the stream only.
	other := newTicket(world.AniID)
	w.Want(w.Do(0, "GET", "/api/v1/attendances?ticket="+other, ""), http.StatusUnauthorized, "unauthenticated")
	// It expires.
	w.Clock.Advance(30 * time.Second)
	_, r = w.Dial(0, "ticket="+other)
	w.Want(r, http.StatusUnauthorized, "unauthenticated")
	// The number of tickets is limited. Expired ones do not count.
	for range 20 {
		newTicket(world.BudiID)
	}
	w.Want(w.Do(world.BudiID, "POST", "/api/v1/stream-ticket", ""), http.StatusTooManyRequests, "rate_limited")
	newTicket(world.AniID)
	w.Clock.Advance(30 * time.Second)
	newTicket(world.BudiID)
	// Tickets end with their session.
	last := newTicket(world.CitraID)
	w.Node.SetUp(t, attendance.DeactivateUser{UserID: world.CitraID})
	_, r = w.Dial(0, "ticket="+last)
	w.Want(r, http.StatusUnauthorized, "unauthenticated")
	mu.Lock()
	defer mu.Unlock()
	for _, secret := range []string{name, other, last, w.TokenOf(world.AniID)} {
		if strings.Contains(log.String(), secret) {
			t.Errorf("the log has %q", secret)
		}
	}
	if !strings.Contains(log.String(), "/api/v1/stream") {
		t.Error("the log has no entries about streams")
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

func TestStreamPermissionsEnd(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		user int
		act  func(w *world.World)
	}{
		"deactivated": {
			world.AniID, func(w *world.World) { w.Node.SetUp(w.T, attendance.DeactivateUser{UserID: world.AniID}) },
		},
		"signed out": {
			world.AniID, func(w *world.World) { w.Node.SetUp(w.T, attendance.BumpSignInEpoch{UserID: world.AniID}) },
		},
		"this session ended": {
			world.AniID, func(w *world.World) { w.Do(world.AniID, "DELETE", "/api/v1/session", "") },
		},
		"all signed out": {world.AdminID, func(w *world.World) { w.Node.SetUp(w.T, attendance.BumpSignInEpoch{}) }},
		"another password": {world.TeacherID, func(w *world.World) {
			w.Node.SetUp(w.T, attendance.SetPassword{UserID: world.TeacherID, PasswordHash: "$argon2id$x"})
		}},
		"another role": {world.TeacherID, func(w *world.World) {
			w.Node.SetUp(w.T, attendance.PutUser{UserID: world.TeacherID, Name: "Guru", Email: world.Emails[world.TeacherID], Role: attendance.Admin, Active: new(true)})
		}},
		"another secret": {world.AniID, func(w *world.World) {
			w.Node.SetUp(w.T, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{8}, 32), DropPrevious: true})
		}},
		"the last day": {world.AniID, func(w *world.World) {
			w.Node.SetUp(w.T, attendance.PutUser{UserID: world.AniID, LastDay: new(world.MustDay(w.T, world.Monday))})
			w.Clock.Advance(24 * time.Hour)
		}},
		"the session's end": {world.AniID, func(w *world.World) { w.Clock.Advance(31 * 24 * time.Hour) }},
	} {
		t.Run(name, func(t *testing.T) {
			w := world.New(t)
			s := w.Subscribe(tc.user, "")
			s.Next("hello")
			tc.act(w)
			if code := s.CloseCode(); code != 4003 {
				t.Errorf("closed with %d", code)
			}
		})
	}
}

func TestStreamGroupsChange(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	s := w.Subscribe(world.TeacherID, "")
	at := s.Next("hello")["seq"].(float64)
	w.CheckInSeq(world.CitraID, 1)
	w.Node.SetUp(t, attendance.PutGroup{GroupID: 1, Name: "X-1", Kind: attendance.Class, AddMembers: []uint64{world.CitraID}, RemoveMembers: []uint64{world.AniID}})
	w.CheckInSeq(world.AniID, 2)
	clock := w.CheckInSeq(world.CitraID, 3)
	scope := s.Next("scope", "event")
	if scope["t"] != "scope" || scope["seq"].(float64) > at+2 {
		t.Fatalf("got %s", scope["text"])
	}
	for {
		f := s.Next("event")
		if f["user_id"] == float64(world.AniID) {
			t.Fatalf("event of a former member: %s", f["text"])
		}
		if f["seq"] == clock {
			break
		}
	}
}

func TestClusterTopic(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	s := w.Subscribe(world.TeacherID, "topics=cluster")
	w.Subscribe(world.AniID, "").Next("hello")
	for {
		f := s.Next("cluster")
		if world.Field(f, "data", "term") != 3. || world.Field(f, "data", "leader_id") != "n2" {
			t.Fatalf("got %s", f["text"])
		}
		node, _ := world.Field(f, "data", "nodes").([]any)[0].(map[string]any)
		if node["id"] == "n1" && node["connections"] == 2. {
			break
		}
	}
	world.Await(t, "the published state", func() bool { return string(w.Watch.Published("connections")) == "2" })
	// A change is sent at once.
	w.Watch.PublishAs("connections", "n2", []byte("7"))
	w.Watch.PublishAs("connections", "n3", []byte("x"))
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Term, s.Leader = 4, "" } })
	w.Watch.Signal()
	for {
		f := s.Next("cluster")
		if world.Field(f, "data", "term") == 4. {
			if node, _ := world.Field(f, "data", "nodes").([]any)[1].(map[string]any); world.Field(f, "data", "leader_id") != nil || node["connections"] != 7. {
				t.Errorf("got %s", f["text"])
			}
			break
		}
	}
	// The frame equals GET /cluster.
	r := w.Get(world.TeacherID, "/api/v1/cluster")
	if r.At("term") != json.Number("4") || !strings.Contains(string(r.Bytes), `"connections":7`) {
		t.Errorf("view: %s", r.Bytes)
	}
}

func TestPresence(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Watch.PublishAs("people", "n2", live.EncodePeople(map[uint64]int{world.CitraID: 2, world.AniID: 1, 999: 1}))
	w.Watch.PublishAs("people", "n3", []byte{0})
	admin, teacher := w.Subscribe(world.AdminID, "topics=presence"), w.Subscribe(world.TeacherID, "topics=presence")
	ani := w.Subscribe(world.AniID, "")
	ani.Next("hello")
	w.Clock.Advance(2 * time.Second)
	want := func(s *world.Subscriber, people, connections float64, nodes string) {
		t.Helper()
		for {
			f := s.Next("presence")
			if fmt.Sprint(world.Field(f, "data", "nodes")) == nodes {
				if world.Field(f, "data", "people") != people || world.Field(f, "data", "connections") != connections {
					t.Errorf("got %s", f["text"])
				}
				return
			}
			w.Clock.Advance(2 * time.Second)
		}
	}
	want(admin, 5, 7, "[map[node_id:n1 user_ids:[1 2 3]] map[node_id:n2 user_ids:[3 5 999]]]")
	want(teacher, 2, 3, "[map[node_id:n1 user_ids:[2 3]] map[node_id:n2 user_ids:[3]]]")
	world.Await(t, "the published state", func() bool { return w.Watch.PublishedPeople() == "map[1:1 2:1 3:1]" })
	r := w.Get(world.AdminID, "/api/v1/presence?limit=2")
	w.Want(r, http.StatusOK, "")
	if got := r.At("next_cursor"); got != "2" {
		t.Errorf("page: %s", r.Bytes)
	}
	r = w.Get(world.AdminID, "/api/v1/presence?cursor=2")
	if got := fmt.Sprint(r.At("items")); got != "[map[connections:2 name:Ani nodes:[n1 n2] user_id:3] map[connections:2 name:Citra nodes:[n2] user_id:5]]" || r.At("next_cursor") != nil {
		t.Errorf("page: %s", r.Bytes)
	}
	r = w.Get(world.TeacherID, "/api/v1/presence")
	if strings.Contains(string(r.Bytes), "Citra") || !strings.Contains(string(r.Bytes), "Ani") {
		t.Errorf("page for the teacher: %s", r.Bytes)
	}
	w.Want(w.Get(world.AniID, "/api/v1/presence"), http.StatusForbidden, "forbidden")
	// A user disconnects.
	ani.Conn.Close() //nolint:errcheck // disconnects
	awaitClients(t, w, 2)
	w.Clock.Advance(2 * time.Second)
	want(teacher, 2, 2, "[map[node_id:n1 user_ids:[2]] map[node_id:n2 user_ids:[3]]]")
}

// An error of Publish does not affect the stream.
func TestStreamIgnoresPublishErrors(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Watch.Mu.Lock()
	w.Watch.Err = cluster.ErrPeerState
	w.Watch.Mu.Unlock()
	s := w.Subscribe(world.AdminID, "topics=presence")
	w.Clock.Advance(2 * time.Second)
	if f := s.Next("presence"); !strings.Contains(f["text"].(string), `"node_id":"n2"`) {
		t.Errorf("got %s", f["text"])
	}
}

func TestProgress(t *testing.T) {
	t.Parallel()
	exported := map[uint64][]string{}
	var mu sync.Mutex
	w := world.New(t, func(c *httpapi.Config) {
		c.Exported = func(seq uint64) []string {
			mu.Lock()
			defer mu.Unlock()
			return exported[seq]
		}
	})
	applied := func(n1, n2 uint64) {
		w.Node.Set(func(n *world.FakeNode) {
			n.EditStatus = func(s *cluster.Status) { s.Nodes[0].Seq, s.Nodes[1].Seq, s.Nodes[2].Seq = n1, n2, 0 }
		})
		w.Watch.Signal()
	}
	ani := w.Subscribe(world.AniID, "topics=attendance,progress")
	budi := w.Subscribe(world.BudiID, "topics=attendance,progress")
	ani.Next("hello")
	budi.Next("hello")
	applied(1<<40, 0)
	seq := w.CheckInSeq(world.AniID, 1)
	want := func(on float64, targets string) {
		t.Helper()
		f := ani.Next("progress")
		if world.Field(f, "data", "seq") != seq || world.Field(f, "data", "applied_on") != on || world.Field(f, "data", "of") != 3. || fmt.Sprint(world.Field(f, "data", "exported")) != targets {
			t.Fatalf("got %s", f["text"])
		}
	}
	want(1, "[]")
	applied(1<<40, 1<<40)
	want(2, "[]")
	mu.Lock()
	exported[uint64(seq)] = []string{"mysql"}
	mu.Unlock()
	want(2, "[mysql]")
	// After a minute the check-in is not followed any more. Other users never got its progress.
	w.Clock.Advance(time.Minute + time.Second)
	w.Watch.Signal()
	other := w.CheckInSeq(world.BudiID, 2)
	if f := budi.Next("progress"); world.Field(f, "data", "seq") != other {
		t.Fatalf("progress of another user: %s", f["text"])
	}
	applied(1<<40, 0)
	third := w.CheckInSeq(world.AniID, 3)
	if f := ani.Next("progress"); world.Field(f, "data", "seq") != third {
		t.Errorf("got %s", f["text"])
	}
}

// Without an export a check-in is followed until every node has applied it.
func TestProgressEnds(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			for i := range s.Nodes {
				s.Nodes[i].Seq = 1 << 40
			}
		}
	})
	ani := w.Subscribe(world.AniID, "topics=progress")
	ani.Next("hello")
	seq := w.CheckInSeq(world.AniID, 1)
	if f := ani.Next("progress"); world.Field(f, "data", "applied_on") != 3. || world.Field(f, "data", "seq") != seq {
		t.Fatalf("got %s", f["text"])
	}
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = nil }) // back to the default
	w.Watch.Signal()
	next := w.CheckInSeq(world.AniID, 2)
	if f := ani.Next("progress"); world.Field(f, "data", "seq") != next {
		t.Errorf("got %s", f["text"])
	}
}

// A phone's stream may move to this node after its check-in was decided.
func TestResumedStreamGetsTheProgressOfTheLastRecord(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			s.Nodes[0].Seq, s.Nodes[1].Seq = 1<<40, 1<<40
			s.Nodes[2].Seq = 0
		}
	})
	epoch := w.Subscribe(world.BudiID, "").Next("hello")["epoch"]
	seq := w.CheckInSeq(world.AniID, 1)
	w.CheckInSeq(world.BudiID, 2)

	ani := w.Subscribe(world.AniID, fmt.Sprintf("topics=attendance,progress&epoch=%s&after=%v", epoch, seq))
	ani.Next("hello")
	if f := ani.Next("progress"); world.Field(f, "data", "seq") != seq || world.Field(f, "data", "applied_on") != 2. {
		t.Errorf("got %s", f["text"])
	}
}

func TestStreamsEndWithTheNode(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	s := w.Subscribe(world.AniID, "")
	s.Next("hello")
	left := make(chan int, 1)
	go func() { left <- s.CloseCode() }()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	w.API.Close(ctx)
	if code := <-left; code != 4001 {
		t.Errorf("closed with %d", code)
	}
	_, r := w.Dial(world.AniID, "")
	w.Want(r, http.StatusServiceUnavailable, "closing")
	w.Want(w.Get(world.AniID, "/api/v1/session"), http.StatusOK, "")
}

func TestStreamMetrics(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	s := w.Subscribe(world.AdminID, "epoch=0102030000000000-1&after=1")
	s.Next("hello")
	w.Subscribe(world.AdminID, "epoch=0102030000000000-9&after=1").Next("hello")
	w.CheckInSeq(world.AniID, 1)
	s.Next("event")
	text := string(w.Get(world.AdminID, "/metrics").Bytes)
	for _, line := range []string{
		"hadir_stream_clients 2\n", `hadir_stream_resumes_total{result="ok"} 1`, `hadir_stream_resumes_total{result="epoch"} 1`,
		"hadir_stream_slow_closes_total 0\n", "hadir_stream_frames_total ", "hadir_stream_apply_to_frame_seconds_count ",
	} {
		if !strings.Contains(text, line) {
			t.Errorf("no %s in the metrics", strings.TrimSpace(line))
		}
	}
}
