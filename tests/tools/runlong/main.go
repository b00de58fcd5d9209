// Command runlong runs the test suites that package longtest defines. Run it at the repository root.
//
//	runlong [-list | -debian | -resume] [-since COMMIT] NAME|due|all|full …
//
// The argument "due" selects the suites whose files have changed since COMMIT. The argument "full" selects all
// suites and the other steps of make test-full.
//
// The command runs every selected suite, even after a failure, and prints the results and durations. A suite that
// needs a missing program is reported as left out, and counts as neither passed nor failed.
//
// With -list, it only prints the suites and their directories. With -debian, it prints the Debian packages that they
// need. With -resume, it records each suite that passes, and skips suites that have already passed on the same source
// tree.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/longtest"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "runlong:", err)
		os.Exit(1)
	}
}

func run() error {
	list := flag.Bool("list", false, "print the suites and their folders")
	debian := flag.Bool("debian", false, "print the Debian packages that the suites need")
	resume := flag.Bool("resume", false, "skip the suites that have passed on this source tree")
	since := flag.String("since", "main", "`commit` after which a change makes a suite due")
	flag.Parse()

	chosen, err := choose(flag.Args(), *since)
	if err != nil {
		return err
	}
	switch {
	case *list:
		for _, s := range chosen {
			fmt.Printf("%-16s %s\n", s.Name, strings.Join(s.Folders, " "))
		}
		return nil
	case *debian:
		var packages []string
		for _, s := range chosen {
			packages = append(packages, s.Debian...)
		}
		slices.Sort(packages)
		fmt.Println(strings.Join(slices.Compact(packages), " "))
		return nil
	case *resume:
		return resumeSuites(os.Stdout, chosen)
	}
	return runSuites(os.Stdout, chosen, func(longtest.Suite) error { return nil })
}

// choose returns the suites that some words select, each suite once.
func choose(words []string, since string) ([]longtest.Suite, error) {
	if len(words) == 0 {
		return nil, longtest.ErrUnknown
	}
	var chosen []longtest.Suite
	for _, word := range words {
		some, err := suitesOf(word, since)
		if err != nil {
			return nil, err
		}
		for _, s := range some {
			if !slices.Contains(longtest.Names(chosen), s.Name) {
				chosen = append(chosen, s)
			}
		}
	}
	return chosen, nil
}

func suitesOf(word, since string) ([]longtest.Suite, error) {
	switch word {
	case "all":
		return longtest.All, nil
	case "full":
		return longtest.Full, nil
	case "due":
		change, err := readChange(since)
		if err != nil {
			return nil, fmt.Errorf("cannot find what has changed: %w", err)
		}
		return longtest.Due(change), nil
	}

	s, err := longtest.Named(word)
	if err != nil {
		return nil, err
	}
	return []longtest.Suite{s}, nil
}
