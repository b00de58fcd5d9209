// Command restart measures how long a node with many records takes from its start to its first
// decision.
//
//	go run ./tests/bench/restart -records 1000000
//
// It creates the records through Propose on one node in this process, with fsync, and then restarts
// the node several times.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func main() {
	records := flag.Int("records", 100_000, "attendance records to create first")
	rounds := flag.Int("rounds", 5, "restarts")
	dir := flag.String("dir", "", "data directory, which is kept (default: a temporary one)")
	flag.Parse()
	if err := run(*records, *rounds, *dir); err != nil {
		fmt.Fprintln(os.Stderr, "restart:", err)
		os.Exit(1)
	}
}

func run(records, rounds int, dir string) (err error) {
	if dir == "" {
		if dir, err = os.MkdirTemp("", "hadir-restart-"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	}
	n, _, err := start(dir)
	if err != nil {
		return err
	}
	if err := fill(n, records); err != nil {
		return errors.Join(err, n.Shutdown(context.Background()))
	}
	var took []time.Duration
	for range rounds {
		if err := n.Shutdown(context.Background()); err != nil {
			return err
		}
		var d time.Duration
		if n, d, err = start(dir); err != nil {
			return err
		}
		took = append(took, d)
	}
	fmt.Printf("%d records: start to first decision median %s, longest %s, %d restarts\n",
		records, harness.Median(took).Round(time.Millisecond), slices.Max(took).Round(time.Millisecond), rounds)
	return n.Shutdown(context.Background())
}

// start starts a node and returns it with the time until its first decision.
func start(dir string) (*cluster.Node, time.Duration, error) {
	begin := time.Now()
	n, err := cluster.Start(context.Background(), cluster.Config{
		Name: "n1", DataDir: dir, PeerAddr: "127.0.0.1:0", GossipAddr: "127.0.0.1:0", BootstrapExpect: 1,
		Keys: transport.DevelopmentKeys(), Version: "bench", Clock: clock.System{}, Rand: rand.Reader,
		Halt: func(err error) { fmt.Fprintln(os.Stderr, "restart: halted:", err); os.Exit(1) },
		Log:  slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, 0, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_, err = n.Propose(ctx, request(attendance.Audit{Action: "bench.started"}, "", 0))
	return n, time.Since(begin), err
}

func request(body attendance.Body, key string, user uint64) cluster.Request {
	p := attendance.Principal{Kind: attendance.SystemPrincipal}
	if user > 0 {
		p = attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	}
	return cluster.Request{ReceivedAt: time.Now(), Command: attendance.Command{Principal: p, Key: key, Node: "n1", Body: body}}
}

// fill creates users and their check-ins until there are enough records.
func fill(n *cluster.Node, records int) error {
	var have uint64
	if _, err := n.Read(context.Background(), cluster.Read{}, func(tx *store.ReadTx) error {
		have = tx.Meta().Records
		return nil
	}); err != nil {
		return err
	}
	const workers = 512
	var next atomic.Int64
	var wg sync.WaitGroup
	errs := make([]error, workers)
	begin := time.Now()
	for w := range workers {
		wg.Go(func() {
			for have+uint64(next.Load()) < uint64(records) {
				if errs[w] = createPerson(n, &next); errs[w] != nil {
					return
				}
			}
		})
	}
	wg.Wait()
	fmt.Printf("%d records created in %s\n", next.Load(), time.Since(begin).Round(time.Second))
	return errors.Join(errs...)
}

// createPerson creates a user with eight records.
func createPerson(n *cluster.Node, created *atomic.Int64) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	id := rand.Text()
	r, err := n.Propose(ctx, request(attendance.PutUser{Name: "Person", Email: id + "@example.test", Role: attendance.Student, Active: new(true)}, "", 0))
	if err != nil {
		return err
	}
	for _, kind := range []attendance.Kind{attendance.In, attendance.Out} {
		// Four check-ins with more than a window between them, as an outbox may deliver them.
		for back := range 4 {
			checkIn := request(attendance.CheckIn{UserID: r.Outcome.ID, Kind: kind}, rand.Text(), r.Outcome.ID)
			checkIn.ReceivedAt = checkIn.ReceivedAt.Add(-time.Duration(back) * 10 * time.Minute)
			out, err := n.Propose(ctx, checkIn)
			if err != nil {
				return err
			}
			if out.Outcome.Status != attendance.AcceptedStatus {
				return fmt.Errorf("check-in was %s (%s)", out.Outcome.Status, out.Outcome.Reason)
			}
			created.Add(1)
		}
	}
	return nil
}
