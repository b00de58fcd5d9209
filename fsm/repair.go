package fsm

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"hadir/store"
)

// The state follows from the log, so damage in it need not end the process. A machine that meets some is suspended:
// it changes nothing and drops the entries that raft delivers, while raft goes on storing them and voting. Repair
// or a snapshot from the leader ends that.

var (
	// ErrSuspended means that the machine applies nothing until its damaged state is replaced.
	ErrSuspended = errors.New("state machine waits for a repair of its state")
	// ErrCopyAhead means that a copy has entries that raft has not delivered yet. The caller may try again.
	ErrCopyAhead = errors.New("the copy is ahead of this node's log")
)

// Suspended reports whether the machine waits for a repair.
func (m *Machine) Suspended() bool { return m.suspended.Load() }

// fail suspends the machine if the error of a write is damage and a repair is possible, and halts it otherwise.
func (m *Machine) fail(err error) error {
	if !m.opts.Repairable || !errors.Is(err, store.ErrCorrupt) {
		return m.halt(applyError(err))
	}
	m.state.MarkDamaged(err)
	m.suspended.Store(true)
	return ErrSuspended
}

// explain returns the damage of the state if there is some, else the error of an entry. Damage may also show as a
// missing row or as another history.
func (m *Machine) explain(err error) error {
	if !m.opts.Repairable || errors.Is(err, store.ErrCorrupt) {
		return err
	}
	if damage := m.state.Check(); errors.Is(damage, store.ErrCorrupt) {
		return damage
	}
	return err
}

// Delivered returns the last entry that the state has or that raft has delivered. All entries up to it are committed.
func (r *Raft) Delivered() (index uint64, err error) {
	err = r.state.View(func(tx *store.ReadTx) error {
		index = max(tx.Meta().Applied, r.lastReceived.Load())
		return nil
	})
	return index, err
}

// Repair replaces the state by the copy that store.Receive has put at path. It first applies the entries to the copy
// that were delivered since, so the state never goes back, and is never ahead of the log. raft notices nothing.
// After an error the file at path is the caller's.
func (r *Raft) Repair(path string, h store.Header, logs raft.LogStore) error {
	delivered, err := r.Delivered()
	if err := cmp.Or(err, r.checkCluster(h)); err != nil {
		return err
	}
	if h.Index > delivered {
		return ErrCopyAhead
	}
	state, err := store.OpenState(path, r.state.Options())
	if err != nil {
		return err
	}
	copied := &Raft{Machine: New(state, Options{Halt: func(error) {}})} // each call returns the reason as its error
	if err := copied.catchUp(r, logs); err != nil {
		return errors.Join(err, state.Close())
	}

	defer hold(r.applying)() // only for the entries that have come during the first round
	if err := errors.Join(copied.catchUp(r, logs), state.Close()); err != nil {
		return err
	}
	return r.install(path)
}

// catchUp applies the entries of the log that were delivered to another machine.
func (r *Raft) catchUp(other *Raft, logs raft.LogStore) error {
	const batchSize = 64
	from, err := r.Delivered()
	if err != nil {
		return err
	}
	to, err := other.Delivered()
	if err != nil {
		return err
	}

	var batch []*raft.Log
	for index := from + 1; index <= to; index++ {
		entry := new(raft.Log)
		if err := logs.GetLog(index, entry); err != nil {
			return fmt.Errorf("cannot read log entry %d for the copy: %w", index, err)
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration {
			batch = append(batch, entry)
		}
		if len(batch) == batchSize || index == to {
			r.ApplyBatch(batch)
			if err := r.err(); err != nil {
				return fmt.Errorf("cannot bring the copy up to date: %w", err)
			}
			batch = nil
		}
	}
	return nil
}
