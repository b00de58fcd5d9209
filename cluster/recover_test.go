package cluster

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// digests returns the digest of every file below a directory.
func digests(t *testing.T, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		out[strings.TrimPrefix(path, dir)] = fmt.Sprintf("%x", sha256.Sum256(b))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func recoverConfig(t *testing.T, dir string) offline.Config {
	return offline.Config{DataDir: dir, By: "test", Clock: clock.System{}, Rand: rand.Reader, Log: testLog(t)}
}

func TestLastSurvivorIsRecovered(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	for user := range uint64(4) {
		g.checkIn(int(user%3), user+1, fmt.Sprint("k", user))
	}
	g.await("all nodes have the records", func() bool { return metaOf(t, g.nodes[2]).Records == 4 && metaOf(t, g.nodes[0]).Records == 4 })
	survivor := (g.leader() + 1) % 3
	dir := g.configs[survivor].DataDir
	if _, err := offline.Recover(context.Background(), recoverConfig(t, dir)); !errors.Is(err, store.ErrLocked) {
		t.Errorf("recovery of a running node: %v", err)
	}
	if _, err := offline.Inspect(dir, 5); !errors.Is(err, store.ErrLocked) {
		t.Errorf("inspection of a running node: %v", err)
	}
	for i := range g.nodes {
		g.stop(i)
	}
	before := digests(t, dir)
	in, err := offline.Inspect(dir, 3)
	if err != nil || in.Name != g.configs[survivor].Name || len(in.Configuration.Servers) != 3 || in.State.Records != 4 ||
		len(in.Events) != 3 || in.Events[2].Seq != in.State.Seq || in.Node.Generation != 1 || in.Log.Last < in.State.Applied ||
		in.Log.Term == 0 || in.Counts["users"] != 9 || in.Log.Unreadable != "" || len(in.Missing) > 0 {
		t.Errorf("inspected: %+v, %v", in, err)
	}
	if !maps.Equal(before, digests(t, dir)) {
		t.Error("Inspect has changed a file")
	}
	done, err := offline.Recover(context.Background(), recoverConfig(t, dir))
	if err != nil || done.OldEpoch != 1 || done.Epoch < 2 || len(done.Lost) != 2 || done.Server != in.Server || done.Seq != in.State.Seq+1 {
		t.Fatalf("recovered: %+v, %v", done, err)
	}
	kept := digests(t, done.Before)
	if !maps.Equal(before, kept) {
		t.Errorf("the old files: %v, before %v", kept, before)
	}
	g.start(survivor)
	n := g.nodes[survivor]
	g.await("the survivor leads", n.isLeader)
	again := g.checkIn(survivor, 1, "k0")
	if !again.Outcome.Replayed {
		t.Errorf("a key from before the recovery: %+v", again.Outcome)
	}
	if r := g.checkIn(survivor, 7, "new"); r.Outcome.Status != attendance.AcceptedStatus {
		t.Errorf("a new check-in: %+v", r.Outcome)
	}
	if s := n.Status(); s.Epoch != done.Epoch || len(s.Nodes) != 1 || s.Quorum != 1 {
		t.Errorf("status: %+v", s)
	}
	if err := n.state.View(func(tx *store.ReadTx) error {
		losses, err := tx.Losses()
		history := tx.Meta().Cluster.History(done.OldEpoch)
		if err != nil || len(losses) != 1 || losses[0].Seq >= done.Seq || losses[0].History != history ||
			!losses[0].IsRecovery {
			t.Errorf("the loss of the recovery: %+v, %v", losses, err)
		}
		e, err := tx.Event(done.Seq)
		note, _ := e.Detail.(attendance.AuditNote)
		if at, _ := note.RestoredAt(0); note.Action != "cluster.recovered" || at == 0 {
			t.Errorf("the event of the recovery: %+v, %v", e, err)
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	g.checkOldNodeIsRefused(survivor, (survivor+1)%3)
	g.stop(survivor)
	// A recovery also works on a retired node.
	if err := datadir.Retire(dir, time.Now(), "removed"); err != nil {
		t.Fatal(err)
	}
	if _, err := Start(context.Background(), g.configs[survivor]); !errors.Is(err, datadir.ErrRetired) {
		t.Fatalf("a retired node starts: %v", err)
	}
	second, err := offline.Recover(context.Background(), recoverConfig(t, dir))
	if err != nil || second.Epoch <= done.Epoch || second.Before == done.Before {
		t.Errorf("second recovery: %+v, %v", second, err)
	}
	g.start(survivor)
	g.await("the survivor leads again", g.nodes[survivor].isLeader)
}

// checkOldNodeIsRefused starts a node from before the recovery and checks that both sides refuse
// each other.
func (g *group) checkOldNodeIsRefused(recovered, old int) {
	g.t.Helper()
	g.start(old)
	n, o := g.nodes[recovered], g.nodes[old]
	for _, way := range []struct{ from, to *Node }{{n, o}, {o, n}} {
		_, err := way.from.call(g.ctx(), transport.Target{ID: way.to.self, Addr: way.to.listener.Addr().String()}, methodProbe, nil)
		var refused *transport.RefusedError
		if !errors.As(err, &refused) || refused.Code != transport.CodeWrongEpoch {
			g.t.Errorf("RPC from %s to %s: %v", way.from.Name(), way.to.Name(), err)
		}
		conn, err := way.from.listener.Dial(g.ctx(), transport.ProtocolRaft, transport.Target{ID: way.to.self, Addr: way.to.listener.Addr().String()}, waitLimit)
		if !errors.Is(err, transport.ErrWrongEpoch) {
			g.t.Errorf("raft connection from %s to %s: %v", way.from.Name(), way.to.Name(), err)
		}
		if err == nil {
			conn.Close() //nolint:errcheck // the test has failed
		}
	}
	if _, leads := o.IsLeader(); leads || o.Status().Leader != "" {
		g.t.Error("the old node has a leader")
	}
	g.stop(old)
}

// TestRecoveryDecidesQueuedCheckInsAgain recovers a node whose outbox has a check-in that only the
// lost nodes have decided.
func TestRecoveryDecidesQueuedCheckInsAgain(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	g.checkIn(0, 1, "on every node")
	survivor := (g.leader() + 1) % 3
	g.stop(survivor)
	result := g.checkIn((survivor+1)%3, 5, "queued")

	path := filepath.Join(g.configs[survivor].DataDir, "node.db")
	outbox := func(f func(*store.Outbox) error) {
		t.Helper()
		own, err := store.OpenNode(path, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		o, err := own.Outbox(store.OutboxOptions{})
		if err == nil {
			err = f(o)
		}
		if err := errors.Join(err, own.Close()); err != nil {
			t.Fatal(err)
		}
	}
	queued := checkIn(5, "queued").Command
	outbox(func(o *store.Outbox) error {
		e, err := o.Put(store.OutboxEntry{Command: queued, Receipt: store.Receipt{Wall: 1, Origin: "x"}})
		return errors.Join(err, o.Decide(store.OutboxDecision{N: e.N, Outcome: result.Outcome, At: 1}))
	})
	for i := range g.nodes {
		g.stop(i)
	}
	done, err := offline.Recover(context.Background(), recoverConfig(t, g.configs[survivor].DataDir))
	if err != nil || done.Waiting != 1 {
		t.Fatalf("recovered: %+v, %v", done, err)
	}
	outbox(func(o *store.Outbox) error {
		if e, err := o.Find(queued.Principal, queued.Key); err != nil || e.State != store.OutboxWaiting {
			return fmt.Errorf("the check-in is %s, %w", e.State, err)
		}
		return nil
	})
}
