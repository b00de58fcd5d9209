package browser_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// position is the location of a phone.
type position struct {
	Latitude, Longitude float64
	accuracy            float64 // metres
}

// adminPage signs the administrator in at an address, on a new desktop, and opens a path.
func (d *deployment) adminPage(t *testing.T, base, path string) *tab {
	t.Helper()
	p := newTab(t, newDevice(t, d.browser, chromium.Desktop), base)
	p.open("/?lang=en")
	// This is faster than typing, and skips the page that follows the sign-in.
	admin := d.account(t, "admin")
	const signIn = `fetch("/sign-in", {
		method: "POST", redirect: "manual", body: new URLSearchParams({ login: %q, password: %q }),
	}).then((response) => response.type === "opaqueredirect")`
	if !value[bool](p, fmt.Sprintf(signIn, admin.Email, admin.Password)) {
		p.fail("the administrator cannot sign in")
	}
	p.open(path)
	return p
}

// livePage is like adminPage, and waits until the stream of the page is connected. A later reload fails the test.
func (d *deployment) livePage(t *testing.T, base, path string) *tab {
	t.Helper()
	p := d.adminPage(t, base, path)
	p.awaitLive()
	p.forbidReload()
	return p
}

// phone returns the check-in page of a user who is at the school, with an accuracy of 12 m.
func (d *deployment) phone(t *testing.T, base string, user person) *tab {
	t.Helper()
	p := d.phoneAt(t, base, user, &position{d.school.Latitude, d.school.Longitude, 12})
	p.await(placeState + " === 'found'")
	return p
}

// phoneAt returns the check-in page of a user at a position. With nil, the user declines to share the location.
func (d *deployment) phoneAt(t *testing.T, base string, user person, at *position) *tab {
	t.Helper()
	device := newDevice(t, d.browser, chromium.Phone)
	must(t, device.AllowLocation(at != nil))
	p := newTab(t, device, base)
	if at != nil {
		must(t, p.SetLocation(at.Latitude, at.Longitude, at.accuracy))
	}
	p.signIn(user)
	p.awaitScript()
	return p
}

// These expressions read the state of a page.
const (
	placeState = "document.querySelector('.place').dataset.state"
	isDecided  = "['accepted', 'duplicate'].includes(" + receiptState + ")"

	listedArrivals = "[...document.querySelectorAll('#arrivals li')].filter((li) => li.checkVisibility()).length"
)

// forbidReload fails the test if the page has been loaded again when the test ends.
func (p *tab) forbidReload() {
	p.t.Helper()
	value[bool](p, "window.sameVisit = true")
	p.t.Cleanup(func() {
		if !value[bool](p, "!!window.sameVisit") {
			p.t.Error("the page was loaded again")
		}
	})
}

// awaitLong is like await, for a result that takes several timeouts of the product.
func (p *tab) awaitLong(expression string) {
	p.t.Helper()
	if err := p.Await(within(p.t, patience), expression); err != nil {
		p.fail(err)
	}
}

// shows returns an expression that is true if a visible element contains all of some texts. Any run of white space in
// the element counts as one space.
func shows(selector string, texts ...string) string {
	list, _ := json.Marshal(texts) //nolint:errcheck // strings always have an encoding
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].some((el) => el.checkVisibility() &&
		%s.every((text) => el.innerText.replace(/\s+/g, " ").includes(text)))`, selector, list)
}

// awaitMatch waits until the whole text of a visible element matches a pattern, and returns the groups of the match.
func (p *tab) awaitMatch(selector, pattern string) []string {
	p.t.Helper()
	p.await(fmt.Sprintf(`window.groups = ((el) => el?.checkVisibility() &&
		el.innerText.replace(/\s+/g, " ").trim().match(%q)?.slice(1))(document.querySelector(%q))`,
		"^"+pattern+"$", selector))
	return value[[]string](p, "window.groups")
}

// latency matches a measured time.
const latency = `[1-9]\d* ms`

// awaitLive waits until the sync indicator shows a latency and the node that serves the stream. It returns that node.
func (p *tab) awaitLive() (node string) {
	p.t.Helper()
	eventually(p.t, func() error {
		p.await(syncState("live"))
		node = p.awaitMatch("#sync", `Live · via (n\d) · `+latency)[0]
		if serving := p.Stream(); node != serving {
			return fmt.Errorf("the indicator names %s, and the stream comes from %s", node, serving)
		}
		return nil
	})
	return node
}

// rowsOf returns the selector of a user's rows on the records page.
func rowsOf(user person) string {
	return fmt.Sprintf("#records tbody tr:has(a[href='/admin/people/%d'])", user.ID)
}

// awaitRow waits until the records page has a row with the name of a user and with all of some texts.
func (p *tab) awaitRow(user person, texts ...string) {
	p.t.Helper()
	p.await(shows(rowsOf(user), append(texts, user.Name)...))
}

// clockOf returns the time of a record as the records page shows it.
func clockOf(at time.Time) string { return at.In(zone).Format(time.TimeOnly) }

// card returns the selector of the card of a node on the Servers page.
func card(node string) string { return ".machine[data-end=" + node + "]" }

// errDelayed means that a check-in had to wait for its decision, as on a busy machine. Its receipt then has no latency
// and no leader, so a test of these repeats with another student.
var errDelayed = errors.New("the check-in was delayed")

// checkInAtOnce presses the check-in button, and waits until the receipt has a state. It returns errDelayed if the
// check-in was queued.
func (p *tab) checkInAtOnce(state string) error {
	p.t.Helper()
	value[bool](p, `window.looks = [];
		new MutationObserver(() => looks.push(`+receiptState+`)).observe(receipt, { attributes: true }); true`)
	p.click(checkInButton)
	p.awaitReceipt(state)
	if value[bool](p, "looks.includes('recorded')") {
		return errDelayed
	}
	return nil
}

// pressTogether presses the check-in button on all phones without waiting for a response, and returns the sorted states
// of their receipts.
func pressTogether(phones ...*tab) (states []string) {
	for _, p := range phones {
		value[bool](p, "document.querySelector('"+checkInButton+"').click() ?? true")
	}
	for _, p := range phones {
		p.await(isDecided)
		states = append(states, value[string](p, receiptState))
	}
	slices.Sort(states)
	return states
}

// in returns the same page for a subtest, whose failures end only that subtest.
func (p *tab) in(t *testing.T) *tab { return &tab{Page: p.Page, t: t, base: p.base} }

// awaitEvent waits until the WebSocket of the page has delivered an event.
func (p *tab) awaitEvent(seq uint64) {
	p.t.Helper()
	eventually(p.t, func() error {
		if got := p.Events(); !slices.Contains(got, seq) {
			return fmt.Errorf("the page has received the events %v, want %d among them", got, seq)
		}
		return nil
	})
}
