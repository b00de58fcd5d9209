package offline

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/fsync"
)

// A recovery turns the last surviving node into a new cluster. It works on a copy of the node's files, so that the
// originals survive a failure. This file makes that copy.

// files lists the entries of a data directory that must be copied and replaced together.
var files = []string{datadir.Node, datadir.State, datadir.Log, datadir.Segments, datadir.Snapshots}

// copyFiles copies the files of a stopped node to a new directory, and syncs each file. It returns datadir.ErrNoSpace
// unless there is room for twice their size, because a recovery also writes a snapshot.
func copyFiles(ctx context.Context, from, to string) error {
	// List the files and add up their sizes.
	size := uint64(0)
	var names []string
	for _, name := range files {
		err := filepath.WalkDir(filepath.Join(from, name), func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			rel, err := filepath.Rel(from, path)
			if err != nil {
				return err
			}
			info, err := d.Info()
			if err != nil {
				return err
			}
			switch {
			case info.Mode().IsRegular():
				size += uint64(info.Size())
			case !d.IsDir():
				return fmt.Errorf("%s is neither a file nor a directory", path)
			}
			names = append(names, rel)
			return nil
		})
		// A node may have no snapshot yet, and a recovery can do without the log.
		optional := name != datadir.Node && name != datadir.State
		if err != nil && (!optional || !errors.Is(err, fs.ErrNotExist)) {
			return err
		}
	}

	// Check the free space, and copy.
	if err := datadir.Reserve(func() (uint64, error) { return datadir.Free(from) }, 2*size); err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	for _, name := range names {
		if err := copyOne(ctx, filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

// copyOne copies a file, or creates a directory.
func copyOne(ctx context.Context, from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	info, err := in.Stat()
	if err != nil {
		return errors.Join(err, in.Close())
	}
	if info.IsDir() {
		return errors.Join(os.Mkdir(to, 0o700), in.Close())
	}
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return errors.Join(err, in.Close())
	}
	_, err = io.Copy(out, &contextReader{ctx, in})
	return errors.Join(err, out.Sync(), out.Close(), in.Close())
}

// contextReader fails when its context has ended.
type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (r *contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.r.Read(p)
}

// syncTree makes the names in a directory, and in those below it, durable.
func syncTree(dir string) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		return fsync.Dir(path)
	})
}
