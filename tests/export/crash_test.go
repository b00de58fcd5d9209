package export_test

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/scratch"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestEveryEventIsExportedOnceDespiteCrashes exports 20 000 events with two concurrent exporter
// processes, while the exporters, the database and their connections fail in turn. At every moment
// the database must have all events up to the watermark, and in the end every row must match its
// event.
func TestEveryEventIsExportedOnceDespiteCrashes(t *testing.T) {
	needs.Check(t, "mysql", harness.HasMySQL())
	const events = 20_000
	dir := scratch.Dir(t)
	school, err := exporttest.New(dir, "n1")
	must(t, err)
	must(t, school.AddEvents(events))
	must(t, school.Close())

	c := &crashTest{t: t, dir: dir, term: 1}
	c.server, err = harness.StartMySQL(withTimeout(t, 60*time.Second), t.TempDir())
	must(t, err)
	defer c.server.Close()
	url, err := c.server.Account(withTimeout(t, 20*time.Second), "hadir", "word")
	must(t, err)
	c.proxy, err = harness.NewSQLProxy(ports.Loopback(c.server.Port))
	must(t, err)
	defer c.proxy.Close()
	c.url = strings.Replace(url, ports.Loopback(c.server.Port), c.proxy.Addr, 1) + "?tls=false"
	c.exporters = []*process{c.startExporter(1), c.startExporter(1)} // both lead in term 1
	defer func() {
		for _, p := range c.exporters {
			p.kill()
		}
	}()

	begun := time.Now()
	faults := []func(){
		func() { c.proxy.Plan(harness.AfterCommit) },
		func() { c.kill(0) },
		func() { c.proxy.Plan(harness.BeforeCommit) },
		func() { c.freeze(1) },
		c.powerCut,
		func() { c.kill(1) },
		func() { c.proxy.Plan(harness.AfterCommit) },
		func() { c.freeze(0) },
		c.proxy.CutAll,
		c.powerCut,
		func() { c.proxy.Plan(harness.BeforeCommit) },
		func() { c.kill(0); c.kill(1) },
		func() { c.proxy.Plan(harness.AfterCommit) },
	}
	for _, fault := range faults {
		c.advance(1_000)
		fault()
	}
	c.waitFor(events)
	took := time.Since(begun)
	if c.proxy.Cuts() < 4 {
		t.Errorf("%d COMMITs were cut", c.proxy.Cuts())
	}
	t.Logf("%d faults, %d COMMITs cut, %d kills, %d freezes, %d power cuts of the database: %s for %d events; %d checks",
		len(faults), c.proxy.Cuts(), c.kills, c.freezes, c.powerCuts, took.Round(time.Millisecond), events, c.checks)

	school, err = exporttest.New(dir, "n1")
	must(t, err)
	t.Cleanup(func() { must(t, school.Close()) })
	school.Follow()
	r := start(t, school, c.url)
	if result := r.wantEqual(); result.Watermark != events || result.Parked != 0 {
		t.Errorf("%+v", result)
	}
}

type crashTest struct {
	t         *testing.T
	dir, url  string
	server    *harness.MySQL
	proxy     *harness.SQLProxy
	term      uint64
	exporters []*process

	watermark, checks, kills, freezes, powerCuts, copies int
}

// startExporter starts an exporter with a copy of the state, because only one process can open the
// file.
func (c *crashTest) startExporter(term uint64) *process {
	c.t.Helper()
	c.copies++
	dir := filepath.Join(c.dir, fmt.Sprint(c.copies))
	must(c.t, os.Mkdir(dir, 0o700))
	state, err := os.ReadFile(filepath.Join(c.dir, "state.db"))
	must(c.t, err)
	must(c.t, os.WriteFile(filepath.Join(dir, "state.db"), state, 0o600))
	p, err := startProcess(fmt.Sprintf("%s=%s %d %s", exporterEnv, dir, term, c.url))
	must(c.t, err)
	return p
}

// kill replaces an exporter with one of the next term.
func (c *crashTest) kill(i int) {
	c.exporters[i].kill()
	c.kills++
	c.term++
	c.exporters[i] = c.startExporter(c.term)
}

// freeze pauses an exporter until the other one has exported a thousand events, or for five seconds
// if the paused one holds the lock.
func (c *crashTest) freeze(i int) {
	c.freezes++
	pid := c.exporters[i].Process.Pid
	must(c.t, syscall.Kill(pid, syscall.SIGSTOP))
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	goal := c.watermark + 1_000
	for c.check(); c.watermark < goal && ctx.Err() == nil; c.check() {
		c.pause(ctx)
	}
	must(c.t, syscall.Kill(pid, syscall.SIGCONT))
}

// powerCut kills and restarts the database.
func (c *crashTest) powerCut() {
	c.powerCuts++
	c.server.Kill()
	must(c.t, c.server.Start(withTimeout(c.t, 60*time.Second)))
}

func (c *crashTest) pause(ctx context.Context) {
	timer := time.NewTimer(5 * time.Millisecond)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// advance waits until n more events are exported, or all.
func (c *crashTest) advance(n int) { c.waitFor(min(c.watermark+n, 20_000)) }

func (c *crashTest) waitFor(seq int) {
	c.t.Helper()
	ctx := withTimeout(c.t, 60*time.Second)
	for c.check(); c.watermark < seq; c.check() {
		if ctx.Err() != nil {
			for i, p := range c.exporters {
				c.t.Logf("exporter %d:\n%s", i, p.out)
			}
			c.t.Fatalf("watermark %d, want %d", c.watermark, seq)
		}
		c.pause(ctx)
	}
}

// check reads a snapshot of the database, which must have exactly the events up to its watermark.
func (c *crashTest) check() {
	c.t.Helper()
	tx, err := c.server.DB().BeginTx(withTimeout(c.t, 20*time.Second), &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	must(c.t, err)
	defer tx.Rollback() //nolint:errcheck // read-only
	var seq, rows, top int
	err = tx.QueryRow(`SELECT COALESCE((SELECT seq FROM hadir.hadir_watermark), 0), COUNT(*), COALESCE(MAX(id), 0)
		FROM hadir.attendance_logs`).Scan(&seq, &rows, &top)
	if err != nil && strings.Contains(err.Error(), "1146") {
		return // no tables yet
	}
	must(c.t, err)
	if seq != rows || top != seq {
		c.t.Fatalf("watermark %d, %d rows, the last one %d", seq, rows, top)
	}
	if seq < c.watermark {
		c.t.Fatalf("the watermark fell from %d to %d", c.watermark, seq)
	}
	c.watermark = seq
	c.checks++
}

// TestThroughputAndLag logs the throughput of an export, and its lag at 200 events a second. It
// only fails if events are missing.
func TestThroughputAndLag(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			url, _ := newTarget(t, kind)
			const events = 10_000
			school := newSchool(t, events)
			begun := time.Now()
			r := start(t, school, url)
			r.waitFor("everything", func(s report.Status) bool { return s.Watermark == events })
			took := time.Since(begun)
			t.Logf("%s: %d events in %s, %.0f a second", kind, events, took.Round(time.Millisecond), events/took.Seconds())
			t.Logf("%s: at 200 events a second the lag was %s at most", kind, measureLag(t, r).Round(time.Millisecond))
		})
	}
}

// measureLag makes 200 events a second for two seconds. It returns the longest time from an event
// until its export was seen.
func measureLag(t *testing.T, r *testExporter) (longest time.Duration) {
	t.Helper()
	type made struct {
		seq uint64
		at  time.Time
	}
	var waiting []made
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	end := withTimeout(t, 60*time.Second)
	for n := 0; n < 100 || len(waiting) > 0; n++ {
		if n < 100 {
			must(t, r.school.AddEvents(4))
			waiting = append(waiting, made{r.school.Seq(), time.Now()})
		}
		for s := r.status(); len(waiting) > 0 && waiting[0].seq <= s.Watermark; waiting = waiting[1:] {
			longest = max(longest, time.Since(waiting[0].at))
		}
		select {
		case <-ticker.C:
		case <-end.Done():
			t.Fatalf("%d events were not exported", len(waiting))
		}
	}
	return longest
}
