package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
)

// This file submits commands, such as check-ins, to the Raft log. A command is decided when its entry is committed and
// the state machine has computed its outcome. The cluster time is the time that all nodes agree on, and the replicated
// clock is the newest time in the log.

// retryPause is the longest wait between two attempts.
const retryPause = 20 * time.Millisecond

// Propose submits a command to the leader, and waits for the decision. It may be called concurrently, on any node.
//
// ErrUnknown means that the command may have been decided, or may be decided later. After any other error, the command
// has had no effect and never will.
//
// Propose retries until ctx ends, each time after retryPause or as soon as the leader changes:
//
//	failure                                 decided  retried
//	no leader, or leadership in transfer    no       yes
//	leader unreachable, or low on disk      no       yes
//	this node not in a cluster yet          no       yes
//	command level not reached               no       yes, because this node may be behind
//	leadership lost, timeout, broken reply  unknown  only with an idempotency key
//	too many waiting commands               no       no, because a retry would add load
//	invalid command                         no       no
//	this node low on disk, or shutting down no       no
//
// Once an attempt has an unknown outcome, every failure is retried, because only a decision can settle it. For example,
// the leader commits a check-in and crashes before it responds. If the next leader is overloaded, returning that error
// would wrongly promise that nothing happened. A later attempt finds the key, and returns the first decision.
func (n *Node) Propose(ctx context.Context, req Request) (Result, error) {
	mayBeDecided := false
	for {
		leaderChanged := n.leaders.changed() // Subscribe first, to notice a change during the attempt.
		result, err := n.attempt(ctx, req)
		switch {
		case err == nil:
			n.acknowledged.raise(result.Index)
			return result, nil
		case isFinal(err) && !mayBeDecided:
			return Result{}, err
		case errors.Is(err, ErrUnknown) && req.Command.Key == "":
			return Result{}, err // A retry could apply the command twice.
		case errors.Is(err, ErrUnknown):
			mayBeDecided = true
		}

		if n.pause(ctx, retryPause, leaderChanged) != nil {
			if mayBeDecided {
				return Result{}, fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
			}
			return Result{}, err
		}
	}
}

// isFinal reports whether err is final: nothing was decided and an immediate retry cannot help.
func isFinal(err error) bool {
	return errors.Is(err, ErrInvalid) || errors.Is(err, ErrClosing) ||
		errors.Is(err, ErrOverloaded) || errors.Is(err, ErrDiskLow)
}

// attempt submits the command once: to the batcher if this node is the leader, and otherwise to the leader.
func (n *Node) attempt(ctx context.Context, req Request) (Result, error) {
	p, err := n.pendingOf(req)
	if err != nil {
		return Result{}, err
	}
	if err := n.checkSubmit(req.Command); err != nil {
		return Result{}, err
	}
	if n.isLeader() {
		return n.entries.decide(ctx, p)
	}
	result, err := n.forward(ctx, p)
	// A leader of 0.8.0 may still be below attendance.MinLevel, and then takes a valid command for invalid.
	if errors.Is(err, ErrInvalid) && n.level() < attendance.MinLevel {
		return Result{}, errLevelPending
	}
	return result, err
}

// pendingOf prepares a request for the log. It fails with ErrUpgrading or ErrInvalid. Every command passes through it
// on the node that submits the command.
func (n *Node) pendingOf(req Request) (*pending, error) {
	c, err := n.fit(req.Command)
	if err != nil {
		return nil, err
	}
	p, err := newPending(c, req.ReceivedAt)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return p, nil
}

// checkSubmit returns an error if this node cannot submit the command now.
func (n *Node) checkSubmit(c attendance.Command) error {
	if n.life.Err() != nil {
		return ErrClosing
	}
	if !n.member() {
		return fmt.Errorf("%w: %w", ErrNoLeader, ErrNotMember) // The batcher is not running yet.
	}
	if err := n.checkDisk(); err != nil && !n.ignoresLowDisk(c) {
		return err
	}
	return nil
}

// ignoresLowDisk reports whether a command is submitted even if this node's disk is nearly full. A check-in that waits
// in the node's local queue (Recorded) must be able to leave it. A node that was removed from its cluster (it has a
// successor) only forwards commands.
func (n *Node) ignoresLowDisk(c attendance.Command) bool {
	checkIn, _ := c.Body.(attendance.CheckIn)
	return checkIn.Recorded || n.successor.Load() != nil
}

// anyEpoch is the history epoch of commands that stay valid across a restore. The history epoch is a number in the
// state that each restore of a backup increases.
const anyEpoch = 0

// propose appends a batch to the log as one entry. When it returns, every command has received exactly one decision or
// error.
func (l *leaderLoop) propose(batch []*pending) {
	if !l.isFounded() {
		failAll(batch, errNotFounded)
		return
	}
	l.proposeIn(anyEpoch, batch)
}

// proposeIn is like propose for commands that were derived from the state of one history epoch. They fail with
// ErrNoLeader if a restore has replaced that state.
func (l *leaderLoop) proposeIn(epoch uint64, batch []*pending) {
	entry, err := l.appendEntry(epoch, batch)
	if err != nil {
		l.log.Error("cannot encode a batch", "commands", len(entry.batch), "error", err)
		splitBatch(entry.batch, err, func(half []*pending) { l.proposeIn(epoch, half) })
		return
	}
	if len(entry.batch) > 0 {
		l.deliverDecisions(entry)
	}
}

// inFlightEntry is a log entry on its way through Raft.
type inFlightEntry struct {
	batch  []*pending // commands that still need a response
	start  time.Time
	future raft.ApplyFuture
}

// appendEntry fails the commands that cannot be proposed now, and passes the rest to Raft as one entry. The returned
// batch contains that rest, and may be empty. An error means that it could not be encoded, and nothing was appended.
func (l *leaderLoop) appendEntry(epoch uint64, batch []*pending) (inFlightEntry, error) {
	// A restore must not begin between the check of the epoch and the append.
	l.restores.gate.RLock()
	defer l.restores.gate.RUnlock()

	batch = l.filterProposable(epoch, batch)
	if len(batch) == 0 {
		return inFlightEntry{}, nil
	}
	level := l.level()
	if level < neededLevel(batch) {
		failAll(batch, errLevelPending)
		return inFlightEntry{}, nil
	}

	start := l.clock.Now()
	entry, err := l.stamp(batch, level, start)
	if err != nil {
		return inFlightEntry{batch: batch}, err
	}
	data, err := attendance.EncodeEntry(entry)
	if err != nil {
		return inFlightEntry{batch: batch}, err
	}
	return inFlightEntry{batch: batch, start: start, future: l.raft.Apply(data, enqueueTimeout)}, nil
}

// filterProposable returns the commands that may be proposed now, and fails the others.
func (l *leaderLoop) filterProposable(epoch uint64, batch []*pending) []*pending {
	err := l.checkPropose(epoch)
	if errors.Is(err, errCorrecting) {
		repairs, others := splitClockRepairs(batch)
		failAll(others, err)
		return repairs
	}
	if err != nil {
		failAll(batch, err)
		return nil
	}
	return batch
}

// deliverDecisions waits until the entry is committed and applied, and sends each command its decision. On failure,
// every command gets ErrNoLeader if the entry never reached the log, and ErrUnknown otherwise.
func (l *leaderLoop) deliverDecisions(entry inFlightEntry) {
	err := l.wait(entry.future)
	l.noteApply(err)
	if err != nil {
		failAll(entry.batch, applyError(err))
		return
	}
	l.cfg.Observe.Committed(len(entry.batch), l.clock.Now().Sub(entry.start))

	outcomes, ok := entry.future.Response().([]attendance.Outcome)
	if !ok || len(outcomes) != len(entry.batch) {
		// This node's state machine is suspended or halted. The other nodes still apply the entry.
		failAll(entry.batch, ErrUnknown)
		return
	}
	term, now := l.raft.CurrentTerm(), l.clock.Now()
	for i, p := range entry.batch {
		p.done <- decision{result: Result{
			Outcome: outcomes[i],
			Leader:  l.cfg.Name,
			Term:    term,
			Index:   entry.future.Index(),
			Commit:  now.Sub(p.received),
		}}
	}
}

// enqueueTimeout bounds how long raft may take to accept an entry.
const enqueueTimeout = time.Second

// stamp builds the log entry for a batch. It fixes every input that would differ between nodes: the proposal time, the
// random salt, and the age of each check-in.
func (l *leaderLoop) stamp(batch []*pending, level uint32, now time.Time) (attendance.Entry, error) {
	// Setup commands with explicit times, such as sample data, date the entry in the past.
	if last := batch[len(batch)-1]; last.dated {
		now = last.received
	}
	e, err := attendance.NewEntry(level, l.clusterID(), attendance.MillisOf(now), l.cfg.Rand)
	if err != nil {
		return attendance.Entry{}, err
	}
	e.Commands = make([]attendance.Command, len(batch))
	for i, p := range batch {
		e.Commands[i] = p.aged(now)
	}
	return e, nil
}

// checkPropose returns an error if the leader cannot propose commands of the given history epoch now.
func (l *leaderLoop) checkPropose(epoch uint64) error {
	switch {
	case l.disk.low.Load():
		return l.checkDisk()
	case l.machine.Suspended():
		return fmt.Errorf("%w: the leader's state.db is damaged", ErrNoLeader)
	case l.restores.running:
		return fmt.Errorf("%w: a backup is being restored", ErrNoLeader)
	case epoch != anyEpoch && epoch != l.historyEpoch.Load():
		return fmt.Errorf("%w: a backup was restored meanwhile", ErrNoLeader)
	case l.clockTerm.Load() != l.raft.CurrentTerm():
		return fmt.Errorf("%w: the new leader has not compared its clock yet", ErrNoLeader)
	}
	switch site := l.site.Status(); {
	case site.Doubt != "": // No clock is plausible, or the clocks contradict each other.
		return fmt.Errorf("%w: %w", ErrNoLeader, ErrTimeUnknown)
	case !site.Agreed: // Without an agreed time, a wrong timestamp could not be corrected later.
		return fmt.Errorf("%w: the leader has not compared the clocks of a quorum", ErrNoLeader)
	case site.Paused:
		return errCorrecting
	}
	return nil
}

// errCorrecting means that the cluster time has just started or jumped, and the leader has not stored that yet. Until
// it has, only clock repairs may be proposed.
var errCorrecting = fmt.Errorf("%w: the leader is correcting the replicated clock", ErrNoLeader)

// splitClockRepairs separates the commands that correct the replicated clock from the others.
func splitClockRepairs(batch []*pending) (repairs, others []*pending) {
	for _, p := range batch {
		switch p.command.Body.(type) {
		case attendance.SetClock, attendance.PutClockRun, attendance.PutTimeCorrection:
			repairs = append(repairs, p)
		default:
			others = append(others, p)
		}
	}
	return repairs, others
}
