package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// checkLevels returns ErrIncomplete if a member's binary is too old for a backup. Otherwise it returns a reader for the
// whole backup. Such a member could not read the state, or would delete old data that ChoiceLevel protects.
func (n *Node) checkLevels(backup io.Reader) (io.Reader, error) {
	var start bytes.Buffer
	h, err := store.ReadHeader(io.TeeReader(backup, &start))
	whole := io.MultiReader(&start, backup)
	if errors.Is(err, store.ErrBackup) {
		return whole, nil // the leader reports the damage after its other checks, whichever node was asked
	}
	if err != nil {
		return nil, err
	}
	needed := min(h.Level, attendance.Level) // the leader refuses a higher one
	if needed < attendance.RetentionLevel {
		needed = attendance.ChoiceLevel
	}

	now := n.clock.Now()
	for _, s := range n.servers() {
		if p := n.peers.get(s.target.ID); !s.self && p.reachable(now) && p.level < needed {
			return nil, fmt.Errorf("%w at command level %d, which this backup needs: upgrade %s first",
				ErrIncomplete, needed, s.name())
		}
	}
	return whole, nil
}
