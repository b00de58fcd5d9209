package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"hadir/attendance"
	"hadir/client/api"
	"hadir/store"
	"hadir/tests/system/harness"
)

const (
	rate   = 50 // check-ins a second
	rounds = 7  // with and without jobs, in turns; more would repeat check-ins
	round  = 4 * time.Second

	jobClasses = 29 // 1 044 pupils
)

// measureCluster restores the school in dir into three processes, and measures its recaps over HTTP.
func measureCluster(dir string, first attendance.Day) error {
	ctx, cancel := context.WithTimeout(context.Background(), 9*time.Minute)
	defer cancel()
	bin, err := harness.Build(ctx, dir, false)
	if err != nil {
		return err
	}
	c, err := harness.New(harness.Options{Bin: bin, Dir: filepath.Join(dir, "nodes")})
	if err != nil {
		return err
	}
	defer c.Close()
	if err := restore(ctx, c, dir); err != nil {
		return err
	}
	month := "/api/v1/recap?group_id=1&month=" + (first + 40).Time().Format(attendance.MonthLayout)
	for _, format := range []string{"json", "csv", "xlsx"} {
		took, err := harness.OpenLoop(10, 21, func(int) error { return c.Admin.Get(ctx, month+"&format="+format, nil) })
		if err != nil {
			return err
		}
		fmt.Printf("month of a class as %s: %v\n", format, harness.Median(took))
	}
	for group := jobClasses + 1; group <= pupils/classSize; group++ {
		if err := c.Admin.Call(ctx, http.MethodDelete, fmt.Sprint("/api/v1/groups/", group), api.NewKey(), nil, nil); err != nil {
			return err
		}
	}
	return measureJobs(ctx, c, fmt.Sprintf("/api/v1/reports/recap?from=%s&to=%s", first, first+semester-1))
}

func restore(ctx context.Context, c *harness.Cluster, dir string) error {
	state, err := store.OpenState(filepath.Join(dir, "state.db"), store.Options{})
	if err != nil {
		return err
	}
	defer state.Close()
	snapshot, err := state.Snapshot()
	if err != nil {
		return err
	}
	defer snapshot.Release()
	var backup bytes.Buffer
	if err := errors.Join(snapshot.Write(ctx, &backup), c.Up(ctx)); err != nil {
		return err
	}
	if _, err := c.Admin.Restore(ctx, &backup, int64(backup.Len())); err != nil {
		return err
	}
	return errors.Join(c.SignIn(ctx), c.Healthy(ctx))
}

// measureJobs compares check-ins at all nodes while the leader runs one job after another with those without jobs.
func measureJobs(ctx context.Context, c *harness.Cluster, path string) error {
	leader, _, err := c.Leader(ctx, "")
	if err != nil {
		return err
	}
	var latency [2][]time.Duration // without and with jobs
	var jobs []time.Duration
	const n = rate * int(round/time.Second)
	for i := range 2 * rounds {
		var wg sync.WaitGroup
		var errJob error
		end := time.Now().Add(round)
		wg.Go(func() {
			for i%2 == 1 && errJob == nil && time.Now().Before(end) {
				began := time.Now()
				errJob = runJob(ctx, c.At(leader), path)
				jobs = append(jobs, time.Since(began))
			}
		})
		took, err := harness.OpenLoop(rate, n, func(k int) error {
			sent := i*n + k
			body := map[string]any{"user_id": 1 + sent%pupils, "type": []string{"in", "out"}[sent/pupils]}
			return c.At(c.Nodes[k%len(c.Nodes)]).Call(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body, nil)
		})
		wg.Wait()
		if err := errors.Join(err, errJob); err != nil {
			return err
		}
		latency[i%2] = append(latency[i%2], took...)
	}
	fmt.Printf("semester of the school as a job: %v, slowest of %d %v\n",
		harness.Median(jobs), len(jobs), slices.Max(jobs))
	for i, name := range []string{"without", "with"} {
		took := slices.Sorted(slices.Values(latency[i]))
		fmt.Printf("%d check-ins %s jobs: p50 %v, p99 %v\n",
			len(took), name, harness.Median(took), took[len(took)*99/100])
	}
	return nil
}

func runJob(ctx context.Context, at api.Client, path string) error {
	var job api.Job
	if err := at.Call(ctx, http.MethodPost, path, "", nil, &job); err != nil {
		return err
	}
	return at.AwaitJob(ctx, job, nil, func(int, int) {})
}
