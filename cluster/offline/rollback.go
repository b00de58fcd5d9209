package offline

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/store"
)

// Formats describes the storage formats that an older binary can read.
type Formats struct {
	Schema uint64 // highest schema version of state.db
	Level  uint32 // highest command level
}

// Errors of CheckRollback.
var (
	// ErrNoRollback means that the older binary cannot read this node's state or log.
	ErrNoRollback = errors.New("this node cannot be rolled back")
	// ErrQueued means that the outbox, the node's durable queue of undecided check-ins, contains check-ins that the
	// older binary cannot read. Drain it, and retry.
	ErrQueued = errors.New("this node cannot be rolled back yet")
)

// CheckRollback returns nil if a binary with the given formats can run on the data directory of a stopped node. It
// changes no file. Its errors include [ErrNoRollback], [ErrQueued], [ErrNotMember] and [store.ErrLocked].
func CheckRollback(ctx context.Context, dir string, to Formats) error {
	in, err := Inspect(dir, 0)
	if err != nil {
		return err
	}
	if err := datadir.Check(dir); err != nil {
		return err
	}
	if !in.Node.Member {
		return fmt.Errorf("nothing to roll back in %s: %w", dir, ErrNotMember)
	}
	if in.Schema > to.Schema {
		return fmt.Errorf("%w: state.db has schema %d, but the older binary supports only %d: %s",
			ErrNoRollback, in.Schema, to.Schema, restoreEarlierBackup)
	}

	level, err := in.neededLevel(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("%w: %w: let its queue drain and give it an empty directory, or %s",
			ErrNoRollback, err, restoreEarlierBackup)
	}
	if level > to.Level {
		return fmt.Errorf("%w: the cluster has begun to use command level %d, "+
			"but the older binary supports only %d: %s", ErrNoRollback, level, to.Level, restoreEarlierBackup)
	}
	return checkOutbox(in.path(datadir.Node), to)
}

const restoreEarlierBackup = "restore a backup from before the upgrade"

func (in *Inspection) path(names ...string) string {
	return filepath.Join(in.Dir, filepath.Join(names...))
}

// neededLevel returns the highest command level in the state, the newest snapshot and the log. Entries that are not
// applied yet count, too, because they may be committed.
func (in *Inspection) neededLevel(ctx context.Context) (level uint32, err error) {
	if slices.Contains(in.Missing, datadir.Log) {
		return 0, fmt.Errorf("%s is missing", datadir.Log)
	}
	if in.Log.Unreadable != "" {
		return 0, fmt.Errorf("cannot read the log: %s", in.Log.Unreadable)
	}

	level, covered := in.State.Level, in.State.Applied
	// A node may stop after it has received a snapshot, and before it has installed it.
	if len(in.Snapshots) > 0 && in.Snapshots[0].Index > covered {
		newest := in.Snapshots[0]
		header, err := readHeader(in.path(datadir.Snapshots, newest.ID, datadir.SnapshotState))
		if err != nil {
			return 0, fmt.Errorf("cannot read snapshot %s: %w", newest.ID, err)
		}
		level, covered = header.Level, newest.Index
	}

	logs, err := raftlog.InspectLogStore(in.path(datadir.Log))
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, logs.Close()) }()
	for index := covered + 1; index <= in.Log.Last && ctx.Err() == nil; index++ {
		needed, err := levelOfEntry(logs, index)
		if err != nil {
			return 0, fmt.Errorf("cannot read entry %d of the log: %w", index, err)
		}
		level = max(level, needed)
	}
	return level, ctx.Err()
}

// readHeader returns the header of the snapshot file at path.
func readHeader(path string) (store.Header, error) {
	f, err := os.Open(path)
	if err != nil {
		return store.Header{}, err
	}
	header, err := store.ReadHeader(f)
	return header, errors.Join(err, f.Close())
}

// levelOfEntry returns the command level that a binary needs to apply an entry and continue. That is the level of the
// entry itself, or the higher level to which the entry raises the cluster.
func levelOfEntry(logs raft.LogStore, index uint64) (uint32, error) {
	var stored raft.Log
	if err := logs.GetLog(index, &stored); err != nil || stored.Type != raft.LogCommand {
		return 0, err
	}
	entry, err := attendance.DecodeEntry(stored.Data)
	if err != nil {
		return 0, err
	}
	level := entry.Level
	for _, c := range entry.Commands {
		if raise, ok := c.Body.(attendance.SetLevel); ok {
			level = max(level, raise.Level)
		}
	}
	return level, nil
}

// checkOutbox returns [ErrQueued] if the older binary cannot read a check-in in the node's outbox. Checking the
// cluster's command level is not enough, because a queued check-in keeps fields that this level does not support.
func checkOutbox(path string, to Formats) error {
	unreadable := 0
	_, err := store.ReadOutbox(path, func(e store.OutboxEntry) error {
		if e.Command.Level() > to.Level {
			unreadable++
		}
		return nil
	})
	if err != nil || unreadable == 0 {
		return err
	}
	return fmt.Errorf("%w: the older binary cannot read %d of its queued check-ins: start it with this binary "+
		"until they are decided, and retry or dismiss the failed ones", ErrQueued, unreadable)
}
