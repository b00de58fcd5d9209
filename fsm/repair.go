package fsm

import (
	"errors"

	"github.com/hadir-school/hadir/store"
)

// The state can be rebuilt from the Raft log, so corruption of the state does not have to end the process. A machine
// that detects corruption is suspended: it changes nothing and discards the entries that Raft delivers, while Raft
// continues to store entries and to vote. The suspension ends when [Raft.Repair] or a snapshot from the leader replaces
// the state.

var (
	// ErrSuspended means that the machine applies nothing until its damaged state is replaced.
	ErrSuspended = errors.New("state machine waits for a repair of its state")
	// ErrCopyAhead means that the copy of the state passed to [Raft.Repair] includes entries that Raft has not yet
	// delivered to this node. The caller may try again.
	ErrCopyAhead = errors.New("the copy is ahead of this node's log")
)

// Suspended reports whether the machine waits for a repair.
func (m *Machine) Suspended() bool { return m.suspended.Load() }

// fail handles the error of a write. It suspends the machine if err reports corruption and the machine is repairable.
// Otherwise, it halts the machine.
func (m *Machine) fail(err error) error {
	if !m.opts.Repairable || !errors.Is(err, store.ErrCorrupt) {
		return m.halt(applyError(err))
	}
	m.state.MarkDamaged(err)
	m.suspended.Store(true)
	return ErrSuspended
}

// explain checks whether corruption caused err, the error from applying an entry. If the machine is repairable and its
// state is corrupt, explain returns the corruption error. Otherwise, it returns err. The check is needed because
// corruption can also appear as a missing row, or as a history that differs from the leader's.
func (m *Machine) explain(err error) error {
	if !m.opts.Repairable || errors.Is(err, store.ErrCorrupt) {
		return err
	}
	if damage := m.state.Check(); errors.Is(damage, store.ErrCorrupt) {
		return damage
	}
	return err
}
