package system_test

import (
	"crypto/tls"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// The server has no flag and no variable. Its PC has an address in the school's network, so the pages use HTTPS.
func TestEmptyDirectoryLeadsToTheFirstCard(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	if !isolate(t) {
		return
	}
	args := []string{"--ignore-environment", "--chdir", t.TempDir(), bin, "serve"}
	server, err := harness.Start("serve", "env", args, nil)
	must(t, err)
	t.Cleanup(func() {
		server.Kill()
		checkRaces(t, server.Stderr.String())
		if t.Failed() {
			t.Log(server.Stderr)
		}
	})

	link := awaitMatch(t, server.Stdout, setupLink.String())[0]
	t.Logf("%d clicks", reachFirstCard(t, link))
}

// TestFirstStartLeadsToASignIn goes from an empty directory to the administrator's pages. The process is killed
// during the setup, and again as soon as a file shows that the founding has come to a certain point.
func TestFirstStartLeadsToASignIn(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for _, killAt := range []string{"never", "cluster.key", "choices.json", "node.db", "raft.wal", "local.token"} {
		t.Run(killAt, func(t *testing.T) { firstStart(t, killAt) })
	}
}

func firstStart(t *testing.T, killAt string) {
	const email, password = "sri@sekolah.example", "kopi tubruk pagi"
	port, err := ports.Free(1)
	must(t, err)
	dir, base := t.TempDir(), "http://"+ports.Loopback(port)
	data := filepath.Join(dir, "data")
	start := func() *harness.Proc {
		args := []string{"-C", dir, "-u", "JOURNAL_STREAM", "-u", "INVOCATION_ID", bin, "serve"}
		p, err := harness.Start("serve", "env", args, []string{"HADIR_HTTP_ADDR=" + ports.Loopback(port)})
		must(t, err)
		t.Cleanup(p.Kill)
		awaitMatch(t, p.Stderr, "waiting for the setup|node is up")
		return p
	}
	jar, err := cookiejar.New(nil)
	must(t, err)
	// The teacher proceeds after the browser's warning.
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	defer transport.CloseIdleConnections()
	browser := &http.Client{Jar: jar, Transport: transport}
	page := func(resp *http.Response, err error) string {
		must(t, err)
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		must(t, err)
		return string(body)
	}
	form := url.Values{
		"school": {"SMP Contoh"}, "zone": {"Asia/Makassar"}, "name": {"Bu Sri"}, "email": {email},
		"password": {password}, "again": {password},
	}

	p := start()
	link := awaitMatch(t, p.Stdout, `http://\S+`)[0]
	p.Kill()
	p = start()
	again, err := command(t, "setup-link", "--data-dir", data)
	if err != nil || awaitMatch(t, p.Stdout, `http://\S+`)[0] != link || !strings.Contains(again, link) {
		t.Fatalf("the link %s has changed: %s %s %v", link, p.Stdout, again, err)
	}
	page(browser.Get(link)) //nolint:bodyclose // page closes it

	if killAt != "never" {
		sent := make(chan struct{})
		go func() {
			defer close(sent)
			if resp, err := browser.PostForm(base+"/setup/new", form); err == nil {
				resp.Body.Close() //nolint:errcheck // the kill decides whether there is a response
			}
		}()
		for ctx := within(t, time.Minute); ; {
			if _, err := os.Stat(filepath.Join(data, killAt)); err == nil {
				break
			}
			must(t, ctx.Err())
		}
		p.Kill()
		<-sent
		transport.CloseIdleConnections()
		p = start()
	}

	var home string
	if strings.Contains(p.Stderr.String(), "waiting for the setup") {
		last := page(browser.PostForm(base+"/setup/new", form)) //nolint:bodyclose // as above
		enter := regexp.MustCompile(`href="([^"]+/setup/enter)"`).FindStringSubmatch(last)
		if enter == nil {
			t.Fatalf("the last page leads nowhere:\n%s", last)
		}
		home = page(browser.Get(enter[1])) //nolint:bodyclose // as above
	} else {
		signIn := url.Values{"login": {email}, "password": {password}}
		home = page(browser.PostForm(base+"/sign-in", signIn)) //nolint:bodyclose // as above
	}
	if !strings.Contains(home, "SMP Contoh") || !strings.Contains(home, `href="/me"`) {
		t.Fatalf("not signed in:\n%s\n%s", home, p.Stderr)
	}

	// The commands need no address.
	secret := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(secret, []byte(password), 0o600))
	args := []string{"-C", dir, bin, "cluster", "verify", "--email", email, "--password-file", secret}
	verify, err := harness.Start("verify", "env", args, nil)
	must(t, err)
	t.Cleanup(verify.Kill)
	if code, err := verify.Wait(within(t, time.Minute)); code != 0 {
		t.Errorf("hadir cluster verify: %d, %v: %s", code, err, verify.Stderr)
	}
}
