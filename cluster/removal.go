package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// Remove permanently removes the server with the given id or name from the cluster. It may be called on any node, and
// blocks until the change is committed or ctx is done. If the server is the leader, it transfers leadership first. The
// removed server stops when it learns of its removal, and its data remains on disk.
//
// After [ErrUnknownServer], [ErrQuorumAtRisk] or [ErrNoLeader], the membership is unchanged. After [ErrUnknown], the
// server may have been removed: check [Node.Status], or call Remove again.
func (n *Node) Remove(ctx context.Context, who string) error {
	unknown := false
	for {
		changed := n.leaders.changed()
		err := n.attemptRemove(ctx, who)
		switch {
		case errors.Is(err, ErrUnknown):
			unknown = true
		case unknown && errors.Is(err, ErrUnknownServer):
			return nil // an earlier attempt has succeeded
		// Only the lack of a leader is worth a retry. This case includes success.
		case !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrNotLeader):
			return err
		}
		if n.pause(ctx, retryPause, changed) != nil {
			if unknown {
				return fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
			}
			return err
		}
	}
}

func (n *Node) attemptRemove(ctx context.Context, who string) error {
	switch {
	case n.life.Err() != nil:
		return ErrClosing
	case !n.member():
		return fmt.Errorf("%w: %w", ErrNoLeader, ErrNotMember)
	case n.isLeader():
		return n.removeServer(ctx, who)
	}
	return n.changeAtLeader(ctx, methodRemove, []byte(who))
}

// removeServer removes a server, and must run on the leader. If the server is this node, it transfers leadership
// instead and returns ErrNoLeader, so that the caller retries at the new leader.
func (n *Node) removeServer(ctx context.Context, who string) error {
	return n.change(ctx, func(c configuration) error {
		s, err := c.named(who)
		if err != nil {
			return err
		}
		id := string(s.ID)
		if err := c.checkRemoval(id, n.answers); err != nil {
			return err
		}
		if id == n.self {
			if err := n.transfer(ctx); err != nil {
				return fmt.Errorf("%w: leader %s is to be removed and cannot transfer leadership: %w", ErrNoLeader, n.cfg.Name, err)
			}
			return fmt.Errorf("%w: leader %s is to be removed and has transferred leadership", ErrNoLeader, n.cfg.Name)
		}
		if err := n.awaitChange(n.raft.RemoveServer(s.ID, unconditional, changeTimeout)); err != nil {
			return err
		}
		n.log.Warn("removed a server", "server", id)
		n.cfg.Observe.MemberChanged("removed")
		return nil
	})
}

// ErrRemoved is wrapped in the error that is passed to [Config.Halt] when this server stops after its removal.
var ErrRemoved = errors.New("this server was removed from its cluster")

// watchRemoval stops this server once it has been removed. The leader stops contacting a removed server, which
// therefore only notices that it has no leader. After staleAfter without a leader, watchRemoval asks the other servers
// in turn whether this server is still a member.
func (n *Node) watchRemoval(ctx context.Context) {
	since := n.clock.Now() // the last time that there was a leader
	for next := 0; ; next++ {
		now := n.clock.Now()
		if _, id := n.raft.LeaderWithID(); id != "" {
			since = now
		} else if now.Sub(since) >= staleAfter {
			if others := n.knownServers(); len(others) > 0 {
				// For a member, an application for admission only asks whether it is still a member.
				a, err := n.apply(ctx, others[next%len(others)])
				if err == nil && a.result == removed && n.leave(a.leader) {
					return
				}
			}
		}
		if n.awaitTick(ctx, applyEvery, n.leaders.changed()) != nil {
			return
		}
	}
}

// leave retires this server after its removal, and reports whether it did. While check-ins wait in its outbox, the
// local queue of undecided check-ins, the server keeps running instead, and forwards them to leader.
func (n *Node) leave(leader transport.Target) (left bool) {
	first := n.successor.Swap(&leader) == nil
	var outbox store.OutboxDepth
	if n.cfg.OnRemoval != nil {
		outbox = n.cfg.OnRemoval()
	}
	if outbox.Waiting > 0 {
		if first {
			n.log.Warn("removed from the cluster: stopping when the queued check-ins are decided", "waiting", outbox.Waiting)
		}
		return false
	}
	failed := ""
	if outbox.Failed > 0 {
		failed = fmt.Sprintf(", with %d failed check-ins (hadir outbox export)", outbox.Failed)
	}
	n.retire(fmt.Errorf("%w: the data of server %s stays in %s%s; to take part again, run hadir set-aside "+
		"or move that directory away, and start this node as a new one", ErrRemoved, n.self, n.cfg.DataDir, failed))
	return true
}

// retire stops the process for good: the next start fails with the same reason.
func (n *Node) retire(reason error) {
	if err := datadir.Retire(n.cfg.DataDir, n.clock.Now(), reason.Error()); err != nil {
		n.log.Error("cannot record that this node is retired: do not start it again", "error", err)
	}
	n.cfg.Halt(fmt.Errorf("%w: %w", datadir.ErrRetired, reason))
}

// knownServers returns the other servers of this cluster, from the configuration and from
// gossip.
func (n *Node) knownServers() []transport.Target {
	var out []transport.Target
	known := make(map[string]bool)
	for _, s := range n.servers() {
		known[s.target.ID] = true
		if !s.self {
			out = append(out, s.target)
		}
	}
	own := n.clusterID().String()
	for _, m := range n.gossip.Members() {
		if !m.Self && !known[m.ID] && m.ClusterID == own && m.PeerAddr != "" {
			out = append(out, transport.Target{ID: m.ID, Addr: m.PeerAddr})
		}
	}
	return out
}
