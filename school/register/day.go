package register

import (
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register/today"
	"github.com/hadir-school/hadir/store"
)

// Day computes today's attendance totals for the whole school. It counts in small steps, so that no read transaction
// stays open for long.
type Day struct {
	access.Cluster
	counter today.Counter
}

// Step does a bounded amount of counting in tx. ok is false until the totals are complete, which takes several steps
// after a restart and at midnight.
func (d *Day) Step(tx *store.ReadTx) (totals today.Totals, ok bool, err error) {
	return d.counter.Step(tx, attendance.MillisOf(d.Clock.Now()))
}

// ByUser returns what each user adds to the totals of the last step.
func (d *Day) ByUser() map[uint64]today.Count { return d.counter.ByUser() }

// Read runs f with today's totals. It first counts until they are complete, and fails if that exceeds the time budget
// of a request.
func (d *Day) Read(ctx context.Context, c *access.Caller, how cluster.Read, f func(*access.Scope, today.Totals) error) (
	cluster.Freshness, error,
) {
	ctx, cancel := context.WithTimeout(ctx, d.Budget)
	defer cancel()
	for {
		complete := false
		fresh, err := c.Read(ctx, how, func(s *access.Scope) error {
			totals, ok, err := d.Step(unchecked.Tx(s))
			if err != nil || !ok {
				return err
			}
			complete = true
			return f(s, totals)
		})
		if err != nil || complete {
			return fresh, err
		}
		if ctx.Err() != nil {
			return fresh, fmt.Errorf("day is still being counted: %w", ctx.Err())
		}
		how = cluster.Read{MinIndex: fresh.Index}
	}
}
