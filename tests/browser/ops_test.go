package browser_test

import (
	"database/sql"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// execSQLite waits until a SQLite file exists and runs a statement on it.
func execSQLite(t *testing.T, file, statement string) {
	t.Helper()
	must(t, api.Await(within(t, 30*time.Second), func() error {
		db, err := sql.Open("sqlite", "file:"+file+"?mode=rw&_pragma=busy_timeout(2000)")
		if err != nil {
			return err
		}
		defer db.Close()
		_, err = db.Exec(statement)
		return err
	}))
}

const countOfAlarms = `[...document.querySelectorAll(".alert, .banner, .state.bad, .state.warn, .lost")]
	.filter((el) => el.checkVisibility()).length`

// TestQueueAndExportPagesUpdateThemselves checks that both pages show an event that a database
// refuses until a retry succeeds, and that the queue page shows check-ins that wait for a quorum.
// The overview announces that outage once. The pages must update without a reload.
func TestQueueAndExportPagesUpdateThemselves(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	copies := t.TempDir()
	demo := startDemo(t, harness.DemoOptions{Env: []string{"HADIR_EXPORT_URL=sqlite://" + filepath.Join(copies, "{node}.db")}}) // not shared, because its databases fail
	defer demo.Close()
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(demo.Log())
		}
	})
	database := filepath.Join(copies, "n2.db") // The pages come from n1.
	execSQLite(t, database, `CREATE TRIGGER no BEFORE INSERT ON attendance_logs WHEN NEW.event_type = 'attendance.duplicate' BEGIN SELECT RAISE(ABORT, 'not today'); END`)

	d := newDevice(t, b, chromium.Desktop)
	queue := newTab(t, d, demo.node(0))
	queue.signIn(demo.account(t, "admin"))
	export := newTab(t, d, demo.node(0))
	queue.open("/admin/queue")
	export.open("/admin/export")
	for _, p := range []*tab{queue, export} {
		value[int](p, "window.sameVisit = 1")
	}
	text := func(s string) string {
		return fmt.Sprintf("document.querySelector('main').innerText.includes('%s')", s)
	}
	queue.await(text("Nothing has failed."))
	export.await(text("Server n2 writes to it.") + " && " + text("up to date"))

	user := demo.student(t)
	for _, want := range []int{http.StatusCreated, http.StatusConflict} {
		resp, err := demo.admin.At(demo.node(0)).Do(within(t, 20*time.Second), http.MethodPost, "/api/v1/checkins", api.NewKey(), api.CheckIn{Type: "in", UserID: user.ID})
		must(t, err)
		if resp.Status != want {
			t.Fatalf("check-in: %s", resp)
		}
	}
	queue.await(text("not today") + " && " + text("server n2"))
	export.await("document.querySelector('.target .chip.bad')?.innerText === '1'")
	if script, err := readAxe(); err == nil { // TestPagesAreAccessible does not see a failure
		queue.checkAccessibility(script, "the queue with a failure")
	}
	export.click("form:has([name=node][value=n2]) button[value=verify]")
	export.await(text("The same as the original data") + " || " + text("differ"))
	queue.await("window.sameVisit === 1")

	// After the repair a retry succeeds.
	execSQLite(t, database, `DROP TRIGGER no`)
	queue.click("button[name=seq]")
	queue.await(text("Retrying them now."))
	queue.await("!" + text("not today"))
	export.await("!document.querySelector('.target .chip.bad')")

	value[int](queue, "window.sameVisit = 2")
	demo.kill(t, "n2")
	demo.kill(t, "n3")
	phone := newPhone(t, b, demo.node(0), demo.student(t))
	phone.click(checkInButton)
	phone.awaitReceipt("recorded")
	queue.await(text("1 waiting") + " && " + text("not responding"))
	overview := newTab(t, d, demo.node(0))
	overview.open("/dashboard")
	overview.forbidReload()
	overview.await(shows(".outage", "No answer from n2, n3") + " && " + syncState("connected"))
	overview.await(countOfAlarms + " === 1")
	export.await(text("Server n2 does not answer."))
	demo.restart(t)
	overview.await(countOfAlarms + " === 0 && " + syncState("live"))
	phone.awaitReceipt("accepted")
	queue.await("!" + text("waiting\\n") + " && [...document.querySelectorAll('.outbox .chip.good')].length === 3")
	queue.await(text("99% at most") + " && window.sameVisit === 2")
}

func TestEnterDismissesTheTickedJob(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{}) // not shared, because a failed job remains
	defer demo.Close()
	for range 2 {
		must(t, demo.admin.Call(within(t, patience), http.MethodPost, "/api/v1/demo/failing-job", "", struct{}{}, nil))
	}

	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/queue")
	const boxes = `[...document.querySelectorAll(".stuck input")].map((box) => box.name)`
	p.await(boxes + ".length === 2")
	first := value[string](p, boxes+"[0]")
	p.click(".stuck li:last-child input")
	must(t, p.Type("#note", "a test\r"))
	p.await(shows(".done", "Dismissed"))
	p.await(fmt.Sprintf("%s.join() === %q", boxes, first))
}
