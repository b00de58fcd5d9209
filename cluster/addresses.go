package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
)

// Addresses holds the addresses that a node advertises: for Raft and the node RPC, for gossip, and for browsers. They
// change when the school's router assigns another IP address to the machine.
type Addresses struct{ Peer, Gossip, HTTP string }

// Move announces new addresses for this node, without changing the addresses that it listens on. It resets the gossip
// member list, and the node then rediscovers all members in the background. After an error, gossip may be stopped, and
// the caller should retry.
func (n *Node) Move(to Addresses) error {
	n.listener.Move(to.Peer)
	n.httpURL.Store(&to.HTTP)

	if err := n.gossip.Move(to.Gossip, n.listener.Addr().String(), to.HTTP); err != nil {
		return fmt.Errorf("gossip address %s: %w", to.Gossip, err)
	}
	return nil
}

// addressBook stores one kind of address of the other servers, as they were last seen.
type addressBook struct {
	changed chan struct{} // signals storeAddresses that there is a change to write

	mu   sync.Mutex
	byID map[string]string
}

func newAddressBook() *addressBook {
	return &addressBook{changed: make(chan struct{}, 1), byID: make(map[string]string)}
}

func (b *addressBook) get(id string) (addr string, known bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	addr, known = b.byID[id]
	return addr, known
}

// put records an address at which a server has responded, or which the server has announced.
func (b *addressBook) put(at transport.Target) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.byID[at.ID] != at.Addr {
		b.byID[at.ID] = at.Addr
		b.markChanged()
	}
}

func (b *addressBook) markChanged() {
	select {
	case b.changed <- struct{}{}:
	default:
	}
}

// keep deletes the addresses of this node and of servers that are not in servers. It returns a copy of the rest.
func (b *addressBook) keep(servers []server) map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.byID, func(id, _ string) bool {
		return !slices.ContainsFunc(servers, func(s server) bool { return !s.self && s.target.ID == id })
	})
	return maps.Clone(b.byID)
}

// storeAddresses writes an address book to node.db, this node's unreplicated database, after each change. A failure
// does not stop the node: the addresses matter only for its next start.
func (n *Node) storeAddresses(ctx context.Context, book *addressBook, write func(byID map[string]string) error) {
	const retryAfter = time.Minute
	for {
		select {
		case <-ctx.Done():
			return
		case <-book.changed:
		}

		servers := n.servers()
		if len(servers) == 0 { // raft has ended, or has no configuration yet
			continue
		}
		if err := write(book.keep(servers)); err != nil {
			n.log.Warn("cannot store the addresses of the other servers", "error", err)
			book.markChanged()
			if n.pause(ctx, retryAfter, nil) != nil {
				return
			}
		}
	}
}
