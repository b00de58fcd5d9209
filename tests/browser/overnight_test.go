package browser_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// isReloaded is true in a document that has replaced the document that was marked with window.isOld.
const isReloaded = `!window.isOld && document.readyState === "complete"`

// sleepForADay advances the wall clock of the open document, but not its monotonic clock, and then wakes it up.
func (p *tab) sleepForADay() {
	p.t.Helper()
	p.await(`document.readyState === "complete"`)
	value[bool](p, `{
		window.isOld = true;
		const now = Date.now;
		Date.now = () => now() + 86_400_000;
		document.dispatchEvent(new Event("visibilitychange"));
	}`)
}

// setHidden tells the page that its tab is hidden or visible.
func (p *tab) setHidden(isHidden bool) {
	p.t.Helper()
	value[bool](p, fmt.Sprintf(`{
		Object.defineProperty(document, "hidden", { value: %t, configurable: true });
		document.dispatchEvent(new Event("visibilitychange"));
	}`, isHidden))
}

func TestReceiptDoesNotOutlastTheNight(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newPhone(t, b, demo.node(0), demo.student(t))
	p.await("navigator.serviceWorker.controller")
	p.click(checkInButton)
	p.await(`["accepted", "late"].includes(` + receiptState + ")")

	must(t, p.SetOffline(true))
	p.sleepForADay()
	p.await(isReloaded)
	p.awaitScript()
	p.await(fmt.Sprintf("!%s && document.querySelector(%q).checkVisibility()", receiptState, checkInButton))
}

func TestPageOfYesterdayWaitsForTheServerAndKeepsInput(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.node(0))
	p.signIn(demo.account(t, "admin"))

	p.open("/dashboard")
	must(t, p.SetOffline(true))
	p.sleepForADay()
	p.awaitText("#outdated", "an earlier day")
	must(t, p.SetOffline(false))
	p.await(isReloaded + ` && document.querySelector("[data-live]") && !document.querySelector("#outdated")`)

	p.open("/admin/tokens?scope=display")
	must(t, p.Type("#name", "Hall"))
	p.sleepForADay()
	p.awaitText("#outdated", "an earlier day")
	got := value[string](p, `new Promise((done) => {
		navigation.addEventListener("navigate", () => done("a reload"));
		const name = document.querySelector("#name");
		document.querySelector(".pulse").addEventListener("hadir:shown", () => done(name.value));
		document.dispatchEvent(new CustomEvent("hadir:refresh"));
	})`)
	if got != "Hall" {
		t.Errorf("after the next pulse, got %q, want the typed name", got)
	}
}

func TestHiddenTabReleasesItsStreamAndCatchesUp(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	const state = `document.querySelector("#sync").dataset.state`
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	pupil := demo.student(t)
	p.open(fmt.Sprintf("/records?user_id=%d", pupil.ID))
	p.await(state + ` === "live"`)

	p.setHidden(true)
	p.await(state + ` === "reconnecting"`)
	newPhone(t, b, demo.node(0), pupil).click(checkInButton)
	demo.awaitRecord(t, pupil)
	if got := value[string](p, state); got != "reconnecting" {
		t.Errorf("the stream of the hidden tab is %s", got)
	}

	p.setHidden(false)
	p.await(state + ` === "live"`)
	p.awaitText("tbody", pupil.Name)
}

func TestIdleKioskReloadsAfterAnUpgradeAndKeepsItsCards(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p, pupil := newKiosk(t, demo, b, demo.node(0)), demo.student(t)

	// The open page pretends to be from another release, and cannot deliver cards.
	value[bool](p, `{
		document.querySelector("meta[name=assets]").content = "earlier";
		const request = fetch;
		window.fetch = (to, init) => (init.method === "POST" ? Promise.reject(new TypeError()) : request(to, init));
		window.isOld = true;
	}`)
	p.show(typed(pupil), "stored")
	hasReloaded := value[bool](p, `new Promise((done) => {
		navigation.addEventListener("navigate", () => done(true));
		const warning = document.querySelector("#clock-unknown"); // Each response with the state hides it.
		warning.hidden = false;
		new MutationObserver(() => done(false)).observe(warning, { attributes: true });
		dispatchEvent(new Event("online"));
	})`)
	if hasReloaded {
		t.Fatal("the kiosk reloads just after a card")
	}

	value[bool](p, `{
		const now = performance.now.bind(performance);
		performance.now = () => now() + 60_000;
		dispatchEvent(new Event("online"));
	}`)
	p.await(isReloaded)
	demo.awaitRecord(t, pupil)
}
