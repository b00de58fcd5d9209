package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file initializes a new cluster with the commands of Config.Genesis, which create its first administrator, for
// example. Here, a cluster counts as founded once they are applied.
//
// These commands may have past times, as the sample data of a demo does. The replicated clock, which is the newest time
// in the log, does not go back, so the leader proposes nothing with the current time until the cluster is founded.

// Dated is a command with an explicit time of receipt. [Config.Genesis] uses it to create past data. An empty Node
// stands for the leader.
type Dated struct {
	At attendance.Millis // 0 means the current time
	attendance.Command
}

const (
	// beforeGenesis is the timestamp of entries that raise the command level before the cluster is founded. It is
	// earlier than any command of Config.Genesis.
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

// found proposes the commands of Config.Genesis, unless they are already applied. After a temporary failure, the next
// round of the leader loop tries again, possibly on another leader.
func (l *leaderLoop) found() {
	// The commit of check-ins may be deferred, and the state must show all that an earlier round has proposed. If Sync
	// fails, the machine has halted or suspended itself.
	if l.isFounded() || l.machine.Sync() != nil {
		return
	}
	before, err := l.meta() // read first, so that a restore after the check cannot supply the epoch
	if err != nil || l.isFounded() {
		return
	}
	if l.genesis == nil {
		if l.genesis, err = l.cfg.Genesis(); err != nil {
			l.cfg.Halt(fmt.Errorf("set up the new cluster: %w", err))
			return
		}
	}
	// Commands dated before the replicated clock are already applied, and their idempotency keys may have expired. The
	// remaining commands are safe to repeat, because their keys are still stored.
	l.genesis = slices.DeleteFunc(l.genesis, func(c Dated) bool { return c.At != 0 && c.At < before.Clock })
	err = l.proposeInOrder(before.Epoch, l.genesis...)
	if errors.Is(err, ErrInvalid) {
		l.cfg.Halt(fmt.Errorf("set up the new cluster: %w", err)) // Every leader would fail in the same way.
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
