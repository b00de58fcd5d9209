package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"

	"github.com/hadir-school/hadir/internal/logs"
)

// This file connects the leader to hashicorp/raft-autopilot. That library evaluates the health of each server, and
// promotes a non-voter once it has been healthy for a while. It may make no other change to the membership. Its data
// comes from the probes: the status requests that members send each other twice a second.

// Health is the health of the cluster, as evaluated by raft-autopilot on the leader.
type Health struct {
	Known     bool // whether a leader has reported the other fields
	Healthy   bool // every server is healthy
	Tolerance int  // number of healthy voters that can fail without loss of the quorum
}

const (
	pilotEvery = 500 * time.Millisecond
	// contactWithin is the longest time without contact with the leader for which a server still counts as healthy.
	contactWithin = 2 * time.Second
	// trailingEntries is the number of entries by which a healthy server may trail the leader's log. The server's last
	// probe may be a second old, and a busy leader writes hundreds of entries in that time.
	trailingEntries = 1000
)

// runAutopilot starts autopilot, and returns a function that stops it and waits until it has exited.
func (l *leaderLoop) runAutopilot(ctx context.Context) (stop func()) {
	pilot := autopilot.New(pilotRaft{l.raft, l}, pilotView{l},
		autopilot.WithLogger(logs.NewHCLog(l.log, "raft")),
		autopilot.WithTimeProvider(l.clock),
		autopilot.WithPromoter(&promoter{leader: l}),
		autopilot.WithUpdateInterval(pilotEvery),
		autopilot.WithReconcileInterval(pilotEvery),
	)
	l.pilot.Store(pilot)
	pilot.Start(ctx)
	return func() {
		<-pilot.Stop()
		l.pilot.Store(nil)
	}
}

// health returns the cluster's health as this node's autopilot reports it, and the unhealthy servers.
func (l *leaderLoop) health() (h Health, unhealthy map[string]bool) {
	pilot := l.pilot.Load()
	if pilot == nil {
		return Health{}, nil
	}
	state := pilot.GetState()
	if state == nil || state.Leader == "" {
		return Health{}, nil
	}
	unhealthy = make(map[string]bool)
	for id, s := range state.Servers {
		if !s.Health.Healthy {
			unhealthy[string(id)] = true
		}
	}
	// The tolerance is the healthy voters minus the quorum. Autopilot's own value ignores a new voter for some seconds.
	voters, healthy := countVoters(l.servers(), func(s server) bool { return !unhealthy[s.target.ID] })
	return Health{Known: true, Healthy: state.Healthy, Tolerance: max(0, healthy-voters/2-1)}, unhealthy
}

// pilotView supplies autopilot with information about the servers. It uses Raft's configuration and the probes, never
// gossip.
type pilotView struct{ *leaderLoop }

var _ autopilot.ApplicationIntegration = pilotView{}

// AutopilotConfig implements autopilot.ApplicationIntegration. It disables the automatic removal of dead servers.
func (v pilotView) AutopilotConfig() *autopilot.Config {
	return &autopilot.Config{
		CleanupDeadServers: false, LastContactThreshold: contactWithin * time.Duration(v.cfg.RaftMultiplier),
		MaxTrailingLogs: trailingEntries, ServerStabilizationTime: v.cfg.Stabilization,
	}
}

// NotifyState implements autopilot.ApplicationIntegration. It does nothing, because health reads the state on demand.
func (pilotView) NotifyState(*autopilot.State) {}

// KnownServers implements autopilot.ApplicationIntegration.
func (v pilotView) KnownServers() map[raft.ServerID]*autopilot.Server {
	out := make(map[raft.ServerID]*autopilot.Server)
	for _, s := range v.servers() {
		id := raft.ServerID(s.target.ID)
		status := autopilot.NodeFailed
		if v.answers(s.target.ID) {
			status = autopilot.NodeAlive
		}
		out[id] = &autopilot.Server{
			ID: id, Name: s.name(), Address: raft.ServerAddress(s.target.Addr), NodeStatus: status,
			RaftVersion: int(raft.ProtocolVersionMax), IsLeader: s.self,
		}
	}
	return out
}

// FetchServerStats implements autopilot.ApplicationIntegration, from the last answers to the
// probes.
func (v pilotView) FetchServerStats(_ context.Context, servers map[raft.ServerID]*autopilot.Server) map[raft.ServerID]*autopilot.ServerStats {
	out := make(map[raft.ServerID]*autopilot.ServerStats)
	now := v.clock.Now()
	for id := range servers {
		p, contact := v.ownProbe(), time.Duration(0)
		if string(id) != v.self {
			got := v.peers.get(string(id))
			if !got.answer {
				continue
			}
			p = got.probe
			contact = now.Sub(got.at)
		}
		if p.leader != v.self {
			contact = -1 // The server follows another leader, or none. -1 makes autopilot count it as unhealthy.
		}
		out[id] = &autopilot.ServerStats{LastContact: contact, LastTerm: p.lastTerm, LastIndex: p.lastIndex}
	}
	return out
}

// RemoveFailedServer implements autopilot.ApplicationIntegration. It is not called without
// CleanupDeadServers.
func (v pilotView) RemoveFailedServer(s *autopilot.Server) {
	v.log.Error("autopilot tried to remove a server, which only people may do", "server", s.ID)
}

// promoter selects the non-voters that autopilot promotes now; see dueVoters.
type promoter struct {
	autopilot.StablePromoter
	leader *leaderLoop
}

// CalculatePromotionsAndDemotions implements autopilot.Promoter.
func (p *promoter) CalculatePromotionsAndDemotions(_ *autopilot.Config, s *autopilot.State) autopilot.RaftChanges {
	var changes autopilot.RaftChanges
	c, err := p.leader.configuration()
	if err != nil {
		return changes // shutting down
	}
	for _, due := range p.leader.dueVoters(c, s) {
		changes.Promotions = append(changes.Promotions, due.ID)
	}
	return changes
}

// pilotRaft is the restricted Raft interface that autopilot gets. It allows only promotions, makes them under the lock
// for membership changes, and returns when they are complete.
type pilotRaft struct {
	*raft.Raft
	leader *leaderLoop
}

var _ autopilot.Raft = pilotRaft{}

var errPromotesOnly = errors.New("autopilot may only promote servers")

// AddVoter implements autopilot.Raft. It validates the server again, because promoting a server that was removed after
// autopilot's last check would add it back.
func (p pilotRaft) AddVoter(id raft.ServerID, _ raft.ServerAddress, _ uint64, _ time.Duration) raft.IndexFuture {
	l := p.leader
	ctx, cancel := context.WithTimeout(l.life, changeTimeout)
	defer cancel()
	return done{l.change(ctx, func(c configuration) error {
		s, known := c.find(string(id))
		if known && s.Suffrage == raft.Voter {
			return nil // Autopilot may repeat a promotion before it has refreshed its state.
		}
		if !known || s.Suffrage != raft.Nonvoter || !l.promotable(string(id)) {
			return fmt.Errorf("server %s may not be promoted any more", id)
		}
		// A paired server may be promoted only if the number of voters ends up odd, which may take a second server.
		if l.peers.get(string(id)).paired {
			return l.promotePaired(ctx, c, l.pilot.Load().GetState())
		}
		return l.promote(s)
	})}
}

// AddNonvoter implements autopilot.Raft.
func (pilotRaft) AddNonvoter(raft.ServerID, raft.ServerAddress, uint64, time.Duration) raft.IndexFuture {
	return done{errPromotesOnly}
}

// DemoteVoter implements autopilot.Raft.
func (pilotRaft) DemoteVoter(raft.ServerID, uint64, time.Duration) raft.IndexFuture {
	return done{errPromotesOnly}
}

// RemoveServer implements autopilot.Raft.
func (pilotRaft) RemoveServer(raft.ServerID, uint64, time.Duration) raft.IndexFuture {
	return done{errPromotesOnly}
}

// LeadershipTransferToServer implements autopilot.Raft.
func (pilotRaft) LeadershipTransferToServer(raft.ServerID, raft.ServerAddress) raft.Future {
	return done{errPromotesOnly}
}

// done is a completed future.
type done struct{ err error }

// Error implements raft.Future.
func (d done) Error() error { return d.err }

// Index implements raft.IndexFuture; autopilot does not use it.
func (d done) Index() uint64 { return 0 }
