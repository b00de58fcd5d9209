// Command audience benchmarks a class that joins the demo by phone, during a morning and while the leader is killed.
//
// All phones share one address. Each opens the link of the QR code, connects its stream, and checks in. The leader is
// killed when half of them have started. The command fails if a phone is refused, if a surviving node lacks a check-in
// or has it twice, or if a target is missed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	classTarget   = 20 * time.Second // from the first scan to the last receipt
	receiptTarget = 3 * time.Second  // from a press to its final receipt
)

var (
	program = flag.String("hadir", "bin/hadir", "binary")
	phones  = flag.Int("phones", 100, "number of phones, at most 150")
	spread  = flag.Duration("spread", 15*time.Second, "time over which the phones scan the code")
)

func main() {
	flag.Parse()
	if *phones < 1 || *spread < time.Second {
		log.Fatal("-phones must be at least 1, and -spread at least 1s")
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute+*spread)
	defer cancel()
	dir, err := os.MkdirTemp("", "hadir-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	// Valid with an error: the processes of a demo that is not ready may run.
	demo, err := harness.StartDemo(ctx, harness.DemoOptions{
		Bin: *program, Nodes: 3, History: 30, Full: true, Env: []string{"HADIR_AUDIENCE_ADDR=127.0.0.1:0"},
		Dir: filepath.Join(dir, "demo"), Info: filepath.Join(dir, "info"),
	})
	if demo != nil {
		defer demo.Close()
	}
	if err != nil {
		return err
	}
	info, err := demo.Info()
	if err != nil {
		return err
	}
	admin, err := demo.SignIn(ctx, "admin")
	if err != nil {
		return err
	}
	if err := admin.Call(ctx, http.MethodPost, "/demo/morning/start", "", nil, nil); err != nil {
		return err
	}
	return measure(ctx, admin, info)
}

func measure(ctx context.Context, admin api.Client, info harness.Info) error {
	class := make([]phone, *phones)
	var killed string
	group, running := errgroup.WithContext(ctx)
	pace := time.NewTicker(*spread / time.Duration(len(class)))
	defer pace.Stop()
	began := time.Now()
	for i := range class {
		if i == len(class)/2 {
			group.Go(func() (err error) {
				killed, err = killLeader(running, admin)
				return err
			})
		}
		group.Go(func() error { return class[i].attend(running, info.Audience) })
		<-pace.C
	}
	if err := group.Wait(); err != nil {
		return err
	}
	took := time.Since(began)

	for _, n := range info.Nodes {
		if n.ID == killed {
			continue
		}
		if err := checkRecords(ctx, admin.At(n.URL), class, began); err != nil {
			return fmt.Errorf("%s: %w", n.ID, err)
		}
	}
	fmt.Printf("%d phones in %.1f s, %s killed: none refused, lost or doubled\n",
		len(class), took.Seconds(), killed)
	summarize("from the scan to the page", class, func(p phone) time.Duration { return p.joining })
	deciding := func(p phone) time.Duration { return p.deciding }
	slowest := summarize("from the press to the final receipt", class, deciding)
	if took > classTarget || slowest > receiptTarget {
		return fmt.Errorf("missed a target: %s for the class, and %s for each receipt", classTarget, receiptTarget)
	}
	return nil
}

func killLeader(ctx context.Context, admin api.Client) (string, error) {
	cluster, err := admin.Cluster(ctx)
	if err != nil {
		return "", err
	}
	return cluster.LeaderID, admin.Call(ctx, http.MethodPost, "/demo/nodes/"+cluster.LeaderID+"/kill", "", nil, nil)
}

// checkRecords waits until a node has exactly the record on each phone's receipt, for a pupil of its own.
func checkRecords(ctx context.Context, node api.Client, class []phone, since time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return api.Await(ctx, func() error {
		records, err := node.RecordsSince(ctx, since.Add(-time.Minute))
		if err != nil {
			return err
		}
		byUser := make(map[uint64][]uint64)
		for _, r := range records {
			byUser[r.UserID] = append(byUser[r.UserID], r.ID)
		}
		for _, p := range class {
			if got := byUser[p.record.UserID]; !slices.Equal(got, []uint64{p.record.ID}) {
				return fmt.Errorf("pupil %d has the records %v, want %d", p.record.UserID, got, p.record.ID)
			}
		}
		return nil
	})
}

// summarize prints the distribution of a duration, and returns its maximum.
func summarize(name string, class []phone, of func(phone) time.Duration) time.Duration {
	var all []time.Duration
	for _, p := range class {
		all = append(all, of(p))
	}
	slowest := slices.Max(all)
	fmt.Printf("%s: median %d ms, max %d ms\n", name, harness.Median(all).Milliseconds(), slowest.Milliseconds())
	return slowest
}
