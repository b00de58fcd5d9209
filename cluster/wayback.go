package cluster

import (
	"errors"
	"os"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

// This file lets an operator undo an upgrade with "hadir rollback". Older binaries cannot open a migrated state.db.
// However, the state can be rebuilt from the last snapshot and the log after it, and an older binary can read both
// until the cluster raises its command level, the version of the commands in the log. A node therefore keeps a rollback
// possible by postponing its next snapshot, which would use the new schema and compact the log. offline.Rollback then
// only deletes state.db. No files are copied, so a stale vote cannot return, and a purge (the erasure of deleted data
// from the disk) has no extra copies to erase.

// noteMigration records that state.db is about to be migrated. It implements store.Options.Migrating.
func (n *Node) noteMigration(schema uint64, level uint32) {
	n.log.Info("migrating state.db: hadir rollback can undo this until the command level rises",
		"from_schema", schema, "to_schema", store.Schema, "level", level)
	migration := datadir.Migration{Schema: schema, Level: level}
	if err := datadir.WriteMarker(n.cfg.DataDir, datadir.MigrationMarker, migration); err != nil {
		n.log.Warn("cannot keep the files for a rollback: a downgrade will need a backup", "error", err)
	}
}

// loadMigration reads whether this node is keeping its files for a rollback. The node can run if that read fails.
func (n *Node) loadMigration() {
	var err error
	if n.migration, err = datadir.ReadMigration(n.cfg.DataDir); err != nil {
		n.log.Warn("cannot keep the files for a rollback: a downgrade will need a backup", "error", err)
	}
}

// snapshotDue reports whether a snapshot is due after the log has grown by the given number of bytes, and is not
// postponed to allow a rollback. Only takeSnapshots calls it.
func (n *Node) snapshotDue(grown int64) bool {
	due := n.cfg.Snapshots.due(grown, n.stateSize())
	if n.migration == nil {
		return due
	}

	switch {
	case n.level() > n.migration.Level:
		n.log.Info("stopped keeping the files for a rollback", "reason", "the command level has risen")
	case n.newestSnapshotSchema() > n.migration.Schema: // from a purge, a repair, a restore or the leader
		n.log.Info("stopped keeping the files for a rollback", "reason", "a snapshot has the new schema")
	case due && !n.hasRoomToPostpone():
		n.log.Warn("stopped keeping the files for a rollback", "reason", "too little disk space for the log")
	default:
		return false
	}

	// A rollback is no longer possible, so snapshots resume.
	n.migration = nil
	if err := os.Remove(n.path(datadir.MigrationMarker)); err != nil && !errors.Is(err, os.ErrNotExist) {
		n.log.Warn("cannot delete a file", "error", err) // the next start tries again
	}
	return due
}

// hasRoomToPostpone reports whether the postponed snapshot would still leave more than the minimum of free space, plus
// the margin (an eighth) at which a low disk counts as recovered.
func (n *Node) hasRoomToPostpone() bool {
	return n.disk.free.Load() > n.cfg.MinFree+n.cfg.MinFree/recoveryShare+uint64(n.stateSize())
}

// newestSnapshotSchema returns the schema of the newest snapshot; 0 if there is none or it cannot be read.
// replaceDamagedSnapshot reports and replaces a damaged one.
func (n *Node) newestSnapshotSchema() uint64 {
	newest, err := n.snapshots.newest()
	if err != nil {
		return 0
	}
	header, err := n.snapshots.header(newest)
	if err != nil {
		return 0
	}
	return header.Schema
}
