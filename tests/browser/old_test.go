package browser_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
)

// oldBrowser removes features that the oldest supported browsers lack.
const oldBrowser = `delete AbortSignal.timeout; delete String.prototype.replaceAll; delete Array.prototype.at;
	delete Element.prototype.replaceChildren; delete HTMLFormElement.prototype.requestSubmit;
	delete Navigator.prototype.storage; delete Navigator.prototype.wakeLock;`

func TestStubbornPhoneChecksIn(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	demo, b := sharedDemo(t)
	const plainForm = "location.pathname === '/check-in' || !document.querySelector('#receipt')"
	receipt := receiptState + " === 'accepted' || " + receiptState + " === 'late'"
	for _, tc := range []struct{ name, script, result string }{
		{"old", oldBrowser, receipt},
		{"no storage", "Storage.prototype.setItem = undefined", receipt},
		{"error at the start", "JSON.parse = undefined", plainForm},
		{"error while sending", "delete window.AbortController", plainForm},
		{"no disk", "IDBFactory.prototype.open = undefined", receipt},
	} {
		t.Run(tc.name, func(t *testing.T) {
			page, err := newDevice(t, b, chromium.Phone).Page() // The errors of this page are expected.
			must(t, err)
			must(t, page.BeforeScripts(tc.script))
			p, pupil := &tab{Page: page, t: t, base: demo.node(0)}, demo.student(t)
			p.signIn(pupil)
			p.await("document.querySelector('.place') && document.readyState === 'complete'")
			p.click(checkInButton)
			p.await(tc.result)
			demo.awaitRecord(t, pupil)
		})
	}
}

func TestStubbornKioskSendsCardsAndPromisesNothingFalse(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newKiosk(t, demo, b, demo.node(0))
	must(t, p.BeforeScripts(oldBrowser+`const transaction = IDBDatabase.prototype.transaction;
		IDBDatabase.prototype.transaction = function (...all) {
			return transaction.apply(window.database = this, all);
		};`))
	p.open("/kiosk")
	p.await("document.querySelector('#name')?.innerText.includes('Gate') && window.database")

	for _, step := range []struct {
		script  string
		offline bool
		look    string
	}{
		{script: "database.close()", offline: true, look: "stored"},
		{script: "window.Kept = Headers; delete window.Headers", look: "desk"},
		{script: "window.Headers = Kept; IDBObjectStore.prototype.put = undefined", look: "in"},
		{offline: true, look: "desk"},
	} {
		pupil := demo.student(t)
		value[bool](p, step.script+"; true")
		must(t, p.SetOffline(step.offline))
		p.show(typed(pupil), step.look, "late")
		value[bool](p, "window.Headers ??= Kept; true")
		must(t, p.SetOffline(false))
		demo.awaitRecord(t, pupil)
	}
}
