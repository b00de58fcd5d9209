package backup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// A backup on the same drive as the data is lost with that drive. This file finds the disks that could store backups on
// Linux, and determines whether two paths share a physical drive.

// dropCache makes the next read of a synced file come from the disk.
func dropCache(f *os.File) {
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // only advice: a file system may ignore it
}

// mount is a mounted file system.
type mount struct{ source, dir string }

// readMounts returns the mounts of this process, or none if /proc is absent.
func readMounts() []mount {
	table, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		return nil
	}
	return parseMounts(string(table))
}

func parseMounts(table string) (mounts []mount) {
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace
	for line := range strings.Lines(table) {
		if fields := strings.Fields(line); len(fields) >= 2 {
			mounts = append(mounts, mount{source: unescape(fields[0]), dir: unescape(fields[1])})
		}
	}
	return mounts
}

// mountedDisks returns the mount points of the disks under mountRoots, such as /media and /mnt. It includes the disks
// that this process may not enter.
func mountedDisks() (dirs []string) {
	for _, m := range readMounts() {
		// systemd bind-mounts a directory such as /mnt onto itself to make it writable. That mount is not a disk.
		isDisk := func(root string) bool {
			return within(m.dir, root) && (m.dir != root || !sameVolume(root, filepath.Dir(root)))
		}
		if slices.ContainsFunc(mountRoots, isDisk) {
			dirs = append(dirs, m.dir)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// sameDisk reports whether two paths are on one file system, or on partitions of one drive.
func sameDisk(a, b string) bool {
	mounts := readMounts()
	others := drivesAt(b, mounts)
	shared := func(drive string) bool { return slices.Contains(others, drive) }
	return sameVolume(a, b) || slices.ContainsFunc(drivesAt(a, mounts), shared)
}

// drivesAt returns the drives that hold a path, as far as the system shows them.
func drivesAt(path string, mounts []mount) []string {
	if volume, err := volumeOf(path); err == nil {
		if drives := drivesOf("/sys/dev/block/" + volume); drives != nil {
			return drives
		}
	}
	// The device number of a btrfs subvolume belongs to no block device, so look up the source of the path's mount.
	var deepest mount
	for _, m := range mounts {
		if within(path, m.dir) && len(m.dir) >= len(deepest.dir) {
			deepest = m
		}
	}
	name, isDevice := strings.CutPrefix(deepest.source, "/dev/")
	if !isDevice {
		return nil
	}
	if drives := drivesOf("/sys/class/block/" + name); drives != nil {
		return drives
	}
	return []string{deepest.source}
}

// drivesOf returns the physical drives of a block device in sysfs. The drive of a partition is its parent directory. A
// logical volume lists its underlying devices in the directory "slaves".
func drivesOf(device string) (drives []string) {
	device, err := filepath.EvalSymlinks(device)
	if err != nil {
		return nil
	}
	if _, err := os.Stat(filepath.Join(device, "partition")); err == nil {
		device = filepath.Dir(device)
	}
	parts, err := os.ReadDir(filepath.Join(device, "slaves"))
	if err != nil || len(parts) == 0 {
		return []string{device}
	}
	for _, part := range parts {
		drives = append(drives, drivesOf(filepath.Join(device, "slaves", part.Name()))...)
	}
	return drives
}
