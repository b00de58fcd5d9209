package backup

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

const (
	// DefaultFolder is the name of the backup folder in the data directory.
	DefaultFolder = "backups"
	// chosenName is the name of the backup folder in a directory that an administrator has chosen.
	chosenName = "hadir-backups"
	// markPrefix and a random id form the name of a marker file; see place.
	markPrefix = ".hadir-"
)

// place is a backup folder that an administrator has chosen, often on a USB disk. The zero place is the default folder.
//
// The folder contains an empty marker file with the random name Marker. If the disk is unplugged or replaced, the
// marker is missing, so the backup fails instead of going to the wrong disk.
type place struct {
	Dir    string `json:"dir,omitempty"`
	Marker string `json:"mark,omitempty"`
}

// find returns the directory of a place, or ErrMissing if its marker is missing. It creates only the default folder.
func (p place) find(defaultDir string) (string, error) {
	if p.Dir == "" {
		return defaultDir, os.MkdirAll(defaultDir, 0o700)
	}
	_, err := os.Lstat(filepath.Join(p.Dir, p.Marker))
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w: %s", ErrMissing, p.Dir)
	}
	return p.Dir, err
}

// newPlace creates and marks the folder for backups in an existing directory.
func newPlace(parent, dataDir string, rand io.Reader) (place, error) {
	parent, err := checkParent(parent, dataDir)
	if err != nil {
		return place{}, err
	}
	dir := parent
	if filepath.Base(dir) != chosenName {
		dir = filepath.Join(parent, chosenName)
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return place{}, err
	}
	if info, err := os.Lstat(dir); err != nil {
		return place{}, err
	} else if !info.IsDir() {
		return place{}, ErrFolder
	}

	id := make([]byte, 8)
	if _, err := io.ReadFull(rand, id); err != nil {
		return place{}, err
	}
	p := place{Dir: dir, Marker: markPrefix + hex.EncodeToString(id)}
	marker, err := os.OpenFile(filepath.Join(dir, p.Marker), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return place{}, err
	}
	return p, errors.Join(marker.Sync(), marker.Close(), syncDir(dir), syncDir(parent))
}

// abandon removes the marker file of a place that is no longer used.
func (p place) abandon() {
	if p.Dir != "" {
		_ = os.Remove(filepath.Join(p.Dir, p.Marker)) // its disk may be gone, and an unused marker does no harm
	}
}

// checkParent checks that a directory may contain the backup folder, and returns its path with symbolic links resolved.
func checkParent(path, dataDir string) (string, error) {
	if !filepath.IsAbs(path) {
		return "", ErrFolder
	}
	path, err := filepath.EvalSymlinks(path)
	// An error without a more specific cause is reported as an unsuitable folder.
	if f := FaultOf(err); f == ErrOther {
		return "", fmt.Errorf("%w: %w", ErrFolder, err)
	} else if err != nil {
		return "", err
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	if dataDir, err = filepath.EvalSymlinks(dataDir); err != nil {
		return "", err
	}

	// If a path such as /media/usb is on the same file system as the parent of /media, no disk is mounted there.
	unmounted := func(root string) bool { return within(path, root) && sameVolume(path, filepath.Dir(root)) }
	switch {
	case !info.IsDir(), within(path, dataDir):
		return "", ErrFolder
	case slices.ContainsFunc(mountRoots, unmounted):
		return "", ErrMissing
	}
	return path, nil
}

// within reports whether path is dir or below it. Both are absolute.
func within(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// sameVolume reports whether two paths are on one file system, or one of them cannot be read.
func sameVolume(a, b string) bool {
	first, errFirst := volumeOf(a)
	second, errSecond := volumeOf(b)
	return errFirst != nil || errSecond != nil || first == second
}
