package backup

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/hadir-school/hadir/tests/scratch"
)

func TestErrorsOfDisksAreNamed(t *testing.T) {
	for errno, want := range map[unix.Errno]Fault{
		unix.ENOSPC: ErrFull, unix.EFBIG: ErrFull, unix.EACCES: ErrDenied, unix.EROFS: ErrDenied,
		unix.ENOENT: ErrMissing, unix.ENODEV: ErrMissing, unix.EIO: ErrOther,
	} {
		if got := FaultOf(&os.PathError{Op: "write", Err: errno}); got != want {
			t.Errorf("%v: %q, want %q", errno, got, want)
		}
	}
}

func TestMountPointWithSpaceIsRead(t *testing.T) {
	got := parseMounts("/dev/sdb1 /media/guru/FLASH\\040DISK vfat rw 0 0\n\n")
	if want := []mount{{"/dev/sdb1", "/media/guru/FLASH DISK"}}; !slices.Equal(got, want) {
		t.Errorf("mounts: %q", got)
	}
}

func TestPartitionsAndVolumesLeadToTheirDrive(t *testing.T) {
	sys := scratch.Dir(t)
	at := func(path string) string { return filepath.Join(sys, path) }
	must(t, os.MkdirAll(at("dm-0/slaves"), 0o700))
	must(t, os.MkdirAll(at("sda/sda3"), 0o700))
	must(t, os.WriteFile(at("sda/sda3/partition"), nil, 0o600))
	must(t, os.Symlink(at("sda/sda3"), at("dm-0/slaves/sda3")))
	for _, device := range []string{"sda", "sda/sda3", "dm-0"} {
		if got := drivesOf(at(device)); !slices.Equal(got, []string{at("sda")}) {
			t.Errorf("%s is on %q", device, got)
		}
	}
}
