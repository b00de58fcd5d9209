// Command scale benchmarks a large school on the last day of a semester, with a real process behind nginx, on Linux.
//
// For each size and binary it takes every kind of action that the pages offer, opens the most expensive pages after a
// restart, reads the table of all pupils, works on one class, and runs three school-wide actions at once beside
// check-ins. It prints one column for each. The node's CPU time stands beside each wait, because other work on the
// machine lengthens only the wait.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// options are the flags.
type options struct {
	sizes, binaries, parts string
	data                   string
	isVerbose              bool
}

// parts are the measurements by name. Only cold depends on another part: it also opens the survey's slowest pages.
var parts = map[string]func(*run, context.Context) error{
	"survey": (*run).survey, "cold": (*run).cold, "class": (*run).oneClass, "crowd": (*run).crowd,
	"pupils": (*run).pupilTable,
}

func main() {
	var o options
	flag.StringVar(&o.sizes, "pupils", "1500,15000", "sizes of the school, separated by commas")
	flag.StringVar(&o.binaries, "hadir", "",
		"binaries with the overlay of tests/timeshift, separated by commas (default: builds this source)")
	flag.StringVar(&o.parts, "only", "survey,cold,pupils,class,crowd", "parts, separated by commas")
	flag.StringVar(&o.data, "data", "", "directory that keeps the generated schools for later runs")
	flag.BoolVar(&o.isVerbose, "v", false, "print every action")
	flag.Parse()

	dir, err := os.MkdirTemp("", "hadir-bench-")
	if err == nil {
		err = errors.Join(o.measureAll(context.Background(), dir), os.RemoveAll(dir))
	}
	if err != nil {
		log.Fatal(err)
	}
}

func (o options) measureAll(ctx context.Context, dir string) (err error) {
	for name := range strings.SplitSeq(o.parts, ",") {
		if parts[name] == nil {
			return fmt.Errorf("unknown part %q: -help lists the parts", name)
		}
	}
	if o.data == "" {
		o.data = dir
	}
	if o.binaries == "" {
		if o.binaries, err = build(ctx, dir); err != nil {
			return err
		}
	}

	var results table
	defer func() { err = errors.Join(err, results.print()) }() // A failure leaves the measurements before it.
	for size := range strings.SplitSeq(o.sizes, ",") {
		school, err := schoolOf(size)
		if err != nil {
			return err
		}
		for binary := range strings.SplitSeq(o.binaries, ",") {
			name := fmt.Sprintf("%s, %d pupils", filepath.Base(binary), school.Pupils)
			fmt.Printf("%s, %d staff, %d days of history\n", name, school.Staff, school.Days)
			if err := o.measure(ctx, school, binary, filepath.Join(dir, "site"), results.column(name)); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}

func schoolOf(size string) (*largeschool.School, error) {
	pupils, err := strconv.Atoi(size)
	if err != nil {
		return nil, fmt.Errorf("invalid number of pupils: %w", err)
	}
	plan, err := largeschool.AtSemesterEnd(pupils)
	if err != nil {
		return nil, err
	}
	return largeschool.New(plan)
}

// build builds this source with a clock that can be shifted, and returns the path of the binary.
func build(ctx context.Context, dir string) (string, error) {
	overlay, err := timeshift.Overlay(dir)
	if err != nil {
		return "", err
	}
	binary := filepath.Join(dir, "hadir")
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-overlay", overlay, "-ldflags", harness.Undated,
		"-o", binary, "github.com/hadir-school/hadir/cmd/hadir")
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build hadir: %w\n%s", err, out)
	}
	return binary, nil
}

// measure runs the parts on one site.
func (o options) measure(ctx context.Context, school *largeschool.School, binary, dir string, c column) (err error) {
	backup, err := school.Backup(ctx, o.data)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	site, err := largeschool.Open(ctx, school, backup, binary, dir)
	if err != nil {
		return err
	}
	defer site.Close()

	r := &run{Site: site, column: c, isVerbose: o.isVerbose, pristine: filepath.Join(dir, "pristine")}
	if err := site.Restart(ctx, func() error { return os.CopyFS(r.pristine, os.DirFS(site.Node().Dir)) }); err != nil {
		return err
	}
	for name := range strings.SplitSeq(o.parts, ",") {
		if err := parts[name](r, ctx); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		load, err := os.ReadFile("/proc/loadavg")
		if err != nil {
			return err
		}
		c.set("load average after the part "+name, "%s", strings.Fields(string(load))[0])
	}
	return nil
}
