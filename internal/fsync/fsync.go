// Package fsync makes changes of directories durable.
package fsync

import (
	"errors"
	"os"
)

// Dir syncs the entries of a directory. Until then, a power cut can undo the creation, renaming or removal of a file
// in it, even if the file itself is synced.
func Dir(dir string) error { return syncDir(dir) }

// Renamed syncs a file again after it was renamed. On Linux's FAT the size is part of the new entry in the directory,
// and a sync of that directory does not write it: a disk that is pulled out then has an empty file.
func Renamed(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
