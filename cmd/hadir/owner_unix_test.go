//go:build unix

package main

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"hadir/tests/needs"
)

func TestCommandsUnderSudoLeaveTheFilesToTheOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		needs.Missing(t, "root", "only root can give files away")
	}
	const service, stranger = 65534, 65533
	for _, command := range [][]string{{"recover"}, {"rollback", "--to=0.3.0"}} {
		dir, outside := t.TempDir(), t.TempDir()
		in := func(name string) string { return filepath.Join(dir, name) }
		err := errors.Join(
			os.Chown(dir, service, service),
			os.MkdirAll(in("left/by/root"), 0o700),
			os.Symlink(outside, in("link")),
			os.WriteFile(in("foreign"), nil, 0o600),
			os.Chown(in("foreign"), stranger, stranger),
		)
		if err != nil {
			t.Fatal(err)
		}

		wantOwner := func(path string, want uint32) {
			t.Helper()
			var file syscall.Stat_t
			if err := syscall.Stat(path, &file); err != nil || file.Uid != want {
				t.Errorf("after hadir %s, %s belongs to %d, want %d: %v", command[0], path, file.Uid, want, err)
			}
		}

		try(t, append(command, dir)...)
		wantOwner(in("left/by/root"), 0) // it is no data directory

		if err := os.WriteFile(in("node.db"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		try(t, append(command, dir)...) // also a command that fails may have written files
		wantOwner(in("left/by/root"), service)
		wantOwner(in("foreign"), stranger)
		wantOwner(outside, 0)
	}
}
