package browser_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// Each task starts on Home. After the name is typed, two taps open the pupil's page, which leaves three for the task.
func TestAdministratorFinishesWeeklyTasksWithinFiveTaps(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{})
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/people/new")
	must(t, p.Type("#name", "Siswa Contoh"))
	p.click("button.main")
	p.clickWhenLoaded("#first-card button")
	p.await(`document.readyState === "complete" && document.querySelector(".idcard")`)
	lost := p.scanPrint()

	const maxTaps = 5
	var taps int
	tap := func(selectors ...string) {
		t.Helper()
		for _, selector := range selectors {
			p.clickWhenLoaded(selector)
		}
		taps += len(selectors)
		if taps > maxTaps {
			t.Errorf("%d taps up to %q, want at most %d", taps, selectors, maxTaps)
		}
	}
	findPupil := func() {
		t.Helper()
		p.open("/admin")
		must(t, p.Type("#q", "siswa contoh"))
		taps = 0
		tap(".search button", ".listing tbody th a")
	}
	const isDone = `document.readyState === "complete" && document.querySelector("main > .done")`

	findPupil()
	tap("#slips > summary", `a.row[href$="/card"]`, `form[action$="/card"] button`)
	p.await(isDone)
	if card := p.scanPrint(); len(lost) != 1 || len(card) != 1 || card[0] == lost[0] {
		t.Errorf("the card %q was replaced by %q", lost, card)
	}

	// The first slip creates the password, and the second resets it.
	for _, selectors := range [][]string{{"#reset button"}, {"#reset summary", "#reset button"}} {
		findPupil()
		tap(append([]string{"#slips > summary"}, selectors...)...)
		p.await(isDone)
	}
	if got, want := p.scanPrint(), []string{p.base + "/?login=siswa.contoh"}; !slices.Equal(got, want) {
		t.Errorf("the slip's QR code contains %q, want %q", got, want)
	}
	pupil := newTab(t, newDevice(t, b, chromium.Phone), p.base)
	pupil.signIn(person{Email: p.text(".passwordslip dd"), Password: p.text(".passwordslip dd:last-child")})

	findPupil()
	tap("#edit summary", "#name")
	value[string](p, `document.activeElement.value = "Siswi Contoh"`)
	tap("#edit button.main")
	p.await(isDone)
	p.awaitText("h1", "Siswi Contoh")
}

func TestCorrectionIsChosenByItsLetterAndUndoneFromTheDaysList(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Spec{Width: 320, Height: 640}), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	p.open(fmt.Sprint("/admin/people/", demo.student(t).ID))

	p.clickWhenLoaded("#correct > summary")
	p.click(`label[for="on_duty-1"]`)
	p.checkWidth("the correction form")
	p.checkAccessibility(requireAxe(t), "the correction form")
	must(t, p.Type("#reason-1", "Lomba"))
	p.click("#correct button.main")
	p.awaitText("#happened", "to D")
	p.checkWidth("a corrected day")
	p.checkAccessibility(requireAxe(t), "a corrected day")

	p.clickWhenLoaded(`#happened form[action^="/undo/"] button`)
	p.awaitText("#happened .ended", "Lomba")
}
