package backup

import (
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/windows"
)

// These errors of the system mean that a backup disk is full, read-only or unplugged; see FaultOf.
var (
	fullErrors      = []error{windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL, windows.ERROR_FILE_TOO_LARGE}
	readOnlyErrors  = []error{windows.ERROR_WRITE_PROTECT}
	unpluggedErrors = []error{windows.ERROR_NOT_READY, windows.ERROR_DEV_NOT_EXIST, windows.ERROR_DEVICE_NOT_CONNECTED}
)

// mountRoots is empty, because Windows gives each disk a drive letter instead of a mount point.
var mountRoots []string

// dropCache does nothing on Windows, so a backup that is read back may come from the cache.
func dropCache(*os.File) {}

// volumeOf returns the drive letter or the share of an absolute path.
func volumeOf(path string) (string, error) {
	_, err := os.Stat(path)
	return strings.ToUpper(filepath.VolumeName(path)), err
}

// mountedDisks returns the roots of all drives except the system drive.
func mountedDisks() (dirs []string) {
	for letter := 'C'; letter <= 'Z'; letter++ {
		root := string(letter) + `:\`
		switch windows.GetDriveType(windows.StringToUTF16Ptr(root)) {
		case windows.DRIVE_REMOVABLE, windows.DRIVE_FIXED, windows.DRIVE_REMOTE:
			if !sameVolume(root, os.Getenv("SystemRoot")) {
				dirs = append(dirs, root)
			}
		}
	}
	return dirs
}

// sameDisk reports whether two paths are on one volume, or on partitions of one drive.
func sameDisk(a, b string) bool {
	first, okFirst := driveOf(a)
	second, okSecond := driveOf(b)
	return sameVolume(a, b) || okFirst && okSecond && first == second
}

// driveOf returns the type and the number of the drive that holds a path, if Windows reports them.
func driveOf(path string) (drive [8]byte, ok bool) {
	const getDeviceNumber = 0x2d1080 // IOCTL_STORAGE_GET_DEVICE_NUMBER
	name, err := windows.UTF16PtrFromString(`\\.\` + filepath.VolumeName(path))
	if err != nil {
		return drive, false
	}
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE
	h, err := windows.CreateFile(name, 0, share, nil, windows.OPEN_EXISTING, 0, 0)
	if err != nil {
		return drive, false
	}
	defer windows.CloseHandle(h) //nolint:errcheck // nothing was written

	var out [12]byte // type, number, partition
	var n uint32
	err = windows.DeviceIoControl(h, getDeviceNumber, nil, 0, &out[0], uint32(len(out)), &n, nil)
	return [8]byte(out[:]), err == nil
}
