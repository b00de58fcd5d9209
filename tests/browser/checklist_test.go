package browser_test

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// The demo has no checklist on the administrator's first page, so this test starts a new school.
func TestFirstPageWithAChecklistIsAccessible(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b, script := requireBrowser(t), requireAxe(t)
	school, err := harness.New(harness.Options{Bin: bin, Dir: t.TempDir(), Nodes: 1})
	must(t, err)
	t.Cleanup(school.Close)
	must(t, school.Up(within(t, time.Minute)))

	p := newTab(t, newDevice(t, b, chromium.Desktop), school.Nodes[0].URL)
	p.signIn(person{Email: harness.AdminEmail, Password: harness.AdminPassword})
	p.open("/admin")
	p.await("document.querySelector('#checklist .main')")
	p.checkAccessibility(script, "the first page with a checklist")
}
