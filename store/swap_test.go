package store

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/tests/scratch"
)

// The swap is what Windows does instead of a rename. A copy of the directory stands for a crash at each step.
func TestCrashDuringSwapLeavesTheOldOrTheNewState(t *testing.T) {
	s, source := newState(t), newState(t)
	fill(t, s, 20, 10)
	fill(t, source, 30, 10)
	dir := filepath.Dir(s.Path())
	path, _, err := receiveBytes(t, backup(t, source), dir)
	if err != nil {
		t.Fatal(err)
	}
	old, replaced := stateHash(t, s), stateHash(t, source)
	crashes := make(map[string]string)
	s.swap = true
	s.opts.Failpoint = func(name string) {
		crashes[name] = scratch.Dir(t)
		if err := os.CopyFS(crashes[name], os.DirFS(dir)); err != nil {
			t.Error(err)
		}
	}

	if err := s.Replace(path); err != nil {
		t.Fatal(err)
	}
	if stateHash(t, s) != replaced {
		t.Error("readers see the old state")
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	wantOnlyState(t, dir)

	for step, want := range map[string]any{
		"replace.before": old, "replace.aside": old, "replace.swapped": replaced, "replace.after": replaced,
	} {
		if crashes[step] == "" {
			t.Fatalf("%s was not reached", step)
		}
		if err := CleanIncoming(crashes[step]); err != nil {
			t.Fatal(err)
		}
		restarted, err := OpenState(filepath.Join(crashes[step], filepath.Base(s.Path())), Options{NoSync: true})
		if err != nil {
			t.Fatalf("after a crash at %s: %v", step, err)
		}
		if stateHash(t, restarted) != want {
			t.Errorf("wrong state after a crash at %s", step)
		}
		if err := restarted.Close(); err != nil {
			t.Fatal(err)
		}
		wantOnlyState(t, crashes[step])
	}
}

// wantOnlyState fails if a second copy of the state is left, which no erasure would reach.
func wantOnlyState(t *testing.T, dir string) {
	t.Helper()
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("files in %s: %v, %v", dir, files, err)
	}
}
