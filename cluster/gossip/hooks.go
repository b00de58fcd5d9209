package gossip

import (
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/hashicorp/memberlist"

	"github.com/hadir-school/hadir/internal/logs"
)

var (
	errForeign  = errors.New("gossip: node of another cluster")
	errLoopback = errors.New("gossip: a cluster key is required for nodes that are not on loopback")
	errName     = errors.New("gossip: name and server id differ")
)

// local is the current description of this node.
type local struct {
	meta    Meta
	encoded []byte
}

// hooks implements memberlist's delegates, except for events. They publish this node's description, and keep out nodes
// that must not become members, such as the nodes of another cluster on the same network. No method blocks.
type hooks struct {
	local    atomic.Pointer[local]
	loopback bool // there is no cluster key, so only nodes on loopback are accepted
	limit    *logs.Limit
	logger   *slog.Logger
}

var (
	_ memberlist.Delegate         = (*hooks)(nil)
	_ memberlist.AliveDelegate    = (*hooks)(nil)
	_ memberlist.MergeDelegate    = (*hooks)(nil)
	_ memberlist.ConflictDelegate = (*hooks)(nil)
)

// NodeMeta implements memberlist.Delegate. encode has checked the size.
func (h *hooks) NodeMeta(int) []byte { return h.local.Load().encoded }

// NotifyMsg implements memberlist.Delegate. No messages are sent.
func (h *hooks) NotifyMsg([]byte) {}

// GetBroadcasts implements memberlist.Delegate. There are no broadcasts.
func (h *hooks) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState implements memberlist.Delegate. The only state is Meta.
func (h *hooks) LocalState(bool) []byte { return nil }

// MergeRemoteState implements memberlist.Delegate.
func (h *hooks) MergeRemoteState([]byte, bool) {}

// NotifyAlive rejects nodes that must not become members.
func (h *hooks) NotifyAlive(n *memberlist.Node) error {
	err := h.check(n)
	if err != nil && h.limit.Allow("alive "+n.Name) {
		h.logger.Warn("gossip node ignored", "node", n.Name, "addr", n.Address(), "error", err)
	}
	return err
}

// NotifyMerge rejects a state exchange with a node that knows only invalid members. A mixed list is
// accepted, because a fresh node may know two clusters and must be able to join one; NotifyAlive
// then checks each node.
func (h *hooks) NotifyMerge(peers []*memberlist.Node) error {
	var last error
	for _, n := range peers {
		if last = h.check(n); last == nil {
			return nil
		}
	}
	if last != nil && h.limit.Allow("merge "+peers[0].Name) {
		h.logger.Warn("gossip merge refused", "node", peers[0].Name, "addr", peers[0].Address(), "error", last)
	}
	return last
}

// NotifyConflict logs two addresses for one server id: either a copied data directory, or a node
// that has moved and whose old address is not dead yet.
func (h *hooks) NotifyConflict(existing, other *memberlist.Node) {
	if h.limit.Allow("conflict " + other.Name) {
		h.logger.Warn("gossip node has two addresses", "node", other.Name, "known", existing.Address(), "other", other.Address())
	}
}

// check returns the reason why n must not become a member, or nil.
func (h *hooks) check(n *memberlist.Node) error {
	self := h.local.Load().meta
	if n.Name == self.ID {
		return nil // memberlist handles descriptions of this node
	}
	meta, err := metaOf(n)
	switch {
	case err != nil:
		return err
	case h.loopback && !n.Addr.IsLoopback():
		return errLoopback
	case !sameCluster(self.ClusterID, meta.ClusterID):
		return fmt.Errorf("%w: %q, this node belongs to %q", errForeign, meta.ClusterID, self.ClusterID)
	default:
		return nil
	}
}
