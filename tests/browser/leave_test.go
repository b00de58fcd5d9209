package browser_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestTripOfAClassTakesTwoTapsAndIsOneRow(t *testing.T) {
	longtest.Only(t)
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	d := openDesks(t, s, b)
	for _, p := range []*tab{d.class, d.front} {
		p.await(`document.querySelector("[data-live]") !== null`)
	}
	// The trip also lists a pupil of the class whose own request waits, with its buttons.
	const rows = `document.querySelectorAll("#leave li:not(:has(.approve))").length`
	before := value[int](d.front, rows)

	d.class.click(`main a[href$="/notes"]`)
	d.class.await(`document.querySelector(".foot button") !== null`)
	d.class.click(".foot button")
	d.class.await(`document.querySelectorAll("li[id^=note-]").length === 34`)

	d.front.await(`document.querySelectorAll("#leave li[id^=batch-]").length > 0`)
	d.front.click("#leave > summary")
	d.front.awaitText("#leave", "34")
	if after := value[int](d.front, rows); after != before+1 {
		t.Errorf("the desk has %d rows of leave, and had %d", after, before)
	}
	d.class.click("li[id^=note-] button")
	d.class.await(`document.querySelectorAll("li[id^=note-]").length === 33`)
}
