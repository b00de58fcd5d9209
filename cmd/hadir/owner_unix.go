//go:build unix

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"hadir/cluster/datadir"
)

// otherOwner returns the owner of a directory if this process is root and the owner is not. Otherwise it returns nil.
func otherOwner(dir string) (*syscall.Stat_t, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	info, err := os.Stat(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if owner, ok := info.Sys().(*syscall.Stat_t); ok && owner.Uid != 0 {
		return owner, nil
	}
	return nil, nil
}

// actAsOwner makes a process of root run as the owner of a directory, so that a running service can read what it
// writes.
func actAsOwner(dir string) error {
	owner, err := otherOwner(dir)
	if owner == nil {
		return err
	}
	if err := errors.Join(syscall.Setgid(int(owner.Gid)), syscall.Setuid(int(owner.Uid))); err != nil {
		return fmt.Errorf("cannot act as the owner of %s: %w", dir, err)
	}
	return nil
}

// giveToOwner gives root's files in a data directory to its owner, and leaves any other directory alone. A command for
// a stopped node calls it at its end. It cannot act as the owner, who may not enter the directories above the volume of
// a container.
func giveToOwner(dir string) error {
	owner, err := otherOwner(dir)
	if owner == nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if _, err := root.Lstat(datadir.Node); errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return fs.WalkDir(root.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		if file, ok := info.Sys().(*syscall.Stat_t); ok && file.Uid == 0 {
			return root.Lchown(path, int(owner.Uid), int(owner.Gid))
		}
		return nil
	})
}
