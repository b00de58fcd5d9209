package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/fsm"
)

func TestWatchdogDetectsStallsFromSamples(t *testing.T) {
	t.Parallel()
	const patience = 8 * watchEvery
	stateHangs := func(s *progressSample) { s.stateWrites = 1 }
	gaveWay := func(s Stall) stallFinding { return stallFinding{stall: s, resign: true, abstain: true} }
	hanging := stallFinding{stall: StallDisk, abstain: true}
	// Each case starts with a busy leader and healthy peers, and changes that sample before every evaluation.
	for name, c := range map[string]struct {
		change func(s *progressSample)
		want   stallFinding
	}{
		"no work": {func(s *progressSample) { s.hasWork = false }, stallFinding{}},
		"commits": {func(s *progressSample) { s.commits++ }, stallFinding{}},
		"one write after another": {func(s *progressSample) {
			s.commits++
			s.stateWrites = 2*s.commits + 1
		}, stallFinding{}},
		"a follower gets entries": {func(s *progressSample) { s.replicated++ }, stallFinding{}},
		"a follower is restored":  {func(s *progressSample) { s.installing = true }, stallFinding{}},
		"no decision":             {func(*progressSample) {}, gaveWay(StallUndecided)},
		"no decision, no fit peer": {func(s *progressSample) {
			s.otherIsFit = false
		}, stallFinding{stall: StallUndecided}},
		"state hangs":       {stateHangs, gaveWay(StallDisk)},
		"last commit hangs": {func(s *progressSample) { stateHangs(s); s.hasWork = false }, gaveWay(StallDisk)},
		"state hangs in a restore": {func(s *progressSample) {
			stateHangs(s)
			s.installing = true
		}, gaveWay(StallDisk)},
		"state hangs everywhere": {func(s *progressSample) { stateHangs(s); s.otherIsFit = false }, hanging},
		"log hangs":              {func(s *progressSample) { s.logWrites = 1 }, gaveWay(StallDisk)},
		"needed log hangs":       {func(s *progressSample) { s.logWrites, s.replaceable = 1, false }, hanging},
		"follower is behind":     {func(s *progressSample) { s.leads = false }, stallFinding{stall: StallBehind}},
		"follower hangs":         {func(s *progressSample) { stateHangs(s); s.leads = false }, hanging},
		"no other node wins": {
			func(s *progressSample) { stateHangs(s); s.leads, s.leaderKnown = false, false },
			stallFinding{stall: StallDisk},
		},
	} {
		w := watchdog{patience: patience, abstainFor: patience}
		s := progressSample{term: 2, leads: true, leaderKnown: true, hasWork: true, otherIsFit: true, replaceable: true}
		var got stallFinding
		resigned := false
		for waited := watchEvery; waited < 3*patience; waited += watchEvery {
			c.change(&s)
			got = w.evaluate(s)
			if got.resign && (resigned || waited < patience) {
				t.Errorf("%s: resigns after %s", name, waited)
			}
			resigned = resigned || got.resign
		}
		if got.resign = resigned; got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
		if got := w.evaluate(progressSample{term: 3, leaderKnown: true}); got != (stallFinding{}) {
			t.Errorf("%s: as a healthy follower of the next term: %+v", name, got)
		}
	}
}

func TestLeaderLeavesAVoterThatStandsToAnotherOnce(t *testing.T) {
	t.Parallel()
	const patience = 8 * watchEvery
	// Each case changes the samples of an idle leader with a voter that does not catch up. It leads in every term.
	for name, c := range map[string]struct {
		change func(s *progressSample, i int)
		want   int
	}{
		"the voter stays behind": {func(*progressSample, int) {}, 1},
		"some probes are lost":   {func(s *progressSample, i int) { s.voterStalled = i%3 != 0 }, 1},
		"it falls behind again":  {func(s *progressSample, i int) { s.voterStalled = i < 40 || i > 60 }, 2},
		"new terms hide it": {func(s *progressSample, i int) {
			s.voterStalled, s.voterLags = i%30 < 20, true
		}, 1},
		"it catches up in time":   {func(s *progressSample, i int) { s.voterStalled = i%30 < 15 }, 0},
		"it receives a snapshot":  {func(s *progressSample, _ int) { s.installing = true }, 0},
		"each snapshot breaks":    {func(s *progressSample, i int) { s.installing = i%10 == 0 }, 1},
		"no other voter can lead": {func(s *progressSample, _ int) { s.hasSuccessor = false }, 0},
		"another node leads":      {func(s *progressSample, _ int) { s.leads = false }, 0},
	} {
		w := watchdog{patience: patience, abstainFor: patience}
		s := progressSample{
			term: 2, leads: true, leaderKnown: true, otherIsFit: true, voterStalled: true, hasSuccessor: true,
		}
		resigned := 0
		for i := range 100 {
			if c.change(&s, i); w.evaluate(s).resign {
				resigned++
				s.term++
			}
		}
		if resigned != c.want {
			t.Errorf("%s: resigns %d times, want %d", name, resigned, c.want)
		}
	}
}

func TestResignedLeaderAbstainsAfterASplitVote(t *testing.T) {
	t.Parallel()
	const patience = 8 * watchEvery
	w := watchdog{patience: patience, abstainFor: patience}
	stuck := progressSample{term: 2, leads: true, leaderKnown: true, hasWork: true, otherIsFit: true, replaceable: true}
	for !w.evaluate(stuck).resign {
		continue
	}
	for term := uint64(2); term < 5; term++ {
		if !w.evaluate(progressSample{term: term}).abstain {
			t.Errorf("stands for election in term %d, which has no leader", term)
		}
	}
	if w.evaluate(progressSample{term: 5, leaderKnown: true}).abstain || w.evaluate(progressSample{term: 5}).abstain {
		t.Error("abstains after another node has led")
	}
}

func impatient(_ int, c *Config) { c.patience = 3 * time.Second }

// hangCommits makes the commits of a node's state hang from its next event on, until resume is called or the test ends.
// A new leader's own entries have no events, and may still be on their way.
func (g *group) hangCommits(i int) (resume func()) {
	resumed := make(chan struct{})
	g.nodes[i].Subscribe(func(c fsm.Commit) {
		if len(c.Events) > 0 {
			<-resumed
		}
	})
	resume = sync.OnceFunc(func() { close(resumed) })
	g.t.Cleanup(resume)
	return resume
}

// awaitStall waits until the status of one node shows a stall of another one.
func (g *group) awaitStall(at, of int, want Stall) {
	g.t.Helper()
	g.await("the status shows the stall "+string(want), func() bool {
		s := g.nodes[at].Status()
		return len(s.Nodes) > of && s.Nodes[of].Stall == want && slices.Contains(s.Warnings, Stalled) == (want != "")
	})
}

func (g *group) awaitLeaderOtherThan(old int) (next int) {
	g.t.Helper()
	g.await("another node leads", func() bool {
		next = g.leader()
		_, ready := g.nodes[next].IsLeader()
		return next != old && ready
	})
	return next
}

func TestLeaderWithAHangingStateGivesWay(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, impatient)
	g.startAll()
	hung := g.leader()
	resume := g.hangCommits(hung)
	g.checkIn(hung, 1, "its commit hangs")
	g.awaitStall(hung, hung, StallDisk)

	// This one is in the log, and its caller learns nothing.
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := g.nodes[hung].Propose(ctx, checkIn(2, "at the hanging node")); isFinal(err) {
		t.Errorf("the check-in would not be queued: %v", err)
	}
	next := g.awaitLeaderOtherThan(hung)
	record := g.checkIn(next, 2, "at the hanging node").Outcome
	g.awaitStall(next, hung, StallDisk)

	// Leadership goes past the node, and the node refuses it.
	g.await("a transfer", func() bool { return g.nodes[next].TransferLeadership(g.ctx()) == nil })
	next = g.awaitLeaderOtherThan(next)
	to, _ := g.nodes[next].findVoter(func(p peerProbe) bool { return p.stall == StallDisk })
	if err := g.nodes[next].transferTo(g.ctx(), to.target); next == hung || err == nil {
		t.Fatalf("leadership has come back to the hanging node: n%d leads, transfer: %v", next+1, err)
	}

	resume()
	g.awaitStall(next, hung, "")
	again := g.checkIn(hung, 2, "at the hanging node").Outcome
	if record.Status != attendance.AcceptedStatus || !again.Replayed || again.Record.ID != record.Record.ID {
		t.Errorf("first %+v, then %+v", record, again)
	}
	g.awaitEqual(next, 3)
}

// The third node is down, so the successor needs the vote of the leader, whose disks work.
func TestLeaderThatProposesNothingGivesWay(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, impatient)
	g.startAll()
	blocked := g.leader()
	g.stop((blocked + 1) % 3)
	gate := &g.nodes[blocked].restores.gate
	gate.Lock()
	defer gate.Unlock()
	if r := g.checkIn((blocked+2)%3, 1, "k"); r.Leader == g.configs[blocked].Name {
		t.Errorf("decided by the blocked node: %+v", r)
	}
}

func TestPauseOfASharedDiskKeepsTheLeader(t *testing.T) {
	t.Parallel()
	for name, nodes := range map[string]int{"single node": 1, "three nodes": 3} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const patience = 6 * time.Second // the followers' reports need time on a busy machine
			g := newGroup(t, nodes, steadyLeader, func(_ int, c *Config) { c.patience = patience })
			g.startAll()
			leader := g.leader()
			n := g.nodes[leader]
			term := n.raft.CurrentTerm()
			var resumes []func()
			for i := range g.nodes {
				resumes = append(resumes, g.hangCommits(i))
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience*4/3)
			defer cancel()
			request := Request{Command: n.system(attendance.Audit{Action: "test"})}
			if _, err := n.Propose(ctx, request); !errors.Is(err, ErrUnknown) {
				t.Fatalf("during the pause: %v", err)
			}
			g.awaitStall(leader, leader, StallDisk)

			for _, resume := range resumes {
				resume()
			}
			if r := g.checkIn(leader, 1, "after"); r.Term != term {
				t.Errorf("the leader has changed: %+v", n.Status().Elections)
			}
		})
	}
}

// The log of the first follower hangs, but not for long enough to count as a stall.
func TestUnfitLeaderSkipsAVoterThatIsBehind(t *testing.T) {
	t.Parallel()
	for _, cause := range []string{"damage", "full disk"} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			free, disks := diskSpace(3)
			var logs [3]sync.RWMutex
			g := newGroup(t, 3, disks, func(i int, c *Config) {
				c.patience, c.stall = time.Hour, time.Hour
				c.BeforeWrite = func(file string) error {
					if file == datadir.Log {
						logs[i].RLock()
						defer logs[i].RUnlock()
					}
					return nil
				}
			})
			g.startAll()
			leader := g.leader()
			n := g.nodes[leader]
			servers := n.servers()
			first := servers[slices.IndexFunc(servers, func(s server) bool { return !s.self })]
			behind := slices.IndexFunc(g.nodes, func(n *Node) bool { return n.self == first.target.ID })
			logs[behind].Lock()
			defer logs[behind].Unlock()
			g.checkIn(leader, 1, "one follower lacks it")

			if cause == "damage" {
				for _, peer := range g.nodes {
					peer.Answer(questionCopy, nil) // so that the damage stays
				}
				n.state.MarkDamaged(errors.New("a flipped bit"))
			} else {
				free[leader].Store(10)
			}
			g.await("the other follower leads", g.nodes[3-leader-behind].isLeader)
		})
	}
}

// raft would choose the first of the voters with the longest log, also one that has just fallen silent.
func TestTransferGoesPastASilentVoter(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	silent := 0
	if leader == 0 {
		silent = 1
	}
	g.await("all have the whole log", func() bool {
		return g.nodes[silent].raft.LastIndex() == g.nodes[leader].raft.LastIndex()
	})
	g.stop(silent)
	g.await("the leader misses one voter", func() bool {
		nodes := g.nodes[leader].Status().Nodes
		return !nodes[silent].Reachable && nodes[3-leader-silent].Reachable
	})
	g.await("a transfer", func() bool { return g.nodes[leader].TransferLeadership(g.ctx()) == nil })
	if next := g.awaitLeaderOtherThan(leader); next == silent {
		t.Errorf("n%d leads", next+1)
	}
}
