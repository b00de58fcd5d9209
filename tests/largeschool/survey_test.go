package largeschool_test

import (
	"cmp"
	"context"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/released"
)

// TestEveryLinkAndFormWorksInALargeSchool reads these variables:
//
//	HADIR_SURVEY_PUPILS=15000   the size of the school (default 1500)
//	HADIR_SURVEY_DATA=folder    keeps the generated school for later runs
//	HADIR_SURVEY_RELEASE=0.7.0  surveys a release instead of this source
//	HADIR_SHIFT_BIN=path        surveys a binary that was built with the overlay of tests/timeshift
func TestEveryLinkAndFormWorksInALargeSchool(t *testing.T) {
	longtest.Only(t)
	needs.Programs(t, "nginx", "nginx")
	site := openSite(t)

	var actions, stale int
	must(t, site.Survey(t.Context(), func(a largeschool.Action) {
		if a.IsStale {
			stale++
			return
		}
		actions++
		if a.Fault != "" {
			t.Errorf("%s, which ends in %d: %s", a, a.Status, a.Fault)
		}
		if !a.IsPrintout() && a.Elements >= site.ElementLimit() {
			t.Errorf("%s, which leads to %d elements, want under %d", a, a.Elements, site.ElementLimit())
		}
	}))
	t.Logf("took %d actions; %d more were no longer offered at their turn", actions, stale)

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	failed, err := site.FailedJobs(ctx)
	must(t, err)
	for _, job := range failed {
		t.Errorf("a job has failed: %s", job)
	}
}

func openSite(t *testing.T) *largeschool.Site {
	t.Helper()
	pupils, err := strconv.Atoi(cmp.Or(os.Getenv("HADIR_SURVEY_PUPILS"), "1500"))
	must(t, err)
	plan, err := largeschool.AtSemesterEnd(pupils)
	must(t, err)
	school, err := largeschool.New(plan)
	must(t, err)
	backup, err := school.Backup(t.Context(), cmp.Or(os.Getenv("HADIR_SURVEY_DATA"), t.TempDir()))
	must(t, err)

	program := binary(t)
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	site, err := largeschool.Open(ctx, school, backup, program, t.TempDir())
	must(t, err)
	t.Cleanup(site.Close)
	return site
}

func binary(t *testing.T) string {
	t.Helper()
	if version := os.Getenv("HADIR_SURVEY_RELEASE"); version != "" {
		return released.Program(t, version)
	}
	if path := os.Getenv("HADIR_SHIFT_BIN"); path != "" {
		return path
	}
	return released.Current(t)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
