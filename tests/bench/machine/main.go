// Command machine measures how a large upload from an attendance machine affects check-ins on three nodes. It
// alternates between phases with and without an upload of 30,000 old lines in one request. Finally, it approves one
// upload.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	pupils = 1_000
	lines  = 30_000
	rounds = 5
	quiet  = 10 * time.Second // before each upload
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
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
	m := &machinetest.Machine{URL: c.Nodes[0].MachineURL, Serial: "M", Wall: time.Now().UTC().AddDate(0, 0, -8)}
	since := m.Wall.AddDate(0, 0, -lines/pupils) // the first upload
	if err := takeTurns(ctx, c, m); err != nil {
		return err
	}

	busy, took, err := c.CheckInDuring(ctx, func() error { return accept(ctx, c, since) })
	if err == nil {
		fmt.Printf("while one upload is accepted, in %.0f s: %s\n", took.Seconds(), harness.Summarize(busy))
	}
	return err
}

// touch prepares an upload: n lines that are older than all before them.
func touch(m *machinetest.Machine, n int) {
	for i := range n {
		m.Wall = m.Wall.Add(-24 * time.Hour / pupils)
		m.Touch(fmt.Sprint(harness.FirstStudent + i%pupils))
	}
}

// takeTurns prints the time of an upload, and that of check-ins between and during the uploads.
func takeTurns(ctx context.Context, c *harness.Cluster, m *machinetest.Machine) error {
	var without, during, uploads []time.Duration
	wait := func() error { return clock.Sleep(ctx, clock.System{}, quiet, nil) }
	for i := range rounds {
		m.URL = c.Nodes[i%len(c.Nodes)].MachineURL
		touch(m, lines)
		alone, _, errAlone := c.CheckInDuring(ctx, wait)
		busy, took, errBusy := c.CheckInDuring(ctx, func() error { return m.Upload(ctx) })
		if err := errors.Join(errAlone, errBusy); err != nil {
			return err
		}
		without = append(without, alone...)
		during = append(during, busy...)
		uploads = append(uploads, took)
	}
	fmt.Printf("an upload takes %.1f s (median of %d)\n", harness.Median(uploads).Seconds(), rounds)
	fmt.Printf("without an upload: %s\nduring one: %s\n", harness.Summarize(without), harness.Summarize(during))
	return nil
}

func accept(ctx context.Context, c *harness.Cluster, since time.Time) error {
	var job api.Job
	body := map[string]string{"decision": "accept", "since": since.Format(time.DateOnly)}
	if err := c.Admin.Call(ctx, http.MethodPost, "/api/v1/machines/1/bundle", api.NewKey(), body, &job); err != nil {
		return err
	}
	return c.Admin.AwaitJob(ctx, job, nil, func(int, int) {})
}
