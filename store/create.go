package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/internal/fsync"
)

// emptyFileSize is the size of an empty bbolt file.
const emptyFileSize = 4 * pageSize

// CreateFile creates an empty bbolt file at path unless one exists. A crash leaves a complete file
// or none. bbolt itself writes the first pages in place, so that a crash could leave a file that
// cannot be opened. The error is ErrCorrupt for an existing file that is too short.
func CreateFile(path string) error {
	info, err := os.Stat(path)
	switch {
	case err == nil && info.Size() > 0 && info.Size() < emptyFileSize:
		return corrupt(path, fmt.Sprintf("file has only %d bytes", info.Size()))
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if err := linkNew(path); err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	return nil
}

// linkNew writes an empty file under another name, which CleanIncoming removes after a crash,
// and links it to path.
func linkNew(path string) (err error) {
	dir := filepath.Dir(path)
	f, err := os.CreateTemp(dir, "new-*.incoming")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Remove(f.Name())) }()
	if err := f.Close(); err != nil {
		return err
	}
	db, err := bbolt.Open(f.Name(), 0o600, &bbolt.Options{PageSize: pageSize})
	if err != nil {
		return err
	}
	if err := db.Close(); err != nil {
		return err
	}
	// Unlike a rename, a link never replaces the file of another process. It fails if that file
	// exists by now, and on file systems without links, where bbolt creates the file in place.
	_ = os.Link(f.Name(), path)
	return fsync.Dir(dir)
}

// openFile opens or creates a bbolt file and runs load on it. After an error the file is closed.
func openFile(path string, opts *bbolt.Options, load func(*bbolt.DB) error) (db *bbolt.DB, err error) {
	err = guard(path, func() error {
		if err := CreateFile(path); err != nil {
			return err
		}
		opts.Timeout, opts.FreelistType, opts.PageSize = lockTimeout, bbolt.FreelistMapType, pageSize
		if db, err = bbolt.Open(path, 0o600, opts); err != nil {
			return openError(path, err)
		}
		return load(db)
	})
	if err != nil && db != nil {
		_ = guard(path, db.Close) // the first error matters more
		db = nil
	}
	return db, err
}
