package cluster

import (
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
)

// diskSpace returns the free space of n disks in MiB, which the test sets, and a change that uses
// it.
func diskSpace(n int) (free []*atomic.Uint64, change func(int, *Config)) {
	for range n {
		f := &atomic.Uint64{}
		f.Store(1 << 10)
		free = append(free, f)
	}
	return free, func(i int, c *Config) {
		c.Free = func() (uint64, error) { return free[i].Load() << 20, nil }
	}
}

func TestLeaderWithFullDiskTransfersLeadership(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, disks)
	g.startAll()
	leader := g.leader()
	free[leader].Store(10)
	g.await("another node leads", func() bool {
		next := g.leader()
		_, ok := g.nodes[next].IsLeader()
		return next != leader && ok
	})
	// The node with the full disk refuses commands. The others accept them through the new leader.
	if _, err := g.nodes[leader].Propose(g.ctx(), checkIn(1, "k")); !errors.Is(err, ErrDiskLow) || errors.Is(err, ErrUnknown) {
		t.Errorf("at the node with the full disk: %v, want ErrDiskLow", err)
	}
	other := (leader + 1) % 3
	if r := g.checkIn(other, 1, "k"); r.Outcome.Status != attendance.AcceptedStatus {
		t.Errorf("at another node: %+v", r.Outcome)
	}
	g.await("other nodes report the full disk", func() bool {
		s := g.nodes[other].Status()
		for _, n := range s.Nodes {
			if n.Name == g.configs[leader].Name && n.DiskLow && n.DiskFree == 10<<20 {
				return len(s.Warnings) == 1 && s.Warnings[0] == DiskLow
			}
		}
		return false
	})
	// The node recovers only above the limit.
	free[leader].Store(256)
	g.nodes[leader].measureDisk()
	if err := g.nodes[leader].checkDisk(); !errors.Is(err, ErrDiskLow) {
		t.Errorf("at the limit: %v", err)
	}
	free[leader].Store(300)
	g.await("the node recovers", func() bool { return g.nodes[leader].checkDisk() == nil })
	g.checkIn(leader, 2, "k2")
}

func TestNodeWithFreeDiskSpaceLeads(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, disks)
	g.startAll()
	for empty := range free { // each node once, because raft itself chooses by the order of servers
		for i, f := range free {
			f.Store(1)
			if i == empty {
				f.Store(1 << 10)
			}
		}
		g.await(g.configs[empty].Name+" leads", func() bool { _, ok := g.nodes[empty].IsLeader(); return ok })
		g.checkIn(empty, uint64(empty+1), "k")
	}
}

func TestCommandsAreRefusedWhenAllDisksAreFull(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, disks)
	g.startAll()
	for _, f := range free {
		f.Store(1)
	}
	for i, n := range g.nodes {
		g.await("the node reports its disk", func() bool { return n.checkDisk() != nil })
		if _, err := n.Propose(g.ctx(), checkIn(1, "k")); !errors.Is(err, ErrDiskLow) {
			t.Errorf("at n%d: %v, want ErrDiskLow", i+1, err)
		}
	}
	for _, f := range free {
		f.Store(1 << 10)
	}
	g.await("the node reports its disk", func() bool { return g.nodes[0].checkDisk() == nil })
	g.checkIn(0, 1, "k")
}

func TestFollowersSeeLeaderWithFullDiskAsNoLeader(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, disks)
	g.startAll()
	leader := g.leader()
	free[leader].Store(1)
	g.await("the leader reports its disk", g.nodes[leader].disk.low.Load)

	// This command was queued before the disk became full.
	p, err := newPending(checkIn(1, "k").Command, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	g.nodes[leader].leader.propose([]*pending{p})
	if a := <-p.done; !errors.Is(a.err, ErrDiskLow) || !errors.Is(codeOf(a.err).err(), ErrNoLeader) {
		t.Errorf("%v, over the wire %v", a.err, codeOf(a.err).err())
	}
	if r := g.checkIn((leader+1)%3, 1, "k"); r.Outcome.Status != attendance.AcceptedStatus {
		t.Errorf("through another node: %+v", r.Outcome)
	}
}

func TestFollowerWithFullDiskForwardsQueuedCheckIns(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, steadyLeader, disks)
	g.startAll()
	follower := (g.leader() + 1) % 3
	n := g.nodes[follower]
	free[follower].Store(10)
	g.await("the node reports its disk", func() bool { return n.checkDisk() != nil })

	queued := checkIn(1, "from the outbox")
	queued.Command.Body = attendance.CheckIn{UserID: 1, Kind: attendance.In, Recorded: true}
	if r, err := n.Propose(g.ctx(), queued); err != nil || r.Outcome.Status != attendance.AcceptedStatus {
		t.Errorf("a queued check-in: %+v, %v", r.Outcome, err)
	}
	if _, err := n.Propose(g.ctx(), checkIn(2, "new")); !errors.Is(err, ErrDiskLow) {
		t.Errorf("a new check-in: %v, want ErrDiskLow", err)
	}
}

func TestFollowerWithoutRoomRefusesASnapshotAndReportsIt(t *testing.T) {
	t.Parallel()
	g, leader, follower := purgedGroup(t, true)
	free, disks := diskSpace(3)
	disks(follower, &g.configs[follower])
	g.configs[follower].MinFree, g.configs[follower].patience = 1, time.Second
	free[follower].Store(64) // what must stay free, and nothing for the state
	var refused, installed atomic.Bool
	g.configs[follower].Log = slog.New(logHook{hook: func(m string) {
		refused.CompareAndSwap(false, strings.HasPrefix(m, "no room for the leader's snapshot"))
		installed.CompareAndSwap(false, m == "copied to local snapshot")
	}})
	g.start(follower)
	g.await("the leader sends its snapshot", func() bool { return refused.Load() || installed.Load() })
	if installed.Load() {
		t.Fatal("the follower has stored a snapshot that it has no room to install")
	}
	g.awaitStall(leader, follower, StallBehind)

	free[follower].Store(65)
	g.awaitStall(leader, follower, "")
	g.awaitEqual(leader, 3)
}

func TestPurgeWaitsForRoomAndStopsNoCheckIn(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, steadyLeader, disks)
	g.startAll()
	leader := g.leader()
	tight := (leader + 1) % 3
	purgeWaits := func() bool { return g.nodes[leader].Status().Nodes[tight].PurgeWaits }

	free[tight].Store(defaultMinFree>>20 + 20)
	g.do(leader, attendance.DeactivateUser{UserID: 2})
	g.do(leader, attendance.EraseUser{UserID: 2})
	g.await("the leader reports the postponed purge", purgeWaits)
	if dirs := g.snapshotDirs(tight); len(dirs) > 0 {
		t.Errorf("snapshots without room: %v", dirs)
	}
	g.checkIn(tight, 1, "k")

	free[tight].Store(1 << 10)
	g.awaitPurge(tight)
	g.await("the report ends", func() bool { return !purgeWaits() })
}

func TestSnapshotThatLacksRoomIsReported(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g := newGroup(t, 3, steadyLeader, disks, func(_ int, c *Config) {
		c.Snapshots = SnapshotPolicy{MinGrowth: 1, Share: 1e-9}
	})
	g.startAll()
	leader := g.leader()
	tight := (leader + 1) % 3
	waits := func() bool { return g.nodes[leader].Status().Nodes[tight].SnapshotWaits }

	free[tight].Store(defaultMinFree>>20 + 20)
	sent := 0
	g.await("the leader reports the postponed snapshot", func() bool {
		sent++
		g.checkIn(leader, 1, strconv.Itoa(sent))
		return waits()
	})
	free[tight].Store(1 << 10)
	g.await("the report ends", func() bool { return !waits() })
}

func TestSnapshotEndsWhenTheRoomRunsOut(t *testing.T) {
	t.Parallel()
	free, disk := diskSpace(1)
	g := newGroup(t, 1, disk)
	g.startAll()
	sink, err := g.nodes[0].createSnapshot(raft.SnapshotMeta{Index: 1, Term: 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sink.Write(make([]byte, snapshotStep)); err != nil {
		t.Errorf("with room: %v", err)
	}
	free[0].Store(defaultMinFree >> 20)
	if _, err := sink.Write(make([]byte, snapshotStep)); !errors.Is(err, datadir.ErrNoSpace) {
		t.Errorf("without room: %v, want ErrNoSpace", err)
	}
	if err := sink.Cancel(); err != nil {
		t.Error(err)
	}
}

func TestPhotosCountAtFullSizeInASnapshot(t *testing.T) {
	t.Parallel()
	if got := snapshotSize(1000, []attendance.Photo{{Size: 300}, {Size: 500}}); got != 900 {
		t.Errorf("got %d bytes, want 800 for the photos and 100 for the rest", got)
	}
}

func TestNewServerWithoutRoomIsNoCopyAndReportsAStall(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(2)
	g := newGroup(t, 2, disks, func(i int, c *Config) {
		c.BootstrapExpect, c.NonVoter = 1-i, i == 1
		c.MinFree, c.patience = 1, time.Second
	})
	g.configs[0].Join = nil
	g.start(0)
	g.await("set up", func() bool { return metaOf(t, g.nodes[0]).Users == 9 })
	g.do(0, attendance.DeactivateUser{UserID: 2})
	g.do(0, attendance.EraseUser{UserID: 2})
	g.awaitPurge(0) // The log is cut, so a new server needs a snapshot.
	newServer := func() (s NodeStatus) {
		if nodes := g.nodes[0].Status().Nodes; len(nodes) == 2 {
			s = nodes[1]
		}
		return s
	}

	free[1].Store(64) // what must stay free, and nothing for the state
	g.start(1)
	g.await("the new server reports its stall", func() bool { return newServer().Stall == StallBehind })
	if s := newServer(); !s.CatchingUp || s.Seq != 0 {
		t.Errorf("the empty server: %+v", s)
	}

	free[1].Store(1 << 10)
	g.await("the copy is complete", func() bool {
		s := newServer()
		return s.Stall == "" && !s.CatchingUp && s.Lag == 0
	})
}
