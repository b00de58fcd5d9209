// Command phones measures real pages in Chromium while their node fails: how long a press waits for its final receipt,
// and how long a dashboard is out of date. It also counts the extra requests of the pages in a healthy cluster.
//
// Each trial gets a fresh cluster of three nodes, with or without nginx. The command prints the Markdown tables that
// docs/develop/performance.md summarizes.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// bench contains the flags and the browser.
type bench struct {
	programs []string
	trials   int
	only     regexp.Regexp
	browser  *chromium.Browser
}

func main() {
	var b bench
	programs := flag.String("hadir", "bin/hadir", "binaries to compare, separated by commas")
	flag.IntVar(&b.trials, "trials", 3, "trials of each row")
	flag.TextVar(&b.only, "only", regexp.MustCompile(""), "regular expression that selects rows by name")
	flag.Parse()
	b.programs = strings.Split(*programs, ",")

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := b.run(ctx)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func (b *bench) run(ctx context.Context) (err error) {
	if b.browser, err = chromium.Start(chromedp.IgnoreCertErrors); err != nil {
		return err
	}
	defer b.browser.Close()

	fmt.Println("| fault | binary | press, median | press, slowest | dashboard, median | dashboard, slowest |")
	fmt.Println("|---|---|--:|--:|--:|--:|")
	for _, f := range allFaults() {
		cells := func(program string) (string, error) { return b.endure(ctx, program, f) }
		if err := b.printRows(f.name, cells); err != nil {
			return err
		}
	}

	fmt.Println("\n| healthy cluster | binary | check-ins per second | requests | extra |\n|---|---|--:|--:|--:|")
	for _, c := range allLoads() {
		cells := func(program string) (string, error) { return b.count(ctx, program, c) }
		if err := b.printRows(c.name, cells); err != nil {
			return err
		}
	}
	return nil
}

// printRows prints a row for each binary, if the name is selected. cells measures the rest of a row.
func (b *bench) printRows(name string, cells func(program string) (string, error)) error {
	if !b.only.MatchString(name) {
		return nil
	}
	for _, program := range b.programs {
		text, err := cells(program)
		if err != nil {
			return fmt.Errorf("%s with %s: %w", name, program, err)
		}
		fmt.Printf("| %s | %s | %s |\n", name, program, text)
	}
	return nil
}

// medianAndMax returns two cells, in seconds.
func medianAndMax(took []time.Duration) string {
	cell := func(d time.Duration) string {
		if d >= giveUpAfter {
			return "never"
		}
		return fmt.Sprintf("%.2f", d.Seconds())
	}
	return cell(harness.Median(took)) + " | " + cell(slices.Max(took))
}

var routeNames = map[bool]string{false: "direct", true: "nginx"}
