// Command replicas benchmarks the demo's Replicas page in Chromium, with sample history and a running morning.
//
// It keeps one page open. Each round checks pupils in at a follower, and then cuts off and reconnects a follower or,
// in every second round, the leader. It reports:
//
//   - the latency from sending a check-in to the frame that draws its row in all three columns;
//   - the time from pressing Reconnect to the frame that reports equal columns, with the queued check-in in each;
//   - the page's DOM nodes and JavaScript heap after each round, measured after a garbage collection.
//
// The default run takes over six minutes, in which all people of the morning arrive and leave.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/replicas"
	"github.com/hadir-school/hadir/tests/system/harness"
)

var (
	program  = flag.String("hadir", "bin/hadir", "binary")
	rounds   = flag.Int("rounds", 10, "number of rounds")
	checkIns = flag.Int("checkins", 30, "check-ins in each round, one per second")
	cutFor   = flag.Duration("cut", 12*time.Second, "length of each cut, at most 50s")
)

func main() {
	flag.Parse()
	if *rounds < 1 || *checkIns < 1 {
		log.Fatal("-rounds and -checkins must be at least 1")
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "hadir-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	browser, err := chromium.Start()
	if err != nil {
		return err
	}
	defer browser.Close()

	start, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	// Valid with an error: the processes of a demo that is not ready may run.
	demo, err := harness.StartDemo(start, harness.DemoOptions{
		Bin: *program, Nodes: 3, History: 30, Full: true,
		Dir: filepath.Join(dir, "demo"), Info: filepath.Join(dir, "info"),
	})
	if demo != nil {
		defer demo.Close()
	}
	if err != nil {
		return err
	}
	device, err := browser.Device(chromium.Desktop)
	if err != nil {
		return err
	}
	page, err := replicas.Open(ctx, device, demo.Client.Base)
	if err != nil {
		return err
	}
	return measure(ctx, page)
}

// recordTimes makes the page record, for each step, the milliseconds from its request to the first frame after its
// success. The page reports a success only when all columns contain the rows.
const recordTimes = `window.times = { realtime: [], sync: [] };
let sentAt;
const send = fetch;
window.fetch = (url, options) => {
	if (url.endsWith("/checkins") || options?.method === "DELETE") sentAt = performance.now();
	return send(url, options);
};
const stage = document.querySelector(".stage");
new MutationObserver(() => {
	if (sentAt === undefined || stage.dataset.verdict !== "done") return;
	const [start, step] = [sentAt, location.hash.slice(1)];
	sentAt = undefined;
	requestAnimationFrame(() => times[step].push(performance.now() - start));
}).observe(stage, { subtree: true, childList: true, attributes: true });
true`

// times are the measurements of recordTimes.
type times struct {
	CheckIns      []float64 `json:"realtime"`
	Reconnections []float64 `json:"sync"`
}

func measure(ctx context.Context, page replicas.Page) error {
	if _, err := chromium.Eval[bool](page.Page, recordTimes); err != nil {
		return err
	}
	fmt.Println("seconds  cut off   equal after ms  DOM nodes  heap KiB")
	began := time.Now()
	var t times
	for i := range *rounds {
		role := []replicas.Role{replicas.Follower, replicas.Leader}[i%2]
		if err := runRound(ctx, page, role); err != nil {
			return fmt.Errorf("round %d: %w", i+1, err)
		}
		nodes, heap, err := page.Size()
		if err != nil {
			return err
		}
		t, err = chromium.Eval[times](page.Page, "new Promise(requestAnimationFrame).then(() => times)")
		if err != nil {
			return err
		}
		if len(t.Reconnections) != i+1 || len(t.CheckIns) != (i+1)**checkIns {
			return fmt.Errorf("round %d: measurements are missing: %v", i+1, t)
		}
		fmt.Printf("%7.0f  %-8s  %14.0f  %9d  %8d\n",
			time.Since(began).Seconds(), role, t.Reconnections[i], nodes, heap>>10)
	}
	summarize("check-in in all columns", t.CheckIns)
	summarize("equal after Reconnect", t.Reconnections)
	return nil
}

func runRound(ctx context.Context, page replicas.Page, cut replicas.Role) error {
	pace := time.NewTicker(time.Second) // A faster pace would use up the demo's free pupils.
	defer pace.Stop()
	for range *checkIns {
		<-pace.C
		if err := errors.Join(ctx.Err(), page.CheckIn(ctx)); err != nil {
			return err
		}
	}
	return page.Synchronise(ctx, cut, *cutFor)
}

func summarize(name string, ms []float64) {
	slices.Sort(ms)
	percentile := func(p int) float64 { return ms[(len(ms)*p+99)/100-1] }
	fmt.Printf("%s, %d times: p50 %.0f ms, p99 %.0f ms, max %.0f ms\n",
		name, len(ms), percentile(50), percentile(99), percentile(100))
}
