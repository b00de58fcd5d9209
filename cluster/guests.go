package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/join"
)

// This file lets a new server obtain the cluster key without an operator copying the key file. An administrator creates
// a join token on a member, and enters it on the new server. That server connects as a guest, a peer without the key,
// and exchanges the token for the key. Package join implements the exchange.

// ErrNoKey means that the cluster runs on one machine without a cluster key, and so cannot issue join tokens.
var ErrNoKey = errors.New("cluster has no cluster key")

// maxTokenAddrs keeps a token short.
const maxTokenAddrs = 3

// AcceptTokens makes this node send the cluster key to new servers whose join token l accepts. Until it is called, new
// servers get [join.ErrNotNow] and may retry.
func (n *Node) AcceptTokens(l join.Ledger) { n.ledger.Store(&l) }

// NewToken returns a join token with a new secret and the addresses of up to three reachable members. The token is
// valid only after the caller has stored it in the [join.Ledger]. NewToken returns [ErrNoKey] if the cluster has no
// key, and [ErrNotMember] if this node has not joined a cluster.
func (n *Node) NewToken() (join.Token, error) {
	if n.cfg.Keys.Insecure() {
		return join.Token{}, ErrNoKey
	}
	if !n.member() {
		return join.Token{}, ErrNotMember
	}
	// The pin lets the new server verify that it has reached this cluster.
	t := join.Token{Pin: n.listener.Pin(), Addrs: []string{n.listener.Addr().String()}}
	if _, err := io.ReadFull(n.cfg.Rand, t.Secret[:]); err != nil {
		return join.Token{}, fmt.Errorf("cannot create a token: %w", err)
	}

	for _, s := range n.servers() {
		if !s.self && n.answers(s.target.ID) && len(t.Addrs) < maxTokenAddrs {
			t.Addrs = append(t.Addrs, s.target.Addr)
		}
	}
	return t, nil
}

// serveGuest implements transport.Config.Guest. It sends a guest with a valid token the cluster key and the gossip
// addresses of the members, this node's address first.
func (n *Node) serveGuest(ctx context.Context, conn net.Conn) error {
	ledger := n.ledger.Load()
	// This node cannot hand out the key. The zero Host refuses the guest with join.ErrNotNow.
	if ledger == nil || !n.member() || n.cfg.Keys.Insecure() {
		return join.Host{}.Serve(ctx, conn)
	}
	grant := join.Grant{Keys: n.cfg.Keys.Reveal()}
	for _, m := range n.gossip.Members() {
		switch {
		case m.Self:
			grant.Seeds = slices.Insert(grant.Seeds, 0, m.Addr)
		case m.ClusterID == n.clusterID().String():
			grant.Seeds = append(grant.Seeds, m.Addr)
		}
	}
	return join.Host{Ledger: *ledger, Level: max(n.level(), attendance.MinLevel), Grant: grant}.Serve(ctx, conn)
}
