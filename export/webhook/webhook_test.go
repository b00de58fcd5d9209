package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// history is the state that all nodes of a cluster share, with a real state machine.
type history struct {
	t       *testing.T
	machine *fsm.Machine

	mu      sync.Mutex
	applied uint64
	leader  string
	term    uint64
	nodes   map[string]*member
}

// member is a node of the cluster.
type member struct {
	*history
	name         string
	answers      map[string]cluster.Answerer
	hooks        *Hooks
	proposeError error // of every proposal
	stop         func()
}

func newHistory(t *testing.T) *history {
	t.Helper()
	state, err := store.OpenState(filepath.Join(scratch.Dir(t), "state.db"), store.Options{NoSync: true, MmapSize: 1 << 24})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := state.Close(); err != nil {
			t.Error(err)
		}
	})
	h := &history{t: t, term: 1, nodes: make(map[string]*member)}
	h.machine = fsm.New(state, fsm.Options{Halt: func(reason error) { t.Errorf("the state machine halted: %v", reason) }})
	h.note("first", "of all")
	return h
}

func (h *history) apply(c attendance.Command) (attendance.Outcome, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1, 2, 3}, ProposedAt: attendance.MillisOf(time.Now()), Commands: []attendance.Command{c},
	})
	if err != nil {
		return attendance.Outcome{}, err
	}
	out, err := h.machine.Apply([]fsm.Entry{{Index: h.applied + 1, Term: 1, Data: data}})
	if err != nil {
		return attendance.Outcome{}, err
	}
	h.applied++
	return out[0][0], nil
}

// note adds an event.
func (h *history) note(action, subject string) {
	h.t.Helper()
	o, err := h.apply(attendance.Command{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "a", Body: attendance.Audit{Action: action, Subject: subject},
	})
	if err != nil || o.Status != attendance.DoneStatus {
		h.t.Fatalf("%+v %v", o, err)
	}
}

func (h *history) lead(name string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.leader = name
}

// restore replaces the history by one with another epoch.
func (h *history) restore(other *history) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.machine, h.applied = other.machine, other.applied
}

func (h *history) state() *store.State {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.machine.State()
}

func (h *history) watermark(hook string) (seq uint64) {
	err := h.state().View(func(tx *store.ReadTx) error {
		seq = tx.Watermarks()[WatermarkPrefix+hook]
		return nil
	})
	if err != nil {
		h.t.Error(err)
	}
	return seq
}

func (m *member) Name() string { return m.name }

func (m *member) Status() cluster.Status {
	m.mu.Lock()
	defer m.mu.Unlock()
	return cluster.Status{Node: m.name, Leader: m.leader}
}

func (m *member) IsLeader() (uint64, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.term, m.leader == m.name
}

func (m *member) Read(_ context.Context, _ cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	return cluster.Freshness{}, m.state().View(f)
}

func (m *member) Propose(_ context.Context, req cluster.Request) (cluster.Result, error) {
	if _, ok := m.IsLeader(); !ok {
		return cluster.Result{}, cluster.ErrNoLeader
	}
	m.mu.Lock()
	proposeError := m.proposeError
	m.mu.Unlock()
	if proposeError != nil {
		return cluster.Result{}, proposeError
	}
	o, err := m.apply(req.Command)
	return cluster.Result{Outcome: o}, err
}

func (m *member) Ask(ctx context.Context, name, question string, body []byte) ([]byte, error) {
	m.mu.Lock()
	other := m.nodes[name]
	m.mu.Unlock()
	if other == nil {
		return nil, cluster.ErrUnknownServer
	}
	return other.answers[question](ctx, body)
}

func (m *member) Answer(question string, f cluster.Answerer) { m.answers[question] = f }

// join adds a node that runs.
func (h *history) join(name, hooks string) *member {
	h.t.Helper()
	m := h.add(name, hooks, clock.System{})
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { m.hooks.Run(ctx) })
	m.stop = sync.OnceFunc(func() {
		cancel()
		wg.Wait()
	})
	h.t.Cleanup(m.stop)
	return m
}

// add adds a node that does not run.
func (h *history) add(name, hooks string, at clock.Clock) *member {
	h.t.Helper()
	parsed, err := Parse(hooks)
	if err != nil {
		h.t.Fatal(err)
	}
	m := &member{history: h, name: name, answers: make(map[string]cluster.Answerer)}
	m.hooks = New(Config{
		Cluster: m, Clock: at, Log: slog.New(slog.DiscardHandler), Hooks: parsed, Pace: 50, Timeout: 2 * time.Second,
	})
	h.mu.Lock()
	h.nodes[name] = m
	h.mu.Unlock()
	return m
}

func (m *member) status() Status {
	m.t.Helper()
	all, err := m.hooks.Status(m.t.Context())
	if err != nil || len(all) == 0 {
		m.t.Fatal(all, err)
	}
	return all[0]
}

func (m *member) ready() {
	m.t.Helper()
	redistest.Await(m.t, m.name+" delivers", func() bool {
		s := m.status()
		return s.State == Delivering && s.Node == m.name && m.watermark("h") > 0
	})
}

const secret = "0123456789abcdef-secret"

// endpoint records the events that it confirms.
type endpoint struct {
	t *testing.T
	*httptest.Server

	mu     sync.Mutex
	got    []string // subjects of notes
	epoch  int
	answer func(subject string) int
}

func newEndpoint(t *testing.T) *endpoint {
	e := &endpoint{t: t, epoch: 1, answer: func(string) int { return http.StatusNoContent }}
	e.Server = httptest.NewServer(e)
	t.Cleanup(e.Close)
	return e
}

func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		e.t.Error(err)
	}
	at := r.Header.Get("X-Hadir-Timestamp")
	id := r.Header.Get("X-Hadir-Id")
	got := [...]string{r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"), r.Header.Get("Webhook-Signature")}
	if want := [...]string{id, at, SignStandard([]byte(secret), id, at, body)}; got != want {
		e.t.Errorf("standard headers %s, want %s", got, want)
	}

	var event struct {
		Seq  uint64
		Type string
		Data struct{ Subject string }
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := json.Unmarshal(body, &event); err != nil || r.Header.Get("X-Hadir-Id") != fmt.Sprintf("0102030000000000-%d/%d", e.epoch, event.Seq) ||
		r.Header.Get("X-Hadir-Event") != event.Type || r.Header.Get("Content-Type") != "application/json" || r.Method != http.MethodPost {
		e.t.Errorf("%s %v: %s, %v", r.Method, r.Header, body, err)
	}
	status := e.answer(event.Data.Subject)
	if status/100 == 2 {
		e.got = append(e.got, event.Data.Subject)
	}
	if status == http.StatusFound {
		w.Header().Set("Location", "/elsewhere")
	}
	w.WriteHeader(status)
	_, _ = w.Write(make([]byte, 1<<10)) // fails for 204
}

func (e *endpoint) set(f func(subject string) int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.answer = f
}

func (e *endpoint) all() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.got)
}

func (e *endpoint) await(want ...string) {
	e.t.Helper()
	redistest.Await(e.t, fmt.Sprintf("%v, got %v", want, e.all()), func() bool { return slices.Equal(e.all(), want) })
}

func (e *endpoint) line(more string) string {
	return "# a comment\n\nh " + e.URL + "/hook?x=1 " + secret + " " + more + "\n"
}

// A new hook begins with the next event. A new leader continues.
func TestEventsAreDeliveredInOrder(t *testing.T) {
	e, h := newEndpoint(t), newHistory(t)
	hooks := e.line("audit.noted private")
	a, b := h.join("a", hooks), h.join("b", hooks)
	if s := b.status(); s.State != Standby || s.Place != e.URL || strings.Contains(fmt.Sprint(s), secret) {
		t.Errorf("without a leader: %+v", s)
	}
	h.lead("a")
	a.ready()
	h.note("x", "1")
	if _, err := h.apply(attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "a", Body: attendance.PutGroup{Name: "X", Kind: attendance.Class}}); err != nil {
		t.Fatal(err)
	}
	h.note(auditPrefix+"skipped", "own event")
	h.note("x", "2")
	e.await("1", "2")
	redistest.Await(t, "the mark follows", func() bool { return h.watermark("h") == 5 })
	h.lead("b")
	h.note("x", "3")
	e.await("1", "2", "3")
	redistest.Await(t, "the mark follows again", func() bool { return h.watermark("h") == 6 })
	if s := a.status(); s.Node != "b" || s.Seq != 6 || s.Lag != 0 || s.Reason != "" || !slices.Equal(s.Kinds, []string{"audit.noted"}) {
		t.Errorf("status at a: %+v", s)
	}
}

func TestEventWaitsForAnEndpointThatHangs(t *testing.T) {
	e, h := newEndpoint(t), newHistory(t)
	hang := make(chan struct{})
	a := h.join("a", e.line("all private"))
	h.lead("a")
	a.ready()
	e.set(func(string) int {
		<-hang
		return http.StatusOK
	})
	h.note("x", "1")
	redistest.Await(t, "it waits", func() bool { s := a.status(); return s.State == Pausing && s.Lag == 1 })
	if reason := a.status().Reason; reason == "" || strings.Contains(reason, "hook?x=1") {
		t.Errorf("the reason is empty, or has the URL: %s", reason)
	}
	close(hang)
	redistest.Await(t, "it is delivered", func() bool { return len(e.all()) > 0 && a.status().Lag == 0 })
}

func TestEventIsRetriedAfterAnyFailure(t *testing.T) {
	for _, status := range []int{302, 400, 401, 404, 410, 429, 500, 503} {
		e := newEndpoint(t)
		a, r := manualLeader(t, e)
		a.steps(1)
		e.set(func(string) int { return status })
		a.note("x", "1")
		a.note("x", "2")

		for i, seconds := range []time.Duration{1, 2, 4, 8, 16, 32, 60, 60} {
			pause, s := r.step(t.Context()), a.status()
			if pause != seconds*time.Second || s.FailedSeq != 2 || s.Lag != 2 || s.IsFailing() != (i >= 4) {
				t.Fatalf("status %d, attempt %d: pause %s, %+v", status, i+1, pause, s)
			}
		}

		e.set(func(string) int { return http.StatusOK })
		a.steps(1)
		if s := a.status(); !slices.Equal(e.all(), []string{"1", "2"}) || s.IsFailing() || s.Reason != "" {
			t.Errorf("after status %d: delivered %v, %+v", status, e.all(), s)
		}
	}
}

// refuseBad is the answer of an endpoint that cannot accept one event.
func refuseBad(subject string) int {
	if subject == "bad" {
		return http.StatusBadRequest
	}
	return http.StatusOK
}

func TestSkippedEventLetsLaterOnesPass(t *testing.T) {
	e, other := newEndpoint(t), newEndpoint(t)
	h := newHistory(t)
	a := h.join("a", e.line("all private")+"other "+other.URL+" "+secret+" all private\n")
	h.lead("a")
	redistest.Await(t, "both hooks begin", func() bool { return h.watermark("h") > 0 && h.watermark("other") > 0 })
	e.set(refuseBad)
	h.note("x", "bad")
	h.note("x", "good")

	other.await("bad", "good")
	redistest.Await(t, "the hook fails", func() bool { return a.status().IsFailing() })
	if err := a.hooks.Skip(t.Context(), "h", a.status().FailedSeq); err != nil {
		t.Fatal(err)
	}
	if s := a.status(); s.FailedSeq != 0 || s.IsFailing() {
		t.Errorf("directly after the skip: %+v", s)
	}
	e.await("good")
}

func TestPrivateAddressIsRefused(t *testing.T) {
	e, h := newEndpoint(t), newHistory(t)
	a := h.join("a", e.line("all"))
	h.lead("a")
	a.ready()
	h.note("x", "1")
	redistest.Await(t, "the status has the reason", func() bool { return strings.Contains(a.status().Reason, "not public") })
	if len(e.all()) != 0 {
		t.Error("it was delivered")
	}
}

func TestCommentEndsALineButNoSecret(t *testing.T) {
	hooks, err := Parse("a https://h.test #" + secret + " all # private\n" +
		"b https://h.test " + secret + " all private #gate")
	if err != nil || len(hooks) != 2 || string(hooks[0].Secret) != "#"+secret || hooks[0].Private || !hooks[1].Private {
		t.Errorf("%+v %v", hooks, err)
	}
}

func TestParse(t *testing.T) {
	hooks, err := Parse("a https://h.test/x " + secret + " attendance.accepted,review.rejected\r\n\n #c\nb-1 http://h.test:81 " + secret + " all private\n")
	if err != nil || len(hooks) != 2 || hooks[0].Private || !hooks[1].Private || len(hooks[0].Kinds) != 2 || hooks[1].Kinds != nil || string(hooks[0].Secret) != secret {
		t.Fatalf("%+v %v", hooks, err)
	}
	line := func(name, url, word, kinds string) string { return strings.Join([]string{name, url, word, kinds}, " ") }
	for _, bad := range []string{
		"a", line("A", "https://h", secret, "all"), line("a", "ftp://h", secret, "all"), line("a", "https://", secret, "all"),
		line("a", "https://u:p@h/", secret, "all"), line("a", "https://h/#x", secret, "all"), line("a", "https://h", "short-secret", "all"),
		line("a", "https://h", secret, "attendance.*"), line("a", "https://h", secret, "all public"), line("a", "https://h", secret, "all private x"),
		line("a", "https://h", secret, "all") + "\n" + line("a", "https://h", secret, "all"), line(strings.Repeat("a", 33), "https://h", secret, "all"),
	} {
		if _, err := Parse(bad); err == nil || strings.Contains(err.Error(), secret) || strings.Contains(err.Error(), "u:p") {
			t.Errorf("%s: %v", bad, err)
		}
	}
	var many strings.Builder
	for i := range maxHooks + 1 {
		fmt.Fprintln(&many, line(fmt.Sprint("h", i), "https://h", secret, "all"))
	}
	if _, err := Parse(many.String()); err == nil {
		t.Error("too many hooks")
	}
}
