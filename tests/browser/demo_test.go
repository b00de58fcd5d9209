package browser_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestEachAccountOfTheDemoHasSomethingToSee(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{History: 7})
	defer s.Close()
	signIn := func(button int) *tab {
		p := newTab(t, newDevice(t, b, chromium.Phone), s.Client.Base)
		p.open("/?lang=en")
		p.click(fmt.Sprintf(".roles form:nth-of-type(%d) button", button))
		p.await("document.querySelector('nav.rail')")
		return p
	}
	principal := signIn(2)
	principal.await(`["late", "sick", "absent", "present", "not_yet"].every((code) => document.querySelector(".cells ." + code))`)
	counsellor := signIn(3)
	counsellor.await(`document.querySelector('#at-risk a[aria-label^="Summons"]')`)
	counsellor.await("document.querySelector('#truants a')")
	frontDesk := signIn(4)
	frontDesk.await("document.querySelector('#at-desk li')")
	teacher := signIn(5)
	teacher.awaitText("#waiting", "Approve")
	teacher.awaitText("[id^=missing-]", "days in a row")
	signIn(7).await("document.querySelector('#teaching')")

	pupil := signIn(6)
	pupil.awaitScript()
	pupil.click(checkInButton)
	pupil.awaitReceipt("accepted")
	pupil.awaitText("#receipt", "On time")
	pupil.awaitText(".own .letter", "H")

	const firstOfLastYear = 20 * 34 // is missing today
	late := newPhone(t, b, s.Client.Base, s.students[firstOfLastYear])
	late.open("/?lang=en")
	late.awaitScript()
	late.awaitText(".own .letter", "A")
	value[bool](late, `window.looks = [];
		new MutationObserver(() => looks.push(`+receiptState+`)).observe(document.querySelector("#receipt"), { attributes: true }); true`)
	late.click(checkInButton)
	late.awaitReceipt("late")
	late.awaitText("#receipt", "Go to the front desk")
	late.awaitText(".own .letter", "T")
	if value[bool](late, `looks.includes("accepted")`) {
		t.Error("the receipt of a late arrival was green for a moment")
	}
}
