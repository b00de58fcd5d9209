package backup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Found is a backup of any server, in a folder of this machine.
type Found struct {
	File
	Dir string
}

// Path returns the path of the file.
func (f Found) Path() string { return filepath.Join(f.Dir, f.Name) }

// Find returns the backups on this machine that a new server could restore. It interprets the time in each name as UTC.
// The newest backup comes first, and backups dated in the future come last. Find skips unreadable folders and files,
// because the administrator can still upload a file. backupDir is the node's [Config.Dir], and may be "".
func Find(dataDir, backupDir string, now time.Time) (all []Found) {
	dirs := usualFolders(dataDir)
	isGiven := func(dir string) bool { return isSameFolder(dir, backupDir) }
	if backupDir != "" && !slices.ContainsFunc(dirs, isGiven) {
		dirs = append(dirs, backupDir)
	}
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // most disks have no such folder
		for _, e := range entries {
			file, err := folder{dir: dir, owner: ownerOf(e.Name()), zone: time.UTC}.describe(e.Name())
			if err != nil || file.Damaged {
				continue
			}
			file.Future = file.At.After(now.Add(maxZone + clockSlack))
			all = append(all, Found{File: file, Dir: dir})
		}
	}
	slices.SortStableFunc(all, func(a, b Found) int { return byTrust(a.File, b.File) })
	return all
}

// isSameFolder reports whether two paths lead to one existing folder.
func isSameFolder(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// packageDir is the directory that hadir's Linux package creates for backups.
const packageDir = "/var/backups/hadir"

// usualFolders returns the folders that may contain backups: hadir-backups on each mounted disk and in packageDir, and
// the default folder of the data directory. It includes data directories that were moved aside, such as data.old.
func usualFolders(dataDir string) (dirs []string) {
	for _, parent := range append(mountedDisks(), packageDir) {
		dirs = append(dirs, filepath.Join(parent, chosenName))
	}
	parent, name := filepath.Dir(filepath.Clean(dataDir)), filepath.Base(dataDir)
	beside, _ := os.ReadDir(parent) // the node's user need not be allowed to list it
	for _, e := range beside {
		if strings.HasPrefix(e.Name(), name+".") {
			dirs = append(dirs, filepath.Join(parent, e.Name(), DefaultFolder))
		}
	}
	return append(dirs, filepath.Join(dataDir, DefaultFolder))
}

// ownerOf returns the part of a backup's file name that identifies the node and the cluster; see folder.owner. For
// other names, the result has no meaning.
func ownerOf(name string) string {
	const before = len(namePrefix + timeLayout + "-")
	return strings.TrimSuffix(name[min(before, len(name)):], nameSuffix)
}
