package deploy_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
)

// TestComposeLosesNothing starts the whole project. While users check in, it kills each container
// in turn, then all nodes at once, and restarts the nodes one after the other. Then it stops and
// starts the project. Every node must have every check-in.
func TestComposeLosesNothing(t *testing.T) {
	s := newProject(t)
	s.install()
	start := time.Now()
	s.run("up", "-d", "--no-build")
	s.healthy(services...)
	t.Logf("up and healthy after %.1f s", time.Since(start).Seconds())

	admin := s.client()
	admin.signIn("admin@hadir.example", s.password)
	events := s.watchCheckIns(admin)
	users := newUserPool(t, admin, 1000)
	if status, body := admin.do("POST", checkIns, api.NewKey(), users.next()); status != http.StatusCreated {
		t.Fatalf("check-in through nginx: %d %s", status, body)
	}
	select {
	case frame := <-events:
		t.Logf("event through nginx: %.60s", frame)
	case <-time.After(time.Minute):
		t.Fatal("no event through nginx")
	}

	l := startLoad(t, admin, users)
	s.awaitProgress(l)
	for _, name := range services {
		id := s.containers(name)[0]
		from := time.Now()
		docker(t, "kill", id)
		if name != "nginx" { // without nginx there are no responses
			s.awaitProgress(l)
		}
		docker(t, "start", id)
		s.healthy(name)
		s.awaitProgress(l)
		t.Logf("%-7s killed and started: longest gap %4d ms", name, l.gap(from).Milliseconds())
	}
	ids := s.containers(nodes...)
	from := time.Now()
	docker(t, append([]string{"kill"}, ids...)...)
	docker(t, append([]string{"start"}, ids...)...)
	restart := time.Since(from)
	s.healthy(nodes...)
	s.awaitProgress(l)
	t.Logf("all nodes killed at once and started: longest gap %d ms, of which docker took %d ms", l.gap(from).Milliseconds(), restart.Milliseconds())
	// A restart of one node after the other, as for an upgrade, must cause no retry.
	retries := l.retryCount()
	from = time.Now()
	for _, name := range nodes {
		s.run("restart", name)
		s.run("exec", "-T", name, "hadir", "cluster", "status", "--wait", "2m")
	}
	s.awaitProgress(l)
	t.Logf("nodes restarted one after the other: longest gap %d ms", l.gap(from).Milliseconds())
	if n := l.retryCount() - retries; n != 0 {
		t.Errorf("%d retries while nodes were restarted one after the other: %v", n, l.retries)
	}
	sent := l.stop()
	responses := make(map[int]int)
	for _, p := range sent {
		responses[p.status]++
	}
	t.Logf("%d check-ins by status: %v; retries: %v", len(sent), responses, l.retries)

	before := s.checkDecisions(admin, sent)
	t.Log(strings.TrimSpace(lastLines(s.run("exec", "-T", "node-1", "hadir", "cluster", "verify"), 2)))
	s.awaitExport()

	from = time.Now()
	s.run("down", "-t", "20")
	down := time.Since(from)
	from = time.Now()
	s.run("up", "-d", "--no-build")
	s.healthy(services...)
	t.Logf("down in %.1f s, up again and healthy in %.1f s", down.Seconds(), time.Since(from).Seconds())
	if after := s.checkDecisions(admin, sent); !slices.Equal(before, after) { // the session must still be valid, too
		t.Errorf("%d records before and %d after down and up", len(before), len(after))
	}
	s.awaitExport()
	checkInByPhone(t, s)
	uploadByMachine(t, admin, s.iclock)
}

// awaitExport waits until the SQL database has all events and matches them.
func (s *composeProject) awaitExport() {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	if err := api.Await(ctx, func() error {
		out := s.try("exec", "-T", "node-2", "hadir", "export", "verify")
		if !strings.Contains(out, "equal; 0 parked") {
			return errors.New(out)
		}
		return nil
	}); err != nil {
		s.t.Error(err)
	}
}

func lastLines(text string, n int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}

// watchCheckIns returns accepted check-ins from an event stream through nginx.
func (s *composeProject) watchCheckIns(c *client) <-chan string {
	s.t.Helper()
	dialer := websocket.Dialer{TLSClientConfig: s.tls, HandshakeTimeout: 10 * time.Second}
	conn, resp, err := dialer.DialContext(s.t.Context(), strings.Replace(c.base, "https", "wss", 1)+"/api/v1/stream?topics=attendance",
		http.Header{"Authorization": {"Bearer " + c.token}})
	if err != nil {
		s.t.Fatalf("stream: %v", err)
	}
	resp.Body.Close()                    //nolint:errcheck // the handshake has none
	s.t.Cleanup(func() { conn.Close() }) //nolint:errcheck // the test has ended
	out := make(chan string, 1)
	go func() {
		for {
			_, b, err := conn.ReadMessage()
			if err != nil {
				return
			}
			if bytes.Contains(b, []byte(`"attendance.accepted"`)) {
				select {
				case out <- string(b):
				default:
				}
			}
		}
	}()
	return out
}

// checkDecisions checks that every node has accepted every check-in, with the same record and a
// different one for each check-in. It returns the ids of the records.
func (s *composeProject) checkDecisions(admin *client, sent []*sentCheckIn) (records []uint64) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 3*time.Minute)
	defer cancel()
	seen := make(map[uint64]string)
	for _, p := range sent {
		var first string
		for node := range nodes {
			at := s.nodeClient(admin, node+1)
			var state struct {
				Status     string
				Attendance struct{ ID uint64 }
			}
			if err := api.Await(ctx, func() error {
				status, b, err := at.try("GET", checkIns+"/"+p.key, "", nil)
				if err != nil || status != http.StatusOK {
					return fmt.Errorf("%s at %s: %d %s %w", p.key, nodes[node], status, b, err)
				}
				if err := json.Unmarshal(b, &state); err != nil {
					return err
				}
				if state.Status == "queued" {
					return fmt.Errorf("%s is still queued at %s", p.key, nodes[node])
				}
				return nil
			}); err != nil {
				s.t.Fatal(err)
			}
			decision := fmt.Sprint(state.Status, state.Attendance.ID)
			if first == "" {
				first = decision
			}
			if decision != first || state.Status != "accepted" {
				s.t.Errorf("%s is %s at %s and %s at %s", p.key, first, nodes[0], decision, nodes[node])
			}
			if id := state.Attendance.ID; node == 0 && state.Status == "accepted" {
				if other := seen[id]; other != "" {
					s.t.Errorf("%s and %s share record %d", p.key, other, id)
				}
				seen[id] = p.key
				records = append(records, id)
			}
		}
	}
	slices.Sort(records)
	return records
}

// userPool has check-ins that were not sent yet.
type userPool struct {
	mu    sync.Mutex
	users []uint64
	out   bool
}

func newUserPool(t *testing.T, admin *client, n int) *userPool {
	t.Helper()
	c := &userPool{}
	for i := range n {
		status, b := admin.do("POST", "/api/v1/users", api.NewKey(), map[string]string{
			"name": fmt.Sprintf("Student %d", i), "email": fmt.Sprintf("student%d@deploy.example", i), "role": "student",
		})
		var u struct{ ID uint64 }
		if err := json.Unmarshal(b, &u); status != http.StatusCreated || err != nil {
			t.Fatalf("student %d: %d %s", i, status, b)
		}
		c.users = append(c.users, u.ID)
	}
	return c
}

// next returns the next check-in, or nil when there is none left.
func (c *userPool) next() map[string]any {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.users) == 0 {
		return nil
	}
	kind := "in"
	if c.out {
		kind = "out"
	}
	body := map[string]any{"type": kind, "user_id": c.users[0], "location_error": "unavailable"}
	if c.out {
		c.users = c.users[1:]
	}
	c.out = !c.out
	return body
}

// sentCheckIn is a check-in with its first final response.
type sentCheckIn struct {
	key        string
	status     int
	nodeClient time.Time // of the response
}

// load sends check-ins. It retries each one under the same key until it is accepted or queued.
type load struct {
	mu      sync.Mutex
	sent    []*sentCheckIn
	retries map[string]int // number of retries by reason
	end     context.CancelFunc
	wg      sync.WaitGroup
}

const (
	senders      = 4
	sendInterval = 500 * time.Millisecond // of each sender
)

func startLoad(t *testing.T, admin *client, users *userPool) *load {
	ctx, cancel := context.WithCancel(t.Context())
	l := &load{retries: make(map[string]int), end: cancel}
	for range senders {
		l.wg.Go(func() {
			tick := time.NewTicker(sendInterval)
			defer tick.Stop()
			for ctx.Err() == nil {
				body := users.next()
				if body == nil {
					return
				}
				l.send(t, admin, body, tick.C)
				<-tick.C
			}
		})
	}
	t.Cleanup(func() { l.stop() })
	return l
}

// send sends one check-in until it is accepted or queued.
func (l *load) send(t *testing.T, admin *client, body map[string]any, tick <-chan time.Time) {
	p := &sentCheckIn{key: api.NewKey()}
	for t.Context().Err() == nil {
		status, b, err := admin.try("POST", checkIns, p.key, body)
		l.mu.Lock()
		if err == nil && (status == http.StatusCreated || status == http.StatusAccepted) {
			p.status, p.nodeClient = status, time.Now()
			l.sent = append(l.sent, p)
			l.mu.Unlock()
			return
		}
		reason := fmt.Sprint(status)
		if err != nil {
			reason = "no response"
		} else if status < 500 && status != http.StatusTooManyRequests {
			t.Errorf("check-in: %d %s", status, b)
		}
		l.retries[reason]++
		l.mu.Unlock()
		<-tick
	}
}

// stop waits for the responses to all check-ins and ends the load.
func (l *load) stop() []*sentCheckIn {
	l.end()
	l.wg.Wait()
	return l.sent
}

// retryCount returns the number of retries so far.
func (l *load) retryCount() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, times := range l.retries {
		n += times
	}
	return n
}

// awaitProgress waits until the load has received many more responses.
func (s *composeProject) awaitProgress(l *load) {
	s.t.Helper()
	const enough = 24
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	l.mu.Lock()
	from := len(l.sent)
	l.mu.Unlock()
	if err := api.Await(ctx, func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if n := len(l.sent) - from; n < enough {
			return fmt.Errorf("only %d more responses", n)
		}
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
}

// gap returns the longest time without a response since from.
func (l *load) gap(from time.Time) (longest time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := from
	for _, p := range l.sent {
		if p.nodeClient.After(from) {
			longest, last = max(longest, p.nodeClient.Sub(last)), p.nodeClient
		}
	}
	return longest
}
