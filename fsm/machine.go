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

// ErrHalted means that the machine has stopped permanently. Options.Halt has received the reason.
var ErrHalted = errors.New("state machine has stopped")

// Options configure a Machine.
type Options struct {
	// Halt ends the process. It is called at most once, with an error that states the cause and the remedy. If it
	// returns, as in tests, every later write fails with ErrHalted.
	Halt func(reason error)
	// Later, if set, lets check-ins share a database commit. It is called when the entries up to index are applied but
	// uncommitted. The owner must call Sync soon, but not from within Later. If Later is nil, Apply always commits.
	Later func(index uint64)
	// Backlog, if set, reports whether this node is a follower with further entries to apply after index. Commands of
	// every kind then share a commit, so that a node with a slow disk catches up. It needs Later.
	Backlog func(index uint64) bool
	// Repairable makes the machine suspend itself instead of halting when it finds the state corrupt. The owner must
	// then call Raft.Repair.
	Repairable bool
	// Failpoint, if set, is called with the name of each place at which tests simulate a crash.
	Failpoint func(name string)

	keepExpired bool // set by tests that compare a machine with and without the deletion of expired data
}

// Commit describes the changes of one transaction, for subscribers.
type Commit struct {
	Index    uint64   // applied raft index
	Term     uint64   // term of that index
	FirstSeq uint64   // sequence number of the first of Events, which have no gaps
	Events   [][]byte // stored form, in order; read only
	Restored bool     // a snapshot replaced the whole state

	Epoch uint64          // history epoch of the state
	Chain attendance.Hash // chain hash after the state's last event
}

// commitOf describes a transaction that has appended events, and has left the state at meta.
func commitOf(meta store.Meta, events [][]byte) Commit {
	return Commit{
		Index: meta.Applied, Term: meta.Term, FirstSeq: meta.Seq + 1 - uint64(len(events)), Events: events,
		Epoch: meta.Epoch, Chain: meta.Chain,
	}
}

// LastSeq returns the seq of the last event, or FirstSeq − 1 if there is none.
func (c Commit) LastSeq() uint64 { return c.FirstSeq + uint64(len(c.Events)) - 1 }

// Machine applies the replicated log to the state. One goroutine at a time may call Apply,
// Configure and Restore, in log order. All other methods are safe for concurrent use.
type Machine struct {
	state *store.State
	opts  Options

	// writing guards open and urgent, and keeps commits in order. It is a channel because its holder may wait for a
	// disk: virtual time (testing/synctest) stands still while a goroutine waits for a mutex.
	writing chan struct{}
	open    *store.Tx     // contains the applied but uncommitted entries; nil if there are none
	urgent  bool          // open contains a change other than a check-in, which must be committed soon
	writes  atomic.Uint64 // see Writes

	applying  chan struct{} // held during raft's calls, and by the last step of a repair
	suspended atomic.Bool   // the state is corrupt, and waits for a repair

	mu          sync.Mutex // guards the fields below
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

// Apply applies entries that Raft has committed, and returns the outcomes of each entry's commands.
//
// The outcomes are final, because a quorum has stored the entries. Their effects are on disk and visible to readers
// when Apply returns or, if it has called Options.Later, after the next database commit.
//
// The only errors are ErrSuspended and ErrHalted. In both cases, the caller must discard the outcomes.
func (m *Machine) Apply(entries []Entry) ([][]attendance.Outcome, error) {
	// Decoding comes first, so that an unreadable entry stops the node before the batch changes anything.
	contents, err := decodeEntries(entries)
	if err != nil {
		return nil, m.halt(err)
	}

	outcomes := make([][]attendance.Outcome, len(entries))
	err = m.write(onlyCheckIns(contents), func(tx *store.Tx) error {
		for i, entry := range entries {
			decided, err := m.applyEntry(tx, entry, contents[i])
			if err != nil {
				return err
			}
			outcomes[i] = decided
		}
		return nil
	})
	return outcomes, err
}

// decodeEntries decodes all entries, or returns an error for the first that is unreadable.
func decodeEntries(entries []Entry) ([]attendance.Entry, error) {
	contents := make([]attendance.Entry, len(entries))
	for i, entry := range entries {
		content, err := attendance.DecodeEntry(entry.Data)
		if err != nil {
			return nil, decodeError(entry, err)
		}
		contents[i] = content
	}
	return contents, nil
}

// onlyCheckIns reports whether entries contain only check-ins and uploads from attendance machines, whose commit may be
// deferred. Other commands are committed immediately, or when a follower has caught up, so that a change such as a
// revoked permission takes effect.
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

// Configure stores an encoded Raft configuration for the tools that inspect a stopped node. Like Apply, it advances
// the applied index, skips a replay, and fails only with ErrSuspended or ErrHalted.
func (m *Machine) Configure(index, term uint64, configuration []byte) error {
	return m.write(false, func(tx *store.Tx) error {
		before := tx.Meta()
		if err := checkOrder(before, index, term); err != nil {
			return err
		}
		if index <= before.Applied {
			return nil
		}
		tx.SetMeta(func(meta *store.Meta) { meta.Applied, meta.Term = index, term })
		return tx.PutConfiguration(configuration)
	})
}

// Writes returns a counter for detecting a stalled disk. It is incremented before and after each write or commit, so it
// is odd while one is in progress. Restores are not counted. Writes never blocks.
func (m *Machine) Writes() uint64 { return m.writes.Load() }

// hold acquires a channel that serves as a lock, and returns the function that releases it.
func hold(lock chan struct{}) (release func()) {
	lock <- struct{}{}
	return func() { <-lock }
}

// lock acquires m.writing, and counts the start of a write.
func (m *Machine) lock() {
	m.writing <- struct{}{}
	m.writes.Add(1)
}

// unlock counts the end of a write, and releases m.writing.
func (m *Machine) unlock() {
	m.writes.Add(1)
	<-m.writing
}

// write runs change in the open transaction, and commits it. It leaves the commit to Sync if every change in the
// transaction was made with mayDefer, or if there is a backlog.
//
// Any failure halts or suspends the machine, and discards the whole transaction. The deferred entries in it are not
// lost: the log still contains them.
func (m *Machine) write(mayDefer bool, change func(*store.Tx) error) error {
	m.lock()
	defer m.unlock()
	if err := m.err(); err != nil {
		return err
	}

	if err := m.begin(); err != nil {
		return m.fail(err)
	}
	if err := store.Guard(func() error { return change(m.open) }); err != nil {
		m.drop()
		return m.fail(m.explain(err))
	}

	m.urgent = m.urgent || !mayDefer
	index := m.open.Meta().Applied
	// Defer the commit if the transaction has only check-ins, or if this follower is still catching up.
	if m.opts.Later != nil && (!m.urgent || m.opts.Backlog != nil && m.opts.Backlog(index)) {
		m.opts.Later(index)
		return nil
	}
	return m.commit()
}

// begin opens a transaction unless one is open. The caller must hold m.writing.
func (m *Machine) begin() error {
	if m.open != nil {
		return nil
	}
	m.urgent = false
	return store.Guard(func() (err error) {
		m.open, err = m.state.Write()
		return err
	})
}

// Sync commits everything that was applied, and calls the subscribers. The errors are those of Apply.
func (m *Machine) Sync() error {
	m.lock()
	defer m.unlock()
	if err := m.err(); err != nil {
		m.drop()
		return err
	}
	if m.open == nil {
		return nil
	}
	return m.commit()
}

// drop rolls back the open transaction, if any. The caller must hold m.writing.
func (m *Machine) drop() {
	if m.open != nil {
		m.open.Rollback()
		m.open = nil
	}
}

// commit commits the open transaction and then notifies the subscribers. A failure halts or suspends the machine. The
// caller must hold m.writing.
func (m *Machine) commit() error {
	tx := m.open
	m.open = nil
	if err := store.Guard(tx.Commit); err != nil {
		return m.fail(err)
	}
	meta, events := tx.Meta(), tx.Appended()
	m.publish(commitOf(meta, events))
	return nil
}

// install replaces the state with the verified snapshot at path, which must contain every applied entry. A failure
// halts the machine.
func (m *Machine) install(path string) error {
	defer hold(m.writing)()
	m.drop()
	if err := m.replace(path); err != nil {
		return m.halt(fmt.Errorf("cannot install the snapshot: %w: check the disk, then start this node again", err))
	}
	return nil
}

// replace swaps in the database at path, ends a suspension, and notifies the subscribers.
func (m *Machine) replace(path string) error {
	if err := m.state.Replace(path); err != nil {
		return err
	}
	m.suspended.Store(false)
	var commit Commit
	if err := m.state.View(func(tx *store.ReadTx) error {
		commit = commitOf(tx.Meta(), nil)
		commit.Restored = true
		return nil
	}); err != nil {
		return err
	}
	m.publish(commit)
	return nil
}

// publish calls the subscribers, without holding m.mu.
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

// halt stops the machine, and returns ErrHalted wrapped with the first reason. Only the first call invokes
// Options.Halt.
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

// decodeError adds the entry's position and the operator's remedy to a decoding error.
func decodeError(e Entry, err error) error {
	err = fmt.Errorf("cannot apply log entry %d of term %d: %w", e.Index, e.Term, err)
	if errors.Is(err, attendance.ErrUnknownLevel) || errors.Is(err, attendance.ErrUnknownOp) {
		return fmt.Errorf("%w: install the version of the leader or a newer one, then start this node again", err)
	}
	return fmt.Errorf("%w: the log of this node is damaged: %s", err, advice.NewNode)
}

// applyError adds the operator's remedy to the error of a failed write.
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
