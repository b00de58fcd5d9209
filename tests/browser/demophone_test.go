package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestPupilsPhoneQueuesAtACutOffNodeBesideTheAdministrator(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	openBoth := func(base string) (admin, phone *tab) {
		device := newDevice(t, b, chromium.Desktop)
		admin, phone = newTab(t, device, base), newTab(t, device, base)
		admin.open("/?lang=en")
		admin.click(".roles button")
		admin.await(`document.querySelector("#servers")`)
		phone.open("/demo/phone?lang=en")

		for p, want := range map[*tab]int{admin: http.StatusOK, phone: http.StatusForbidden} {
			if got := value[int](p, `fetch("/demo/cuts").then((response) => response.status)`); got != want {
				p.fail(fmt.Sprintf("/demo/cuts returns %d, want %d", got, want))
			}
		}
		return admin, phone
	}
	openBoth(strings.Replace(s.Client.Base, "127.0.0.1", "localhost", 1))
	admin, phone := openBoth(s.Client.Base)

	must(t, s.admin.Call(within(t, time.Minute), "PUT", "/demo/cuts/n3", "", nil, nil))
	phone.click(`nav.via a[href^="/n/n3/"]`)
	phone.awaitText("nav.via [aria-current]", "n3")
	phone.awaitScript()
	phone.click(checkInButton)
	phone.awaitReceipt("recorded")

	admin.awaitText(".story", "was cut off")
	admin.click("[data-end=n3][data-role=cut] button")
	admin.awaitText(".story", "n3 caught up")
	phone.awaitReceipt("accepted")
	phone.awaitText("#receipt", "via n3")
}
