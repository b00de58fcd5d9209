// Package advice has the remedies that end the errors of several packages. Each is right for the only server of a
// school, too: a node with damaged files cannot know whether it has peers.
package advice

const (
	// NewNode is for a data directory that cannot be used any more.
	NewNode = "move the data directory away and start this node as a new one; " +
		"the only server of a school must then restore a backup, so keep that directory for its key and its backups"

	// Rebuild is for a damaged state.db.
	Rebuild = "move only this file out of the data directory and start again: the node rebuilds it from its log"
)
