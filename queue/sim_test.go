package queue

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// The simulation runs in a synctest bubble: its time stands still while a goroutine runs. One real
// state machine stands for the cluster. Each node has a real outbox in a real file, and a link that can
// be cut or lose responses.

// testCluster is the state that all nodes share.
type testCluster struct {
	maxRows int // of each outbox; 0 for the default

	t       testing.TB
	dir     string
	state   *store.State
	machine *fsm.Machine

	mu      sync.Mutex
	applied uint64
	files   int
}

const users = 4

// newTestCluster returns a cluster with a few users. Close it in the bubble that created it.
func newTestCluster(t testing.TB, dir string) *testCluster {
	t.Helper()
	s := &testCluster{t: t, dir: dir}
	var err error
	if s.state, err = store.OpenState(filepath.Join(dir, "state.db"), store.Options{NoSync: true, MmapSize: 1 << 24}); err != nil {
		t.Fatal(err)
	}
	s.machine = fsm.New(s.state, fsm.Options{Halt: func(reason error) { t.Errorf("the state machine halted: %v", reason) }})
	for i := range users {
		if _, err := s.apply(attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1",
			Body: attendance.PutUser{Name: fmt.Sprint("Person ", i), Email: fmt.Sprintf("p%d@x.test", i), Role: attendance.Student, Active: new(true)},
		}, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func (s *testCluster) close() {
	if err := s.state.Close(); err != nil {
		s.t.Error(err)
	}
}

// apply decides a command.
func (s *testCluster) apply(c attendance.Command, received time.Time) (cluster.Result, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if b, ok := c.Body.(attendance.CheckIn); ok && !b.WallClock {
		b.Age = attendance.Millis(max(0, now.Sub(received).Milliseconds()))
		c.Body = b
	}
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1}, ProposedAt: attendance.MillisOf(now), Commands: []attendance.Command{c},
	})
	if err != nil {
		return cluster.Result{}, fmt.Errorf("%w: %w", cluster.ErrInvalid, err)
	}
	s.applied++
	out, err := s.machine.Apply([]fsm.Entry{{Index: s.applied, Term: 1, Data: data}})
	if err != nil {
		return cluster.Result{}, err
	}
	return cluster.Result{Outcome: out[0][0], Leader: "n1", Term: 1, Index: s.applied}, nil
}

// seq returns the number of the last event.
func (s *testCluster) seq() (seq uint64) {
	if err := s.state.View(func(tx *store.ReadTx) error { seq = tx.Meta().Seq; return nil }); err != nil {
		s.t.Error(err)
	}
	return seq
}

// decisions returns the decisions about check-ins, by principal and key.
func (s *testCluster) decisions() map[string][]attendance.Event {
	s.t.Helper()
	out := make(map[string][]attendance.Event)
	err := s.state.View(func(tx *store.ReadTx) error {
		for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if _, ok := e.Detail.(attendance.Tap); ok {
				out[e.Principal.String()+" "+e.Key] = append(out[e.Principal.String()+" "+e.Key], e)
			}
		}
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}

// audits returns the subjects of the audit records with an action.
func (s *testCluster) audits(action string) (subjects []string) {
	s.t.Helper()
	err := s.state.View(func(tx *store.ReadTx) error {
		for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if note, ok := e.Detail.(attendance.AuditNote); ok && note.Action == action {
				subjects = append(subjects, note.Subject)
			}
		}
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return subjects
}

// computer is the machine of a node. Its boot time survives the node's process.
type computer struct {
	mu     sync.Mutex
	id     string
	booted time.Time
}

func (c *computer) reboot() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.id, c.booted = c.id+"'", time.Now()
}

// Now, AfterFunc and Boot implement Clock.
func (c *computer) Now() time.Time { return time.Now() }

func (c *computer) AfterFunc(d time.Duration, f func()) func() bool { return time.AfterFunc(d, f).Stop }

func (c *computer) Boot() (string, time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.id, time.Since(c.booted)
}

// proc is one process of a node.
type proc struct {
	cluster *testCluster
	name    string
	path    string // of node.db
	clock   *computer
	file    *store.Node
	outbox  *store.Outbox
	queue   *Queue
	cancel  context.CancelFunc
	done    chan struct{}

	mu            sync.Mutex
	cut           bool
	lastSeen      uint64        // last event before it was cut off
	removed       bool          // from the cluster: it receives nothing new
	reconnected   chan struct{} // closed when the link works again
	loseResponses int           // number of responses to lose
	refuse        error         // error of every proposal
	invalid       map[string]bool
	crashAt       map[string]int // failpoint → hits left
	diskImage     string         // copy of its file at the crash; "" before
	inFlight      map[uint64]int // number of proposals, by user
	maxRunning    int            // most proposals at a time
	running       int
	overlaps      int // proposals while another one of the user was in flight
	proposed      []string
}

// start starts a node on the file at path; change changes its configuration.
func (s *testCluster) start(name, path string, clock *computer, change ...func(*Config)) *proc {
	s.t.Helper()
	p := &proc{
		cluster: s, name: name, path: path, clock: clock, done: make(chan struct{}), reconnected: make(chan struct{}),
		crashAt: map[string]int{}, inFlight: map[uint64]int{}, invalid: map[string]bool{},
	}
	var err error
	if p.file, err = store.OpenNode(path, rand.Reader); err == nil {
		p.outbox, err = p.file.Outbox(store.OutboxOptions{MaxRows: s.maxRows, Failpoint: p.failpoint})
	}
	if err == nil {
		c := Config{
			Node: p, Outbox: p.outbox, Clock: clock, Log: slog.New(slog.DiscardHandler), Origin: p.file.Incarnation(), Peers: findPeers{own: name},
		}
		for _, f := range change {
			f(&c)
		}
		p.queue = New(c)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	var ctx context.Context
	ctx, p.cancel = context.WithCancel(context.Background())
	go func() {
		defer close(p.done)
		p.queue.Run(ctx)
	}()
	return p
}

// node starts a new node on its own machine.
func (s *testCluster) node(name string, change ...func(*Config)) *proc {
	s.t.Helper()
	return s.start(name, filepath.Join(s.dir, name+".db"), &computer{id: "boot-" + name, booted: time.Now().Add(-time.Hour)}, change...)
}

// proposals returns the keys of all proposals so far, in order.
func (p *proc) proposals() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.proposed)
}

// procOf returns the node that a configuration is for.
func procOf(c *Config) *proc {
	p, ok := c.Node.(*proc)
	if !ok {
		panic("no simulated node")
	}
	return p
}

// stop stops the process.
func (p *proc) stop() {
	p.cancel()
	<-p.done
	if err := p.file.Close(); err != nil {
		p.cluster.t.Error(err)
	}
}

// restart stops the process and starts the node with its file as it was at the crash, or is now.
func (p *proc) restart() *proc {
	p.crash()
	p.stop()
	next := p.cluster.start(p.name, p.diskImage, p.clock)
	if p.cut {
		next.setLink(false)
	}
	return next
}

// crash copies the file. What the process does afterwards has no effect.
func (p *proc) crash() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.diskImage != "" {
		return
	}
	p.cluster.mu.Lock()
	p.cluster.files++
	p.diskImage = filepath.Join(p.cluster.dir, fmt.Sprintf("%s-%d.db", p.name, p.cluster.files))
	p.cluster.mu.Unlock()
	b, err := os.ReadFile(p.path)
	if err == nil {
		err = os.WriteFile(p.diskImage, b, 0o600)
	}
	if err != nil {
		p.cluster.t.Error(err)
	}
}

func (p *proc) dead() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.diskImage != ""
}

// failpoint crashes the process at a point where the test asks for it.
func (p *proc) failpoint(point string) {
	p.mu.Lock()
	left := p.crashAt[point]
	p.crashAt[point] = max(0, left-1)
	p.mu.Unlock()
	if left == 1 {
		p.crash()
	}
}

// setLink connects or disconnects the node.
func (p *proc) setLink(up bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if up && p.cut {
		close(p.reconnected)
		p.reconnected = make(chan struct{})
	}
	if !up && !p.cut {
		p.lastSeen = p.cluster.seq()
	}
	p.cut = !up
}

func (p *proc) set(f func(*proc)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p)
}

// Name, Freshness, Answered and Propose implement Node.
func (p *proc) Name() string { return p.name }

func (p *proc) Answered(c attendance.Command) (out attendance.Outcome, known bool, err error) {
	p.mu.Lock()
	cut, seen := p.cut, p.lastSeen
	p.mu.Unlock()
	err = p.cluster.state.View(func(tx *store.ReadTx) error {
		row, found, err := tx.Key(c.Principal, c.Key)
		if err != nil || !found || cut && row.Seq > seen {
			return err
		}
		out, known, err = tx.Answered(c)
		return err
	})
	return out, known, err
}

func (p *proc) Freshness() cluster.Freshness {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cut || p.removed || p.diskImage != "" {
		return cluster.Freshness{Age: 3 * time.Second, Stale: true}
	}
	return cluster.Freshness{AsOf: time.Now()}
}

func (p *proc) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	user := uint64(0)
	if b, ok := req.Command.Body.(attendance.CheckIn); ok {
		user = b.UserID
	}
	p.mu.Lock()
	p.inFlight[user]++
	if p.inFlight[user] > 1 {
		p.overlaps++
	}
	p.running++
	p.maxRunning = max(p.maxRunning, p.running)
	p.proposed = append(p.proposed, req.Command.Key)
	p.mu.Unlock()
	defer p.set(func(p *proc) { p.inFlight[user]--; p.running-- })
	for {
		p.mu.Lock()
		cut, dead, reconnected, refuse, invalid := p.cut, p.diskImage != "", p.reconnected, p.refuse, p.invalid[req.Command.Key]
		p.mu.Unlock()
		switch {
		case invalid:
			return cluster.Result{}, fmt.Errorf("%w: chosen by the test", cluster.ErrInvalid)
		case refuse != nil:
			return cluster.Result{}, refuse
		case cut || dead:
			select {
			case <-reconnected:
				continue
			case <-ctx.Done():
				return cluster.Result{}, fmt.Errorf("%w: cut off", cluster.ErrNoLeader)
			}
		}
		select {
		case <-time.After(3 * time.Millisecond): // latency of the cluster
		case <-ctx.Done():
			return cluster.Result{}, fmt.Errorf("%w: timed out", cluster.ErrNoLeader)
		}
		if p.dead() {
			continue
		}
		result, err := p.cluster.apply(req.Command, req.ReceivedAt)
		p.failpoint("proposed")
		p.mu.Lock()
		lost := err == nil && p.loseResponses > 0
		if lost {
			p.loseResponses--
		}
		p.mu.Unlock()
		if lost || p.dead() {
			return cluster.Result{}, fmt.Errorf("%w: response was lost", cluster.ErrUnknown)
		}
		return result, err
	}
}

// checkIn sends a check-in to the node.
func (p *proc) checkIn(user uint64, kind attendance.Kind, key string) (Answer, error) {
	return p.queue.CheckIn(context.Background(), cluster.Request{
		ReceivedAt: time.Now(),
		Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: key, Node: p.name,
			Body: attendance.CheckIn{UserID: user, Kind: kind},
		},
	})
}

// wantQueued sends a check-in that must be queued.
func (p *proc) wantQueued(user uint64, kind attendance.Kind, key string) store.OutboxEntry {
	p.cluster.t.Helper()
	a, err := p.checkIn(user, kind, key)
	if err != nil || a.Queued == nil || a.Queued.State != store.OutboxWaiting ||
		len(a.Copies) != 1 || a.Copies[0] != (Copy{Where: p.name, Fsync: true}) {
		p.cluster.t.Fatalf("%s: %+v, %v, want queued", key, a, err)
	}
	return *a.Queued
}

// wantDecided sends a check-in that must be decided at once.
func (p *proc) wantDecided(user uint64, kind attendance.Kind, key string, status attendance.Status) cluster.Result {
	p.cluster.t.Helper()
	a, err := p.checkIn(user, kind, key)
	if err != nil || a.Queued != nil || a.Result.Outcome.Status != status {
		p.cluster.t.Fatalf("%s: %+v, %v, want %s", key, a, err, status)
	}
	return a.Result
}

// awaitDrained waits until the outbox is empty.
func (p *proc) awaitDrained() {
	p.cluster.t.Helper()
	for range 400 {
		synctest.Wait()
		if p.outbox.Depth().Waiting == 0 {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	p.cluster.t.Fatalf("%s still has %+v", p.name, p.outbox.Depth())
}

// decision returns the only decision under a user's key.
func (s *testCluster) decision(user uint64, key string) (attendance.Event, attendance.Tap) {
	s.t.Helper()
	all := s.decisions()[fmt.Sprintf("user:%d %s", user, key)]
	if len(all) != 1 {
		s.t.Fatalf("%s was decided %d times: %+v", key, len(all), all)
	}
	decided, ok := all[0].Detail.(attendance.Tap)
	if !ok {
		s.t.Fatal(errors.New("event is no decision about a check-in"))
	}
	return all[0], decided
}

// simulate runs a test in a bubble with a new cluster.
func simulate(t *testing.T, f func(t *testing.T, s *testCluster)) {
	t.Helper()
	dir := scratch.Dir(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTestCluster(t, dir)
		defer s.close()
		f(t, s)
	})
}
