package system_test

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"hadir/client/api"
	"hadir/tests/ports"
	"hadir/tests/released"
	"hadir/tests/system/harness"
)

const pcLogin, pcPassword = "sri@sekolah.example", "kopi tubruk pagi"

// sparePC is a machine whose node gets only addresses as flags, and a browser.
type sparePC struct {
	*testing.T
	dir     string
	port    int
	proc    *harness.Proc
	browser *http.Client
	url     string // of the setup, and then of the node
}

func newSparePC(t *testing.T) *sparePC {
	port, err := ports.Free(3)
	must(t, err)
	jar, err := cookiejar.New(nil)
	must(t, err)
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	return &sparePC{
		T: t, dir: filepath.Join(t.TempDir(), "data"), port: port, url: "http://" + ports.Loopback(port),
		browser: &http.Client{Jar: jar, Transport: transport, Timeout: 2 * time.Minute},
	}
}

// start starts a node and waits for a line of its log.
func (pc *sparePC) start(program, line string, flags ...string) {
	pc.Helper()
	proc, err := harness.Start("pc", program, append([]string{
		"serve", "--data-dir", pc.dir, "--http-addr", ports.Loopback(pc.port),
		"--peer-addr", ports.Loopback(pc.port + 1), "--gossip-addr", ports.Loopback(pc.port + 2),
	}, flags...), nil)
	must(pc.T, err)
	pc.Cleanup(proc.Kill)
	pc.proc = proc
	pc.await(line)
}

func (pc *sparePC) await(line string) {
	pc.Helper()
	for ctx := within(pc.T, 2*time.Minute); !strings.Contains(pc.proc.Stderr.String(), line); {
		if ctx.Err() != nil || pc.proc.Ended() {
			pc.Fatalf("no %q in the log:\n%s", line, pc.proc.Stderr)
		}
		time.Sleep(time.Millisecond)
	}
}

// page returns the body of a successful response.
func (pc *sparePC) page(resp *http.Response, err error) string {
	pc.Helper()
	must(pc.T, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		pc.Fatalf("%s: %s, %v:\n%s", resp.Request.URL, resp.Status, err, body)
	}
	pc.url = resp.Request.URL.Scheme + "://" + resp.Request.URL.Host
	return string(body)
}

func (pc *sparePC) get(address string) string {
	pc.Helper()
	return pc.page(pc.browser.Get(address)) //nolint:bodyclose // page closes it
}

func (pc *sparePC) post(path string, form url.Values) string {
	pc.Helper()
	return pc.page(pc.browser.PostForm(pc.url+path, form)) //nolint:bodyclose // page closes it
}

func (pc *sparePC) openSetup() {
	pc.Helper()
	pc.start(bin, "waiting for the setup")
	out, err := command(pc.T, "setup-link", "--data-dir", pc.dir)
	must(pc.T, err)
	pc.get(regexp.MustCompile(`http://\S+`).FindString(out))
}

// upload sends a backup to the setup, without waiting for the last page.
func (pc *sparePC) upload(key, path string) {
	pc.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	must(pc.T, form.WriteField("cluster_key", key))
	part, err := form.CreateFormFile("backup", filepath.Base(path))
	must(pc.T, err)
	content, err := os.ReadFile(path)
	must(pc.T, err)
	_, err = part.Write(content)
	must(pc.T, err)
	must(pc.T, form.Close())

	once := *pc.browser
	once.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	resp, err := once.Post(pc.url+"/setup/restore", form.FormDataContentType(), &body)
	must(pc.T, err)
	if resp.StatusCode != http.StatusSeeOther {
		pc.Fatalf("upload: %s", resp.Status)
	}
	must(pc.T, resp.Body.Close())
}

// signIn returns a client of the administrator.
func (pc *sparePC) signIn() api.Client {
	pc.Helper()
	pc.get(pc.url + "/")
	c, err := api.New(pc.url)
	must(pc.T, err)
	c.HTTP = &http.Client{Transport: pc.browser.Transport}
	var session struct{ Token string }
	body := map[string]string{"email": pcLogin, "password": pcPassword}
	for ctx := within(pc.T, time.Minute); c.Call(ctx, "POST", "/api/v1/session", "", body, &session) != nil; {
		must(pc.T, ctx.Err())
		time.Sleep(500 * time.Millisecond) // an old release answers before its founding
	}
	c.Token = session.Token
	return c
}

// checkPupilsIn creates pupils, checks them in, and returns the records.
func (pc *sparePC) checkPupilsIn(n int) string {
	pc.Helper()
	c := pc.signIn()
	for i := range n {
		var user struct{ ID uint64 }
		key := fmt.Sprintf("01930000-0000-7000-8000-%011d", i)
		pupil := map[string]any{"name": "Siswa", "email": fmt.Sprintf("s%d@sekolah.example", i), "role": "student"}
		must(pc.T, c.Call(pc.Context(), "POST", "/api/v1/users", key+"a", pupil, &user))
		tap := map[string]any{"type": "in", "user_id": user.ID}
		must(pc.T, c.Call(pc.Context(), "POST", "/api/v1/checkins", key+"b", tap, nil))
	}
	records := pc.records()
	if got := strings.Count(records, "{"); got != n {
		pc.Fatalf("%d records of %d", got, n)
	}
	return records
}

func (pc *sparePC) records() string {
	pc.Helper()
	var list struct {
		Items []struct {
			ID        uint64
			User      uint64 `json:"user_id"`
			Timestamp string
		}
	}
	must(pc.T, pc.signIn().Get(pc.Context(), "/api/v1/attendances?limit=100&consistency=strong", &list))
	return fmt.Sprint(list.Items)
}

// nightlyFile waits for the backup after a start, and returns its path.
func (pc *sparePC) nightlyFile() string {
	pc.Helper()
	pc.await("backup created")
	files, err := filepath.Glob(filepath.Join(pc.dir, "backups", "*.backup"))
	must(pc.T, err)
	return files[len(files)-1]
}

func TestNightlyFileAndSheetRestoreTheSchoolDespiteCrashes(t *testing.T) {
	skipUnlessLong(t)
	t.Parallel()
	old := newSparePC(t)
	old.openSetup()
	done := old.post("/setup/new", url.Values{
		"school": {"SMP Contoh"}, "zone": {"Asia/Jakarta"}, "name": {"Bu Sri"}, "email": {pcLogin},
		"password": {pcPassword}, "again": {pcPassword},
	})
	old.get(regexp.MustCompile(`https?://[^"]+\?sheet`).FindString(done))
	sheet := old.post("/admin/backups/sheet", url.Values{"current_password": {pcPassword}})
	var key string
	for _, group := range regexp.MustCompile(`<li>(\w{5})</li>`).FindAllStringSubmatch(sheet, -1) {
		key += group[1] + " "
	}
	want := old.checkPupilsIn(30)

	// Without its last result, the node has missed a night.
	old.proc.Kill()
	must(t, os.RemoveAll(filepath.Join(old.dir, "backups.json")))
	old.start(bin, "node is up")
	file := old.nightlyFile()
	old.proc.Kill()

	// Each PC restores the nightly file of the one before, with the first sheet.
	for _, crashAt := range []string{"", "restoring the backup", "restored the cluster"} {
		pc := newSparePC(t)
		pc.openSetup()
		pc.upload(key, file)
		pc.await(crashAt)
		pc.proc.Kill()
		pc.start(bin, "node is up")
		if got := pc.records(); got != want {
			t.Fatalf("after a crash at %q: %s, want %s", crashAt, got, want)
		}
		file = pc.nightlyFile()
		pc.proc.Kill()
	}
}

func TestSetupRestoresABackupOfARelease(t *testing.T) {
	for _, r := range released.Chosen(t) {
		t.Run(r.Version, func(t *testing.T) {
			program, old, dir := released.Program(t, r.Version), newSparePC(t), t.TempDir()
			keyFile, passwordFile := filepath.Join(dir, "cluster.key"), filepath.Join(dir, "password")
			must(t, harness.NewKey(bin, keyFile))
			must(t, os.WriteFile(passwordFile, []byte(pcPassword), 0o600))
			old.start(program, "node is a member", "--bootstrap-expect=1", "--cluster-key-file", keyFile,
				"--admin-email", pcLogin, "--admin-password-file", passwordFile)
			want := old.checkPupilsIn(3)
			old.post("/sign-in", url.Values{"email": {pcLogin}, "password": {pcPassword}})
			file, content := filepath.Join(dir, "old.backup"), old.get(old.url+"/api/v1/backup")
			must(t, os.WriteFile(file, []byte(content), 0o600))
			old.proc.Kill()

			key, err := os.ReadFile(keyFile)
			must(t, err)
			if strings.HasPrefix(content, "HADIRBK1") {
				key = nil
			}
			pc := newSparePC(t)
			pc.openSetup()
			pc.upload(string(key), file)
			if done := pc.get(pc.url + "/setup/done"); strings.Contains(done, "lembar pemulihan baru") != (key == nil) {
				t.Errorf("last page: %s", done)
			}
			if got := pc.records(); got != want {
				t.Errorf("records: %s, want %s", got, want)
			}
			pc.nightlyFile()
		})
	}
}
