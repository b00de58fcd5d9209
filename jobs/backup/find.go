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

// Find returns the backups on this machine that a new server could restore. The newest comes first, and those from the
// future last. Their times are those in their names, as UTC. What cannot be read is left out, since a person can still
// upload a file.
func Find(dataDir string, now time.Time) (all []Found) {
	for _, dir := range usualFolders(dataDir) {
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

// packageDir is the directory that the package creates for backups.
const packageDir = "/var/backups/hadir"

// usualFolders returns the folders on the mounted disks and in packageDir, and the default ones of a data directory and
// of those that were moved aside, such as data.old.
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

// ownerOf returns the owner in the name of a backup. For other names the result has no meaning.
func ownerOf(name string) string {
	const before = len(namePrefix + timeLayout + "-")
	return strings.TrimSuffix(name[min(before, len(name)):], nameSuffix)
}
