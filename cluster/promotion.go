package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"
)

// This file decides which non-voters become voters. An even number of voters tolerates no more failures than one voter
// fewer, and two voters stop if either fails. A paired server (Config.Paired) therefore waits: the second server of a
// school is promoted only together with the third.

// MaxPairClockOff is the largest difference from the cluster time that a server's clock may have when two servers are
// promoted together. Without this limit, two new voters with wrong clocks could outvote a correct clock.
const MaxPairClockOff = time.Minute

// candidate is a non-voter that has caught up and may be promoted. It is unrelated to a candidate in an election.
type candidate struct {
	raft.Server
	paired   bool          // see Config.Paired
	clockOff time.Duration // how far its system clock is ahead of the cluster time
}

// nextVoters returns the candidates to promote now, in order. voters is the current number of voters.
//
// Unpaired candidates are promoted first, without conditions. Paired candidates (Config.Paired) are promoted only if
// the number of voters ends up odd: one candidate if there are two voters, and two candidates if there is one voter or
// three. Candidates with more accurate clocks are preferred.
func nextVoters(voters int, ready []candidate) []candidate {
	alone := slices.DeleteFunc(slices.Clone(ready), func(c candidate) bool { return c.paired })
	if len(alone) > 0 || len(ready) == 0 {
		return alone
	}

	byClock := slices.SortedStableFunc(slices.Values(ready), func(a, b candidate) int {
		return cmp.Compare(a.clockOff.Abs(), b.clockOff.Abs())
	})
	switch {
	case voters%2 == 0:
		return byClock[:1]
	// The number of voters is odd, so two are promoted. If the second clock is close enough, so is the first.
	case len(byClock) >= 2 && byClock[1].clockOff.Abs() <= MaxPairClockOff:
		return byClock[:2]
	}
	return nil
}

// dueVoters returns the servers to promote now. It always waits for Config.Stabilization, unlike autopilot's own
// promoter, which skips that wait on a new leader.
func (l *leaderLoop) dueVoters(c configuration, state *autopilot.State) []candidate {
	now := l.clock.Now()
	var ready []candidate
	for _, s := range c.servers {
		seen, p := state.Servers[s.ID], l.peers.get(string(s.ID))
		stable := seen != nil && seen.Health.IsStable(now, l.cfg.Stabilization)
		// A paired server must also be free of stalls and damage, because the quorum may depend on it at once.
		if s.Suffrage == raft.Nonvoter && stable && l.promotable(string(s.ID)) && (!p.paired || p.fit()) {
			ready = append(ready, candidate{Server: s, paired: p.paired, clockOff: p.clockAhead(now)})
		}
	}
	return nextVoters(c.voters(), ready)
}

// promote makes a server a voter. The caller holds the lock for configuration changes.
func (l *leaderLoop) promote(s raft.Server) error {
	if err := l.awaitChange(l.raft.AddVoter(s.ID, s.Address, unconditional, changeTimeout)); err != nil {
		return err
	}
	l.log.Info("promoted a server to voter", "server", string(s.ID))
	l.cfg.Observe.MemberChanged("promoted")
	return nil
}

// promotePaired promotes the servers that are due, in immediate succession. It probes them all first, because the
// cluster has an even number of voters between two promotions. With two voters, for example, nothing commits unless the
// new voter responds.
func (l *leaderLoop) promotePaired(ctx context.Context, c configuration, state *autopilot.State) error {
	due := l.dueVoters(c, state)
	for _, s := range due {
		if !l.reaches(ctx, l.target(s.Server)) {
			return fmt.Errorf("server %s does not answer", s.ID)
		}
	}
	for _, s := range due {
		if err := l.promote(s.Server); err != nil {
			return err
		}
	}
	return nil
}
