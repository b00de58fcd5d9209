package cluster

import (
	"errors"
	"os"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/store"
)

// A migration of state.db locks older programs out. But the state follows from the last snapshot and the log after
// it, and an older program can read both while the command level stays. So a node keeps the way back by postponing
// its next snapshot, which would have the new schema and would compact the log. offline.Rollback then only deletes
// state.db. Nothing is copied: no stale vote can return, and a purge needs to know no further place.

// noteMigration records that state.db is about to be migrated. It implements store.Options.Migrating.
func (n *Node) noteMigration(schema uint64, level uint32) {
	n.log.Info("migrating state.db: hadir rollback can undo this until the command level rises",
		"from_schema", schema, "to_schema", store.Schema, "level", level)
	migration := datadir.Migration{Schema: schema, Level: level}
	if err := datadir.WriteMarker(n.cfg.DataDir, datadir.MigrationMarker, migration); err != nil {
		n.log.Warn("cannot keep the files for a rollback: a downgrade will need a backup", "error", err)
	}
}

// loadMigration reads whether this node keeps a way back. The node can run without one.
func (n *Node) loadMigration() {
	var err error
	if n.migration, err = datadir.ReadMigration(n.cfg.DataDir); err != nil {
		n.log.Warn("cannot keep the files for a rollback: a downgrade will need a backup", "error", err)
	}
}

// snapshotDue reports whether the policy wants a snapshot after the log has grown by so many bytes, and no way back
// postpones it. Only takeSnapshots calls it.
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
	n.migration = nil
	if err := os.Remove(n.path(datadir.MigrationMarker)); err != nil && !errors.Is(err, os.ErrNotExist) {
		n.log.Warn("cannot delete a file", "error", err) // the next start tries again
	}
	return due
}

// hasRoomToPostpone reports whether the postponed snapshot would still leave more than the minimum of free space.
func (n *Node) hasRoomToPostpone() bool {
	return n.disk.free.Load() > n.cfg.MinFree+n.cfg.MinFree/recoveryShare+uint64(n.stateSize())
}

// newestSnapshotSchema returns the schema of the newest snapshot; 0 if there is none or it cannot be read.
// mendSnapshot reports and replaces a damaged one.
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
