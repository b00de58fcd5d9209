package fsm

import (
	"errors"

	"github.com/hadir-school/hadir/store"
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
