package http_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// fakeArchive backs up a fake node and records what is restored.
type fakeArchive struct {
	node     *world.FakeNode
	minIndex uint64
	got      []byte
	by       string
	err      error
	started  chan struct{} // closed when a restore starts, which then waits for release
	release  chan struct{}
}

func (a *fakeArchive) Backup(_ context.Context, minIndex uint64) (*store.Snapshot, error) {
	a.minIndex = minIndex
	return a.node.Machine.State().Snapshot()
}

func (a *fakeArchive) Restore(_ context.Context, backup io.Reader, by string) (cluster.Restored, error) {
	if a.started != nil {
		close(a.started)
		<-a.release
	}
	var err error
	a.by = by
	if a.got, err = io.ReadAll(backup); err != nil {
		return cluster.Restored{}, err
	}
	return cluster.Restored{Backup: store.Header{Seq: 7, Epoch: 3}, Epoch: 4, Seq: 10, Waiting: []string{"n3"}}, a.err
}

func withArchive(t *testing.T) (*world.World, *fakeArchive) {
	t.Helper()
	a := &fakeArchive{}
	w := world.New(t, func(c *httpapi.Config) { c.Archive = a })
	a.node = w.Node
	return w, a
}

func TestBackupIsStreamed(t *testing.T) {
	t.Parallel()
	w, archive := withArchive(t)
	r := w.Get(world.AdminID, "/api/v1/backup")
	w.Want(r, http.StatusOK, "")
	h, _, err := store.Verify(t.Context(), bytes.NewReader(r.Bytes))
	if err != nil || h.Cluster != (attendance.ClusterID{1, 2, 3}) {
		t.Fatalf("%+v, %v", h, err)
	}
	if r.Header.Get("Content-Type") != "application/octet-stream" || !strings.Contains(r.Header.Get("Content-Disposition"), "attachment") {
		t.Errorf("header: %v", r.Header)
	}
	// The backup has the audit event of itself.
	if archive.minIndex != w.Node.Applied() || h.Index != archive.minIndex {
		t.Errorf("backup of index %d, minimum %d, audit event at %d", h.Index, archive.minIndex, w.Node.Applied())
	}
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		e, err := tx.Event(h.Seq)
		if note, ok := e.Detail.(attendance.AuditNote); !ok || note.Action != "backup.taken" || e.Principal.ID != world.AdminID {
			t.Errorf("the last event: %+v, %v", e, err)
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	w.Want(w.Get(world.AdminID, "/api/v1/backup?x=1"), http.StatusBadRequest, "invalid_query")
	if r := w.Do(world.AdminID, "HEAD", "/api/v1/backup", ""); r.StatusCode != http.StatusOK || len(r.Bytes) != 0 {
		t.Errorf("HEAD: %d", r.StatusCode)
	}
}

func TestBackupOfADamagedNodeFails(t *testing.T) {
	t.Parallel()
	w, _ := withArchive(t)
	w.TokenOf(world.AdminID)
	w.Node.Machine.State().MarkDamaged(errors.New("event 7 cannot be decoded"))
	r := w.Get(world.AdminID, "/api/v1/backup")
	w.Want(r, http.StatusServiceUnavailable, "storage_unavailable")
	if !bytes.Contains(r.Bytes, []byte("is damaged")) {
		t.Errorf("body: %s", r.Bytes)
	}
}

// secretsIn returns what a thief finds in a backup: the secret that signs sessions, and a password hash.
func secretsIn(t *testing.T, backup []byte) (found []string) {
	t.Helper()
	if path, _, err := store.Receive(t.Context(), bytes.NewReader(backup), t.TempDir(), store.Options{MmapSize: 1 << 24}); err == nil {
		if backup, err = os.ReadFile(path); err != nil {
			t.Fatal(err)
		}
	}
	for _, secret := range []string{strings.Repeat("\x07", 32), "$argon2id$"} {
		if bytes.Contains(backup, []byte(secret)) {
			found = append(found, secret)
		}
	}
	return found
}

func TestStolenBackupRevealsNoSecrets(t *testing.T) {
	t.Parallel()
	w, _ := withArchive(t)
	for path, want := range map[string]int{"/api/v1/backup": 0, "/api/v1/backup?unencrypted=true": 2} {
		r := w.Get(world.AdminID, path)
		if found := secretsIn(t, r.Bytes); r.StatusCode != http.StatusOK || len(found) != want {
			t.Errorf("%s: status %d, secrets %q", path, r.StatusCode, found)
		}
	}
	w.WantPage(w.Get(world.AdminID, "/api/v1/logs"), http.StatusOK, `"note":"unencrypted"`)
}

// Backups are most important while the cluster has no leader.
func TestBackupWithoutALeader(t *testing.T) {
	t.Parallel()
	for _, refusal := range []error{cluster.ErrNoLeader, cluster.ErrUnknown} {
		w, _ := withArchive(t)
		w.TokenOf(world.AdminID)
		w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = refusal })
		r := w.Get(world.AdminID, "/api/v1/backup")
		w.Want(r, http.StatusOK, "")
		if _, _, err := store.Verify(t.Context(), bytes.NewReader(r.Bytes)); err != nil {
			t.Error(err)
		}
	}
	w, _ := withArchive(t)
	w.TokenOf(world.AdminID)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrOverloaded })
	w.Want(w.Get(world.AdminID, "/api/v1/backup"), http.StatusServiceUnavailable, "overloaded")
}

func TestRestoreReadsTheWholeBody(t *testing.T) {
	t.Parallel()
	w, archive := withArchive(t)
	large := strings.Repeat("backup ", 100_000) // above the limit of other bodies
	octets := []string{"Content-Type", "application/octet-stream"}
	r := w.Do(world.AdminID, "POST", "/api/v1/restore", large, octets...)
	w.Want(r, http.StatusOK, "")
	if string(archive.got) != large || archive.by != world.Emails[world.AdminID] {
		t.Errorf("%d bytes of %d, by %q", len(archive.got), len(large), archive.by)
	}
	if r.At("epoch") != "0102030000000000-4" || fmt.Sprint(r.At("seq")) != "10" || fmt.Sprint(r.At("waiting")) != "[n3]" || r.At("backup.epoch") != "0000000000000000-3" {
		t.Errorf("response: %s", r.Bytes)
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/restore", large), http.StatusUnsupportedMediaType, "unsupported_type")
	for _, tc := range []struct {
		err    error
		status int
		code   string
	}{
		{store.ErrBackup, 422, "invalid_backup"}, {store.ErrFutureSchema, 422, "invalid_backup"}, {cluster.ErrNotEmpty, 409, "not_empty"},
		{cluster.ErrIncomplete, 409, "incomplete_cluster"}, {cluster.ErrRestoring, 409, "busy"}, {datadir.ErrNoSpace, 507, "no_space"},
		{cluster.ErrNoLeader, 503, "no_leader"}, {cluster.ErrNotLeader, 503, "no_leader"}, {cluster.ErrUnknown, 503, "unknown_outcome"},
		{cluster.ErrNotMember, 503, "not_ready"},
	} {
		archive.err = fmt.Errorf("%w: because", tc.err)
		w.Want(w.Do(world.AdminID, "POST", "/api/v1/restore", "x", octets...), tc.status, tc.code)
	}
}

func TestBackupsAreForAdmins(t *testing.T) {
	t.Parallel()
	w, archive := withArchive(t)
	for _, who := range []int{0, world.AniID, world.TeacherID} {
		for _, route := range [][2]string{{"GET", "backup"}, {"POST", "restore"}} {
			r := w.Do(who, route[0], "/api/v1/"+route[1], "", "Content-Type", "application/octet-stream")
			if r.StatusCode != http.StatusUnauthorized && r.StatusCode != http.StatusForbidden {
				t.Errorf("%v as %d: %d", route, who, r.StatusCode)
			}
		}
	}
	if archive.by != "" || archive.minIndex != 0 {
		t.Error("a forbidden request had an effect")
	}
}

func TestOneBackupOrRestoreAtATime(t *testing.T) {
	t.Parallel()
	w, archive := withArchive(t)
	w.TokenOf(world.AdminID)
	archive.started, archive.release = make(chan struct{}), make(chan struct{})
	done := make(chan world.Reply)
	go func() {
		done <- w.Do(world.AdminID, "POST", "/api/v1/restore", "x", "Content-Type", "application/octet-stream")
	}()
	<-archive.started
	w.Want(w.Get(world.AdminID, "/api/v1/backup"), http.StatusConflict, "busy")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/restore", "x", "Content-Type", "application/octet-stream"), http.StatusConflict, "busy")
	close(archive.release)
	w.Want(<-done, http.StatusOK, "")
	archive.started = nil
	w.Want(w.Get(world.AdminID, "/api/v1/backup"), http.StatusOK, "")
}
