package cluster

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file lets a leader keep a wrong clock from spoiling the data. The cluster time is the time that all nodes use
// instead of their system clocks (l.site, package siteclock). The replicated clock is the newest time in the log.
//
// For example, the clocks run seven hours ahead, and are then set right. The leader records that jump, sets the
// replicated clock back, and proposes to correct the times of the check-ins in between.

// askClocks probes the voters until a majority, including this node, has reported its time. It returns false if ctx
// ends first. The wait costs nothing, because a leader cannot commit entries without a majority anyway.
func (l *leaderLoop) askClocks(ctx context.Context) bool {
	for ctx.Err() == nil {
		servers := l.servers()
		answers, voters := make(chan bool, len(servers)), 0
		for _, s := range servers {
			switch {
			case !s.voter:
				continue
			case s.self:
				answers <- true
			default:
				l.wg.Go(func() { answers <- l.probe(ctx, s) })
			}
			voters++
		}
		// Count the responses until a majority has responded, or all probes have ended.
		known := 0
		for asked := voters; asked > 0 && known < voters/2+1; asked-- {
			if <-answers { // Every probe ends within its timeout.
				known++
			}
		}
		if known >= voters/2+1 {
			return true
		}
		if l.pause(ctx, pollEvery, nil) != nil {
			return false
		}
	}
	return false
}

// correctClock writes the pending steps (starts and jumps) of the cluster time to the log, together with the time
// corrections that they suggest (offers.go). If the replicated clock is ahead of the cluster time, correctClock also
// sets it back. The leader refuses ordinary commands until this is done.
func (l *leaderLoop) correctClock(ctx context.Context) {
	// Paused means that there is something to record. A Doubt means that the time is unknown, so the leader must wait.
	for l.site.Status().Paused && l.site.Status().Doubt == "" {
		step, stepped := l.site.NextStep()
		var bodies []attendance.Body
		var behind attendance.Millis
		err := l.viewAll(ctx, func(tx *store.ReadTx) (err error) {
			now := attendance.MillisOf(l.clock.Now())
			// Skew is how far the replicated clock may be ahead of the cluster time.
			if tx.Meta().Clock-now > tx.Params().Skew {
				behind = tx.Meta().Clock - now
				bodies = append(bodies, attendance.SetClock{Clock: now})
			}
			if stepped {
				bodies, err = appendStep(bodies, tx, step)
			}
			return err
		})
		if err == nil && len(bodies) > 0 {
			err = l.proposeTogether(bodies)
		}
		if err != nil {
			l.log.Warn("cannot correct the replicated clock", "error", err)
			if errors.Is(err, ErrInvalid) { // It would fail again, and block all other commands.
				l.site.Stored(step)
			}
			return
		}

		if behind > 0 {
			l.log.Warn("set back the replicated clock", "by_ms", int64(behind))
		}
		l.site.Stored(step)
		l.keepTime()
		if !stepped {
			return
		}
	}
}

// viewAll waits until all entries that this leader has proposed are visible in state.db, and then runs f on the state.
func (l *leaderLoop) viewAll(ctx context.Context, f func(*store.ReadTx) error) error {
	if err := l.wait(l.raft.Barrier(barrierTimeout)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := l.Read(ctx, Read{MinIndex: l.decided.Load()}, f)
	return err
}

// proposeTogether proposes commands of the cluster itself in order, in one entry if they fit.
func (l *leaderLoop) proposeTogether(bodies []attendance.Body) error {
	commands := make([]Dated, len(bodies))
	for i, b := range bodies {
		commands[i].Command = l.system(b)
	}
	return l.proposeInOrder(0, commands...)
}
