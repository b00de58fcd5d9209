package fsync

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// syncDir opens the directory for writing, because Windows flushes no other handle.
func syncDir(dir string) error {
	f, err := os.OpenFile(dir, os.O_WRONLY|windows.O_FILE_FLAG_BACKUP_SEMANTICS, 0o600)
	if err != nil {
		return err
	}
	err = f.Sync()
	if errors.Is(err, windows.ERROR_INVALID_FUNCTION) || errors.Is(err, errors.ErrUnsupported) {
		err = nil // a network share has no such operation
	}
	return errors.Join(err, f.Close())
}
