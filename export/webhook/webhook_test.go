package webhook

import (
	"context"
	"encoding/json"
	"errors"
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
	deferred     []string // events that became jobs
	deferError   error    // of Defer
	proposeError error    // of every proposal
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

func (h *history) mark(hook string) (seq uint64) {
	err := h.state().View(func(tx *store.ReadTx) error {
		seq = tx.Watermarks()[MarkPrefix+hook]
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
	m.hooks = New(Config{Cluster: m, Clock: at, Log: slog.New(slog.DiscardHandler), Hooks: parsed, Pace: 50, Timeout: 2 * time.Second,
		Defer: func(_ context.Context, hook, epoch string, seq uint64) error {
			h.mu.Lock()
			defer h.mu.Unlock()
			if m.deferError != nil {
				return m.deferError
			}
			m.deferred = append(m.deferred, fmt.Sprint(hook, " ", epoch, " ", seq))
			return nil
		}})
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
	redistest.Await(m.t, m.name+" delivers", func() bool { s := m.status(); return s.State == Delivering && s.Node == m.name && m.mark("h") > 0 })
}

const secret = "0123456789abcdef-secret"

// endpoint records the events that it confirms.
type endpoint struct {
	t *testing.T
	*httptest.Server

	mu     sync.Mutex
	got    []string // subjects of notes
	tries  int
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
	e.tries++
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

func (e *endpoint) tried() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.tries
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
	h.note(auditPrefix+"refused", "own event")
	h.note("x", "2")
	e.await("1", "2")
	redistest.Await(t, "the mark follows", func() bool { return h.mark("h") == 5 })
	h.lead("b")
	h.note("x", "3")
	e.await("1", "2", "3")
	redistest.Await(t, "the mark follows again", func() bool { return h.mark("h") == 6 })
	if s := a.status(); s.Node != "b" || s.Seq != 6 || s.Lag != 0 || s.Reason != "" || !slices.Equal(s.Kinds, []string{"audit.noted"}) {
		t.Errorf("status at a: %+v", s)
	}
	if err := a.hooks.Redeliver(t.Context(), "h", "0102030000000000-1", 2); err != nil {
		t.Error(err)
	}
	e.await("1", "2", "3", "1")
	for _, bad := range []struct {
		hook, epoch string
		seq         uint64
		want        error
	}{
		{"other", "0102030000000000-1", 2, ErrUnknown}, {"h", "0102030000000000-1", 0, ErrUnknown}, // not kept
		{"h", "0102030000000000-2", 2, ErrUnknown}, {"h", "", 2, ErrUnknown}, // another history
		{"h", "0102-2", 99, ErrUnknown}, {"h", "0102-1", 99, cluster.ErrBehind}, // the short form
		{"h", "0102030000000000-2", 99, ErrUnknown}, {"h", "0102030000000000-1", 99, cluster.ErrBehind},
		{"h", "0102030000000000-1", 3, ErrUnknown}, {"h", "0102030000000000-1", 4, ErrUnknown}, // not wanted: a group, and an audit event of this package
	} {
		err := a.hooks.Redeliver(t.Context(), bad.hook, bad.epoch, bad.seq)
		if !errors.Is(err, bad.want) || errors.Is(err, ErrUnknown) != errors.Is(bad.want, ErrUnknown) {
			t.Errorf("%s %s %d: %v", bad.hook, bad.epoch, bad.seq, err)
		}
	}
	e.await("1", "2", "3", "1")
}

func TestEventWaitsForUnavailableEndpoint(t *testing.T) {
	e, h := newEndpoint(t), newHistory(t)
	hang := make(chan struct{})
	a := h.join("a", e.line("all private"))
	h.lead("a")
	a.ready()
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusTooManyRequests, 0} {
		e.set(func(string) int {
			if status == 0 {
				<-hang
				return http.StatusOK
			}
			return status
		})
		before := len(e.all())
		e.mu.Lock()
		tries := e.tries
		e.mu.Unlock()
		h.note("x", fmt.Sprint(status))
		redistest.Await(t, "it waits", func() bool { s := a.status(); return s.State == Pausing && s.Lag == 1 && s.Reason != "" })
		if strings.Contains(a.status().Reason, "hook?x=1") {
			t.Errorf("the reason has the URL: %s", a.status().Reason)
		}
		if status == 0 {
			close(hang)
		} else {
			redistest.Await(t, "it is retried more often than a refused event", func() bool {
				e.mu.Lock()
				defer e.mu.Unlock()
				return e.tries-tries > refusals+1
			})
		}
		e.set(func(string) int { return http.StatusOK })
		redistest.Await(t, "it is delivered", func() bool { return len(e.all()) > before && a.status().Lag == 0 })
	}
	if len(a.deferred) != 0 {
		t.Errorf("became jobs: %v", a.deferred)
	}
}

// It is recorded once in the audit trail, and the next event follows.
func TestRefusedEventBecomesJob(t *testing.T) {
	e, h := newEndpoint(t), newHistory(t)
	a := h.join("a", e.line("all private"))
	h.lead("a")
	a.ready()
	a.mu.Lock()
	a.deferError = errors.New("full")
	a.mu.Unlock()
	e.set(func(subject string) int {
		return map[string]int{"bad": http.StatusBadRequest, "moved": http.StatusFound, "worse": http.StatusInternalServerError, "good": http.StatusOK}[subject]
	})
	h.note("x", "bad")
	redistest.Await(t, "the job cannot be created", func() bool { return strings.Contains(a.status().Reason, "full") })
	tries := e.tried()
	e.set(func(subject string) int { // with another status
		return map[string]int{"bad": http.StatusGone, "moved": http.StatusFound, "worse": http.StatusInternalServerError, "good": http.StatusOK}[subject]
	})
	redistest.Await(t, "the event is retried", func() bool {
		s := a.status()
		return s.State == Pausing && strings.Contains(s.Reason, "full") && e.tried() > tries+1
	})
	if s := a.status(); s.Lag < 1 || s.Seq != 1 {
		t.Errorf("the event was skipped: %+v", s)
	}
	a.mu.Lock()
	a.deferError = nil
	a.mu.Unlock()
	h.note("x", "good")
	h.note("x", "moved")
	h.note("x", "worse")
	h.note("x", "good")
	e.await("good", "good")
	redistest.Await(t, "all three are jobs", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return len(a.deferred) == 3 && a.deferred[0] == "h 0102030000000000-1 2"
	})
	records := 0
	err := h.state().View(func(tx *store.ReadTx) error {
		for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
			event, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if event.Type == attendance.CommandRefused {
				t.Errorf("event %d: %+v", seq, event.Detail)
			}
			if n, ok := event.Detail.(attendance.AuditNote); ok && n.Action == "webhook.refused" {
				records++
			}
		}
		return nil
	})
	if err != nil || records != 3 {
		t.Errorf("the audit trail has %d records, want 3, %v", records, err)
	}
	if err := a.hooks.Redeliver(t.Context(), "h", "0102030000000000-1", 2); !errors.Is(err, errRefused) {
		t.Errorf("second delivery: %v", err)
	}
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
