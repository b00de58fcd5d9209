//go:build unix

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/node/choices"
)

// A node usually runs as the user who owns its data directory. A command that runs with sudo would create files of root
// there, which the node cannot open. This file prevents that, or repairs it afterwards.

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

// actAsOwner switches a process that runs as root to the owner of a directory, so that a running service can read the
// files that the process writes.
func actAsOwner(dir string) error {
	owner, err := otherOwner(dir)
	if err != nil || owner == nil {
		return err
	}
	if err := syscall.Setgid(int(owner.Gid)); err != nil {
		return fmt.Errorf("cannot act as the owner of %s: %w", dir, err)
	}
	if err := syscall.Setuid(int(owner.Uid)); err != nil {
		return fmt.Errorf("cannot act as the owner of %s: %w", dir, err)
	}
	return nil
}

// giveToOwner changes the owner of root's files at and below path to the owner of the data directory that contains
// them. It does nothing for a path outside any data directory.
//
// Using actAsOwner instead would fail in a container, where that owner may lack access to the directories above the
// volume.
func giveToOwner(path string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	path, err = filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	} else if err != nil {
		return err
	}

	dir := dataDirOf(path)
	if dir == "" {
		return nil
	}
	owner, err := otherOwner(dir)
	if err != nil || owner == nil {
		return err
	}

	if err := chownBelow(dir, path, owner); err != nil {
		return fmt.Errorf("cannot give %s to the owner of the data directory: %w", path, err)
	}
	return nil
}

// chownBelow changes the owner of root's files at and below a path. It follows no link out of dir.
func chownBelow(dir, path string, owner *syscall.Stat_t) error {
	start, err := filepath.Rel(dir, path)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()

	chown := func(path string) error {
		info, err := root.Lstat(path)
		if err != nil {
			return err
		}
		if file, ok := info.Sys().(*syscall.Stat_t); ok && file.Uid == 0 {
			return root.Lchown(path, int(owner.Uid), int(owner.Gid))
		}
		return nil
	}
	return fs.WalkDir(root.FS(), start, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = chown(path)
		}
		if errors.Is(err, fs.ErrNotExist) { // A running node has deleted it.
			return nil
		}
		return err
	})
}

// dataDirOf returns the nearest data directory at or above an absolute path, or "". A data directory contains the
// database of a node, or the secret of a waiting setup.
func dataDirOf(path string) string {
	_, errNode := os.Lstat(filepath.Join(path, datadir.Node))
	pass, errPass := choices.LoadPass(path)
	switch parent := filepath.Dir(path); {
	case errNode == nil, errPass == nil && pass.Secret != "":
		return path
	case parent == path:
		return ""
	default:
		return dataDirOf(parent)
	}
}
