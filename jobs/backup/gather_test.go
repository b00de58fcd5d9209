package backup

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/tests/scratch"
)

// restartWithDir restarts the node with a Config.Dir.
func (n *node) restartWithDir(dir string) {
	n.stop()
	n.change = func(c *Config) { c.Dir = dir }
	n.start()
}

func TestEarlierBackupsMoveToTheDefaultFolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, dir := startNode(t, "n1"), scratch.Dir(t)
		n.after(24*time.Hour, "", "1 07:00", "2 02:00")
		const beforeRestore = "hadir-2055-01-01-020000-n1-5c400100.backup"
		old := filepath.Join(n.dir, DefaultFolder)
		must(t, os.WriteFile(filepath.Join(old, beforeRestore), []byte("old"), 0o600))
		want := namesIn(t, old)
		must(t, os.WriteFile(filepath.Join(old, "notes.txt"), nil, 0o600))

		n.restartWithDir(dir)
		n.after(startDelay, "", "1 07:00", "2 02:00")
		if got, left := namesIn(t, dir), namesIn(t, old); !slices.Equal(got, want) || len(left) != 1 {
			t.Errorf("moved %q and left %q, want to move %q", got, left, want)
		}
		if r := n.report(t.Context()); r.Dir != dir || !r.Default || r.Files[0].Damaged {
			t.Errorf("report: %+v", r)
		}
		n.after(24*time.Hour, "", "1 07:00", "2 02:00", "3 02:00")
	})
}

func TestBackupsStayIfTheDefaultFolderIsTheirOwnOrUnusable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, link := startNode(t, "n1"), filepath.Join(scratch.Dir(t), "link")
		n.after(startDelay, "", "1 07:00")
		old := filepath.Join(n.dir, DefaultFolder)
		must(t, os.Symlink(old, link))

		for _, dir := range []string{old, link, filepath.Join(n.dir, "state.db", "below")} {
			n.restartWithDir(dir)
			time.Sleep(pollEvery)
			if got := namesIn(t, old); len(got) != 1 {
				t.Errorf("with %s, the data directory has the backups %q", dir, got)
			}
		}
	})
}

func TestStateThatIsNotLiveWritesNothingToTheDefaultFolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, dir := startNode(t, "n1"), scratch.Dir(t)
		n.off.Store(true)
		n.restartWithDir(dir)
		n.BackUp(t.Context())
		n.after(time.Hour, "", "1 07:00")
		if got := namesIn(t, dir); got != nil {
			t.Errorf("the default folder has %q", got)
		}

		n.off.Store(false)
		n.after(24*time.Hour, "", "1 07:00", "2 02:00")
	})
}

func TestNodeNoticesThatItSharesItsFolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := scratch.Dir(t)
		must(t, os.WriteFile(filepath.Join(dir, "hadir-2055-01-01-020000-n2-5c400100.backup"), nil, 0o600))
		for i, name := range []string{"node-1", "node-2"} {
			n := startNode(t, name)
			n.restartWithDir(dir)
			n.BackUp(t.Context())
			if r := n.Result(); r.Good.IsZero() || r.Shared != (i > 0) {
				t.Errorf("%s: %+v", name, r)
			}
		}
	})
}

func TestBackupsInTheGivenFolderAreFoundOnceWithoutTheDataDirectory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, dir := startNode(t, "n1"), scratch.Dir(t)
		n.after(startDelay, "", "1 07:00")
		wantOneIn := func(dataDir, backupDir string) {
			t.Helper()
			found := Find(dataDir, backupDir, time.Now())
			found = slices.DeleteFunc(found, func(f Found) bool { return !isSameFolder(f.Dir, backupDir) })
			if len(found) != 1 {
				t.Errorf("found %v in %s, want one backup", found, backupDir)
			}
		}
		wantOneIn(n.dir, filepath.Join(n.dir, DefaultFolder)+"/")

		n.restartWithDir(dir)
		n.after(startDelay, "", "1 07:00")
		wantOneIn(scratch.Dir(t), dir)
	})
}
