package export

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/store"
)

func TestEveryEventIsExported(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 1_500)
	r := newTestRunner(t, school)
	s := r.stepUntil(report.Running, "")
	if s.Exported != 1_500 || !s.Connected || !s.Known {
		t.Errorf("status %+v", s)
	}
	result := r.wantEqual()
	if len(result.Days) == 0 || result.Days[0].Events < 500 || result.Days[0].Records < 100 || len(result.Tables) != 3 {
		t.Errorf("report %+v", result)
	}
	// A batch needs new events.
	r.step(t.Context())
	if again := r.status(); again.Batches != s.Batches {
		t.Errorf("%d batches, then %d", s.Batches, again.Batches)
	}
}

func TestWholeCoordinatesAreEqual(t *testing.T) {
	school := newSchool(t, 30)
	where := attendance.Location{Known: true, LatE7: -60_000_000, LonE7: 1_070_000_000, AccuracyCM: 500}
	_, err := school.Do(attendance.CheckIn{UserID: 3, Kind: attendance.In, Location: where})
	must(t, err)
	r := newTestRunner(t, school)
	r.stepUntil(report.Running, "")
	r.wantEqual()
}

func TestPromotionIsExportedWhenItsDayBegins(t *testing.T) {
	school := newSchool(t, 22) // users, and two classes with the same two members
	today, _ := attendance.DefaultParams().Zone.Day(school.Now())
	r := newTestRunner(t, school)
	for _, step := range []struct {
		body    attendance.Body
		members int
	}{{attendance.Promote{From: 1, On: today + 1}, 2}, {attendance.BeginDay{}, 0}} {
		_, err := school.Do(attendance.PutUser{Name: "Tanpa Email", Role: attendance.Student}, step.body)
		must(t, err)
		r.stepUntil(report.Running, "")
		r.wantEqual()
		r.sql(func(db *sql.DB) {
			var n int
			must(t, db.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM user_group_members WHERE group_id = 1 AND role = 'member'").Scan(&n))
			if n != step.members {
				t.Errorf("after %s: %d members, want %d", step.body.Op(), n, step.members)
			}
		})
		school.Advance(24 * time.Hour)
	}
}

func TestLagIsMeasuredFromTheOldestMissingEvent(t *testing.T) {
	school := newSchool(t, 700)
	r := newTestRunner(t, school)
	e := &Exporter{cfg: r.cfg, runners: []*runner{r.runner}}
	r.step(t.Context())
	list, err := e.Status(t.Context())
	must(t, err)
	events, err := school.Events()
	must(t, err)
	want := r.clock.Now().Sub(events[500].At.Time())
	if s := list[0]; s.Watermark != 500 || s.LagEvents != 200 || s.Lag != want {
		t.Errorf("%+v, want a lag of 200 events and %s", s, want)
	}
	r.stepUntil(report.Running, "")
	if list, err = e.Status(t.Context()); err != nil || list[0].LagEvents != 0 || list[0].Lag != 0 {
		t.Errorf("%+v %v", list, err)
	}
}

func TestExportedReturnsTargetsThatHaveTheEvent(t *testing.T) {
	school := newSchool(t, 700)
	r := newTestRunner(t, school)
	e := &Exporter{cfg: r.cfg, runners: []*runner{r.runner}}
	if got := e.Exported(1); got != nil {
		t.Errorf("before anything was exported: %v", got)
	}
	r.step(t.Context())
	if got := e.Exported(500); len(got) != 1 || got[0] != "sqlite" {
		t.Errorf("event 500: %v", got)
	}
	if got := e.Exported(501); got != nil {
		t.Errorf("event 501: %v", got)
	}
}

func TestAStandbyWritesNothing(t *testing.T) {
	school := newSchool(t, 100)
	school.Lead(3)
	leader := newTestRunner(t, school)
	leader.term = school.IsLeader
	school.Follow()
	leader.step(t.Context())
	if s := leader.status(); s.State != report.Standby || s.Watermark != 0 || s.LastError != nil {
		t.Fatalf("%+v", s)
	}
	school.Lead(4)
	leader.stepUntil(report.Running, "")
	school.Follow()
	must(t, school.AddEvents(50))
	leader.step(t.Context())
	if s := leader.status(); s.State != report.Standby || s.Watermark != 100 || !s.Connected {
		t.Fatalf("%+v", s)
	}
}

func TestAStandbyReportsTheTargetOfAnotherHistory(t *testing.T) {
	school := newSchool(t, 100)
	writer := newTestRunner(t, school)
	writer.stepUntil(report.Running, "")
	writer.exec(`UPDATE hadir_watermark SET cluster = 'other'`)

	standby := newTestRunnerAt(t, school, writer.path)
	standby.term = func() (uint64, bool) { return 0, false }
	standby.step(t.Context())
	s := standby.status()
	if !s.Connected || s.Known || s.LastError == nil || s.LastError.Reason != report.Ahead {
		t.Fatalf("%+v", s)
	}
}

func TestFormerLeaderCannotWrite(t *testing.T) {
	school := newSchool(t, 100)
	old := newTestRunner(t, school)
	later := newTestRunnerAt(t, school, old.path)
	old.term = func() (uint64, bool) { return 5, true }
	later.term = func() (uint64, bool) { return 6, true }
	old.stepUntil(report.Running, "")
	must(t, school.AddEvents(100))
	later.stepUntil(report.Running, "")
	must(t, school.AddEvents(100))
	for range 3 {
		old.step(t.Context()) // first from where it left off, then from the watermark
		if s := old.status(); s.Exported != 100 {
			t.Fatalf("the former leader has written: %+v", s)
		}
	}
	if s := old.status(); s.State != report.Standby || s.LastError != nil {
		t.Fatalf("%+v", s)
	}
	later.stepUntil(report.Running, "")
	later.wantEqual()
}

// The former leader is paused before it applies the decision to empty the target. Meanwhile its
// successor applies it and exports all events again.
func TestFormerLeaderDeletesNothing(t *testing.T) {
	school := newSchool(t, 300)
	old := newTestRunner(t, school)
	later := newTestRunnerAt(t, school, old.path)
	old.term = func() (uint64, bool) { return 5, true }
	later.term = func() (uint64, bool) { return 6, true }
	old.stepUntil(report.Running, "")
	e := &Exporter{cfg: old.cfg, runners: []*runner{old.runner}}
	_, err := e.Reset(t.Context(), old.target.Name, report.ResetEmpty)
	must(t, err)
	w, _, err := readWatermark(t.Context(), old.db)
	must(t, err)
	h, err := old.freshHead(t.Context(), w.seq)
	must(t, err)

	must(t, school.AddEvents(100))
	later.stepUntil(report.Running, "")
	if err := old.applyDecision(t.Context(), w, h, 5); !errors.Is(err, errMoved) {
		t.Errorf("the former leader: %v", err)
	}
	later.wantComplete(school.Seq())
	later.wantEqual()
}

// beforeRead is a school that calls do before the next read.
type beforeRead struct {
	*exporttest.School
	do func()
}

func (b *beforeRead) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	if do := b.do; do != nil {
		b.do = nil
		do()
	}
	return b.School.Read(ctx, how, f)
}

// The former leader writes its last batch while the next one attaches to the target.
func TestLastBatchOfFormerLeaderDoesNotStopTheTarget(t *testing.T) {
	school := newSchool(t, 100)
	old := newTestRunner(t, school)
	old.term = func() (uint64, bool) { return 5, true }
	old.stepUntil(report.Running, "")
	must(t, school.AddEvents(100))
	later := newTestRunnerAt(t, school, old.path)
	later.term = func() (uint64, bool) { return 6, true }
	later.cluster = &beforeRead{school, func() { old.step(t.Context()) }}
	later.step(t.Context())
	if s := later.status(); s.State == report.Stopped {
		t.Errorf("%s: %+v", s.State, s.LastError)
	}
	later.stepUntil(report.Running, "")
	later.wantEqual()
}

func TestBatchFromAnOutdatedPositionIsRejected(t *testing.T) {
	school := newSchool(t, 50)
	r := newTestRunner(t, school)
	r.term = func() (uint64, bool) { return 6, true }
	r.step(t.Context())
	must(t, school.AddEvents(50))
	c, err := readChunk(t.Context(), school, 50, maxBatch, nil)
	must(t, err)
	here := *r.pos
	for _, tc := range []struct {
		name string
		from position
		term uint64
	}{
		{"an earlier term", here, 5},
		{"another seq", position{here.history, here.seq - 1}, 6},
		{"another epoch", position{history{here.cluster, 2}, here.seq}, 6},
		{"another cluster", position{history{"ab", 1}, here.seq}, 6},
	} {
		c.history = tc.from.history
		if _, _, err := r.writeBatch(t.Context(), tc.from, tc.term, c); !errors.Is(err, errMoved) {
			t.Errorf("%s: %v", tc.name, err)
		}
	}
	r.exec(`UPDATE hadir_watermark SET decision = 'empty'`)
	c.history = here.history
	if _, _, err := r.writeBatch(t.Context(), here, 6, c); !errors.Is(err, errMoved) {
		t.Errorf("a pending decision: %v", err)
	}
	r.wantComplete(50)
	r.exec(`UPDATE hadir_watermark SET decision = ''`)
	if _, _, err := r.writeBatch(t.Context(), here, 6, c); err != nil {
		t.Error(err)
	}
	r.wantComplete(100)
}

func TestRowsDoNotDependOnBatchSize(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 500)
	events, err := school.Events()
	must(t, err)
	dump := func(size int) string {
		r := newTestRunner(t, school)
		must(t, r.attach(t.Context(), 0))
		pos := *r.pos
		for len(events[pos.seq:]) > 0 {
			part := events[pos.seq:min(int(pos.seq)+size, len(events))]
			c := &chunk{history: pos.history, events: part, lastHash: hashOf(part[len(part)-1].Encode())}
			next, _, err := r.writeBatch(t.Context(), pos, 0, c)
			must(t, err)
			pos = next
		}
		return r.dump()
	}
	want := dump(1)
	for _, size := range []int{7, 500} {
		if got := dump(size); got != want {
			t.Errorf("rows after batches of %d differ from those after single events", size)
		}
	}
}

// dump returns all rows.
func (r *testRunner) dump() string {
	r.t.Helper()
	var out strings.Builder
	r.sql(func(db *sql.DB) {
		for _, table := range tables {
			if table != daysCursorTable { // it is stored only now and then
				out.WriteString(dumpTable(r.t, db, table))
			}
		}
	})
	return out.String()
}

func dumpTable(t testing.TB, db *sql.DB, table *table) string {
	t.Helper()
	var out strings.Builder
	for row, err := range tableRows(context.Background(), db, table, " ORDER BY "+strings.Join(table.keys, ", ")) {
		must(t, err)
		fmt.Fprintln(&out, table.name, canonicalRow(table, row))
	}
	return out.String()
}

func TestARefusedEventIsParkedAndRetried(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 450)
	r := newTestRunner(t, school)
	must(t, r.attach(t.Context(), 0))
	r.exec(`CREATE TRIGGER no_logs BEFORE INSERT ON attendance_logs WHEN NEW.id % 100 = 7 OR NEW.event_type = 'user.updated'
		BEGIN SELECT RAISE(ABORT, 'not this one'); END`)
	r.exec(`CREATE TRIGGER no_groups BEFORE INSERT ON user_groups WHEN NEW.name LIKE 'XI%' BEGIN SELECT RAISE(ABORT, 'no such group'); END`)
	s := r.stepUntil(report.Running, "")
	if s.Parked < 10 || len(s.ParkedEvents) == 0 || s.ParkedEvents[0].Seq != 7 || !strings.Contains(s.ParkedEvents[0].Reason, "not this one") {
		t.Fatalf("%+v", s)
	}
	parked := r.wantEqual().Parked
	e := &Exporter{cfg: r.cfg, runners: []*runner{r.runner}}
	n, err := e.Retry(t.Context(), r.target.Name, []uint64{7, 107, 8})
	if err != nil || n != 2 {
		t.Fatalf("%d are to be retried, %v", n, err)
	}
	r.exec(`DROP TRIGGER no_logs`)
	r.clock.Advance(checkEvery)
	r.stepUntil(report.Running, "")
	r.step(t.Context())
	if got := r.wantEqual().Parked; got != parked-2 {
		t.Fatalf("%d are parked, %d were", got, parked)
	}
	// Retry all events while new ones arrive. Group events are still refused.
	must(t, school.AddEvents(300))
	_, err = e.Retry(t.Context(), r.target.Name, nil)
	must(t, err)
	r.stepUntilAccepted(func(s report.Status) bool {
		for _, p := range s.ParkedEvents {
			if p.Retry || !strings.HasPrefix(p.Type, "group.") {
				return false
			}
		}
		return true
	})
	r.wantEqual()
	r.exec(`DROP TRIGGER no_groups`)
	_, err = e.Retry(t.Context(), r.target.Name, nil)
	must(t, err)
	r.stepUntilAccepted(func(s report.Status) bool { return s.Parked == 0 })
	r.wantEqual()
	// The rows must be the same as if no event had been refused.
	reference := newTestRunner(t, school)
	reference.stepUntil(report.Running, "")
	if reference.dump() != r.dump() {
		t.Error("the rows differ from those of a target that has refused no event")
	}
}

func TestUpsertReplacesOnlyRowsWithTheSameKey(t *testing.T) {
	t.Parallel()
	r := newTestRunner(t, newSchool(t, 100))
	must(t, r.attach(t.Context(), 0))
	r.exec(`CREATE UNIQUE INDEX own ON users (email)`) // the administrator's own rule
	err := inTransaction(t.Context(), r.db, func(tx *sql.Tx) error {
		return r.upsertRows(t.Context(), tx, usersTable, [][]any{
			userRow(attendance.User{ID: 1, Email: "ani@b"}), userRow(attendance.User{ID: 2, Email: "ani@b"}),
		})
	})
	if kind, _ := r.classify(err); kind != refusedData {
		t.Errorf("user 2 has replaced user 1: %v", err)
	}
}

// stepUntilAccepted calls step until every event is exported and wanted accepts the status.
func (r *testRunner) stepUntilAccepted(wanted func(report.Status) bool) {
	r.t.Helper()
	for range 200 {
		r.clock.Advance(checkEvery)
		r.step(context.Background())
		if s := r.status(); s.State == report.Running && s.Watermark == r.school.Seq() && wanted(s) {
			return
		}
	}
	r.t.Fatalf("still parked: %+v", r.status())
}

func TestATargetThatRefusesEverythingIsStopped(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 100)
	r := newTestRunner(t, school)
	r.maxParked = 105
	must(t, r.attach(t.Context(), 0))
	r.exec(`CREATE TRIGGER no BEFORE INSERT ON attendance_logs BEGIN SELECT RAISE(ABORT, 'nothing'); END`)
	r.stepUntil(report.Running, "")
	must(t, school.AddEvents(180))
	s := r.stepUntil(report.Stopped, report.Parked)
	if s.Parked != 100 {
		t.Errorf("%d are parked", s.Parked)
	}
	r.exec(`DROP TRIGGER no`)
	r.stepUntil(report.Stopped, report.Parked) // new events refer to users whose events are parked
	e := &Exporter{cfg: r.cfg, runners: []*runner{r.runner}}
	_, err := e.Retry(t.Context(), r.target.Name, nil)
	must(t, err)
	r.stepUntilAccepted(func(s report.Status) bool { return s.Parked == 0 })
	r.wantEqual()
}

func TestStoppedTargetContinuesAfterRepair(t *testing.T) {
	for _, tc := range []struct {
		reason         report.Reason
		damage, repair string
	}{
		{report.Drift, `ALTER TABLE attendances RENAME COLUMN node_id TO node`, `ALTER TABLE attendances RENAME COLUMN node TO node_id`},
		{report.Drift, `ALTER TABLE attendance_logs RENAME TO old_logs`, `ALTER TABLE old_logs RENAME TO attendance_logs`},
		{report.Drift, `ALTER TABLE hadir_watermark RENAME TO w`, `ALTER TABLE w RENAME TO hadir_watermark`},
		{report.Schema, `INSERT INTO hadir_schema (version_id, is_applied) VALUES (99, 1)`, `DELETE FROM hadir_schema WHERE version_id = 99`},
		{report.Ahead, `UPDATE hadir_watermark SET epoch = 7`, `UPDATE hadir_watermark SET epoch = 1`},
		{report.Ahead, `UPDATE hadir_watermark SET seq = seq + 1000`, `UPDATE hadir_watermark SET seq = seq - 1000`},
		{report.Ahead, `UPDATE hadir_watermark SET seq = seq - 1`, `UPDATE hadir_watermark SET seq = seq + 1`},
		{report.Ahead, `UPDATE hadir_watermark SET last_hash = 'other' || last_hash`, `UPDATE hadir_watermark SET last_hash = SUBSTR(last_hash, 6)`},
	} {
		t.Run(string(tc.reason)+" "+tc.damage, func(t *testing.T) {
			t.Parallel()
			school := newSchool(t, 300)
			r := newTestRunner(t, school)
			r.stepUntil(report.Running, "")
			r.exec(tc.damage)
			r.pos = nil // attach again
			must(t, school.AddEvents(100))
			r.stepUntil(report.Stopped, tc.reason)
			audits := school.Audits()
			for range 5 {
				if pause := r.step(t.Context()); pause <= 0 || pause > maxStoppedPause {
					t.Fatalf("pause %s, want at most %s", pause, maxStoppedPause)
				}
			}
			got := school.Audits()
			last := got[len(got)-1]
			if len(got) != len(audits) || last.Action != "export.stopped" || !strings.HasPrefix(last.Note, string(tc.reason)+":") {
				t.Errorf("audit events: %+v", got)
			}
			r.exec(tc.repair)
			r.stepUntil(report.Running, "")
			r.wantEqual()
		})
	}
}

func TestMissingOrDamagedFileIsExportedAgain(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 800)
	r := newTestRunner(t, school)
	r.stepUntil(report.Running, "")
	must(t, os.Remove(r.path))
	must(t, school.AddEvents(10))
	r.step(t.Context())
	if s := r.stepUntil(report.Running, ""); s.Exported != 800+810 {
		t.Errorf("%d were exported", s.Exported)
	}
	r.wantEqual()
	r.close()
	must(t, os.WriteFile(r.path, bytes.Repeat([]byte("no database "), 1_000), 0o600))
	r.stepUntil(report.Stopped, report.Damaged)
	must(t, os.Remove(r.path))
	r.stepUntil(report.Running, "")
	r.wantEqual()
	info, err := os.Stat(r.path)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file can be read by others: %v %v", info.Mode(), err)
	}
}

func TestTargetRestoredFromBackupContinues(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 600)
	r := newTestRunner(t, school)
	r.stepUntil(report.Running, "")
	r.close()
	copyFile(t, r.path, r.path+".backup")
	must(t, school.AddEvents(700))
	r.stepUntil(report.Running, "")
	must(t, os.Rename(r.path+".backup", r.path)) // while the exporter has the other file open
	must(t, school.AddEvents(5))
	r.step(t.Context())
	r.stepUntil(report.Running, "")
	r.wantEqual()
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	in, err := os.ReadFile(from)
	must(t, err)
	must(t, os.WriteFile(to, in, 0o600))
}

func TestPrunedEventsBecomeAGapAfterReset(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 1_500)
	r := newTestRunner(t, school)
	r.step(t.Context())
	r.close()
	must(t, school.Prune(900))
	s := r.stepUntil(report.Stopped, report.Gap)
	if s.Watermark != 500 || s.Exported != 500 {
		t.Fatalf("%+v", s)
	}
	e := &Exporter{cfg: r.cfg, runners: []*runner{r.runner}}
	summary, err := e.Reset(t.Context(), r.target.Name, report.ResetAuto)
	if err != nil || !strings.Contains(summary, "501 … 900") {
		t.Fatalf("%q %v", summary, err)
	}
	r.stepUntil(report.Running, "")
	if result := r.wantEqual(); result.Missing != 400 || result.Unchecked == 0 {
		t.Errorf("%+v", result)
	}
	r.wantSameUsers(school)
	// A new target begins with the oldest kept event.
	fresh := newTestRunner(t, school)
	fresh.stepUntil(report.Running, "")
	if result := fresh.wantEqual(); result.Missing != 900 {
		t.Errorf("%+v", result)
	}
	fresh.wantSameUsers(school)
}

// wantSameUsers fails unless the target has the users and groups of the state.
func (r *testRunner) wantSameUsers(school *exporttest.School) {
	r.t.Helper()
	reference := newTestRunner(r.t, school)
	must(r.t, reference.attachWithDecision(watermark{decision: decisionSeed}))
	r.sql(func(db *sql.DB) {
		reference.sql(func(other *sql.DB) {
			for _, table := range []*table{usersTable, groupsTable, membersTable} {
				if got, want := dumpTable(r.t, db, table), dumpTable(r.t, other, table); got != want {
					r.t.Errorf("%s has the rows\n%s\nbut the state has\n%s", table.name, got, want)
				}
			}
		})
	})
}

// attachWithDecision creates the tables and applies the decision of a watermark.
func (r *testRunner) attachWithDecision(w watermark) error {
	ctx := context.Background()
	if err := r.open(); err != nil {
		return err
	}
	if err := migrate(ctx, r.dialect, r.target, r.db); err != nil {
		return err
	}
	if err := insertWatermark(ctx, r.db, w); err != nil {
		return err
	}
	r.maxStatement = 1 << 20
	return r.applyDecision(ctx, w, head{}, 0)
}

func TestResetKeepsOnlyRowsOfThisHistory(t *testing.T) {
	anotherCluster := attendance.ClusterID{0xab}
	giveToAnotherCluster := func(r *testRunner) {
		r.exec(`UPDATE hadir_watermark SET cluster = ?, last_hash = 'cd'`, anotherCluster.String())
	}
	deleteWatermark := func(r *testRunner) { r.exec(`DELETE FROM hadir_watermark`) }
	for _, tc := range []struct {
		name string
		prep func(r *testRunner)
		how  report.Reset
		want error
		kept bool
	}{
		{"in order", func(*testRunner) {}, report.ResetAuto, report.ErrNothingToDo, true},
		{"in order, emptied anyway", func(*testRunner) {}, report.ResetEmpty, nil, false},
		{"another epoch, same history", func(r *testRunner) { must(r.t, r.school.Restore(2)) }, report.ResetAuto, nil, true},
		{"another school", giveToAnotherCluster, report.ResetAuto, report.ErrNeedsEmpty, true},
		{"another school, emptied", giveToAnotherCluster, report.ResetEmpty, nil, false},
		{"this school before a restore", func(r *testRunner) {
			giveToAnotherCluster(r)
			must(r.t, r.school.AddFormer(anotherCluster))
		}, report.ResetAuto, nil, false},
		{"ahead", func(r *testRunner) { r.exec(`UPDATE hadir_watermark SET seq = seq + 1000`) }, report.ResetAuto, nil, false},
		{"another history", func(r *testRunner) { r.exec(`UPDATE hadir_watermark SET last_hash = 'ab'`) }, report.ResetAuto, nil, false},
		{"rows without a watermark", deleteWatermark, report.ResetAuto, report.ErrNeedsEmpty, true},
		{"rows without a watermark, emptied", deleteWatermark, report.ResetEmpty, nil, false},
		{"ahead, events pruned", func(r *testRunner) {
			must(r.t, r.school.Prune(60))
			r.exec(`UPDATE hadir_watermark SET seq = seq + 1000`)
		}, report.ResetAuto, report.ErrNeedsEmpty, true},
		{"ahead, events pruned, emptied", func(r *testRunner) {
			must(r.t, r.school.Prune(60))
			r.exec(`UPDATE hadir_watermark SET seq = seq + 1000`)
		}, report.ResetEmpty, nil, false},
		{"configured", func(*testRunner) {}, report.ResetRetire, report.ErrConfigured, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			school := newSchool(t, 200)
			r := newTestRunner(t, school)
			r.stepUntil(report.Running, "")
			tc.prep(r)
			r.pos = nil
			e := &Exporter{cfg: r.cfg, runners: []*runner{r.runner}}
			before := r.status().Exported
			summary, err := e.Reset(t.Context(), r.target.Name, tc.how)
			if !errors.Is(err, tc.want) || (err == nil && summary == "") {
				t.Fatalf("%q %v, want %v", summary, err, tc.want)
			}
			if tc.want != nil {
				return
			}
			must(t, school.AddEvents(20))
			r.stepUntil(report.Running, "")
			r.wantEqual()
			if again := r.status().Exported - before; (again < 100) != tc.kept {
				t.Errorf("%d events were exported after the decision", again)
			}
		})
	}
	e := &Exporter{cfg: Config{Cluster: newSchool(t, 1), Clock: newClock()}}
	for _, how := range []report.Reset{report.ResetAuto, report.ResetRetire} {
		if _, err := e.Reset(t.Context(), "unknown", how); !errors.Is(err, report.ErrUnknownTarget) {
			t.Errorf("%v", err)
		}
	}
}

func TestResetIsAppliedWithoutNewEvents(t *testing.T) {
	school := newSchool(t, 200)
	r := newTestRunner(t, school)
	before := r.stepUntil(report.Running, "").Exported
	elsewhere := &Exporter{cfg: r.cfg, runners: []*runner{newTestRunnerAt(t, school, r.path).runner}}
	if _, err := elsewhere.Reset(t.Context(), r.target.Name, report.ResetEmpty); err != nil {
		t.Fatal(err)
	}
	r.clock.Advance(checkEvery)
	for range 5 {
		r.step(t.Context())
	}
	if again := r.status().Exported - before; again != 200 {
		t.Errorf("%d events were exported after the decision, want 200", again)
	}
	r.wantEqual()
}

func TestATargetThatIsNotConfiguredCanBeRetired(t *testing.T) {
	school := newSchool(t, 10)
	_, err := school.Do(attendance.PutWatermark{Target: "mysql://gone:3306/x", Seq: 4})
	must(t, err)
	e := &Exporter{cfg: Config{Cluster: school, Clock: newClock()}}
	list, err := e.Status(t.Context())
	if err != nil || len(list) != 1 || list[0].State != report.Unknown || list[0].StoredWatermark != 4 ||
		list[0].LagEvents != 6 {
		t.Fatalf("%+v %v", list, err)
	}
	_, err = e.Reset(t.Context(), "mysql://gone:3306/x", report.ResetRetire)
	must(t, err)
	if list, err = e.Status(t.Context()); err != nil || len(list) != 0 {
		t.Fatalf("%+v %v", list, err)
	}
}

// logBuffer keeps a log and counts its lines.
type logBuffer struct {
	bytes.Buffer
}

func (c *logBuffer) count(level string) int { return strings.Count(c.String(), "level="+level) }

func TestOutageIsReportedOnce(t *testing.T) {
	school := newSchool(t, 100)
	r := newTestRunner(t, school)
	log := &logBuffer{}
	r.log = slog.New(slog.NewTextHandler(io.Writer(log), nil))
	r.stepUntil(report.Running, "")
	r.close()
	must(t, os.Rename(r.path, r.path+".away"))
	must(t, os.Mkdir(r.path, 0o700)) // so that the file cannot be opened
	school.FailProposals(cluster.ErrNoLeader)
	var pauses []time.Duration
	for range 12 {
		pauses = append(pauses, r.step(t.Context()))
	}
	if pauses[0] != minPause || pauses[1] != 2*minPause || pauses[11] != maxPause {
		t.Errorf("pauses %v", pauses)
	}
	if n := len(school.Audits()); n != 0 {
		t.Errorf("%d events without a quorum", n)
	}
	school.FailProposals(nil)
	r.step(t.Context())
	r.step(t.Context())
	if got := school.Audits(); len(got) != 1 || got[0].Action != "export.down" || got[0].Subject != r.target.Name {
		t.Errorf("audit events: %+v", got)
	}
	if log.count("WARN") != 1 || log.count("ERROR") != 0 {
		t.Errorf("log:\n%s", log)
	}
	must(t, os.Remove(r.path))
	must(t, os.Rename(r.path+".away", r.path))
	s := r.stepUntil(report.Running, "")
	if s.LastError != nil || log.count("WARN") != 1 || log.count("INFO") != 1 {
		t.Errorf("%+v, log:\n%s", s, log)
	}
	r.wantEqual()
}

func TestInterruptedMigrationIsCompleted(t *testing.T) {
	t.Parallel()
	school := newSchool(t, 100)
	for from := range newestSchema {
		r := newTestRunner(t, school)
		must(t, r.attach(t.Context(), 0))
		// The table exists, but its version is missing.
		r.exec(`DELETE FROM hadir_schema WHERE version_id > ?`, from)
		if from == 0 {
			r.exec(`DELETE FROM hadir_schema`)
		}
		r.close()
		r.stepUntil(report.Running, "")
		r.wantEqual()
	}
}

func TestVerifyDoesNotCallAnUnfinishedSchemaNewer(t *testing.T) {
	t.Parallel()
	r := newTestRunner(t, newSchool(t, 10))
	r.stepUntil(report.Running, "")
	r.exec(`DELETE FROM hadir_schema WHERE version_id > 3`)

	_, err := r.verify(t.Context())
	if err = r.wrapError(err); !errors.Is(err, errNotMigrated) || strings.Contains(err.Error(), "newer") {
		t.Errorf("Verify: %v", err)
	}
}

func TestMigrationsHaveOneStatementEach(t *testing.T) {
	if newestSchema != len(tables) { // version 0 is the table of versions
		t.Errorf("%d files for %d tables", newestSchema, len(tables))
	}
	for i, name := range migrationFiles {
		if !strings.HasPrefix(name, fmt.Sprintf("migrations/%05d_", i)) {
			t.Errorf("%s is migration %d", name, i)
		}
		raw, err := migrations.ReadFile(name)
		must(t, err)
		for _, kind := range []report.Kind{report.MySQL, report.SQLite} {
			sql := render(string(raw), kind)
			if strings.Contains(sql, "-- +mysql") || strings.Contains(sql, "-- +sqlite") {
				t.Errorf("%s: dialect comments are left for %s", name, kind)
			}
			// MySQL commits after each statement, so an interruption could omit the second one.
			if n := strings.Count(sql, ";"); kind == report.MySQL && n != 1 {
				t.Errorf("%s has %d statements for MySQL", name, n)
			}
			if strings.Contains(sql, "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4") != (kind == report.MySQL) {
				t.Errorf("%s for %s:\n%s", name, kind, sql)
			}
		}
	}
}
