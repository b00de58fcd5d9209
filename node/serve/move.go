package serve

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/gossip"
	"github.com/hadir-school/hadir/internal/logs"
)

// A school's PC often gets its IP address by DHCP, so the address may change while the node runs. A node that
// announces an IP address of its own choice watches for that, and announces its new address to the cluster.

// hostPoll is how often such a node reads the addresses of its machine.
const hostPoll = 2 * time.Second

// addresses returns the addresses that the node announces if its machine is reached at host. The --*-advertise flags
// take precedence.
func (n *running) addresses(host string) cluster.Addresses {
	return cluster.Addresses{
		Peer:   advertised(n.PeerAdvertise, n.PeerAddr, host),
		Gossip: advertised(n.GossipAdvertise, n.GossipAddr, host),
		HTTP:   n.publicURL(host),
	}
}

// followHost announces each change of the machine's IP address, until the shutdown. It does not store the new address,
// so a machine with two networks returns to the address from its setup as soon as that is available again.
func (n *running) followHost() {
	if !n.isPC() && !n.makesCertificates() {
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

// move announces the machine's current addresses if they differ from the announced ones, from. It returns the addresses
// that are announced afterwards. If the announcement fails, it returns the zero value, so that the next call tries
// again.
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
