package system_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// checkPupilsIn creates pupils, checks them in, and returns the records.
func (p *pc) checkPupilsIn(n int) string {
	p.t.Helper()
	admin := p.signIn()
	for _, id := range addPupils(p.t, admin, n) {
		tap := map[string]any{"type": "in", "user_id": id}
		must(p.t, admin.Call(p.t.Context(), "POST", "/api/v1/checkins", api.NewKey(), tap, nil))
	}
	records := p.records()
	if got := strings.Count(records, "{"); got != n {
		p.t.Fatalf("%d records of %d", got, n)
	}
	return records
}

func (p *pc) records() string {
	p.t.Helper()
	var list struct {
		Items []struct {
			ID        uint64
			User      uint64 `json:"user_id"`
			Timestamp string
		}
	}
	must(p.t, p.signIn().Get(p.t.Context(), "/api/v1/attendances?limit=100&consistency=strong", &list))
	return fmt.Sprint(list.Items)
}

// confirmCopy checks that a restored PC is a copy, and makes it the school. The administrator is signed in.
func (p *pc) confirmCopy() {
	p.t.Helper()
	p.want(p.open("/admin"), "This is a copy")
	p.want(p.submit("/admin/restored"), "Continue with the list")
}

func TestNightlyFileAndSheetRestoreTheSchoolDespiteCrashes(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	old := onLoopback(t, bin).openSetup()
	old.foundSchool()
	want, key := old.checkPupilsIn(30), old.sheetKey()
	old.missNight()
	file := old.nightlyFile()
	old.proc.Kill()

	// Each PC restores the nightly file of the one before, with the first sheet.
	for _, crashAt := range []string{"", "restoring the backup", "restored the cluster"} {
		pc := onLoopback(t, bin).openSetup()
		pc.upload(key, file)
		awaitMatch(t, pc.proc.Stderr, crashAt)
		pc.proc.Kill()
		pc.serve("node is up")
		if got := pc.records(); got != want {
			t.Fatalf("after a crash at %q: %s, want %s", crashAt, got, want)
		}
		pc.confirmCopy()
		file = pc.nightlyFile()
		pc.proc.Kill()
	}
}

func TestSetupRestoresABackupOfARelease(t *testing.T) {
	t.Parallel()
	for _, r := range released.Chosen(t) {
		t.Run(r.Version, func(t *testing.T) {
			old, dir := onLoopback(t, released.Program(t, r.Version)), t.TempDir()
			keyFile, passwordFile := filepath.Join(dir, "cluster.key"), filepath.Join(dir, "password")
			must(t, harness.NewKey(bin, keyFile))
			must(t, os.WriteFile(passwordFile, []byte(pcPassword), 0o600))
			old.serve("node is a member", "--bootstrap-expect=1", "--cluster-key-file", keyFile,
				"--admin-email", pcLogin, "--admin-password-file", passwordFile)
			want := old.checkPupilsIn(3)
			file, content := filepath.Join(dir, "old.backup"), old.open("/api/v1/backup")
			must(t, os.WriteFile(file, []byte(content), 0o600))
			old.proc.Kill()

			key, err := os.ReadFile(keyFile)
			must(t, err)
			if strings.HasPrefix(content, "HADIRBK1") {
				key = nil
			}
			pc := onLoopback(t, bin).openSetup()
			pc.upload(string(key), file)
			if done := pc.open("/setup/done"); strings.Contains(done, "new recovery sheet") != (key == nil) {
				t.Errorf("last page: %s", done)
			}
			if got := pc.records(); got != want {
				t.Errorf("records: %s, want %s", got, want)
			}
			pc.confirmCopy()
			pc.nightlyFile()
		})
	}
}
