package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/store"
)

// A node with a damaged state.db replaces that one file by a checked copy from another member. Its identity, votes,
// log and outbox stay, so raft's promises hold throughout. Until then it keeps its snapshots and its log as they are:
// they are what a person can rebuild the state from.

// catchUpTimeout bounds the wait for this node's log to have the last entry of a copy.
const catchUpTimeout = 30 * time.Second

var errNoSource = errors.New("no other node with healthy data answers")

// damaged reports whether damage was found in this node's state.db.
func (r *replica) damaged() bool { return r.state.Damage() != nil }

// fit reports whether a peer could lead, or send a copy of its state.
func (p probe) fit() bool { return p.stall == "" && !p.damaged }

// canLead reports whether the server's state and disk give it no reason to transfer leadership again.
func (p probe) canLead() bool { return p.fit() && !p.diskLow }

// repairer repairs the state of a node. It runs in takeSnapshots, so no snapshot or purge shortens the log meanwhile.
type repairer struct {
	*Node
	reported bool
	limit    *logs.Limit
}

// repair makes one attempt to replace a damaged state, and reports whether the state is free of known damage.
func (r *repairer) repair(ctx context.Context) (healthy bool) {
	r.dropDamagedFile()
	damage := r.state.Damage()
	if damage == nil {
		r.reported = false
		return true
	}
	if !r.reported {
		r.log.Error("state.db is damaged, asking the other nodes for a copy: check the disk", "error", damage)
		r.reported = true
	}

	from, err := r.repairFromAny(ctx)
	if err != nil {
		if ctx.Err() == nil && r.limit.Allow("repair") {
			r.log.Error("cannot repair state.db yet, keeping all files", "error", err)
		}
		return false
	}
	r.reported = false
	r.log.Warn("replaced the damaged state.db by a copy: check the disk", "from", from)
	if r.snapshotIndex() > 0 { // the damage may be older than the last snapshot
		if err := r.renewSnapshots(); err != nil && ctx.Err() == nil {
			r.log.Warn("cannot take a snapshot", "error", err)
		}
	}
	return true
}

// repairFromAny tries the other members, and returns the name of the one that has helped.
func (n *Node) repairFromAny(ctx context.Context) (from string, failed error) {
	for _, s := range n.servers() {
		if p := n.peers.get(s.target.ID); s.self || !p.reachable(n.clock.Now()) || !p.fit() {
			continue
		}
		err := n.repairFrom(ctx, s)
		if err == nil {
			return s.name(), nil
		}
		failed = errors.Join(failed, fmt.Errorf("%s: %w", s.name(), err))
	}
	return "", errors.Join(errNoSource, failed)
}

func (n *Node) repairFrom(ctx context.Context, s server) error {
	if err := datadir.Reserve(n.cfg.Free, uint64(n.stateSize())); err != nil {
		return err
	}
	delivered, err := n.adapter.Delivered()
	if err != nil {
		return err
	}
	copied := bufio.NewReader(n.readCopy(ctx, s, delivered))
	if _, err := copied.Peek(1); err != nil { // Receive would call a refusal a damaged backup
		return err
	}
	path, header, err := store.Receive(ctx, copied, n.cfg.DataDir, n.state.Options())
	if err != nil {
		return err
	}
	if err := n.installCopy(ctx, path, header); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

func (n *Node) installCopy(ctx context.Context, path string, header store.Header) error {
	// The free pages of the copy may have data that this node has purged already.
	if err := n.own.SetPurged(0); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	for {
		err := n.adapter.Repair(path, header, n.logs)
		if !errors.Is(err, fsm.ErrCopyAhead) || n.pause(ctx, pollEvery, nil) != nil {
			return err
		}
	}
}

// leaveDamage transfers leadership from a damaged node to a healthy voter, if there is one.
func (l *leaderLoop) leaveDamage(ctx context.Context) {
	if s, ok := l.successorOfDamaged(); ok {
		if err := l.transferTo(ctx, s.target); err != nil {
			l.log.Warn("cannot transfer leadership", "to", s.name(), "error", err)
		}
	}
}

// successorOfDamaged returns a voter that should lead instead of this node, if this node is damaged.
func (n *Node) successorOfDamaged() (server, bool) {
	if !n.damaged() {
		return server{}, false
	}
	return n.transferTarget(peerProbe.canLead)
}

// openState opens state.db. A member of a group sets a file aside that is too damaged to open: raft then rebuilds the
// state from the newest snapshot and the log. A single node leaves that decision to a person.
func (n *Node) openState() (err error) {
	path := n.path(datadir.State)
	opts := store.Options{
		Migrating: n.noteMigration, BeforeCommit: func() error { return n.cfg.BeforeWrite(datadir.State) },
	}
	n.state, err = store.OpenState(path, opts)
	if !errors.Is(err, store.ErrCorrupt) || len(n.seen.highest) == 0 {
		return err
	}
	if failed := os.Rename(path, n.path(datadir.DamagedState)); failed != nil {
		return errors.Join(err, failed)
	}
	n.log.Error("state.db is damaged, rebuilding it from the snapshot and the log: check the disk", "error", err)
	n.state, err = store.OpenState(path, opts)
	return err
}

// dropDamagedFile deletes what openState has set aside, once the rebuilt state is up to date. The file has personal
// data that no purge reaches.
func (n *Node) dropDamagedFile() {
	if n.Freshness().Stale {
		return
	}
	if err := os.Remove(n.path(datadir.DamagedState)); err != nil && !errors.Is(err, os.ErrNotExist) {
		n.log.Warn("cannot delete a file", "error", err)
	}
}

// dropRefusedSnapshot deletes a damaged snapshot from the leader. raft stores one before it restores it, and would
// begin the next start with it.
func (n *Node) dropRefusedSnapshot(reason error) {
	if !n.member() {
		return // raft is starting with a snapshot of its own
	}
	n.log.Error("refused a damaged snapshot: check the disks of the leader and of this node", "error", reason)
	if err := n.snapshots.removeAfter(n.raftApplied()); err != nil {
		n.log.Warn("cannot delete a file", "error", err)
	}
}
