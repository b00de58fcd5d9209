package slow

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/needs"
)

func TestMain(m *testing.M) {
	RunWrapper()
	m.Run()
}

func TestDiskCountsAndDelaysSyncsOfDescendants(t *testing.T) {
	needs.Programs(t, "coreutils", "sync")
	disk, err := NewDisk()
	if err != nil {
		t.Fatal(err)
	}
	const delay = 100 * time.Millisecond
	disk.SetDelay(delay)

	line := append(disk.Wrapper(), "sh", "-ec", "echo > file; sync file; sync -d file")
	cmd := exec.CommandContext(t.Context(), line[0], line[1:]...)
	cmd.Dir, cmd.Stderr = t.TempDir(), os.Stderr
	began := time.Now()
	if err := cmd.Run(); err != nil {
		t.Error(err)
	}

	if took := time.Since(began); took < 2*delay {
		t.Errorf("two syncs took %s, want at least %s", took, 2*delay)
	}
	if got := disk.Syncs(); got != 2 {
		t.Errorf("counted %d syncs, want one fsync and one fdatasync", got)
	}
	if err := disk.Close(); err != nil {
		t.Error(err)
	}
}
