// Package datadir defines the layout of a node's data directory. It also checks whether a node may start from a
// directory, and whether the disk has enough free space.
package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

// Files and subdirectories of a data directory. They must be consistent, so never replace one of them on its own.
const (
	Node      = "node.db"   // unreplicated data: the node's identity, its queue of check-ins, and more
	State     = "state.db"  // the replicated state
	Log       = "raft.db"   // Raft's term and vote, and either the log entries or the list of segments
	Segments  = "raft.wal"  // directory of log segments, unless the entries are in raft.db
	Snapshots = "snapshots" // directory of raft's snapshots
)

// DamagedState is the name given to a state.db that is too corrupt to open. The file is kept until the node has rebuilt
// its state.
const DamagedState = "state.db.damaged"

// SnapshotState is the name of the data file in a snapshot's directory.
const SnapshotState = "state.bin"

// Marker files that prevent a node from starting.
const (
	// RetiredMarker records that the server must never rejoin its cluster. Without it, the node would have to learn
	// this from its peers at every start. That is unsafe for an outdated copy of a data directory: peers recognize the
	// newer copy by its generation, a count of its starts, so automatic restarts would soon make the copy appear newer
	// than the original.
	RetiredMarker = "retired.json"
	// RecoveryMarker records that a recovery ("hadir recover", which turns the last surviving node into a new cluster)
	// has prepared new files, but has not finished moving them into place.
	RecoveryMarker = "recover.json"
)

var (
	// ErrRetired means that this server must never rejoin its cluster. Either it was removed, or a peer has seen a
	// newer generation of the same server.
	ErrRetired = errors.New("this node is retired")
	// ErrInterrupted means that a recovery was interrupted before its last step.
	ErrInterrupted = errors.New("a recovery was interrupted")
)

// retirement is the content of RetiredMarker.
type retirement struct {
	At     time.Time `json:"at"`
	Reason string    `json:"reason"`
}

// Check returns ErrInterrupted or ErrRetired, with the reason, when no node may start from
// dir.
func Check(dir string) error {
	if err := CheckRecovery(dir); err != nil {
		return err
	}
	return CheckRetired(dir)
}

// CheckRecovery returns ErrInterrupted if dir contains an unfinished recovery.
func CheckRecovery(dir string) error {
	_, err := os.Stat(filepath.Join(dir, RecoveryMarker))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("%w: finish it with hadir recover %s, then start this node", ErrInterrupted, dir)
}

// CheckRetired returns ErrRetired, with the reason, when the server of dir is retired.
func CheckRetired(dir string) error {
	raw, err := os.ReadFile(filepath.Join(dir, RetiredMarker))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		// Not ErrRetired: one failed read must not keep a good node down.
		return fmt.Errorf("cannot tell whether this node is retired: %w", err)
	}
	var r retirement
	if err := json.Unmarshal(raw, &r); err != nil {
		return fmt.Errorf("%w, and the reason cannot be read: %w", ErrRetired, err)
	}
	return fmt.Errorf("%w since %s: %s", ErrRetired, r.At.Format(time.RFC3339), r.Reason)
}

// Retire makes every later Check of dir fail with ErrRetired and reason.
func Retire(dir string, at time.Time, reason string) error {
	return WriteMarker(dir, RetiredMarker, retirement{at.UTC(), reason})
}

// WriteMarker atomically writes content as JSON to the named file in dir, and syncs it to disk.
func WriteMarker(dir, name string, content any) error {
	raw, err := json.MarshalIndent(content, "", "  ")
	if err != nil {
		return err
	}
	return fsync.WriteFile(filepath.Join(dir, name), append(raw, '\n'))
}
