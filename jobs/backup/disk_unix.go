//go:build unix

package backup

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// These errors of the system mean that a backup disk is full, read-only or unplugged; see FaultOf.
var (
	fullErrors      = []error{unix.ENOSPC, unix.EDQUOT, unix.EFBIG}
	readOnlyErrors  = []error{unix.EROFS}
	unpluggedErrors = []error{unix.ENODEV, unix.ENXIO, unix.ENOTCONN, unix.ESTALE}
)

// mountRoots are the directories in which removable disks are mounted.
var mountRoots = []string{"/media", "/mnt", "/run/media", "/Volumes"}

// volumeOf returns the device of the file system of a path, as major:minor.
func volumeOf(path string) (string, error) {
	var s unix.Stat_t
	if err := unix.Stat(path, &s); err != nil {
		return "", &os.PathError{Op: "stat", Path: path, Err: err}
	}
	device := uint64(s.Dev) //nolint:unconvert // another type on other systems
	return fmt.Sprintf("%d:%d", unix.Major(device), unix.Minor(device)), nil
}
