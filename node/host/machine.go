package host

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/internal/clock"
)

// This file protects two things that all schools on one machine share: the disk, and the files that the hadir host
// commands change.

// With a disk that is more than maxDiskUse percent full, the host refuses new schools. Above graveDiskUse percent, List
// reports a grave problem.
const (
	maxDiskUse   = 70
	graveDiskUse = 90
)

// diskUse returns how full the disk of the schools is, in percent, as df counts it.
func (h *Host) diskUse() (int, error) {
	// On a new machine, the schools' directory does not exist yet, so use its nearest parent that does.
	for dir := h.path(dataParent); ; dir = filepath.Dir(dir) {
		used, free, err := diskSpace(dir)
		if errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
			continue
		} else if err != nil {
			return 0, fmt.Errorf("cannot read the free space of %s: %w", dir, err)
		}
		return int(100 * used / max(1, used+free)), nil
	}
}

func (h *Host) checkDisk() error {
	percent, err := h.diskUse()
	if err != nil {
		return err
	}
	if percent > maxDiskUse {
		return fmt.Errorf("the disk of %s is %d %% full, and the schools need room to grow: "+
			"free it to %d %%, or use another machine", dataParent, percent, maxDiskUse)
	}
	return nil
}

// lock acquires the lock that lets one command at a time change the schools or their off-site backups. It waits for the
// current holder. The lock is also released when the process ends.
func (h *Host) lock(ctx context.Context) (unlock func(), err error) {
	if err := makeDir(h.path(stateDir), 0o755); err != nil {
		return nil, err
	}
	dir, err := os.Open(h.path(stateDir))
	if err != nil {
		return nil, err
	}
	unlock = func() { dir.Close() } //nolint:errcheck // nothing was written

	for tries := 0; ; tries++ {
		isLocked, err := tryLock(dir)
		if err == nil && isLocked {
			return unlock, nil
		}
		if err == nil && tries == 0 {
			h.note("waiting for another hadir host command, perhaps the hourly copy")
		}
		if err := errors.Join(err, clock.Sleep(ctx, h.Clock, pollEvery, nil)); err != nil {
			unlock()
			return nil, err
		}
	}
}
