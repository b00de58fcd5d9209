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
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/store"
)

// Formats describes the storage formats that an older binary can read.
type Formats struct {
	Schema   uint64 // highest schema version of state.db and snapshots
	Level    uint32 // highest command level (version of the commands in the Raft log)
	Segments bool   // whether it can read a log in raft.wal
}

// Undone describes what Rollback has changed.
type Undone struct {
	MovedLog     bool // the log was moved from raft.wal to raft.db
	DeletedState bool // state.db was deleted, and the next start rebuilds it
}

// Errors of Rollback.
var (
	// ErrNoWayBack means that a rollback is impossible, because the older binary could not rebuild the state from this
	// node's snapshot and log.
	ErrNoWayBack = errors.New("this node cannot be rolled back")
	// ErrQueued means that the outbox, the node's durable queue of undecided check-ins, contains check-ins that the
	// older binary cannot read. Drain it, and retry.
	ErrQueued = errors.New("this node cannot be rolled back yet")
)

// Rollback prepares the data directory of a stopped node for an older binary. It moves the log to where that binary
// expects it. If state.db has a newer schema, Rollback deletes it, and the older binary rebuilds it from the last
// snapshot and the log. Votes, log entries and node.db are preserved, so to Raft the rollback is an ordinary restart.
// cfg must set DataDir, Clock and Log.
//
// After [ErrNoWayBack], [ErrQueued], [store.ErrLocked], [ErrNotMember] or [datadir.ErrNoSpace], nothing has changed.
// After any other error or an interruption, the current binary can still start, and Rollback can be run again.
func Rollback(ctx context.Context, cfg Config, to Formats) (done Undone, err error) {
	in, err := Inspect(cfg.DataDir, 0)
	if err != nil {
		return done, err
	}
	if err := datadir.Check(in.Dir); err != nil {
		return done, err
	}
	release, err := store.LockNode(in.path(datadir.Node)) // prevents the node from starting during the rollback
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, release()) }()

	if err := in.checkWayBack(ctx, to); err != nil {
		return done, err
	}
	// Move the log first. Until state.db is deleted, its schema keeps the older binary from starting without the log.
	if size, exists := in.Sizes[datadir.Segments]; exists && !to.Segments {
		if err := moveLogToBolt(cfg, uint64(size)); err != nil {
			return done, err
		}
		done.MovedLog = true
	}
	if in.Schema > to.Schema {
		if err := os.Remove(in.path(datadir.State)); err != nil {
			return done, err
		}
		if err := fsync.Dir(in.Dir); err != nil {
			return done, err
		}
		done.DeletedState = true
	}
	return done, nil
}

func (in *Inspection) path(names ...string) string {
	return filepath.Join(in.Dir, filepath.Join(names...))
}

// checkWayBack checks that the older binary can read the outbox, and can rebuild at least the current state.
func (in *Inspection) checkWayBack(ctx context.Context, to Formats) error {
	switch node, err := store.InspectNode(in.path(datadir.Node)); {
	case err != nil:
		return err
	case node.Generation != in.Node.Generation: // Generation counts the node's starts.
		return fmt.Errorf("%w: %s was started meanwhile: stop that node first", store.ErrLocked, in.Dir)
	case !node.Member:
		return fmt.Errorf("nothing to roll back in %s: %w", in.Dir, ErrNotMember)
	case in.State.Level > to.Level:
		return levelError(in.State.Level, to)
	case slices.Contains(in.Missing, datadir.Log):
		return noWayBack("%s is missing", datadir.Log)
	case in.Log.Unreadable != "":
		return noWayBack("cannot read the log: %s", in.Log.Unreadable)
	}

	// The older binary rebuilds the state from the newest snapshot and the entries after it, so it must be able to read
	// both.
	covered := uint64(0)
	if len(in.Snapshots) > 0 {
		covered = in.Snapshots[0].Index
		if err := checkSnapshot(ctx, in.path(datadir.Snapshots, in.Snapshots[0].ID), to); err != nil {
			return err
		}
	}
	if max(covered, in.Log.Last) < in.State.Applied {
		return noWayBack("the log ends at entry %d, before the state at %d", in.Log.Last, in.State.Applied)
	}
	if err := checkEntries(ctx, in.path(datadir.Log), covered+1, in.Log.Last, to); err != nil {
		return err
	}
	return checkOutbox(in.path(datadir.Node), to)
}

// noWayBack returns ErrNoWayBack for a cause that concerns only this node.
func noWayBack(format string, args ...any) error {
	return fmt.Errorf("%w: %s: let its queue drain and give it an empty directory once the others are rolled back, "+
		"or restore a backup from before the upgrade", ErrNoWayBack, fmt.Sprintf(format, args...))
}

func levelError(level uint32, to Formats) error {
	return fmt.Errorf("%w: the cluster has begun to use command level %d, but the older binary supports only %d: "+
		"restore a backup from before the upgrade", ErrNoWayBack, level, to.Level)
}

// checkSnapshot verifies the whole snapshot in dir, and returns an error unless the older binary can read it.
func checkSnapshot(ctx context.Context, dir string, to Formats) error {
	f, err := os.Open(filepath.Join(dir, datadir.SnapshotState))
	if err != nil {
		return err
	}
	header, _, err := store.Verify(ctx, f)
	switch err := errors.Join(err, f.Close()); {
	case errors.Is(err, store.ErrBackup):
		return noWayBack("snapshot %s: %v", filepath.Base(dir), err)
	case err != nil:
		return err
	case header.Level > to.Level:
		return levelError(header.Level, to)
	case header.Schema > to.Schema:
		return noWayBack("its last snapshot has schema %d, but the older binary supports only %d",
			header.Schema, to.Schema)
	}
	return nil
}

// checkEntries returns an error unless the older binary can read the log entries from first to last. Entries that are
// not applied yet count, too, because they may be committed.
func checkEntries(ctx context.Context, path string, first, last uint64, to Formats) (err error) {
	logs, err := raftlog.InspectLogStore(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, logs.Close()) }()

	for index := first; index <= last && ctx.Err() == nil; index++ {
		level, err := levelOfEntry(logs, index)
		if err != nil {
			return noWayBack("cannot read entry %d of the log: %v", index, err)
		}
		if level > to.Level {
			return levelError(level, to)
		}
	}
	return ctx.Err()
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

// moveLogToBolt moves the log entries from raft.wal to raft.db. size is their total size in bytes.
func moveLogToBolt(cfg Config, size uint64) error {
	// Twice the size is needed, because bbolt leaves its pages half empty.
	if err := datadir.Reserve(func() (uint64, error) { return datadir.Free(cfg.DataDir) }, 2*size); err != nil {
		return err
	}
	logs, err := raftlog.OpenLogStore(filepath.Join(cfg.DataDir, datadir.Log), raftlog.LogStoreOptions{
		Clock: cfg.Clock, Log: cfg.Log, Bolt: true,
		Halt: func(error) {}, // each call returns the reason as its error
	})
	if err != nil {
		return err
	}
	return logs.Close()
}
