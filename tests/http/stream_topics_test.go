package http_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/stream"
)

// subscriber is a client of the stream.
type subscriber struct {
	t    *testing.T
	conn *websocket.Conn
}

// dial connects to the stream. It returns the response if the connection is rejected.
func (w *world) dial(user int, query string, header ...string) (*websocket.Conn, reply) {
	w.t.Helper()
	h := make(http.Header)
	if user != 0 {
		h.Set("Authorization", "Bearer "+w.tokenOf(user))
	}
	for i := 0; i < len(header); i += 2 {
		h.Set(header[i], header[i+1])
	}
	conn, response, err := websocket.DefaultDialer.DialContext(w.t.Context(), "ws"+strings.TrimPrefix(w.url, "http")+"/api/v1/stream?"+query, h)
	if err != nil && !errors.Is(err, websocket.ErrBadHandshake) {
		w.t.Fatal(err)
	}
	if conn == nil {
		return nil, read(w.t, response, nil)
	}
	response.Body = io.NopCloser(strings.NewReader(""))
	return conn, read(w.t, response, nil)
}

// subscribe connects to the stream and fails the test if it is rejected.
func (w *world) subscribe(user int, query string, header ...string) *subscriber {
	w.t.Helper()
	conn, r := w.dial(user, query, header...)
	if conn == nil {
		w.t.Fatalf("stream of %d: %d %s", user, r.StatusCode, r.body)
	}
	t, ok := w.t.(*testing.T)
	if !ok {
		w.t.Fatal("subscribe needs a *testing.T")
	}
	if err := conn.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		w.t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() }) //nolint:errcheck // it may be closed
	return &subscriber{t, conn}
}

type frame = map[string]any

// next returns the next frame whose t is one of these. It skips others.
func (s *subscriber) next(ts ...string) frame {
	s.t.Helper()
	for {
		_, text, err := s.conn.ReadMessage()
		if err != nil {
			s.t.Fatalf("waiting for %v: %v", ts, err)
		}
		var f frame
		if err := json.Unmarshal(text, &f); err != nil {
			s.t.Fatalf("%s: %v", text, err)
		}
		for _, t := range ts {
			if f["t"] == t {
				f["text"] = string(text)
				return f
			}
		}
	}
}

// closeCode reads to the end and returns the close code.
func (s *subscriber) closeCode() int {
	s.t.Helper()
	for {
		if _, _, err := s.conn.ReadMessage(); err != nil {
			var c *websocket.CloseError
			if !errors.As(err, &c) {
				s.t.Fatalf("no close frame: %v", err)
			}
			return c.Code
		}
	}
}

func field(f frame, path ...string) any {
	var v any = f
	for _, name := range path {
		m, _ := v.(map[string]any)
		v = m[name]
	}
	return v
}

// checkInSeq checks a user in and returns the seq.
func (w *world) checkInSeq(user int, n int) float64 {
	w.t.Helper()
	r := w.checkIn(user, fmt.Sprintf("01930000-0000-7000-8000-0000000%05d", n), checkInBody)
	if r.StatusCode != http.StatusCreated && r.StatusCode != http.StatusConflict {
		w.t.Fatalf("check-in of %d: %d %s", user, r.StatusCode, r.body)
	}
	seq, err := r.doc["seq"].(json.Number).Float64()
	if err != nil {
		w.t.Fatal(err)
	}
	return seq
}

func TestStreamByRole(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	admin, teacher, ani, citra := w.subscribe(adminID, ""), w.subscribe(teacherID, ""), w.subscribe(aniID, ""), w.subscribe(citraID, "")
	hello := admin.next("hello")
	if hello["node"] != "n1" || hello["resume"] != "ok" || hello["epoch"] != "0102030000000000-1" {
		t.Fatalf("hello: %s", hello["text"])
	}
	at := hello["seq"].(float64)
	for _, s := range []*subscriber{teacher, ani, citra} {
		s.next("hello") // events from here on are sent
	}
	for i, user := range []int{aniID, budiID, citraID, teacherID} {
		if seq := w.checkInSeq(user, i); seq != at+float64(i)+1 {
			t.Fatalf("seq %v", seq)
		}
	}
	w.node.setUp(t, attendance.PutUser{Name: "Dewi", Email: "dewi@sekolah.test", Role: attendance.Student, Active: new(true), PasswordHash: "$argon2id$secret"})
	// Administrators get all events, without a gap.
	for i := range 5 {
		if f := admin.next("event", "mark"); f["seq"] != at+float64(i)+1 || f["t"] != "event" {
			t.Fatalf("event %d: %s", i, f["text"])
		} else if strings.Contains(f["text"].(string), "argon2") {
			t.Errorf("the event has a secret: %s", f["text"])
		}
	}
	// Other roles get the events in their scope, and a mark.
	for name, tc := range map[string]struct {
		s    *subscriber
		want []float64
	}{
		"teacher": {teacher, []float64{1, 2, 4}}, "ani": {ani, []float64{1}}, "citra": {citra, []float64{3}},
	} {
		for _, want := range tc.want {
			if f := tc.s.next("event"); f["seq"] != at+want {
				t.Fatalf("%s: got %s, want event %v", name, f["text"], at+want)
			}
		}
		for {
			f := tc.s.next("event", "mark")
			if f["t"] == "event" {
				t.Fatalf("%s: %s is not in their scope", name, f["text"])
			}
			if f["seq"] == at+5 {
				break
			}
		}
	}
	// An event equals the item of /logs, with one more field.
	r := w.get(adminID, fmt.Sprintf("/api/v1/logs?after=%.0f&limit=1", at))
	var page struct{ Items []json.RawMessage }
	if err := json.Unmarshal(r.body, &page); err != nil || len(page.Items) != 1 {
		t.Fatalf("logs: %s", r.body)
	}
	again := w.subscribe(adminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", at))
	if got, want := again.next("event")["text"], `{"t":"event",`+string(page.Items[0][1:]); got != want {
		t.Errorf("frame %s\nwant  %s", got, want)
	}
}

func TestStreamTotalsOfAPupilCountNoOneElse(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.checkInSeq(budiID, 1)
	w.checkInSeq(citraID, 2)

	teacher := w.subscribe(teacherID, "")
	ani, budi := w.subscribe(aniID, ""), w.subscribe(budiID, "topics=totals")
	wantParts(t, fmt.Sprint(teacher.next("totals")["text"]), `"people":{"arrived":2,"left":0,"present":2}`)
	wantParts(t, fmt.Sprint(budi.next("totals")["text"]), `"people":{"arrived":1,"left":0,"present":1}`)
	wantParts(t, fmt.Sprint(ani.next("totals")["text"]), `"people":{"arrived":0,"left":0,"present":0}`)

	w.checkInSeq(aniID, 3)
	wantParts(t, fmt.Sprint(teacher.next("totals")["text"]), `"people":{"arrived":3,"left":0,"present":3}`)
	wantParts(t, fmt.Sprint(ani.next("totals")["text"]), `"people":{"arrived":1,"left":0,"present":1}`)
}

func TestStreamResume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i, user := range []int{aniID, budiID, citraID} {
		w.checkInSeq(user, i)
	}
	last := w.checkInSeq(teacherID, 9)
	// The stream reads events after their commit.
	w.subscribe(adminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last-1)).next("event")
	for name, tc := range map[string]struct {
		query string
		want  frame
		first float64
	}{
		"from here":        {fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last-2), frame{"resume": "ok", "seq": last - 2}, last - 1},
		"another epoch":    {"epoch=0102030000000000-2&after=1", frame{"resume": "reset", "reason": "epoch", "seq": last}, 0},
		"no such position": {fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last+1000), frame{"resume": "reset", "reason": "future", "seq": last}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := *w
			w.t = t
			s := w.subscribe(adminID, tc.query)
			hello := s.next("hello")
			for k, v := range tc.want {
				if hello[k] != v {
					t.Fatalf("got %s, want %v", hello["text"], tc.want)
				}
			}
			if tc.first > 0 {
				if f := s.next("event"); f["seq"] != tc.first {
					t.Errorf("got %s, want event %v", f["text"], tc.first)
				}
			}
		})
	}
	// A node that may be behind does not reset a position that it does not have yet.
	w.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) { s.Fresh.AsOf = time.Time{} }
	})
	s := w.subscribe(adminID, fmt.Sprintf("epoch=0102030000000000-1&after=%.0f", last+1000))
	if code := s.closeCode(); code != 4010 {
		t.Errorf("closed with %d", code)
	}
}

func TestStreamRejectsConnections(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.StreamLimits = stream.Limits{PerPerson: 2, PerNode: 3} })
	cookie := []string{"Cookie", "hadir_session=" + w.tokenOf(aniID)}
	host := strings.TrimPrefix(w.url, "http://")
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
		"a ticket counts":       {adminID, "ticket=x", nil, 401, "unauthenticated"},
		"another origin":        {0, "", append(cookie, "Origin", "https://evil.test"), 403, "cross_origin"},
		"another port":          {0, "", append(cookie, "Origin", "http://"+host+"0"), 403, "cross_origin"},
		"no origin at all":      {0, "", append(cookie, "Origin", "null"), 403, "cross_origin"},
		"a bearer's too":        {aniID, "", []string{"Origin", "https://evil.test"}, 403, "cross_origin"},
		"through no proxy":      {0, "", append(cookie, "Origin", "https://school.test", "X-Forwarded-Host", "school.test"), 403, "cross_origin"},
		"a topic for staff":     {aniID, "topics=attendance,presence", nil, 403, "forbidden"},
		"a topic for admins":    {teacherID, "topics=queue", nil, 403, "forbidden"},
		"another":               {aniID, "topics=cluster", nil, 403, "forbidden"},
		"a topic that is none":  {aniID, "topics=all", nil, 400, "invalid_query"},
		"a parameter":           {aniID, "since=1", nil, 400, "invalid_query"},
		"a position without":    {aniID, "after=3", nil, 400, "invalid_query"},
		"an epoch without":      {aniID, "epoch=0102030000000000-1", nil, 400, "invalid_query"},
		"a position before all": {aniID, "epoch=0102030000000000-1&after=-1", nil, 400, "invalid_query"},
		"no position":           {aniID, "epoch=0102030000000000-1&after=", nil, 400, "invalid_query"},
		"a position of nothing": {adminID, "topics=cluster&epoch=0102030000000000-1&after=1", nil, 400, "invalid_query"},
		"an old version":        {aniID, "", []string{"Sec-Fetch-Mode", "websocket"}, 0, ""}, // accepted
	} {
		t.Run(name, func(t *testing.T) {
			w := *w
			w.t = t
			conn, r := w.dial(tc.user, tc.query, tc.header...)
			if conn != nil {
				conn.Close() //nolint:errcheck // only the status matters
			}
			if tc.status == 0 {
				if conn == nil {
					t.Fatalf("%d %s", r.StatusCode, r.body)
				}
				return
			}
			w.want(r, tc.status, tc.code)
		})
	}
	awaitClients(t, w, 0)
	// Without a WebSocket, or with an incomplete handshake.
	r := w.get(aniID, "/api/v1/stream")
	w.want(r, http.StatusUpgradeRequired, "upgrade_required")
	if r.Header.Get("Upgrade") != "websocket" {
		t.Error("no Upgrade header")
	}
	w.want(w.do(aniID, "GET", "/api/v1/stream", "", "Connection", "upgrade", "Upgrade", "websocket"), http.StatusBadRequest, "invalid_handshake")
	// The same origin, also behind a trusted proxy.
	own := w.subscribe(0, "", append(cookie, "Origin", w.url)...)
	own.next("hello")
	// Limits.
	w.subscribe(aniID, "").next("hello")
	conn, r := w.dial(aniID, "")
	if conn != nil {
		t.Fatal("a third connection of one user was accepted")
	}
	w.want(r, http.StatusTooManyRequests, "rate_limited")
	if r.Header.Get("Retry-After") == "" {
		t.Error("no Retry-After")
	}
	w.subscribe(budiID, "").next("hello")
	_, r = w.dial(citraID, "")
	w.want(r, http.StatusServiceUnavailable, "overloaded")
	own.conn.Close() //nolint:errcheck // frees a connection
	awaitClients(t, w, 2)
	w.subscribe(citraID, "").next("hello")
}

func awaitClients(t *testing.T, w *world, want int) {
	t.Helper()
	await(t, fmt.Sprintf("%d connections", want), func() bool { return w.api.Hub().Connections() == want })
}

// await waits for a condition.
func await(t *testing.T, what string, ok func() bool) {
	t.Helper()
	ticker := time.NewTicker(2 * time.Millisecond)
	defer ticker.Stop()
	for deadline := time.Now().Add(20 * time.Second); !ok(); <-ticker.C {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func TestStreamBehindProxy(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	cookie := []string{"Cookie", "hadir_session=" + w.tokenOf(aniID), "Origin", "https://school.test"}
	w.subscribe(0, "", append(cookie, "X-Forwarded-Host", "school.test")...).next("hello")
	_, r := w.dial(0, "", append(cookie, "X-Forwarded-Host", "evil.test")...)
	w.want(r, http.StatusForbidden, "cross_origin")
	_, r = w.dial(0, "", cookie...)
	w.want(r, http.StatusForbidden, "cross_origin")
}

func TestStreamTickets(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var log bytes.Buffer
	w := newWorld(t, func(c *httpapi.Config) {
		c.Log = slog.New(slog.NewTextHandler(writerFunc(func(b []byte) (int, error) {
			mu.Lock()
			defer mu.Unlock()
			return log.Write(b)
		}), &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	newTicket := func(user int) string {
		r := w.do(user, "POST", "/api/v1/stream-ticket", "")
		w.want(r, http.StatusOK, "")
		if r.doc["node_id"] != "n1" {
			t.Errorf("ticket: %s", r.body)
		}
		name, _ := r.doc["ticket"].(string)
		return name
	}
	w.want(w.do(0, "POST", "/api/v1/stream-ticket", ""), http.StatusUnauthorized, "unauthenticated")
	name := newTicket(aniID)
	s := w.subscribe(0, "ticket="+name)
	at := s.next("hello")["seq"].(float64)
	w.checkInSeq(budiID, 1)
	w.checkInSeq(aniID, 2)
	if f := s.next("event"); f["seq"] != at+2 {
		t.Errorf("got %s", f["text"])
	}
	// A ticket is valid once.
	_, r := w.dial(0, "ticket="+name)
	w.want(r, http.StatusUnauthorized, "unauthenticated")
	// It is valid for the stream only.
	other := newTicket(aniID)
	w.want(w.do(0, "GET", "/api/v1/attendances?ticket="+other, ""), http.StatusUnauthorized, "unauthenticated")
	// It expires.
	w.clock.Advance(30 * time.Second)
	_, r = w.dial(0, "ticket="+other)
	w.want(r, http.StatusUnauthorized, "unauthenticated")
	// The number of tickets is limited. Expired ones do not count.
	for range 20 {
		newTicket(budiID)
	}
	w.want(w.do(budiID, "POST", "/api/v1/stream-ticket", ""), http.StatusTooManyRequests, "rate_limited")
	newTicket(aniID)
	w.clock.Advance(30 * time.Second)
	newTicket(budiID)
	// Tickets end with their session.
	last := newTicket(citraID)
	w.node.setUp(t, attendance.DeactivateUser{UserID: citraID})
	_, r = w.dial(0, "ticket="+last)
	w.want(r, http.StatusUnauthorized, "unauthenticated")
	mu.Lock()
	defer mu.Unlock()
	for _, secret := range []string{name, other, last, w.tokenOf(aniID)} {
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
		act  func(w *world)
	}{
		"deactivated":        {aniID, func(w *world) { w.node.setUp(w.t, attendance.DeactivateUser{UserID: aniID}) }},
		"signed out":         {aniID, func(w *world) { w.node.setUp(w.t, attendance.BumpSignInEpoch{UserID: aniID}) }},
		"this session ended": {aniID, func(w *world) { w.do(aniID, "DELETE", "/api/v1/session", "") }},
		"all signed out":     {adminID, func(w *world) { w.node.setUp(w.t, attendance.BumpSignInEpoch{}) }},
		"another password": {teacherID, func(w *world) {
			w.node.setUp(w.t, attendance.SetPassword{UserID: teacherID, PasswordHash: "$argon2id$x"})
		}},
		"another role": {teacherID, func(w *world) {
			w.node.setUp(w.t, attendance.PutUser{UserID: teacherID, Name: "Guru", Email: emails[teacherID], Role: attendance.Admin, Active: new(true)})
		}},
		"another secret": {aniID, func(w *world) {
			w.node.setUp(w.t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{8}, 32), DropPrevious: true})
		}},
		"the last day": {aniID, func(w *world) {
			w.node.setUp(w.t, attendance.PutUser{UserID: aniID, LastDay: new(mustDay(w.t, monday))})
			w.clock.Advance(24 * time.Hour)
		}},
		"the session's end": {aniID, func(w *world) { w.clock.Advance(31 * 24 * time.Hour) }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			s := w.subscribe(tc.user, "")
			s.next("hello")
			tc.act(w)
			if code := s.closeCode(); code != 4003 {
				t.Errorf("closed with %d", code)
			}
		})
	}
}

func TestStreamGroupsChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.subscribe(teacherID, "")
	at := s.next("hello")["seq"].(float64)
	w.checkInSeq(citraID, 1)
	w.node.setUp(t, attendance.PutGroup{GroupID: 1, Name: "X-1", Kind: attendance.Class, AddMembers: []uint64{citraID}, RemoveMembers: []uint64{aniID}})
	w.checkInSeq(aniID, 2)
	clock := w.checkInSeq(citraID, 3)
	scope := s.next("scope", "event")
	if scope["t"] != "scope" || scope["seq"].(float64) > at+2 {
		t.Fatalf("got %s", scope["text"])
	}
	for {
		f := s.next("event")
		if f["user_id"] == float64(aniID) {
			t.Fatalf("event of a former member: %s", f["text"])
		}
		if f["seq"] == clock {
			break
		}
	}
}

func TestClusterTopic(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.subscribe(teacherID, "topics=cluster")
	w.subscribe(aniID, "").next("hello")
	for {
		f := s.next("cluster")
		if field(f, "data", "term") != 3. || field(f, "data", "leader_id") != "n2" {
			t.Fatalf("got %s", f["text"])
		}
		node, _ := field(f, "data", "nodes").([]any)[0].(map[string]any)
		if node["id"] == "n1" && node["connections"] == 2. {
			break
		}
	}
	await(t, "the published state", func() bool { return string(w.watch.published("connections")) == "2" })
	// A change is sent at once.
	w.watch.publishAs("connections", "n2", []byte("7"))
	w.watch.publishAs("connections", "n3", []byte("x"))
	w.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Term, s.Leader = 4, "" } })
	w.watch.signal()
	for {
		f := s.next("cluster")
		if field(f, "data", "term") == 4. {
			if node, _ := field(f, "data", "nodes").([]any)[1].(map[string]any); field(f, "data", "leader_id") != nil || node["connections"] != 7. {
				t.Errorf("got %s", f["text"])
			}
			break
		}
	}
	// The frame equals GET /cluster.
	r := w.get(teacherID, "/api/v1/cluster")
	if r.at("term") != json.Number("4") || !strings.Contains(string(r.body), `"connections":7`) {
		t.Errorf("view: %s", r.body)
	}
}

func TestPresence(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.watch.publishAs("people", "n2", live.EncodePeople(map[uint64]int{citraID: 2, aniID: 1, 999: 1}))
	w.watch.publishAs("people", "n3", []byte{0})
	admin, teacher := w.subscribe(adminID, "topics=presence"), w.subscribe(teacherID, "topics=presence")
	ani := w.subscribe(aniID, "")
	ani.next("hello")
	w.clock.Advance(2 * time.Second)
	want := func(s *subscriber, people, connections float64, nodes string) {
		t.Helper()
		for {
			f := s.next("presence")
			if fmt.Sprint(field(f, "data", "nodes")) == nodes {
				if field(f, "data", "people") != people || field(f, "data", "connections") != connections {
					t.Errorf("got %s", f["text"])
				}
				return
			}
			w.clock.Advance(2 * time.Second)
		}
	}
	want(admin, 5, 7, "[map[node_id:n1 user_ids:[1 2 3]] map[node_id:n2 user_ids:[3 5 999]]]")
	want(teacher, 2, 3, "[map[node_id:n1 user_ids:[2 3]] map[node_id:n2 user_ids:[3]]]")
	await(t, "the published state", func() bool { return w.watch.publishedPeople() == "map[1:1 2:1 3:1]" })
	r := w.get(adminID, "/api/v1/presence?limit=2")
	w.want(r, http.StatusOK, "")
	if got := r.at("next_cursor"); got != "2" {
		t.Errorf("page: %s", r.body)
	}
	r = w.get(adminID, "/api/v1/presence?cursor=2")
	if got := fmt.Sprint(r.at("items")); got != "[map[connections:2 name:Ani nodes:[n1 n2] user_id:3] map[connections:2 name:Citra nodes:[n2] user_id:5]]" || r.at("next_cursor") != nil {
		t.Errorf("page: %s", r.body)
	}
	r = w.get(teacherID, "/api/v1/presence")
	if strings.Contains(string(r.body), "Citra") || !strings.Contains(string(r.body), "Ani") {
		t.Errorf("page for the teacher: %s", r.body)
	}
	w.want(w.get(aniID, "/api/v1/presence"), http.StatusForbidden, "forbidden")
	// A user disconnects.
	ani.conn.Close() //nolint:errcheck // disconnects
	awaitClients(t, w, 2)
	w.clock.Advance(2 * time.Second)
	want(teacher, 2, 2, "[map[node_id:n1 user_ids:[2]] map[node_id:n2 user_ids:[3]]]")
}

// An error of Publish does not affect the stream.
func TestStreamIgnoresPublishErrors(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.watch.mu.Lock()
	w.watch.err = cluster.ErrPeerState
	w.watch.mu.Unlock()
	s := w.subscribe(adminID, "topics=presence")
	w.clock.Advance(2 * time.Second)
	if f := s.next("presence"); !strings.Contains(f["text"].(string), `"node_id":"n2"`) {
		t.Errorf("got %s", f["text"])
	}
}

func TestProgress(t *testing.T) {
	t.Parallel()
	exported := map[uint64][]string{}
	var mu sync.Mutex
	w := newWorld(t, func(c *httpapi.Config) {
		c.Exported = func(seq uint64) []string {
			mu.Lock()
			defer mu.Unlock()
			return exported[seq]
		}
	})
	applied := func(n1, n2 uint64) {
		w.node.set(func(n *fakeNode) {
			n.status = func(s *cluster.Status) { s.Nodes[0].Seq, s.Nodes[1].Seq, s.Nodes[2].Seq = n1, n2, 0 }
		})
		w.watch.signal()
	}
	ani, budi := w.subscribe(aniID, "topics=attendance,progress"), w.subscribe(budiID, "topics=attendance,progress")
	ani.next("hello")
	budi.next("hello")
	applied(1<<40, 0)
	seq := w.checkInSeq(aniID, 1)
	want := func(on float64, targets string) {
		t.Helper()
		f := ani.next("progress")
		if field(f, "data", "seq") != seq || field(f, "data", "applied_on") != on || field(f, "data", "of") != 3. || fmt.Sprint(field(f, "data", "exported")) != targets {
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
	w.clock.Advance(time.Minute + time.Second)
	w.watch.signal()
	other := w.checkInSeq(budiID, 2)
	if f := budi.next("progress"); field(f, "data", "seq") != other {
		t.Fatalf("progress of another user: %s", f["text"])
	}
	applied(1<<40, 0)
	third := w.checkInSeq(aniID, 3)
	if f := ani.next("progress"); field(f, "data", "seq") != third {
		t.Errorf("got %s", f["text"])
	}
}

// Without an export a check-in is followed until every node has applied it.
func TestProgressEnds(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) {
			for i := range s.Nodes {
				s.Nodes[i].Seq = 1 << 40
			}
		}
	})
	ani := w.subscribe(aniID, "topics=progress")
	ani.next("hello")
	seq := w.checkInSeq(aniID, 1)
	if f := ani.next("progress"); field(f, "data", "applied_on") != 3. || field(f, "data", "seq") != seq {
		t.Fatalf("got %s", f["text"])
	}
	w.node.set(func(n *fakeNode) { n.status = nil }) // back to the default
	w.watch.signal()
	next := w.checkInSeq(aniID, 2)
	if f := ani.next("progress"); field(f, "data", "seq") != next {
		t.Errorf("got %s", f["text"])
	}
}

// A phone's stream may move to this node after its check-in was decided.
func TestResumedStreamGetsTheProgressOfTheLastRecord(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) {
			s.Nodes[0].Seq, s.Nodes[1].Seq = 1<<40, 1<<40
			s.Nodes[2].Seq = 0
		}
	})
	epoch := w.subscribe(budiID, "").next("hello")["epoch"]
	seq := w.checkInSeq(aniID, 1)
	w.checkInSeq(budiID, 2)

	ani := w.subscribe(aniID, fmt.Sprintf("topics=attendance,progress&epoch=%s&after=%v", epoch, seq))
	ani.next("hello")
	if f := ani.next("progress"); field(f, "data", "seq") != seq || field(f, "data", "applied_on") != 2. {
		t.Errorf("got %s", f["text"])
	}
}

func TestStreamsEndWithTheNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.subscribe(aniID, "")
	s.next("hello")
	left := make(chan int, 1)
	go func() { left <- s.closeCode() }()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	w.api.Close(ctx)
	if code := <-left; code != 4001 {
		t.Errorf("closed with %d", code)
	}
	_, r := w.dial(aniID, "")
	w.want(r, http.StatusServiceUnavailable, "closing")
	w.want(w.get(aniID, "/api/v1/session"), http.StatusOK, "")
}

func TestStreamMetrics(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.subscribe(adminID, "epoch=0102030000000000-1&after=1")
	s.next("hello")
	w.subscribe(adminID, "epoch=0102030000000000-9&after=1").next("hello")
	w.checkInSeq(aniID, 1)
	s.next("event")
	text := string(w.get(adminID, "/metrics").body)
	for _, line := range []string{
		"hadir_stream_clients 2\n", `hadir_stream_resumes_total{result="ok"} 1`, `hadir_stream_resumes_total{result="epoch"} 1`,
		"hadir_stream_slow_closes_total 0\n", "hadir_stream_frames_total ", "hadir_stream_apply_to_frame_seconds_count ",
	} {
		if !strings.Contains(text, line) {
			t.Errorf("no %s in the metrics", strings.TrimSpace(line))
		}
	}
}
