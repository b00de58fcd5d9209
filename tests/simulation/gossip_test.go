package simulation

import (
	"cmp"
	"slices"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/gossip"
)

// rumour stands in for memberlist: a process knows the descriptions of all processes of its circle that it can reach.
// The seeds lead to the circle of the hosts that have not moved. Any other host is alone until it is joined.
type rumour struct {
	owner  *endpoint
	meta   gossip.Meta
	circle *int // only its identity counts; nil for that of the seeds
}

func (e *endpoint) startGossip(cfg gossip.Config) (cluster.Gossip, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	r := &rumour{owner: e, meta: cfg.Meta}
	if e.leases.of(e.host) != e.host {
		r.circle = new(int)
	}
	if !e.closed {
		e.rumours[e] = r
	}
	return r, nil
}

func (r *rumour) Members() []gossip.Member {
	r.owner.mu.Lock()
	defer r.owner.mu.Unlock()
	members := []gossip.Member{{Meta: r.meta, Addr: r.owner.host, Self: true}}
	for e, other := range r.owner.rumours {
		if other != r && other.circle == r.circle && e.connects(e.host, r.owner.host) {
			members = append(members, gossip.Member{Meta: other.meta, Addr: e.host})
		}
	}
	slices.SortFunc(members, func(a, b gossip.Member) int { return cmp.Compare(a.ID, b.ID) })
	return members
}

func (r *rumour) UpdateMeta(meta gossip.Meta) error {
	r.owner.mu.Lock()
	defer r.owner.mu.Unlock()
	r.meta = meta
	return nil
}

// Join merges two circles. A gossip address is the name of a host.
func (r *rumour) Join(host string) error {
	r.owner.mu.Lock()
	defer r.owner.mu.Unlock()
	for e, other := range r.owner.rumours {
		if e.host != host || !e.connects(host, r.owner.host) {
			continue
		}
		from, to := r.circle, other.circle
		if from == nil { // the circle of the seeds remains
			from, to = to, from
		}
		for _, member := range r.owner.rumours {
			if member.circle == from {
				member.circle = to
			}
		}
		return nil
	}
	return syscall.ECONNREFUSED
}

func (r *rumour) Move(_, peerAddr, httpURL string) error {
	r.owner.mu.Lock()
	defer r.owner.mu.Unlock()
	r.meta.PeerAddr, r.meta.HTTPURL = peerAddr, httpURL
	r.circle = new(int)
	return nil
}

func (*rumour) Changes() <-chan struct{}  { return nil } // its reader also polls
func (*rumour) OnlyOwnSeeds() bool        { return false }
func (*rumour) Leave(time.Duration) error { return nil }
func (*rumour) Close() error              { return nil }
