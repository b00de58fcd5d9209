package backup

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// BeforeUpgrade backs up the state of a stopped node before a new version of hadir changes it, so that the previous
// version can restore the backup. It does nothing if nightly backups are off or the version is unchanged. It uses the
// default folder, because a chosen disk may hang, and the node accepts no check-ins until this backup is done. It needs
// neither c.Cluster nor c.Nightly.
func BeforeUpgrade(ctx context.Context, c Config, node string) error {
	r, _ := readRecord(c.DataDir) // New reports a record that cannot be read
	// Since is zero while nightly backups are off.
	if r.Version == c.Version || r.Result.Since.IsZero() {
		return nil
	}
	dir, err := place{}.find(c.DataDir)
	if err != nil {
		return err
	}

	state := filepath.Join(c.DataDir, datadir.State)
	err = store.InspectSnapshot(state, func(tx *store.ReadTx, snapshot *store.Snapshot) error {
		// The stored times are the state's latest time, the last backup, and when nightly backups were switched on.
		now := plausible(c.Clock.Now(), tx.Meta().Clock.Time(), r.Result.Good, r.Result.Since)
		f := folderOf(tx, node, now)
		f.dir = dir
		if err := c.write(ctx, f, now, snapshot, func() {}); err != nil {
			return err
		}
		c.Log.Info("backup created before the upgrade", "file", filepath.Join(dir, f.nameAt(now)))
		return nil
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // a state that is rebuilt has no file yet
		return err
	}

	// Record the version at once. Otherwise a node that fails at every start would fill the disk with backups.
	r.Version = c.Version
	return datadir.WriteMarker(c.DataDir, recordName, r)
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
