package backup

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// BeforeUpgrade backs up the state of a stopped node before a new version of hadir changes it, so that the previous
// version can restore the backup. It does nothing if the version is unchanged, or if the state is not live. It uses
// the folder in the data directory, because another disk may hang, and the node accepts no check-ins until this backup
// is done. It does not need c.Cluster.
func BeforeUpgrade(ctx context.Context, c Config, node string) error {
	r, _ := readRecord(c.DataDir) // New reports a record that cannot be read
	if r.Version == c.Version {
		return nil
	}

	state := filepath.Join(c.DataDir, datadir.State)
	err := store.InspectSnapshot(state, func(tx *store.ReadTx, snapshot *store.Snapshot) error {
		if isLive, err := c.IsLive(tx); err != nil || !isLive {
			return err
		}
		// The stored times are the state's latest time, the last backup, and when nightly backups began.
		now := plausible(c.Clock.Now(), tx.Meta().Clock.Time(), r.Result.Good, r.Result.Since)
		f := folderOf(tx, node, now).besideData(c.DataDir)
		if err := os.MkdirAll(f.dir, 0o700); err != nil {
			return err
		}
		if err := c.write(ctx, f, now, snapshot, func() {}); err != nil {
			return err
		}
		c.Log.Info("backup created before the upgrade", "file", filepath.Join(f.dir, f.nameAt(now)))

		// Record the version at once. Otherwise a node that fails at every start would fill the disk with backups.
		r.Version = c.Version
		return datadir.WriteMarker(c.DataDir, recordName, r)
	})
	// A new node, or one whose state is rebuilt, has no file yet. The start itself reports a wrong path.
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	return err
}

// plausible returns the time for a backup's name at startup, when the machine's clock may be wrong. That is the clock's
// reading, unless it precedes a stored time or is more than siteclock.MaxGap after the last one. In those cases, it is
// one second after the last stored time. Either way, the backup is listed as the newest.
func plausible(reading time.Time, stored ...time.Time) time.Time {
	next := slices.MaxFunc(stored, time.Time.Compare).Add(time.Second)
	if reading.Before(next) || reading.Sub(next) > siteclock.MaxGap.Duration() {
		return next
	}
	return reading
}
