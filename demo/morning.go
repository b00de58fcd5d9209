package demo

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/site/admin"
)

const (
	morningLength = time.Hour // limited, because the load keeps every check-in in memory
	maxOpen       = 500       // maximum number of check-ins that wait for a decision
	// settleTime is how long check-ins may wait for a decision after the end.
	settleTime = 30 * time.Second
	tryTimeout = 10 * time.Second
)

// MorningConfig is what NewMorning needs.
type MorningConfig struct {
	Balancer string            // URL of the load balancer, which receives the check-ins
	Nodes    func() []InfoNode // returns the current nodes; only ID, State and URL are used
	Log      *slog.Logger
	Done     func(Report) // is called with the final report of each morning
	// Accounts lists the accounts on the sign-in page. The demo never checks them in.
	Accounts []admin.Account
	// SetAside lists the pupils as whom people in the audience check in from their phones. The demo never checks them
	// in either. Optional.
	SetAside []uint64
	// Compose returns the value for Report.Compose. Optional.
	Compose func() *ComposeReport
}

// ErrRunning means that a morning is already running.
var ErrRunning = errors.New("a morning is already running")

// Morning simulates a school morning. It sends check-ins for the sample people through the load balancer, while the
// presenter kills, freezes or cuts off nodes. It measures how long each fault delays the decisions, and verifies that
// every node has every decided check-in; see compare.go. It can be started again after it has ended. Its methods may be
// called concurrently.
type Morning struct {
	cfg    MorningConfig
	http   *http.Client
	ledger *ledger // records who has checked in recently, to avoid duplicates

	mu     sync.Mutex
	report Report             // lacks the faults, the gap and the counts, which the method Report adds
	faults faultLog           // kills, freezes and exits of nodes during the whole demo
	cuts   faultLog           // network partitions; separate because a node can be cut off and killed at once
	sent   *checkIns          // check-ins of the latest morning; nil before its first check-in
	outage *outage            // the latest outage of this morning, or nil
	end    context.CancelFunc // ends the check-ins, not the comparison
	// outdate ends the current comparison of the nodes' state with the decisions. It is called under the lock, so an
	// outdated result is never published.
	outdate context.CancelFunc
	life    context.Context    // ends with Close
	kill    context.CancelFunc // ends life
	wg      sync.WaitGroup
}

// checkIns tracks the check-ins of one morning.
type checkIns struct {
	load    *load.Load
	admin   api.Client
	after   uint64    // sequence number of the last event before the morning
	settled time.Time // when the last retry ended; zero until then. The lock of the morning guards it.
}

// outage is a series of faults between which the cluster decided no check-in.
type outage struct {
	node        string    // the node of the first fault
	first, last time.Time // when the first and the last fault began
}

// NewMorning returns a morning that has not started.
func NewMorning(cfg MorningConfig) *Morning {
	m := &Morning{
		cfg: cfg, http: api.NewHTTP(nil), ledger: newLedger(), report: Report{State: Idle}, outdate: func() {},
	}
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
	m.sent, m.outage = nil, nil
	m.outdate()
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
	if m.sent != nil {
		n := m.sent.load.Counts()
		r.Sent, r.Waiting = n.Sent, n.Sent-n.Decided
		r.Accepted, r.Duplicate = n.Accepted, n.Duplicate
		r.Review, r.Rejected = n.Review, n.Rejected
		r.Failed = n.Failed
		r.LongestGapMS = m.sent.load.Gap(*r.StartedAt).Milliseconds()
		r.Gap = m.gap()
	}
	r.Now, r.Faults = time.Now().UTC(), m.faults.merged(m.cuts)
	r.Servers = serversOf(m.cfg.Nodes())
	if m.cfg.Compose != nil {
		r.Compose = m.cfg.Compose()
	}
	return r
}

// gap measures how long decisions paused in the latest outage. It returns nil if there was no outage. The caller holds
// the lock.
func (m *Morning) gap() *Gap {
	o := m.outage
	if o == nil {
		return nil
	}
	r := m.sent.load.Recovery(o.first, o.last)
	g := &Gap{Node: o.node, At: o.first.UTC(), Recorded: !r.Next.IsZero(), Held: []int64{}}
	g.Over = g.Recorded && r.Open == 0
	// The gap ends with the next decision. Without a decision, it ends with the last retry, or still lasts.
	g.MS = cmp.Or(r.Next, m.sent.settled, time.Now()).Sub(o.first).Milliseconds()
	for _, at := range r.Held {
		g.Held = append(g.Held, at.Sub(o.first).Milliseconds())
	}
	return g
}

// NodeChanged notes a fault of a node, or its return. Both lead to a new comparison. The events of one node must
// arrive in order.
func (m *Morning) NodeChanged(e proc.Event) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.faults.apply(e) {
		m.faultChanged(e.Name, m.faults.down(e.Name), e.At)
	}
}

// cutChanged is like NodeChanged, for a node that was cut off or reconnected.
func (m *Morning) cutChanged(node string, isCutOff bool, at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.cuts.applyCut(node, isCutOff, at) {
		m.faultChanged(node, isCutOff, at)
	}
}

// faultChanged measures a fault that has begun, and starts a new comparison. The caller holds the lock.
func (m *Morning) faultChanged(node string, hasBegun bool, at time.Time) {
	if m.sent == nil {
		return
	}
	if hasBegun {
		// The result of the last comparison does not cover this fault.
		m.report.Lost, m.report.Doubled = nil, nil
		m.report.Checked, m.report.Unchecked = nil, nil
		m.measure(node, at)
	}
	m.compareSoon()
}

// measure begins or continues an outage. It makes the next person check in at once, so that the measured gap does not
// include the normal pause between two check-ins. The caller holds the lock.
func (m *Morning) measure(node string, at time.Time) {
	if m.report.State != Running {
		return
	}
	// A new outage begins, unless the cluster has yet to recover from the previous one.
	if g := m.gap(); g == nil || g.Recorded {
		m.outage = &outage{node: node, first: at}
	}
	if at.Before(m.outage.first) { // A freeze is noticed later than a kill.
		m.outage.node, m.outage.first = node, at
	}
	if at.After(m.outage.last) {
		m.outage.last = at
	}
	m.sent.load.Hurry()
}

// set changes the report under the lock.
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

// run runs one morning: it sends check-ins until ctx ends, and then compares the nodes' state with the decisions.
func (m *Morning) run(ctx context.Context) error {
	// Set today's school hours, and find the gate's device and the people to check in.
	balancer := api.Client{HTTP: m.http, Base: m.cfg.Balancer}
	admin, err := signIn(ctx, balancer, sample.Admin().Email, sample.Admin().Password)
	if err != nil {
		return err
	}
	m.beginDayAs(ctx, admin)
	gate, err := findGate(ctx, admin)
	if err != nil {
		return err
	}
	users, err := m.simulatedPeople(ctx, admin)
	if err != nil {
		return err
	}
	people, err := api.PeopleOf(users)
	if err != nil {
		return err
	}
	if err := m.readRecentRecords(ctx, admin); err != nil {
		return err
	}
	before, err := admin.Cluster(ctx)
	if err != nil {
		return err
	}
	crowd := newCrowd(people, m.ledger)
	senders := newSenders(gate, users, crowd.people)

	// Start the check-ins. crowd.Pause sets their pace, so Rate is only a placeholder.
	m.mu.Lock()
	running := load.Start(load.Config{
		Rate: 1, Pause: crowd.Pause, Prepare: senders.prepare, URLs: []string{m.cfg.Balancer},
		TryTimeout: tryTimeout, StopTimeout: settleTime, MaxOpen: maxOpen,
	}, gate, crowd)
	sent := &checkIns{load: running, admin: admin, after: before.Self().Seq}
	m.sent = sent
	m.mu.Unlock()
	stop := context.AfterFunc(m.life, func() { running.Abort() })
	defer stop()
	// The sign-ins outlast ctx, because the last check-ins may wait for them.
	signIns, endSignIns := context.WithCancel(m.life)
	defer endSignIns()
	m.wg.Go(func() { senders.signInPhones(signIns, balancer, m.cfg.Log) })

	// At the end, let the open check-ins finish before the comparison.
	<-ctx.Done()
	now := time.Now().UTC()
	m.set(func(r *Report) { r.State, r.StoppedAt = Finishing, &now })
	running.Stop()
	m.mu.Lock()
	sent.settled = time.Now()
	m.mu.Unlock()
	return m.compareAtEnd(sent)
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
