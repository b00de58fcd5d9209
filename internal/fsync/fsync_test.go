package fsync

import (
	"os"
	"path/filepath"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantOnly(t *testing.T, dir, name string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	check(t, err)
	if len(entries) != 1 || entries[0].Name() != name {
		t.Errorf("the directory has %v, want only %s", entries, name)
	}
}

func TestWriteFileReplacesAFileAndWhatACrashHasLeft(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "key")
	check(t, os.WriteFile(path, []byte("the old content"), 0o644))
	check(t, os.WriteFile(filepath.Join(dir, ".key.new"), []byte("half of another"), 0o644))

	check(t, WriteFile(path, []byte("new")))

	content, err := os.ReadFile(path)
	check(t, err)
	info, err := os.Stat(path)
	check(t, err)
	if string(content) != "new" || info.Mode().Perm() != 0o600 {
		t.Errorf("the file has %q and the mode %v", content, info.Mode())
	}
	wantOnly(t, dir, "key")
}

func TestFailedWriteFileLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "taken")
	check(t, os.Mkdir(path, 0o700))

	if err := WriteFile(path, []byte("new")); err == nil {
		t.Error("a file has replaced a directory")
	}
	wantOnly(t, dir, "taken")
}
