package backup

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/hadir-school/hadir/store"
)

// A small disk can fill up with old backups, and then no new backup would succeed. This file deletes the oldest backups
// to make room, but only if that frees enough space, and never the Latest newest backups of a folder.

// makeRoom deletes old backups if that lets a backup of s fit into f, with reserved bytes left free on the disk of the
// data directory. It returns an error only if s cannot be encoded. If the space is still too small, the write that
// follows reports it.
func (c Config) makeRoom(ctx context.Context, f folder, now time.Time, s *store.Snapshot, reserved uint64) error {
	old, fits := c.planRoom(f, now, s.Header.Size, reserved) // no backup is larger than its state
	if fits && len(old) == 0 {
		return nil
	}

	// Measure the real size with a dry run. That also detects a damaged state, in which case the old backups must stay.
	var size byteCount
	if err := s.WriteEncrypted(ctx, &size, c.Key); err != nil {
		return err
	}
	const spareShare = 8 // Add an eighth for what the node writes meanwhile.
	old, _ = c.planRoom(f, now, uint64(size+size/spareShare), reserved)
	for _, file := range old {
		c.Log.Warn("deleting an old backup to make room: use a larger disk", "file", file.Path())
		if err := os.Remove(file.Path()); err != nil {
			c.Log.Warn("cannot delete old backups", "error", err)
		}
	}
	return nil
}

// planRoom returns the oldest backups whose deletion makes room for a file of a size, and reports whether that is
// enough on both disks. If it is not, it returns no backups: deleting them would not help.
func (c Config) planRoom(f folder, now time.Time, size, reserved uint64) (old []Found, fits bool) {
	// needs contains the free bytes that each disk must have, by a directory on that disk.
	needs := map[string]uint64{c.DataDir: reserved + size}
	if !c.onOneVolume(f.dir, c.DataDir) {
		needs = map[string]uint64{c.DataDir: reserved, f.dir: size}
	}
	candidates := c.dispensable(f, now)
	for dir, need := range needs {
		free, err := c.Free(dir)
		if err != nil {
			c.Log.Warn("cannot read the free space for a backup", "error", err)
			return nil, false
		}
		for _, file := range candidates {
			if free < need && c.onOneVolume(file.Dir, dir) {
				old = append(old, file)
				free += uint64(file.Size)
			}
		}
		if free < need {
			return nil, false
		}
	}
	return old, true
}

// onOneVolume reports whether two directories share their free space.
func (c Config) onOneVolume(a, b string) bool {
	if c.sameVolume != nil {
		return c.sameVolume(a, b)
	}
	return sameVolume(a, b)
}

// dispensable returns the backups that may be deleted to make room, oldest first. These are the good backups in f and
// in the data directory, except the Latest newest ones in each.
func (c Config) dispensable(f folder, now time.Time) (all []Found) {
	for _, f := range slices.Compact([]folder{f, f.besideData(c.DataDir)}) {
		files, err := f.list()
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the default folder may never have been used
			c.Log.Warn("cannot list old backups", "error", err)
		}
		good := counted(files, now)
		for _, file := range good[min(Latest, len(good)):] {
			all = append(all, Found{File: file, Dir: f.dir})
		}
	}
	slices.SortFunc(all, func(a, b Found) int { return a.At.Compare(b.At) })
	return all
}

// byteCount is a writer that only counts.
type byteCount uint64

func (n *byteCount) Write(p []byte) (int, error) {
	*n += byteCount(len(p))
	return len(p), nil
}
