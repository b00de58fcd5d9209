package health

import (
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/servers"
)

// This file derives the health findings about the servers: their quorum, disks, clocks and connections. A finding is a
// key, a severity and the values for its text, such as "disk_full", Stopping and the server's name.

// diskMargin sets the warning threshold for free disk space, as a multiple of Status.MinFree: 1 GiB by default.
const diskMargin = 4

// OfServers returns the part of the health status that can be computed without reading the replicated state. It
// contains all findings that stop check-ins.
func (c *Checker) OfServers() Status {
	v, reasons := ofStatus(c.Node.Status()), c.Incomplete()
	if c.Queue.Usable() != nil {
		v.add("queue_broken", Grave)
	}
	if reasons&incomplete.SetAside != 0 { // Check-ins that cannot be decided wait for an administrator.
		v.add("set_aside", Warning)
	}
	// Check-ins wait in a queue. If a finding already stops check-ins, that finding explains the queue.
	if reasons&incomplete.Queued != 0 && v.Level() < Stopping {
		v.add("queued", Warning)
	}
	return v.sorted()
}

// ofStatus returns the findings in the cluster's status. Within one level, a cause comes before its consequences.
func ofStatus(s cluster.Status) (v Status) {
	// about adds one finding that names all matching nodes, if any node matches.
	about := func(key string, level Level, matches func(cluster.NodeStatus) bool) {
		var names []string
		for _, n := range s.Nodes {
			if matches(n) {
				names = append(names, n.Name)
			}
		}
		if len(names) > 0 {
			v.add(key, level, strings.Join(names, ", "))
		}
	}

	about("disk_full", Stopping, func(n cluster.NodeStatus) bool { return n.Reachable && n.DiskLow })
	if s.Time.Doubt != "" { // The cluster does not know the time, and Doubt is the reason.
		v.add("time_"+string(s.Time.Doubt), Stopping, s.Time.Machine)
	}
	// The clock has jumped, and the leader has yet to store that change.
	if s.Time.Doubt == "" && s.Time.Jumped {
		v.add("time_changes", Stopping)
	}
	v.addBlocked(s)
	diverged := v.addDiverged(s)
	// Add the most specific reason why this node cannot get decisions. Blocked and diverged nodes are reported above.
	isOut := func(n cluster.NodeStatus) bool {
		return servers.IsOut(n) && !n.Blocked && !slices.Contains(diverged, n.Name)
	}
	isMissed := func(n cluster.NodeStatus) bool { return n.Voter && isOut(n) }
	isStopped := len(s.Nodes) > 0 && servers.OutlookOf(s) == servers.Stopped
	isStuck := func(n cluster.NodeStatus) bool { return n.Stall != "" && (n.Name == s.Node || n.Name == s.Leader) }
	recovered := refusedBy(s, cluster.OtherEpoch)
	switch {
	case len(recovered) > 0: // Starting the other servers that were left behind would form a second cluster.
		v.add("left_behind", Stopping, s.Node, strings.Join(recovered, ", "))
	case s.Starting:
		v.add("starting", Stopping)
	case isStopped && slices.ContainsFunc(s.Nodes, isMissed):
		about("no_quorum", Stopping, isMissed)
	case slices.ContainsFunc(s.Nodes, isStuck):
		about("stalled", Stopping, isStuck)
	case s.Fresh.Lags: // This node's state is a few seconds old, but the leader responds.
		v.add("lags", Warning)
		about("server_out", Warning, isOut)
	case s.Fresh.Stale: // A normal change of leader ends before the state becomes stale.
		v.add("no_leader", Stopping)
		fallthrough
	default:
		about("server_out", Warning, isOut)
	}

	// The remaining findings do not stop check-ins.
	about("damaged", Grave, func(n cluster.NodeStatus) bool { return n.Damaged })
	about("disk_low", Warning, func(n cluster.NodeStatus) bool {
		isTight := n.SnapshotWaits || n.DiskFree != 0 && n.DiskFree < diskMargin*s.MinFree
		return n.Reachable && !n.DiskLow && isTight
	})
	about("purge_waits", Warning, func(n cluster.NodeStatus) bool { return n.PurgeWaits })
	if names, longest := slowNodes(s, servers.SlowWrite); names != "" {
		v.add("disk_slow", Warning, names, longest.Milliseconds())
	}
	if names, longest := slowNodes(s, servers.SlowRoundTrip); names != "" {
		v.add("link_slow", Warning, names, longest.Milliseconds(), s.Node)
	}
	if s.Time.Doubt == "" && s.ClocksDiffer() {
		v.add("clocks_differ", Warning)
	} else if s.Time.Doubt == "" {
		// The cluster's time is right, but after the next start it may come from a server's own, wrong clock.
		own := (s.Time.Machine - s.Time.Time).Duration() // how far this node's clock is ahead of the cluster's time
		about("server_clock", Warning, func(n cluster.NodeStatus) bool {
			return n.Reachable && (own+n.ClockAhead).Abs() > maxClockOff
		})
	}
	return v.sorted()
}

// slowNodes returns the names of the nodes for which delay is positive, and the longest delay.
func slowNodes(s cluster.Status, delay func(cluster.NodeStatus) time.Duration) (names string, longest time.Duration) {
	var slow []string
	for _, n := range s.Nodes {
		if d := delay(n); d > 0 {
			slow = append(slow, n.Name)
			longest = max(longest, d)
		}
	}
	return strings.Join(slow, ", "), longest
}

// refusedBy returns the names of the nodes with which this node cannot talk because of cause.
func refusedBy(s cluster.Status, cause cluster.Cause) (names []string) {
	for _, r := range s.Refusals {
		if r.Cause == cause {
			names = append(names, r.Node)
		}
	}
	return names
}

// addBlocked adds the connections that are blocked in one direction, from this node and to it.
func (v *Status) addBlocked(s cluster.Status) {
	level := Warning
	isNeeded := func(n cluster.NodeStatus) bool { return n.Blocked && (n.Name == s.Node || n.Name == s.Leader) }
	if slices.ContainsFunc(s.Nodes, isNeeded) {
		level = Grave
	}
	if from := refusedBy(s, cluster.BlockedFrom); len(from) > 0 {
		v.add("blocked", level, s.Node, strings.Join(from, ", "))
	}
	for _, to := range refusedBy(s, cluster.BlockedTo) {
		v.add("blocked", level, to, s.Node)
	}
}

// addDiverged adds the nodes whose history contradicts this node's, and returns their names.
func (v *Status) addDiverged(s cluster.Status) []string {
	names, level := s.Diverged(), Grave
	if s.Excluded {
		level = Stopping
	}
	if len(names) > 0 {
		v.add("diverged", level, s.Node, strings.Join(names, ", "))
	}
	return names
}

// maxClockOff is how far a server's own clock may differ from the cluster's time without a warning.
const maxClockOff = time.Minute
