package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// besideRate is the number of check-ins a second that run beside other work.
const besideRate = 50

// CheckInDuring sends check-ins to the nodes in turn until work returns. It returns their durations, and that of work.
func (c *Cluster) CheckInDuring(ctx context.Context, work func() error) ([]time.Duration, time.Duration, error) {
	var (
		mu   sync.Mutex
		wg   sync.WaitGroup
		each []time.Duration
		err  error
	)
	began, done := time.Now(), make(chan error, 1)
	go func() { done <- work() }()

	for i := 0; len(done) == 0; i++ {
		wg.Go(func() {
			sent := time.Now()
			failed := c.checkInBeside(ctx, i)
			mu.Lock()
			defer mu.Unlock()
			each = append(each, time.Since(sent))
			err = cmp.Or(err, failed)
		})
		time.Sleep(time.Until(began.Add(time.Duration(i+1) * time.Second / besideRate)))
	}

	took := time.Since(began)
	wg.Wait()
	return each, took, errors.Join(err, <-done)
}

// checkInBeside sends check-in number i of a turn. Each turn has the same pupils, so most check-ins are duplicates.
func (c *Cluster) checkInBeside(ctx context.Context, i int) error {
	body := map[string]any{"user_id": FirstStudent + i%c.opts.Students, "type": "in"}
	response, err := c.At(c.Nodes[i%len(c.Nodes)]).Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body)
	if err == nil && response.Status != http.StatusCreated && response.Status != http.StatusConflict {
		return fmt.Errorf("check-in has no decision: %s", response)
	}
	return err
}

// Summarize returns the median and the 99th percentile of durations as text.
func Summarize(took []time.Duration) string {
	p99 := slices.Sorted(slices.Values(took))[len(took)*99/100]
	return fmt.Sprintf("p50 %.1f ms, p99 %.1f ms of %d", Millis(Median(took)), Millis(p99), len(took))
}
