package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/tests/longtest"
)

var errFailed = errors.New("a test has failed")

// selectors are the variables that choose what a target of the Makefile tests. A suite does not inherit them:
// otherwise, "make test-full RUN=TestName" would record a suite as passed after a single test.
var selectors = []string{"MAKEFLAGS", "PKG", "RUN", "SKIP", "RACE", "DATE", "SHARE", "FUZZTIME", "TARGETS"}

// runSuites runs each suite, and prints the progress and a summary. It calls onPass after each suite that has passed,
// and stops if that call fails. It continues after a suite has failed, and then returns errFailed.
func runSuites(out io.Writer, suites []longtest.Suite, onPass func(longtest.Suite) error) (failure error) {
	if len(suites) == 0 {
		fmt.Fprintln(out, "nothing to run")
		return nil
	}

	var summary strings.Builder
	var notPassed []string
	for i, s := range suites {
		fmt.Fprintf(out, "=== %s (%d of %d): make %s\n", s.Name, i+1, len(suites), strings.Join(s.Make, " "))
		start := time.Now()
		result, err := runSuite(out, s)
		if err != nil {
			result, failure = "FAILED: "+err.Error(), errFailed
		}
		fmt.Fprintf(io.MultiWriter(out, &summary), "%-16s %4.0f s  %s\n", s.Name, time.Since(start).Seconds(), result)

		if result != passed {
			notPassed = append(notPassed, s.Name)
		} else if err := onPass(s); err != nil {
			return err
		}
		printNames(out, "left to run", longtest.Names(suites[i+1:]))
	}

	if len(suites) > 1 {
		fmt.Fprint(out, "=== results\n", summary.String())
	}
	printNames(out, "NOT PASSED", notPassed)
	return failure
}

// runSuite calls make. It returns an error if make fails, and otherwise the result of [resultOf].
func runSuite(out io.Writer, s longtest.Suite) (string, error) {
	var output strings.Builder
	cmd := exec.Command("make", append([]string{"--no-print-directory"}, s.Make...)...)
	cmd.Stdout, cmd.Stderr = io.MultiWriter(out, &output), os.Stderr
	cmd.WaitDelay = 10 * time.Second // A process that a test has left behind would hold the pipe.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(selectors, name)
	})

	if err := cmd.Run(); err != nil {
		return "", err
	}
	return resultOf(s, output.String()), nil
}

// printNames prints a list with its label and length, unless the list is empty.
func printNames(out io.Writer, label string, names []string) {
	if len(names) > 0 {
		fmt.Fprintf(out, "%s (%d): %s\n", label, len(names), strings.Join(names, " "))
	}
}
