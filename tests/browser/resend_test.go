package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// startLessonDay returns the day in a demo of one node, with a phone on which no user is signed in.
func startLessonDay(t *testing.T, zone *time.Location, env []string) lessonDay {
	t.Helper()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{Env: env, Nodes: 1})
	t.Cleanup(s.Close)
	d := beginLessonDay(t, s, zone)
	d.p = newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	return d
}

// takeStorage copies the confirmed forms of another tab, as if both tabs belonged to the same school.
func (p *tab) takeStorage(from *tab) {
	p.t.Helper()
	const (
		item   = "localStorage['hadir-confirmed-forms']"
		school = "document.querySelector('[data-school]').dataset.school"
	)
	p.open("/?lang=en")
	forms := strings.ReplaceAll(value[string](from, item), value[string](from, school), value[string](p, school))
	value[any](p, fmt.Sprintf("%s = %q", item, forms))
}

// storage returns the content of localStorage, and the copies of the forms on disk.
func (p *tab) storage() string {
	p.t.Helper()
	return value[string](p, `(async () => {
		const result = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
		const all = [localStorage];
		for (const name of ["hadir-lessons", "hadir-confirmed-forms"]) {
			const database = await result(indexedDB.open(name));
			all.push(await result(database.transaction("copies").objectStore("copies").getAll()));
		}
		return JSON.stringify(all);
	})()`)
}

func (d lessonDay) saveTopic(t *testing.T, link, topic string) {
	t.Helper()
	d.p.clickWhenLoaded(link)
	d.p.await(fmt.Sprintf("document.querySelector(%q)", lessonStatus))
	value[any](d.p, fmt.Sprintf("topic.value = %q", topic))
	d.p.clickWhenLoaded(saveLesson)
	d.p.awaitText(".done", "is saved")
}

// A second demo has the same people and another epoch, like a restored backup.
func TestPhoneResendsLessonsInOrderAndShowsARefusal(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	restored, lost := startLessonDay(t, zone, env), startLessonDay(t, zone, env)
	const stored = "#teaching a.row[href^='/lessons/']:not([href*=new])"

	lost.p.signIn(lost.account(t, "teacher"))
	lost.saveTopic(t, suggestion("Prakarya"), "Anyaman")
	lost.p.clickWhenLoaded(stored)
	lost.p.clickWhenLoaded("form[action$='/delete'] summary")
	lost.p.clickWhenLoaded("[name=delete]")
	lost.saveTopic(t, suggestion("IPA"), "Gelombang")
	lost.saveTopic(t, stored, "Bunyi")
	lost.wantLessons(t, "IPA Bunyi")

	p := restored.p
	p.takeStorage(lost.p)
	p.open("/")
	p.await("!document.querySelector('#form-waits').hidden")
	p.signIn(restored.account(t, "teacher"))
	p.awaitText("#teaching", "32 of 32")
	p.awaitText(".done", "sent your forms again")
	restored.wantLessons(t, "IPA Bunyi")

	// This change builds on one from another device, which the backup lacks.
	path := value[string](lost.p, fmt.Sprintf("document.querySelector(%q).pathname", stored))
	lost.call(t, http.MethodPatch, path, map[string]any{"topic": "Gema"}, nil)
	lost.saveTopic(t, stored, "Cahaya")
	p.takeStorage(lost.p)
	p.open("/me")
	p.clickWhenLoaded("#unsent summary")
	for _, text := range []string{"Missing since the restore: IPA", "Cahaya", lost.truant.Name, "administrator"} {
		p.awaitText("#unsent", text)
	}
	p.checkAccessibility(requireAxe(t), "a form that was refused after a restore")
	restored.wantLessons(t, "IPA Bunyi")
}

func TestOpenPageResendsARollCallAndAnArrivalWhenTheEpochChanges(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	var class uint64
	start := func() (*demo, *tab) {
		s := startDemo(t, harness.DemoOptions{Env: env, Nodes: 1})
		t.Cleanup(s.Close)
		class = s.classWithoutGate(t, time.Now().In(zone).Format(time.DateOnly))
		p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
		p.signIn(s.account(t, "admin"))
		value[any](p, `fetch("/admin/checklist/gate", {method: "POST", body: new URLSearchParams("gate=no")})
			.then((response) => (window.hasNoGate = response.ok)), null`)
		p.await("window.hasNoGate")
		return s, p
	}
	restored, after := start()
	lost, before := start()

	before.open(fmt.Sprintf("/groups/%d/roll-call?all=true", class))
	before.clickWhenLoaded(tick(lost.students[3]))
	before.clickWhenLoaded(".roll .save")
	before.clickWhenLoaded("[data-resend] button")
	before.await(`JSON.stringify(localStorage).includes("/arrivals")`)

	// The page starts in the lost epoch, and its first pulse brings the new one.
	const epoch = "document.querySelector('[data-history]').dataset.history"
	after.takeStorage(before)
	must(t, after.BeforeScripts(fmt.Sprintf(
		`document.addEventListener("readystatechange", () => (%s = %q), {once: true})`,
		epoch, value[string](before, epoch))))
	after.open("/me")
	after.awaitText("#unsent .done", "sent your forms again")

	codes := func(s *demo) string {
		var days struct {
			Items []struct{ Sessions []struct{ Code string } }
		}
		s.call(t, http.MethodGet, fmt.Sprint("/days?consistency=strong&group_id=", class), nil, &days)
		return fmt.Sprint(days.Items)
	}
	if got, want := codes(restored), codes(lost); got != want || !strings.Contains(got, "present") {
		t.Errorf("after the resend the codes are %s, want %s", got, want)
	}
}

// saveRollOffline marks a pupil sick, and closes the page while the form waits.
func (d lessonDay) saveRollOffline(t *testing.T, date string, pupil person) {
	t.Helper()
	d.p.open(fmt.Sprintf("/groups/%d/roll-call?all=true&date=%s", d.class, date))
	d.p.clickWhenLoaded(tick(pupil))
	d.p.clickWhenLoaded(fmt.Sprintf("[name='why.%d'][value=sick]", pupil.ID))
	must(t, d.p.SetOffline(true))
	d.p.clickWhenLoaded(".roll .save")
	d.p.awaitText(".roll .unsent", "this page is open")
	value[any](d.p, "location.href = 'about:blank'")
	d.p.await("location.href === 'about:blank'")
	must(t, d.p.SetOffline(false))
}

func TestFormOfAClosedMonthStaysReadableUntilItsOwnUserSignsOut(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{Nodes: 1})
	defer s.Close()
	now := time.Now().In(zone)
	lastMonth := now.AddDate(0, 0, -now.Day())
	date := lastMonth.Format(time.DateOnly)
	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	d := lessonDay{demo: s, p: p, class: s.classWithoutGate(t, date)}
	sick := s.students[3]

	p.signIn(s.account(t, "admin"))
	p.open("/month-end/" + lastMonth.Format("2006-01"))
	p.awaitText("main", "may be waiting on a teacher")
	d.saveRollOffline(t, date, sick)
	closing := map[string]any{"group_id": d.class, "month": lastMonth.Format("2006-01")}
	s.call(t, http.MethodPost, "/closings", closing, nil)
	p.open("/me")
	for _, text := range []string{"month is closed", "administrator", "Sick: " + sick.Name} {
		p.awaitText("#unsent", text)
	}

	for _, page := range []string{"/me", "/account"} {
		p.open(page)
		value[any](p, "window.confirm = () => true, null")
		p.awaitText("#unsent", sick.Name)
		must(t, p.SetOffline(true))
		p.clickWhenLoaded("[data-sign-out]")
		p.await("!document.querySelector('#still-signed-in').hidden")
		must(t, p.SetOffline(false))
	}

	p.open("/me")
	value[any](p, "fetch('/sign-out', {method: 'POST'}).then(() => (window.hasEnded = true)), null")
	p.await("window.hasEnded")
	p.signIn(s.account(t, "teacher"))
	p.signOut()
	p.await("document.querySelector('#form-waits')?.hidden === false")

	p.signIn(s.account(t, "admin"))
	p.open("/account")
	p.awaitText("#unsent", sick.Name)
	value[any](p, "window.confirm = () => true, null")
	p.clickWhenLoaded("[data-sign-out]")
	p.await("document.querySelector('#login')")
	if stored := p.storage(); strings.Contains(stored, sick.Name) {
		t.Errorf("after signing out, the phone keeps %s", stored)
	}
}

func TestRollCallFromTheOfflinePageIsKeptInItsEpoch(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	d := startLessonDay(t, zone, env)
	d.p.signIn(d.account(t, "teacher"))
	d.p.open("/me")
	teachers := value[[]uint64](d.p, "[Number(unsent.dataset.user)]")
	d.call(t, http.MethodPatch, fmt.Sprint("/groups/", d.class), map[string]any{"teachers": teachers}, nil)
	d.p.open("/teaching")
	d.p.await(`localStorage["hadir-classes"]?.includes("IV A")`)

	// The service worker shows the page under the address of the roll call.
	const move = `if (location.pathname === "/offline/roll") history.replaceState(null, "", "/groups/%d/roll-call")`
	must(t, d.p.BeforeScripts(fmt.Sprintf(move, d.class)))
	d.p.open("/offline/roll")
	d.p.clickWhenLoaded(".roll [name=all]")
	d.p.clickWhenLoaded(".roll .save")
	d.p.await(`location.search.includes("did=called") && JSON.parse(localStorage["hadir-confirmed-forms"]).forms
		.some((form) => form.fields.origin_epoch === document.querySelector("[data-history]")?.dataset.history)`)
}

func TestFormThatVersion050HasStoredIsSent(t *testing.T) {
	t.Parallel()
	requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	d := startLessonDay(t, zone, env)
	d.p.signIn(d.account(t, "teacher"))
	d.p.clickWhenLoaded(suggestion("IPA"))
	d.p.await(fmt.Sprintf("document.querySelector(%q)", lessonStatus))
	value[any](d.p, `{
		const form = document.querySelector(".roll");
		const fields = { ...Object.fromEntries(new FormData(form)), topic: "Bunyi", version: undefined };
		const stored = { user: unsent.dataset.user, title: "IPA", fields, isDue: true };
		localStorage["hadir-lessons"] = JSON.stringify({ [form.getAttribute("action")]: stored });
	}`)

	d.p.open("/check-in")
	d.p.awaitText("#unsent", "Sent: IPA")
	d.wantLessons(t, "IPA Bunyi")
}
