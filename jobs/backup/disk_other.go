//go:build unix && !linux

package backup

import (
	"os"
	"path/filepath"
)

// dropCache does nothing on this system, so a backup that is read back may come from the page cache.
func dropCache(*os.File) {}

// mountedDisks returns the directories of the disks in mountRoots.
func mountedDisks() (dirs []string) {
	for _, root := range mountRoots {
		entries, _ := os.ReadDir(root) // each system has only some of the roots
		for _, e := range entries {
			if dir := filepath.Join(root, e.Name()); e.IsDir() && !sameVolume(dir, root) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// sameDisk reports whether two paths are on one file system. It cannot detect two partitions of one drive.
func sameDisk(a, b string) bool { return sameVolume(a, b) }
