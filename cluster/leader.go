package cluster

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	autopilot "github.com/hashicorp/raft-autopilot"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// leaderLoop runs the leader's background work. It runs in one goroutine, and one term's loop ends before the next
// term's loop begins.
//
// The loop keeps the cluster's time, gives up leadership if this node's disk is unfit, sets up a new cluster, and
// verifies the replicas. It also raises the command level (level.go). The replicated clock is the newest time in the
// log.
type leaderLoop struct {
	*Node
	pilot atomic.Pointer[autopilot.Autopilot] // nil unless this node leads

	clockTerm atomic.Uint64 // last term in which this leader compared the voters' clocks; see checkPropose
	genesis   []Dated       // setup commands of a new cluster that are not applied yet
	founded   atomic.Bool   // see isFounded

	slowRounds    int       // consecutive rounds in which a voter was much faster
	slowDiskRetry time.Time // earliest time at which leaveSlowDisk may transfer leadership again
}

const (
	leaderEvery = time.Second
	// The replicas are verified after verifyEvents new events, or after verifyEvery if there is any new event.
	verifyEvery    = time.Minute
	verifyEvents   = 1_000
	barrierTimeout = 10 * time.Second
	proposeTimeout = 2 * time.Second
	pollEvery      = 100 * time.Millisecond
)

// run starts and stops the loop as leadership comes and goes. It uses raft's NotifyCh, which
// delivers every change.
func (l *leaderLoop) run(ctx context.Context, notify <-chan bool) {
	stop := func() {}
	defer func() { stop() }()
	for {
		select {
		case leads := <-notify:
			stop()
			stop = func() {}
			if leads {
				term, cancel := context.WithCancel(ctx)
				done := make(chan struct{})
				l.wg.Go(func() {
					defer close(done)
					l.lead(term)
				})
				stop = func() {
					cancel()
					<-done
				}
			}
		case <-ctx.Done():
			return
		}
	}
}

// lead does the leader's periodic work for one term, in rounds that are leaderEvery apart. It returns when ctx ends.
func (l *leaderLoop) lead(ctx context.Context) {
	term := l.raft.CurrentTerm()
	l.refusedSince.Store(0) // Forget the refusals of an earlier term.
	l.genesis = nil
	l.slowRounds = 0
	l.founded.Store(false)
	// Compare the clocks first, because every entry advances the replicated clock.
	if !l.askClocks(ctx) {
		return
	}
	l.keepTime()
	l.clockTerm.Store(term)
	if !l.applyEarlierTerms(ctx, term) {
		return
	}
	// Start autopilot, which promotes non-voters, and the deletion of expired data.
	defer l.runAutopilot(ctx)()
	l.wg.Go(func() { l.prune(ctx) })
	verified, at := l.seq.Load(), l.clock.Now()
	for ctx.Err() == nil {
		if !l.isFounded() {
			l.probeAll(ctx) // A new cluster is set up at the newest command level if all its members respond.
		}
		l.raiseLevel(ctx)
		l.keepTime()
		l.checkTransfer()
		l.leaveFullDisk(ctx)
		l.leaveDamage(ctx)
		l.leaveSlowDisk(ctx)
		l.correctClock(ctx)
		l.found()
		if l.isFounded() { // These commands would advance the replicated clock; see genesis.go.
			l.beginDay(ctx)
			// verified and at are the newest event and the time of the last verification.
			if seq, now := l.seq.Load(), l.clock.Now(); seq > verified && (seq >= verified+verifyEvents || now.Sub(at) >= verifyEvery) {
				l.proposeVerify(ctx)
				verified, at = seq, now
			}
		}
		if l.awaitTick(ctx, leaderEvery, nil) != nil {
			return
		}
	}
}

// applyEarlierTerms waits until everything of earlier terms is applied: before that, a strong
// read could miss what an earlier leader acknowledged.
func (l *leaderLoop) applyEarlierTerms(ctx context.Context, term uint64) bool {
	for ctx.Err() == nil {
		err := l.wait(l.raft.Barrier(barrierTimeout))
		l.noteApply(err)
		l.checkTransfer()
		if err == nil && l.raft.CurrentTerm() == term {
			// As a follower, this node may have deferred a commit. On failure, the machine halts or suspends itself.
			_ = l.machine.Sync()
			l.readyTerm.Store(term)
			return true
		}
		l.log.Debug("barrier of this term is not applied yet", "term", term, "error", err)
		if l.pause(ctx, retryPause, nil) != nil {
			return false
		}
	}
	return false
}

// checkTransfer halts the process if it is affected by hashicorp/raft#696: an interrupted leadership transfer leaves a
// flag set, and the node refuses every entry when it next becomes the leader. Only a restart clears the flag.
func (l *leaderLoop) checkTransfer() {
	if l.refusedSince.Load() == 0 {
		return
	}
	// Test with a barrier whether Raft still refuses entries, because the last refusal may be old.
	l.noteApply(l.wait(l.raft.Barrier(barrierTimeout)))
	since := l.refusedSince.Load()
	limit := 2 * l.cfg.baseTimeout()
	if since != 0 && l.isLeader() && l.clock.Now().Sub(time.Unix(0, since)) > limit {
		l.cfg.Halt(errors.New("raft refuses every entry after an interrupted leadership transfer (hashicorp/raft#696): restart this node"))
	}
}

// system returns a command whose author is the cluster itself, not a user.
func (n *Node) system(body attendance.Body) attendance.Command {
	return attendance.SystemCommand(n.cfg.Name, "", body)
}

// proposeInOrder proposes commands that depend on each other, and returns the first error. It packs as many commands
// into an entry as fit, and waits for their decisions before it proposes the next entry. It fails if the history epoch
// differs from epoch, unless epoch is anyEpoch.
func (l *leaderLoop) proposeInOrder(epoch uint64, commands ...Dated) error {
	var batch []*pending
	size := entryOverhead
	send := func() error {
		l.proposeIn(epoch, batch)
		for _, p := range batch {
			if r := <-p.done; r.err != nil {
				return r.err
			}
		}
		batch, size = nil, entryOverhead
		return nil
	}
	for _, c := range commands {
		c.Node = cmp.Or(c.Node, l.cfg.Name)
		p, err := l.pendingOf(Request{Command: c.Command, ReceivedAt: l.clock.Now()})
		if err != nil {
			return err
		}
		if c.At != 0 {
			p.received, p.dated = c.At.Time(), true
		}
		// Begin a new entry if this entry is full, or if its commands would span too much time.
		full := size+p.size > attendance.MaxEntryBytes || len(batch) == attendance.MaxCommands
		if full || (len(batch) > 0 && p.received.Sub(batch[0].received) > maxEntrySpan) {
			if err := send(); err != nil {
				return err
			}
		}
		batch = append(batch, p)
		size += p.size
	}
	return send()
}

// proposeSystem proposes a command of the cluster itself.
func (l *leaderLoop) proposeSystem(ctx context.Context, body attendance.Body) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := l.Propose(ctx, Request{Command: l.system(body), ReceivedAt: l.clock.Now()})
	return err
}

// beginDay proposes BeginDay if the state's lists of who belongs to which class or group were computed for another day
// than today. That happens after midnight, and after a period without a leader.
func (l *leaderLoop) beginDay(ctx context.Context) {
	due := false
	err := l.state.View(func(tx *store.ReadTx) error {
		day, dated := tx.Day()
		due = dated && day != tx.DayAt(attendance.MillisOf(l.clock.Now()))
		return nil
	})
	if due {
		err = l.proposeSystem(ctx, attendance.BeginDay{})
	}
	if err != nil {
		l.log.Debug("cannot begin the day yet", "error", err)
	}
}

// leaveFullDisk transfers leadership if this node's disk is nearly full and another voter has free space. Without such
// a voter, this node stays the leader and refuses commands.
func (l *leaderLoop) leaveFullDisk(ctx context.Context) {
	if !l.disk.low.Load() {
		return
	}
	// Choose the target here. Raft would choose by the log alone, so two nodes with full disks could pass leadership
	// back and forth.
	if s, ok := l.transferTarget(func(p peerProbe) bool { return !p.diskLow && p.stall == "" }); ok {
		if err := l.transferTo(ctx, s.target); err != nil {
			l.log.Warn("cannot transfer leadership", "to", s.name(), "error", err)
		}
	}
}
