package system_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const hostedSchools, hostedPupils = 20, 40

// TestTwentyHostedSchoolsOutliveAKillAndTheirServer follows docs/operate/hosting.md from a new server to its loss. With
// HADIR_IDLE=1m it measures 200 idle schools for that time instead.
func TestTwentyHostedSchoolsOutliveAKillAndTheirServer(t *testing.T) {
	longtest.Only(t)
	requireBrowser(t)
	deb := isolateHosts(t)
	if deb == "" {
		return
	}
	remote, first := startRemote(t).dir, rentServer(t, deb, sharedAddress)
	link := first.setUpHost()
	if idle, err := time.ParseDuration(os.Getenv("HADIR_IDLE")); err == nil {
		first.measureIdle(idle)
		return
	}
	takeFirstRoll(t, link)
	schools := first.addSchools(hostedSchools)

	first.killOneInTheMorning(schools)
	first.wantSchoolsApart(schools[0], schools[1])
	first.wantMachinesOnlyFromTheirAddress()
	first.upgradeDespiteAFailure()
	first.moveSchool(schools[2])

	wantText(t, first.recipe("Watch the schools", ""), "the present state of 21 schools", "The machine: good")
	wantText(t, first.recipe("A school leaves", ""), "smp1 is removed")
	wantText(t, first.run("hadir host clock sd01"), "sd01: it is ", " in Asia/Jakarta")
	first.restoreLostData(remote, schools[3])
	key := first.run("cat /etc/hadir/operator.key")
	first.powerOff()

	second := rentServer(t, deb, sharedAddress)
	second.restoreHost(key, schools)
	second.passOverADamagedCopy(remote, schools[4])
}

// setUpHost follows the manual with the mistakes of a first time, and returns the link of the first school.
func (s server) setUpHost() (link string) {
	s.recipe("Set up a host", "sudo apt")
	initialize, _, _ := strings.Cut(recipe(s.t, "Set up a host", "sudo hadir"), "\n")
	s.refuses("hadir host add smp1", "run hadir host init")
	s.refuses(initialize, "cannot read the certificate", "*."+hostDomain)
	s.run(certificateScript)
	s.refuses(initialize, "cannot list the copies")
	s.run(remoteScript)

	found := hostedLink.FindStringSubmatch(s.recipe("Set up a host", "sudo hadir"))
	if found == nil {
		s.t.Fatal("hadir host add has printed no link")
	}
	wantText(s.t, s.recipe("Set up a host", "sudo hadir"), found[0])
	s.run(`test -z "$(ss -Hltn 'sport = 8080')"`)

	s.refuses("hadir host add smp2 'SMP 3'", `"SMP 3" cannot begin an address`)
	s.run("cd /var/lib/private; mount -t tmpfs -o size=1m none hadir-schools; fallocate -l 900k hadir-schools/x")
	s.refuses("hadir host add smp2", "% full")
	s.run("umount /var/lib/private/hadir-schools")
	return found[2]
}

var ofTheMachine = regexp.MustCompile(`(?i)[cs]ertifi[ck]at|tunnel|terowongan|USB|router|/var/|127\.0`)

// takeFirstRoll goes from the link to the first roll call on a phone. No page on the way speaks of a machine.
func takeFirstRoll(t *testing.T, link string) {
	browser, err := chromium.Start(chromedp.IgnoreCertErrors, chromedp.Flag("host-resolver-rules", "MAP * 127.0.0.1"))
	must(t, err)
	defer browser.Close()
	var taps int
	v := newVisitor(t, browser, chromium.Phone, &taps)
	follow := func(selector string) {
		t.Helper()
		v.follow(selector)
		text := v.text("body")
		if word := ofTheMachine.FindString(text); word != "" {
			t.Errorf("%q is on the page after %s:\n%s", word, selector, text)
		}
	}

	v.open(link)
	wantText(t, v.text("main"), "Yayasan Contoh")
	follow(`a[href="/setup/new"]`)
	v.fill("#school", "SMP Contoh")
	v.onElement("#zone", fmt.Sprintf(`el.value = %q; el.dispatchEvent(new Event("change"))`, pages.OtherZone))
	v.fill("#other_zone", noonZone().String())
	v.click("#gate [value=no]")
	v.click("#staff_attendance [value=yes]")
	v.fill("#name", "Ibu Guru")
	v.fill("#email", pcLogin)
	v.fill("#password", pcPassword)
	v.fill("#again", pcPassword)
	follow("button.main")
	follow(`a[href$="/setup/enter"]`)
	follow("#step-hours a.main")
	follow(`form[action="/admin/schedule"] button.main`)
	follow(`main a[href^="/admin/people/import"]`)
	v.upload("#file", "nama,nis,kelas\nAni,260001,VII A\nBudi,260002,VII A\n")
	follow("button.main")
	follow(".report button.main")
	v.await("document.querySelector('.report') && !document.querySelector('.report button.main')")

	// Today becomes the first day, and a school day even on a Sunday.
	school := visitSchool(t, "smp1")
	admin, today := school.signIn(), time.Now().In(noonZone()).Format(time.DateOnly)
	school.submit("/admin/first-day", "key", api.NewKey(), "counts_from", today)
	hours := []map[string]string{{"start": "07:00", "absent_from": "08:00", "end": "15:00"}}
	day := map[string]any{"name": "Ujian", "first": today, "kind": "hours", "sessions": hours}
	must(t, admin.Call(t.Context(), "POST", "/api/v1/special-days", api.NewKey(), day, nil))
	var classes struct{ Items []struct{ ID uint64 } }
	must(t, admin.Get(t.Context(), "/api/v1/groups", &classes))

	v.open(fmt.Sprintf("%s/groups/%d/roll-call", school.base, classes.Items[0].ID))
	v.click(".foot [name=all]")
	v.click(".foot .save")
	school.await(func() error {
		rolls, err := admin.List(t.Context(), "/api/v1/roll-calls", nil)
		if err == nil && len(rolls) != 1 {
			return fmt.Errorf("%d rolls, want 1", len(rolls))
		}
		return err
	})
	t.Logf("from the link to the first roll: %d taps", taps)
}

func (s server) addSchools(count int) []*hostedSchool {
	s.run(fmt.Sprintf("(echo 'name;town'; seq -f 'sd%%02g;Bogor' %d) > schools.csv", count))
	s.recipe("Add many schools", "")
	schools := s.openLinks(s.run("cat links.txt"))
	if len(schools) != count {
		s.t.Fatalf("%d links for %d schools", len(schools), count)
	}
	for _, school := range schools {
		school.found(hostedPupils)
	}
	return schools
}

// killOneInTheMorning has all pupils of all schools arrive, and kills the first school while they do.
func (s server) killOneInTheMorning(schools []*hostedSchool) {
	t, victim := s.t, schools[0]
	pid := strings.TrimSpace(s.run("systemctl show --value -p MainPID hadir@" + victim.name))
	halfway, killed := make(chan struct{}), make(chan struct{})
	var morning sync.WaitGroup
	var retries int
	for _, school := range schools {
		morning.Go(func() {
			for i, pupil := range school.pupils {
				if school == victim && i == hostedPupils/4 {
					close(halfway)
				}
				if i == hostedPupils/2 {
					<-killed // The second half arrives while the victim is down.
				}
				key, tap := api.NewKey(), api.CheckIn{Type: "in", UserID: pupil}
				err := api.Await(within(t, patience), func() error {
					err := school.gate.Call(t.Context(), "POST", "/api/v1/checkins", key, tap, nil)
					if err != nil && school == victim {
						retries++
					} else if err != nil {
						t.Errorf("%s has refused a check-in: %v", school.name, err)
					}
					return err
				})
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	<-halfway
	_, err := s.try("kill -9 " + pid)
	close(killed)
	morning.Wait()
	must(t, err)

	t.Logf("the gate of the killed school has repeated %d requests", retries)
	wantText(t, s.run("systemctl show -p NRestarts hadir@"+victim.name), "NRestarts=1")
	for _, school := range schools {
		school.wantEachPupilOnce()
	}
}

func (s *hostedSchool) wantEachPupilOnce() {
	s.t.Helper()
	s.await(func() error {
		var records struct{ Items []api.Attendance }
		if err := s.admin.Get(s.t.Context(), "/api/v1/attendances?limit=100&consistency=strong", &records); err != nil {
			return err
		}
		var got []uint64
		for _, r := range records.Items {
			got = append(got, r.UserID)
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(s.pupils))) {
			return fmt.Errorf("%s has records of %v, want one for each of %v", s.name, got, s.pupils)
		}
		return nil
	})
}

// wantSchoolsApart checks the walls that the machine makes. The tests of the pages cover each page and form.
func (s server) wantSchoolsApart(a, b *hostedSchool) {
	t := s.t
	var contract struct {
		Paths map[string]map[string]json.RawMessage
	}
	must(t, b.admin.Get(t.Context(), "/api/v1/openapi.json", &contract))
	origin, err := url.Parse(a.base)
	must(t, err)
	var cookies []string
	for _, c := range a.browser.Jar.Cookies(origin) {
		cookies = append(cookies, c.String())
	}
	wantText(t, strings.Join(cookies, "; "), "__Host-")

	status := func(method, path, header, value string) int {
		req, err := http.NewRequestWithContext(t.Context(), method, b.base+path, nil)
		must(t, err)
		req.Header.Set(header, value)
		resp, err := b.browser.Transport.RoundTrip(req)
		must(t, err)
		must(t, resp.Body.Close())
		return resp.StatusCode
	}
	var routes int
	for pattern, operations := range contract.Paths {
		path := regexp.MustCompile(`\{.*?\}`).ReplaceAllString(pattern, "1")
		for method := range operations {
			method = strings.ToUpper(method)
			if method == "PARAMETERS" || status(method, path, "Accept", "*/*") != http.StatusUnauthorized {
				continue
			}
			routes++
			for header, value := range map[string]string{
				"Authorization": "Bearer " + a.admin.Token, "Cookie": strings.Join(cookies, "; "),
			} {
				if got := status(method, path, header, value); got != http.StatusUnauthorized && got != 403 {
					t.Errorf("%s %s with another school's %s: %d", method, path, header, got)
				}
			}
		}
	}
	t.Logf("%d routes of the API refuse another school's token and cookie", routes)
	if routes < 50 {
		t.Error("too few routes were tried")
	}

	// What a school's process sees, and what another user of the machine may do.
	inside := fmt.Sprintf(`pid=$(systemctl show --value -p MainPID hadir@%s); user=$(stat -c %%u /proc/$pid)
		nsenter -t $pid -m -S $user -G $user ls /run/hadir-schools /var/lib/private/hadir-schools`, a.name)
	if seen := s.run(inside); strings.Count(seen, "\n"+a.name+"\n") != 2 || strings.Contains(seen, b.name) {
		t.Errorf("%s sees:\n%s", a.name, seen)
	}
	wantText(t, s.run("ps -o uid= -C hadir | sort -u | wc -l"), fmt.Sprint(hostedSchools+1))
	s.run("! runuser -u nobody -- test -e /run/hadir-schools/" + a.name + "/http")
	wantText(t, s.run("systemctl show -p MemoryMax hadir@"+a.name), fmt.Sprint(512<<20))
	s.run("! grep -r key= /var/log/nginx; ! journalctl | grep key=")

	unknown := visitSchool(t, "tidak-ada")
	unknown.want(unknown.open("/"), "Yayasan Contoh, 0812")
	unknown.want(unknown.submit("/sign-in", "login", "x"), "This school cannot be opened")
}

func (s server) wantMachinesOnlyFromTheirAddress() {
	school := visitSchool(s.t, "smp1")
	handshake := func() string {
		resp, err := school.browser.Get("http://smp1." + hostDomain + "/iclock/cdata?SN=A1&options=all")
		must(s.t, err)
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		must(s.t, err)
		return fmt.Sprint(resp.StatusCode, " ", string(body))
	}
	wantText(s.t, handshake(), "502 ")

	s.recipe("Settings of one school", "")
	school.signIn()
	wantText(s.t, handshake(), "403 machines may not call from 127.0.0.1")
	wantText(s.t, s.run("hadir host list"), "machine at 127.0.0.1 was refused")

	s.run("echo HADIR_MACHINES_FROM=127.0.0.1 > /etc/hadir/schools/smp1.env; systemctl restart hadir@smp1")
	school.signIn()
	if got := handshake(); strings.Contains(got, "may not call") || strings.HasPrefix(got, "502") {
		s.t.Errorf("from the school's address: %s", got)
	}
}

// upgradeDespiteAFailure installs another binary, with which one school does not start.
func (s server) upgradeDespiteAFailure() {
	const (
		programs = "for pid in $(pgrep -x hadir); do readlink /proc/$pid/exe; done | sort | uniq -c"
		trap     = "/etc/systemd/system/hadir@sd01.service.d"
	)
	former := strings.Fields(s.run(programs))[1]
	wantText(s.t, s.run("dpkg --install hadir_*.deb; echo >> /usr/bin/hadir"), "sudo hadir host upgrade")
	s.run(fmt.Sprintf(`mkdir %s
		printf '[Service]\nExecStartPre=cmp %s /var/lib/hadir-host/schools/sd01/hadir\n' > %[1]s/a.conf
		systemctl daemon-reload; systemctl restart hadir@sd02`, trap, former))

	_, err := s.try("hadir host upgrade")
	wantText(s.t, fmt.Sprint(err), "it runs its previous binary again", "0 of 21 schools")
	wantText(s.t, s.run(programs), " 21 "+former)

	s.run("rm -r " + trap + "; systemctl daemon-reload")
	wantText(s.t, s.run("hadir host upgrade sd05"), "1 of 1: sd05")
	wantText(s.t, s.run(programs), " 20 "+former)
	wantText(s.t, s.recipe("Upgrade a host", ""), "20 of 20: ")
	wantText(s.t, s.recipe("Upgrade a host", ""), "0 schools")
	s.run("test ! -e " + former)
}

// moveSchool has a school leave with its sheet and its last backup, and move in again under its name.
func (s server) moveSchool(school *hostedSchool) {
	t := s.t
	key, out := school.sheetKey(), s.run("hadir host remove "+school.name)
	wantText(t, out, "copies:hadir/removed/"+school.name)
	last := regexp.MustCompile(`its last backup: (\S+)`).FindStringSubmatch(out)
	if last == nil {
		t.Fatalf("no last backup in:\n%s", out)
	}
	file := filepath.Join(t.TempDir(), "school.backup")
	must(t, os.WriteFile(file, []byte(s.run("cat "+last[1])), 0o600))

	school.pc = s.openLinks(s.run("hadir host add " + school.name))[0].pc
	school.upload(key, file)
	school.admin = school.signIn()
	school.confirmCopy()
	school.wantEachPupilOnce()
}

// restoreLostData deletes the data of a school, and the settings on the remote.
func (s server) restoreLostData(remote string, school *hostedSchool) {
	must(s.t, os.Remove(filepath.Join(remote, "hadir/host.sealed")))
	s.run(fmt.Sprintf(`systemctl stop hadir@%s; rm -r /var/lib/private/hadir-schools/%[1]s
		systemctl start hadir@%[1]s`, school.name))
	s.await("test -e /var/lib/hadir-schools/" + school.name + "/setup.json")
	s.refuses("hadir host add "+school.name, "is gone: run hadir host restore")
	_, err := s.try("hadir host list")
	wantText(s.t, fmt.Sprint(err), "COPIED\n"+school.name+"    stopped", "Its data is gone")
	_, err = s.try("hadir host copy")
	wantText(s.t, fmt.Sprint(err), "cannot copy "+school.name+": see")

	wantText(s.t, s.run("hadir host restore"), school.name+"\tis restored", "sd01\thas its data already")
	s.fails("hadir host copy", "cannot copy "+school.name)
	s.run("hadir host confirm-restore " + school.name)
	school.admin = school.signIn()
	school.wantEachPupilOnce()
}

// restoreHost brings all schools back on an empty machine.
func (s server) restoreHost(key string, schools []*hostedSchool) {
	t := s.t
	s.installHost()
	initialize, _, _ := strings.Cut(recipe(t, "Set up a host", "sudo hadir"), "\n")
	s.refuses(initialize, "has the schools of another host")
	s.run("hadir keygen operator.key")
	s.refuses("hadir host restore copies:hadir --key-file operator.key", "another operator's key")

	s.run(fmt.Sprintf("echo %s > operator.key", strings.TrimSpace(key)))
	began := time.Now()
	out := s.recipe("After the loss of a host", "")
	t.Logf("restore and check took %s", time.Since(began).Round(time.Second))
	for _, school := range schools {
		wantText(t, out, school.name+"\tis restored", school.name+"\tcan be restored")
		school.browser.CloseIdleConnections()
		school.admin = school.signIn()
		school.wantEachPupilOnce()
	}

	// The timer's own service copies them again.
	list := s.run("systemctl start hadir-copy.service; hadir host list")
	t.Log(list)
	if strings.Contains(list, "smp1") || strings.Contains(list, texttest.Phrase(t, "warning.copy", "is a copy")) {
		t.Errorf("the list after the restore:\n%s", list)
	}
}

// passOverADamagedCopy cuts the newest copy of a school. The check names that, and takes the one before.
func (s server) passOverADamagedCopy(remote string, school *hostedSchool) {
	copies, err := filepath.Glob(filepath.Join(remote, "hadir/schools", school.name, "*.backup"))
	must(s.t, err)
	must(s.t, os.Truncate(copies[len(copies)-1], 1000))
	_, err = s.try("hadir host restore --check")
	wantText(s.t, fmt.Sprint(err), school.name+"\tfailed: it can be restored only", "newer copies that are damaged: 1")
}
