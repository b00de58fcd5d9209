// Package scratch provides memory-backed temporary directories, so that a slow disk does not delay tests that are
// unrelated to disk behavior.
package scratch

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// minFree is how many bytes must be free in memory. Containers often have only 64 MiB.
const minFree = 1 << 30

// Root returns the path of a file system in memory. If there is none with enough space, it returns
// "", for which os.MkdirTemp uses the temporary directory of the system.
func Root() string {
	const memory = "/dev/shm"
	if free(memory) < minFree {
		return ""
	}
	return memory
}

// Dir returns an empty directory, which is removed when the test ends.
func Dir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp(Root(), "hadir-test-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// Grep returns the files below a directory that contain data.
func Grep(t testing.TB, dir string, data []byte) (paths []string) {
	t.Helper()
	if err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, data) {
			paths = append(paths, path)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return paths
}
