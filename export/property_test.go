package export

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/scratch"
)

// property checks f for 20 cases, or for HADIR_CASES / 50 if that is more, at most 20 000, because each case opens
// databases. HADIR_SEED sets the seed.
func property(t *testing.T, f func(*rapid.T)) {
	t.Helper()
	cases := 20
	if longtest.IsSample() || raceEnabled {
		cases = 6
	}
	if n := number(t, "HADIR_CASES"); n > 0 {
		cases = min(max(cases, n/50), 20_000)
	}
	checks := cases
	if testing.Short() {
		checks *= 5 // rapid divides by that
	}
	set(t, "rapid.checks", checks)
	set(t, "rapid.steps", 60)
	if seed := number(t, "HADIR_SEED"); seed > 0 {
		set(t, "rapid.seed", seed)
	}
	ran := 0
	rapid.Check(t, func(t *rapid.T) {
		ran++
		f(t)
	})
	t.Logf("%s: %d cases", t.Name(), ran)
}

func number(t *testing.T, name string) int {
	t.Helper()
	v := os.Getenv(name)
	if v == "" {
		return 0
	}
	n, err := strconv.Atoi(v)
	if err != nil {
		t.Fatalf("%s is %q and must be a number", name, v)
	}
	return n
}

func set(t *testing.T, name string, value int) {
	t.Helper()
	must(t, flag.Set(name, strconv.Itoa(value)))
}

// TestTargetIsExactAfterAnyFault checks that every row of a target matches its event after any
// sequence of faults.
//
// Two exporters write to one target, in the same term or in different ones. Their steps are
// interleaved, so each often has an outdated position. Connections break at any operation, before or
// after a COMMIT takes effect. Exporters restart, leaders change, the target is restored from a
// backup, and the database refuses some events and accepts them later.
func TestTargetIsExactAfterAnyFault(t *testing.T) {
	root := scratch.Dir(t)
	n, faults := 0, 0
	defer func() { t.Logf("%d faults", faults) }()
	property(t, func(rt *rapid.T) {
		n++
		dir := filepath.Join(root, strconv.Itoa(n))
		must(t, os.Mkdir(dir, 0o700))
		m := newModel(t, dir)
		defer m.close(t)
		actions := map[string]func(*rapid.T){
			"restart": m.restartExporter,
			"elect":   m.changeLeader,
			"restore": func(*rapid.T) { m.restoreTarget() },
			"save":    func(*rapid.T) { m.saveTarget() },
			"refuse":  func(rt *rapid.T) { m.refuseEvents(rapid.SampledFrom(eventKinds).Draw(rt, "type")) },
			"accept":  func(*rapid.T) { m.acceptEvents() },
			"shift":   func(rt *rapid.T) { m.shift(rapid.Uint64Range(0, 90).Draw(rt, "events")) },
			"copy":    func(rt *rapid.T) { m.resend(rapid.IntRange(1, 9).Draw(rt, "minutes")) },
			"retry":   func(*rapid.T) { m.retryParked() },
			"":        func(*rapid.T) { m.checkTarget(t) },
		}
		// These actions are repeated to make them more frequent.
		for i := range 12 {
			actions[fmt.Sprint("step ", i)] = m.stepAny
		}
		for i := range 6 {
			actions[fmt.Sprint("events ", i)] = func(rt *rapid.T) { must(t, m.school.AddEvents(rapid.IntRange(1, 150).Draw(rt, "events"))) }
			actions[fmt.Sprint("break ", i)] = m.stepWithFault
		}
		rt.Repeat(actions)
		// Without further faults every event is exported.
		m.acceptEvents()
		for _, x := range m.exporters {
			x.faulty.failAfter(-1, false, false)
			faults += x.faulty.faults
		}
		last := m.exporters[len(m.exporters)-1]
		for range 10 {
			if s := last.stepUntil(report.Running, ""); s.Parked == 0 {
				break
			}
			m.retryParked()
			last.clock.Advance(checkEvery)
			last.step(context.Background())
		}
		if s := last.stepUntil(report.Running, ""); s.Parked > 0 {
			rt.Fatalf("still parked: %+v", s.ParkedEvents)
		}
		last.wantEqual()
	})
}

var eventKinds = []string{
	"user.updated", "user.password_set", "group.updated", "group.created", "attendance.accepted", "attendance.duplicate", "command.refused",
}

// model is a school with a target, and the exporters that write to it.
type model struct {
	t            *testing.T
	dir, path    string
	school       *exporttest.School
	exporters    []*modelExporter // the last one has the latest term
	term         uint64
	saved        bool
	hasTables    bool
	db           *sql.DB // of the test itself; nil when it is closed
	maxWatermark uint64  // since the last restore
}

type modelExporter struct {
	*testRunner
	faulty *faultyDialect
	term   uint64
}

func newModel(t *testing.T, dir string) *model {
	school, err := exporttest.New(dir, "n1")
	must(t, err)
	m := &model{t: t, dir: dir, path: filepath.Join(dir, "copy.db"), school: school}
	m.exporters = []*modelExporter{m.newExporter(1), m.newExporter(1)}
	m.term = 1
	must(t, school.AddEvents(100))
	return m
}

func (m *model) newExporter(term uint64) *modelExporter {
	target, err := ParseTarget("sqlite://"+m.path, "n1")
	must(m.t, err)
	x := &modelExporter{faulty: &faultyDialect{remaining: -1}, term: term}
	x.testRunner = &testRunner{t: m.t, school: m.school, clock: newClock(), path: m.path}
	x.runner = newRunner(Config{Cluster: m.school, Clock: x.clock, Log: slog.New(slog.DiscardHandler)}, target)
	x.dialect = x.faulty
	x.runner.term = func() (uint64, bool) { return term, true }
	return x
}

func (m *model) close(t *testing.T) {
	m.closeTarget()
	must(t, m.school.Close())
}

func (m *model) pick(rt *rapid.T) *modelExporter {
	return rapid.SampledFrom(m.exporters).Draw(rt, "exporter")
}

// stepWithFault calls step on an exporter whose connection breaks.
func (m *model) stepWithFault(rt *rapid.T) {
	x := m.pick(rt)
	switch rapid.IntRange(0, 2).Draw(rt, "where") {
	case 0:
		x.faulty.failAfter(rapid.IntRange(0, 20).Draw(rt, "operations"), false, false)
	case 1:
		x.faulty.failAfter(0, true, false)
	case 2:
		x.faulty.failAfter(0, true, true)
	}
	m.stepExporter(rt, x)
}

func (m *model) stepAny(rt *rapid.T) { m.stepExporter(rt, m.pick(rt)) }

func (m *model) stepExporter(rt *rapid.T, x *modelExporter) {
	x.clock.Advance(checkEvery / 2)
	before := x.status().Batches
	x.runner.step(context.Background())
	if s := x.status(); s.Batches > before && m.openTarget() {
		w, _, err := readWatermark(context.Background(), m.db)
		must(m.t, err)
		if s.Watermark > w.seq {
			rt.Fatalf("an exporter has watermark %d, the target %d", s.Watermark, w.seq)
		}
	}
}

// restartExporter replaces an exporter with a new one of the same term.
func (m *model) restartExporter(rt *rapid.T) {
	i := rapid.IntRange(0, len(m.exporters)-1).Draw(rt, "exporter")
	m.exporters[i].runner.close()
	m.exporters[i] = m.newExporter(m.exporters[i].term)
}

// changeLeader replaces the older exporter with one of the same or the next term.
func (m *model) changeLeader(rt *rapid.T) {
	m.term += rapid.Uint64Range(0, 1).Draw(rt, "terms")
	m.exporters[0].runner.close()
	m.exporters = []*modelExporter{m.exporters[1], m.newExporter(m.term)}
}

// saveTarget copies the target, and restoreTarget restores that copy.
func (m *model) saveTarget() {
	m.closeTarget()
	if _, err := os.Stat(m.path); err == nil {
		copyFile(m.t, m.path, m.path+".saved")
		m.saved = true
	}
}

func (m *model) restoreTarget() {
	if !m.saved {
		return
	}
	m.closeTarget()
	copyFile(m.t, m.path+".saved", m.path)
	m.maxWatermark, m.hasTables = 0, false
}

// closeTarget closes all handles, so that the file is complete.
func (m *model) closeTarget() {
	for _, x := range m.exporters {
		x.runner.close()
	}
	if m.db != nil {
		must(m.t, m.db.Close())
		m.db = nil
	}
}

// openTarget opens the target for the test, and reports whether it has tables.
func (m *model) openTarget() bool {
	if _, err := os.Stat(m.path); err != nil {
		return false
	}
	if m.db == nil {
		var err error
		m.db, err = sqliteDialect{newTestGuard()}.open(m.exporters[0].target, false)
		must(m.t, err)
	}
	m.hasTables = m.hasTables || checkColumns(context.Background(), m.db) == nil
	return m.hasTables
}

func (m *model) exec(query string) {
	if m.openTarget() {
		_, err := m.db.Exec(query)
		must(m.t, err)
	}
}

func (m *model) refuseEvents(kind string) {
	m.acceptEvents()
	m.exec(`CREATE TRIGGER no BEFORE INSERT ON attendance_logs WHEN NEW.event_type = '` + kind + `' BEGIN SELECT RAISE(ABORT, 'no'); END`)
}

func (m *model) acceptEvents() { m.exec(`DROP TRIGGER IF EXISTS no`) }

func (m *model) retryParked() { m.exec(`UPDATE export_failures SET retry = 1`) }

// checkTarget fails unless the target is complete and its watermark has not fallen.
func (m *model) checkTarget(t *testing.T) {
	if !m.openTarget() {
		return
	}
	w, known, err := readWatermark(t.Context(), m.db)
	must(t, err)
	if !known {
		return
	}
	wantComplete(t, m.db, w.seq)
	if w.seq < m.maxWatermark {
		t.Fatalf("the watermark fell from %d to %d", m.maxWatermark, w.seq)
	}
	m.maxWatermark = w.seq
}

// resend decides a check-in, and then its copy that another node has received some minutes earlier.
func (m *model) resend(minutes int) {
	c := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Node: "n1",
		Key: fmt.Sprint("resent-", m.school.Seq()),
	}
	for _, age := range []attendance.Millis{0, attendance.Millis(minutes) * 60_000} {
		c.Body = attendance.CheckIn{UserID: 1, Kind: attendance.In, Recorded: true, Age: age}
		if _, err := m.school.Propose(context.Background(), cluster.Request{Command: c}); err != nil {
			m.t.Fatalf("resend: %v", err)
		}
	}
}

// shift moves the check-ins among the newest events back by an hour.
func (m *model) shift(events uint64) {
	last := m.school.Seq()
	out, err := m.school.Do(attendance.PutTimeCorrection{TimeCorrection: attendance.TimeCorrection{
		First: last - events, Last: last, By: -3_600_000, State: attendance.TimeCorrectionRunning,
		Span: attendance.Span{From: m.school.Now() - 3_600_000, Until: m.school.Now() + 1},
	}})
	if err != nil || out[0].Status != attendance.DoneStatus {
		m.t.Fatalf("shift: %+v, %v", out, err)
	}
}
