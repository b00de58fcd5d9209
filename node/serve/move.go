package serve

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/internal/logs"
)

// hostPoll is how often a node that was set up reads the addresses of its machine.
const hostPoll = 2 * time.Second

// addresses returns where the node is reached while its machine has a host name or address. Flags win over that.
func (n *running) addresses(host string) cluster.Addresses {
	return cluster.Addresses{
		Peer:   advertised(n.PeerAdvertise, n.PeerAddr, host),
		Gossip: advertised(n.GossipAdvertise, n.GossipAddr, host),
		HTTP:   httpURL(n.HTTPAdvertise, n.listener.Addr().String(), host, n.speaksHTTPS()),
	}
}

// followHost moves a node that was set up whenever its machine gets another address, until the shutdown. It stores
// nothing, so a machine with two networks returns to the stored address as soon as it has that again.
func (n *running) followHost() {
	if !n.isPC() {
		return
	}
	poll := time.NewTicker(hostPoll)
	defer poll.Stop()
	limit := logs.NewLimit(n.clock.Now)

	for at := n.addresses(n.host); ; {
		select {
		case <-n.stopping:
			return
		case <-poll.C:
		}

		var err error
		at, err = n.move(at)
		if err != nil && !errors.Is(err, gossip.ErrClosed) && limit.Allow("move") {
			n.log.Warn("cannot follow the address of this machine, retrying", "error", err)
		}
	}
}

// move announces the present addresses unless the node has them, and returns those that it has afterwards. They are
// zero after a move that failed half way.
func (n *running) move(from cluster.Addresses) (cluster.Addresses, error) {
	host, err := n.ownHost(n.host)
	if err != nil {
		return from, err
	}
	to := n.addresses(host)
	if to == from {
		return from, nil
	}

	if err := n.node.Move(to); err != nil {
		return cluster.Addresses{}, err
	}
	n.log.Info("this machine has a new address", "url", to.HTTP)
	return to, nil
}
