// Command grow measures how soon a server that is added to the demo receives check-ins.
//
// It starts a demo with sample history and a running morning. Each round adds a fourth and a fifth server, and removes
// both again. It reports the time from each request until the load balancer includes the new server, which then votes.
// It fails if that exceeds the target, or if a request of the morning fails while a server joins.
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

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	target  = 15 * time.Second
	timeout = 3 * time.Minute // of the start, and of each round
)

var (
	program = flag.String("hadir", "bin/hadir", "binary")
	rounds  = flag.Int("rounds", 3, "number of rounds")
	history = flag.Int("history", 30, "days of sample history, which a new server must copy")
)

func main() {
	flag.Parse()
	if *rounds < 1 {
		log.Fatal("-rounds must be at least 1")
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
	port, err := ports.Free(harness.DemoPorts(5))
	if err != nil {
		return err
	}

	start, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// Valid with an error: the processes of a demo that is not ready may run.
	demo, err := harness.StartDemo(start, harness.DemoOptions{
		Bin: *program, Nodes: 3, Port: port, History: *history, Full: true,
		Dir: filepath.Join(dir, "demo"), Info: filepath.Join(dir, "info"),
	})
	if demo != nil {
		defer demo.Close()
	}
	if err != nil {
		return err
	}
	admin, err := demo.SignIn(start, "admin")
	if err != nil {
		return err
	}

	b := &bench{demo: demo, admin: admin, nodes: []string{"n1", "n2", "n3"}}
	if err := b.startMorning(start); err != nil {
		return err
	}
	return b.measure(ctx)
}

type bench struct {
	demo  *harness.Demo
	admin api.Client
	nodes []string

	times  []time.Duration // of each server that was added
	failed int             // requests, while the servers joined
}

// counts are the totals of the morning.
type counts struct{ Sent, Accepted, Failed int }

func (b *bench) counts(ctx context.Context) (c counts, err error) {
	err = b.admin.Get(ctx, "/demo/morning", &c)
	return c, err
}

// startMorning returns when the morning has recorded a check-in.
func (b *bench) startMorning(ctx context.Context) error {
	if err := b.admin.Call(ctx, http.MethodPost, "/demo/morning/start", "", nil, nil); err != nil {
		return err
	}
	return api.Await(ctx, func() error {
		c, err := b.counts(ctx)
		if err != nil {
			return err
		}
		if c.Accepted == 0 {
			return errors.New("the morning records nothing")
		}
		return nil
	})
}

func (b *bench) measure(ctx context.Context) error {
	fmt.Println("node  servers  serving after s  check-ins  failed requests")
	for i := range *rounds {
		if err := b.runRound(ctx); err != nil {
			return fmt.Errorf("round %d: %w", i+1, err)
		}
	}

	slowest := slices.Max(b.times)
	fmt.Printf("%d servers: median %.1f s, max %.1f s, failed requests %d\n",
		len(b.times), harness.Median(b.times).Seconds(), slowest.Seconds(), b.failed)
	if slowest > target || b.failed > 0 {
		return fmt.Errorf("the target is %s without a failed request", target)
	}
	return nil
}

func (b *bench) runRound(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for _, step := range []func(context.Context) error{b.add, b.add, b.removeLast, b.removeLast} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) add(ctx context.Context) error {
	before, err := b.counts(ctx)
	if err != nil {
		return err
	}
	began := time.Now()
	var list struct{ Servers []struct{ ID string } }
	if err := b.admin.Call(ctx, http.MethodPost, "/demo/servers", "", nil, &list); err != nil {
		return err
	}
	node := list.Servers[len(list.Servers)-1].ID
	b.nodes = append(b.nodes, node)
	if err := b.demo.AwaitServing(ctx, b.admin, b.nodes...); err != nil {
		return err
	}
	took := time.Since(began)

	after, err := b.counts(ctx)
	if err != nil {
		return err
	}
	sent, failed := after.Sent-before.Sent, after.Failed-before.Failed
	if sent == 0 {
		return errors.New("the morning has stopped sending check-ins: use fewer rounds")
	}
	b.times, b.failed = append(b.times, took), b.failed+failed
	fmt.Printf("%-4s  %7d  %15.1f  %9d  %15d\n", node, len(b.nodes), took.Seconds(), sent, failed)
	return nil
}

func (b *bench) removeLast(ctx context.Context) error {
	last := len(b.nodes) - 1
	if err := b.admin.Call(ctx, http.MethodDelete, "/demo/servers/"+b.nodes[last], "", nil, nil); err != nil {
		return err
	}
	b.nodes = b.nodes[:last]
	return b.demo.AwaitServing(ctx, b.admin, b.nodes...)
}
