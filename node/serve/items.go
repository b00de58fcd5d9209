package serve

import (
	"context"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// resealRetry is the pause after a failed attempt to re-encrypt the secrets.
const resealRetry = 5 * time.Second

// reseal re-encrypts the secrets in the replicated state with the first cluster key, so that the operator can remove
// the older keys from the key file. It does so once after the start, and again after each restore, which begins a new
// epoch.
func (n *running) reseal(ctx context.Context) {
	// With a single cluster key, no key change is in progress.
	if len(n.items.Keys) == 1 {
		return
	}
	var done uint64 // the last epoch whose secrets were re-encrypted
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
