package system_test

import (
	"crypto/tls"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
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
	longtest.Only(t)
	t.Parallel()
	needs.Programs(t, "apt", "apt", "systemd-analyze")
	deb := isolateWithDist(t, "linux/"+runtime.GOARCH, "hadir_*_"+runtime.GOARCH+".deb")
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

// installRecipe returns the commands of the manual for this machine's CPU architecture.
func installRecipe(t *testing.T) string {
	t.Helper()
	return strings.ReplaceAll(recipe(t, "Install the package", ""), "amd64", runtime.GOARCH)
}

func TestPackageLeadsFromItsLinkToTheFirstCard(t *testing.T) {
	requireBrowser(t)
	m, ok := bootDebian(t)
	if !ok {
		return
	}
	commands := installRecipe(t)
	link := setupLink.FindString(m.run(commands))
	wantText(t, m.run("hadir setup-link"), link, "/setup?key=")
	wantText(t, m.run("ps -o user=,args= -p $(cat /run/hadir.pid)"), "hadir ", "/usr/bin/hadir serve")

	clicks := reachFirstCard(t, link)

	lines := strings.Count(commands, "\n")
	t.Logf("from the package to the first card of %d pupils: commands: %d, clicks: %d", importedPupils, lines, clicks)
	if lines > 2 {
		t.Errorf("the installation takes more than two commands:\n%s", commands)
	}
	if idle, err := time.ParseDuration(os.Getenv("HADIR_IDLE")); err == nil {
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

	shipped, err := filepath.Glob("../../deploy/tunnel/*")
	must(t, err)
	for _, path := range shipped {
		m.run("test -s /usr/share/hadir/deploy/tunnel/" + filepath.Base(path))
	}
	// The binary contains the error messages and the guide.
	cited := m.run(`grep -aoE 'docs/(operate|integrate|develop)/[a-z-]+[.]md' /usr/bin/hadir | sort -u`)
	wantText(t, cited, "docs/operate/host-recovery.md", "docs/integrate/rules.md")
	for page := range strings.FieldsSeq(cited) {
		m.run("runuser -u hadir -- grep -q . /usr/share/hadir/" + page)
	}
	wantText(t, m.run("dpkg-deb --fsys-tarfile hadir_*.deb | tar -xO ./usr/share/doc/hadir/copyright | grep ^Copy"),
		"Caleb Porzio", "The Go Authors", "HashiCorp")
	wantText(t, m.run("systemd-analyze cat-config systemd/sleep.conf"), "\nAllowSuspend=no\n")

	before := m.run("cat /run/hadir.pid")
	m.run("chown root /var/lib/hadir/state.db") // as after a copy under sudo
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

	// The only server of a school cannot be removed, so it needs --force.
	again := strings.Replace(recipe(t, "Use a machine again", ""), "set-aside", "set-aside --force", 1)
	link = setupLink.FindString(m.run("systemctl stop hadir\n" + again))
	wantText(t, link, ":8088/setup?key=")
	m.run("test -s /var/lib/hadir/set-aside-*/state.db; rm -r /var/lib/hadir/set-aside-*")

	// On a reverted machine, the service is already running.
	foundSchool(t, link)
	awaitAdmin(t, node)
	m.run(recipe(t, "Reverted and cloned machines", ""))
	wantText(t, m.run("systemctl restart hadir; hadir setup-link"), ":8088/setup?key=")
	m.run("test -s /var/lib/hadir/set-aside-*/state.db")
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
