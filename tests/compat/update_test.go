package compat_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/hadir-school/hadir/internal/release"
)

// writeGolden runs the scenario, and writes it below root as the golden data of a level. It never replaces existing
// data, and never writes that of a released level.
func writeGolden(t *testing.T, root string, level uint32) error {
	t.Helper()
	if newest := release.Newest(); level <= newest.Level {
		return fmt.Errorf("level %d is released and its golden data is frozen: raise attendance.Level to %d",
			level, newest.Level+1)
	}
	dir := filepath.Join(root, levelDir(level))
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, fmt.Errorf("golden data of level %d exists and is never rewritten. "+
			"Until its release: rm -r tests/compat/%s && go test ./tests/compat -update", level, levelDir(level)))
	}

	path := filepath.Join(t.TempDir(), "state.db")
	m, events := newMachine(t, path)
	log := scenario(t, m)
	// The scenario has applied single entries. The expected outcomes are those of a replay.
	second, _ := freshMachine(t)
	expect := expectation(t, m, *events, replay(t, second, log, 1))
	if err := m.State().Close(); err != nil {
		return err
	}
	state, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	z, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	var lines strings.Builder
	for _, e := range log {
		fmt.Fprintf(&lines, "%d %d %x\n", e.Index, e.Term, e.Data)
	}
	temp, err := os.MkdirTemp(root, "incoming-") // renamed when complete
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp) // after an error; otherwise it was renamed
	return errors.Join(
		os.WriteFile(filepath.Join(temp, "log.golden"), []byte(lines.String()), 0o644),
		os.WriteFile(filepath.Join(temp, "expect.golden"), []byte(strings.Join(expect, "\n")+"\n"), 0o644),
		os.WriteFile(filepath.Join(temp, "state.db.zst"), z.EncodeAll(state, nil), 0o644),
		os.Chmod(temp, 0o755),
		os.Rename(temp, dir),
	)
}

func TestGoldenDataIsNeverRewritten(t *testing.T) {
	root, level := t.TempDir(), release.Newest().Level+1
	dir := filepath.Join(root, levelDir(level))
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	err := writeGolden(t, root, level)
	if err == nil || !strings.Contains(err.Error(), "rm -r tests/compat/level") {
		t.Errorf("write an existing level: %v", err)
	}
	if names, err := os.ReadDir(dir); err != nil || len(names) != 0 {
		t.Errorf("files written: %v, %v", names, err)
	}
}

func TestGoldenDataOfAReleaseIsNotWrittenAgain(t *testing.T) {
	root := t.TempDir()
	err := writeGolden(t, root, release.Newest().Level)
	if err == nil || !strings.Contains(err.Error(), "frozen") {
		t.Errorf("write a released level: %v", err)
	}
	names, err := os.ReadDir(root)
	if err != nil || len(names) != 0 {
		t.Errorf("files written: %v, %v", names, err)
	}
}
