package browser_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// filledCells is the number of pupils that a page shows as arrived.
const filledCells = "document.querySelectorAll('.cells :is(.present, .late):not(#others *)').length"

// skipTime moves the monotonic clock of the page ahead.
func (p *tab) skipTime(seconds int) {
	p.t.Helper()
	value[bool](p, fmt.Sprintf("{ const now = performance.now.bind(performance); performance.now = () => now() + %d000; true }", seconds))
}

// TestDashboardUpdatesInPlace checks that an arrival fills a cell, and changes nothing that the user is
// working with.
func TestDashboardUpdatesInPlace(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{}) // not shared, because the order of the classes depends on all check-ins
	defer demo.Close()
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/dashboard")
	const firstClass = "#classes li:first-child strong"

	must(t, p.Hover(firstClass))
	p.skipTime(10)
	demo.checkIn(t, demo.students[0], "in")
	p.await(filledCells + " === 1")
	if got := p.text(firstClass); got != "X-1" {
		t.Errorf("%s has moved under the pointer", got)
	}

	must(t, p.Hover("#lead")) // The order may change again.
	demo.checkIn(t, demo.students[1], "in")
	p.await(fmt.Sprintf("document.querySelector('#arrivals').innerText.includes(%q)", demo.students[1].Name))
	if got := p.text(firstClass); got != "X-2" {
		t.Errorf("%s is first, although more pupils are missing in X-2", got)
	}

	p.click("#group-1 a")
	p.await("document.querySelector('.sheet').innerText.includes('2 of 34 have arrived')")
	demo.checkIn(t, demo.students[2], "in")
	p.await("document.querySelector('.sheet').innerText.includes('3 of 34 have arrived')")
	p.checkAccessibility(requireAxe(t), "the sheet of a class")
	p.click(".sheet button")
	p.click("#summary .chip.present")
	p.await("document.querySelectorAll('.sheet[open] .persons li').length === 3")
}

func TestOverviewOnAPhoneShowsClassesBeforeRisksAndCheckIns(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{History: 30})
	defer demo.Close()
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	demo.checkIn(t, demo.students[0], "in")
	p.open("/dashboard")
	p.await("document.querySelector('#arrivals li')?.checkVisibility() && document.querySelector('#at-risk')")

	const order = `["arrivals", "at-risk", "classes", "sync"].map((id) => document.getElementById(id))
		.filter((e) => e.checkVisibility())
		.sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top).map((e) => e.id).join(" ")`
	if got, want := value[string](p, order), "sync classes at-risk arrivals"; got != want {
		t.Errorf("the page shows %q, want %q", got, want)
	}
}

// replayBoard answers the next request for the dashboard with an earlier response, as a node does that is cut off.
// The request after it shows that the page has processed the response.
const replayBoard = `new Promise((done) => {
	const fetchNow = fetch;
	const refresh = () => document.dispatchEvent(new CustomEvent("hadir:refresh"));
	let replayed = false;
	window.fetch = async (url, options) => {
		if (url !== "/dashboard/board") return fetchNow(url, options);
		if (replayed) done(` + filledCells + `);
		else setTimeout(refresh);
		replayed = true;
		return new Response(window.earlier);
	};
	refresh();
})`

func TestDashboardIgnoresANodeThatIsBehind(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	p.open("/dashboard")
	before := value[int](p, "window.earlier = document.querySelector('.board').innerHTML; "+filledCells)
	demo.checkIn(t, demo.student(t), "in")
	p.await(fmt.Sprintf("%s > %d", filledCells, before))
	if got := value[int](p, replayBoard); got <= before {
		t.Errorf("the page went back to %d pupils", got)
	}
}

func TestOverviewFitsThirtyClassesOnADesktop(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	demo.checkIn(t, demo.student(t), "in") // so that the page shows its large count
	p := newTab(t, newDevice(t, b, chromium.Spec{Width: 1366, Height: 768}), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/dashboard")
	p.await("document.querySelector('#summary .share')")

	const visible = `[...document.querySelectorAll("#classes li")]
		.filter((card) => card.getBoundingClientRect().bottom <= innerHeight).length`
	if n := value[int](p, visible); n < 30 {
		t.Errorf("%d classes are on the first screen", n)
	}
}
