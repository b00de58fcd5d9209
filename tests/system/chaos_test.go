package system_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/report"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// startChaos starts hadir chaos. It starts its own demo unless args name another one.
func startChaos(t *testing.T, temp string, args ...string) *harness.Proc {
	t.Helper()
	port, err := ports.Free(harness.DemoPorts(3))
	must(t, err)
	p, err := harness.Start("chaos", bin, append([]string{"chaos", "--port", fmt.Sprint(port), "--out", temp}, args...), []string{"TMPDIR=" + temp})
	must(t, err)
	t.Cleanup(func() {
		p.Kill()
		text := p.Stdout.String() + p.Stderr.String()
		checkRaces(t, text)
		t.Log(text)
	})
	return p
}

// TestChaos injects the faults of one seed into a demo under load, such as the loss of the leader,
// of a majority and of all nodes. No check-in may be lost or doubled.
func TestChaos(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	const duration = time.Minute
	temp := t.TempDir()
	seed := os.Getenv("HADIR_SEED")
	if seed == "" {
		seed = "1"
	}
	p := startChaos(t, temp, "--duration", duration.String(), "--seed", seed)
	code, err := p.Wait(within(t, duration+5*time.Minute))
	must(t, err)
	if code != 0 {
		t.Errorf("exit code %d", code)
	}
	text, err := os.ReadFile(filepath.Join(temp, "hadir-chaos-"+seed+".json"))
	must(t, err)
	var r report.Report
	must(t, json.Unmarshal(text, &r))
	if !r.OK || r.Counts.Lost != 0 || r.Counts.Doubled != 0 || r.Counts.Accepted == 0 ||
		len(r.Faults) < 5 || len(r.Checks) != 17 || len(r.Timeline) < 15 {
		t.Errorf("report: %s, %d faults, %d checks, %d seconds", r.Line(), len(r.Faults), len(r.Checks), len(r.Timeline))
	}
	stayed := slices.ContainsFunc(r.Faults, func(f report.Fault) bool { return f.Stayed })
	if n := r.Revocations; n.Refused == 0 || n.Absent == 0 || r.StrongReads.Checked == 0 || !stayed {
		t.Errorf("report: %+v, strong reads %+v, faults %+v", n, r.StrongReads, r.Faults)
	}
	if _, err := os.Stat(filepath.Join(temp, "hadir-chaos-"+seed+".html")); err != nil {
		t.Error(err)
	}
	if !strings.Contains(p.Stdout.String(), r.Line()) {
		t.Error("the output does not contain the verdict")
	}
	left, err := filepath.Glob(filepath.Join(temp, "hadir-chaos-*", "*"))
	must(t, err)
	if len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

// TestInterruptedChaosHealsTheDemo interrupts hadir chaos during a fault. The demo must become
// healthy and continue, and no report is written.
func TestInterruptedChaosHealsTheDemo(t *testing.T) {
	t.Parallel()
	d := startDemo(t, harness.DemoOptions{Nodes: 3, Dir: filepath.Join(t.TempDir(), "school")})
	admin, err := d.SignIn(within(t, 20*time.Second), "admin")
	must(t, err)
	temp := t.TempDir()
	p := startChaos(t, temp, "--duration", "60s", "--info", d.InfoFile())
	// The first fault of seed 1 stops nodes.
	must(t, api.Await(within(t, 90*time.Second), func() error {
		if p.Ended() {
			return errors.New("hadir chaos has ended")
		}
		if out := p.Stdout.String(); !strings.Contains(out, "up 2/3") && !strings.Contains(out, "up 1/3") && !strings.Contains(out, "up 0/3") {
			return errors.New("no node is down yet")
		}
		return nil
	}))
	must(t, p.Signal(syscall.SIGINT))
	code, err := p.Wait(within(t, 2*time.Minute))
	must(t, err)
	if code != 1 || !strings.Contains(p.Stderr.String(), "interrupted") {
		t.Errorf("exit code %d: %s", code, p.Stderr)
	}
	awaitHealthyDemo(t, d, admin)
	if _, err := os.Stat(filepath.Join(temp, "hadir-chaos-1.json")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a report was written: %v", err)
	}
}
