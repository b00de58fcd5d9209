package offline

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

func TestOnlyTheStoredNameIsAccepted(t *testing.T) { everyStore(t, testStoredName) }

func testStoredName(t *testing.T, boltLog bool) {
	cfg := newNode(t, 1)
	cfg.BoltLog = boltLog
	run(t, cfg, func(*cluster.Node) {
		if err := CheckName(cfg.DataDir, "n1"); !errors.Is(err, store.ErrLocked) {
			t.Errorf("running node: %v", err)
		}
	})

	intact := func(string) error { return nil }
	recovered := func(dir string) error {
		_, err := Recover(t.Context(), config(dir))
		return err
	}
	deleted := func(dir string) error { return os.Remove(filepath.Join(dir, datadir.State)) }
	damaged := func(name string) func(string) error {
		return func(dir string) error { return os.WriteFile(filepath.Join(dir, name), []byte("garbage"), 0o600) }
	}
	for name, change := range map[string]func(dir string) error{
		"intact":           intact,
		"recovered":        recovered,
		"without state.db": deleted,
		"damaged state.db": damaged(datadir.State),
		"damaged raft.db":  damaged(datadir.Log),
		"only a snapshot":  func(dir string) error { return errors.Join(recovered(dir), deleted(dir)) },
	} {
		dir := scratch.Dir(t)
		if err := errors.Join(os.CopyFS(dir, os.DirFS(cfg.DataDir)), change(dir)); err != nil {
			t.Fatal(name, err)
		}
		before := sums(t, dir)

		if err := CheckName(dir, "n1"); err != nil {
			t.Errorf("%s, stored name: %v", name, err)
		}
		err := CheckName(dir, "lab-pc")
		if !errors.Is(err, datadir.ErrOtherName) || !strings.Contains(err.Error(), "--node-id=n1 ") {
			t.Errorf("%s, other name: %v", name, err)
		}
		if !maps.Equal(before, sums(t, dir)) {
			t.Errorf("%s: the files have changed", name)
		}
	}
}

func TestNodeMayBeRenamedBeforeItJoins(t *testing.T) {
	t.Parallel()
	cfg := newNode(t, 3)
	if err := CheckName(cfg.DataDir, "lab-pc"); err != nil {
		t.Errorf("empty directory: %v", err)
	}

	n, err := cluster.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(n.Shutdown(t.Context()), CheckName(cfg.DataDir, "lab-pc")); err != nil {
		t.Errorf("node that has waited for the other founders: %v", err)
	}
}

func TestRetiredNodeIsNotToldToChangeItsName(t *testing.T) {
	t.Parallel()
	cfg := newNode(t, 1)
	run(t, cfg, func(*cluster.Node) {})
	if err := datadir.Retire(cfg.DataDir, time.Now(), "removed"); err != nil {
		t.Fatal(err)
	}
	if err := CheckName(cfg.DataDir, "lab-pc"); !errors.Is(err, datadir.ErrRetired) {
		t.Errorf("got %v", err)
	}
}
