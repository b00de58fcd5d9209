package cluster

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/store"
)

// backupNode returns a backup of a node.
func backupNode(t *testing.T, n *Node) []byte {
	t.Helper()
	backup, err := n.Backup(context.Background(), n.Applied())
	if err != nil {
		t.Fatal(err)
	}
	defer backup.Release()
	var b bytes.Buffer
	if err := backup.Write(context.Background(), &b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// newBackup returns the backup of a cluster with check-ins of five users, and its last event.
func newBackup(t *testing.T) (backup []byte, seq uint64) {
	t.Helper()
	old := newGroup(t, 1)
	old.startAll()
	for user := range uint64(5) {
		old.checkIn(0, user+1, "old-"+string(rune('a'+user)))
	}
	defer old.stop(0)
	return backupNode(t, old.nodes[0]), old.nodes[0].seq.Load()
}

// newSignInKeys makes a restored cluster replace its session keys.
func newSignInKeys(_ int, c *Config) {
	c.Renew = func() ([]attendance.Command, error) {
		system := attendance.Principal{Kind: attendance.SystemPrincipal}
		return []attendance.Command{
			{Principal: system, Body: attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{9}, 32), DropPrevious: true}},
			{Principal: system, Body: attendance.BumpSignInEpoch{}},
		}, nil
	}
}

// metaOf returns the metadata of a node's state.
func metaOf(t *testing.T, n *Node) (m store.Meta) {
	t.Helper()
	if err := n.state.View(func(tx *store.ReadTx) error { m = tx.Meta(); return nil }); err != nil {
		t.Fatal(err)
	}
	return m
}

// awaitAllVoters waits until each node sees itself as a voter.
func (g *group) awaitAllVoters() {
	g.t.Helper()
	g.await("all nodes are voters", func() bool {
		for _, n := range g.nodes {
			if !slices.ContainsFunc(n.servers(), func(s server) bool { return s.self && s.voter }) {
				return false
			}
		}
		return true
	})
}

// checkRestored checks that every node has the state of the backup under the id of the new cluster.
func (g *group) checkRestored(seq uint64) {
	g.t.Helper()
	cluster := g.nodes[0].clusterID()
	for i, n := range g.nodes {
		g.await("the restored state", func() bool { return metaOf(g.t, n).Epoch == 2 })
		m := metaOf(g.t, n)
		if m.Cluster != cluster || m.Records != 5 || m.Seq < seq || n.Status().Epoch != 2 {
			g.t.Errorf("n%d: %+v", i+1, m)
		}
	}
	again := g.checkIn(1, 1, "old-a")
	if !again.Outcome.Replayed || again.Outcome.Status != attendance.AcceptedStatus {
		g.t.Errorf("a key of the old cluster: %+v", again.Outcome)
	}
	if r := g.checkIn(2, 6, "new"); r.Outcome.Status != attendance.AcceptedStatus {
		g.t.Errorf("a new check-in: %+v", r.Outcome)
	}
	g.awaitEqual(0, len(g.nodes))
}

func TestBackupIsRestoredIntoAnotherCluster(t *testing.T) {
	t.Parallel()
	backup, seq := newBackup(t)
	g := newGroup(t, 3, newSignInKeys)
	g.startAll()
	leader := g.leader()
	follower := g.nodes[(leader+1)%3]

	// restore retries until a leader has finished its previous attempt.
	restore := func(n *Node, backup []byte) (done Restored, err error) {
		g.await("a leader accepts the backup", func() bool {
			done, err = n.Restore(g.ctx(), bytes.NewReader(backup), "admin@example.test")
			return !errors.Is(err, ErrRestoring) && !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrNotLeader)
		})
		return done, err
	}

	before := metaOf(t, g.nodes[leader])
	flipped, cut := bytes.Clone(backup), backup[:len(backup)-1]
	flipped[len(flipped)/2] ^= 1
	for name, bad := range map[string][]byte{"flipped": flipped, "cut": cut, "empty": nil, "foreign": []byte("SQLite format 3\x00, or so")} {
		for _, n := range []*Node{g.nodes[leader], follower} {
			if _, err := restore(n, bad); !errors.Is(err, store.ErrBackup) {
				t.Errorf("%s backup at %s: %v", name, n.Name(), err)
			}
		}
	}
	if _, err := follower.Restore(g.ctx(), io.MultiReader(bytes.NewReader(backup[:100]), brokenReader{}), "test"); err == nil {
		t.Error("an interrupted transfer was restored")
	}
	if after := metaOf(t, g.nodes[leader]); after.Epoch != 1 || after.Seq != before.Seq {
		t.Fatalf("a bad backup changed something: %+v", after)
	}

	done, err := restore(follower, backup)
	if err != nil || len(done.Waiting) > 0 || done.Epoch != 2 || done.Backup.Seq != seq || done.Seq != seq+3 {
		t.Fatalf("restored: %+v, %v", done, err)
	}
	g.checkRestored(seq)
	g.awaitAllVoters()
	if of := follower.Status().Clusters(); len(of) != 2 || of[0] != follower.clusterID() || of[1] != done.Backup.Cluster {
		t.Errorf("queued check-ins are accepted from clusters %v, the backup is from %s", of, done.Backup.Cluster)
	}
	// A Verify from before the restore would halt every node.
	late := attendance.Verify{Seq: before.Seq, Hash: before.Chain}
	l := g.nodes[g.leader()]
	if err := l.leader.proposeInOrder(before.Epoch, Dated{Command: l.system(late)}); !errors.Is(err, ErrNoLeader) {
		t.Errorf("a command for the previous state: %v", err)
	}
	if err := g.nodes[0].state.View(func(tx *store.ReadTx) error {
		secret, err := tx.Secret("session")
		if err != nil || secret.Value[0] != 9 || len(secret.Previous) > 0 || tx.Meta().SignInEpoch != 1 {
			t.Errorf("sessions of the backup: %+v, %v", secret, err)
		}
		losses, err := tx.Losses()
		history := done.Backup.Cluster.History(1)
		if err != nil || len(losses) != 1 || losses[0].Seq != seq || losses[0].History != history {
			t.Errorf("the loss of the restore: %+v, %v", losses, err)
		}
		event, err := tx.Event(done.Seq)
		note, _ := event.Detail.(attendance.AuditNote)
		if at, _ := note.RestoredAt(0); note.Action != "cluster.restored" || at == 0 {
			t.Errorf("the event of the restore: %+v, %v", event, err)
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	g.await("a leader refuses the second restore", func() bool {
		_, err = follower.Restore(g.ctx(), bytes.NewReader(backup), "test")
		return !errors.Is(err, ErrNoLeader)
	})
	if !errors.Is(err, ErrNotEmpty) {
		t.Errorf("a second restore: %v", err)
	}
	// Restarts keep the restored state, and restarted nodes still know the others.
	for i := range g.nodes {
		g.stop(i)
		g.start(i)
		g.await("the node is fresh", func() bool { return g.nodes[i].Freshness().Age >= 0 && !g.nodes[i].Freshness().Stale })
	}
	g.awaitEqual(0, len(g.nodes))
	if m := metaOf(t, g.nodes[0]); m.Epoch != 2 || m.Records != 6 {
		t.Errorf("after restarts: %+v", m)
	}
	for i := range g.nodes {
		if left, err := filepath.Glob(filepath.Join(g.configs[i].DataDir, "state-*")); err != nil || len(left) > 0 {
			t.Errorf("left behind: %v, %v", left, err)
		}
	}
}

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, errors.New("connection lost") }

func TestRestoreNeedsAnEmptyCompleteCluster(t *testing.T) {
	t.Parallel()
	backup, _ := newBackup(t)
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	g.stop((leader + 1) % 3)
	g.await("the leader detects the missing node", func() bool { return g.nodes[leader].restores.check(t.Context()) != nil })
	if _, err := g.restore(leader, backup); !errors.Is(err, ErrIncomplete) {
		t.Errorf("a node is missing: %v", err)
	}
	g.start((leader + 1) % 3)
	g.await("the node is back", func() bool { return g.nodes[leader].restores.check(t.Context()) == nil })
	g.checkIn(leader, 1, "k1")
	if _, err := g.restore(leader, backup); !errors.Is(err, ErrNotEmpty) {
		t.Errorf("with a check-in: %v", err)
	}
}

// TestRestoreIsAtomicWhenTheLeaderStops stops the leader at two points of a restore. All nodes must
// have either the empty or the restored state.
func TestRestoreIsAtomicWhenTheLeaderStops(t *testing.T) {
	t.Parallel()
	backup, seq := newBackup(t)
	for name, snapshot := range map[string]bool{"before raft has it": false, "before the state machine has it": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, 3, newSignInKeys, fastPromotion)
			g.startAll()
			var leader int
			var p prepared
			var oneVoter raft.Configuration
			g.await("a leader is the only voter", func() bool {
				leader = g.leader()
				n := g.nodes[leader]
				var err error
				if p, err = n.restores.prepare(g.ctx(), bytes.NewReader(backup), "test"); err == nil {
					err = n.change(g.ctx(), func(c configuration) error {
						_, err := n.restores.demoteOthers(c)
						oneVoter = n.raft.GetConfiguration().Configuration()
						return err
					})
				}
				if err != nil && !errors.Is(err, ErrNoLeader) { // a busy machine may elect another leader
					t.Fatal(err)
				}
				return err == nil
			})
			g.stop(leader)
			for i, other := range g.nodes {
				if i != leader && other.isLeader() {
					t.Fatalf("n%d leads without a vote", i+1)
				}
			}
			if snapshot {
				putSnapshot(t, g.configs[leader].DataDir, p, oneVoter)
			}
			g.start(leader)
			g.awaitAllVoters() // autopilot promotes the others
			if snapshot {
				g.checkRestored(seq)
				return
			}
			if m := metaOf(t, g.nodes[leader]); m.Epoch != 1 || m.Records != 0 {
				t.Errorf("neither empty nor restored: %+v", m)
			}
			if _, err := g.restore(leader, backup); err != nil {
				t.Errorf("restore after the restart: %v", err)
			}
			g.checkRestored(seq)
		})
	}
}

// restore calls Restore at one node until a leader responds. A busy machine may elect another
// leader in between, which changes nothing.
func (g *group) restore(i int, backup []byte) (done Restored, err error) {
	g.t.Helper()
	g.await("a leader for the restore", func() bool {
		done, err = g.nodes[i].Restore(g.ctx(), bytes.NewReader(backup), "test")
		return !errors.Is(err, ErrNoLeader)
	})
	return done, err
}

// putSnapshot writes the snapshot that raft writes first in a restore.
func putSnapshot(t *testing.T, dir string, p prepared, c raft.Configuration) {
	t.Helper()
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, logs.NewHCLog(testLog(t), "test"))
	if err != nil {
		t.Fatal(err)
	}
	_, unused := raft.NewInmemTransport("")
	sink, err := snapshots.Create(raft.SnapshotVersionMax, p.index+1, p.term, c, 1, unused)
	if err != nil {
		t.Fatal(err)
	}
	in, err := os.Open(p.path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(sink, in)
	if err := errors.Join(err, in.Close(), sink.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestRestoreIntoASingleNode(t *testing.T) {
	t.Parallel()
	backup, seq := newBackup(t)
	for name, boltLog := range map[string]bool{"wal": false, "boltdb": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newGroup(t, 1, newSignInKeys, func(_ int, c *Config) { c.BoltLog = boltLog })
			g.startAll()
			done, err := g.restore(0, backup)
			if err != nil || done.Backup.Seq != seq || len(done.Waiting) > 0 {
				t.Fatalf("restored: %+v, %v", done, err)
			}
			g.stop(0)
			g.configs[0].BoltLog = !boltLog // the log has a gap, and is moved
			g.start(0)
			g.await("the node leads", g.nodes[0].isLeader)
			if r := g.checkIn(0, 1, "old-a"); !r.Outcome.Replayed {
				t.Errorf("a key of the old cluster: %+v", r.Outcome)
			}
		})
	}
}
