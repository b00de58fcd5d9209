package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A disk can corrupt data that is rarely read, and the damage would then spread to snapshots and backups unnoticed.
// Each node therefore scrubs its state.db: it slowly reads and checks the whole file. repair.go handles the damage
// found.

// ScrubPolicy controls the background scan that checks all of state.db for corruption.
type ScrubPolicy struct {
	// Pause is the delay after each step. A step checks 1,000 events or 512 KiB of pages. Optional: 100 ms.
	Pause time.Duration
	// Every is the time between two passes. The first begins a minute after the start, or after Every if that is
	// shorter. Optional: 24 h.
	Every time.Duration
}

func (p ScrubPolicy) orDefault() ScrubPolicy {
	if p.Pause <= 0 {
		p.Pause = 100 * time.Millisecond
	}
	if p.Every <= 0 {
		p.Every = 24 * time.Hour
	}
	return p
}

const (
	firstScrub     = time.Minute // short, because a school's server may be switched off every night
	scrubPoll      = time.Second
	compareTimeout = 10 * time.Minute
)

// scrub scans state.db until ctx ends: as often as the ScrubPolicy says, and after a read has failed. After each pass,
// it compares the state with the other nodes as soon as the cluster is idle.
func (n *Node) scrub(ctx context.Context) {
	policy := n.cfg.Scrub
	quiet := min(policy.Every, firstScrub)
	poll := min(policy.Every, scrubPoll)
	// Time is counted in polls, so that a jump of the clock changes nothing. left is the time until the next scan, and
	// idle is the time since the last applied entry.
	left, idle := quiet, time.Duration(0)
	compared, applied := true, n.Applied()
	for n.awaitTick(ctx, poll, nil) == nil {
		left, idle = left-poll, idle+poll
		if now := n.Applied(); now != applied {
			applied, idle = now, 0
		}
		// Compare once after each scan, when no entry has been applied for a while.
		if !compared && idle >= quiet && !n.damaged() {
			compared, idle = n.compareIdle(ctx, applied), 0
		}
		// Scan when it is due, or at once if a read has reported corruption. Known damage needs no scan.
		if (n.state.Suspected() || left <= 0) && !n.damaged() {
			n.scrubOnce(ctx)
			left, compared = policy.Every, false
		}
	}
}

// scrubOnce scans state.db once. Any damage is recorded in n.state, where the repairer finds and logs it.
func (n *Node) scrubOnce(ctx context.Context) {
	start := n.clock.Now()
	err := n.state.Scrub(func() error { return n.pause(ctx, n.cfg.Scrub.Pause, nil) })
	if err == nil {
		n.log.Info("checked state.db", "took_ms", n.clock.Now().Sub(start).Milliseconds())
	} else if !errors.Is(err, store.ErrCorrupt) && ctx.Err() == nil {
		n.log.Warn("cannot check state.db", "error", err)
	}
}

// compareIdle compares this node's state hash at index with those of the other voters, to detect damage in rows that
// have no checksum. It marks the state as damaged if a majority of the voters agrees on a different hash. It returns
// false if too few voters responded at that index, and the comparison should be repeated.
//
// Hashing keeps a read transaction open for seconds, so call compareIdle only while the cluster is idle.
func (n *Node) compareIdle(ctx context.Context, index uint64) (done bool) {
	var voters int
	var asked []server
	for _, s := range n.servers() {
		if s.voter {
			voters++
		}
		// Only other voters that respond and are at the same index can be compared.
		if p := n.peers.get(s.target.ID); s.voter && !s.self && p.reachable(n.clock.Now()) && p.applied == index {
			asked = append(asked, s)
		}
	}
	majority := max(2, voters/2+1) // If only two nodes differ, either may be the damaged one.
	if len(asked) < majority {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	own := n.compareSelf(ctx, index)
	if own.Err != "" {
		return false
	}
	votes, answers := make(map[attendance.Hash]int), 0
	for _, s := range asked {
		c := n.comparePeer(ctx, s, index)
		switch {
		// Other events are no damage, and must not be replaced by a repair; see history.go.
		case c.Err != "", c.Chain != own.Chain:
			continue
		case c.State == own.State:
			return true // Two nodes would not be damaged in the same way.
		}
		answers++
		if votes[c.State]++; votes[c.State] == majority {
			n.state.MarkDamaged(fmt.Errorf("a majority has another state hash at entry %d", index))
			return true
		}
	}
	if answers < majority {
		return false
	}
	n.log.Error("state hashes differ, and none has a majority: check the disks, and run hadir cluster verify")
	return true
}
