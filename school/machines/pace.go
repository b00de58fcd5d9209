package machines

import (
	"context"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/internal/clock"
	"hadir/school/access"
)

// The pace of a bundle. A factor is the length of a pause divided by that of the step before it.
const (
	linesPerStep = 25 // a step then costs about as much as a check-in
	pauseFactor  = 4
	yieldFactor  = 100 // keeps the p99 of check-ins within 10 % (docs/performance.md)
	yieldFor     = 10 * time.Second
	maxPause     = time.Second // a step may have waited for an election
)

// pace spaces the steps of one upload or job.
type pace struct {
	clock  clock.Clock
	yields bool // pause longer while the cluster decides other commands

	index      uint64 // raft index of the last step
	yieldUntil time.Time
}

// step proposes one command of a bundle, and then pauses.
func (p *pace) step(ctx context.Context, c *access.Caller, b attendance.Body) (cluster.Result, error) {
	began := p.clock.Now()
	result, err := c.Step(ctx, b)
	if err != nil {
		return result, err
	}
	if pause := p.pause(result.Index, began); pause > 0 {
		err = clock.Sleep(ctx, p.clock, pause, nil)
	}
	return result, err
}

// pause returns the pause after a step that has just ended. A gap between raft indexes reveals other commands.
func (p *pace) pause(index uint64, began time.Time) time.Duration {
	now := p.clock.Now()
	if p.yields && p.index != 0 && index > p.index+1 {
		p.yieldUntil = now.Add(yieldFor)
	}
	p.index = index
	factor := time.Duration(pauseFactor)
	if now.Before(p.yieldUntil) {
		factor = yieldFactor
	}
	return min(factor*now.Sub(began), maxPause)
}
