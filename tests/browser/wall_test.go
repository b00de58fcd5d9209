package browser_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// TestWallFollowsArrivalsUntilItIsRevoked pairs a display at one node with a code from another one.
func TestWallFollowsArrivalsUntilItIsRevoked(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	admin := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	admin.signIn(demo.account(t, "admin"))
	admin.open("/admin/tokens?scope=display")
	must(t, admin.Type("#name", "Hall"))
	admin.click("button.main")
	admin.await("document.querySelector('.digits')")

	wall := newTab(t, newDevice(t, b, chromium.Spec{Width: 1920, Height: 1080}), demo.node(1))
	wall.open("/wall")
	must(t, wall.Type("#code", admin.text(".digits")))
	wall.click("button.main")
	wall.await("document.querySelector('main').style.getPropertyValue('--fit')")
	if value[bool](wall, "document.querySelector('li:last-child').getBoundingClientRect().bottom > innerHeight") {
		t.Error("the last class is below the screen")
	}
	before := value[int](wall, filledCells)
	demo.checkIn(t, demo.student(t), "in")
	wall.await(fmt.Sprintf("%s > %d", filledCells, before))

	must(t, wall.SetOffline(true))
	wall.skipTime(10)
	wall.await("document.querySelector('[data-old]')")
	wall.checkAccessibility(requireAxe(t), "the wall")
	must(t, wall.SetOffline(false))
	wall.await("!document.querySelector('[data-old]')")

	admin.click(".device:last-child summary")
	admin.click(".device:last-child button")
	wall.await("document.querySelector('#code')")
}
