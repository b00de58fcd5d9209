package cluster

import (
	"context"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/latency"
)

// This file moves leadership away from a node with a slow disk, because that disk would delay every check-in. Each node
// measures its own log writes, and the round trips of its probes (the status requests between members). A probe's
// response contains the log's latency, so every node knows the speed of every disk.

const (
	// slowWrite is the typical duration of a log write from which a disk is slow. An idle hard disk needs 10 to 30 ms.
	slowWrite = 100 * time.Millisecond
	// slowTrip is the typical round trip from which a link is slow.
	slowTrip = 200 * time.Millisecond

	// muchFaster is the factor by which a voter must be faster than a slow leader to take over.
	muchFaster = 4
	// minSlowRounds is for how many rounds of the leader loop, one second each, a voter must be much faster. One round
	// could see a brief pause of the disk, or an outdated probe.
	minSlowRounds = 3
	// A node waits this long after it has left its leadership because of its disk, and after an attempt that failed.
	// Disks that are slow in turns would otherwise cause an election every few seconds.
	pauseAfterLeaving = time.Minute
	pauseAfterFailure = 10 * time.Second
)

// leaveSlowDisk transfers leadership from a slow disk to a much faster voter. Every decision waits for the leader's
// disk, whereas a majority can do without a slow follower.
func (l *leaderLoop) leaveSlowDisk(ctx context.Context) {
	own := l.logs.Latency()
	to, ok := l.transferTarget(func(p peerProbe) bool { return p.canLead() && p.outpaces(own) })
	if !ok {
		l.slowRounds = 0
		return
	}
	l.slowRounds++
	if l.slowRounds < minSlowRounds || l.clock.Now().Before(l.slowDiskRetry) {
		return
	}

	l.log.Warn("disk is slow, transferring leadership: check the disk",
		"dir", l.cfg.DataDir, "write_ms", own.Typical.Milliseconds(), "to", to.name())
	pause := pauseAfterLeaving
	if err := l.transferTo(ctx, to.target); err != nil && ctx.Err() == nil { // Success ends the term, and so ctx.
		l.log.Warn("cannot transfer leadership", "to", to.name(), "error", err)
		pause = pauseAfterFailure
	}
	l.slowDiskRetry = l.clock.Now().Add(pause)
}

// outpaces reports whether a leader's log is slow, and this peer is known to be much faster, including its link. It
// compares the leader's better value with the peer's worse value. For example, if all disks slow down together, the
// peer's latest write shows that before the leader's median does.
func (p peerProbe) outpaces(leader latency.Estimate) bool {
	slow := min(leader.Typical, leader.Latest)
	// A Typical of 0 means that the peer's latency is unknown.
	return slow >= slowWrite && p.logWrite.Typical > 0 && slow >= muchFaster*p.logWrite.Upper()+p.roundTrip.Typical
}

// fillLatency sets the measurements of a reachable member.
func (s *NodeStatus) fillLatency(logWrite, roundTrip latency.Estimate) {
	s.LogWrite, s.SlowDisk = logWrite.Typical, logWrite.Typical >= slowWrite
	s.RoundTrip, s.SlowLink = roundTrip.Typical, roundTrip.Typical >= slowTrip
}

// encodeLatency encodes a section of a probe, in microseconds.
func encodeLatency(e latency.Estimate) []byte {
	typical, latest := uint64(e.Typical.Microseconds()), uint64(e.Latest.Microseconds())
	return attendance.EncodeRow(&typical, &latest)
}

// decodeLatency decodes a section of a probe.
func decodeLatency(section []byte) (latency.Estimate, error) {
	var typical, latest uint64
	err := attendance.DecodeRow(section, &typical, &latest)
	return latency.Estimate{
		Typical: time.Duration(typical) * time.Microsecond,
		Latest:  time.Duration(latest) * time.Microsecond,
	}, err
}
