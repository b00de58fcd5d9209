// Command ondate runs a command in which Go tests see another date. It shifts time.Now by whole days.
//
//	ondate 2031-03-01|future COMMAND…
package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/tests/timeshift"
)

func main() {
	if err := run(os.Args[1:], time.Now()); err != nil {
		fmt.Fprintln(os.Stderr, "ondate:", err)
		os.Exit(1)
	}
}

func run(args []string, now time.Time) error {
	if len(args) < 2 {
		return errors.New("name a date and a command")
	}
	day, err := parseDate(args[0], cmp.Or(os.Getenv("HADIR_SEED"), "1"), now)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "ondate-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	overlay, err := timeshift.Overlay(dir)
	if err != nil {
		return err
	}

	fmt.Println("on", day.Format(time.DateOnly))
	cmd := exec.Command(args[1], args[2:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	// GOFLAGS also applies to binaries that the tests build. The test cache does not know the date.
	cmd.Env = append(os.Environ(),
		fmt.Sprintf("GOFLAGS=%s -count=1 -overlay=%s", os.Getenv("GOFLAGS"), overlay),
		timeshift.Env(day.Sub(now.UTC().Truncate(24*time.Hour))))
	return cmd.Run()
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
