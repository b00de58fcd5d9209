// Command gotest runs go test, and prints a summary of the skipped tests with their reasons, the slowest tests, the
// failures and the elapsed time. Plain go test reveals skipped tests only with -v.
//
//	gotest [-only plain|system] [-date 2031-03-01|future] -- [go test flags] './... -./except more patterns'
//
// A package is a "system" package if its tests start a server or a browser, and "plain" otherwise. A pattern that
// starts with a minus sign excludes packages.
//
// With -date, time.Now is offset by whole days, so the tests run as if on that date. Only plain packages run, because
// a server reads the real clock.
//
// gotest reads the output of go test -json rather than keeping its own log, so the summary includes cached results. A
// run with a system package or -date bypasses the test cache.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"time"
)

func main() {
	date := flag.String("date", "", "the `day` of the tests: 2031-03-01, or future for one that HADIR_SEED picks")
	only := flag.String("only", "", "run only the packages of a `kind`: plain or system")
	flag.Parse()
	code, err := run(*date, kind(*only), flag.Args())
	if err != nil {
		fmt.Fprintln(os.Stderr, "gotest:", err)
		code = 1
	}
	os.Exit(code)
}

func run(date string, only kind, args []string) (code int, err error) {
	start := time.Now()
	// An interrupt reaches go test as well; it ends its tests, and gotest ends after it.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	if len(args) == 0 {
		return 0, errors.New("name the packages to test")
	}
	last := len(args) - 1
	flags, patterns := args[:last], strings.Fields(args[last])

	var env []string
	if date != "" {
		dir, err := os.MkdirTemp("", "gotest-")
		if err != nil {
			return 0, err
		}
		defer os.RemoveAll(dir)
		env, err = shiftDate(dir, date, start)
		if err != nil {
			return 0, err
		}
		only = plain
	}
	packages, err := choose(patterns, only)
	if err != nil {
		return 0, err
	}
	cached, err := mayUseCache(packages, date)
	if err != nil {
		return 0, err
	}
	if !cached {
		flags = append([]string{"-count=1"}, flags...)
	}

	cmd := exec.Command("go", slices.Concat([]string{"test", "-json"}, flags, packages)...)
	cmd.Env, cmd.Stderr = append(os.Environ(), env...), os.Stderr
	stream, err := cmd.StdoutPipe()
	if err != nil {
		return 0, err
	}
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	r := report{output: map[string][]string{}}
	r.read(stream)
	err = cmd.Wait()
	r.print()
	fmt.Printf("time: %s\n", time.Since(start).Round(time.Second))

	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return max(1, exit.ExitCode()), nil
	}
	return 0, err
}
