// Command restart measures the CPU time that a node with years of history needs from startup to its first decision.
//
//	go run ./tests/bench/restart -pupils 1500 -years 4
//
// It runs one in-process node with fsync. The history is stored in batches. After several starts, the
// command adds days as they come from a gate, with one check-in per log entry, until the log reaches the maximum length
// that a node allows.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
)

// longestLog is the default of cluster.SnapshotPolicy.Entries, and the entries that may come during that snapshot.
const longestLog = 15_000

func main() {
	var s school
	flag.IntVar(&s.pupils, "pupils", 1500, "pupils, who check in twice a day")
	years := flag.Int("years", 4, "school years of 200 days")
	rounds := flag.Int("rounds", 3, "starts of each kind")
	flag.StringVar(&s.dir, "dir", "", "new data directory, which is kept (default: a temporary one)")
	flag.Parse()
	if err := run(&s, *years*daysAYear, *rounds); err != nil {
		fmt.Fprintln(os.Stderr, "restart:", err)
		os.Exit(1)
	}
}

func run(s *school, days, rounds int) (err error) {
	if s.pupils < 1 || days < 1 {
		return errors.New("the school needs pupils and years")
	}
	if s.dir == "" {
		s.dir, err = os.MkdirTemp("", "hadir-restart-")
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(s.dir)) }()
	}
	further := longestLog / s.perDay()
	s.begin(days + further)

	if err := s.storeInBatches(days); err != nil {
		return err
	}
	if err := s.snapshot(); err != nil {
		return err
	}
	if err := s.measure("start", rounds); err != nil {
		return err
	}
	if err := s.passGate(further); err != nil {
		return err
	}
	return s.measure(fmt.Sprintf("start after %d more entries", further*s.perDay()), rounds)
}

// measure starts and stops the node some times, and prints the cost of each start.
func (s *school) measure(what string, rounds int) error {
	for range rounds {
		runtime.GC()
		before, err := processorTime()
		if err != nil {
			return err
		}
		began := time.Now()
		err = withNode(s.config(), func(ctx context.Context, n *cluster.Node) error {
			_, err := propose(ctx, n, attendance.SystemCommand("n1", "", attendance.Audit{Action: "bench.started"}))
			if err != nil {
				return err
			}
			after, err := processorTime()
			if err != nil {
				return err
			}
			fmt.Printf("%s, with %d check-ins: %.2f s of processor time, %.2f s by the clock\n",
				what, s.day*s.perDay(), (after - before).Seconds(), time.Since(began).Seconds())
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func processorTime() (time.Duration, error) {
	var u syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), err
}

// config returns that of a node at the present time of the school.
func (s *school) config() cluster.Config {
	return cluster.Config{
		Name: "n1", DataDir: s.dir, PeerAddr: "127.0.0.1:0", GossipAddr: "127.0.0.1:0", BootstrapExpect: 1,
		Keys: transport.DevelopmentKeys(), Version: "bench", Clock: pastClock{ago: s.ago}, Rand: rand.Reader,
		Halt: func(err error) { fmt.Fprintln(os.Stderr, "restart: halted:", err); os.Exit(1) },
		Log:  slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
	}
}

// pastClock is behind the system's clock.
type pastClock struct {
	clock.System
	ago time.Duration
}

// Now implements clock.Clock.
func (c pastClock) Now() time.Time { return time.Now().Add(-c.ago) }

// withNode starts a node, calls f, and stops the node.
func withNode(cfg cluster.Config, f func(context.Context, *cluster.Node) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	defer cancel()
	n, err := cluster.Start(ctx, cfg)
	if err != nil {
		return err
	}
	return errors.Join(f(ctx, n), n.Shutdown(ctx))
}

func propose(ctx context.Context, n *cluster.Node, c attendance.Command) (cluster.Result, error) {
	return n.Propose(ctx, cluster.Request{Command: c, ReceivedAt: n.Clock().Now()})
}
