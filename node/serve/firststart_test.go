package serve

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/hadir-school/hadir/node/certs/acme/acmetest"
	"github.com/hadir-school/hadir/node/choices"
)

// withoutFlags returns the options of a node that is only kept on loopback.
func withoutFlags(t *testing.T) Options {
	t.Helper()
	o := singleNode(t)
	o.BootstrapExpect, o.AdminEmail, o.AdminPasswordFile = 0, "", ""
	o.Given = []string{"http-addr", "peer-addr", "gossip-addr"}
	return o
}

// launched is a process that may be in its setup.
type launched struct {
	log, terminal log
	stop          func()
}

func launch(t *testing.T, o Options) *launched {
	t.Helper()
	l, signals, ended := &launched{}, make(chan os.Signal, 2), make(chan error, 1)
	go func() {
		ended <- Run(context.Background(), o, Process{
			Guard:   acmetest.OnlyLoopback,
			Version: "test", Stderr: &l.log, Terminal: &l.terminal, Signals: signals, Exit: func(int) { panic("exit") },
		})
	}()
	l.stop = sync.OnceFunc(func() {
		signals <- syscall.SIGTERM
		if err := <-ended; err != nil {
			t.Errorf("Run: %v", err)
		}
		close(signals)
	})
	t.Cleanup(l.stop)
	return l
}

// link waits for the link to the setup.
func (l *launched) link(t *testing.T) *url.URL {
	t.Helper()
	link, err := url.Parse(regexp.MustCompile(`http://\S+`).FindString(l.terminal.await(t, "key=")))
	if err != nil {
		t.Fatal(err)
	}
	return link
}

// setupBrowser keeps cookies, follows redirects, and proceeds after a warning about a certificate.
type setupBrowser struct {
	*testing.T
	client http.Client
}

func newSetupBrowser(t *testing.T) *setupBrowser {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	return &setupBrowser{t, http.Client{Jar: jar, Transport: transport}}
}

// expect returns the page of a response, which must contain a text.
func (b *setupBrowser) expect(text string) func(*http.Response, error) string {
	return func(resp *http.Response, err error) string {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
		defer resp.Body.Close()
		page, err := io.ReadAll(resp.Body)
		if err != nil || !strings.Contains(string(page), text) {
			b.Fatalf("%s has no %q (%v):\n%s", resp.Request.URL, text, err, page)
		}
		return string(page)
	}
}

func (b *setupBrowser) open(address, text string) string {
	b.Helper()
	return b.expect(text)(b.client.Get(address)) //nolint:bodyclose // expect closes it
}

func (b *setupBrowser) send(address string, form url.Values, text string) string {
	b.Helper()
	return b.expect(text)(b.client.PostForm(address, form)) //nolint:bodyclose // expect closes it
}

func TestSetupFoundsASchoolOnce(t *testing.T) {
	t.Parallel()
	const secret = "kopi tubruk pagi"
	o := withoutFlags(t)
	first := launch(t, o)
	link := first.link(t)
	base := "http://" + link.Host
	form := url.Values{
		"school": {"SMP Contoh"}, "zone": {"Asia/Jayapura"}, "name": {"Bu Sri"}, "email": {"sri@sekolah.example"},
		"password": {secret}, "again": {secret}, "gate": {"no"}, "staff_attendance": {"no"},
	}
	teacher, other := newSetupBrowser(t), newSetupBrowser(t)
	teacher.open(link.String(), "Sekolah baru")
	other.open(link.String(), "Sekolah baru")

	page := teacher.send(base+"/setup/new", form, "Server sudah berjalan")
	enter := regexp.MustCompile(`https?://[^"]+/setup/enter`).FindString(page)
	other.send(base+"/setup/new", form, "sudah disiapkan lebih dulu")
	other.open(enter, `action="/sign-in"`)
	teacher.open(enter, `href="/me"`)
	node := strings.TrimSuffix(enter, "/setup/enter")
	teacher.open(node+"/admin/params", `value="SMP Contoh"`)
	teacher.open(node+"/admin/params", `value="Asia/Jayapura"`)
	teacher.open(node+"/admin/checklist", `name="gate" value="yes"`)
	teacher.open(node+"/admin/checklist", `name="staff_attendance" value="yes"`)
	teacher.open(node+"/api/v1/settings", `"counts_from":"undecided"`)
	first.log.await(t, "compared the flags")
	first.stop()
	if all := first.log.await(t, ""); strings.Contains(all, secret) || strings.Contains(all, link.Query().Get("key")) {
		t.Errorf("the log has a secret:\n%s", all)
	}
	stored, err := choices.Load(o.DataDir)
	if err != nil || stored.Founding != nil {
		t.Fatalf("the choices still ask for a new school: %+v, %v", stored, err)
	}

	second := launch(t, o)
	second.log.await(t, "compared the flags")
	second.stop()

	// The choices outlive the data.
	o.DataDir = t.TempDir()
	if err := choices.Save(o.DataDir, stored); err != nil {
		t.Fatal(err)
	}
	teacher.open(launch(t, o).link(t).String(), "Data sekolah tidak ada lagi")
}
