package mirror

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hibiken/asynq"
	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

// queuedOnDisk returns a node.db with one waiting check-in of user 1 under the key "k". With damaged set, the row of
// that check-in cannot be decoded.
func queuedOnDisk(t *testing.T, damaged bool) (path string, e store.OutboxEntry) {
	t.Helper()
	path = filepath.Join(scratch.Dir(t), "node.db")
	file, outbox := openOutbox(t, path)
	receipt := store.Receipt{Wall: attendance.MillisOf(time.Now()), Origin: file.Incarnation()}
	e, err := outbox.Put(store.OutboxEntry{Command: checkInOf(1, "k"), Receipt: receipt})
	noError(t, errors.Join(err, file.Close()))
	if !damaged {
		return path, e
	}

	db, err := bbolt.Open(path, 0o600, nil)
	noError(t, err)
	err = db.Update(func(tx *bbolt.Tx) error {
		rows := tx.Bucket([]byte("outbox"))
		key, _ := rows.Cursor().First()
		return rows.Put(key, []byte("rubbish"))
	})
	noError(t, errors.Join(err, db.Close()))
	return path, e
}

func openOutbox(t *testing.T, path string) (*store.Node, *store.Outbox) {
	t.Helper()
	file, err := store.OpenNode(path, rand.Reader)
	noError(t, err)
	outbox, err := file.Outbox(store.OutboxOptions{})
	noError(t, err)
	return file, outbox
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newWorker returns the worker of a site's only node, without Redis. Its queue is not running.
func newWorker(t *testing.T, s *site, path string) (*worker, *store.Node) {
	t.Helper()
	file, outbox := openOutbox(t, path)
	t.Cleanup(func() { noError(t, file.Close()) })
	n := &node{t: t, site: s, name: "a", answers: map[string]cluster.Answerer{}}
	log, origin := slog.New(slog.DiscardHandler), file.Incarnation()
	source := queue.New(queue.Config{
		Node: n, Outbox: outbox, Clock: clock.System{}, Log: log, Origin: origin, Peers: n,
	})
	m := New(Config{Node: n, Clock: clock.System{}, Log: log, Origin: origin, Keys: keys})
	return &worker{Mirror: m, clusters: []attendance.ClusterID{s.cluster}, source: source}, file
}

func taskOf(t *testing.T, s *site, e store.OutboxEntry, orphan bool) *asynq.Task {
	t.Helper()
	payload, err := Seal(keys[0], s.cluster, e, orphan)
	noError(t, err)
	return asynq.NewTask(taskType, payload)
}

func TestCopyReplacesADamagedEntryAtItsOrigin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite()
		path, e := queuedOnDisk(t, true)
		w, _ := newWorker(t, s, path)
		go w.source.Run(t.Context())
		synctest.Wait()
		if depth := w.source.Depth(); depth.Failed != 1 {
			t.Fatalf("the damaged entry was not marked as failed: %+v", depth)
		}

		noError(t, w.handle(t.Context(), taskOf(t, s, e, false)))
		if got := s.decisions(1, "k"); got != 1 {
			t.Errorf("the check-in was proposed %d times, want 1", got)
		}
	})
}

// asynq deletes a task when its handler returns nil.
func TestWorkerKeepsTheCopyOfAnUndecidedCheckIn(t *testing.T) {
	for name, tt := range map[string]struct {
		orphan, closed bool
		want           error
	}{
		"entry waits at its origin":    {want: errWaits},
		"origin cannot read its file":  {closed: true, want: errWaits},
		"adopted entry is not decided": {orphan: true, want: errNoLeader},
		"entry cannot be adopted":      {orphan: true, closed: true, want: errNoLeader},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSite()
				path, e := queuedOnDisk(t, false)
				w, file := newWorker(t, s, path)
				if tt.closed {
					noError(t, file.Close())
				}
				if err := w.handle(t.Context(), taskOf(t, s, e, tt.orphan)); !errors.Is(err, tt.want) {
					t.Errorf("got %v, want %v", err, tt.want)
				}
			})
		})
	}
}
