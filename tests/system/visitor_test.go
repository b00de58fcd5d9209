package system_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
)

// requireBrowser ends a test unless Chromium is installed and the pages have their JavaScript.
func requireBrowser(t *testing.T) {
	t.Helper()
	_, err := chromium.Find()
	needs.Check(t, "chromium", err)
	if _, err := os.Stat("../../ui/dist/kiosk.js"); err != nil {
		needs.Check(t, "chromium", errors.New("the JavaScript is not built: install Node and run make assets"))
	}
}

// reachFirstCard does in a browser what a school does on its first day. It follows the link of the setup, imports the
// pupils, pairs a kiosk, and reads a card there. It returns the number of clicks.
func reachFirstCard(t *testing.T, link string) (clicks int) {
	t.Helper()
	// The clicks that accept the certificate, or install its CA, belong to the browser and are not counted.
	browser, err := chromium.Start(chromedp.IgnoreCertErrors)
	must(t, err)
	defer browser.Close()
	teacher := newVisitor(t, browser, chromium.Desktop, &clicks)
	kiosk := newVisitor(t, browser, chromium.Desktop, &clicks)
	teacher.setUpSchool(link, "yes")
	teacher.click(`a[href$="/setup/enter"]`)
	teacher.importPupils()
	teacher.click("#step-kiosk a")
	teacher.pair(kiosk)
	kiosk.await("document.querySelector('#card')")
	must(t, kiosk.ReadCard(strconv.Itoa(firstCard))) // tests the reader
	kiosk.await("/Gerbang|Gate/.test(document.querySelector('#name')?.innerText)")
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

func newVisitor(t *testing.T, b *chromium.Browser, spec chromium.Spec, clicks *int) visitor {
	t.Helper()
	device, err := b.Device(spec)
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

// follow clicks a link or a button that leads to another page, and waits for that page.
func (v visitor) follow(selector string) {
	v.t.Helper()
	v.onElement(selector, "window.isLeft = true")
	v.click(selector)
	v.await("!window.isLeft")
}

// onElement waits for an element, and runs a statement in which it has the name el.
func (v visitor) onElement(selector, statement string) {
	v.t.Helper()
	find := fmt.Sprintf("document.querySelector(%q)", selector)
	v.await(find)
	_, err := chromium.Eval[bool](v.Page, fmt.Sprintf("{ const el = %s; %s; true }", find, statement))
	v.check(err)
}

// choose picks the option with a text.
func (v visitor) choose(selector, option string) {
	v.t.Helper()
	*v.clicks++
	v.onElement(selector, fmt.Sprintf("el.value = [...el.options].find((o) => o.text === %q).value", option))
}

func (v visitor) pickDay(selector string, day time.Time) {
	v.t.Helper()
	*v.clicks++
	v.onElement(selector, fmt.Sprintf("el.value = %q", day.Format(time.DateOnly)))
}

// upload fills a field with a CSV file.
func (v visitor) upload(selector, content string) {
	v.t.Helper()
	*v.clicks++
	const choose = `const d = new DataTransfer(); d.items.add(new File([%q], "daftar.csv")); el.files = d.files`
	v.onElement(selector, fmt.Sprintf(choose, content))
}

// print presses the page's button for printing. The browser's dialog is left out.
func (v visitor) print() {
	v.t.Helper()
	v.onElement("[data-print]", "window.print = () => {}")
	v.click("[data-print]")
}

func (v visitor) text(selector string) string {
	v.t.Helper()
	v.await(fmt.Sprintf("document.querySelector(%q)", selector))
	text, err := v.Text(selector)
	v.check(err)
	return text
}

// has reports whether the page has an element now.
func (v visitor) has(selector string) bool {
	v.t.Helper()
	has, err := chromium.Eval[bool](v.Page, fmt.Sprintf("!!document.querySelector(%q)", selector))
	v.check(err)
	return has
}

// setUpSchool fills in the setup. hasGate is yes or no.
func (v visitor) setUpSchool(link, hasGate string) {
	v.open(link)
	v.click(`a[href="/setup/new"]`)
	v.fill("#school", "SMA Contoh")
	v.click("#gate [value=" + hasGate + "]")
	if hasGate == "no" {
		v.await("!document.querySelector('#staff_attendance :checked')")
		v.click("#staff_attendance [value=yes]")
	}
	v.fill("#name", "Ibu Guru")
	v.fill("#email", firstAdmin)
	v.fill("#password", firstPassword)
	v.fill("#again", firstPassword)
	v.click("button.main")
}

// importPupils leads from the first page to the whole checklist.
func (v visitor) importPupils() {
	file := "nama;nis;kelas;kartu\n"
	for i := range importedPupils {
		file += fmt.Sprintf("Siswa %d;%d;X-%d;%d\n", i, 260000+i, 1+i%30, firstCard+i)
	}
	v.click("#step-people a")
	v.upload("#file", file)
	v.click("button.main")
	v.click(".report button.main")
	v.await("document.querySelector('.report') && !document.querySelector('.report button.main')")
	v.click(`a.brand`)
	v.click(`main a[href="/admin/checklist"]`)
}

// pair adds the first kiosk under the name that the page of devices proposes, and types its code on the tablet.
func (v visitor) pair(tablet visitor) {
	v.click(`form[action="/admin/tokens"] button.main`)
	tablet.open(regexp.MustCompile(`https?://\S+/kiosk`).FindString(v.text(".secret")))
	tablet.fill("#code", v.text(".secret .token"))
	tablet.follow("button.main")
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
