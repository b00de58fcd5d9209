package harness

import (
	"context"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
)

// Judge compares the responses that clients got with the state of every node. The cluster must be
// healthy.
func (c *Cluster) Judge(ctx context.Context, ops []*load.Op) (*judge.Verdict, error) {
	clients := map[string]api.Client{}
	for _, n := range c.Nodes {
		clients[n.ID] = c.At(n)
	}
	return judge.Nodes(ctx, clients, ops)
}

// Load starts a load of check-ins that the administrator sends for students.
func (c *Cluster) Load(cfg load.Config) *load.Load {
	if cfg.URLs == nil {
		cfg.URLs = c.URLs()
	}
	return load.Start(cfg, c.Admin, c.pairs)
}

// Fresh returns a student and a type of check-in that no load uses, each pair once.
func (c *Cluster) Fresh() (user uint64, kind string) { return c.pairs.Fresh() }

// Follow starts a client of the event stream, which moves from node to node until Stop.
func (c *Cluster) Follow(name string, who api.Client, full bool, self uint64) *load.Follower {
	var at []api.Client
	for _, n := range c.Nodes {
		at = append(at, who.At(n.URL))
	}
	return load.Follow(name, at, full, self)
}

// students returns the ids of the first n students.
func students(n int) []uint64 {
	ids := make([]uint64, n)
	for i := range ids {
		ids[i] = FirstStudent + uint64(i)
	}
	return ids
}
