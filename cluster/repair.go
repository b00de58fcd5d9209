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

// A node with a damaged state.db replaces that file with a verified copy from another member (statecopy.go). It keeps
// its identity, votes, log and queued check-ins, so the repair does not affect Raft's guarantees. Until the repair
// succeeds, the node takes no snapshots and does not compact its log, because an operator may need both to rebuild the
// state.

// catchUpTimeout bounds the wait for this node's log to reach the last entry that a copy contains.
const catchUpTimeout = 30 * time.Second

var errNoSource = errors.New("no other node with healthy data answers")

// damaged reports whether damage was found in this node's state.db.
func (r *replica) damaged() bool { return r.state.Damage() != nil }

// fit reports whether the server that sent the status p is making progress and is undamaged, so that it could lead or
// send a copy of its state.
func (p probe) fit() bool { return p.stall == "" && !p.damaged }

// canLead reports whether a server is fit and has disk space. Any other server would give up leadership again at once.
func (p probe) canLead() bool { return p.fit() && !p.diskLow }

// repairer repairs the state of a node. It runs in takeSnapshots, so neither a snapshot nor a purge of deleted personal
// data shortens the log meanwhile.
type repairer struct {
	*Node
	reported bool // the current damage has been logged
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
			r.snapshots.unreadable.Store(true) // replaceDamagedSnapshot tries again.
		}
	}
	return true
}

// repairFromAny tries to get a copy from each fit member in turn, and returns the name of the member that supplied it.
func (n *Node) repairFromAny(ctx context.Context) (from string, failed error) {
	for _, s := range n.servers() {
		// The source must be another member that responds and is healthy.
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

// repairFrom downloads a copy of the state from s, and installs it. The copy must contain all entries that Raft has
// already delivered to this node, because Raft will not deliver them again.
func (n *Node) repairFrom(ctx context.Context, s server) error {
	if err := datadir.Reserve(n.cfg.Free, uint64(n.stateSize())); err != nil {
		return err
	}
	delivered, err := n.adapter.Delivered()
	if err != nil {
		return err
	}
	copied := bufio.NewReader(n.readCopy(ctx, s, delivered))
	if _, err := copied.Peek(1); err != nil { // Receive would report a failed request as a damaged backup.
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

// installCopy replaces state.db with the copy at path. If the copy is ahead of this node's log, it waits for the log.
func (n *Node) installCopy(ctx context.Context, path string, header store.Header) error {
	// The copy's free pages may contain deleted data that this node has already purged, so the purge must run again.
	if err := n.nodeDB.SetPurged(0); err != nil {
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

// openState opens state.db. If the file is too damaged to open, and this node has ever had a peer, openState renames
// the file and starts with an empty state. Raft then rebuilds the state from the newest snapshot and the log. A node
// without peers returns the error instead, and leaves the decision to an operator.
func (n *Node) openState() (err error) {
	path := n.path(datadir.State)
	opts := store.Options{BeforeCommit: func() error { return n.cfg.BeforeWrite(datadir.State) }}
	n.state, err = store.OpenState(path, opts)
	// n.seen.highest lists every peer that has ever connected.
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

// dropDamagedFile deletes the file that openState has renamed, once the rebuilt state is up to date. The file contains
// personal data, and no purge would erase it.
func (n *Node) dropDamagedFile() {
	if n.Freshness().Stale {
		return
	}
	if err := os.Remove(n.path(datadir.DamagedState)); err != nil && !errors.Is(err, os.ErrNotExist) {
		n.log.Warn("cannot delete a file", "error", err)
	}
}

// dropRefusedSnapshot deletes a snapshot from the leader that has turned out to be damaged. Raft stores a snapshot
// before it loads it, and would try to load it again at the next start.
func (n *Node) dropRefusedSnapshot(reason error) {
	if !n.member() {
		return // raft is starting with a snapshot of its own
	}
	n.log.Error("refused a damaged snapshot: check the disks of the leader and of this node", "error", reason)
	if err := n.snapshots.removeAfter(n.raftApplied()); err != nil {
		n.log.Warn("cannot delete a file", "error", err)
	}
}
