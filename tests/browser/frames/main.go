// Command frames measures whether a page renders smoothly while check-ins arrive.
//
//	go run ./tests/browser/frames [-page /dashboard] [-slow 1] [-pupils 1500] [-rate 25] [-bin path]
//
// It runs three nodes on this machine and opens the dashboard or the cluster page in a headless Chromium without
// GPU, whose processor may be slowed down by a factor. Check-ins arrive at a fixed rate, and all are accepted. The
// output has the frames per second, the longest time between two frames, the number of elements on the page,
// and the cost of an update of the dashboard. The command fails when a cell of the dashboard stays empty, when the
// page grows, or when the average is below 50 frames per second.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"time"

	"hadir/client/api"
	"hadir/tests/browser/chromium"
	"hadir/tests/system/harness"
)

type config struct {
	page         string
	slow         float64
	pupils, rate int
	bin          string
}

const dashboard = "/dashboard"

func main() {
	var c config
	flag.StringVar(&c.page, "page", dashboard, "/dashboard or /cluster")
	flag.Float64Var(&c.slow, "slow", 1, "how much slower than this machine the browser is")
	flag.IntVar(&c.pupils, "pupils", 1500, "pupils, each of whom checks in once")
	flag.IntVar(&c.rate, "rate", 25, "check-ins per second")
	flag.StringVar(&c.bin, "bin", "", "binary to measure (default: built from this source)")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, c)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "frames:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, c config) (err error) {
	if c.pupils < 1 || c.rate < 1 {
		return errors.New("-pupils and -rate must be at least 1")
	}
	dir, err := os.MkdirTemp("", "hadir-frames-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if c.bin == "" {
		if c.bin, err = harness.Build(ctx, dir, false); err != nil {
			return err
		}
	}
	cluster, err := harness.New(harness.Options{Bin: c.bin, Dir: filepath.Join(dir, "nodes"), Students: c.pupils, ClassSize: 36})
	if err != nil {
		return err
	}
	defer cluster.Close()
	if err := cluster.Up(ctx); err != nil {
		return err
	}
	browser, err := chromium.Start()
	if err != nil {
		return err
	}
	defer browser.Close()
	page, err := open(ctx, browser, cluster.Nodes[0].URL, c)
	if err != nil {
		return err
	}
	if _, err := chromium.Eval[bool](page, countFrames); err != nil {
		return err
	}
	began := time.Now()
	if err := sendCheckIns(ctx, cluster, c); err != nil {
		return err
	}
	took := time.Since(began)
	if c.page == dashboard {
		waiting, end := context.WithTimeout(ctx, 30*time.Second)
		defer end()
		if err := page.Await(waiting, fmt.Sprintf("document.querySelectorAll('.cells .present').length === %d", c.pupils)); err != nil {
			return err
		}
	}
	s, err := chromium.Eval[counts](page, "window.seen")
	if err != nil {
		return err
	}
	return s.report(c, took, page.Faults())
}

// open signs the administrator in and opens the page.
func open(ctx context.Context, b *chromium.Browser, base string, c config) (*chromium.Page, error) {
	display := chromium.Desktop
	display.Motion = true
	d, err := b.Device(display)
	if err != nil {
		return nil, err
	}
	p, err := d.Page()
	if err != nil {
		return nil, err
	}
	if _, err := p.Open(base + "/?lang=en"); err != nil {
		return nil, err
	}
	if err := errors.Join(p.Type("#login", harness.AdminEmail), p.Type("#password", harness.AdminPassword), p.Click("button.main")); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	if err := p.Await(ctx, "document.querySelector('nav.rail')"); err != nil {
		return nil, err
	}
	if _, err := p.Open(base + c.page); err != nil {
		return nil, err
	}
	return p, errors.Join(p.Await(ctx, "document.querySelector('.cells, #lanes .bars')"), p.SetSlowdown(c.slow))
}

// countFrames makes the page count frames per second and elements, and time the updates of the
// dashboard: from parsing the response to the end of the layout.
const countFrames = `(() => {
	const seen = (window.seen = { frames: [], longest: 0, updates: [], elements: 0 });
	const parse = DOMParser.prototype.parseFromString;
	DOMParser.prototype.parseFromString = function (html, type) {
		const start = performance.now();
		if (html.includes('class="cells"')) queueMicrotask(() => {
			document.body.getBoundingClientRect();
			seen.updates.push(performance.now() - start);
		});
		return parse.call(this, html, type);
	};
	let last = performance.now(), second = last, count = 0;
	const frame = (now) => {
		seen.longest = Math.max(seen.longest, now - last);
		last = now;
		count += 1;
		if (now - second >= 1000) {
			seen.frames.push((count * 1000) / (now - second));
			seen.elements = Math.max(seen.elements, document.querySelectorAll(":not(.cells i)").length);
			[second, count] = [now, 0];
		}
		requestAnimationFrame(frame);
	};
	requestAnimationFrame(frame);
	return true;
})()`

// counts is what the page has counted.
type counts struct {
	Frames   []float64 `json:"frames"`  // in each second
	Longest  float64   `json:"longest"` // ms between two frames
	Updates  []float64 `json:"updates"` // ms
	Elements int       `json:"elements"`
}

// sendCheckIns sends check-ins at a fixed rate, without waiting for responses.
func sendCheckIns(ctx context.Context, cluster *harness.Cluster, c config) error {
	ticker := time.NewTicker(time.Second / time.Duration(c.rate))
	defer ticker.Stop()
	failed := make(chan error, c.pupils)
	for _, i := range rand.Perm(c.pupils) { // so that many classes change at once
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		checkIn := api.CheckIn{Type: "in", UserID: uint64(harness.FirstStudent + i)}
		at := cluster.At(cluster.Nodes[i%len(cluster.Nodes)])
		go func() {
			resp, err := at.Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), checkIn)
			if err == nil && resp.Status != http.StatusCreated {
				err = fmt.Errorf("check-in was not accepted: %s", resp)
			}
			failed <- err
		}()
	}
	var err error
	for range c.pupils {
		err = errors.Join(err, <-failed)
	}
	return err
}

// Limits: elements on the page besides cells, and frames per second.
const (
	maxElements = 800
	minFrames   = 50
)

func (s *counts) report(c config, took time.Duration, faults []string) error {
	if len(s.Frames) == 0 {
		return errors.New("no frame was rendered")
	}
	sum := 0.0
	for _, f := range s.Frames {
		sum += f
	}
	average := sum / float64(len(s.Frames))
	sorted := slices.Sorted(slices.Values(s.Frames))
	fmt.Printf("%d cores, %d check-ins in %.1f s (%.1f/s)\n", runtime.NumCPU(), c.pupils, took.Seconds(), float64(c.pupils)/took.Seconds())
	fmt.Printf("frames per second: average %.1f, median %.1f, worst %.1f in %d seconds; longest time between two %.0f ms\n",
		average, sorted[len(sorted)/2], sorted[0], len(sorted), s.Longest)
	fmt.Printf("at most %d elements on the page\n", s.Elements)
	if n := len(s.Updates); n > 0 {
		slices.Sort(s.Updates)
		fmt.Printf("%d updates: median %.1f ms, 95th percentile %.1f ms, longest %.1f ms\n", n, s.Updates[n/2], s.Updates[n*95/100], s.Updates[n-1])
	}
	var err error
	for _, f := range faults {
		err = errors.Join(err, errors.New(f))
	}
	switch {
	case s.Elements > maxElements:
		err = errors.Join(err, fmt.Errorf("the page grew to %d elements", s.Elements))
	case average < minFrames:
		err = errors.Join(err, fmt.Errorf("%.1f frames per second, want at least %d", average, minFrames))
	}
	return err
}
