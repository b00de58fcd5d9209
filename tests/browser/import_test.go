package browser_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// No link leads to these pages before an import, so their accessibility is checked here.
func TestImportedPupilSignsInWithTheirSlip(t *testing.T) {
	t.Parallel()
	b, axe := requireBrowser(t), requireAxe(t)
	demo := startDemo(t, harness.DemoOptions{})
	file, err := os.ReadFile("../http/testdata/mistyped.csv")
	must(t, err)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/people/import")
	value[string](p, fmt.Sprintf(`{
		const chosen = new DataTransfer();
		chosen.items.add(new File([%q], "people.csv"));
		document.querySelector("#file").files = chosen.files;
		document.querySelector("#passwords").value = "missing";
	}`, file))
	loaded := func(selector string) {
		t.Helper()
		p.await(fmt.Sprintf("document.readyState === 'complete' && document.querySelector(%q)", selector))
	}
	p.click("button.main")
	loaded(".report button.main")
	p.checkAccessibility(axe, "dry run")
	p.click(".report button.main")
	loaded(".report a.main")
	p.click(".report a.main")
	loaded(".passwordslip")
	p.checkAccessibility(axe, "slips")

	const slip = ".cutsheet:last-of-type "
	pupil := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	pupil.signIn(person{Email: p.text(slip + "dd"), Password: p.text(slip + "dd:last-child")})
	if text := pupil.text("body"); !strings.Contains(text, "Dewi") {
		t.Errorf("after signing in: %q", text)
	}
}
