// Command gotest runs go test and adds a summary: skipped tests with the reason, the slowest
// tests, failed tests, and the time. Without -v, go test shows skipped tests like passed ones.
//
//	gotest [-only plain|system] [-date 2031-03-01|future] -- [go test flags] './... -./except more patterns'
//
// A package is of the kind system if its tests start a server or a browser, and otherwise plain. A pattern with a minus
// sign removes packages.
//
// With -date the tests run on that day: time.Now is shifted by whole days. Only plain packages run then, because a
// server reads the real clock.
//
// gotest reads the stream of go test -json and keeps no log of its own, so results from
// the test cache are listed too. A run with a system package or a date does without that cache.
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
