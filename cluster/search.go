package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/cluster/rpc"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
)

// This file lets members find each other after their addresses have changed, for example because the router has
// assigned new addresses overnight. To meet a member is to connect to its peer port, exchange the current addresses,
// and merge the gossip lists. The other members then learn the new addresses by gossip.

const (
	// searchEvery is the interval between two searches for missing members. It is shorter than an election, so the
	// first leader after a start rarely waits for a member at an outdated address.
	searchEvery = 400 * time.Millisecond
	meetTimeout = 3 * time.Second
)

// ErrOwnAddress means that the host passed to [Node.Find] leads to this node itself.
var ErrOwnAddress = errors.New("the address is that of this node")

// search meets the members that gossip does not list, until ctx ends. Its first round meets all members, because they
// may still know this node by an old address.
func (n *Node) search(ctx context.Context) {
	for all := true; ; all = false {
		addrs := n.searchAddrs(all)
		if _, err := n.meetAll(ctx, addrs); err != nil {
			n.log.Debug("cannot meet a member", "error", err)
		}

		wait := searchEvery
		if len(addrs) == 0 {
			wait = clock.UntilTick(n.clock, watchEvery)
		}
		if n.pause(ctx, wait, nil) != nil {
			return
		}
	}
}

// searchAddrs returns the addresses at which the missing members were admitted and last seen. If all is true, it
// includes the members that gossip lists.
func (n *Node) searchAddrs(all bool) (addrs []string) {
	c, err := n.configuration()
	if err != nil {
		return nil // shutting down
	}

	listed := n.gossip.Members()
	for _, s := range c.servers {
		id := string(s.ID)
		missing := !slices.ContainsFunc(listed, func(m gossip.Member) bool { return m.ID == id })
		// Skip this node, and the members that gossip lists unless all are wanted.
		if id == n.self || !missing && !all {
			continue
		}
		addrs = append(addrs, string(s.Address))
		if last, known := n.book.get(id); known {
			addrs = append(addrs, last)
		}
	}
	return slices.DeleteFunc(addrs, func(addr string) bool { return addr == n.listener.Addr().String() })
}

// Find looks for another member on host, and returns its name. It tries every peer port that a member is known to use.
// On success, the two nodes exchange their addresses and their lists of members. Find needs no quorum.
//
// It returns [ErrNotMember], [ErrOwnAddress], or an error from [transport.Listener.Dial]. The errors of all ports are
// joined, so the result may match several of these. A node that belongs to no cluster is reported as
// [transport.ErrWrongCluster].
func (n *Node) Find(ctx context.Context, host string) (name string, err error) {
	var addrs []string
	for _, s := range n.servers() {
		_, port, err := net.SplitHostPort(s.target.Addr)
		if err != nil {
			return "", fmt.Errorf("address of %s: %w", s.name(), err)
		}
		addrs = append(addrs, net.JoinHostPort(host, port))
	}
	if len(addrs) == 0 {
		return "", ErrNotMember
	}

	met, err := n.meetAll(ctx, addrs)
	if err != nil && len(met) == 0 { // One member is enough.
		return "", err
	}
	found := server{target: met[0]}
	n.log.Info("found a member at a given address", "peer", found.name(), "addr", found.target.Addr)
	n.probe(ctx, found) // Status shows it at once
	return found.name(), nil
}

// meetAll meets the servers at some addresses concurrently. It returns those that it has met, and the errors
// of the other addresses.
func (n *Node) meetAll(ctx context.Context, addrs []string) (met []transport.Target, failed error) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, addr := range slices.Compact(slices.Sorted(slices.Values(addrs))) {
		wg.Go(func() {
			id, err := n.meet(ctx, addr)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed = errors.Join(failed, err)
				return
			}
			met = append(met, transport.Target{ID: id, Addr: addr})
		})
	}
	wg.Wait()
	return met, failed
}

// meet exchanges addresses with the member at a peer address, joins its gossip, and returns its server id. It accepts
// any member there, because the router may have swapped the addresses of two members. The handshake verifies the
// cluster key, the cluster id and the server id.
func (n *Node) meet(ctx context.Context, addr string) (id string, err error) {
	ctx, cancel := context.WithTimeout(ctx, meetTimeout)
	defer cancel()
	peer, raw, err := n.listener.CallAt(ctx, addr, methodMeet, encodeSections([]byte(n.listener.Addr().String())))
	refusal, hasPeer := errors.AsType[*transport.RefusedError](err)
	if hasPeer && refusal.Remote {
		peer = refusal.Peer
	}
	// Record the address even if the member has refused this node. The probes then go to that address, and report the
	// refusal.
	if peer.ID != n.self && peer.ClusterID == n.clusterID().String() {
		n.book.put(transport.Target{ID: peer.ID, Addr: addr})
	}

	// Translate the errors for the operator.
	remote, refused := errors.AsType[*rpc.RemoteError](err)
	switch {
	case peer.ID == n.self:
		return "", ErrOwnAddress
	case refused && remote.Text == errForeign.Error():
		return "", fmt.Errorf("%w: %s at %s belongs to none", transport.ErrWrongCluster, peer.ID, addr)
	case err != nil:
		return "", err
	}
	sections, err := decodeSections(raw, 1)
	if err != nil {
		return "", err
	}

	// A failure is harmless: the two nodes can communicate without gossip, and the next search tries again.
	if err := n.gossip.Join(string(sections[0])); err != nil {
		n.log.Debug("cannot join the gossip of a member", "peer", peer.ID, "error", err)
	}
	return peer.ID, nil
}

// serveMeet notes the peer address of a member, and responds with the gossip address of this node.
func (n *Node) serveMeet(peer transport.Peer, body []byte) ([]byte, error) {
	sections, err := decodeSections(body, 1)
	if err != nil {
		return nil, err
	}
	addr := string(sections[0])
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return nil, fmt.Errorf("%w: %w", errWire, err)
	}
	n.book.put(transport.Target{ID: peer.ID, Addr: addr})

	for _, m := range n.gossip.Members() {
		if m.Self {
			return encodeSections([]byte(m.Addr)), nil
		}
	}
	return nil, errors.New("gossip is not running")
}
