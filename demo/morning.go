package demo

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/demo/sample"
	"github.com/hadir-school/hadir/internal/clock"
)

const (
	morningLength = time.Hour // limited, because the load keeps every check-in in memory
	maxOpen       = 500       // check-ins without a decision
	// settleTime is how long check-ins may wait for a decision after the end.
	settleTime  = 30 * time.Second
	compareTime = time.Minute
	// compareAfter is the time between the recovery from a fault and the comparison.
	compareAfter = 3 * time.Second
	tryTimeout   = 10 * time.Second
	nodeTimeout  = 2 * time.Second
)

// MorningConfig is what NewMorning needs.
type MorningConfig struct {
	Front string     // URL that receives the check-ins
	Nodes []InfoNode // to compare at the end; only ID and URL are used
	Log   *slog.Logger
	Done  func(Report) // gets the result
}

// ErrRunning means that a morning is already running.
var ErrRunning = errors.New("a morning is already running")

// Morning sends check-ins for the sample people and compares the nodes at the end. Its methods may
// be called concurrently.
type Morning struct {
	cfg  MorningConfig
	http *http.Client

	mu     sync.Mutex
	report Report             // without the counts of the load
	load   *load.Load         // of the latest morning; nil before its first check-in
	crowd  *crowd             // of all mornings; nil before the first check-in
	ended  chan struct{}      // has a value after a node has ended
	end    context.CancelFunc // ends the check-ins, not the comparison
	life   context.Context
	kill   context.CancelFunc
	wg     sync.WaitGroup
}

// NewMorning returns a morning that has not started.
func NewMorning(cfg MorningConfig) *Morning {
	m := &Morning{cfg: cfg, http: api.NewHTTP(nil), report: Report{State: Idle}, ended: make(chan struct{}, 1)}
	m.life, m.kill = context.WithCancel(context.Background())
	return m
}

// Start starts a morning, or returns ErrRunning.
func (m *Morning) Start() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.report.State == Running || m.report.State == Finishing || m.life.Err() != nil {
		return ErrRunning
	}
	ctx, end := context.WithTimeout(m.life, morningLength)
	now := time.Now().UTC()
	m.report = Report{State: Running, StartedAt: &now}
	m.load = nil
	m.end = end
	m.wg.Go(func() {
		defer end()
		if err := m.run(ctx); err != nil {
			m.set(func(r *Report) { r.Error = err.Error() })
		}
		m.set(func(r *Report) { r.State = Checked })
		m.cfg.Done(m.Report())
	})
	return nil
}

// Stop ends the check-ins. The comparison follows.
func (m *Morning) Stop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.end != nil {
		m.end()
	}
}

// Report returns the state of the latest morning.
func (m *Morning) Report() Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.report
	if m.load != nil {
		n := m.load.Counts()
		r.Sent, r.Waiting, r.Failed = n.Sent, n.Sent-n.Decided, n.Failed
		r.Accepted, r.Duplicate, r.Review, r.Rejected = n.Accepted, n.Duplicate, n.Review, n.Rejected
		r.LongestGapMS = m.load.Gap(*r.StartedAt).Milliseconds()
		r.Gap = m.gap(r.Gap)
	}
	return r
}

// gap measures the time without a recorded check-in.
func (m *Morning) gap(g *Gap) *Gap {
	if g == nil {
		return nil
	}
	r := m.load.Recovery(g.At)
	out := &Gap{Node: g.Node, At: g.At, Over: !r.Next.IsZero() && r.Open == 0, Held: []int64{}}
	if r.Next.IsZero() {
		r.Next = time.Now()
	}
	out.MS = r.Next.Sub(g.At).Milliseconds()
	for _, at := range r.Held {
		out.Held = append(out.Held, at.Sub(g.At).Milliseconds())
	}
	return out
}

// NodeEnded begins the measurement of a gap.
func (m *Morning) NodeEnded(node string, at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.report.State != Running {
		return
	}
	m.report.Gap = &Gap{Node: node, At: at}
	m.report.Lost, m.report.Doubled, m.report.Checked = nil, nil, nil
	select {
	case m.ended <- struct{}{}:
	default:
	}
}

func (m *Morning) set(change func(*Report)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.report)
}

// Close stops everything at once, without a comparison.
func (m *Morning) Close() {
	m.mu.Lock()
	m.kill()
	m.mu.Unlock()
	m.wg.Wait()
	m.http.CloseIdleConnections()
}

func (m *Morning) run(ctx context.Context) error {
	admin, err := m.signIn(ctx)
	if err != nil {
		return err
	}
	people, err := admin.People(ctx)
	if err != nil {
		return err
	}
	away, err := admin.OnLeave(ctx)
	if err != nil {
		return err
	}
	before, err := admin.Cluster(ctx)
	if err != nil {
		return err
	}
	m.mu.Lock()
	if m.crowd == nil {
		m.crowd = newCrowd(slices.DeleteFunc(people, func(id uint64) bool { return away[id] }))
	}
	running := load.Start(load.Config{
		Rate: 1, Pause: m.crowd.Pause, URLs: []string{m.cfg.Front}, TryTimeout: tryTimeout, StopTimeout: settleTime, MaxOpen: maxOpen,
	}, admin, m.crowd)
	m.load = running
	m.mu.Unlock()
	stop := context.AfterFunc(m.life, func() { running.Abort() })
	defer stop()

	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-m.ended:
			if m.recovered(ctx) != nil {
				continue
			}
			if err := m.compare(admin, running.Decisions(), before.Self().Seq); err != nil {
				m.cfg.Log.Info("cannot compare the nodes", "error", err)
			}
		}
	}
	now := time.Now().UTC()
	m.set(func(r *Report) { r.State, r.StoppedAt = Finishing, &now })
	running.Stop()
	return m.compare(admin, running.Decisions(), before.Self().Seq)
}

// signIn signs in as the administrator. It waits while the cluster cannot decide, because mornings
// are started during failovers, too.
func (m *Morning) signIn(ctx context.Context) (admin api.Client, err error) {
	front := api.Client{HTTP: m.http, Base: m.cfg.Front}
	timeout := api.Await(ctx, func() error {
		admin, err = front.SignIn(ctx, sample.Admin().Email, sample.Admin().Password)
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status < http.StatusInternalServerError {
			return nil // a refusal is final
		}
		return err
	})
	return admin, cmp.Or(timeout, err)
}

// recovered waits until check-ins are recorded again, and a moment longer.
func (m *Morning) recovered(ctx context.Context) error {
	err := api.Await(ctx, func() error {
		if g := m.Report().Gap; g != nil && !g.Over {
			return errors.New("no check-in is recorded")
		}
		return nil
	})
	return cmp.Or(err, clock.Sleep(ctx, clock.System{}, compareAfter, nil))
}

// compare counts the decided check-ins that are missing or decided twice on a node. after is the last event
// before them.
func (m *Morning) compare(admin api.Client, decided []*load.Op, after uint64) error {
	ctx, cancel := context.WithTimeout(m.life, compareTime)
	defer cancel()
	index := uint64(0)
	for _, op := range decided {
		index = max(index, op.Answer.Sync.Index)
	}
	var checked, unchecked []string
	var nodes []map[string]int // number of events by key
	for _, n := range m.cfg.Nodes {
		short, cancel := context.WithTimeout(ctx, nodeTimeout)
		_, err := admin.At(n.URL).Cluster(short)
		cancel()
		if err != nil {
			m.cfg.Log.Info("cannot compare node", "node", n.ID, "error", err)
			unchecked = append(unchecked, n.ID)
			continue
		}
		events, err := eventsByKey(ctx, admin.At(n.URL), after, index)
		if err != nil {
			return fmt.Errorf("cannot compare %s: %w", n.ID, err)
		}
		checked, nodes = append(checked, n.ID), append(nodes, events)
	}
	if len(nodes) == 0 {
		return errors.New("no node answers")
	}
	var lost, doubled int
	for _, op := range decided {
		if slices.ContainsFunc(nodes, func(n map[string]int) bool { return n[op.Key] == 0 }) {
			lost++
		}
		if slices.ContainsFunc(nodes, func(n map[string]int) bool { return n[op.Key] > 1 }) {
			doubled++
		}
	}
	m.set(func(r *Report) { r.Lost, r.Doubled, r.Checked, r.Unchecked = &lost, &doubled, checked, unchecked })
	return nil
}

// eventsByKey returns the number of events under each key on a node that has applied a raft index.
func eventsByKey(ctx context.Context, at api.Client, after, index uint64) (map[string]int, error) {
	items, err := at.List(ctx, "/api/v1/logs", url.Values{
		"after": {strconv.FormatUint(after, 10)}, "min_index": {strconv.FormatUint(index, 10)},
	})
	if err != nil {
		return nil, err
	}
	out := make(map[string]int)
	for _, item := range items {
		var event struct {
			Key string `json:"id"`
		}
		if err := json.Unmarshal(item, &event); err != nil {
			return nil, err
		}
		out[event.Key]++
	}
	return out, nil
}

// ServeHTTP handles GET for the report and POST …/start and …/stop. It does not check
// permissions.
func (m *Morning) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	action := r.URL.Path[strings.LastIndexByte(r.URL.Path, '/')+1:]
	switch {
	case r.Method == http.MethodGet && action == "morning":
	case r.Method == http.MethodPost && action == "start":
		if err := m.Start(); err != nil {
			writeProblem(w, http.StatusConflict, "not_now", "A school morning is already running.")
			return
		}
	case r.Method == http.MethodPost && action == "stop":
		m.Stop()
	default:
		writeProblem(w, http.StatusMethodNotAllowed, "method_not_allowed", "Use GET, or POST to start or stop.")
		return
	}
	writeJSON(w, m.Report())
}
