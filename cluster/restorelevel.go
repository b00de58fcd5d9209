package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// checkLevels returns ErrIncomplete if a reachable member's binary is too old for a backup. It reads the backup's
// header, and returns a reader that yields the whole backup again.
//
// A command level is a version of the command format, and each member must support the backup's level. A backup from
// before automatic deletion existed (RetentionLevel) needs the higher ChoiceLevel. Binaries in between would delete its
// old data without waiting for an administrator's consent.
func (n *Node) checkLevels(backup io.Reader) (io.Reader, error) {
	var start bytes.Buffer
	h, err := store.ReadHeader(io.TeeReader(backup, &start))
	whole := io.MultiReader(&start, backup)
	if errors.Is(err, store.ErrBackup) {
		return whole, nil // The leader reports the damaged backup later, after its other checks.
	}
	if err != nil {
		return nil, err
	}
	needed := min(h.Level, attendance.Level) // The leader refuses a backup above its own level.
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
