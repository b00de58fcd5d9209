package browser_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestTeachersFirstPageWithoutAGate(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b, axe := requireBrowser(t), requireAxe(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	s := startDemo(t, harness.DemoOptions{Env: env, Nodes: 1})
	defer s.Close()
	today, teacher := time.Now().In(zone).Format(time.DateOnly), s.account(t, "teacher")
	class := s.classWithoutGate(t, today)
	var signedIn struct{ User struct{ ID uint64 } }
	login := map[string]any{"login": teacher.Email, "password": teacher.Password}
	s.call(t, http.MethodPost, "/session", login, &signedIn)
	charge := map[string]any{"users": []uint64{signedIn.User.ID}, "as_teachers": true, "since": today}
	s.call(t, http.MethodPost, fmt.Sprintf("/groups/%d/join", class), charge, nil)

	admin := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	admin.signIn(s.account(t, "admin"))
	admin.open("/admin/checklist")
	admin.clickWhenLoaded("[name=gate][value=no]")
	admin.await("document.querySelector('[name=gate][value=yes]')")

	// The tabs stay in view, below the button of the roll call.
	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(teacher)
	p.open("/")
	const tabs = "document.querySelector('.rail').getBoundingClientRect()"
	p.await(tabs + ".bottom <= innerHeight + 1")
	p.await("document.querySelector('.roll .foot').getBoundingClientRect().bottom <= " + tabs + ".top")
	p.checkSizeOfFirstPage()

	p.clickWhenLoaded(`.own-day [href="/history/sick"]`)
	p.await("document.querySelector('[name^=on]:checked')")
	p.checkAccessibility(axe, "the sick report")
	p.clickWhenLoaded("button.main")
	p.awaitText(".done", "Request sent")

	// The row of a pupil who has come shows that while it is held in its place.
	p.open(fmt.Sprintf("/groups/%d/roll-call?all=true", class))
	p.clickWhenLoaded(tick(s.students[3]))
	p.clickWhenLoaded(".roll .save")
	p.await("document.querySelector('[data-done]')")
	p.open("/?later=true")
	row := fmt.Sprintf("#person-%d-%d", class, s.students[3].ID)
	const keepTouching = `setInterval(() =>
		document.querySelector(%q).dispatchEvent(new Event("pointermove", {bubbles: true})), 100)`
	value[int](p, fmt.Sprintf(keepTouching, row))
	p.clickWhenLoaded(row + " [data-done] button")
	p.awaitText(row+"[inert] .grow", "Has arrived")
}
