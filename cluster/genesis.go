package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The commands of Config.Genesis may have past times. The replicated clock never goes back, so the leader proposes
// nothing else with the present time until they are applied.

// Dated is a command with an explicit time of receipt. [Config.Genesis] uses it to create past data. An empty Node
// stands for the leader.
type Dated struct {
	At attendance.Millis // 0 means the current time
	attendance.Command
}

const (
	// beforeGenesis is the time of the entries that raise the command level of a new cluster.
	beforeGenesis attendance.Millis = 1
	// maxEntrySpan limits the time span of an entry, because all its commands are decided at the last command's time.
	maxEntrySpan = time.Hour
)

var errNotFounded = fmt.Errorf("%w: the new cluster is not set up yet", ErrNoLeader)

// isFounded reports whether the commands of Config.Genesis are applied.
func (l *leaderLoop) isFounded() bool {
	if l.cfg.Genesis == nil || l.founded.Load() {
		return true
	}
	err := l.state.View(func(tx *store.ReadTx) error {
		l.founded.CompareAndSwap(false, l.cfg.Founded(tx))
		return nil
	})
	return err == nil && l.founded.Load()
}

// found applies the commands that make a new cluster usable. What cannot be decided now is
// tried again in the next round, maybe by another leader.
func (l *leaderLoop) found() {
	before, err := l.meta() // read first, so that a restore after the check cannot supply the epoch
	if err != nil || l.isFounded() {
		return
	}
	if l.genesis == nil {
		if l.genesis, err = l.cfg.Genesis(l.level()); err != nil {
			l.cfg.Halt(fmt.Errorf("set up the new cluster: %w", err))
			return
		}
		l.genesis = markFounding(l.genesis, before.Level)
	}
	// Those before the replicated clock are applied, and their keys may have expired. Keys protect the others.
	l.genesis = slices.DeleteFunc(l.genesis, func(c Dated) bool { return c.At != 0 && c.At < before.Clock })
	err = l.proposeInOrder(before.Epoch, l.genesis...)
	if errors.Is(err, ErrInvalid) {
		l.cfg.Halt(fmt.Errorf("set up the new cluster: %w", err)) // no other leader can do better
		return
	}
	if err != nil {
		l.log.Warn("cannot set up the new cluster yet", "error", err)
		return
	}
	if l.isFounded() {
		l.log.Info("new cluster is set up", "commands", len(l.genesis))
		l.genesis = nil
	}
}

// markFounding returns a new cluster's commands for a level. Below RetentionLevel, it prepends an event that marks the
// cluster as new, so that retention is not suspended as it is for data from an older version.
func markFounding(commands []Dated, level uint32) []Dated {
	if level >= attendance.RetentionLevel || len(commands) == 0 {
		return commands
	}
	founded := attendance.Audit{Action: attendance.FoundedAction}
	mark := Dated{At: commands[0].At, Command: attendance.SystemCommand("", "genesis-founded", founded)}
	return append([]Dated{mark}, commands...)
}
