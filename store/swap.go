package store

import (
	"errors"
	"os"
)

// asideSuffix is appended to the name of the old state file during a swap.
const asideSuffix = ".replaced"

// moveIn renames the open file at path to s.path. It returns the new name of the old state file, which the caller must
// remove, or "" if the rename has unlinked it. After an error, the old file is still the state.
//
// Windows can rename a mapped file, but cannot replace one, so there the two files swap their names. Closing the old
// file first could deadlock: Raft may hold a snapshot of it until the replacement has finished.
func (s *State) moveIn(path string) (left string, err error) {
	if !s.swap {
		return "", os.Rename(path, s.path)
	}
	aside := s.path + asideSuffix
	if err := os.Rename(s.path, aside); err != nil {
		return "", err
	}
	s.opts.failpoint("replace.aside")
	if err := os.Rename(path, s.path); err != nil {
		return "", errors.Join(err, os.Rename(aside, s.path))
	}
	s.opts.failpoint("replace.swapped")
	// Rename the old file once more, because the next swap may need its temporary name while it still has readers.
	if os.Rename(aside, path) != nil {
		return aside, nil //nolint:nilerr // the state is replaced
	}
	return path, nil
}

// undoSwap cleans up after a crash during moveIn. If the new file already has the name path, it removes the old file.
// Otherwise, it moves the old file back.
func undoSwap(path string) error {
	aside := path + asideSuffix
	if interrupted, err := Exists(aside); err != nil || !interrupted {
		return err
	}
	switch replaced, err := Exists(path); {
	case err != nil:
		return err
	case replaced:
		return os.Remove(aside)
	}
	return os.Rename(aside, path)
}
