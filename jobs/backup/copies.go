package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// maxZone is the largest difference between the time in a name and UTC.
const maxZone = 14 * time.Hour

// Current returns a backup of this node that has every event up to the call. It makes one unless the last good one
// has them. The backup continues after the end of ctx.
func (k *Keeper) Current(ctx context.Context) (Found, error) {
	var seq uint64
	_, err := k.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		seq = tx.Meta().Seq
		return nil
	})
	if err != nil {
		return Found{}, err
	}

	last := k.Result()
	if last.Seq == seq && last.History == k.cfg.Cluster.Status().History() {
		if file, err := k.fileAt(ctx, last.Good); err == nil {
			return file, nil
		}
	}

	// A name has whole seconds, and a copy under the same name would pass for the new backup.
	if k.cfg.Clock.Now().Unix() == last.Good.Unix() {
		if err := clock.Sleep(ctx, k.cfg.Clock, time.Second, nil); err != nil {
			return Found{}, err
		}
	}
	select {
	case <-k.want():
	case <-ctx.Done():
		return Found{}, ctx.Err()
	}
	made := k.Result()
	if made.Fault != "" {
		return Found{}, errors.New(made.Detail)
	}
	if made.Seq < seq {
		return Found{}, errors.New("the backup was interrupted")
	}
	return k.fileAt(ctx, made.Good)
}

// fileAt returns the backup that began at a time, or an error if it is gone or damaged.
func (k *Keeper) fileAt(ctx context.Context, at time.Time) (Found, error) {
	f, err := k.folder(ctx)
	if err != nil {
		return Found{}, err
	}
	file, err := f.describe(f.nameAt(at))
	if err != nil {
		return Found{}, err
	}
	if file.Damaged {
		return Found{}, fmt.Errorf("%s: %w", file.Name, store.ErrBackup)
	}
	return Found{File: file, Dir: f.dir}, nil
}

// Named returns the backups of any server among some names, such as those of copies on another machine. The newest
// comes first, and those from the future last. Their times are those in their names, as UTC.
func Named(names []string, now time.Time) (files []File) {
	for _, name := range names {
		if at, ok := (folder{owner: ownerOf(name), zone: time.UTC}).timeOf(name); ok {
			files = append(files, File{Name: name, At: at, Future: at.After(now.Add(maxZone + clockSlack))})
		}
	}
	slices.SortStableFunc(files, byTrust)
	return files
}

// SurplusOf returns the files of Named that need not be kept, by the rule of a node's own folder.
func SurplusOf(named []File, now time.Time) []File {
	return surplus(named, now.Add(maxZone+clockSlack))
}
