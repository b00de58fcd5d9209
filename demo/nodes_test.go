//go:build unix

package demo

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/tests/needs"
)

func TestOnlyANodeThatExitsIsReportedWithItsLastLogLine(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	log := filepath.Join(t.TempDir(), "n1.log")
	if err := os.WriteFile(log, []byte("first line\nlast line\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for script, want := range map[string]string{
		"exit 1":     "n1 has ended by itself (exit status 1): last line",
		"kill -9 $$": "n1 was ended from outside the demo (signal: killed), pid 7",
	} {
		err := exec.CommandContext(t.Context(), "sh", "-c", script).Run()
		if got := describeExit(proc.Event{Info: proc.Info{Name: "n1", PID: 7}, Err: err}, log); got != want {
			t.Errorf("after %s: %q, want %q", script, got, want)
		}
	}
}
