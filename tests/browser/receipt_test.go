package browser_test

import (
	"errors"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestArrivalAfterAMistakenDepartureIsShownAsAReturn(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newPhone(t, b, demo.Client.Base, user)
	p.click(checkInButton)
	p.awaitReceipt("accepted")
	p.click("[data-kind=out] button")
	p.awaitText("#receipt h2", "Left")
	p.click(checkInButton)
	p.awaitReceipt("returned")
	p.awaitText("#receipt h2", "Back at school")
	p.await("document.querySelectorAll('.today .entries li').length === 3")
	if records := demo.records(t, user); len(records) != 2 {
		t.Errorf("%s has the records %+v, want an arrival and a departure", user.Name, records)
	}
}

// n1 queues the check-in and dies. The other nodes decide the resent check-in, before n1 returns.
func TestOpenReceiptFollowsAnEarlierCopy(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{})
	// With a window of one second, the earlier copy replaces the record, so the receipt names another node.
	office := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	office.signIn(demo.account(t, "admin"))
	office.open("/admin/params")
	value[any](office, `((form) => {
		form.elements.window.value = 1;
		form.elements.window_unit.value = "second";
		form.querySelector("button.main").click();
	})(document.querySelector("[name=window]").form), true`)
	office.clickWhenLoaded("[name=step][value=apply]")
	office.await("document.querySelector('main .done')")

	user := demo.student(t)
	p := newPhone(t, b, demo.Client.Base, user)
	var frozen []*harness.Child
	for _, node := range []string{"n2", "n3"} {
		child, err := demo.process(node)
		must(t, err)
		must(t, child.Freeze(within(t, 10*time.Second)))
		frozen = append(frozen, child)
	}
	must(t, api.Await(within(t, 20*time.Second), func() error {
		var page struct{ Stale bool }
		if err := demo.admin.At(demo.node(0)).Get(t.Context(), "/api/v1/attendances?limit=1", &page); !page.Stale {
			return errors.Join(errors.New("n1 has not lost its quorum yet"), err)
		}
		return nil
	}))
	p.click(checkInButton)
	p.awaitLong(receiptState + " === 'recorded'")
	// The page resends the check-in every few seconds. After two more requests, any other receipt is clearly later.
	const requests = `performance.getEntriesByName(location.origin + "/api/v1/checkins").length`
	p.awaitLong(fmt.Sprint(requests, " >= ", value[int](p, requests)+2))

	demo.kill(t, "n1")
	for _, child := range frozen {
		must(t, child.Signal(syscall.SIGCONT))
	}
	p.awaitLong(receiptState + " === 'accepted'")
	later := onlyRecord(t, demo, user)

	demo.restart(t)
	p.awaitLong("document.querySelector('#receipt .via').innerText.includes('via n1')")
	earlier := onlyRecord(t, demo, user)
	if !earlier.FirstSeenAt.Before(later.FirstSeenAt) {
		t.Errorf("the record is from %s, and was from %s", earlier.FirstSeenAt, later.FirstSeenAt)
	}
	p.awaitText(".proof", fmt.Sprint(earlier.Seq))
}
