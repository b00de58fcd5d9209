// Package fsync flushes files and directory changes to disk, so that they survive a crash.
package fsync

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// WriteFile creates or replaces a small file that only its owner can read. Readers see the old content or the new one,
// also after a power cut. When WriteFile returns nil, the new content is on the disk.
//
// A file has one writer at a time. A crash may leave a hidden file beside it, which the next write removes.
func WriteFile(path string, content []byte) error {
	dir := filepath.Dir(path)
	next := filepath.Join(dir, "."+filepath.Base(path)+".new")
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f, err := os.OpenFile(next, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}

	_, err = f.Write(content)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(next))
	}
	if err := os.Rename(next, path); err != nil {
		return errors.Join(err, os.Remove(next))
	}
	return errors.Join(Renamed(path), Dir(dir))
}

// Dir syncs the entries of a directory. Until then, a power cut can undo the creation, renaming or removal of a file
// in it, even if the file itself is synced.
func Dir(dir string) error { return syncDir(dir) }

// Renamed syncs a file again after it was renamed. FAT stores a file's size in its directory entry, and on Linux a sync
// of the directory does not write that size. Without this call, unplugging the disk could leave an empty file.
func Renamed(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
