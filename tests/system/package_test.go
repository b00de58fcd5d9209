package system_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"hadir/client/api"
	"hadir/tests/browser/chromium"
	"hadir/tests/system/harness"
)

// debianScript keeps all changes to the system in memory, and lets the package find a running systemd. apt knows no
// other packages.
const debianScript = `
mount -t tmpfs -o mode=755 none /run
for dir in etc usr var; do
	mkdir -p /run/overlay/$dir /run/overlay/$dir.work
	mount -t overlay -o lowerdir=/$dir,upperdir=/run/overlay/$dir,workdir=/run/overlay/$dir.work none /$dir
done
mount -t tmpfs none /var/lib/apt/lists
rm -f /usr/sbin/policy-rc.d /usr/local/bin/hadir
mkdir -p /run/systemd/system
install testdata/systemctl /usr/bin/
ln -sf /usr/bin/env /usr/local/bin/sudo
echo booted >&2
exec sleep infinity`

const (
	firstAdmin, firstPassword = "guru@sekolah.example", "tujuh kuda makan rumput"
	importedPupils, firstCard = 1000, 1_000_000_000
)

var setupLink = regexp.MustCompile(`http://` + schoolAddress + `:\d+/setup\?key=\w+`)

// bootDebian returns a machine with a package in its current directory, or false outside of isolate.
func bootDebian(t *testing.T) (machine, bool) {
	t.Helper()
	skipUnlessLong(t)
	t.Parallel()
	if _, err := exec.LookPath("apt"); err != nil {
		harness.SkipWithout(t, "apt", "this is no Debian")
	}
	deb := isolate(t, "linux/"+runtime.GOARCH, "hadir_*_"+runtime.GOARCH+".deb")
	if deb == "" {
		return machine{}, false
	}
	dir := t.TempDir()
	must(t, call("cp", deb, dir))
	m := boot(t, dir, debianScript)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(m.try("cat /run/hadir.log"))
		}
	})
	return m, true
}

// installRecipe returns the commands of the manual for this machine's processor.
func installRecipe(t *testing.T) string {
	t.Helper()
	return strings.ReplaceAll(recipe(t, "Install the package", ""), "amd64", runtime.GOARCH)
}

func TestPackageLeadsFromItsLinkToTheFirstCard(t *testing.T) {
	if _, err := chromium.Find(); err != nil {
		harness.SkipWithout(t, "chromium", err.Error())
	}
	m, ok := bootDebian(t)
	if !ok {
		return
	}
	commands := installRecipe(t)
	link := setupLink.FindString(m.run(commands))
	wantText(t, m.run("hadir setup-link"), link, "/setup?key=")
	wantText(t, m.run("ps -o user=,args= -p $(cat /run/hadir.pid)"), "hadir ", "/usr/bin/hadir serve")

	// The clicks that accept the certificate, or install its authority, belong to the browser and are not counted.
	browser, err := chromium.Start(chromedp.IgnoreCertErrors)
	must(t, err)
	closeBrowser := sync.OnceFunc(browser.Close)
	defer closeBrowser()
	clicks := 0
	teacher, kiosk := newVisitor(t, browser, &clicks), newVisitor(t, browser, &clicks)
	teacher.setUpSchool(link)
	teacher.importPupils()
	kiosk.open(teacher.addKiosk())
	kiosk.fill("#code", teacher.text(".secret .token"))
	kiosk.click("button.main")
	kiosk.await("document.querySelector('#card')")
	must(t, kiosk.ReadCard(strconv.Itoa(firstCard))) // tests the reader
	kiosk.await("document.querySelector('#name')?.innerText.includes('Gerbang')")
	must(t, kiosk.ReadCard(strconv.Itoa(firstCard+importedPupils-1)))
	teacher.awaitOnlyRecord(fmt.Sprint("Siswa ", importedPupils-1))

	lines := strings.Count(commands, "\n")
	t.Logf("from the package to the first card of %d pupils: commands: %d, clicks: %d", importedPupils, lines, clicks)
	if lines > 2 {
		t.Errorf("the installation takes more than two commands:\n%s", commands)
	}
	if idle, err := time.ParseDuration(os.Getenv("HADIR_IDLE")); err == nil {
		closeBrowser()
		time.Sleep(idle)
		t.Logf("after %s:\n%s", idle, m.run("grep -E 'VmRSS|Rss' /proc/$(cat /run/hadir.pid)/status"))
	}
}

func TestPackageKeepsTheDataFromUpgradeToPurge(t *testing.T) {
	m, ok := bootDebian(t)
	if !ok {
		return
	}
	const (
		install = "dpkg --install hadir_*.deb"
		owners  = "stat -c '%U %a' /var/lib/hadir /var/backups/hadir"
	)
	m.run("rmdir /run/systemd/system")
	wantText(t, m.run(install), "systemd does not run", "runuser -u hadir -- /usr/bin/hadir serve")
	wantText(t, m.run(owners), "hadir 700\nhadir 700\n")

	m.run("mkdir /run/systemd/system; echo HADIR_HTTP_ADDR=:8088 > /etc/hadir/hadir.env")
	link := setupLink.FindString(m.run(install))
	wantText(t, link, ":8088/")
	m.run("test -L /etc/systemd/system/multi-user.target.wants/hadir.service")
	foundSchool(t, link)
	const node = schoolAddress + ":8088"
	awaitAdmin(t, node)

	before := m.run("cat /run/hadir.pid")
	wantText(t, m.run(install), "hadir runs with the data in /var/lib/hadir")
	if m.run("cat /run/hadir.pid") == before {
		t.Error("the upgrade did not restart the service")
	}
	awaitAdmin(t, node)

	for _, removal := range []string{"--remove", "--purge"} {
		wantText(t, m.run("dpkg "+removal+" hadir"), "stays in /var/lib/hadir")
		m.run(`test ! -e /usr/bin/hadir; test -z "$(ss -Hlt)"`)
	}
	wantText(t, m.run(install), "hadir runs with the data in /var/lib/hadir")
	awaitAdmin(t, node)
}

// foundSchool completes the setup at a link without a browser.
func foundSchool(t *testing.T, link string) {
	t.Helper()
	curl := []string{"--silent", "--show-error", "--fail", "--cookie-jar", filepath.Join(t.TempDir(), "cookies")}
	curl = append(curl, "--cookie", curl[len(curl)-1])
	must(t, call("curl", append(curl, link)...))
	base, _, _ := strings.Cut(link, "/setup")
	for _, field := range []string{
		"school=SMA Contoh", "zone=Asia/Jakarta", "name=Ibu Guru", "email=" + firstAdmin,
		"password=" + firstPassword, "again=" + firstPassword,
	} {
		curl = append(curl, "--data-urlencode", field)
	}
	must(t, call("curl", append(curl, "--header", "Origin: "+base, base+"/setup/new")...))
}

// awaitAdmin signs in as the first administrator once a node is ready, over HTTPS if the node speaks it.
func awaitAdmin(t *testing.T, addr string) (admin api.Client) {
	t.Helper()
	anyCertificate := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	t.Cleanup(anyCertificate.CloseIdleConnections)
	ctx := within(t, 3*time.Minute)
	must(t, api.Await(ctx, func() (err error) {
		c := api.Client{HTTP: &http.Client{Transport: anyCertificate}, Base: "https://" + addr}
		if c.Ready(ctx) != nil {
			c.Base = "http://" + addr
			err = c.Ready(ctx)
		}
		if err == nil {
			admin, err = c.SignIn(ctx, firstAdmin, firstPassword)
		}
		return err
	}))
	return admin
}

// visitor is a person at a browser, whose clicks are counted. A field costs one click.
type visitor struct {
	*chromium.Page
	t      *testing.T
	clicks *int
}

func newVisitor(t *testing.T, b *chromium.Browser, clicks *int) visitor {
	t.Helper()
	device, err := b.Device(chromium.Desktop)
	must(t, err)
	page, err := device.Page()
	must(t, err)
	return visitor{page, t, clicks}
}

// check ends the test after an error, and shows the page.
func (v visitor) check(err error) {
	v.t.Helper()
	if err != nil {
		page, _ := chromium.Eval[string](v.Page, `location.href + "\n" + document.body.innerText`) // may fail, too
		v.t.Fatalf("%v\n%s", err, page)
	}
}

func (v visitor) open(address string) {
	v.t.Helper()
	*v.clicks++
	_, err := v.Open(address)
	v.check(err)
}

func (v visitor) await(expression string) {
	v.t.Helper()
	v.check(v.Await(within(v.t, 2*time.Minute), expression))
}

func (v visitor) click(selector string) {
	v.t.Helper()
	*v.clicks++
	v.await(fmt.Sprintf("document.querySelector(%q)", selector))
	v.check(v.Click(selector))
}

func (v visitor) fill(selector, text string) {
	v.t.Helper()
	*v.clicks++
	v.await(fmt.Sprintf("document.querySelector(%q)", selector))
	v.check(v.Type(selector, text))
}

func (v visitor) text(selector string) string {
	v.t.Helper()
	v.await(fmt.Sprintf("document.querySelector(%q)", selector))
	text, err := v.Text(selector)
	v.check(err)
	return text
}

func (v visitor) setUpSchool(link string) {
	v.open(link)
	v.click(`a[href="/setup/new"]`)
	v.fill("#school", "SMA Contoh")
	v.fill("#name", "Ibu Guru")
	v.fill("#email", firstAdmin)
	v.fill("#password", firstPassword)
	v.fill("#again", firstPassword)
	v.click("button.main")
	v.click(`a[href$="/setup/enter"]`)
}

// importPupils leads from the checklist back to it.
func (v visitor) importPupils() {
	file := "nama;nis;kelas;kartu\n"
	for i := range importedPupils {
		file += fmt.Sprintf("Siswa %d;%d;X-%d;%d\n", i, 260000+i, 1+i%30, firstCard+i)
	}
	v.click("#step-people a")
	v.await("document.querySelector('#file')")
	*v.clicks += 2 // the field, and the file in its dialog
	_, err := chromium.Eval[bool](v.Page, fmt.Sprintf(`{
		const chosen = new DataTransfer();
		chosen.items.add(new File([%q], "siswa.csv"));
		document.querySelector("#file").files = chosen.files; true
	}`, file))
	v.check(err)
	v.click("button.main")
	v.click(".report button.main")
	v.await("document.querySelector('.report') && !document.querySelector('.report button.main')")
	v.click(`header a[href="/"]`)
}

// addKiosk leads from the checklist to a pairing code, and returns the address that the page names for the tablet.
func (v visitor) addKiosk() string {
	v.click("#step-kiosk a")
	v.fill("#name", "Gerbang")
	v.click(`form[action="/admin/tokens"] button.main`)
	return regexp.MustCompile(`https?://\S+/kiosk`).FindString(v.text(".secret"))
}

// awaitOnlyRecord waits until the school has one record, of the person with a name.
func (v visitor) awaitOnlyRecord(name string) {
	const names = `(async () => {
		const get = async (path) => (await fetch("/api/v1/" + path)).json();
		const people = await Promise.all((await get("attendances")).items.map((r) => get("users/" + r.user_id)));
		return people.map((person) => person.name).join();
	})()`
	v.check(api.Await(within(v.t, time.Minute), func() error {
		got, err := chromium.Eval[string](v.Page, names)
		if err == nil && got != name {
			err = fmt.Errorf("records of %q, want one of %s", got, name)
		}
		return err
	}))
}
