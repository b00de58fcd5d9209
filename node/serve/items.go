package serve

import (
	"context"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// resealRetry is the pause after a failed attempt to seal the secrets anew.
const resealRetry = 5 * time.Second

// reseal moves the secrets in items to the first cluster key, once for each history of the cluster.
func (n *running) reseal(ctx context.Context) {
	if len(n.items.Keys) == 1 {
		return
	}
	var done uint64 // epoch
	for {
		changed := n.node.Changed()
		if status := n.node.Status(); status.Epoch != done && status.Leader != "" {
			if err := n.items.Reseal(ctx); err == nil {
				done = status.Epoch
			} else if ctx.Err() == nil {
				n.log.Warn("cannot encrypt the secrets with the first cluster key yet: keep the old key", "error", err)
			}
		}
		if clock.Sleep(ctx, n.clock, resealRetry, changed) != nil {
			return
		}
	}
}
