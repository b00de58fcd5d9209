package cluster

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// oldLevel is the command level of 0.3.0.
const oldLevel = 14

// stopAtOldLevel stops all nodes, and makes their states look as if an old release had written them. It returns the
// last index of any log.
func (g *group) stopAtOldLevel() (last uint64) {
	g.t.Helper()
	for _, n := range g.nodes {
		g.await("the newest level", func() bool { return n.level() == attendance.Level })
	}
	for i, n := range g.nodes {
		g.stop(i)
		last = max(last, n.raft.LastIndex())
		state, err := store.OpenState(filepath.Join(g.configs[i].DataDir, datadir.State), store.Options{})
		if err != nil {
			g.t.Fatal(err)
		}
		if err := errors.Join(state.Update(setOldLevel), state.Close()); err != nil {
			g.t.Fatal(err)
		}
	}
	return last
}

func setOldLevel(tx *store.Tx) error {
	tx.SetMeta(func(m *store.Meta) { m.Level = oldLevel })
	return nil
}

// entriesAfter returns the entries with commands that follow an index in a node's log.
func entriesAfter(t *testing.T, n *Node, index uint64) (entries []attendance.Entry) {
	t.Helper()
	for index++; index <= n.raft.LastIndex(); index++ {
		var stored raft.Log
		if err := n.logs.GetLog(index, &stored); err != nil {
			t.Fatal(err)
		}
		if stored.Type != raft.LogCommand {
			continue
		}
		entry, err := attendance.DecodeEntry(stored.Data)
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, entry)
	}
	return entries
}

func TestOldLevelIsRaisedBeforeOtherCommandsWhileAMemberIsDown(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	last := g.stopAtOldLevel()

	g.start(0)
	g.start(1)
	g.checkIn(0, 1, "at once")
	entries := entriesAfter(t, g.nodes[g.leader()], last)
	raise := attendance.SetLevel{Level: attendance.MinLevel}
	if first := entries[0].Commands; len(first) != 1 || first[0].Body != raise {
		t.Errorf("first commands: %+v", first)
	}
	for _, e := range entries[1:] {
		if e.Level != attendance.MinLevel {
			t.Errorf("%s has level %d", e.Commands[0].Body.Op(), e.Level)
		}
	}

	g.start(2)
	g.await("the newest level", func() bool { return g.nodes[2].level() == attendance.Level })
	g.awaitEqual(0, 3)
}

func TestLeaderRefusesCommandsBelowTheirLevel(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds, previousRelease(0))
	g.startAll()
	g.checkIn(0, 1, "before")
	// A follower that has applied more than a new leader may forward such a command.
	p, err := newPending(g.nodes[0].system(newAudit{attendance.Audit{Action: "test"}}), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := g.nodes[0].entries.decide(g.ctx(), p); !errors.Is(err, errLevelPending) {
		t.Errorf("got %v, want %v", err, errLevelPending)
	}
}

func TestOldLevelIsRaisedWhileTheTimeIsUnknown(t *testing.T) {
	t.Parallel()
	g, f := newAlone(t)
	stored := metaOf(t, g.nodes[0]).Clock
	g.stopAtOldLevel()

	f.Set(faults.State{ClockSeconds: 17 * 365 * 86400})
	g.start(0)
	n := g.nodes[0]
	g.await("the level", func() bool { return n.level() == attendance.Level })
	if now := metaOf(t, n).Clock; n.Status().Time.Doubt == "" || now > stored+attendance.HourMillis {
		t.Errorf("doubt %q; the replicated clock went from %s to %s", n.Status().Time.Doubt, stored.Time(), now.Time())
	}
}

// previousRelease makes a node report the level of the previous release.
func previousRelease(node int) func(int, *Config) {
	return func(i int, c *Config) {
		if i == node {
			c.level = attendance.MinLevel
		}
	}
}

// newAudit stands in for a command with a feature of attendance.Level.
type newAudit struct{ attendance.Audit }

func (newAudit) IsNew() bool { return true }

// newCheckIn stands in for a check-in with an optional field of attendance.Level.
type newCheckIn struct{ attendance.CheckIn }

func (newCheckIn) IsNew() bool                { return true }
func (b newCheckIn) Reduced() attendance.Body { return b.CheckIn }

func TestNewFeatureWaitsForTheLastNodeButACheckInDoesNot(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, previousRelease(2))
	g.startAll()
	request := Request{Command: attendance.SystemCommand("n1", "k", newAudit{attendance.Audit{Action: "test"}})}
	for i, n := range g.nodes { // the leader and both followers
		if _, err := n.attempt(g.ctx(), request); !errors.Is(err, ErrUpgrading) {
			t.Errorf("new feature at %s: %v", n.Name(), err)
		}
		arrival := checkIn(uint64(i+1), n.Name())
		arrival.Command.Body = newCheckIn{attendance.CheckIn{UserID: uint64(i + 1), Kind: attendance.In}}
		if r, err := n.Propose(g.ctx(), arrival); err != nil || r.Outcome.Status != attendance.AcceptedStatus {
			t.Errorf("check-in at %s: %+v, %v", n.Name(), r, err)
		}
	}

	g.stop(2)
	g.configs[2].level = attendance.Level
	g.start(2)
	if r, err := g.nodes[0].Propose(g.ctx(), request); err != nil || r.Outcome.Status != attendance.DoneStatus {
		t.Errorf("after the upgrade: %+v, %v", r, err)
	}
}

func TestOutdatedMembersAreRefusedUntilTheyAreUpgraded(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.stopAtOldLevel()
	g.configs[1].level, g.configs[2].level = oldLevel, oldLevel
	for i := range g.nodes {
		g.start(i)
	}

	n := g.nodes[0]
	want := []Refusal{{"n2", OtherVersion}, {"n3", OtherVersion}}
	g.await("the refusals", func() bool { return slices.Equal(n.Status().Refusals, want) && n.Status().Excluded })
	if text := want[0].String(); !strings.Contains(text, "stop all nodes") {
		t.Errorf("no advice in %q", text)
	}
	if level := n.level(); level != oldLevel {
		t.Errorf("level %d among outdated members", level)
	}

	for i := 1; i < 3; i++ {
		g.stop(i)
		g.configs[i].level = attendance.Level
	}
	g.start(1)
	g.start(2)
	g.checkIn(0, 1, "after the upgrade")
	g.await("no refusals", func() bool { return len(n.Status().Refusals) == 0 })
}

func TestOutdatedMemberGetsNoEntries(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.stop(2)
	g.configs[2].level = attendance.MinLevel - 1
	g.start(2)
	for _, n := range g.nodes[:2] {
		g.await("the refusal", func() bool { return slices.Contains(n.Status().Refusals, Refusal{"n3", OtherVersion}) })
		// The next probe closes a connection that was in its handshake during the first.
		first, rpc := n.clock.Now(), link{g.nodes[2].self, transport.ProtocolRPC}
		g.await("the next probe", func() bool { return n.refusals.recent(n.clock.Now())[rpc].at.After(first) })
	}
	r := g.checkIn(0, 1, "without n3")
	for _, n := range g.nodes[:2] {
		g.await("the entry", func() bool { return n.Applied() >= r.Index })
	}
	if last := g.nodes[2].raft.LastIndex(); last >= r.Index {
		t.Errorf("the outdated member has entry %d", last)
	}
}

func TestRestoredStateHasTheLevelOfItsCluster(t *testing.T) {
	t.Parallel()
	old := newGroup(t, 1, noSeeds)
	old.startAll()
	newest := backupNode(t, old.nodes[0])
	old.stopAtOldLevel()
	var oldest bytes.Buffer
	err := store.InspectSnapshot(filepath.Join(old.configs[0].DataDir, datadir.State),
		func(_ *store.ReadTx, s *store.Snapshot) error { return s.Write(t.Context(), &oldest) })
	if err != nil {
		t.Fatal(err)
	}

	g := newGroup(t, 1, noSeeds, previousRelease(0))
	g.startAll()
	n := g.nodes[0]
	if _, err := n.Restore(g.ctx(), bytes.NewReader(newest), "test"); !errors.Is(err, ErrIncomplete) {
		t.Errorf("a backup that a member cannot read: %v", err)
	}
	done, err := n.Restore(g.ctx(), &oldest, "test")
	if err != nil || done.Backup.Level != oldLevel {
		t.Fatalf("%+v, %v", done, err)
	}
	snapshot, err := n.snapshots.newest()
	if err != nil {
		t.Fatal(err)
	}
	if header, err := n.snapshots.header(snapshot); err != nil || header.Level != attendance.MinLevel {
		t.Errorf("the installed state has level %d, %v", header.Level, err)
	}
}

func TestUnknownLevelIsNotProposed(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	raise := g.nodes[0].system(attendance.SetLevel{Level: attendance.Level + 1})
	_, err := g.nodes[0].Propose(g.ctx(), Request{ReceivedAt: time.Now(), Command: raise})
	if !errors.Is(err, ErrInvalid) {
		t.Errorf("got %v, want ErrInvalid", err)
	}
	g.checkIn(0, 1, "after the refusal")
}
