// Command morning benchmarks a school morning with real processes, on Linux. The workload includes a year of history,
// card scans at four gates, leave notes, and open pages that refresh as in a browser.
//
// It reports the nodes' CPU time and memory, the latency from a card scan to the teacher's screen, and the cost of
// individual requests. It also follows the links of the pages in every role, and lists the most expensive ones.
//
// In a history of several years, a third of the pupils leave each year. With -days 2190 and -pupils 15000, the state
// takes 12 GB, and building and restoring it takes about two hours.
//
// Given several binaries, it measures them alternately, each on its own copy of the school. The first binary
// determines which addresses are listed. All results are medians over the rounds.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// options are the flags.
type options struct {
	pupils, pages, days, nodes, rounds int
	dearest                            int
	level                              uint
	phase                              time.Duration
	programs, parts                    []string
}

func main() {
	var o options
	flag.IntVar(&o.pupils, "pupils", 1_500, "pupils, in classes of 36")
	flag.IntVar(&o.pages, "pages", 40, "open class pages, each of its own teacher")
	flag.IntVar(&o.days, "days", 365, "days of history")
	flag.IntVar(&o.nodes, "nodes", 1, "nodes")
	flag.IntVar(&o.rounds, "rounds", 3, "rounds")
	flag.IntVar(&o.dearest, "dearest", 10, "how many of the dearest addresses are measured")
	flag.DurationVar(&o.phase, "phase", 10*time.Second, "length of each phase of the rush")
	flag.UintVar(&o.level, "level", uint(attendance.Level), "command level of the history; all binaries must know it")
	programs := flag.String("hadir", "bin/hadir", "programs, separated by commas")
	parts := flag.String("only", "addresses,reports,rush,refreshes,recaps,lessons,flood", "parts, separated by commas")
	flag.Parse()
	o.programs, o.parts = strings.Split(*programs, ","), strings.Split(*parts, ",")

	dir, err := os.MkdirTemp("", "hadir-bench-")
	if err == nil {
		err = errors.Join(run(context.Background(), dir, o), os.RemoveAll(dir))
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, dir string, o options) error {
	if classes := o.pupils / largeschool.ClassSize; o.pages > classes {
		return fmt.Errorf("%d pupils fill only %d classes: open fewer pages", o.pupils, classes)
	}
	for _, part := range o.parts {
		if measurements[part] == nil && part != addresses {
			return fmt.Errorf("unknown part %q: -help lists the parts", part)
		}
	}

	s, err := o.school()
	if err != nil {
		return err
	}
	backup, err := s.Backup(ctx, dir)
	if err != nil {
		return err
	}
	results := table{values: make(map[string][][]float64), columns: o.programs}
	var sites []*site
	for i, program := range o.programs {
		c, err := harness.New(harness.Options{Bin: program, Dir: filepath.Join(dir, fmt.Sprint(i)), Nodes: o.nodes})
		if err != nil {
			return err
		}
		defer c.Close()
		at := &site{Cluster: c, School: s, options: o, report: func(row string, v float64) { results.add(row, i, v) }}
		if err := at.open(ctx, backup); err != nil {
			return fmt.Errorf("%s: %w", program, err)
		}
		sites = append(sites, at)
	}
	err = o.measure(ctx, sites)
	fmt.Printf("%d pupils, %d days, %d class pages, %d nodes\n", o.pupils, o.days, o.pages, o.nodes)
	return errors.Join(results.print(), err) // a failure leaves the figures before it
}

// school returns a school in a time zone whose clocks now show a time between six and seven.
func (o options) school() (*largeschool.School, error) {
	now := time.Now()
	east := (6-now.UTC().Hour()+36)%24 - 12
	location, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", -east))
	if err != nil {
		return nil, err
	}
	return largeschool.New(largeschool.Plan{
		Pupils: o.pupils, Days: o.days, Level: uint32(o.level), Now: now.In(location),
		ClosesMonths: true, HasCards: true,
	})
}

// measurement is one part of the benchmark.
type measurement func(*site, context.Context) error

// measurements are the parts by name, but for that of the addresses.
var measurements = map[string]measurement{
	"rush": (*site).rush, "refreshes": (*site).refreshes, "recaps": (*site).recaps, "lessons": (*site).lessonRush,
	"flood": (*site).floods, "reports": (*site).reports,
}

const addresses = "addresses"

// measure runs all rounds of each part at the sites in turns.
func (o options) measure(ctx context.Context, sites []*site) error {
	for _, part := range o.parts {
		measure := measurements[part]
		if part == addresses {
			dearest, err := sites[0].findDearest(ctx, o.dearest)
			if err != nil {
				return err
			}
			measure = func(at *site, ctx context.Context) error { return at.revisit(ctx, dearest) }
		}

		for range o.rounds {
			for i, at := range sites {
				if err := measure(at, ctx); err != nil {
					return fmt.Errorf("%s: %w", o.programs[i], err)
				}
			}
		}
	}
	return nil
}

// table has the values of all rounds, by row and column.
type table struct {
	rows, columns []string
	values        map[string][][]float64
}

func (t *table) add(row string, column int, value float64) {
	if t.values[row] == nil {
		t.rows, t.values[row] = append(t.rows, row), make([][]float64, len(t.columns))
	}
	t.values[row][column] = append(t.values[row][column], value)
}

func (t *table) print() error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\t"+strings.Join(t.columns, "\t"))
	for _, row := range t.rows {
		fmt.Fprint(w, row)
		for _, values := range t.values[row] {
			if len(values) == 0 {
				fmt.Fprint(w, "\t-")
				continue
			}
			fmt.Fprintf(w, "\t%.4g", harness.Median(values))
		}
		fmt.Fprintln(w)
	}
	return w.Flush()
}
