// Package private creates directories that other users of the machine cannot read.
package private

import (
	"errors"
	"io/fs"
	"os"
)

// MkdirAll creates a directory and its parents with mode 0700. Windows ignores modes, so there a new directory gets an
// access list, which its files inherit. A directory that exists stays as it is.
func MkdirAll(dir string) error {
	_, err := os.Stat(dir)
	isNew := errors.Is(err, fs.ErrNotExist)
	if err := os.MkdirAll(dir, 0o700); err != nil || !isNew {
		return err
	}
	return protect(dir)
}
