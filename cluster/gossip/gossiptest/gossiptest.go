// Package gossiptest provides utilities for tests that run gossip.
package gossiptest

import "go.uber.org/goleak"

// IgnoreProbes returns goleak options that ignore memberlist's probes in progress. memberlist shuts down without
// waiting for these goroutines, which exit when they time out. goleak still detects a leaked memberlist instance
// through its other goroutines.
func IgnoreProbes() []goleak.Option {
	return []goleak.Option{
		goleak.IgnoreTopFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode"),
		goleak.IgnoreTopFunction("github.com/hashicorp/memberlist.(*Memberlist).handleIndirectPing.func2"),
	}
}
