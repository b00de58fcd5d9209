package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
)

// The retry table decides what is retried, and when.
//
//	failure                                decided?  retried
//	no leader, not leader, transfer        no        yes, at the next change or after 20 ms
//	queue full                             no        no: a retry would add to the load
//	leader cannot be reached               no        yes, after 20 ms
//	leadership lost, timeout, broken reply unknown   yes, if the command has a key, which returns
//	                                                 the decision if there was one;
//	                                                 else ErrUnknown
//	command malformed                      no        no, unless an earlier attempt is unknown
//	disk of this node nearly full          no        no, unless an earlier attempt is unknown;
//	                                                 on the leader it counts as no leader;
//	                                                 a queued check-in is forwarded all the same
//	node not in a cluster                  no        yes, at the next change or after 20 ms
//	command level not in use yet           no        yes, after 20 ms: this node may be behind
//	node shutting down                     no        no
//
// The caller's context ends the retries. If it ends before the command was sent, nothing was
// decided; after that the outcome is unknown.

const retryPause = 20 * time.Millisecond

// Propose submits a command to the leader and waits for the decision or the end of ctx. It may
// be called on any node, concurrently.
//
// ErrUnknown means that the command may have been decided, or may be decided later. After all
// other errors it was not and will not be.
func (n *Node) Propose(ctx context.Context, req Request) (Result, error) {
	if _, err := req.Command.Size(); err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	unknown := false
	for {
		changed := n.leaders.changed()
		result, err := n.attempt(ctx, req)
		switch {
		case err == nil:
			n.acknowledged.raise(result.Index)
			return result, nil
		case !unknown && isFinal(err):
			return Result{}, err
		case errors.Is(err, ErrUnknown):
			unknown = true
			if req.Command.Key == "" {
				return Result{}, err
			}
		}
		if n.pause(ctx, retryPause, changed) != nil {
			if unknown {
				return Result{}, fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
			}
			return Result{}, err
		}
	}
}

// isFinal reports whether err is final: nothing was decided and an immediate retry cannot help.
func isFinal(err error) bool {
	return errors.Is(err, ErrInvalid) || errors.Is(err, ErrClosing) || errors.Is(err, ErrOverloaded) || errors.Is(err, ErrDiskLow)
}

// attempt submits the command once: to the log, or to the leader over the node RPC.
func (n *Node) attempt(ctx context.Context, req Request) (Result, error) {
	p, err := newPending(req.Command, req.ReceivedAt)
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	checkIn, _ := req.Command.Body.(attendance.CheckIn) // one that was recorded leaves the outbox
	switch {
	case n.life.Err() != nil:
		return Result{}, ErrClosing
	case !n.member():
		return Result{}, fmt.Errorf("%w: %w", ErrNoLeader, ErrNotMember) // the batchers do not run yet
	case n.checkDisk() != nil && !checkIn.Recorded && n.successor.Load() == nil: // a removed server forwards all
		return Result{}, n.checkDisk()
	case !n.supports(req.Command):
		return Result{}, ErrUpgrading
	case n.isLeader():
		return n.entries.decide(ctx, p)
	}
	return n.forward(ctx, p)
}

// propose stamps a batch, appends it to the log as one entry and returns the decision of each
// command to its caller.
func (l *leaderLoop) propose(batch []*pending) {
	if !l.isFounded() {
		failAll(batch, errNotFounded)
		return
	}
	l.proposeIn(0, batch)
}

// proposeIn appends a batch whose commands depend on the state of an epoch: none is decided after a restore has
// replaced that state. Epoch 0 is any.
func (l *leaderLoop) proposeIn(epoch uint64, batch []*pending) {
	batch, start, future, err := l.appendEntry(epoch, batch)
	if err != nil {
		l.log.Error("cannot encode a batch", "commands", len(batch), "error", err)
		splitBatch(batch, err, func(half []*pending) { l.proposeIn(epoch, half) })
		return
	}
	if future == nil {
		return
	}
	err = l.wait(future)
	l.noteApply(err)
	if err != nil {
		failAll(batch, applyError(err))
		return
	}
	l.cfg.Observe.Committed(len(batch), l.clock.Now().Sub(start))
	outcomes, ok := future.Response().([]attendance.Outcome)
	if !ok || len(outcomes) != len(batch) {
		failAll(batch, ErrUnknown) // the state machine is suspended, or has stopped the process
		return
	}
	term, now := l.raft.CurrentTerm(), l.clock.Now()
	for i, p := range batch {
		p.done <- decision{result: Result{
			Outcome: outcomes[i], Leader: l.cfg.Name, Term: term, Index: future.Index(), Commit: now.Sub(p.received),
		}}
	}
}

// appendEntry passes a batch to raft. Without a future it has rejected all of them. The error is
// that of the encoding. A restore begins only between two calls.
func (l *leaderLoop) appendEntry(epoch uint64, batch []*pending) (taken []*pending, start time.Time, future raft.ApplyFuture, err error) {
	l.restores.gate.RLock()
	defer l.restores.gate.RUnlock()
	err = l.checkPropose(epoch)
	if errors.Is(err, errCorrecting) {
		var others []*pending
		batch, others = repairs(batch)
		failAll(others, err)
		err = nil
	}
	if err != nil {
		failAll(batch, err)
		return nil, start, nil, nil
	}
	if len(batch) == 0 {
		return nil, start, nil, nil
	}
	start = l.clock.Now()
	entry, err := l.stamp(batch, start)
	if err != nil {
		return batch, start, nil, err
	}
	data, err := attendance.EncodeEntry(entry)
	if err != nil {
		return batch, start, nil, err
	}
	return batch, start, l.raft.Apply(data, enqueueTimeout), nil
}

// enqueueTimeout bounds how long raft may take to accept an entry.
const enqueueTimeout = time.Second

// stamp makes the entry, with one proposal time, a salt and the age of each check-in.
func (l *leaderLoop) stamp(batch []*pending, now time.Time) (attendance.Entry, error) {
	if last := batch[len(batch)-1]; last.dated {
		now = last.received
	}
	e, err := attendance.NewEntry(l.level(), l.clusterID(), attendance.MillisOf(now), l.cfg.Rand)
	if err != nil {
		return attendance.Entry{}, err
	}
	e.Commands = make([]attendance.Command, len(batch))
	for i, p := range batch {
		e.Commands[i] = p.aged(now).AtLevel(e.Level)
	}
	return e, nil
}

// checkPropose returns nil if this node may propose now, and else the reason. With an epoch
// other than 0, the state must still be that of the epoch.
func (l *leaderLoop) checkPropose(epoch uint64) error {
	switch {
	case l.disk.low.Load():
		return l.checkDisk()
	case l.machine.Suspended():
		return fmt.Errorf("%w: the leader's state.db is damaged", ErrNoLeader)
	case l.restores.running:
		return fmt.Errorf("%w: a backup is being restored", ErrNoLeader)
	case epoch != 0 && epoch != l.historyEpoch.Load():
		return fmt.Errorf("%w: a backup was restored meanwhile", ErrNoLeader)
	case l.clockTerm.Load() != l.raft.CurrentTerm():
		return fmt.Errorf("%w: the new leader has not compared its clock yet", ErrNoLeader)
	}
	switch site := l.site.Status(); {
	case site.Doubt != "":
		return fmt.Errorf("%w: %w", ErrNoLeader, ErrTimeUnknown)
	case site.Paused:
		return errCorrecting
	}
	return nil
}

// errCorrecting means that the time has started or jumped, and the leader has yet to store that. Only repairs may be
// proposed.
var errCorrecting = fmt.Errorf("%w: the leader is correcting the replicated clock", ErrNoLeader)

// repairs picks the commands that correct the replicated clock, and the one that a correction may need first.
func repairs(batch []*pending) (repairs, others []*pending) {
	for _, p := range batch {
		switch p.command.Body.(type) {
		case attendance.SetClock, attendance.PutClockRun, attendance.PutShift, attendance.SetLevel:
			repairs = append(repairs, p)
		default:
			others = append(others, p)
		}
	}
	return repairs, others
}
