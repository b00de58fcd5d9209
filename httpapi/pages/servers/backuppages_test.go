package servers_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// audited returns the recorded actions, each with its subject and note.
func audited(w *world.World) (actions []string) {
	w.T.Helper()
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		for seq := range tx.Meta().Seq {
			e, err := tx.Event(seq + 1)
			if err != nil {
				return err
			}
			if n, ok := e.Detail.(attendance.AuditNote); ok && e.Principal.ID == world.AdminID {
				actions = append(actions, strings.TrimSpace(n.Action+" "+n.Subject+" "+n.Note))
			}
		}
		return nil
	}); err != nil {
		w.T.Fatal(err)
	}
	return actions
}

func TestBackupsPageSaysWhatToDo(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	good := backup.Report{
		Node: "n1", Dir: "/var/lib/hadir/backups", Default: true, Key: store.Fingerprint{1},
		Result: backup.Result{Since: clocktest.Start.AddDate(0, -1, 0), Good: clocktest.Start, SameDisk: true},
		Files: []backup.File{
			{Name: world.BackupName, At: clocktest.Start, Size: 12_345_678, Key: store.Fingerprint{1}},
			{Name: "older", At: clocktest.Start, Size: 1, Key: store.Fingerprint{2}},
		},
		Disks: []backup.Disk{{Dir: "/media/USB", Free: 16e9}},
	}
	k.Set(nil, good, backup.Report{Node: "n3", Unlisted: backup.ErrNoAnswer})
	const oneDisk = "only on the same disk as the data"
	w.EnglishPage(world.BackupsPage, oneDisk, "made and checked", "is not responding", "12 MB",
		"23 November 2026, 06:58", "Use the disk /media/USB · 16 GB free", "needs the sheet with key 0200000000000000",
		"erased stay in older backups for up to 12 months", "sheet is not printed yet")

	w.EnglishPage("/admin/checklist", `id="step-backup" data-state="open"`)
	second := good
	second.Node, second.Shared = "n2", true
	k.Set(nil, good, second)
	w.EnglishPage(world.BackupsPage, oneDisk)
	second.Shared = false
	k.Set(nil, good, second)
	world.WantAbsent(t, w.EnglishPage(world.BackupsPage, "every night at 02:00"), oneDisk)
	w.EnglishPage("/admin/checklist", `id="step-backup" data-state="done"`)

	for fault, advice := range map[backup.Fault]string{
		backup.ErrMissing: "Plug the disk in", backup.ErrFull: "Delete other files on it, or choose a larger disk",
		backup.ErrDataFull: "Free space on it", backup.ErrDenied: "Give the user hadir the permission",
		backup.ErrFolder: "Type the full path", backup.ErrReadBack: "Replace the disk", backup.ErrNoFile: "is gone",
		backup.ErrDamaged: "Keep the earlier backups", backup.ErrNoAnswer: "Check both", backup.ErrOther: "retry",
	} {
		second.Fault = fault
		k.Set(nil, second)
		w.EnglishPage(world.BackupsPage, "needs attention", advice)
		k.Set(fault, good)
		w.WantPage(w.EnglishForm(world.BackupsPage+"/folder", "node=n1&dir=/typed"), http.StatusConflict, advice,
			`"/typed"`)
	}
}

func TestBackupsPageCallsNoDamagedFileGood(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	k.Set(nil, backup.Report{
		Node: "n1", Key: store.Fingerprint{1}, Result: backup.Result{Good: clocktest.Start},
		Files: []backup.File{
			{Name: world.BackupName, At: clocktest.Start, Damaged: true},
			{Name: "later", At: clocktest.Start.AddDate(11, 0, 0), Size: 1, Key: store.Fingerprint{1}, Future: true},
		},
	})
	page := w.EnglishPage(world.BackupsPage, "needs attention", "is empty or damaged", "dated in the future")
	world.WantAbsent(t, page, texttest.English(t, "backups.good"))
	world.WantAbsent(t, page, texttest.Phrase(t, "backups.oldkey", "needs the sheet"))
}

func TestBackupsPageEvaluatesWhatItLists(t *testing.T) {
	t.Parallel()
	k := &world.FakeKeeper{Late: true}
	k.Set(nil, backup.Report{Node: "n2", Result: backup.Result{Good: clocktest.Start, SameDisk: true}})
	w := world.New(t, func(c *httpapi.Config) { c.Backups = world.NewBackups(k) })
	w.EnglishPage(world.BackupsPage, "only on the same disk as the data")
}

func TestAdministratorsAreWarnedAfterTwoDaysWithoutBackup(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	const warning = "No backup for two days or more on server n2."
	result := backup.Result{Since: clocktest.Start.AddDate(0, -1, 0), Good: clocktest.Start.AddDate(0, 0, -1)}
	k.Set(nil, backup.Report{Node: "n2", Result: result})
	world.WantAbsent(t, w.EnglishPage("/admin"), warning)

	result.Good = clocktest.Start.AddDate(0, 0, -2)
	k.Set(nil, backup.Report{Node: "n2", Result: result})
	w.EnglishPage("/admin", warning)
	w.EnglishPage(world.BackupsPage, warning)
}

func TestServerThatWasOffGetsTimeForItsBackup(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	const warning = "No backup for two days"
	result := backup.Result{Since: clocktest.Start.AddDate(0, -1, 0), Good: clocktest.Start.AddDate(0, 0, -3)}
	result.Untried = true
	k.Set(nil, backup.Report{Node: "n1", Result: result})
	world.WantAbsent(t, w.EnglishPage("/admin"), warning)
	w.EnglishPage("/admin/checklist", `id="step-backup" data-state="done"`)

	result.Untried, result.Begun = false, clocktest.Start.Add(-time.Hour)
	k.Set(nil, backup.Report{Node: "n1", Result: result})
	w.EnglishPage("/admin", warning)
}

func TestSkippedStepEndsItsWarning(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	const warning = "The backups are only on the same disk"
	k.Set(nil, backup.Report{Node: "n1", Result: backup.Result{Good: clocktest.Start, SameDisk: true}})
	w.EnglishPage("/admin", warning)
	w.WantDone(w.EnglishForm("/admin/checklist", "aside=backup"), "/admin/checklist", "step_skipped")
	world.WantAbsent(t, w.EnglishPage("/admin", "no_sheet"), warning)
	w.WantDone(w.EnglishForm("/admin/checklist", "aside=sheet"), "/admin/checklist", "step_skipped")
	world.WantAbsent(t, w.EnglishPage("/admin"), "no_sheet")
}

func TestActionsOnBackupsAreAudited(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	w.WantDone(w.EnglishForm(world.BackupsPage+"/now", ""), world.BackupsPage, "backup_started")
	w.WantDone(w.EnglishForm(world.BackupsPage+"/folder", "node=n2&dir=/mnt/usb"), world.BackupsPage, "backup_folder")
	w.WantDone(w.EnglishForm(world.BackupsPage+"/folder", "node=n2&default=1"), world.BackupsPage, "backup_folder")
	for _, body := range []string{"node=n2&dir=+", "node=n9&dir=/mnt", "node=n2&dir=/a%00b"} {
		w.WantPage(w.EnglishForm(world.BackupsPage+"/folder", body), http.StatusConflict)
	}
	download := func() {
		t.Helper()
		r := w.EnglishForm(world.BackupsPage+"/file", "node=n2&file="+world.BackupName)
		disposition := `attachment; filename="` + world.BackupName + `"`
		if string(r.Bytes) != "HADIRBK2" || r.Header.Get("Content-Disposition") != disposition {
			t.Errorf("download: %v %s", r.Header, r.Bytes)
		}
	}
	download()
	want := []string{
		"backup.started", "backup.folder n2 /mnt/usb", "backup.folder n2", "backup.taken n2 " + world.BackupName,
	}
	if got := audited(w); !slices.Equal(got, want) || len(k.Actions) != len(want) {
		t.Errorf("audited %q, done %q", got, k.Actions)
	}

	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	download()
	w.WantDone(w.EnglishForm(world.BackupsPage+"/now", ""), world.BackupsPage, "backup_started")
	w.WantPage(w.EnglishForm(world.BackupsPage+"/folder", "node=n2&dir=/mnt"), http.StatusServiceUnavailable)
}

func TestRecoverySheetNeedsThePasswordAndIsAudited(t *testing.T) {
	t.Parallel()
	w, _ := world.WithKeeper(t)
	const sheet, group, right = world.BackupsPage + "/sheet", "40R47", "current_password=" + world.TestPassword
	world.WantAbsent(t, w.EnglishPage(sheet, "enter your password once more"), group)
	refused := []world.Reply{
		w.EnglishForm(sheet, ""), w.EnglishForm(sheet, "current_password=wrong"),
		w.PostForm(world.TeacherID, sheet, right),
	}
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	refused = append(refused, w.EnglishForm(sheet, right))
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	for i, r := range refused {
		if r.StatusCode < http.StatusBadRequest || strings.Contains(string(r.Bytes), group) {
			t.Errorf("request %d: %d: %s", i, r.StatusCode, r.Bytes)
		}
	}

	r := w.EnglishForm(sheet, right)
	w.WantPage(r, http.StatusOK, "id 0100000000000000", "<li>"+group+"</li>", "If the cluster key is changed")
	want := []string{"backup.sheet", attendance.ItemSetAction + " backups.sheet"}
	if got := audited(w); r.Header.Get("Cache-Control") != "no-store" || !slices.Equal(got, want) {
		t.Errorf("headers %v, audited %q", r.Header, got)
	}
	world.WantAbsent(t, w.EnglishPage("/admin/checklist", `id="step-sheet" data-state="done"`),
		texttest.Phrase(t, "warning.sheet", "The key was changed"))

	w.Config.Backups.Keys[0].ID = store.Fingerprint{2}
	w.EnglishPage("/admin/checklist", `id="step-sheet" data-state="open"`, "The key was changed")
}

func TestHomeIsWellOnlyIfTheSchoolCouldBeRestored(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	wantWarning := func(key string, r backup.Result) {
		t.Helper()
		k.Set(nil, backup.Report{Node: "n1", Result: r})
		world.WantAbsent(t, w.EnglishPage("/admin", `data-warning="`+key+`"`), texttest.English(t, "health.good"))
	}

	wantWarning("no_sheet", backup.Result{Good: clocktest.Start})
	w.MarkSheetPrinted()
	world.WantAbsent(t, w.EnglishPage("/admin"), "no_sheet", "same_disk", "backup_failed")
	wantWarning("same_disk", backup.Result{Good: clocktest.Start, SameDisk: true})
	wantWarning("backup_failed", backup.Result{Good: clocktest.Start, Fault: backup.ErrMissing})
}

func TestRemindersBeginWithTheFirstBackupOfARealSchool(t *testing.T) {
	t.Parallel()
	w, k := world.WithKeeper(t)
	world.WantAbsent(t, w.EnglishPage("/admin"), "same_disk", "no_sheet")

	k.Set(nil, backup.Report{Node: "n1", Result: backup.Result{Good: clocktest.Start, SameDisk: true}})
	world.WantAbsent(t, w.EnglishPage("/admin", "backup_setup"), "same_disk", "no_sheet") // Both share one banner.
	w.Config.Backups.IsSample = true
	world.WantAbsent(t, w.EnglishPage("/admin"), "backup_setup", "same_disk", "no_sheet")
}
