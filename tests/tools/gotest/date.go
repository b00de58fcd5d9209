package main

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/tests/timeshift"
)

// shiftDate returns the environment in which go test runs the tests on a date. It writes files into dir.
func shiftDate(dir, date string, now time.Time) (env []string, err error) {
	day, err := parseDate(date, cmp.Or(os.Getenv("HADIR_SEED"), "1"), now)
	if err != nil {
		return nil, err
	}
	path, err := timeshift.Overlay(dir)
	if err != nil {
		return nil, err
	}

	fmt.Println("on", day.Format(time.DateOnly))
	return []string{
		// GOFLAGS also applies to binaries that the tests build.
		fmt.Sprintf("GOFLAGS=%s -overlay=%s", os.Getenv("GOFLAGS"), path),
		timeshift.Env(day.Sub(now.UTC().Truncate(24 * time.Hour))),
	}, nil
}

// parseDate returns the day of a date. For "future", the seed picks a leap day, the end of a year or any other day of
// the next twenty years.
func parseDate(date, seed string, now time.Time) (time.Time, error) {
	if date != "future" {
		day, err := time.Parse(time.DateOnly, date)
		if err != nil {
			return day, fmt.Errorf("date %q: want a day such as 2031-03-01, or future", date)
		}
		return day, nil
	}

	n, err := strconv.Atoi(seed)
	if err != nil || n < 0 {
		return time.Time{}, fmt.Errorf("HADIR_SEED is %q, want a number", seed)
	}
	year := now.Year() + 1 + n%20
	switch n % 3 {
	case 0:
		return time.Date((year+3)/4*4, time.February, 29, 0, 0, 0, 0, time.UTC), nil
	case 1:
		return time.Date(year, time.December, 31, 0, 0, 0, 0, time.UTC), nil
	default:
		return time.Date(year, time.January, 1+n%365, 0, 0, 0, 0, time.UTC), nil
	}
}
