//go:build unix

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

func TestCommandsUnderSudoLeaveTheFilesToTheOwner(t *testing.T) {
	needs.Root(t) // Only root can give files away.
	const service, stranger = 65534, 65533
	for _, command := range [][]string{
		{"recover"}, {"serve", "--cluster-key-file=missing", "--data-dir"},
	} {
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

func TestOnlyFilesWithinADataDirectoryAreGivenAway(t *testing.T) {
	needs.Root(t) // Only root can give files away.
	const service = 65534
	t.Chdir(t.TempDir())
	err := errors.Join(
		os.Mkdir("data", 0o700), os.Mkdir("home", 0o700),
		os.Chown("data", service, service), os.Chown("home", service, service),
		os.WriteFile("data/node.db", nil, 0o600), os.Symlink("../home", "data/link"),
	)
	if err != nil {
		t.Fatal(err)
	}

	for _, tt := range []struct {
		command, file string
		want          uint32
	}{
		{"keygen data/next.key", "data/next.key", service},
		{"dev-cert absen.lan --dir data/certs", "data/certs/server.key", service},
		{"keygen data/other.key", "data/node.db", 0},
		{"keygen home/next.key", "home/next.key", 0},
		{"keygen data/link/other.key", "home/other.key", 0},
	} {
		if code, _, stderr := try(t, strings.Fields(tt.command)...); code != 0 {
			t.Errorf("hadir %s: %s", tt.command, stderr)
		}
		var file syscall.Stat_t
		if err := syscall.Stat(tt.file, &file); err != nil || file.Uid != tt.want {
			t.Errorf("after hadir %s, %s belongs to %d, want %d: %v", tt.command, tt.file, file.Uid, tt.want, err)
		}
	}
}
