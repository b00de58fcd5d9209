// Package gossiptest helps tests that run gossip.
package gossiptest

import "go.uber.org/goleak"

// IgnoreProbes returns the options with which goleak ignores probes in progress. memberlist shuts down without waiting
// for them, and they end at their timeout. goleak still finds a memberlist that runs, by its other goroutines.
func IgnoreProbes() []goleak.Option {
	return []goleak.Option{
		goleak.IgnoreTopFunction("github.com/hashicorp/memberlist.(*Memberlist).probeNode"),
		goleak.IgnoreTopFunction("github.com/hashicorp/memberlist.(*Memberlist).handleIndirectPing.func2"),
	}
}
