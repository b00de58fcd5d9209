// Command photos measures what the photos of letters cost, on real processes.
//
//	go run ./tests/bench/photos size checkins link memory
//
// The measurements are:
//
//   - size: the state and a backup of three nodes, without and with photos.
//   - checkins: the latency of check-ins, without photos and while they arrive.
//   - link: elections while photos arrive, and all traffic between the nodes shares one thin link. It requires unshare,
//     ip, and either root or user namespaces.
//   - memory: one node with the settings of a hosted school, while several photos of 12 megapixels arrive at once.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/tests/bench/slow"
)

// config contains the flags.
type config struct {
	bin             string
	people, photos  int
	rate, perMinute int
	kbit, atOnce    int
	duration        time.Duration
	isUnscaled      bool
}

var measurements = map[string]func(context.Context, config, string) error{
	"size": measureSize, "checkins": measureCheckIns, "link": measureLink, "memory": measureMemory,
}

func main() {
	var c config
	flag.StringVar(&c.bin, "hadir", "bin/hadir", "program to measure")
	flag.IntVar(&c.people, "people", 1500, "number of pupils")
	flag.IntVar(&c.photos, "photos", 300, "stored photos, for size")
	flag.IntVar(&c.rate, "rate", 10, "check-ins per second")
	flag.IntVar(&c.perMinute, "per-minute", 20, "photos per minute beside the check-ins")
	flag.DurationVar(&c.duration, "duration", time.Minute, "length of each load")
	flag.BoolVar(&c.isUnscaled, "unscaled", false, "send 12 megapixels beside the check-ins, as without JavaScript")
	flag.IntVar(&c.kbit, "kbit", 1000, "speed of the link, in kbit/s")
	flag.IntVar(&c.atOnce, "at-once", 8, "simultaneous uploads, for memory")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, c, flag.Args())
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "photos:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, c config, names []string) error {
	isUnknown := func(name string) bool { return measurements[name] == nil }
	if len(names) == 0 || slices.ContainsFunc(names, isUnknown) || min(c.rate, c.perMinute, c.kbit, c.atOnce) < 1 {
		return errors.New("usage: photos [flags] size|checkins|link|memory …")
	}
	if slices.Contains(names, "link") {
		if err := slow.IsolateNetwork(); err != nil {
			return err
		}
	}

	for _, name := range names {
		dir, err := os.MkdirTemp("", "hadir-photos-")
		if err != nil {
			return err
		}
		if err := errors.Join(measurements[name](ctx, c, dir), os.RemoveAll(dir)); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
