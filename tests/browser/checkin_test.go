package browser_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// receiptState is the state of the receipt of the latest check-in.
const receiptState = "document.querySelector('#receipt').dataset.look"

// checkInButton is the button to check in.
const checkInButton = "[data-kind=in] button"

// awaitScript waits until the page's JavaScript has started.
func (p *tab) awaitScript() {
	p.t.Helper()
	p.await("document.querySelector('.clock small')?.innerText")
}

// newPhone returns the check-in page on the phone of a user, who has signed in. base is that of newTab.
func newPhone(t *testing.T, b *chromium.Browser, base string, user person) *tab {
	t.Helper()
	p := newTab(t, newDevice(t, b, chromium.Phone), base)
	p.signIn(user)
	p.awaitScript()
	return p
}

// receiptColours has the colour of each state of the receipt, as the style sheet names it.
var receiptColours = map[string]string{
	"sending": "soft", "accepted": "green", "duplicate": "blue", "waiting": "amber", "recorded": "amber", "claimed": "amber",
	"late": "amber", "returned": "green",
}

// awaitReceipt waits until the receipt has a state and its colour.
func (p *tab) awaitReceipt(state string) {
	p.t.Helper()
	p.await(receiptState + " === '" + state + "'")
	p.await(fmt.Sprintf(`(() => {
		const probe = document.body.appendChild(document.createElement("i"));
		probe.style.color = "var(--%s)";
		const wanted = getComputedStyle(probe).color;
		probe.remove();
		return getComputedStyle(document.getElementById("receipt")).color === wanted;
	})()`, receiptColours[state]))
}

// onlyRecord returns the record of a user, who must have exactly one.
func onlyRecord(t *testing.T, demo *demo, user person) record {
	t.Helper()
	records := demo.records(t, user)
	if len(records) != 1 {
		t.Fatalf("%s has %d records: %+v", user.Name, len(records), records)
	}
	return records[0]
}

// TestOfflineCheckInIsSentLater checks in without a connection. The check-in must be kept on the
// phone and be sent when the connection is back.
func TestOfflineCheckInIsSentLater(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newPhone(t, b, demo.Client.Base, user)
	p.await("navigator.serviceWorker?.controller")
	must(t, p.SetOffline(true))
	p.await("!navigator.onLine")
	p.click(checkInButton)
	p.awaitReceipt("waiting")
	if got := demo.records(t, user); len(got) != 0 {
		t.Errorf("offline check-in has a record: %+v", got)
	}
	must(t, p.SetOffline(false))
	p.awaitReceipt("claimed")
	p.await(showsOneCheckIn)
	onlyClaim(t, demo, user)
}

// TestCheckInNeedsNoStorage checks in on a phone that cannot store the check-in. The page must send it
// from memory, and must not call it saved meanwhile.
func TestCheckInNeedsNoStorage(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newPhone(t, b, demo.Client.Base, user)
	value[bool](p, "IDBObjectStore.prototype.put = () => { throw new Error('full'); }, true")
	value[any](p, hangRequests)
	value[any](p, recordLooks)
	p.click(checkInButton)
	p.await("window.isHanging")
	value[bool](p, `document.dispatchEvent(new Event("resume"))`)
	p.awaitReceipt("accepted")
	if looks := value[[]string](p, "looks"); slices.Contains(looks, "waiting") || !slices.Contains(looks, "refused") {
		t.Errorf("the receipt had the looks %v", looks)
	}
	onlyRecord(t, demo, user)
}

// TestPageOpensOffline opens the page while it reaches no node. The page must accept a check-in and
// send it when its node is back.
func TestPageOpensOffline(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newPhone(t, b, demo.node(2), user)
	p.await("navigator.serviceWorker?.controller")
	p.forgetOtherServers()
	demo.kill(t, "n3")
	t.Cleanup(func() { demo.restart(t) })
	p.open("/")
	p.await("document.querySelector('.checkin')?.dataset.user === '0'")
	p.awaitScript()
	p.click(checkInButton)
	p.awaitReceipt("waiting")
	if script, err := readAxe(); err == nil { // TestPagesAreAccessible does not see this page
		p.checkAccessibility(script, "the page without a connection")
	}
	demo.restart(t)
	p.await("document.querySelector('.checkin')?.dataset.user !== '0'")
	p.await(showsOneCheckIn)
	onlyClaim(t, demo, user)
}

// onlyClaim fails the test unless a user has one open claim and no record.
func onlyClaim(t *testing.T, demo *demo, user person) {
	t.Helper()
	open, err := demo.admin.List(within(t, 20*time.Second), "/api/v1/reviews", url.Values{"all": {"true"}, "consistency": {"strong"}})
	must(t, err)
	claims := strings.Count(fmt.Sprintf("%s", open), fmt.Sprintf(`"waits_for":"claim","user_id":%d,`, user.ID))
	if records := demo.records(t, user); claims != 1 || len(records) != 0 {
		t.Errorf("%s has %d claims and the records %+v", user.Name, claims, records)
	}
}

// showsOneCheckIn holds for a day with one check-in. That has a row only if the day's mark does not show all of it.
const showsOneCheckIn = `((rows) => rows === 1 || (rows === 0 && !!document.querySelector(".today [data-arrived]")))(
	document.querySelectorAll(".today li").length)`

// recordLooks makes the page list each look that its receipt gets.
const recordLooks = `window.looks = [];
new MutationObserver(([{ target }]) => looks.at(-1) !== target.dataset.look && looks.push(target.dataset.look))
	.observe(document.querySelector("#receipt"), { attributeFilter: ["data-look"] }); null`

func TestReceiptOfAnAnsweredCheckInNeverSaysThatItWaits(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newPhone(t, b, demo.Client.Base, demo.student(t))
	value[any](p, recordLooks)
	p.click(checkInButton)
	p.await("looks.includes('accepted')")
	if looks := value[[]string](p, "looks"); slices.Contains(looks, "waiting") {
		t.Errorf("the receipt had the looks %v", looks)
	}
}
