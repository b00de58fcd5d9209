// Command machine measures check-ins at three nodes while an attendance machine uploads 30 000 old lines, and compares
// them with rounds without an upload. It then accepts one bundle.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"time"

	"hadir/httpapi/machine/machinetest"
	"hadir/internal/api"
	"hadir/tests/system/harness"
)

const (
	pupils = 1_000
	lines  = 30_000
	rate   = 50 // check-ins a second
	rounds = 5  // with and without an upload, in turns
	round  = 20 * time.Second
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, cancel := context.WithTimeout(context.Background(), 9*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "hadir-machine")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	bin, err := harness.Build(ctx, dir, false)
	if err != nil {
		return err
	}
	c, err := harness.New(harness.Options{Bin: bin, Dir: dir, Students: pupils, Machines: true})
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.Up(ctx); err != nil {
		return err
	}
	if err := c.AddMachine(ctx, "M"); err != nil {
		return err
	}
	m := &machinetest.Machine{Serial: "M", Wall: time.Now().UTC().AddDate(0, 0, -8)}
	var without, with, during, uploads []time.Duration
	for i := range rounds {
		quiet, _, errQuiet := checkInDuring(ctx, c, func() error { return nil })
		m.URL = c.Nodes[i%len(c.Nodes)].MachineURL
		for k := range lines {
			m.Wall = m.Wall.Add(-24 * time.Hour / pupils)
			m.Touch(fmt.Sprint(harness.FirstStudent + k%pupils))
		}
		busy, took, err := checkInDuring(ctx, c, func() error { return m.Upload(ctx) })
		if err := errors.Join(errQuiet, err); err != nil {
			return err
		}
		without = append(without, quiet...)
		with = append(with, busy...)
		during = append(during, sentWithin(busy, took)...)
		uploads = append(uploads, took)
	}
	report("check-ins in rounds without an upload", without)
	report("check-ins in rounds with an upload", with)
	report("of these, during the upload", during)
	report("uploads", uploads)
	busy, took, err := checkInDuring(ctx, c, func() error { return accept(ctx, c, m.Wall.AddDate(0, 0, (rounds-1)*lines/pupils)) })
	if err == nil {
		report(fmt.Sprint("check-ins while one upload is accepted, in ", took), sentWithin(busy, took))
	}
	return err
}

// checkInDuring sends check-ins for a round while work runs. It returns their durations in order, and that of work.
func checkInDuring(ctx context.Context, c *harness.Cluster, work func() error) (each []time.Duration, took time.Duration, err error) {
	began, done := time.Now(), make(chan error, 1)
	go func() {
		err := work()
		took = time.Since(began)
		done <- err
	}()
	each = make([]time.Duration, rate*round/time.Second)
	_, err = harness.OpenLoop(rate, len(each), func(i int) error {
		body := map[string]any{"user_id": harness.FirstStudent + i, "type": "in"}
		sent := time.Now()
		response, err := c.At(c.Nodes[i%len(c.Nodes)]).Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body)
		each[i] = time.Since(sent)
		// Each round has the same pupils, so most check-ins are duplicates.
		if err == nil && response.Status != http.StatusCreated && response.Status != http.StatusConflict {
			return fmt.Errorf("check-in has no decision: %s", response)
		}
		return err
	})
	err = errors.Join(err, <-done)
	return each, took, err
}

// sentWithin returns the durations of the check-ins at the beginning of a round.
func sentWithin(each []time.Duration, d time.Duration) []time.Duration {
	return each[:min(len(each), 1+int(d*rate/time.Second))]
}

func accept(ctx context.Context, c *harness.Cluster, since time.Time) error {
	var job api.Job
	body := map[string]string{"decision": "accept", "since": since.Format(time.DateOnly)}
	if err := c.Admin.Call(ctx, http.MethodPost, "/api/v1/machines/1/bundle", api.NewKey(), body, &job); err != nil {
		return err
	}
	return c.Admin.AwaitJob(ctx, job, nil, func(int, int) {})
}

func report(what string, took []time.Duration) {
	slices.Sort(took)
	fmt.Printf("%s: %d, p50 %.1f ms, p99 %.1f ms\n", what, len(took), harness.Millis(took[len(took)/2]), harness.Millis(took[len(took)*99/100]))
}
