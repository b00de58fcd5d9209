// Package export_test tests package export against real databases: SQLite, and a MariaDB server that the tests start.
//
//	HADIR_TEST_REQUIRE=mysql  fail instead of skipping the tests that need MariaDB
//	HADIR_MYSQLD=PATH         start this MySQL server instead of MariaDB
package export_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/scratch"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// exporterEnv makes the test binary an exporter. Its value is state directory, term and URL.
const exporterEnv = "HADIRTEST_EXPORTER"

func TestMain(m *testing.M) {
	if s := os.Getenv(exporterEnv); s != "" {
		if err := runExporter(s); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	code := m.Run()
	shared.close()
	os.Exit(code)
}

// runExporter exports until its standard input ends.
func runExporter(s string) error {
	part := strings.SplitN(s, " ", 3)
	var term uint64
	if _, err := fmt.Sscan(part[1], &term); err != nil {
		return err
	}
	school, err := exporttest.New(part[0], "n1")
	if err != nil {
		return err
	}
	// Events of its own would make its history differ from that of the other exporter.
	school.FailProposals(cluster.ErrNoLeader)
	school.Lead(term)
	target, err := export.ParseTarget(part[2], "n1")
	if err != nil {
		return err
	}
	e, err := export.Start(export.Config{
		Cluster: school, Clock: clock.System{}, Log: slog.New(slog.NewTextHandler(os.Stderr, nil)), Targets: []export.Target{target},
	})
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, os.Stdin)
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	return errors.Join(err, e.Close(ctx), school.Close())
}

func withTimeout(t testing.TB, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), d)
	t.Cleanup(cancel)
	return ctx
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// shared is the server for all tests that do not stop it.
var shared sharedServer

type sharedServer struct {
	mu  sync.Mutex
	dir string
	db  *harness.MySQL
	n   int
}

func (s *sharedServer) close() {
	if s.db != nil {
		s.db.Close()
		os.RemoveAll(s.dir)
	}
}

// sharedMySQL returns the shared server and starts it if necessary.
func sharedMySQL(t testing.TB) *harness.MySQL {
	t.Helper()
	needs.Check(t, "mysql", harness.HasMySQL())
	shared.mu.Lock()
	defer shared.mu.Unlock()
	if shared.db == nil {
		var err error
		shared.dir, err = os.MkdirTemp("", "hadir-mysql-")
		must(t, err)
		shared.db, err = harness.StartMySQL(withTimeout(t, 60*time.Second), shared.dir)
		must(t, err)
	}
	return shared.db
}

const password = "s3cret@:/"

// newDatabase creates a database on the shared server and returns its URL and name.
func newDatabase(t testing.TB) (url, name string) {
	t.Helper()
	server := sharedMySQL(t)
	shared.mu.Lock()
	shared.n++
	name = fmt.Sprintf("hadir_%d", shared.n)
	shared.mu.Unlock()
	url, err := server.Account(withTimeout(t, 20*time.Second), name, password)
	must(t, err)
	return strings.Replace(url, password, "s3cret%40%3A%2F", 1), name
}

func newSchool(t testing.TB, events int) *exporttest.School {
	t.Helper()
	s, err := exporttest.New(scratch.Dir(t), "n1")
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	must(t, s.AddEvents(events))
	return s
}

// testExporter is an exporter in this process.
type testExporter struct {
	*export.Exporter
	t      testing.TB
	school *exporttest.School
	target export.Target
	log    *harness.Output
}

func start(t testing.TB, school *exporttest.School, url string) *testExporter {
	t.Helper()
	target, err := export.ParseTarget(url, "n1")
	must(t, err)
	r := &testExporter{t: t, school: school, target: target, log: &harness.Output{}}
	r.Exporter, err = export.Start(export.Config{
		Cluster: school, Clock: clock.System{}, Log: slog.New(slog.NewTextHandler(r.log, nil)), Targets: []export.Target{target},
	})
	must(t, err)
	t.Cleanup(func() {
		must(t, r.Close(withTimeout(t, 20*time.Second)))
		if strings.Contains(r.log.String(), "s3cret") {
			t.Errorf("the log shows the password:\n%s", r.log)
		}
		if t.Failed() {
			t.Logf("log:\n%s", r.log)
		}
	})
	return r
}

func (r *testExporter) status() report.Status {
	r.t.Helper()
	list, err := r.Status(withTimeout(r.t, 10*time.Second))
	must(r.t, err)
	return list[0]
}

// waitFor waits until wanted accepts the status.
func (r *testExporter) waitFor(what string, wanted func(report.Status) bool) report.Status {
	r.t.Helper()
	var s report.Status
	err := api.Await(withTimeout(r.t, 60*time.Second), func() error {
		if s = r.status(); wanted(s) {
			return nil
		}
		return fmt.Errorf("%s: %+v, last error %+v", what, s, s.LastError)
	})
	must(r.t, err)
	return s
}

// waitForAll waits until every event is exported.
func (r *testExporter) waitForAll() report.Status {
	r.t.Helper()
	return r.waitFor("everything is exported", func(s report.Status) bool {
		return s.State == report.Running && s.Known && s.Watermark == r.school.Seq()
	})
}

// waitForStop waits until the target is stopped for a reason.
func (r *testExporter) waitForStop(reason report.Reason) report.Status {
	r.t.Helper()
	return r.waitFor("stopped: "+string(reason), func(s report.Status) bool {
		return s.State == report.Stopped && s.LastError != nil && s.LastError.Reason == reason
	})
}

// waitForAudit waits until the newest audit event is this action on the target: the exporter
// proposes it after the change of state.
func (r *testExporter) waitForAudit(action string) {
	r.t.Helper()
	must(r.t, api.Await(withTimeout(r.t, 60*time.Second), func() error {
		audits := r.school.Audits()
		if len(audits) == 0 || audits[len(audits)-1].Action != action || audits[len(audits)-1].Subject != r.target.Name {
			return fmt.Errorf("%s is not audited: %+v", action, audits)
		}
		return nil
	}))
}

// wantEqual fails unless every row of the target matches its event.
func (r *testExporter) wantEqual() report.Verification {
	r.t.Helper()
	result, err := r.Verify(withTimeout(r.t, 60*time.Second), r.target.Name)
	must(r.t, err)
	if result.Different > 0 {
		r.t.Fatalf("%d differences: %+v", result.Different, result.Differences[:min(5, len(result.Differences))])
	}
	return result
}

// openDB opens a target for the test itself.
func openDB(t testing.TB, url, name string) *sql.DB {
	t.Helper()
	var db *sql.DB
	if path, ok := strings.CutPrefix(url, "sqlite://"); ok {
		var err error
		db, err = sql.Open("sqlite", "file:"+path+"?_pragma=busy_timeout(5000)")
		must(t, err)
	} else {
		c := mysql.NewConfig()
		c.Net, c.Addr = "tcp", ports.Loopback(sharedMySQL(t).Port)
		c.User, c.DBName = "root", name
		c.Logger = &mysql.NopLogger{}
		connector, err := mysql.NewConnector(c)
		must(t, err)
		db = sql.OpenDB(connector)
	}
	t.Cleanup(func() { db.Close() }) //nolint:errcheck // a test may have broken it
	return db
}

func execSQL(t testing.TB, db *sql.DB, statements ...string) {
	t.Helper()
	for _, s := range statements {
		if _, err := db.ExecContext(withTimeout(t, 20*time.Second), s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

func queryCount(t testing.TB, db *sql.DB, query string, args ...any) (n int) {
	t.Helper()
	if err := db.QueryRowContext(withTimeout(t, 20*time.Second), query, args...).Scan(&n); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}

func sqliteURL(t testing.TB) string {
	t.Helper()
	return "sqlite://" + filepath.Join(scratch.Dir(t), "copy.db")
}
