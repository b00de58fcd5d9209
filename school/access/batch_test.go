package access_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
)

func TestBatchKeepsItsWidthAndReportsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int32
		release := make(chan struct{})
		go func() {
			synctest.Wait()
			if n := started.Load(); n != 4 {
				t.Errorf("%d steps run at once, want 4", n)
			}
			close(release)
		}()

		var progress string
		c := &access.Caller{Progress: func(done, of int) { progress = fmt.Sprint(done, "/", of) }}
		done, err := access.Batch(t.Context(), c, 4, make([]int, 20), func(int) error {
			started.Add(1)
			<-release
			return nil
		})
		if done != 20 || err != nil || progress != "20/20" {
			t.Errorf("Batch returned %d, %v, and reported %s", done, err, progress)
		}
	})
}

func TestBatchStopsAfterAnErrorAndPrefersAnUnknownOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		results := append([]error{cluster.ErrUnknown, cluster.ErrNoLeader}, make([]error, 20)...)
		done, err := access.Batch(t.Context(), new(access.Caller), 2, results, func(result error) error {
			if errors.Is(result, cluster.ErrUnknown) {
				synctest.Wait() // The other step fails first.
			}
			return result
		})
		if done != 0 || !errors.Is(err, cluster.ErrUnknown) {
			t.Errorf("Batch returned %d, %v", done, err)
		}
	})
}

func TestCancelledBatchIsNoSuccess(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done, err := access.Batch(ctx, new(access.Caller), 1, []int{1, 2}, func(int) error {
		cancel()
		return nil
	})
	if done != 1 || !errors.Is(err, context.Canceled) {
		t.Errorf("Batch returned %d, %v", done, err)
	}
}

func TestPanicOfAStepReachesTheCaller(t *testing.T) {
	defer func() {
		if reason := fmt.Sprint(recover()); !strings.HasPrefix(reason, "broken step") {
			t.Errorf("recovered %s", reason)
		}
	}()
	_, err := access.Batch(t.Context(), new(access.Caller), 1, []int{1}, func(int) error { panic("broken step") })
	t.Errorf("Batch returned %v", err)
}
