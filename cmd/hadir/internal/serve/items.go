package serve

import (
	"context"
	"crypto/rand"
	"time"

	"hadir/internal/clock"
	"hadir/school/items"
)

// resealRetry is the pause after a failed attempt to seal the secrets anew.
const resealRetry = 5 * time.Second

// newItems creates this node's writer of items.
func (n *running) newItems() error {
	keys, err := n.keys.ItemKeys()
	n.items = &items.System{Node: n.node, Clock: n.clock, Rand: rand.Reader, Keys: keys}
	return err
}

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
				n.log.Warn("cannot seal the secrets with the first cluster key yet: keep the old key", "error", err)
			}
		}
		if clock.Sleep(ctx, n.clock, resealRetry, changed) != nil {
			return
		}
	}
}
