package schooltest

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// This file makes a School act as a node: it implements access.Node by applying each command directly to the real state
// machine, without Raft.

// open creates an empty state for the school.
func (s *School) open() {
	s.T.Helper()
	s.openAt(filepath.Join(scratch.Dir(s.T), "state.db"))
}

// openAt opens or creates the state in a file.
func (s *School) openAt(path string) {
	s.T.Helper()
	// The large map lets a test write while it holds a transaction for reading.
	options := store.Options{NoSync: true, MmapSize: 1 << 26}
	state, err := store.OpenState(path, options)
	s.Must(err)
	s.T.Cleanup(func() { s.Must(state.Close()) })

	s.State = state
	s.machine = fsm.New(state, fsm.Options{Halt: func(reason error) { s.T.Error(reason) }})
}

// apply decides commands in one entry of the log, at the present time.
func (s *School) apply(commands ...attendance.Command) (outcomes []attendance.Outcome, index uint64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1}, ProposedAt: s.Now(),
		Commands: commands,
	})
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %w", cluster.ErrInvalid, err)
	}

	entry := fsm.Entry{Index: s.applied.Load() + 1, Term: 1, Data: data}
	decided, err := s.machine.Apply([]fsm.Entry{entry})
	if err != nil {
		return nil, 0, err
	}
	s.log = append(s.log, entry)
	s.applied.Store(entry.Index)
	return decided[0], entry.Index, nil
}

// Entries returns the number of entries that the state consists of.
func (s *School) Entries() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.log)
}

// Restore simulates the restore of a backup that was taken after the given number of log entries; see Entries. It goes
// back to that state and begins a new epoch, a new history of events. It replaces State, so no other method may run
// meanwhile.
func (s *School) Restore(entries int) {
	s.T.Helper()
	epoch := s.Meta().Epoch + 1
	// A Loss records where a restore has cut off the history. The log lacks the losses, so they are copied.
	var earlier []store.Loss
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		earlier, err = tx.Losses()
		return err
	}))
	s.log = slices.Clone(s.log[:entries])
	s.open()
	_, err := s.machine.Apply(s.log)
	s.Must(err)

	s.Must(s.State.Update(func(tx *store.Tx) error {
		for _, loss := range earlier {
			if loss.Seq < tx.Meta().Seq {
				s.Must(tx.AddLoss(loss))
			}
		}
		// Record this restore's loss under the epoch that it ends, and then begin the new epoch.
		tx.SetMeta(func(m *store.Meta) { m.Epoch = epoch - 1 })
		loss := store.LossAfter(tx.Meta(), s.Now())
		tx.SetMeta(func(m *store.Meta) { m.Epoch = epoch })
		return tx.AddLoss(loss)
	}))
}

// Name implements access.Node.
func (*School) Name() string { return "n1" }

// Applied implements access.Node.
func (s *School) Applied() uint64 { return s.applied.Load() }

// Acknowledged implements access.Node. The state has each decision before Propose returns it.
func (s *School) Acknowledged() uint64 { return s.Applied() }

// AwaitAcknowledged implements access.Node.
func (s *School) AwaitAcknowledged(context.Context) uint64 { return s.Applied() }

// CatchUp implements access.Node.
func (*School) CatchUp(context.Context) error { return nil }

// Status implements access.Node. The node leads a cluster of one.
func (s *School) Status() cluster.Status {
	self := cluster.NodeStatus{Name: s.Name(), State: cluster.Leader, Voter: true, Reachable: true}
	return cluster.Status{Node: self.Name, Leader: self.Name, Term: 1, Quorum: 1, Nodes: []cluster.NodeStatus{self}}
}

// Principals implements access.Node.
func (s *School) Principals() *store.Principals { return s.State.Principals() }

// Meanwhile makes other run just before the next proposal, that is, between a use case's check and its decision.
func (s *School) Meanwhile(other func()) { s.meanwhile.Store(&other) }

// Propose implements access.Node. Like a real node, it gives a check-in the time at which it was received.
func (s *School) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if err := ctx.Err(); err != nil {
		return cluster.Result{}, err
	}
	if other := s.meanwhile.Swap(nil); other != nil {
		(*other)()
	}
	if checkIn, ok := req.Command.Body.(attendance.CheckIn); ok && !checkIn.WallClock {
		checkIn.Age = attendance.Millis(max(0, s.Clock.Now().Sub(req.ReceivedAt)) / time.Millisecond)
		req.Command.Body = checkIn
	}

	outcomes, index, err := s.apply(req.Command)
	if err != nil {
		return cluster.Result{}, err
	}
	return cluster.Result{Outcome: outcomes[0], Leader: s.Name(), Term: 1, Index: index}, nil
}

// Read implements access.Node. The state is always fresh.
func (s *School) Read(_ context.Context, _ cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	return cluster.Freshness{Index: s.Applied(), AsOf: s.Clock.Now()}, s.State.View(func(tx *store.ReadTx) error {
		tx.SetNow(attendance.MillisOf(s.Clock.Now()))
		return f(tx)
	})
}
