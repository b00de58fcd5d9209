package http_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	backupsPage = "/admin/backups"
	backupName  = "hadir-2026-11-23-020000-n1-01020300.backup"
)

// fakeKeeper returns its reports, and records its actions.
type fakeKeeper struct {
	mu      sync.Mutex
	reports []backup.Report
	refuse  error
	actions []string
	late    bool // no result is published yet
}

func newBackups(k *fakeKeeper) *backups.Backups {
	key := backups.Key{ID: store.Fingerprint{1}, Groups: func() []string { return []string{"000G0", "40R47"} }}
	return &backups.Backups{Keeper: k, Log: slog.New(slog.DiscardHandler), Keys: []backups.Key{key}}
}

func withKeeper(t *testing.T) (*world, *fakeKeeper) {
	k := &fakeKeeper{}
	return newWorld(t, func(c *httpapi.Config) { c.Backups = newBackups(k) }), k
}

func (k *fakeKeeper) set(refuse error, reports ...backup.Report) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.refuse, k.reports = refuse, reports
}

func (k *fakeKeeper) act(action string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.actions = append(k.actions, action)
	return k.refuse
}

func (k *fakeKeeper) Results() map[string]backup.Result {
	all := make(map[string]backup.Result)
	for _, r := range k.Reports(context.Background()) {
		if !k.late {
			all[r.Node] = r.Result
		}
	}
	return all
}

func (k *fakeKeeper) Reports(context.Context) []backup.Report {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.reports
}

func (k *fakeKeeper) BackUp(context.Context) { _ = k.act("back up") }

func (k *fakeKeeper) Choose(_ context.Context, node, dir string) error {
	return k.act("choose " + node + " " + dir)
}

func (k *fakeKeeper) Open(_ context.Context, node, name string) (io.Reader, int64, error) {
	return strings.NewReader("HADIRBK2"), 8, k.act("open " + node + " " + name)
}

// audited returns the recorded actions, each with its subject and note.
func (w *world) audited() (actions []string) {
	w.t.Helper()
	if err := w.node.machine.State().View(func(tx *store.ReadTx) error {
		for seq := range tx.Meta().Seq {
			e, err := tx.Event(seq + 1)
			if err != nil {
				return err
			}
			if n, ok := e.Detail.(attendance.AuditNote); ok && e.Principal.ID == adminID {
				actions = append(actions, strings.TrimSpace(n.Action+" "+n.Subject+" "+n.Note))
			}
		}
		return nil
	}); err != nil {
		w.t.Fatal(err)
	}
	return actions
}

func (w *world) englishPage(path string, parts ...string) string {
	w.t.Helper()
	return w.wantPage(w.do(adminID, "GET", path, "", "Accept-Language", "en"), http.StatusOK, parts...)
}

func (w *world) englishForm(path, body string) reply {
	w.t.Helper()
	return w.do(adminID, "POST", path, body, "Content-Type", formMedia, "Accept-Language", "en")
}

func TestBackupsPageSaysWhatToDo(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	good := backup.Report{
		Node: "n1", Dir: "/var/lib/hadir/backups", Default: true, Key: store.Fingerprint{1},
		Result: backup.Result{Since: clocktest.Start.AddDate(0, -1, 0), Good: clocktest.Start, SameDisk: true},
		Files: []backup.File{
			{Name: backupName, At: clocktest.Start, Size: 12_345_678, Key: store.Fingerprint{1}},
			{Name: "older", At: clocktest.Start, Size: 1, Key: store.Fingerprint{2}},
		},
		Disks: []backup.Disk{{Dir: "/media/USB", Free: 16e9}},
	}
	k.set(nil, good, backup.Report{Node: "n3", Unlisted: backup.ErrNoAnswer})
	const oneDisk = "only on the same disk as the data"
	w.englishPage(backupsPage, oneDisk, "made and checked", "is not responding", "12 MB",
		"23 November 2026, 06:58", "Use the disk /media/USB · 16 GB free", "needs the sheet with key 0200000000000000",
		"erased stay in older backups for up to 12 months", "sheet is not printed yet")

	w.englishPage("/admin/checklist", `id="step-backup" data-state="open"`)
	second := good
	second.Node, second.Shared = "n2", true
	k.set(nil, good, second)
	w.englishPage(backupsPage, oneDisk)
	second.Shared = false
	k.set(nil, good, second)
	wantAbsent(t, w.englishPage(backupsPage, "every night at 02:00"), oneDisk)
	w.englishPage("/admin/checklist", `id="step-backup" data-state="done"`)

	for fault, advice := range map[backup.Fault]string{
		backup.ErrMissing: "Plug the disk in", backup.ErrFull: "Delete other files on it, or choose a larger disk",
		backup.ErrDataFull: "Free space on it", backup.ErrDenied: "Give the user hadir the permission",
		backup.ErrFolder: "Type the full path", backup.ErrReadBack: "Replace the disk", backup.ErrNoFile: "is gone",
		backup.ErrDamaged: "Keep the earlier backups", backup.ErrNoAnswer: "Check both", backup.ErrOther: "retry",
	} {
		second.Fault = fault
		k.set(nil, second)
		w.englishPage(backupsPage, "needs attention", advice)
		k.set(fault, good)
		w.wantPage(w.englishForm(backupsPage+"/folder", "node=n1&dir=/typed"), http.StatusConflict, advice, `"/typed"`)
	}
}

func TestBackupsPageCallsNoDamagedFileGood(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	k.set(nil, backup.Report{
		Node: "n1", Key: store.Fingerprint{1}, Result: backup.Result{Good: clocktest.Start},
		Files: []backup.File{
			{Name: backupName, At: clocktest.Start, Damaged: true},
			{Name: "later", At: clocktest.Start.AddDate(11, 0, 0), Size: 1, Key: store.Fingerprint{1}, Future: true},
		},
	})
	page := w.englishPage(backupsPage, "needs attention", "is empty or damaged", "dated in the future")
	wantAbsent(t, page, texttest.English(t, "backups.good"))
	wantAbsent(t, page, texttest.Phrase(t, "backups.oldkey", "needs the sheet"))
}

func TestBackupsPageEvaluatesWhatItLists(t *testing.T) {
	t.Parallel()
	k := &fakeKeeper{late: true}
	k.set(nil, backup.Report{Node: "n2", Result: backup.Result{Good: clocktest.Start, SameDisk: true}})
	w := newWorld(t, func(c *httpapi.Config) { c.Backups = newBackups(k) })
	w.englishPage(backupsPage, "only on the same disk as the data")
}

func TestAdministratorsAreWarnedAfterTwoDaysWithoutBackup(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	const warning = "No backup for two days or more on server n2."
	result := backup.Result{Since: clocktest.Start.AddDate(0, -1, 0), Good: clocktest.Start.AddDate(0, 0, -1)}
	k.set(nil, backup.Report{Node: "n2", Result: result})
	wantAbsent(t, w.englishPage("/admin"), warning)

	result.Good = clocktest.Start.AddDate(0, 0, -2)
	k.set(nil, backup.Report{Node: "n2", Result: result})
	w.englishPage("/admin", warning)
	w.englishPage(backupsPage, warning)
}

func TestServerThatWasOffGetsTimeForItsBackup(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	const warning = "No backup for two days"
	result := backup.Result{Since: clocktest.Start.AddDate(0, -1, 0), Good: clocktest.Start.AddDate(0, 0, -3)}
	result.Untried = true
	k.set(nil, backup.Report{Node: "n1", Result: result})
	wantAbsent(t, w.englishPage("/admin"), warning)
	w.englishPage("/admin/checklist", `id="step-backup" data-state="done"`)

	result.Untried, result.Begun = false, clocktest.Start.Add(-time.Hour)
	k.set(nil, backup.Report{Node: "n1", Result: result})
	w.englishPage("/admin", warning)
}

func TestSkippedStepEndsItsWarning(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	const warning = "The backups are only on the same disk"
	k.set(nil, backup.Report{Node: "n1", Result: backup.Result{Good: clocktest.Start, SameDisk: true}})
	w.englishPage("/admin", warning)
	w.wantDone(w.englishForm("/admin/checklist", "aside=backup"), "/admin/checklist", "step_skipped")
	wantAbsent(t, w.englishPage("/admin", "no_sheet"), warning)
	w.wantDone(w.englishForm("/admin/checklist", "aside=sheet"), "/admin/checklist", "step_skipped")
	wantAbsent(t, w.englishPage("/admin"), "no_sheet")
}

func TestActionsOnBackupsAreAudited(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	w.wantDone(w.englishForm(backupsPage+"/now", ""), backupsPage, "backup_started")
	w.wantDone(w.englishForm(backupsPage+"/folder", "node=n2&dir=/mnt/usb"), backupsPage, "backup_folder")
	w.wantDone(w.englishForm(backupsPage+"/folder", "node=n2&default=1"), backupsPage, "backup_folder")
	for _, body := range []string{"node=n2&dir=+", "node=n9&dir=/mnt", "node=n2&dir=/a%00b"} {
		w.wantPage(w.englishForm(backupsPage+"/folder", body), http.StatusConflict)
	}
	download := func() {
		t.Helper()
		r := w.englishForm(backupsPage+"/file", "node=n2&file="+backupName)
		disposition := `attachment; filename="` + backupName + `"`
		if string(r.body) != "HADIRBK2" || r.Header.Get("Content-Disposition") != disposition {
			t.Errorf("download: %v %s", r.Header, r.body)
		}
	}
	download()
	want := []string{"backup.started", "backup.folder n2 /mnt/usb", "backup.folder n2", "backup.taken n2 " + backupName}
	if got := w.audited(); !slices.Equal(got, want) || len(k.actions) != len(want) {
		t.Errorf("audited %q, done %q", got, k.actions)
	}

	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	download()
	w.wantDone(w.englishForm(backupsPage+"/now", ""), backupsPage, "backup_started")
	w.wantPage(w.englishForm(backupsPage+"/folder", "node=n2&dir=/mnt"), http.StatusServiceUnavailable)
}

func TestRecoverySheetNeedsThePasswordAndIsAudited(t *testing.T) {
	t.Parallel()
	w, _ := withKeeper(t)
	const sheet, group, right = backupsPage + "/sheet", "40R47", "current_password=" + testPassword
	wantAbsent(t, w.englishPage(sheet, "enter your password once more"), group)
	refused := []reply{
		w.englishForm(sheet, ""), w.englishForm(sheet, "current_password=wrong"), w.postForm(teacherID, sheet, right),
	}
	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	refused = append(refused, w.englishForm(sheet, right))
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	for i, r := range refused {
		if r.StatusCode < http.StatusBadRequest || strings.Contains(string(r.body), group) {
			t.Errorf("request %d: %d: %s", i, r.StatusCode, r.body)
		}
	}

	r := w.englishForm(sheet, right)
	w.wantPage(r, http.StatusOK, "id 0100000000000000", "<li>"+group+"</li>", "If the cluster key is changed")
	want := []string{"backup.sheet", attendance.ItemSetAction + " backups.sheet"}
	if got := w.audited(); r.Header.Get("Cache-Control") != "no-store" || !slices.Equal(got, want) {
		t.Errorf("headers %v, audited %q", r.Header, got)
	}
	wantAbsent(t, w.englishPage("/admin/checklist", `id="step-sheet" data-state="done"`),
		texttest.Phrase(t, "warning.sheet", "The key was changed"))

	w.config.Backups.Keys[0].ID = store.Fingerprint{2}
	w.englishPage("/admin/checklist", `id="step-sheet" data-state="open"`, "The key was changed")
}

// markSheetPrinted stores that the recovery sheet was shown with the key of newBackups.
func (w *world) markSheetPrinted() {
	w.t.Helper()
	put, err := items.Plain[[]store.Fingerprint]("backups.sheet").Put([]store.Fingerprint{{1}})
	if err != nil {
		w.t.Fatal(err)
	}
	w.node.setUp(w.t, put)
}

func TestHomeIsWellOnlyIfTheSchoolCouldBeRestored(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	wantWarning := func(key string, r backup.Result) {
		t.Helper()
		k.set(nil, backup.Report{Node: "n1", Result: r})
		wantAbsent(t, w.englishPage("/admin", `data-warning="`+key+`"`), texttest.English(t, "health.good"))
	}

	wantWarning("no_sheet", backup.Result{Good: clocktest.Start})
	w.markSheetPrinted()
	wantAbsent(t, w.englishPage("/admin"), "no_sheet", "same_disk", "backup_failed")
	wantWarning("same_disk", backup.Result{Good: clocktest.Start, SameDisk: true})
	wantWarning("backup_failed", backup.Result{Good: clocktest.Start, Fault: backup.ErrMissing})
}

func TestRemindersBeginWithTheFirstBackupOfARealSchool(t *testing.T) {
	t.Parallel()
	w, k := withKeeper(t)
	wantAbsent(t, w.englishPage("/admin"), "same_disk", "no_sheet")

	k.set(nil, backup.Report{Node: "n1", Result: backup.Result{Good: clocktest.Start, SameDisk: true}})
	wantAbsent(t, w.englishPage("/admin", "backup_setup"), "same_disk", "no_sheet") // Both share one banner.
	w.config.Backups.IsSample = true
	wantAbsent(t, w.englishPage("/admin"), "backup_setup", "same_disk", "no_sheet")
}
