package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/private"
)

const (
	asidePrefix = "set-aside-"
	asidePart   = asidePrefix + "part" // name of the subdirectory until all files have been moved
)

// SetAside moves the contents of a stopped node's data directory into a new subdirectory, and returns the path of the
// subdirectory. The next start from dir creates a new node. For example, a server that was removed from its cluster can
// then join again, without deleting its old data. dir itself is not renamed, because it may be a mount point, or its
// parent may belong to another user. Subdirectories from earlier calls stay in place. If SetAside is interrupted, the
// next call finishes moving the files into the same subdirectory.
func SetAside(dir string, at time.Time) (string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}
	part := filepath.Join(dir, asidePart)
	if err := private.MkdirAll(part); err != nil {
		return "", err
	}

	move := func(name string) error { return os.Rename(filepath.Join(dir, name), filepath.Join(part, name)) }
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, asidePrefix) || name == "lost+found" || name == RetiredMarker {
			continue
		}
		if err := move(name); err != nil {
			return "", err
		}
	}
	// RetiredMarker keeps a removed node from starting. It is moved last, so that no node starts on a part of the
	// files.
	if err := move(RetiredMarker); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}

	path := filepath.Join(dir, asidePrefix+at.Format("2006-01-02-150405"))
	if err := os.Rename(part, path); err != nil {
		return "", fmt.Errorf("the data is in %s: %w", part, err)
	}
	return path, errors.Join(fsync.Dir(path), fsync.Dir(dir))
}
