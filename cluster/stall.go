package cluster

import (
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// This file detects a node that runs but makes no progress. Raft cannot: its heartbeats need neither a disk nor the
// state machine, so it keeps a leader that decides nothing. Each node therefore samples its own counters four times a
// second. A leader that makes no progress resigns, if another voter could do better. The state of the other nodes comes
// from the probes, the status requests that members send each other.

// Stall is the reason why a running node makes no progress. It is empty while the node is healthy.
type Stall string

// The stalls.
const (
	// StallDisk means that a write to state.db or to the log hangs.
	StallDisk Stall = "disk"
	// StallUndecided means that the leader has work, but decides nothing.
	StallUndecided Stall = "undecided"
	// StallBehind means that a follower lacks entries, but applies none.
	StallBehind Stall = "behind"
)

const (
	// defaultPatience is how long a node may make no progress; Config.RaftMultiplier scales it. A hanging write is
	// reported after half of it, so that the leader knows of it when it decides whether to resign.
	defaultPatience = 5 * time.Second
	// watchEvery is the interval of the samples. A late sample still counts as one interval, so the time in which the
	// process was frozen does not count as a stall.
	watchEvery = 250 * time.Millisecond
	// abstainElections is how long an unfit node stays out of elections while there is no leader, as a multiple of the
	// base timeout. After that it becomes a candidate again, because it may be the only node with the newest entries.
	abstainElections = 10
)

// progressSample is the state of a node and its peers at one moment. A counter is only compared with its last value.
type progressSample struct {
	term            uint64
	leads           bool
	leaderKnown     bool
	hasWork         bool // the leader has undecided work, or this follower is behind the leader
	otherIsFit      bool // another voter answers, and its disk does not hang
	replaceable     bool // a majority answers without this leader
	yieldsAsDamaged bool // this node is damaged, and another voter is not
	voterStalled    bool // another voter with a sound disk reports that it does not catch up
	voterLags       bool // another voter lacks committed entries
	hasSuccessor    bool // another voter is up to date, and makes progress

	yieldsAsUnreachable bool // a majority cannot connect to this node, and another voter could lead
	othersHaveLeader    bool // another voter reports a leader

	stateWrites, logWrites uint64 // odd during a write
	commits                uint64 // changes with each commit to state.db, and with each restore
	received               uint64 // grows while a snapshot gets further than all earlier attempts
	replicated             uint64 // entries that followers have accepted
	installing             bool   // a follower receives or installs a snapshot
}

// stallFinding is what the watchdog concludes from the samples so far.
type stallFinding struct {
	stall   Stall
	resign  bool // this leader must step down now
	abstain bool // this node must not become the leader
}

// watchdog finds stalls in the successive samples of one node. It reads no clock and does no I/O.
type watchdog struct {
	patience, abstainFor time.Duration

	last             progressSample
	resignedTerm     uint64        // term in which this node resigned; 0 once a later term has a leader
	starved          time.Duration // for how long a voter has been stalled under this leader
	resignedForVoter bool          // this node has resigned for that voter
	reach            reachWatch

	// Each streak measures for how long its condition has held.
	stateHangs, logHangs streak // the same write is in progress
	noProgress           streak // the node has work, but its counters stand still
	blocksOthers         streak // this leader makes no progress, and another voter could
	leaderless           streak // no leader is known
	allFollow            streak // no voter is stalled or lacks entries
	recovers             streak // no voter is stalled
}

// streak measures for how long a condition has held without a break.
type streak time.Duration

// update adds a sample, and returns the length of the streak. That is 0 if the condition does not hold.
func (s *streak) update(holds bool) time.Duration {
	*s += streak(watchEvery)
	if !holds {
		*s = 0
	}
	return time.Duration(*s)
}

// evaluate takes the next sample, and returns the node's stall and whether it must resign or stay out of elections.
func (w *watchdog) evaluate(s progressSample) (v stallFinding) {
	last := w.last
	w.last = s
	// A write hangs while its counter is odd and unchanged.
	stateHangs := w.stateHangs.update(s.stateWrites%2 == 1 && s.stateWrites == last.stateWrites)
	logHangs := w.logHangs.update(s.logWrites%2 == 1 && s.logWrites == last.logWrites)
	hangs := max(stateHangs, logHangs) >= w.patience/2

	// Bringing a follower up to date counts as progress, because the quorum may need it. A hanging disk never does.
	catchUp := s.leads && !hangs && (s.installing || s.replicated != last.replicated)
	moved := s.commits != last.commits || s.received != last.received || s.term != last.term || catchUp
	stands := (s.hasWork || stateHangs > 0) && !moved
	switch long := w.noProgress.update(stands) >= w.patience; {
	case hangs:
		v.stall = StallDisk
	case long && s.leads:
		v.stall = StallUndecided
	case long:
		v.stall = StallBehind
	}

	if s.leaderKnown && s.term != w.resignedTerm { // A split vote also raises the term.
		w.resignedTerm = 0
	}
	// Decide whether to resign: at most once per term, and only if another voter could do better. If the quorum needs
	// this node and its log hangs, another leader could commit nothing either.
	othersCould := s.otherIsFit && (logHangs == 0 || s.replaceable)
	blocks := w.blocksOthers.update(s.leads && stands && othersCould) >= w.patience
	unreachable, staysOut := w.evaluateReach(s)
	if starves := w.starvesVoter(s); (unreachable || blocks || starves) && w.resignedTerm != s.term {
		v.resign, w.resignedTerm = true, s.term
	}
	// A node that hangs, is damaged or has just resigned stays out of elections, but only while the others still have
	// time to elect a leader.
	othersMayWin := w.leaderless.update(!s.leaderKnown) < w.abstainFor
	v.abstain = staysOut || othersMayWin && (hangs || s.yieldsAsDamaged || w.resignedTerm != 0)
	return v
}

// starvesVoter reports whether this leader should resign because a voter does not catch up. Only the leader sends
// entries and snapshots, so the leader's own link may be the cause. The voter may also be the cause, so a node resigns
// only once for this reason, until all voters are up to date again. It first waits twice the patience, which covers
// Raft's longest pause between two attempts to send.
func (w *watchdog) starvesVoter(s progressSample) bool {
	// A new term clears the voter's stall for a while, so its lag must have ended, too.
	if w.allFollow.update(!s.voterStalled && !s.voterLags) >= w.patience {
		w.resignedForVoter = false
	}
	recovered := w.recovers.update(!s.voterStalled) >= w.patience // A recovery needs several probes.
	switch {
	case recovered || !s.leads:
		w.starved = 0
	case s.voterStalled && !s.installing: // A snapshot's transfer may still break, so it only pauses the count.
		w.starved += watchEvery
	}
	if w.starved < 2*w.patience || !s.hasSuccessor || w.resignedForVoter {
		return false
	}
	w.resignedForVoter = true
	return true
}

// watchProgress samples this node and acts on the watchdog's findings, until ctx ends. It never waits for a disk.
func (n *Node) watchProgress(ctx context.Context) {
	w := watchdog{patience: n.cfg.patience, abstainFor: abstainElections * n.cfg.baseTimeout()}
	for n.awaitTick(ctx, watchEvery, nil) == nil {
		s := n.sample()
		v := w.evaluate(s)
		n.transport.Abstain(v.abstain)
		if before := n.stall.swap(v.stall); v.stall != before {
			n.logStall(v.stall)
		}
		if v.resign {
			n.logResignation(s)
			n.transport.Resign(s.term)
		}
	}
}

// sample reads the counters of this node and the last probes of its peers.
func (n *Node) sample() progressSample {
	s := progressSample{
		stateWrites: n.machine.Writes(), logWrites: n.logs.Writes(), commits: uint64(n.committedAt.Load()),
		replaceable: n.replaceable(), yieldsAsUnreachable: n.yieldsAsUnreachable(), received: n.received.Load(),
	}
	s.replicated, s.installing = n.transport.Replication()
	// A voter could do better unless its disk hangs, or it is both damaged and stalled.
	_, s.otherIsFit = n.findVoter(func(p peerProbe) bool {
		return p.stall != StallDisk && (!p.damaged || p.stall == "")
	})
	_, s.yieldsAsDamaged = n.successorOfDamaged()
	_, s.voterStalled = n.findVoter(func(p peerProbe) bool {
		return p.stall == StallBehind && !p.damaged && !p.diskLow
	})
	_, s.voterLags = n.findVoter(func(p peerProbe) bool { return p.behind })
	_, s.hasSuccessor = n.transferTarget(peerProbe.canLead)
	_, s.othersHaveLeader = n.findVoter(func(p peerProbe) bool { return p.leader != "" })

	role, term, leader := n.role()
	s.term, s.leads, s.leaderKnown = term, role == Leader, leader != ""
	if s.leads {
		// A leader has work while a batch is in flight, an entry is uncommitted, or earlier terms are not applied yet.
		s.hasWork = n.entries.sending.Load() > 0 || n.raft.CommitIndex() < n.raft.LastIndex() ||
			n.readyTerm.Load() != term
	} else if p := n.peers.get(leader); p.reachable(n.clock.Now()) {
		s.hasWork = p.applied > n.appliedIndex.Load()
	} else if s.leaderKnown {
		// A node probes only the members that it knows. If it does not know its leader, it lacks entries. That is the
		// case for a new server until it has received its first snapshot.
		s.hasWork = !slices.ContainsFunc(n.servers(), func(member server) bool { return member.target.ID == leader })
	}
	s.hasWork = s.hasWork || n.machine.Suspended() // The state machine waits for a repair.
	return s
}

// findVoter returns another voter that is reachable and whose last probe satisfies fits.
func (m *membership) findVoter(fits func(peerProbe) bool) (server, bool) {
	for _, s := range m.servers() {
		if p := m.peers.get(s.target.ID); s.voter && !s.self && p.reachable(m.clock.Now()) && fits(p) {
			return s, true
		}
	}
	return server{}, false
}

// transferTarget is like findVoter, but the voter must also be up to date and in contact with a majority. A transfer to
// any other voter would block all writes for an election timeout, and then fail.
func (m *membership) transferTarget(fits func(peerProbe) bool) (server, bool) {
	return m.findVoter(func(p peerProbe) bool { return !p.behind && fits(p) && !p.reach.has(reportCutOff) })
}

// nextLeader returns a fit voter to replace a leader that must step down. It prefers one that is up to date.
func (m *membership) nextLeader(fits func(peerProbe) bool) (server, bool) {
	if s, ok := m.transferTarget(fits); ok {
		return s, true
	}
	return m.findVoter(fits)
}

func (n *Node) logResignation(s progressSample) {
	if s.yieldsAsUnreachable {
		n.log.Error("majority cannot connect to this leader, giving way to another node: "+
			"check the firewall and --peer-advertise", "term", s.term, "addr", n.listener.Addr().String())
		return
	}
	n.log.Error("leader makes no progress, giving way to another node", "term", s.term, "after", n.cfg.patience,
		"voter_behind", s.voterStalled)
}

func (n *Node) logStall(s Stall) {
	switch s {
	case StallDisk:
		n.log.Error("write to the disk hangs: check the disk", "dir", n.cfg.DataDir)
	case StallUndecided:
		n.log.Error("leader decides nothing: check the other nodes and the network to them")
	case StallBehind:
		n.log.Error("node does not catch up with the leader: read the log of both")
	default:
		n.log.Info("node makes progress again")
	}
}

// ownStall holds the stall of this node. It is safe for concurrent use.
type ownStall struct{ v atomic.Value }

func (o *ownStall) get() Stall {
	s, _ := o.v.Load().(Stall)
	return s
}

func (o *ownStall) swap(s Stall) Stall {
	before, _ := o.v.Swap(s).(Stall)
	return before
}

// decodeStall decodes a section of a probe. An unknown value, from a later version, counts as no stall.
func decodeStall(b []byte) Stall {
	if s := Stall(b); slices.Contains([]Stall{StallDisk, StallUndecided, StallBehind}, s) {
		return s
	}
	return ""
}
