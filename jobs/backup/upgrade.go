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

// BeforeUpgrade backs up the state of a stopped node as the previous binary left it, so that the previous binary can
// restore it. It does so only if nightly backups are on and that binary had another version. It uses the default
// folder, because a chosen folder may hang, and check-ins wait for this backup. It needs neither c.Cluster nor
// c.Nightly.
func BeforeUpgrade(ctx context.Context, c Config, node string) error {
	r, _ := readRecord(c.DataDir) // New reports a record that cannot be read
	if r.Version == c.Version || r.Result.Since.IsZero() {
		return nil
	}
	dir, err := place{}.find(c.DataDir)
	if err != nil {
		return err
	}

	state := filepath.Join(c.DataDir, datadir.State)
	err = store.InspectSnapshot(state, func(tx *store.ReadTx, snapshot *store.Snapshot) error {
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

	// A start that fails again and again must not fill the disk.
	r.Version = c.Version
	return datadir.WriteMarker(c.DataDir, recordName, r)
}

// plausible returns the reading of a machine's clock if it can follow the stored times, and else the second after the
// last of them. Either way a backup of that time is listed as the newest, and has all data up to it.
func plausible(reading time.Time, stored ...time.Time) time.Time {
	next := slices.MaxFunc(stored, time.Time.Compare).Add(time.Second)
	if reading.Before(next) || reading.Sub(next) > siteclock.MaxGap.Duration() {
		return next
	}
	return reading
}
