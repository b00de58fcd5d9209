package main

import (
	"fmt"
	"os"
	"time"

	"hadir/tests/timeshift"
)

// shiftDate returns the environment and flags with which go test runs the tests on a date,
// or today without one. It writes files into dir.
func shiftDate(dir, date string, now time.Time) (env, flags []string, err error) {
	path, err := timeshift.Overlay(dir)
	if err != nil {
		return nil, nil, err
	}
	// GOFLAGS also applies to programs that the tests build.
	env = []string{fmt.Sprintf("GOFLAGS=%s -overlay=%s", os.Getenv("GOFLAGS"), path)}
	if date == "" {
		return env, nil, nil
	}
	day, err := time.Parse(time.DateOnly, date)
	if err != nil {
		return nil, nil, fmt.Errorf("date %q: want a day such as 2031-03-01", date)
	}
	shift := day.Sub(now.UTC().Truncate(24 * time.Hour))
	env = append(env, timeshift.Env(shift))
	return env, []string{"-count", "1"}, nil // the test cache does not know the date
}

// services are the packages with which tests start Redis, MariaDB, nginx and
// Chromium. Those programs read the real clock.
var services = []string{"hadir/redis/redistest", "hadir/tests/system/harness", "hadir/tests/browser/chromium"}
