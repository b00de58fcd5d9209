package notices

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// put proposes a notice, the stored state of one message to a guardian, to the cluster in the name of this node. The
// cluster refuses it if the stored notice has changed since n was read.
func put(ctx context.Context, c *access.Cluster, n store.Notice) (cluster.Result, error) {
	key, err := access.NewKey(c.Rand)
	if err != nil {
		return cluster.Result{}, err
	}
	command := attendance.SystemCommand(c.Node.Name(), key, n.Put())
	if err := command.Check(); err != nil {
		return cluster.Result{}, fmt.Errorf("notice %d about user %d is not valid: %w", n.ID, n.UserID, err)
	}
	return c.Submit(ctx, command)
}

func isRefused(r cluster.Result) bool { return r.Outcome.Status == attendance.RejectedStatus }

// maxInFlight is the number of commands about notices that wait for a decision together.
const maxInFlight = 32

// putAll proposes notices in concurrent batches, and returns how many were stored. It stops after a batch with an
// error. A refusal is not an error.
func putAll(all []store.Notice, propose func(store.Notice) (cluster.Result, error)) (stored int, failed error) {
	var mu sync.Mutex
	for batch := range slices.Chunk(all, maxInFlight) {
		var wg sync.WaitGroup
		for _, n := range batch {
			wg.Go(func() {
				result, err := propose(n)
				mu.Lock()
				defer mu.Unlock()
				failed = cmp.Or(failed, err)
				if err == nil && !isRefused(result) {
					stored++
				}
			})
		}
		wg.Wait()
		if failed != nil {
			break
		}
	}
	return stored, failed
}
