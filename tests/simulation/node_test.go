package simulation

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/store"
)

// restartAfter is how long the supervisor of a machine waits before it starts a process again.
const restartAfter = time.Second

// machine is a computer with a disk, a clock, and a supervisor that keeps a node running. It implements queue.Clock.
type machine struct {
	world   *world
	name    string
	disk    *disk
	offset  atomic.Int64              // by which its clock is ahead
	stopped atomic.Pointer[time.Time] // what its clock shows while it stands still
	synced  atomic.Bool               // a time source has set its clock
	leaving atomic.Bool               // its server is being removed
	trap    atomic.Pointer[func()]    // is called once, in the middle of the next purge

	mu      sync.Mutex
	dir     string        // "" for an empty disk
	booted  time.Duration // since the world began
	wanted  bool          // the supervisor starts processes
	current *process      // nil between two
}

// Now returns the time with a monotonic reading, which time.Now lacks in a bubble.
func (m *machine) Now() time.Time {
	now := m.world.origin.Add(m.world.elapsed())
	if shows := m.stopped.Load(); shows != nil {
		return clock.Step(now, shows.Sub(now))
	}
	return clock.Step(now, m.world.now().Sub(now)+time.Duration(m.offset.Load()))
}

func (m *machine) AfterFunc(d time.Duration, f func()) func() bool { return time.AfterFunc(d, f).Stop }

func (m *machine) Boot() (id string, since time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.name + m.booted.String(), m.world.elapsed() - m.booted
}

// running returns the process, or nil while there is none that serves requests.
func (m *machine) running() *process {
	m.mu.Lock()
	defer m.mu.Unlock()
	if p := m.current; p != nil && p.started.Load() && p.life.Err() == nil {
		return p
	}
	return nil
}

// path returns the path of a file on the disk.
func (m *machine) path(file string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return filepath.Join(m.dir, file)
}

// start starts a process unless one runs. The supervisor replaces it whenever it ends.
func (m *machine) start() {
	m.mu.Lock()
	m.wanted = true
	m.mu.Unlock()
	m.launch()
}

// stop kills the process and starts no other one.
func (m *machine) stop() {
	m.mu.Lock()
	m.wanted = false
	p := m.current
	m.mu.Unlock()
	if p != nil {
		p.kill()
		<-p.buried
	}
}

// shutDown shuts the node down, and stops the machine.
func (m *machine) shutDown() {
	if p := m.running(); p != nil {
		ctx, cancel := context.WithTimeout(p.life, requestTimeout)
		defer cancel()
		ended := make(chan struct{})
		m.world.processes.Go(func() {
			defer close(ended)
			_ = p.node.Shutdown(ctx) // fails with a fault of the disk
		})
		select {
		case <-ended:
		case <-time.After(2 * requestTimeout): // the disk hangs
		}
	}
	m.stop()
}

// cutPower stops the machine without a last packet, and gives it a new boot.
func (m *machine) cutPower() {
	m.isolate()
	m.stop()
	m.synced.Store(false)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.booted = m.world.elapsed()
}

func (m *machine) isolate() {
	m.world.network.change(m.name, func(l *link) { l.deaf, l.mute = true, true })
}

// replaceDisk stops the machine and empties its disk.
func (m *machine) replaceDisk() {
	m.stop()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dir = ""
}

// heal ends all faults of the machine.
func (m *machine) heal() {
	m.world.network.change(m.name, func(l *link) { *l = link{} })
	m.disk.heal()
	m.offset.Store(0)
	m.stopped.Store(nil)
	m.trap.Store(nil)
	m.start()
}

func (m *machine) launch() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.wanted || m.current != nil {
		return
	}
	if m.dir == "" {
		m.dir = m.world.newDir(m.name)
		m.world.report(os.Mkdir(m.dir, 0o700))
	}
	p := &process{machine: m, dir: m.dir, buried: make(chan struct{})}
	p.endpoint = &endpoint{network: m.world.network, host: m.name}
	p.life, p.end = context.WithCancel(context.Background())
	m.current = p
	m.world.processes.Go(p.run)
	m.world.processes.Go(func() { m.supervise(p) })
}

// supervise waits for the end of a process, and starts the next one on a copy of its files from that moment. Each of
// them is as of its last commit, because no goroutine runs meanwhile.
func (m *machine) supervise(p *process) {
	<-p.life.Done()
	dir := m.world.newDir(m.name)
	m.world.whileStill(func() { m.world.report(copyFiles(dir, p.dir)) })
	m.mu.Lock()
	m.dir, m.current = dir, nil
	m.mu.Unlock()
	close(p.buried)

	time.Sleep(restartAfter)
	m.launch()
}

// process is one run of a node with its queue.
type process struct {
	machine  *machine
	dir      string
	endpoint *endpoint

	life   context.Context // ends with the process. Its goroutines go on for a while, without any effect
	end    context.CancelFunc
	buried chan struct{} // closed when its files are copied

	started atomic.Bool // the fields below are set
	node    *cluster.Node
	queue   *queue.Queue

	installs atomic.Int32 // snapshots since it has last applied an entry
	elected  atomic.Int32 // new leaders lately
}

func (p *process) kill() {
	p.machine.mu.Lock()
	defer p.machine.mu.Unlock()
	if p.life.Err() == nil {
		p.endpoint.close()
		p.end()
	}
}

func (p *process) run() {
	m, w := p.machine, p.machine.world
	log := w.log.With("node", m.name)
	node, err := cluster.Start(context.Background(), p.config(log))
	if err == nil {
		err = p.serve(node, log)
	}
	if err != nil {
		p.halt(fmt.Errorf("start: %w", err))
	}

	<-p.buried
	if node != nil {
		_ = node.Shutdown(p.life) // its writes fail
	}
	w.report(os.RemoveAll(p.dir))
}

func (p *process) config(log *slog.Logger) cluster.Config {
	m, w := p.machine, p.machine.world
	addr := m.address().String()
	var others []string
	if w.plan.nodes > 1 {
		others = []string{"others"}
	}
	return cluster.Config{
		Name: m.name, DataDir: p.dir, PeerAddr: addr, PeerAdvertise: addr, Keys: transport.DevelopmentKeys(),
		Join: others, BootstrapExpect: w.plan.nodes, Snapshots: w.plan.snapshots,
		Scrub: cluster.ScrubPolicy{Every: progressWithin / 2}, OnRemoval: p.leave,
		Genesis: w.plan.genesis, Founded: founded,
		Clock: m, Synchronized: m.synced.Load, Rand: rand.Reader, Halt: p.halt, Log: log, Observe: observer{p},
		Network: p.endpoint, StartGossip: p.endpoint.startGossip,
		Free: m.disk.free, BeforeWrite: func(file string) error { return m.disk.write(p, file) },
		BeforeVote: func() { m.disk.vote(p) },
	}
}

// serve runs the queue until the process has ended.
func (p *process) serve(node *cluster.Node, log *slog.Logger) error {
	own, err := node.Own().Outbox(store.OutboxOptions{})
	if err != nil {
		return err
	}
	node.Subscribe(p.committed)
	p.node = node
	p.queue = queue.New(queue.Config{
		Node: node, Peers: node, Outbox: outbox{own, p}, Clock: node.Clock(), Time: node.Clock().Status, Log: log,
		Origin: node.Own().Incarnation(),
	})
	p.started.Store(true)

	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-p.buried
		cancel()
	}()
	p.queue.Run(ctx)
	return nil
}

// committed ends a run in which a node gets one snapshot after the other. Waiting for progressWithin would take minutes
// of real time.
func (p *process) committed(c fsm.Commit) {
	const maxInstalls = 50
	if !c.Restored {
		p.installs.Store(0)
		return
	}
	p.reach(snapshotInstalled)
	if p.installs.Add(1) == maxInstalls {
		p.machine.world.report(fmt.Errorf("%w: %s has installed %d snapshots and applied no entry",
			errNoProgress, p.machine.name, maxInstalls))
	}
}

func (p *process) leave() store.OutboxDepth {
	if !p.started.Load() {
		return store.OutboxDepth{Waiting: 1} // not known yet
	}
	left := p.queue.Leave()
	if left.Waiting > 0 {
		p.reach(removedNodeDrains)
	}
	return left
}

// halt ends the process. Only a fault of its own disk and its removal are reasons for that.
func (p *process) halt(reason error) {
	if p.life.Err() != nil {
		return
	}
	m := p.machine
	m.world.log.Error("halted", "node", m.name, "reason", reason)
	switch {
	case errors.Is(reason, syscall.ENOSPC), errors.Is(reason, raftlog.ErrStalled):
		p.reach(haltedForDisk)
	case errors.Is(reason, datadir.ErrRetired) && m.leaving.Load():
		m.mu.Lock()
		m.wanted = false
		m.mu.Unlock()
	case strings.Contains(reason.Error(), "hashicorp/raft#696"): // a trade-off of package cluster
	default:
		m.world.report(fmt.Errorf("%w: %s: %w", errHalted, m.name, reason))
	}
	p.kill()
}

func (p *process) reach(state rareState) {
	if p.life.Err() == nil {
		p.machine.world.coverage.reach(state)
	}
}

// view runs f on the local state.
func (p *process) view(f func(*store.ReadTx) error) error {
	_, err := p.node.Read(p.life, cluster.Read{}, f)
	return err
}

// purged reports whether the node has removed all that its state has deleted from its files.
func (p *process) purged() (index uint64, done bool) {
	var wanted store.Retention
	err := p.view(func(tx *store.ReadTx) error {
		wanted = tx.Retention()
		return nil
	})
	index, failed := p.node.Own().Purged()
	return index, err == nil && failed == nil && index == wanted.PurgeIndex && len(wanted.Erasing) == 0
}

// observer implements cluster.Observer.
type observer struct{ *process }

// Snapshotted springs the trap of the machine if the snapshot belongs to a purge.
func (o observer) Snapshotted(time.Duration) {
	if !o.started.Load() {
		return
	}
	if _, done := o.purged(); done {
		return
	}
	if trap := o.machine.trap.Swap(nil); trap != nil {
		(*trap)()
	}
}

// Elected ends a run in which a node sees more new leaders in ten seconds than any fault explains.
func (o observer) Elected(time.Duration) {
	const maxElections, within = 20, 10 * time.Second
	o.machine.world.elections.Add(1)
	o.elected.Add(1)
	time.AfterFunc(within, func() { o.elected.Add(-1) })
	if n := o.elected.Load(); n > maxElections {
		o.machine.world.report(fmt.Errorf("%w: %s has seen %d leaders in %s", errElections, o.machine.name, n, within))
	}
}

func (o observer) MemberChanged(act string) {
	switch act {
	case "promoted":
		o.reach(serverPromoted)
	case "replaced":
		o.reach(serverReplaced)
	}
}

func (observer) Committed(int, time.Duration)     {}
func (observer) Forwarded(time.Duration)          {}
func (observer) StoredLogs(string, time.Duration) {}
