package browser_test

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

func TestScreensReportAMissingCertificateUntilItIsInstalled(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	requireBrowser(t)
	needs.Programs(t, "chromium", "chromium")
	admin := newLateSchool(t)
	admin.startAt(time.Now())
	admin.setUp()
	b, err := chromium.Start(chromedp.ExecPath("chromium")) // The headless shell has no warning with "Proceed".
	must(t, err)
	t.Cleanup(b.Close)

	const (
		notice = "#no-certificate:not([hidden])"
		// marked is the number of marked devices on the administrator's list, as of the previous evaluation.
		marked = `(fetch("/admin/tokens").then((r) => r.text()).then((page) => {
			window.marked = page.split("certificate missing").length - 1;
		}), window.marked)`
	)
	var screens []*tab
	for scope, path := range map[string]string{"kiosk": "/kiosk", "gate": "/gate", "display": "/wall"} {
		admin.open("/admin/tokens?scope=" + scope)
		must(t, admin.Type("#name", scope))
		admin.follow(`form[action="/admin/tokens"] button.main`)

		page, err := newDevice(t, b, chromium.Desktop).Page()
		must(t, err)
		p := &tab{Page: page, t: t, base: admin.base} // Unlike newTab, it accepts errors in the browser's log.
		if _, err := p.Open(p.base + path + "?lang=en"); err == nil || !strings.Contains(err.Error(), "ERR_CERT") {
			t.Fatalf("got %v, want a certificate error", err)
		}
		p.await(`document.querySelector("#proceed-link") && document.readyState === "complete"`)
		value[bool](p, `document.querySelector("#proceed-link").click(), true`)
		p.awaitText("#pairing "+notice, "lacks the school's certificate")

		must(t, p.Type("#code", admin.text(".token")))
		p.click("button.main")
		p.awaitText(":is(.kiosk, .wall) "+notice, "lacks the school's certificate")
		if scope == "kiosk" {
			p.show("1234567890", "unknown") // The server has decided the card, so the kiosk still works.
		}
		screens = append(screens, p)
	}
	admin.await(marked + " === 3")

	must(t, b.TrustCertificates())
	for _, p := range screens {
		p.await(`dispatchEvent(new Event("online")) && document.querySelector("#no-certificate").hidden`)
	}
	admin.await(marked + " === 0")
}
