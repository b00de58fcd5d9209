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

// This file serves callers that copy backups to another machine. Current provides a file to copy, and Named and
// SurplusOf select the old copies to delete there.

// maxZone is the largest offset of a time zone. A file name contains the school's local time without its zone, so
// reading it as UTC may be wrong by that much.
const maxZone = 14 * time.Hour

// Current returns a backup of this node that contains every event that the node had applied at the call. It reuses the
// last good backup if there were no events since, and otherwise makes a new one. If ctx ends, Current returns, but the
// backup continues.
func (k *Keeper) Current(ctx context.Context) (Found, error) {
	var seq uint64
	_, err := k.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		seq = tx.Meta().Seq
		return nil
	})
	if err != nil {
		return Found{}, err
	}

	// last.Good is the time of the last good backup. Equal event numbers mean equal states only in the same history,
	// because a restore begins a new history.
	last := k.Result()
	if last.Seq == seq && last.History == k.cfg.Cluster.Status().History() {
		if file, err := k.fileAt(ctx, last.Good); err == nil {
			return file, nil
		}
	}

	// File names have a resolution of one second. If the new backup had the name of the last one, a copy of the last
	// one would be mistaken for it.
	if k.cfg.Clock.Now().Unix() == last.Good.Unix() {
		if err := clock.Sleep(ctx, k.cfg.Clock, time.Second, nil); err != nil {
			return Found{}, err
		}
	}

	// Request a new backup, and wait until it has ended.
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

// Named returns a File for each name that is the name of a backup, from any node. It reads no files, and interprets the
// time in each name as UTC. The newest backup comes first, and backups dated in the future come last.
func Named(names []string, now time.Time) (files []File) {
	for _, name := range names {
		if at, ok := (folder{owner: ownerOf(name), zone: time.UTC}).timeOf(name); ok {
			files = append(files, File{Name: name, At: at, Future: at.After(now.Add(maxZone + clockSlack))})
		}
	}
	slices.SortStableFunc(files, byTrust)
	return files
}

// SurplusOf returns the files from [Named] that may be deleted. It applies the same rule as a node's own folder.
func SurplusOf(named []File, now time.Time) []File {
	return surplus(named, now.Add(maxZone+clockSlack))
}
