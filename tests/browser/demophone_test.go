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

func TestPupilsPhoneLeavesAFailedNodeBesideTheAdministrator(t *testing.T) {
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

	phone.click(`nav.via a[href^="/n/n3/"]`)
	phone.awaitText("nav.via [aria-current]", "n3")
	phone.awaitScript()
	value[bool](phone, "navigator.serviceWorker.ready.then(() => true)")
	must(t, s.admin.Call(within(t, time.Minute), "PUT", "/demo/cuts/n3", "", nil, nil))
	admin.awaitText(".story", "was cut off")
	phone.click(checkInButton)
	phone.await(isDecided)
	phone.awaitText("#detour", "n3 ")

	admin.click("[data-end=n3][data-role=cut] button")
	admin.awaitText(".story", "n3 caught up")
	phone.awaitStreamFrom("n3")
	s.kill(t, "n3")
	phone.click("[data-kind=out] button")
	phone.awaitText("#detour", "n3 did not answer, so n")
	phone.base = value[string](phone, "location.origin")
	phone.open("/n/n3/check-in")
	phone.awaitScript()
}

// A server that is cut off cannot learn of a sign-out through another one, and still accepts the cookie.
func TestSignOutThroughAnotherServerDropsTheCookie(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	p := newPhone(t, b, s.node(2), s.student(t))
	p.open("/me")
	must(t, s.admin.Call(within(t, time.Minute), "PUT", "/demo/cuts/n3", "", nil, nil))
	p.await("!hadirFailover.isAtHome")

	p.click("form[action='/sign-out'] button")
	p.await("document.querySelector('#login')")
	p.signIn(s.student(t))
	p.awaitScript()
}
