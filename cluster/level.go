package cluster

import (
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// This file keeps the command level, the version of the commands in the log, between attendance.MinLevel and
// attendance.Level. The level never falls, so the code above this package needs no knowledge of it.
//
// A new cluster, or data from an old release, starts below MinLevel. The leader raises the level before any other
// command, even if members are down, because it refuses a member that is too old (outdated.go). The step to
// attendance.Level waits for all members, so that they can be upgraded one at a time.

// errLevelPending means that the leader has yet to raise the command level, or to apply the entry that raised it.
var errLevelPending = fmt.Errorf("%w: the leader has not reached the command level yet", ErrNoLeader)

// level returns the command level in the state, or 0 if the state is unreadable.
func (r *replica) level() uint32 {
	m, err := r.meta()
	if err != nil {
		return 0
	}
	return m.Level
}

// fit returns the command in a form that every member can apply, or ErrUpgrading; see [attendance.Command.Fit].
func (r *replica) fit(c attendance.Command) (attendance.Command, error) {
	if c.Level() <= attendance.MinLevel { // Most commands need no read of the state.
		return c, nil
	}
	c, ok := c.Fit(r.level())
	if !ok {
		return attendance.Command{}, ErrUpgrading
	}
	return c, nil
}

// neededLevel returns the lowest command level at which a batch may be proposed.
func neededLevel(batch []*pending) uint32 {
	level := attendance.MinLevel
	for _, p := range batch {
		level = max(level, p.command.Level())
	}
	return level
}

// commonLevel returns the highest command level that every member is known to support. A member that is unreachable may
// return with the previous release.
func (n *Node) commonLevel() uint32 {
	level, now := n.cfg.level, n.clock.Now()
	for _, s := range n.servers() {
		if s.self {
			continue
		}
		p := n.peers.get(s.target.ID)
		if !p.reachable(now) {
			return min(level, attendance.MinLevel)
		}
		level = min(level, p.level)
	}
	return level
}

// probeAll probes the other members, and waits until each has responded or timed out.
func (n *Node) probeAll(ctx context.Context) {
	var wg sync.WaitGroup
	for _, s := range n.servers() {
		if !s.self {
			wg.Go(func() { n.probe(ctx, s) })
		}
	}
	wg.Wait()
}

// raiseLevel raises the command level to commonLevel. After a failure, the next round of the leader loop tries again.
func (l *leaderLoop) raiseLevel(ctx context.Context) {
	if l.commonLevel() <= l.level() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	// The lock keeps out the admission of a member of the previous release, and a restore.
	if err := l.change(ctx, func(configuration) error { return l.applyLevel(l.commonLevel()) }); err != nil {
		l.log.Debug("cannot raise the command level", "error", err)
	}
}

// applyLevel appends an entry that raises the command level, and waits until it is applied. It bypasses the batcher and
// its checks, because it must also succeed while the time is unknown.
func (l *leaderLoop) applyLevel(to uint32) error {
	if l.machine.Suspended() {
		return fsm.ErrSuspended
	}
	m, err := l.meta()
	if err != nil || to <= m.Level {
		return err
	}

	m.Cluster = l.clusterID() // The state of a new cluster has no id yet.
	data, err := encodeAtStoredTime(m, l.cfg.Rand, l.system(attendance.SetLevel{Level: to}))
	if err != nil {
		return err
	}
	if err := l.wait(l.raft.Apply(data, enqueueTimeout)); err != nil {
		return err
	}
	l.log.Info("raised the command level", "from", m.Level, "to", to)
	return nil
}

// encodeAtStoredTime returns the next log entry for the state that m describes. The entry has the time of the
// replicated clock, because a wrong system clock would advance that clock.
func encodeAtStoredTime(m store.Meta, rand io.Reader, commands ...attendance.Command) ([]byte, error) {
	entry, err := attendance.NewEntry(m.Level, m.Cluster, max(m.Clock, beforeGenesis), rand)
	if err != nil {
		return nil, err
	}
	entry.Commands = commands
	return attendance.EncodeEntry(entry)
}
