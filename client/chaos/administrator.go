package chaos

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/plan"
)

// administrator injects the two faults that need API requests by an administrator: resetting the exports, and removing
// a node. It passes all other faults to the target, the cluster under test. A part is what a fault affects: a node, a
// service or the exports.
type administrator struct {
	*run
	removed sync.Map // nodes that were removed from the cluster
}

// Begin implements injector.
func (a *administrator) Begin(ctx context.Context, part string, kind plan.Kind) error {
	switch kind {
	case plan.Reset:
		return a.resetExports(ctx)
	// The target only mutes the node. The removal follows when the node has queued a check-in.
	case plan.Remove:
		if err := a.Target.Begin(ctx, part, kind); err != nil {
			return err
		}
		if err := a.awaitRecorded(ctx, part); err != nil {
			return err
		}
		err := retry(ctx, func() error {
			_, err := a.Admin.Remove(ctx, part)
			return err
		})
		if err == nil {
			a.removed.Store(part, true)
		}
		return err
	}
	return a.Target.Begin(ctx, part, kind)
}

// End implements injector.
func (a *administrator) End(ctx context.Context, part string) error {
	if part == plan.Exports {
		return nil
	}
	// A removed node can return only as a new node, with an empty disk.
	if _, removed := a.removed.LoadAndDelete(part); removed {
		return a.Target.Replace(ctx, part)
	}
	return a.Target.End(ctx, part)
}

// resetExports empties every SQL database and exports to it again from the first event.
func (a *administrator) resetExports(ctx context.Context) error {
	exports, err := a.runningExports(ctx, 0)
	if err != nil {
		return err
	}
	for _, x := range exports {
		err := retry(ctx, func() error {
			_, err := a.nodes[x.node].ResetExport(ctx, x.target, "empty")
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitRecorded waits until a node that cannot reach the others has queued a check-in in its outbox, the local queue of
// undecided check-ins. The removal then also tests that a removed node hands over its queued check-ins.
func (a *administrator) awaitRecorded(ctx context.Context, node string) error {
	return api.Await(ctx, func() error {
		v, err := a.nodes[node].Cluster(ctx)
		if err == nil && v.Self().Outbox == 0 {
			err = fmt.Errorf("%s has not recorded a check-in", node)
		}
		return err
	})
}

// retry repeats a change until it succeeds, because the cluster may have no leader for a while.
func retry(ctx context.Context, change func() error) error {
	return api.Await(ctx, func() error {
		err := change()
		if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status == http.StatusNotFound {
			return nil // an earlier attempt succeeded
		}
		return err
	})
}
