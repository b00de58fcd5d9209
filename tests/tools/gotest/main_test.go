package main

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestFutureDatesIncludeLeapDaysAndEndsOfYears(t *testing.T) {
	now := time.Date(2026, time.December, 28, 7, 0, 0, 0, time.UTC)
	days := make(map[string]int)
	for seed := range 60 {
		day, err := parseDate("future", fmt.Sprint(seed), now)
		if err != nil || !day.After(now) {
			t.Fatalf("seed %d: %s, %v", seed, day, err)
		}
		days[day.Format("01-02")]++
	}
	if days["02-29"] != 20 || days["12-31"] != 20 || len(days) != 22 {
		t.Errorf("got %v, want a third each of leap days, ends of years and different days", days)
	}
}

func TestInvalidDateOrSeedIsRefused(t *testing.T) {
	for date, seed := range map[string]string{"2031-02-30": "1", "tomorrow": "1", "future": "-1"} {
		day, err := parseDate(date, seed, time.Time{})
		if err == nil {
			t.Errorf("%s with seed %s: got %s", date, seed, day)
		}
	}
}

func TestChooseKeepsTheOrderAndSeparatesTheKinds(t *testing.T) {
	const store, redis = module + "store", module + "redis"
	const fsm, attendance = module + "fsm", module + "attendance"
	patterns := []string{store, redis, fsm, attendance, "-" + fsm}
	for only, want := range map[kind][]string{
		"":     {store, redis, attendance},
		plain:  {store, attendance},
		system: {redis},
	} {
		got, err := choose(patterns, only)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("kind %q: got %v, %v, want %v", only, got, err, want)
		}
	}

	got, err := choose([]string{store}, system)
	if err == nil {
		t.Errorf("a choice of nothing gives %v and no error", got)
	}
}

func TestOnlyPlainPackagesOfTodayMayUseTheCache(t *testing.T) {
	for _, c := range []struct {
		packages []string
		date     string
		want     bool
	}{
		{[]string{module + "store"}, "", true},
		{[]string{module + "store"}, "2031-03-01", false},
		{[]string{module + "tests/system"}, "", false},
		{[]string{module + "store", module + "tests/browser"}, "", false},
	} {
		got, err := mayUseCache(c.packages, c.date)
		if err != nil || got != c.want {
			t.Errorf("%v on %q: got %v, %v, want %v", c.packages, c.date, got, err, c.want)
		}
	}
}

func TestReasonOfASkipIsItsLastMessage(t *testing.T) {
	output := []string{
		"=== RUN   TestJobs\n", "    a_test.go:1: seed 7\n",
		"    a_test.go:2: needs redis:\n", "        not found\n", "--- SKIP: TestJobs (0.00s)\n",
	}
	if got := reason(output); got != "needs redis: not found" {
		t.Errorf("got %q", got)
	}
}
