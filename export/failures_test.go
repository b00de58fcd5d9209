package export

import (
	"database/sql"
	"log/slog"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/export/report"
)

func TestPanicOfTheExporterIsAnErrorOfItsTarget(t *testing.T) {
	for isLeader, want := range map[bool]report.State{true: report.Down, false: report.Standby} {
		r := newTestRunner(t, newSchool(t, 3))
		var log strings.Builder
		r.log = slog.New(slog.NewTextHandler(&log, nil))
		r.term = func() (uint64, bool) { return 0, isLeader }
		working := r.dialect
		r.dialect = buggyDialect{working}

		s := r.stepUntil(want, report.Unreachable)
		if s.LastError.Detail != "export panicked: a bug" || !strings.Contains(log.String(), "buggyDialect") {
			t.Errorf("got %+v, and the log:\n%s", s.LastError, &log)
		}

		r.dialect, isLeader = working, true
		r.stepUntil(report.Running, "")
		r.wantEqual()
	}
}

type buggyDialect struct{ dialect }

func (buggyDialect) open(Target, bool) (*sql.DB, error) { panic("a bug") }

func TestWrongPortIsLoggedOnceInEitherRole(t *testing.T) {
	target, err := ParseTarget("mysql://hadir@"+serveGreeting(t, "")+"/hadir", "n1")
	must(t, err)
	for _, leadership := range [][]bool{{true, true}, {false, false}, {false, true, false}} {
		var log strings.Builder
		clock := newClock()
		cfg := Config{Cluster: newSchool(t, 1), Clock: clock, Log: slog.New(slog.NewTextHandler(&log, nil))}
		r := newRunner(cfg, target)
		for _, isLeader := range leadership {
			r.term = func() (uint64, bool) { return 1, isLeader }
			r.step(t.Context())
			clock.Advance(watchEvery)
		}
		r.close()
		if strings.Count(log.String(), "reason=unreachable") != 1 {
			t.Errorf("leadership %v: want the cause once in the log:\n%s", leadership, &log)
		}
	}
}
