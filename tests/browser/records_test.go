package browser_test

import (
	"fmt"
	"net/http"
	"syscall"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// isFirstRow returns an expression that is true while a person is in the first row of the table of check-ins.
func isFirstRow(who person) string {
	return fmt.Sprintf("document.querySelector('#records tbody .name')?.innerText === %q", who.Name)
}

// heldRows returns an expression that is true while the page offers a text for the rows that it holds back.
func heldRows(text string) string {
	return fmt.Sprintf("document.querySelector('#held:not([hidden])')?.innerText === %q", text)
}

func syncState(state string) string {
	return fmt.Sprintf("document.querySelector('#sync:not([hidden])')?.dataset.state === %q", state)
}

// openRecords opens the live table of check-ins as the administrator.
func (s *demo) openRecords(t *testing.T, b *chromium.Browser, base string) *tab {
	t.Helper()
	p := newTab(t, newDevice(t, b, chromium.Desktop), base)
	p.signIn(s.account(t, "admin"))
	p.open("/records")
	p.await(syncState("live"))
	return p
}

func TestRecordsHoldNewRowsBackWhileTheUserReads(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := demo.openRecords(t, b, demo.Client.Base)
	shown := demo.student(t)
	demo.checkIn(t, shown, "in")
	p.await(isFirstRow(shown))

	for _, way := range []struct{ name, hold, release string }{
		{"pause", "document.querySelector('#pause').click()", "document.querySelector('#pause').click()"},
		{"focus", "document.querySelector('#records a').focus()", "document.querySelector('#q').focus()"},
		{"scrolling", "document.body.style.minHeight = '300vh'; scrollTo(0, 500)", "scrollTo(0, 0)"},
		{"scrolling and the button", "scrollTo(0, 500)", "document.querySelector('#held').click()"},
	} {
		value[any](p, way.hold)
		first, second := demo.student(t), demo.student(t)
		demo.checkIn(t, first, "in")
		demo.checkIn(t, second, "in")
		p.await(heldRows("2 new"))
		if !value[bool](p, isFirstRow(shown)) {
			p.fail("the rows have moved during " + way.name)
		}

		value[any](p, way.release)
		p.await(isFirstRow(second) + " && document.querySelector('#held').hidden")
		shown = second
	}
	p.checkAccessibility(requireAxe(t), "the live records")
}

func TestRecordsStayAtOnePageOfWholeRows(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := demo.openRecords(t, b, demo.Client.Base)
	repeater := demo.student(t)
	repeat := func() {
		for range 55 {
			_, err := demo.admin.Do(t.Context(), http.MethodPost, "/api/v1/checkins", api.NewKey(),
				api.CheckIn{Type: "in", UserID: repeater.ID})
			must(t, err)
		}
	}

	repeat()
	last := demo.student(t)
	demo.checkIn(t, last, "in")
	p.await(isFirstRow(last))
	const rows = "[...document.querySelectorAll('#records tbody tr')].map((row) => row.querySelector('.name') !== null)"
	p.await(rows + ".filter(Boolean).length === 50 && " + rows + ".length === 50")

	p.click("#pause")
	repeat()
	p.await(heldRows("50 or more new"))
}

func TestLivePagesWarnWhileTheirNodeIsFrozen(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	records := demo.openRecords(t, b, demo.node(0))
	desk := newTab(t, newDevice(t, b, chromium.Phone), demo.node(0))
	desk.signIn(demo.account(t, "admin"))
	desk.open("/desk")
	const isQuiet = "document.querySelector('#sync[hidden]')?.dataset.state === 'live'"
	desk.await(isQuiet)
	records.forgetOtherServers()
	desk.forgetOtherServers()

	node, err := demo.process(demo.info.Nodes[0].ID)
	must(t, err)
	must(t, node.Signal(syscall.SIGSTOP))
	thaw := func() { must(t, node.Signal(syscall.SIGCONT)) }
	defer thaw()
	for _, p := range []*tab{records, desk} {
		p.await(syncState("reconnecting") +
			` && /^Reconnecting · as of \d\d:\d\d:\d\d$/.test(document.querySelector('#sync').innerText)`)
	}

	thaw()
	records.await(syncState("live"))
	desk.await(isQuiet)
	demo.healthy(t)
}

// failOnce makes the next request for the rows fail, and keeps the regular refresh from repairing that.
const failOnce = `{
	const fetchNow = fetch;
	let failed = false;
	window.fetch = (url, options) => {
		if (!url.startsWith("/records/rows")) return fetchNow(url, options);
		if (failed && url.includes("min_index")) return fetchNow(url, options);
		failed ||= url.includes("min_index");
		return Promise.reject(new TypeError("no answer"));
	};
}`

func TestRecordsRepeatAFailedRequestForANewRow(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := demo.openRecords(t, b, demo.Client.Base)
	value[any](p, failOnce+"; null")
	pupil := demo.student(t)
	demo.checkIn(t, pupil, "in")
	p.await(isFirstRow(pupil))
}
