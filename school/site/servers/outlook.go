package servers

import (
	"time"

	"github.com/hadir-school/hadir/cluster"
)

// Outlook describes what would happen if a server failed now.
type Outlook string

// The outlooks.
const (
	Stopped Outlook = "stopped" // too few voters work: check-ins are queued
	Alone   Outlook = "alone"   // one voter, and no other server answers
	Copying Outlook = "copying" // one voter, and a non-voter that has not caught up
	Copied  Outlook = "copied"  // one voter, and a non-voter that has caught up, but cannot take over
	Growing Outlook = "growing" // one voter, and at least two servers that wait to become voters
	Two     Outlook = "two"     // two voters, of which neither may fail
	Fragile Outlook = "fragile" // voters are down, and the next failure stops decisions
	Safe    Outlook = "safe"    // Status.CanLose voters may fail
)

// OutlookOf computes the outlook from the cluster's status.
func OutlookOf(s cluster.Status) Outlook {
	// spares counts the working non-voters. Among them, copies have caught up, and waiting may become voters.
	var voters, working, spares, copies, waiting int
	for _, n := range s.Nodes {
		switch {
		case n.Voter:
			voters++
			if !IsOut(n) {
				working++
			}
		case !IsOut(n):
			spares++
			if !n.CatchingUp {
				copies++
			}
			if !n.Replica {
				waiting++
			}
		}
	}

	switch {
	case working == 0 || working < s.Quorum:
		return Stopped
	case voters == 1 && waiting >= 2:
		return Growing
	case voters == 1 && copies > 0:
		return Copied
	case voters == 1 && spares > 0:
		return Copying
	case voters == 1:
		return Alone
	case voters == 2:
		return Two
	case working == s.Quorum:
		return Fragile
	}
	return Safe
}

// LeavesTwo reports whether removing a server would leave exactly two voters, and no server that could become a third.
// Such a cluster stops when either voter fails.
func LeavesTwo(s cluster.Status, id string) bool {
	remaining := 0
	for _, n := range s.Nodes {
		switch {
		case n.ID == id:
		case n.Voter:
			remaining++
		case !n.Replica && !IsOut(n):
			return false
		}
	}
	return remaining == 2
}

// IsOut reports whether a server is down or stuck, or has no leader because it accepts no connections.
func IsOut(n cluster.NodeStatus) bool {
	return !n.Reachable || n.Stall != "" || n.Blocked && n.State == cluster.Candidate
}

// ClockDiffers reports whether a server's clock differs from the reporting node's clock by more than skew, and by more
// than a second.
func ClockDiffers(n cluster.NodeStatus, skew time.Duration) bool {
	return n.ClockAhead.Abs() > max(skew, time.Second)
}

// SlowWrite returns the duration of a server's log writes if its disk is slow, or else 0.
func SlowWrite(n cluster.NodeStatus) time.Duration {
	if !n.SlowDisk {
		return 0
	}
	return n.LogWrite
}

// SlowRoundTrip returns the round trip to a server if the link is slow, or else 0.
func SlowRoundTrip(n cluster.NodeStatus) time.Duration {
	if !n.SlowLink {
		return 0
	}
	return n.RoundTrip
}
