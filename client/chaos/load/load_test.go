package load

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

func TestGapIncludesBothEndsOfTheLoad(t *testing.T) {
	at := time.Now()
	second := func(s float64) time.Time { return at.Add(time.Duration(s * float64(time.Second))) }
	l := &Load{began: at, ended: second(10), decided: []time.Time{second(1), second(2), second(5), second(9.5), second(30)}}
	for since, want := range map[float64]time.Duration{0: 4500 * time.Millisecond, 9.4: 500 * time.Millisecond} {
		if got := l.Gap(second(since)); got != want {
			t.Errorf("since %v: %s, want %s", since, got, want)
		}
	}
	l.decided = nil
	if got := l.Gap(at); got != 10*time.Second {
		t.Errorf("nothing decided: %s", got)
	}
}

// front is a fake load balancer. It returns 202 for the first request with a key, and a decision for the second.
type front struct {
	mu   sync.Mutex
	keys map[string][]string // methods of the requests, by key
}

func (f *front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	key := r.Header.Get("Idempotency-Key")
	if rest, ok := strings.CutPrefix(r.URL.Path, "/api/v1/checkins/"); ok {
		key = rest
	}
	f.keys[key] = append(f.keys[key], r.Method)
	out := map[string]any{"status": "queued", "key": key}
	status := http.StatusAccepted
	if n := len(f.keys[key]); n > 1 {
		out["status"] = "accepted"
		if status = http.StatusCreated; r.Method == http.MethodGet {
			status = http.StatusOK
		}
	}
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(out) //nolint:errcheck // the client fails then
}

// TestHalfOfRecordedCheckInsArePolled checks that the other half is sent again, and that each keeps
// its key.
func TestHalfOfRecordedCheckInsArePolled(t *testing.T) {
	f := &front{keys: map[string][]string{}}
	s := httptest.NewServer(f)
	t.Cleanup(s.Close)
	l := Start(Config{Rate: 200, URLs: []string{s.URL}, PollRecorded: true}, api.Client{HTTP: s.Client()}, AllPairs([]uint64{5, 6, 7}))
	if err := l.Progress(t.Context(), 6); err != nil {
		t.Fatal(err)
	}
	ops := l.Stop()
	for _, op := range ops {
		want := []string{"POST POST", "POST GET"}[op.N%2]
		if got := strings.Join(f.keys[op.Key], " "); got != want || op.Status != Accepted || op.Recorded.IsZero() || len(op.Unexpected) > 0 || len(op.Tries) != 2 {
			t.Errorf("op %d: %s, want %s: %+v", op.N, got, want, op)
		}
	}
	if c := l.Counts(); c.Sent != len(ops) || c.Decided != len(ops) || c.Recorded != len(ops) || c.Failed != 0 {
		t.Errorf("%d operations: %+v", len(ops), c)
	}
}

func TestInterpretResponses(t *testing.T) {
	for _, tc := range []struct {
		status     int
		body       string
		node       string
		polled     bool
		want       int
		unexpected bool
	}{
		{status: 201, body: `{"status":"accepted"}`, want: Accepted},
		{status: 409, body: `{"status":"duplicate"}`, want: Duplicate},
		{status: 202, body: `{"status":"review"}`, want: Review},
		{status: 202, body: `{"status":"queued"}`},
		{status: 422, body: `{"status":"rejected"}`, want: Rejected, unexpected: true},
		{status: 503}, {status: 429}, {status: 502},
		{status: 502, node: "n1", unexpected: true},
		{status: 500, unexpected: true}, {status: 400, unexpected: true}, {status: 404, unexpected: true},
		{status: 201, body: `not JSON`, unexpected: true},
		{status: 200, body: `{"status":"duplicate"}`, polled: true, want: Duplicate},
		{status: 200, body: `{"status":"queued"}`, polled: true},
		{status: 200, body: `{"status":"invalid"}`, polled: true, unexpected: true},
		{status: 404, polled: true}, {status: 500, polled: true, unexpected: true},
	} {
		header := http.Header{}
		if tc.node != "" {
			header.Set("X-Hadir-Node", tc.node)
		}
		var d api.Decision
		got, unexpected := interpret(&api.Response{Status: tc.status, Body: []byte(tc.body), Header: header}, tc.polled, &d)
		if got != tc.want || (unexpected != "") != tc.unexpected {
			t.Errorf("%+v: %d, %q", tc, got, unexpected)
		}
	}
}

func TestFreshPairsAreReserved(t *testing.T) {
	var people []uint64
	for i := range uint64(100) {
		people = append(people, 10+i)
	}
	p := NewPairs(people)
	reserved := map[string]bool{}
	for range 2 * maxReserved {
		user, kind := p.Fresh()
		reserved[fmt.Sprint(user, kind)] = true
	}
	seen := map[string]bool{}
	for range 100 {
		user, kind := p.Next()
		seen[fmt.Sprint(user, kind)] = true
	}
	for k := range seen {
		if reserved[k] {
			t.Errorf("%s was returned by Fresh and by Next", k)
		}
	}
	if len(reserved) != 2*maxReserved || len(seen) < 60 || len(seen) > 80 {
		t.Errorf("%d reserved, %d different pairs of 100", len(reserved), len(seen))
	}
}

func TestRecoveryIsTheNextDecision(t *testing.T) {
	fault := time.Now().Add(-time.Minute)
	at := func(ms int) time.Time { return fault.Add(time.Duration(ms) * time.Millisecond) }
	l := &Load{ops: []*Op{
		{Start: at(-5), End: at(3), Status: Accepted}, // was on its way
		{Start: at(20), End: at(300), Status: Accepted},
		{Start: at(80), End: at(250), Status: Duplicate},
		{Start: at(230), End: at(260), Status: Accepted}, // had not to wait
		{Start: at(400), End: at(900), Status: Accepted}, // after the recovery
	}}
	r := l.Recovery(fault, fault)
	if !r.Next.Equal(at(250)) || !slices.EqualFunc(r.Held, []time.Time{at(20), at(80)}, time.Time.Equal) || r.Open != 0 {
		t.Errorf("next decision %s, held %s, open %d", r.Next.Sub(fault), r.Held, r.Open)
	}
	if r := l.Recovery(fault, at(100)); !r.Next.Equal(at(260)) || len(r.Held) != 2 {
		t.Errorf("after a second fault: %+v", r)
	}
	l.ops = []*Op{{Start: at(20)}}
	if r := l.Recovery(fault, fault); !r.Next.IsZero() || len(r.Held) != 1 || r.Open != 1 {
		t.Errorf("without a decision: %+v", r)
	}
}
