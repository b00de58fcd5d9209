// Command records benchmarks the live records page in Chromium against a three-node demo. It requires Linux.
//
// One follower receives check-ins at a fixed rate, and the other follower serves the pages. The three phases run with
// one, zero and many open pages. Each phase reports:
//
//   - the latency from sending a check-in to the frame that draws its row on the first page;
//   - the check-ins whose row never appeared, which count as infinite latency;
//   - the maximum number of rows on the first page;
//   - the requests per page and second. If this rate drops with many pages, the browser was CPU-bound, and the result
//     underestimates the cost of the pages;
//   - the CPU usage of the node that serves the pages, as a percentage of one core.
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
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// options are the flags.
type options struct {
	program              string
	rate, pages, history int
	phase                time.Duration
}

// checkIns returns the number of check-ins in a phase.
func (o options) checkIns() int { return int(o.phase.Seconds() * float64(o.rate)) }

func main() {
	var o options
	flag.StringVar(&o.program, "hadir", "bin/hadir", "binary")
	flag.IntVar(&o.rate, "rate", 20, "check-ins per second")
	flag.IntVar(&o.pages, "pages", 10, "open pages in the last phase")
	flag.IntVar(&o.history, "history", 30, "days of sample history")
	flag.DurationVar(&o.phase, "phase", 30*time.Second, "length of each phase")
	flag.Parse()
	if o.rate < 1 || o.pages < 1 || o.checkIns() < 1 {
		log.Fatal("-rate, -pages and -phase must allow at least one page and one check-in")
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	dir, err := os.MkdirTemp("", "hadir-bench-")
	if err == nil {
		err = errors.Join(run(ctx, dir, o), os.RemoveAll(dir))
	}
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, dir string, o options) error {
	start, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	// Valid with an error: the processes of a demo that is not ready may run.
	demo, err := harness.StartDemo(start, harness.DemoOptions{
		Bin: o.program, Nodes: 3, History: o.history, Dir: filepath.Join(dir, "demo"), Info: filepath.Join(dir, "info"),
	})
	if demo != nil {
		defer demo.Close()
	}
	if err != nil {
		return err
	}
	s, err := newSite(start, demo, o)
	if err != nil {
		return err
	}
	if s.browser, err = chromium.Start(); err != nil {
		return err
	}
	defer s.browser.Close()

	var results []result
	for _, pages := range []int{1, 0, o.pages} {
		r, err := s.measure(ctx, pages)
		if err != nil {
			return fmt.Errorf("phase with %d pages: %w", pages, err)
		}
		results = append(results, r)
	}
	fmt.Printf("%d check-ins per second for %s in each phase, %d days of history\n", o.rate, o.phase, o.history)
	return printResults(results[1], results[0], results[2])
}

// printResults prints each phase, and what its pages add to the CPU time of the phase without pages.
func printResults(without result, with ...result) error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "pages\tp50 ms\tp99 ms\tnever shown\tmax rows\trequests/s of a page\tnode CPU %\tfor the pages\t")
	fmt.Fprintf(w, "0\t\t\t\t\t\t%.1f\t\t\n", without.cpuPercent)
	for _, r := range with {
		fmt.Fprintf(w, "%d\t%.0f\t%.0f\t%d\t%d\t%.1f\t%.1f\t%.1f\t\n", r.pages, r.percentile(50), r.percentile(99),
			r.neverShown, r.maxRows, r.requestRate, r.cpuPercent, r.cpuPercent-without.cpuPercent)
	}
	return w.Flush()
}
