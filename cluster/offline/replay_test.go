package offline

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
)

// zero overwrites the files that match a pattern with zeros.
func zero(pattern string) error {
	paths, err := filepath.Glob(pattern)
	if err != nil {
		return err
	}
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, make([]byte, info.Size()), 0o600); err != nil {
			return err
		}
	}
	return nil
}

func TestOnlyServerIsRecoveredWithoutItsLog(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(db, wal string) error{
		"raft.db is zeros":    func(db, _ string) error { return zero(db) },
		"raft.db is empty":    func(db, _ string) error { return os.Truncate(db, 0) },
		"raft.db is cut off":  func(db, _ string) error { return os.Truncate(db, 5000) },
		"raft.db lacks pages": func(db, _ string) error { return os.Truncate(db, 8192) },
		"raft.db is missing":  func(db, _ string) error { return os.Remove(db) },
		"raft.wal is zeros":   func(_, wal string) error { return zero(filepath.Join(wal, "*")) },
		"raft.wal is missing": func(_, wal string) error { return os.RemoveAll(wal) },
		"both are missing":    func(db, wal string) error { return errors.Join(os.Remove(db), os.RemoveAll(wal)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := newNode(t, 1)
			dir := cfg.DataDir
			run(t, cfg, func(n *cluster.Node) { checkIn(t, n, 1, "k1") })
			if err := damage(filepath.Join(dir, datadir.Log), filepath.Join(dir, datadir.Segments)); err != nil {
				t.Fatal(err)
			}
			if in, err := Inspect(dir, 0); err != nil || in.Name != cfg.Name {
				t.Fatalf("inspected: %+v, %v", in, err)
			}
			_, err := cluster.Start(t.Context(), cfg)
			if err == nil || !strings.Contains(err.Error(), "hadir recover") {
				t.Fatalf("the start: %v, want a refusal that names the remedy", err)
			}

			done, err := Recover(t.Context(), config(dir))
			if err != nil || !done.LogLost || done.Until == 0 {
				t.Fatalf("recovered: %+v, %v", done, err)
			}
			run(t, cfg, func(n *cluster.Node) {
				if o := checkIn(t, n, 1, "k1"); !o.Replayed {
					t.Errorf("a check-in from before the recovery: %+v", o)
				}
				checkIn(t, n, 2, "k2")
			})
		})
	}
}

func TestRecoveryAsksOnlyAfterItsChecks(t *testing.T) {
	t.Parallel()
	cfg := newNode(t, 1)
	run(t, cfg, func(n *cluster.Node) { checkIn(t, n, 1, "k1") })
	before := sums(t, cfg.DataDir)
	errDeclined := errors.New("declined")
	c := config(cfg.DataDir)
	c.Confirm = func(planned Recovery) error {
		if planned.LogLost {
			t.Error("a whole log counts as lost")
		}
		return errDeclined
	}
	if _, err := Recover(t.Context(), c); !errors.Is(err, errDeclined) || !maps.Equal(before, sums(t, cfg.DataDir)) {
		t.Errorf("a declined recovery: %v, want its error and unchanged files", err)
	}

	if err := zero(filepath.Join(cfg.DataDir, datadir.State)); err != nil {
		t.Fatal(err)
	}
	if _, err := Recover(t.Context(), c); err == nil || errors.Is(err, errDeclined) {
		t.Errorf("with a damaged state: %v, want a refusal before the question", err)
	}
}
