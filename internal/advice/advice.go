// Package advice defines the recovery instructions that several packages append to their errors. Each instruction is
// also valid for a single-server school, because a node with corrupt files cannot determine whether it has peers.
package advice

const (
	// NewNode is for a data directory that cannot be used any more.
	NewNode = "move the data directory away and start this node as a new one; " +
		"the only server of a school must then restore a backup, so keep that directory for its key and its backups"

	// LostLog is for a Raft log that is missing or damaged.
	LostLog = "run hadir recover if this is the only server of a school, or " + NewNode

	// Rebuild is for a damaged state.db.
	Rebuild = "move only this file out of the data directory and start again: the node rebuilds it from its log"
)
