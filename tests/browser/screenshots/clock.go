package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// zoneName and zone are the time zone of the demo.
const zoneName = "Asia/Jakarta"

var zone = time.FixedZone("WIB", 7*60*60)

// nextMorning returns 07:18 of the next Thursday that is late in its month, so that the recap is nearly full.
// The demo's people take two minutes to arrive.
func nextMorning(now time.Time) time.Time {
	year, month, day := now.In(zone).Date()
	at := time.Date(year, month, day+1, 7, 18, 0, 0, zone)
	for at.Weekday() != time.Thursday || at.Day() < 22 {
		at = at.AddDate(0, 0, 1)
	}
	return at
}

// buildWithShiftedClock builds a binary in dir, and returns its path. [timeshift.Env] sets the offset of its clock.
func buildWithShiftedClock(ctx context.Context, dir string) (string, error) {
	overlay, err := timeshift.Overlay(dir)
	if err != nil {
		return "", err
	}
	root, err := harness.ModuleRoot()
	if err != nil {
		return "", err
	}
	bin := filepath.Join(dir, "hadir")
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-overlay", overlay, "-ldflags", harness.Undated,
		"-o", bin, "./cmd/hadir")
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build hadir: %w\n%s", err, out)
	}
	return bin, nil
}
