package browser_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestAreaIsDrawnByWalkingAndFlagsACheckInWithoutAQuorum(t *testing.T) {
	t.Parallel()
	b, axe := requireBrowser(t), requireAxe(t)
	demo := startDemo(t, harness.DemoOptions{})
	phone := func(user person, latitude, longitude, accuracy float64) *tab {
		d := newDevice(t, b, chromium.Phone)
		must(t, d.AllowLocation(true))
		p := newTab(t, d, demo.node(2))
		must(t, p.SetLocation(latitude, longitude, accuracy))
		p.signIn(user)
		return p
	}
	shows := func(p *tab, text string) {
		t.Helper()
		p.await(fmt.Sprintf("document.readyState === 'complete' && document.body.innerText.includes(%q)", text))
	}

	admin := phone(demo.account(t, "admin"), -6.2, 106.845, 80)
	admin.open("/admin/places")
	admin.await(`!document.querySelector("#here").hidden`)
	admin.click("#here")
	shows(admin, "Still ± 80 m")
	must(t, admin.SetLocation(-6.2, 106.845, 5))
	shows(admin, "Point 1 added")
	for i, corner := range [][2]float64{{-6.2, 106.846}, {-6.201, 106.846}, {-6.201, 106.845}} {
		must(t, admin.SetLocation(corner[0], corner[1], 5))
		admin.click("#here")
		shows(admin, fmt.Sprintf("Point %d added", i+2))
	}
	must(t, admin.Type("#name", "Kampus"))
	admin.click("button.main")
	shows(admin, "4 corners, 111 × 111 m")
	admin.checkAccessibility(axe, "places")

	user := demo.student(t)
	pupil := phone(user, 48.8566, 2.3522, 20)
	pupil.awaitScript()
	shows(pupil, "Location found")
	demo.kill(t, "n1")
	demo.kill(t, "n2")
	pupil.click(checkInButton)
	shows(pupil, "Received at")
	demo.restart(t)
	shows(pupil, "outside the area")
	admin.open("/doubts")
	shows(admin, user.Name)
	admin.checkAccessibility(axe, "doubts")
}
