package export_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestEveryEventIsInMySQL(t *testing.T) {
	t.Parallel()
	url, name := newDatabase(t)
	school := newSchool(t, 5_000)
	r := start(t, school, url)
	r.waitForAll()
	result := r.wantEqual()
	if result.Watermark != 5_000 || len(result.Days) == 0 || result.Tables[0].Rows < 40 {
		t.Errorf("%+v", result)
	}
	if strings.Contains(r.target.Name, "s3cret") || !strings.HasPrefix(r.target.Name, "mysql://127.0.0.1:") {
		t.Errorf("name %q", r.target.Name)
	}
	db := openDB(t, url, name)
	if n := queryCount(t, db, `SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = ?
		AND (engine <> 'InnoDB' OR table_collation NOT LIKE 'utf8mb4%') AND table_name <> 'hadir_schema'`, name); n != 0 {
		t.Errorf("%d tables are not InnoDB in utf8mb4", n)
	}
	r.waitFor("the mark", func(s report.Status) bool {
		return s.StoredWatermark > 0 && s.StoredWatermark <= s.Watermark
	})
}

func TestVerifyFindsDifferences(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := newSchool(t, 1_500)
			r := start(t, school, url)
			r.waitForAll()
			r.wantEqual()
			db := openDB(t, url, name)
			record := queryCount(t, db, `SELECT MIN(id) FROM attendances`)
			for _, tc := range []struct{ change, table, column string }{
				{fmt.Sprintf(`UPDATE attendances SET first_seen_at = '2026-11-23 01:02:03.004' WHERE id = %d`, record), "attendances", "first_seen_at"},
				{`UPDATE attendance_logs SET payload = '{"user_id":1}' WHERE id = 700`, "attendance_logs", "payload"},
				{`UPDATE attendance_logs SET node_id = 'n9' WHERE id = 701`, "attendance_logs", "node_id"},
				{`UPDATE users SET name = 'Nobody' WHERE id = 5`, "users", "name"},
				{`INSERT INTO user_group_members (group_id, user_id, role) SELECT MIN(id), 9, 'teacher' FROM user_groups`, "user_group_members", ""},
				{fmt.Sprintf(`DELETE FROM attendances WHERE id = (SELECT * FROM (SELECT MAX(id) FROM attendances) AS x) AND id > %d`, record), "attendances", ""},
			} {
				execSQL(t, db, tc.change)
				result, err := r.Verify(withTimeout(t, 60*time.Second), r.target.Name)
				must(t, err)
				found := false
				for _, d := range result.Differences {
					found = found || d.Table == tc.table && d.Column == tc.column
				}
				if !found {
					t.Errorf("%s: %+v", tc.change, result.Differences)
				}
			}
			result, err := r.Verify(withTimeout(t, 60*time.Second), r.target.Name)
			must(t, err)
			if result.Different != 6 {
				t.Errorf("%d differences: %+v", result.Different, result.Differences)
			}
			odd := 0
			for _, d := range result.Days {
				if !d.Equal() {
					odd++
				}
			}
			if odd == 0 {
				t.Error("the checksums of all days are equal")
			}
		})
	}
}

func TestStoppedTargetContinuesAfterRepair(t *testing.T) {
	for _, tc := range []struct {
		name           string
		reason         report.Reason
		damage, repair func(name string) string
	}{
		{"column renamed", report.Drift,
			func(name string) string { return "ALTER TABLE " + name + ".attendances RENAME COLUMN node_id TO node" },
			func(name string) string { return "ALTER TABLE " + name + ".attendances RENAME COLUMN node TO node_id" }},
		{"table missing", report.Drift,
			func(name string) string { return "RENAME TABLE " + name + ".user_group_members TO " + name + ".x" },
			func(name string) string { return "RENAME TABLE " + name + ".x TO " + name + ".user_group_members" }},
		{"newer schema", report.Schema,
			func(name string) string {
				return "INSERT INTO " + name + ".hadir_schema (version_id, is_applied) VALUES (99, 1)"
			},
			func(name string) string { return "DELETE FROM " + name + ".hadir_schema WHERE version_id = 99" }},
		{"no privileges", report.Privileges,
			func(name string) string {
				return "REVOKE INSERT ON " + name + ".* FROM '" + name + "'@'%'"
			},
			func(name string) string { return "GRANT INSERT ON " + name + ".* TO '" + name + "'@'%'" }},
		{"another password", report.Privileges,
			func(name string) string { return "ALTER USER '" + name + "'@'%' IDENTIFIED BY 'other'" },
			func(name string) string {
				return "ALTER USER '" + name + "'@'%' IDENTIFIED BY '" + password + "'"
			}},
		{"another epoch", report.Ahead,
			func(name string) string { return "UPDATE " + name + ".hadir_watermark SET epoch = 9" },
			func(name string) string { return "UPDATE " + name + ".hadir_watermark SET epoch = 1" }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			url, name := newDatabase(t)
			server := sharedMySQL(t)
			school := newSchool(t, 200)
			r := start(t, school, url)
			r.waitForAll()
			must(t, server.Exec(withTimeout(t, 20*time.Second), tc.damage(name)))
			// A session keeps its privileges until it ends.
			must(t, server.EndSessions(withTimeout(t, 20*time.Second), name))
			must(t, school.AddEvents(300))
			s := r.waitForStop(tc.reason)
			if s.LagEvents < 300 && tc.reason != report.Schema { // the schema is checked every few seconds only
				t.Errorf("%+v", s)
			}
			r.waitForAudit("export.stopped")
			must(t, server.Exec(withTimeout(t, 20*time.Second), tc.repair(name)))
			r.waitForAll()
			r.wantEqual()
		})
	}
}

// TestServerFailuresStopTheExportUntilRepaired changes settings that apply to a whole server, so it starts
// its own.
func TestServerFailuresStopTheExportUntilRepaired(t *testing.T) {
	needs.Check(t, "mysql", harness.HasMySQL())
	t.Parallel()
	server, err := harness.StartMySQL(withTimeout(t, 60*time.Second), t.TempDir())
	must(t, err)
	t.Cleanup(server.Close)
	url, err := server.Account(withTimeout(t, 20*time.Second), "hadir", "word")
	must(t, err)
	school := newSchool(t, 200)
	r := start(t, school, url)
	r.waitForAll()

	must(t, server.Exec(withTimeout(t, 20*time.Second), "SET GLOBAL read_only = 1"))
	must(t, school.AddEvents(100))
	r.waitForStop(report.ReadOnly)
	must(t, server.Exec(withTimeout(t, 20*time.Second), "SET GLOBAL read_only = 0"))
	r.waitForAll()

	must(t, server.Exec(withTimeout(t, 20*time.Second), "SET GLOBAL max_allowed_packet = 1024"))
	must(t, server.EndSessions(withTimeout(t, 20*time.Second), "hadir"))
	must(t, school.AddEvents(100))
	r.waitForStop(report.Packet)
	must(t, server.Exec(withTimeout(t, 20*time.Second), "SET GLOBAL max_allowed_packet = 16777216"))
	r.waitForAll()

	// An outage is reported once.
	audits := len(school.Audits())
	server.Kill()
	must(t, school.AddEvents(2_000))
	down := func(s report.Status) bool { return s.State == report.Down && !s.Connected && s.LastError != nil }
	r.waitFor("down", down)
	must(t, school.AddEvents(3_000))
	s := r.waitFor("down", down)
	if s.LagEvents < 5_000 || s.LastError.Reason != report.Unreachable {
		t.Errorf("%+v %+v", s, s.LastError)
	}
	must(t, server.Start(withTimeout(t, 60*time.Second)))
	r.waitForAll()
	if got := school.Audits(); len(got) != audits+1 || got[audits].Action != "export.down" {
		t.Errorf("audit events: %+v", got[audits:])
	}
	r.wantEqual()

	// A new database gets all events again.
	must(t, server.Exec(withTimeout(t, 20*time.Second), "DROP DATABASE hadir", "CREATE DATABASE hadir"))
	must(t, school.AddEvents(10))
	r.waitForAll()
	r.wantEqual()
}

func TestRefusedEventsAreParked(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := newSchool(t, 40)
			r := start(t, school, url)
			r.waitForAll()
			db := openDB(t, url, name)
			if kind == report.MySQL {
				execSQL(t, db, `ALTER TABLE users ADD CONSTRAINT no_siti CHECK (name NOT LIKE 'Siti%')`,
					`CREATE TRIGGER no_audit BEFORE INSERT ON attendance_logs FOR EACH ROW
					IF NEW.event_type = 'audit.noted' THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'no audits here'; END IF`)
			} else {
				execSQL(t, db, `CREATE TRIGGER no_siti BEFORE INSERT ON users WHEN NEW.name LIKE 'Siti%' BEGIN SELECT RAISE(ABORT, 'no_siti'); END`,
					`CREATE TRIGGER no_audit BEFORE INSERT ON attendance_logs WHEN NEW.event_type = 'audit.noted' BEGIN SELECT RAISE(ABORT, 'no audits here'); END`)
			}
			must(t, school.AddEvents(900))
			r.waitForAll()
			s := r.waitFor("parked", func(s report.Status) bool {
				return s.Watermark == school.Seq() && s.Parked > 10 && len(s.ParkedEvents) == min(50, int(s.Parked))
			})
			reasons := ""
			for _, p := range s.ParkedEvents {
				reasons += p.Reason + "\n"
			}
			if !strings.Contains(reasons, "no_siti") || !strings.Contains(reasons, "no audits here") {
				t.Errorf("reasons: %s", reasons)
			}
			if result := r.wantEqual(); result.Parked != s.Parked {
				t.Errorf("%d parked, the result says %d", s.Parked, result.Parked)
			}
			if n := queryCount(t, db, `SELECT COUNT(*) FROM attendance_logs`) + int(s.Parked); uint64(n) != s.Watermark {
				t.Errorf("%d rows and parked, watermark %d", n, s.Watermark)
			}
			execSQL(t, db, `DROP TRIGGER no_audit`)
			if kind == report.MySQL {
				execSQL(t, db, `ALTER TABLE users DROP CONSTRAINT no_siti`)
			} else {
				execSQL(t, db, `DROP TRIGGER no_siti`)
			}
			n, err := r.Retry(withTimeout(t, 20*time.Second), r.target.Name, nil)
			if err != nil || uint64(n) != s.Parked {
				t.Fatalf("%d are retried, %v", n, err)
			}
			r.waitFor("nothing is parked", func(s report.Status) bool { return s.Parked == 0 })
			r.wantEqual()
		})
	}
}

func TestConcurrentMigrationsRunOnce(t *testing.T) {
	t.Parallel()
	url, name := newDatabase(t)
	school := newSchool(t, 300)
	var all []*testExporter
	for range 4 {
		all = append(all, start(t, school, url))
	}
	for _, r := range all {
		r.waitFor("everything is exported", func(s report.Status) bool { return s.Watermark == school.Seq() })
	}
	all[0].wantEqual()
	db := openDB(t, url, name)
	if n := queryCount(t, db, `SELECT COUNT(*) - COUNT(DISTINCT version_id) FROM hadir_schema`); n != 0 {
		t.Errorf("%d migrations ran twice", n)
	}
	for _, r := range all {
		if s := r.status(); s.LastError != nil {
			t.Errorf("%+v", s.LastError)
		}
	}
}

// During an upgrade, nodes of two releases must take the same lock before they migrate.
func TestMigrationWaitsForTheLockOfOlderReleases(t *testing.T) {
	t.Parallel()
	server := sharedMySQL(t)
	url, err := server.Account(withTimeout(t, 20*time.Second), "locked", "word")
	must(t, err)
	older, err := server.DB().Conn(t.Context())
	must(t, err)
	defer older.Close()
	const lock = "hadir_schema_adec79fd87d049600466" // of SHA1('locked')
	_, err = older.ExecContext(t.Context(), "DO GET_LOCK(?, 0)", lock)
	must(t, err)

	r := start(t, newSchool(t, 10), url)
	r.waitFor("the exporter waits for the lock", func(report.Status) bool {
		states, err := server.Sessions(t.Context(), "locked")
		must(t, err)
		return slices.Contains(slices.Collect(maps.Values(states)), "User lock")
	})

	_, err = older.ExecContext(t.Context(), "DO RELEASE_LOCK(?)", lock)
	must(t, err)
	r.waitForAll()
}

// TestPausedWriterLosesItsLock checks that the server ends the session, and so the lock, of an
// exporter that was paused in a transaction.
func TestPausedWriterLosesItsLock(t *testing.T) {
	t.Parallel()
	url, name := newDatabase(t)
	school := newSchool(t, 300)
	r := start(t, school, url)
	r.waitForAll()
	db := openDB(t, url, name)
	conn, err := db.Conn(t.Context())
	must(t, err)
	defer conn.Close()
	for _, s := range []string{"SET SESSION wait_timeout = 2", "BEGIN", "UPDATE hadir_watermark SET fence = 99 WHERE id = 1"} {
		if _, err := conn.ExecContext(t.Context(), s); err != nil {
			t.Fatal(err)
		}
	}
	must(t, school.AddEvents(100))
	r.waitForAll() // after the server has ended that session
	r.wantEqual()
	// The exporter's own sessions have these settings, too.
	var wait, lock, zone, mode string
	execSQL(t, db, `CREATE TABLE seen (w TEXT, l TEXT, z TEXT, m TEXT)`, `CREATE TRIGGER spy AFTER UPDATE ON hadir_watermark FOR EACH ROW
		INSERT INTO seen VALUES (@@session.wait_timeout, @@session.innodb_lock_wait_timeout, @@session.time_zone, @@session.sql_mode)`)
	must(t, school.AddEvents(10))
	r.waitForAll()
	must(t, db.QueryRowContext(t.Context(), `SELECT w, l, z, m FROM seen LIMIT 1`).Scan(&wait, &lock, &zone, &mode))
	if wait != "30" || lock != "5" || zone != "+00:00" || !strings.Contains(mode, "STRICT") {
		t.Errorf("session: wait_timeout %s, lock wait %s, time zone %s, mode %s", wait, lock, zone, mode)
	}
}

var kinds = []report.Kind{report.MySQL, report.SQLite}

// newTarget creates a target of a kind and returns its URL and database name.
func newTarget(t testing.TB, kind report.Kind) (url, name string) {
	t.Helper()
	if kind == report.SQLite {
		return sqliteURL(t), ""
	}
	return newDatabase(t)
}
