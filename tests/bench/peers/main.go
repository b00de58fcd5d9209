package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// config are the flags.
type config struct {
	dir      string
	rounds   int
	clients  []int
	duration time.Duration
	people   int
	hadir    []system
}

// system is what is compared.
type system struct {
	name  string
	start func(ctx context.Context, dir string) (*cluster, error)
}

// cluster is a running system. Fields that the measurement does not use may be empty.
type cluster struct {
	procs  []*harness.Proc // by node
	nodes  []api.Client    // for their metrics
	people []uint64
	leader func(context.Context) (node int, err error)
	// send returns a function for bench.Run with a number of clients.
	send func(clients int) func(ctx context.Context, client int) (status int, err error)
	stop func()
}

// measurement is one of those that this program can do.
type measurement struct {
	name    string
	peer    system
	columns []string // the first one is compared
	run     func(ctx context.Context, c config, running *cluster, dir string, add func(row string, values ...float64)) error
}

var measurements = []measurement{
	{"checkins", system{"etcd", startEtcd}, []string{
		"per second", "p50 ms", "p99 ms", "CPU s per 1000", "MiB", "without files", "flushes each", "kB written each",
	}, checkIns},
	{"stream", system{"bare server", startBare}, []string{"p99 ms", "p50 ms", "max ms"}, stream},
	{"failover", system{"etcd", startEtcd}, []string{"longest gap ms", "failed requests"}, failover},
	{"freeze", system{"etcd", startEtcd}, []string{"longest gap ms", "failed requests"}, freeze},
	{"idle", system{"etcd", startEtcd}, []string{"CPU ms per second", "kB per second", "packets per second"}, idle},
}

// The names under which this program starts itself as a peer.
const (
	asEtcd = "run-etcd"
	asBare = "run-bare"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	switch {
	case len(os.Args) > 1 && os.Args[1] == asEtcd:
		stop()
		etcdmain.Main(os.Args[1:])
	case len(os.Args) == 3 && os.Args[1] == asBare:
		err = serveBare(os.Args[2])
	default:
		err = compare(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func compare(ctx context.Context) error {
	c := config{clients: []int{1, 16, 64, 256, 1024}}
	flag.StringVar(&c.dir, "dir", "", "directory on the disk to measure (default: a temporary directory)")
	flag.Func("hadir", "program to measure, or name=program; repeat it to compare versions", func(s string) error {
		name, bin, named := strings.Cut(s, "=")
		if !named {
			name, bin = "hadir", s
		}
		c.hadir = append(c.hadir, system{name, func(ctx context.Context, dir string) (*cluster, error) {
			return startHadir(ctx, bin, dir, c.people)
		}})
		return nil
	})
	flag.IntVar(&c.rounds, "rounds", 5, "number of rounds")
	flag.Func("clients", "numbers of concurrent clients (default 1,16,64,256,1024)", func(s string) (err error) {
		c.clients = nil
		for part := range strings.SplitSeq(s, ",") {
			n, failed := strconv.ParseUint(part, 10, 14)
			c.clients = append(c.clients, int(n))
			err = errors.Join(err, failed)
		}
		return err
	})
	flag.DurationVar(&c.duration, "duration", 5*time.Second, "length of each measurement")
	flag.IntVar(&c.people, "people", 60_000, "people of hadir; each has two check-ins that are no duplicates")
	flag.Parse()
	if len(c.hadir) == 0 || c.rounds < 1 || flag.NArg() == 0 {
		return errors.New("usage: peers -hadir PROGRAM [flags] checkins|stream|failover|freeze|idle …")
	}
	tmp, err := os.MkdirTemp(c.dir, "hadir-peers-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	c.dir = tmp
	for _, name := range flag.Args() {
		i := slices.IndexFunc(measurements, func(m measurement) bool { return m.name == name })
		if i < 0 {
			return fmt.Errorf("%s: want checkins, stream, failover, freeze or idle", name)
		}
		if err := c.measure(ctx, measurements[i]); err != nil {
			return err
		}
	}
	return nil
}

// measure runs all rounds of a measurement and prints the result.
func (c config) measure(ctx context.Context, m measurement) error {
	systems := append([]system{m.peer}, c.hadir...)
	t := table{measurement: m}
	for round := range c.rounds {
		for _, s := range systems {
			fmt.Fprintf(os.Stderr, "%s, round %d of %d: %s\n", m.name, round+1, c.rounds, s.name)
			if err := c.measureOnce(ctx, m, s, &t); err != nil {
				return fmt.Errorf("%s, %s: %w", m.name, s.name, err)
			}
		}
		slices.Reverse(systems) // so that none profits from its place
	}
	return t.write(os.Stdout)
}

func (c config) measureOnce(ctx context.Context, m measurement, s system, t *table) error {
	dir := filepath.Join(c.dir, "data")
	defer os.RemoveAll(dir)
	running, err := s.start(ctx, dir)
	if err != nil {
		return err
	}
	defer running.stop()
	return m.run(ctx, c, running, dir, func(row string, values ...float64) { t.add(row, s.name, values) })
}
