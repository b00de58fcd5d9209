package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

func quickScrub(_ int, c *Config) {
	c.Scrub = ScrubPolicy{Pause: time.Millisecond, Every: 200 * time.Millisecond}
}

func noScrub(_ int, c *Config) { c.Scrub = ScrubPolicy{Pause: time.Hour} }

// busyGroup returns running nodes whose first check-in is followed by more than a thousand events.
func busyGroup(t *testing.T, n int, change ...func(int, *Config)) (g *group, first uint64) {
	t.Helper()
	g = newGroup(t, n, change...)
	g.startAll()
	leader := g.leader()
	g.await("the newest level", func() bool { return g.nodes[leader].level() == attendance.Level })
	first = g.checkIn(leader, 1, "first").Outcome.Seq
	for entry := range 11 {
		var batch []Dated
		for i := range 100 {
			batch = append(batch, Dated{Command: checkIn(3, fmt.Sprint(entry, "-", i)).Command})
		}
		g.proposeBatch(batch)
	}
	g.awaitEqual(leader, n)
	return g, first
}

// proposeBatch submits commands with keys to the leader and, like Propose, follows a change of leader. It uses one
// caller: on a busy machine, the retries of a hundred callers take the CPU time that an election needs.
func (g *group) proposeBatch(batch []Dated) {
	g.t.Helper()
	g.await("a leader decides the batch", func() bool {
		err := g.nodes[g.leader()].leader.proposeInOrder(0, batch...)
		if err != nil && !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrUnknown) {
			g.t.Fatal(err)
		}
		return err == nil
	})
}

// flipRow flips a bit of a row in a node's state.db, whether the node runs or not.
func (g *group) flipRow(i int, row []byte, offset int) {
	g.t.Helper()
	path := filepath.Join(g.configs[i].DataDir, datadir.State)
	content, err := os.ReadFile(path)
	if err != nil || !bytes.Contains(content, row) {
		g.t.Fatalf("state.db lacks %x: %v", row, err)
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	for at := 0; err == nil && bytes.Contains(content[at:], row); at += len(row) {
		at += bytes.Index(content[at:], row)
		_, err = f.WriteAt([]byte{row[offset] ^ 0x10}, int64(at+offset))
	}
	if err := errors.Join(err, f.Close()); err != nil {
		g.t.Fatal(err)
	}
}

func (g *group) event(i int, seq uint64) (event []byte) {
	g.t.Helper()
	err := g.nodes[i].state.View(func(tx *store.ReadTx) (err error) { event, err = tx.EventBytes(seq); return err })
	if err != nil {
		g.t.Fatal(err)
	}
	return event
}

func (g *group) awaitEvent(i int, seq uint64, want []byte) {
	g.t.Helper()
	g.await("the event is repaired", func() bool { return bytes.Equal(g.event(i, seq), want) && !g.nodes[i].damaged() })
}

// erase erases a user, for which the state machine reads every event.
func (g *group) erase(at int, user uint64) {
	g.t.Helper()
	g.do(at, attendance.DeactivateUser{UserID: user})
	g.do(at, attendance.EraseUser{UserID: user})
}

func TestScrubRepairsALeaderBesideCheckIns(t *testing.T) {
	t.Parallel()
	g, seq := busyGroup(t, 3, quickScrub)
	damaged := g.leader()
	id, event := g.nodes[damaged].self, g.event(damaged, seq)
	g.flipRow(damaged, event, len(event)-1)

	sent := 0
	g.await("the event is repaired", func() bool {
		sent++
		g.checkIn((damaged+1)%3, 4, fmt.Sprint("beside-", sent))
		return bytes.Equal(g.event(damaged, seq), event)
	})
	g.awaitEqual(damaged, 3)

	g.stop(damaged) // its log must still fit its state
	g.start(damaged)
	if r := g.checkIn(damaged, 4, fmt.Sprint("beside-", sent)); !r.Outcome.Replayed || g.nodes[damaged].self != id {
		t.Errorf("%s was %s, and the last decision is %+v", g.nodes[damaged].self, id, r.Outcome)
	}
}

// The third node is away during a purge, so it needs a snapshot, and the damaged node leads until it finds out.
func TestDamageOfOneDiskStaysOnIt(t *testing.T) {
	t.Parallel()
	g, seq := busyGroup(t, 3, noScrub)
	damaged := g.leader()
	healthy, away := (damaged+1)%3, (damaged+2)%3
	event := g.event(damaged, seq)
	g.stop(away)
	g.flipRow(damaged, event, bytes.Index(event, []byte("first"))) // the event still decodes

	g.erase(damaged, 2)
	g.awaitPurge(damaged)
	g.awaitPurge(healthy)
	g.start(away)
	g.awaitPurge(away)
	for i := range g.nodes {
		if got := g.event(i, seq); !bytes.Equal(got, event) {
			t.Fatalf("n%d has %x, want %x", i+1, got, event)
		}
	}
	g.awaitEqual(away, 3)
}

// With the third node down, the majority needs the log of the damaged one throughout.
func TestStateMachineThatMeetsDamageIsRepaired(t *testing.T) {
	t.Parallel()
	for name, offset := range map[string]int{"leader": 0, "follower": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, seq := busyGroup(t, 3, noScrub)
			leader := g.leader()
			damaged, healthy := (leader+offset)%3, (leader+1-offset)%3
			event := g.event(damaged, seq)
			g.stop((leader + 2) % 3)
			g.flipRow(damaged, event, 0)

			if r := g.checkIn(damaged, 1, "again"); r.Outcome.Status != attendance.DuplicateStatus {
				t.Errorf("the duplicate of the damaged record: %+v", r.Outcome)
			}
			g.awaitEvent(damaged, seq, event)
			g.start((leader + 2) % 3)
			g.awaitEqual(healthy, 3)
		})
	}
}

// The only source has no room for a purge, so the free pages of its copy still have the name.
func TestRepairBringsNoErasedDataBack(t *testing.T) {
	t.Parallel()
	var free atomic.Uint64
	free.Store(1 << 40)
	g := newGroup(t, 3, func(i int, c *Config) {
		c.BoltLog = false
		if i == 2 {
			c.Free = func() (uint64, error) { return free.Load(), nil }
		}
	})
	g.startAll()
	g.await("the newest level", func() bool { return g.nodes[0].level() == attendance.Level })
	const name = "Nama Rahasia"
	user := g.do(0, attendance.PutUser{Name: name, Email: "r@example.test", Role: attendance.Student}).ID
	free.Store(1 << 20)
	g.await("n3 has no room", g.nodes[2].disk.low.Load)
	g.do(0, attendance.EraseUser{UserID: user})
	g.awaitPurge(0)

	g.nodes[1].Answer(questionCopy, nil)
	g.nodes[0].state.MarkDamaged(errors.New("a flipped bit"))
	g.await("n1 is repaired", func() bool { return !g.nodes[0].damaged() })
	g.awaitPurge(0)
	if files := g.filesWith(0, name); len(files) > 0 {
		t.Errorf("the erased name is in %v", files)
	}
}

func TestStartRebuildsAStateThatCannotBeOpened(t *testing.T) {
	t.Parallel()
	g, seq := busyGroup(t, 3, noScrub)
	if !g.nodes[0].snapshot() {
		t.Fatal("no snapshot")
	}
	g.checkIn(0, 4, "after the snapshot")
	event := g.event(0, seq)
	for i := range g.nodes {
		g.stop(i)
	}
	g.flipRow(0, event, 0)

	g.start(0)
	kept := filepath.Join(g.configs[0].DataDir, datadir.DamagedState)
	if _, err := os.Stat(kept); err != nil {
		t.Errorf("the damaged file is not kept while no peer answers: %v", err)
	}
	g.start(1)
	g.start(2)
	if r := g.checkIn(0, 4, "after the snapshot"); !r.Outcome.Replayed {
		t.Errorf("the decision is lost: %+v", r.Outcome)
	}
	g.awaitEqual(0, 3)
	g.await("the damaged file is deleted", func() bool {
		_, err := os.Stat(kept)
		return errors.Is(err, os.ErrNotExist)
	})
}

// A name has no checksum.
func TestComparisonFindsWhatTheCheckCannot(t *testing.T) {
	t.Parallel()
	g, _ := busyGroup(t, 3, quickScrub)
	user := func() (u attendance.User) {
		err := g.nodes[0].state.View(func(tx *store.ReadTx) (err error) { u, err = tx.User(5); return err })
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	want := user()
	row := want.Encode()
	g.flipRow(0, row, bytes.Index(row, []byte(want.Name)))
	g.await("the name is repaired", func() bool { return user() == want })
	g.awaitEqual(0, 3)
}

// The peers refuse the request for a copy, as nodes running 0.2.0 do.
func TestDamagedLeaderWithoutASourceGivesWay(t *testing.T) {
	t.Parallel()
	g, seq := busyGroup(t, 3, quickScrub)
	damaged := g.leader()
	for _, n := range g.nodes {
		n.Answer(questionCopy, nil)
	}
	event := g.event(damaged, seq)
	g.flipRow(damaged, event, len(event)-1)

	other := g.nodes[(damaged+1)%3]
	g.await("another node leads and reports the damage", func() bool {
		s := other.Status()
		return s.Leader != "" && s.Leader != g.configs[damaged].Name && s.Nodes[damaged].Damaged &&
			slices.Contains(s.Warnings, Damaged)
	})
	other.Answer(questionCopy, other.answerCopy)
	g.awaitEvent(damaged, seq, event)
	g.await("the warning ends", func() bool { return !slices.Contains(other.Status().Warnings, Damaged) })
}

func TestDamagedSingleNodeKeepsItsFilesAndGoesOn(t *testing.T) {
	t.Parallel()
	g, seq := busyGroup(t, 1, noSeeds, quickScrub)
	n := g.nodes[0]
	if !n.snapshot() {
		t.Fatal("no snapshot")
	}
	snapshots := g.snapshotDirs(0)
	g.flipRow(0, g.event(0, seq), 0)
	g.await("the damage is reported", func() bool { return n.Status().Nodes[0].Damaged })

	if r := g.checkIn(0, 4, "beside the damage"); r.Outcome.Status != attendance.AcceptedStatus {
		t.Errorf("a check-in that needs no damaged row: %+v", r.Outcome)
	}
	if n.snapshot() || !slices.Equal(g.snapshotDirs(0), snapshots) {
		t.Errorf("snapshots were %v and are %v", snapshots, g.snapshotDirs(0))
	}

	ctx, cancel := context.WithCancel(g.ctx())
	done := make(chan error)
	go func() { _, err := n.Propose(ctx, checkIn(1, "again")); done <- err }()
	g.await("the machine is suspended", n.machine.Suspended)
	cancel()
	if err := <-done; !errors.Is(err, ErrUnknown) {
		t.Errorf("a check-in that needs the damaged row: %v", err)
	}
	if _, err := n.leaderIndex(g.ctx(), false, witness{}); err == nil {
		t.Error("a suspended leader vouches for its state")
	}

	g.rebuildState(0) // the remedy of docs/operate/recovery.md
	if r := g.checkIn(0, 1, "again"); !r.Outcome.Replayed || r.Outcome.Status != attendance.DuplicateStatus {
		t.Errorf("the entry that met the damage: %+v", r.Outcome)
	}
}

// A leader of 0.2.0 sends its snapshots unchecked.
func TestRefusedSnapshotIsNotKept(t *testing.T) {
	t.Parallel()
	g := purgedNode(t)
	n, own := g.nodes[0], g.snapshotDirs(0)
	if err := os.Mkdir(filepath.Join(n.snapshots.dir, "1-999999-1"), 0o700); err != nil {
		t.Fatal(err)
	}
	err := n.adapter.Restore(io.NopCloser(strings.NewReader("HADIRBK1")))
	if !errors.Is(err, store.ErrBackup) || !slices.Equal(g.snapshotDirs(0), own) {
		t.Errorf("%v: snapshots were %v and are %v", err, own, g.snapshotDirs(0))
	}
}
