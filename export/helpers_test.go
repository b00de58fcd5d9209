package export

import (
	"context"
	"database/sql"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/tests/scratch"
)

// newClock returns a clock one day ahead of the school's.
func newClock() *clocktest.Clock {
	c := clocktest.New()
	c.Set(exporttest.Monday.Time().Add(24 * time.Hour))
	return c
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newSchool(t testing.TB, events int) *exporttest.School {
	t.Helper()
	s, err := exporttest.New(scratch.Dir(t), "n1")
	must(t, err)
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	must(t, s.AddEvents(events))
	return s
}

// testRunner is a runner whose steps the test calls.
type testRunner struct {
	t      testing.TB
	school *exporttest.School
	clock  *clocktest.Clock
	path   string
	*runner
}

func newTestRunner(t testing.TB, school *exporttest.School) *testRunner {
	t.Helper()
	return newTestRunnerAt(t, school, filepath.Join(scratch.Dir(t), "copy.db"))
}

func newTestRunnerAt(t testing.TB, school *exporttest.School, path string) *testRunner {
	t.Helper()
	target, err := ParseTarget("sqlite://"+path, "n1")
	must(t, err)
	r := &testRunner{t: t, school: school, clock: newClock(), path: path}
	r.runner = newRunner(Config{Cluster: school, Clock: r.clock, Log: slog.New(slog.DiscardHandler)}, target)
	t.Cleanup(r.close)
	return r
}

// stepUntil calls step until the target is in a state for a reason and, if it is running, until
// every event is exported.
func (r *testRunner) stepUntil(state report.State, reason report.Reason) report.Status {
	r.t.Helper()
	for range 200 {
		r.step(context.Background())
		s := r.status()
		got := report.Reason("")
		if s.LastError != nil {
			got = s.LastError.Reason
		}
		if s.State == state && got == reason && (state != report.Running || s.Watermark == r.school.Seq()) {
			return s
		}
	}
	r.t.Fatalf("state %+v (%+v), want %s, %q", r.status(), r.status().LastError, state, reason)
	return report.Status{}
}

// wantEqual fails unless every row of the target matches its event.
func (r *testRunner) wantEqual() report.Verification {
	r.t.Helper()
	result, err := r.verify(context.Background())
	must(r.t, err)
	if result.Different > 0 {
		r.t.Fatalf("%d differences: %+v", result.Different, result.Differences[:min(5, len(result.Differences))])
	}
	r.wantComplete(result.Watermark)
	return result
}

// wantComplete fails unless every seq up to the watermark is in exactly one of logs, failures and
// gaps.
func (r *testRunner) wantComplete(to uint64) {
	r.t.Helper()
	r.sql(func(db *sql.DB) { wantComplete(r.t, db, to) })
}

func wantComplete(t testing.TB, db *sql.DB, to uint64) {
	t.Helper()
	var logs, failures, gaps uint64
	must(t, db.QueryRow(`SELECT (SELECT COUNT(*) FROM attendance_logs),
		(SELECT COUNT(*) FROM export_failures WHERE seq NOT IN (SELECT id FROM attendance_logs)),
		(SELECT COALESCE(SUM(last_seq - first_seq + 1), 0) FROM export_gaps)`).Scan(&logs, &failures, &gaps))
	top, err := highestSeq(context.Background(), db)
	must(t, err)
	if logs+failures+gaps != to || top > to {
		t.Fatalf("%d logs + %d failures + %d in gaps, highest %d, watermark %d", logs, failures, gaps, top, to)
	}
}

// sql runs f with a connection of its own to the target.
func (r *testRunner) sql(f func(db *sql.DB)) {
	r.t.Helper()
	db, err := sqliteDialect{newTestGuard()}.open(r.target, false)
	must(r.t, err)
	defer func() { must(r.t, db.Close()) }()
	f(db)
}

func (r *testRunner) exec(query string, args ...any) {
	r.t.Helper()
	r.sql(func(db *sql.DB) {
		if _, err := db.Exec(query, args...); err != nil {
			r.t.Fatalf("%s: %v", query, err)
		}
	})
}
