package simulation

import (
	"cmp"
	"slices"
	"time"

	"hadir/cluster"
	"hadir/cluster/gossip"
)

// rumour stands in for memberlist: a process knows the descriptions of all processes that it can reach.
type rumour struct {
	owner *endpoint
	meta  gossip.Meta
}

func (e *endpoint) startGossip(cfg gossip.Config) (cluster.Gossip, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	r := &rumour{owner: e, meta: cfg.Meta}
	if !e.closed {
		e.rumours[e] = r
	}
	return r, nil
}

func (r *rumour) Members() []gossip.Member {
	r.owner.mu.Lock()
	defer r.owner.mu.Unlock()
	members := []gossip.Member{{Meta: r.meta, Self: true}}
	for e, other := range r.owner.rumours {
		if other != r && e.connects(e.host, r.owner.host) {
			members = append(members, gossip.Member{Meta: other.meta})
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

func (*rumour) Join(string) error         { return nil }
func (*rumour) Move(_, _, _ string) error { return nil }
func (*rumour) Changes() <-chan struct{}  { return nil } // its reader also polls
func (*rumour) OnlyOwnSeeds() bool        { return false }
func (*rumour) Leave(time.Duration) error { return nil }
func (*rumour) Close() error              { return nil }
