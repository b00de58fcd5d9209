package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/bench"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// devices is the number of devices that send check-ins: one may send only 100 a second to a node.
const devices = 64

// startHadir starts three nodes with their default settings, but for the number of stream clients
// that one account may have.
func startHadir(ctx context.Context, bin, dir string, people int, on disks) (*cluster, error) {
	running, err := harness.New(harness.Options{
		Bin: bin, Dir: dir, Students: people, Args: []string{"--stream-per-person", "3000"}, Wrap: on.wrapper,
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if err = running.Up(ctx); err == nil {
		err = running.Reopen(ctx)
	}
	if err != nil {
		defer running.Close()
		return nil, fmt.Errorf("%w\n%s", err, running.Log())
	}
	c := &cluster{stop: running.Close}
	for i := range people {
		c.people = append(c.people, uint64(harness.FirstStudent+i))
	}
	for _, n := range running.Nodes {
		c.procs = append(c.procs, n.Proc())
		c.nodes = append(c.nodes, running.At(n))
		c.peerAddresses = append(c.peerAddresses, n.Peer, n.Gossip)
	}
	senders := make([]api.Client, devices)
	for i := range senders {
		d, err := running.Admin.AddDevice(ctx, fmt.Sprint("gate ", i))
		if err != nil {
			running.Close()
			return nil, err
		}
		senders[i] = d.Client
	}
	everyone := bench.Everyone(c.people)
	latitude, longitude := -6.2008, 106.8451
	next := func() api.CheckIn {
		in := everyone()
		in.Latitude, in.Longitude = &latitude, &longitude
		return in
	}
	c.send = func(clients int) func(context.Context, int) (int, error) {
		all := slices.Repeat(senders, clients/devices+1)[:clients]
		return bench.CheckIns(all, running.URLs(), next)
	}
	c.write = c.send(len(c.nodes)) // Client i stays with node i.
	c.term = func(ctx context.Context, node int) (uint64, error) {
		status, err := c.nodes[node].Cluster(ctx)
		if err != nil {
			return 0, err
		}
		return status.Term, nil
	}
	c.leader = func(ctx context.Context) (int, error) {
		leader, _, err := running.Leader(ctx, "")
		return slices.Index(running.Nodes, leader), err
	}
	return c, nil
}
