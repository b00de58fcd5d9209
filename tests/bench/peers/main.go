package main

import (
	"cmp"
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
	"github.com/hadir-school/hadir/tests/bench/slow"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// config are the flags.
type config struct {
	dir      string
	rounds   int
	clients  []int
	duration time.Duration
	people   int
	rate     int
	busy     int
	hadir    []system
	systems  []string
}

// system is what is compared.
type system struct {
	name  string
	start func(ctx context.Context, dir string, on disks) (*cluster, error)
}

// cluster is a running system. Fields that the measurement does not use may be empty.
type cluster struct {
	procs  []*harness.Proc // by node
	nodes  []api.Client    // for their metrics
	people []uint64
	leader func(context.Context) (node int, err error)
	// send returns a function for bench.Run with a number of clients.
	send func(clients int) func(ctx context.Context, client int) (status int, err error)
	// write sends one write to a node, and may be called concurrently.
	write func(ctx context.Context, node int) (status int, err error)
	term  func(ctx context.Context, node int) (uint64, error)
	stop  func()

	peerAddresses []string // at which the nodes listen for each other
	disks         disks
}

// measurement is one of the measurements that this command can run.
type measurement struct {
	name    string
	peer    system
	columns []string // the first one is compared
	run     func(ctx context.Context, c config, running *cluster, dir string, add func(row string, values ...float64)) error

	duration     time.Duration // replaces defaultDuration
	needsDisks   bool
	needsLink    bool
	isConcurrent bool // all systems run at the same time
	showsMaxima  bool // for targets that must hold in every round
}

const defaultDuration = 5 * time.Second

var etcd = system{"etcd", startEtcd}

var measurements = []measurement{
	{name: "checkins", peer: etcd, run: checkIns, columns: []string{
		"per second", "p50 ms", "p99 ms", "CPU µs each", "MiB", "without files", "flushes each", "kB written each",
		"allocations each",
	}},
	{name: "cost", peer: etcd, run: cost, isConcurrent: true, columns: []string{"CPU µs each", "allocations each"}},
	{name: "stream", peer: system{"bare server", startBare}, run: stream, columns: []string{
		"p99 ms", "p50 ms", "max ms",
	}},
	{name: "failover", peer: etcd, run: failover, columns: []string{"longest gap ms", "failed requests"}},
	{name: "freeze", peer: etcd, run: freeze, columns: []string{"longest gap ms", "failed requests"}},
	{name: "idle", peer: etcd, run: idle, columns: []string{
		"CPU ms per second", "kB per second", "packets per second",
	}},
	slowFailover(30 * time.Millisecond),
	slowFailover(100 * time.Millisecond),
	slowFailover(300 * time.Millisecond),
	slowLink("slow-link", 0),
	slowLink("lossy-link", 0.01),
	{
		name: "slow-leader", peer: etcd, run: slowLeader, duration: time.Minute, needsDisks: true, showsMaxima: true,
		columns: slices.Concat(steadyColumns, []string{"failed at fast nodes", "last of those sent at s"}),
	},
	{name: "checkins-10ms", peer: etcd, run: slowCheckIns, needsDisks: true, showsMaxima: true, columns: []string{
		"per second", "p50 ms", "p99 ms", "syncs per write and node", "failed", "duplicates",
	}},
	{name: "busy", peer: etcd, run: busy, duration: 150 * time.Second, showsMaxima: true, columns: steadyColumns},
}

// The names under which this binary starts itself as a peer.
const (
	asEtcd = "run-etcd"
	asBare = "run-bare"
)

func main() {
	slow.RunWrapper()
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
		c.hadir = append(c.hadir, system{name, func(ctx context.Context, dir string, on disks) (*cluster, error) {
			return startHadir(ctx, bin, dir, c.people, on)
		}})
		return nil
	})
	flag.Func("systems", "comma-separated systems; ratios refer to the first (default: all)", func(s string) error {
		c.systems = strings.Split(s, ",")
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
	flag.DurationVar(&c.duration, "duration", 0, "length of each measurement (default: 5s, or up to 5m for a slow one)")
	flag.IntVar(&c.rate, "rate", 10, "writes per second of a steady load")
	flag.IntVar(&c.busy, "busy", 40, "number of CPU-bound processes in the measurement busy")
	flag.IntVar(&c.people, "people", 60_000, "people of hadir; each has two check-ins that are no duplicates")
	flag.Parse()
	if len(c.hadir) == 0 || c.rounds < 1 || c.rate < 1 || c.busy < 0 || c.duration < 0 || flag.NArg() == 0 {
		return fmt.Errorf("usage: peers -hadir PROGRAM [flags] %s …", measurementNames())
	}
	return c.measureAll(ctx, flag.Args())
}

func measurementNames() string {
	var names []string
	for _, m := range measurements {
		names = append(names, m.name)
	}
	return strings.Join(names, "|")
}

func (c config) measureAll(ctx context.Context, names []string) error {
	var selected []measurement
	for _, name := range names {
		i := slices.IndexFunc(measurements, func(m measurement) bool { return m.name == name })
		if i < 0 {
			return fmt.Errorf("unknown measurement %q: want %s", name, measurementNames())
		}
		selected = append(selected, measurements[i])
	}
	if slices.ContainsFunc(selected, func(m measurement) bool { return m.needsLink }) {
		if err := slow.IsolateNetwork(); err != nil {
			return err
		}
	}

	tmp, err := os.MkdirTemp(c.dir, "hadir-peers-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	c.dir = tmp
	for _, m := range selected {
		if err := c.measure(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// systemsOf returns the systems that take part in a measurement.
func (c config) systemsOf(m measurement) ([]system, error) {
	all := append([]system{m.peer}, c.hadir...)
	if c.systems == nil {
		return all, nil
	}
	var selected []system
	for _, name := range c.systems {
		i := slices.IndexFunc(all, func(s system) bool { return s.name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown or repeated system %q: want %s or a name from -hadir", name, m.peer.name)
		}
		selected = append(selected, all[i])
		all = slices.Delete(all, i, i+1)
	}
	return selected, nil
}

// measure runs all rounds of a measurement and prints the result.
func (c config) measure(ctx context.Context, m measurement) error {
	systems, err := c.systemsOf(m)
	if err != nil {
		return err
	}
	c.duration = cmp.Or(c.duration, m.duration, defaultDuration)

	t := table{measurement: m, reference: systems[0].name}
	for round := range c.rounds {
		if err := c.measureRound(ctx, m, systems, &t); err != nil {
			return fmt.Errorf("%s, round %d: %w", m.name, round+1, err)
		}
		slices.Reverse(systems) // so that none profits from its place
	}
	return t.write(os.Stdout)
}

// measureRound measures each system once.
func (c config) measureRound(ctx context.Context, m measurement, systems []system, t *table) error {
	if m.isConcurrent {
		return c.measureTogether(ctx, m, systems, t)
	}
	for _, s := range systems {
		fmt.Fprintf(os.Stderr, "%s: %s\n", m.name, s.name)
		if err := c.measureOnce(ctx, m, s, t); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}

func (c config) measureOnce(ctx context.Context, m measurement, s system, t *table) (err error) {
	var on disks
	if m.needsDisks {
		on, err = newDisks()
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, on.close()) }()
	}

	dir := filepath.Join(c.dir, "data")
	defer os.RemoveAll(dir)
	running, err := s.start(ctx, dir, on)
	if err != nil {
		return err
	}
	defer running.stop()
	running.disks = on

	return m.run(ctx, c, running, dir, func(row string, values ...float64) {
		fmt.Fprintf(os.Stderr, "  %s: %.5g\n", row, values)
		t.add(row, s.name, values)
	})
}
