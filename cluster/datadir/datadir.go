// Package datadir knows the data directory of a node: which files belong together, whether a
// node may start from them, and whether there is room for more.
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

// Files that belong together: none of them may be replaced alone.
const (
	Node      = "node.db"   // what only this node has: its identity, its outbox
	State     = "state.db"  // the replicated state
	Log       = "raft.db"   // raft's term and vote, and its log or the list of segments
	Segments  = "raft.wal"  // directory of the log's segments, if raft.db does not have the entries
	Snapshots = "snapshots" // directory of raft's snapshots
)

// DamagedState is a state.db that could not be opened. It is kept until the node has rebuilt its state.
const DamagedState = "state.db.damaged"

// SnapshotState is the file with the state in the directory of a snapshot.
const SnapshotState = "state.bin"

// Markers of a data directory that a node must not start from.
const (
	// RetiredMarker: the server may never take part again. Without the marker, the next start
	// would have to learn it again. For an old copy that would be unsafe: each start raises
	// the generation, and a supervisor would soon have raised it above that of the newer copy.
	RetiredMarker = "retired.json"
	// RecoveryMarker: a recovery has prepared new files and not yet put them in place.
	RecoveryMarker = "recover.json"
)

var (
	// ErrRetired means that this server may never take part again: it was removed, or another
	// node has seen a newer start of it.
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

// CheckRecovery returns ErrInterrupted when a recovery of dir must be finished.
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

// WriteMarker writes content as JSON to a small file in dir, synced, and completely or not
// at all.
func WriteMarker(dir, name string, content any) error {
	raw, err := json.MarshalIndent(content, "", "  ")
	if err != nil {
		return err
	}
	return fsync.WriteFile(filepath.Join(dir, name), append(raw, '\n'))
}
