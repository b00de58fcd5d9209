package browser_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
)

// hangRequests makes the page's check-ins hang. They fail when the page wakes up, and later attempts get through.
const hangRequests = `{
	const realFetch = fetch;
	window.fetch = (url, options) => {
		if (options?.method !== "POST") return realFetch(url, options);
		window.isHanging = true;
		return new Promise((_, reject) => document.addEventListener("resume", () => {
			window.fetch = realFetch;
			reject(new TypeError("Load failed"));
		}));
	};
	null
}`

// holdLocks takes the Web Locks that a page of version 0.7.0 holds while it sends.
const holdLocks = `for (const path of ["/api/v1/checkins", "/kiosk/cards"]) {
	navigator.locks.request("hadir-drain" + path, () => new Promise(() => {}));
}
null`

// withStore is a format that takes the name of a database and a function. It calls the function with a connection and
// the name of the store.
const withStore = `new Promise((done) => (indexedDB.open(%q).onsuccess = ({ target }) => done(target.result)))
	.then((database) => (%s)(database, database.objectStoreNames[0]))`

// blockWhenFrozen makes the page leave a transaction open when it is frozen, as a page of version 0.7.0 may.
func (p *tab) blockWhenFrozen(database string) {
	p.t.Helper()
	value[bool](p, fmt.Sprintf(withStore, database, `(database, name) => {
		const block = () => database.transaction(name, "readwrite").objectStore(name).count();
		document.addEventListener("freeze", block);
		return true;
	}`))
}

// freeze freezes the page, and waits until that has happened.
func (p *tab) freeze() {
	p.t.Helper()
	value[any](p, `document.addEventListener("freeze", () => (window.isFrozen = true)), null`)
	must(p.t, p.Freeze())
	p.await("window.isFrozen")
}

// phoneWithHangingCheckIn returns a phone, and its tab in which a user's check-in is on its way.
func phoneWithHangingCheckIn(t *testing.T, b *chromium.Browser, base string, user person) (*chromium.Device, *tab) {
	t.Helper()
	phone := newDevice(t, b, chromium.Phone)
	p := newTab(t, phone, base)
	p.signIn(user)
	p.awaitScript()
	p.forgetOtherServers()
	value[any](p, hangRequests)
	p.click(checkInButton)
	p.await("window.isHanging")
	return phone, p
}

func TestPhoneDeliversTheCheckInOfAFrozenTab(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	phone, frozen := phoneWithHangingCheckIn(t, b, demo.node(0), user)
	value[any](frozen, holdLocks)
	frozen.freeze()

	visible := newTab(t, phone, frozen.base)
	visible.open("/check-in")
	demo.awaitRecord(t, user)

	must(t, frozen.Wake())
	frozen.awaitReceipt("accepted")
	onlyRecord(t, demo, user)
}

func TestTabThatIsFrozenInATransactionLeavesTheOutboxUsable(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	phone := newDevice(t, b, chromium.Phone)
	frozen, visible := newTab(t, phone, demo.node(0)), newTab(t, phone, demo.node(0))
	frozen.signIn(user)
	frozen.awaitScript()
	// The event makes the page read its outbox.
	value[any](frozen, `document.addEventListener("freeze", () => dispatchEvent(new Event("online"))), null`)
	frozen.freeze()

	visible.open("/history")
	value[bool](visible, fmt.Sprintf(withStore, "hadir", `(database, name) =>
		new Promise((done) => (database.transaction(name, "readwrite").oncomplete = () => done(true)))`))
}

func TestFrozenTabDoesNotCheckInTheNextUser(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	owner, next := demo.student(t), demo.student(t)
	phone, frozen := phoneWithHangingCheckIn(t, b, demo.node(0), owner)
	frozen.freeze()

	// The session ends without the button, which would clear the frozen tab.
	visible := newTab(t, phone, frozen.base)
	visible.open("/history")
	value[bool](visible, `fetch("/sign-out", { method: "POST" }).then((response) => response.ok)`)
	visible.signIn(next)
	visible.awaitScript()

	must(t, frozen.Wake())
	frozen.await(fmt.Sprintf(`document.querySelector(".checkin")?.dataset.user === "%d"`, next.ID))
	if got := demo.records(t, next); len(got) != 0 {
		t.Errorf("the next user has the records %+v", got)
	}
}

func TestPhoneChecksInWhileAFrozenTabBlocksItsDisk(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	phone, frozen := phoneWithHangingCheckIn(t, b, demo.node(0), user)
	frozen.blockWhenFrozen("hadir")
	frozen.freeze()

	visible := newTab(t, phone, frozen.base)
	visible.open("/check-in")
	visible.awaitScript()
	visible.click(checkInButton)
	visible.awaitReceipt("accepted")

	must(t, frozen.Wake())
	frozen.awaitReceipt("duplicate")
	onlyRecord(t, demo, user)
}

func TestKioskDeliversCardsWhileAFrozenTabBlocksItsDisk(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	demo, b := sharedDemo(t)
	tablet := newDevice(t, b, chromium.Desktop)
	frozen, visible := newTab(t, tablet, demo.node(0)), newTab(t, tablet, demo.node(0))
	frozen.open("/kiosk?lang=en")
	frozen.enterPairingCode(demo, "kiosk")
	frozen.testReader(demo.students[0])
	frozen.show(typed(demo.student(t)), "in", "late") // Both databases exist now.

	stranded := demo.student(t)
	value[any](frozen, hangRequests)
	frozen.show(typed(stranded), "stored")
	value[any](frozen, holdLocks)
	frozen.blockWhenFrozen("hadir")
	frozen.blockWhenFrozen("hadir-confirmed-cards")
	frozen.freeze()

	visible.open("/kiosk")
	visible.awaitText("#name", "Gate")
	for range 3 {
		pupil := demo.student(t)
		visible.show(typed(pupil), "in", "late")
		demo.awaitRecord(t, pupil)
	}

	must(t, frozen.Wake())
	demo.awaitRecord(t, stranded)
}
