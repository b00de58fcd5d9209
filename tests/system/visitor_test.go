package system_test

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"hadir/client/api"
	"hadir/tests/browser/chromium"
	"hadir/tests/needs"
)

// requireBrowser ends a test unless Chromium is installed and the pages have their scripts.
func requireBrowser(t *testing.T) {
	t.Helper()
	if _, err := chromium.Find(); err != nil {
		needs.Missing(t, "chromium", err)
	}
	if _, err := os.Stat("../../ui/dist/kiosk.js"); err != nil {
		needs.Missing(t, "chromium", "the scripts of the pages are missing: install Node and run make assets")
	}
}

// reachFirstCard does in a browser what a school does on its first day. It follows the link of the setup, imports the
// pupils, pairs a kiosk, and reads a card there. It returns the number of clicks.
func reachFirstCard(t *testing.T, link string) (clicks int) {
	t.Helper()
	// The clicks that accept the certificate, or install its authority, belong to the browser and are not counted.
	browser, err := chromium.Start(chromedp.IgnoreCertErrors)
	must(t, err)
	defer browser.Close()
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
	return clicks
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
	v.click(`main a[href="/admin/checklist"]`)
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
	v.click(`a.brand`)
}

// addKiosk leads from the checklist to a pairing code, and returns the address that the page names for the tablet.
func (v visitor) addKiosk() string {
	v.click(`main a[href="/admin/checklist"]`)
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
