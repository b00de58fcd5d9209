//go:build unix

package offline

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/cluster/datadir"
)

func TestRecoveryCanResumeAfterAFailedSync(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	m := marker{Before: beforePrefix + "1", Done: Recovery{Epoch: 7}}
	if err := datadir.WriteMarker(dir, datadir.RecoveryMarker, m); err != nil {
		t.Fatal(err)
	}

	// The work directory is missing, so its sync fails.
	if _, err := Recover(t.Context(), config(dir)); !errors.Is(err, datadir.ErrInterrupted) {
		t.Errorf("got %v, want ErrInterrupted", err)
	}
	if err := datadir.Check(dir); !errors.Is(err, datadir.ErrInterrupted) {
		t.Fatalf("a node may start before its files are synced: %v", err)
	}

	if err := os.Mkdir(filepath.Join(dir, workDir), 0o700); err != nil {
		t.Fatal(err)
	}
	if done, err := Recover(t.Context(), config(dir)); err != nil || done.Epoch != m.Done.Epoch {
		t.Fatalf("second run: %+v, %v", done, err)
	}
	if err := datadir.Check(dir); err != nil {
		t.Errorf("the node cannot start: %v", err)
	}
}
