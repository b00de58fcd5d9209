package fsm

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/store"
)

// ErrHalted reports that the machine has stopped for good. Halt has received the reason.
var ErrHalted = errors.New("state machine has stopped")

// Options configure a Machine.
type Options struct {
	// Halt ends the process. It is called once, with a line that says what happened and what to do.
	// If it returns, as in tests, the machine returns ErrHalted from then on and no longer changes
	// the state.
	Halt func(reason error)
	// Later is called when check-ins up to an index were applied and not committed. The owner must
	// then call Sync soon, but not from Later. Optional: Apply commits everything.
	Later func(index uint64)
	// Repairable suspends the machine at damage in the state, instead of calling Halt. The owner must then call
	// Raft.Repair.
	Repairable bool
	// Failpoint, if set, is called with the name of each place at which tests simulate a crash.
	Failpoint func(name string)

	keepExpired bool // set by tests that compare a machine with and without the deletion of expired data
}

// Commit describes the changes of one transaction to subscribers.
type Commit struct {
	Index    uint64   // applied raft index
	Term     uint64   // term of that index
	FirstSeq uint64   // seq of the first of Events, which have no gaps
	Events   [][]byte // stored form, in order; read only
	Restored bool     // a snapshot replaced the whole state
}

// LastSeq returns the seq of the last event, or FirstSeq − 1 if there is none.
func (c Commit) LastSeq() uint64 { return c.FirstSeq + uint64(len(c.Events)) - 1 }

// Machine applies the replicated log to the state. One goroutine at a time may call Apply,
// Configure and Restore, in log order. All other methods are safe for concurrent use.
type Machine struct {
	state *store.State
	opts  Options

	// writing guards open, and keeps commits in order. It is a channel because its holder may wait for a disk: virtual
	// time (testing/synctest) stands still while a goroutine waits for a mutex.
	writing chan struct{}
	open    *store.Tx // has applied entries that are not committed; else nil
	writes  atomic.Uint64

	applying  chan struct{} // held during raft's calls, and by the last step of a repair
	suspended atomic.Bool

	mu          sync.Mutex
	halted      error
	subscribers []func(Commit)
}

// New returns a machine over an open state, which only this machine may change.
func New(state *store.State, opts Options) *Machine {
	return &Machine{state: state, opts: opts, writing: make(chan struct{}, 1), applying: make(chan struct{}, 1)}
}

// State returns the state, for reading.
func (m *Machine) State() *store.State { return m.state }

// Subscribe registers f, which is called after each commit, in order. f must not block, nor call
// Sync.
func (m *Machine) Subscribe(f func(Commit)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.subscribers = append(m.subscribers, f)
}

// Apply applies entries and returns the outcomes of each. The log has the entries on the disks of a
// majority, so the outcomes are final. When it returns, the effects are committed, unless Later was
// called. The only errors are ErrSuspended and ErrHalted: a node that cannot follow the log must stop.
func (m *Machine) Apply(entries []Entry) ([][]attendance.Outcome, error) {
	// Everything is decoded before the first change: a node that cannot read an entry stops before
	// any change of this batch.
	contents := make([]attendance.Entry, len(entries))
	for i, e := range entries {
		content, err := attendance.DecodeEntry(e.Data)
		if err != nil {
			return nil, m.halt(decodeError(e, err))
		}
		contents[i] = content
	}
	out := make([][]attendance.Outcome, len(entries))
	return out, m.write(onlyCheckIns(contents), func(tx *store.Tx) error {
		for i, e := range entries {
			outcomes, err := m.applyEntry(tx, e, contents[i])
			if err != nil {
				return err
			}
			out[i] = outcomes
		}
		return nil
	})
}

// onlyCheckIns reports whether entries change nothing but check-ins and uploads. Everything else is committed
// at once: nobody keeps a right that was taken, and who changes something sees it.
func onlyCheckIns(entries []attendance.Entry) bool {
	for _, e := range entries {
		for _, c := range e.Commands {
			if op := c.Body.Op(); op != attendance.OpCheckIn && op != attendance.OpUpload {
				return false
			}
		}
	}
	return true
}

// Configure stores a raft configuration, as raft encodes it, for the tools that inspect a stopped
// node. It advances the applied index like any other entry.
func (m *Machine) Configure(index, term uint64, configuration []byte) error {
	return m.write(false, func(tx *store.Tx) error {
		before := tx.Meta()
		if index > before.Applied {
			tx.SetMeta(func(meta *store.Meta) { meta.Applied, meta.Term = index, term })
			if err := tx.PutConfiguration(configuration); err != nil {
				return err
			}
		}
		return checkOrder(before, index, term)
	})
}

// Writes returns a counter that grows when the machine begins to change or commit the state and when it has finished,
// so it is odd in between. It never blocks. A restore does not count.
func (m *Machine) Writes() uint64 { return m.writes.Load() }

// hold takes a lock that is a channel.
func hold(lock chan struct{}) (release func()) {
	lock <- struct{}{}
	return func() { <-lock }
}

func (m *Machine) lock() {
	m.writing <- struct{}{}
	m.writes.Add(1)
}

func (m *Machine) unlock() {
	m.writes.Add(1)
	<-m.writing
}

// write runs f in the open transaction or begins one. It commits the transaction unless it may stay
// open.
func (m *Machine) write(mayWait bool, f func(*store.Tx) error) (err error) {
	m.lock()
	defer m.unlock()
	if err := m.err(); err != nil {
		return err
	}
	if m.open == nil {
		if err := store.Guard(func() error { m.open, err = m.state.Write(); return err }); err != nil {
			return m.fail(err)
		}
	}
	if err := store.Guard(func() error { return f(m.open) }); err != nil {
		m.drop()
		return m.fail(m.explain(err))
	}
	if mayWait && m.opts.Later != nil {
		m.opts.Later(m.open.Meta().Applied)
		return nil
	}
	return m.commit()
}

// Sync commits everything that was applied, and calls the subscribers. The errors are those of Apply.
func (m *Machine) Sync() error {
	m.lock()
	defer m.unlock()
	if err := m.err(); err != nil || m.open == nil {
		m.drop()
		return err
	}
	return m.commit()
}

// drop ends the open transaction without a commit.
func (m *Machine) drop() {
	if m.open != nil {
		m.open.Rollback()
		m.open = nil
	}
}

func (m *Machine) commit() error {
	tx := m.open
	m.open = nil
	if err := store.Guard(tx.Commit); err != nil {
		return m.fail(err)
	}
	meta, events := tx.Meta(), tx.Appended()
	m.publish(Commit{Index: meta.Applied, Term: meta.Term, FirstSeq: meta.Seq + 1 - uint64(len(events)), Events: events})
	return nil
}

// install installs a state that was received and verified, and has all entries that were applied. If that fails, the
// process stops.
func (m *Machine) install(path string) error {
	defer hold(m.writing)()
	m.drop()
	if err := m.replace(path); err != nil {
		return m.halt(fmt.Errorf("cannot install the snapshot: %w: check the disk, then start this node again", err))
	}
	return nil
}

func (m *Machine) replace(path string) error {
	if err := m.state.Replace(path); err != nil {
		return err
	}
	m.suspended.Store(false)
	var commit Commit
	if err := m.state.View(func(tx *store.ReadTx) error {
		meta := tx.Meta()
		commit = Commit{Index: meta.Applied, Term: meta.Term, FirstSeq: meta.Seq + 1, Restored: true}
		return nil
	}); err != nil {
		return err
	}
	m.publish(commit)
	return nil
}

func (m *Machine) publish(c Commit) {
	m.mu.Lock()
	subscribers := m.subscribers
	m.mu.Unlock()
	for _, f := range subscribers {
		f(c)
	}
}

// err returns the reason why the machine has stopped or is suspended, or nil.
func (m *Machine) err() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.halted == nil && m.Suspended() {
		return ErrSuspended
	}
	return m.halted
}

// halt calls Halt for the first error and returns ErrHalted with it.
func (m *Machine) halt(reason error) error {
	m.mu.Lock()
	first := m.halted == nil
	if first {
		m.halted = fmt.Errorf("%w: %w", ErrHalted, reason)
	}
	err := m.halted
	m.mu.Unlock()
	if first {
		m.opts.Halt(reason)
	}
	return err
}

func decodeError(e Entry, err error) error {
	switch {
	case errors.Is(err, attendance.ErrUnknownLevel), errors.Is(err, attendance.ErrUnknownOp):
		return fmt.Errorf("cannot apply log entry %d of term %d: %w: install the version of the leader or a newer one, "+
			"then start this node again", e.Index, e.Term, err)
	}
	return fmt.Errorf("cannot apply log entry %d of term %d: %w: the log of this node is damaged: %s",
		e.Index, e.Term, err, advice.NewNode)
}

func applyError(err error) error {
	switch {
	case errors.Is(err, ErrForeignLog):
		return fmt.Errorf("%w: %s", err, advice.NewNode)
	case errors.Is(err, ErrDiverged):
		return err
	case errors.Is(err, attendance.ErrUnknownLevel):
		return fmt.Errorf("%w: install the newer version, then start this node again", err)
	}
	return fmt.Errorf("cannot write the state: %w: check the disk, then start this node again", err)
}
