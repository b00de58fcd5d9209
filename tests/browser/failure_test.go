package browser_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// checkIn sends a check-in without a browser. After an election a slow node may not know the new
// leader yet. It then queues the check-in, and the event comes later.
func (s *demo) checkIn(t *testing.T, user person, kind string) {
	t.Helper()
	resp, err := s.admin.Do(within(t, 20*time.Second), http.MethodPost, "/api/v1/checkins", api.NewKey(), api.CheckIn{Type: kind, UserID: user.ID})
	must(t, err)
	if resp.Status != http.StatusCreated && resp.Status != http.StatusAccepted {
		t.Fatalf("check-in of %s: %s", user.Name, resp)
	}
}

// TestCheckInIsRecordedOnceWhenItsNodeDies kills the node of the page before the response to a
// check-in arrives, once before and once after the decision. In both cases the receipt must become
// green by itself, and there must be one record.
func TestCheckInIsRecordedOnceWhenItsNodeDies(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	t.Run("before it was decided", func(t *testing.T) {
		user := demo.student(t)
		p := newPhone(t, b, demo.node(1), user)
		node, err := demo.process("n2")
		must(t, err)
		must(t, node.Freeze(within(t, 10*time.Second)))
		t.Cleanup(func() { demo.restart(t) })
		p.click(checkInButton)
		p.awaitReceipt("sending") // to a node that does not respond
		demo.kill(t, "n2")
		p.awaitReceipt("waiting")
		demo.restart(t)
		p.awaitReceipt("accepted")
		onlyRecord(t, demo, user)
	})
	t.Run("after it was decided", func(t *testing.T) {
		user := demo.student(t)
		p := newPhone(t, b, demo.node(1), user)
		responses, err := p.Hold("*/api/v1/checkins")
		must(t, err)
		t.Cleanup(func() { demo.restart(t) })
		p.click(checkInButton)
		var response *chromium.Held
		select {
		case response = <-responses:
		case <-within(t, 20*time.Second).Done():
			p.fail("no response to the check-in")
		}
		before := onlyRecord(t, demo, user)
		demo.kill(t, "n2")
		must(t, response.Drop())
		p.awaitReceipt("waiting")
		demo.restart(t)
		p.awaitReceipt("accepted")
		if after := onlyRecord(t, demo, user); after.ID != before.ID {
			t.Errorf("the record was %+v and is %+v", before, after)
		}
	})
}

// TestQueuedCheckInIsShownUntilDecided checks in while two of three nodes are down. The receipt
// must be amber, and green when the nodes are back. Another device of the same user must show the
// queued check-in until it is decided.
func TestQueuedCheckInIsShownUntilDecided(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newPhone(t, b, demo.Client.Base, user)
	other := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(2))
	other.signIn(user)
	other.awaitScript()
	t.Cleanup(func() { demo.restart(t) })
	demo.kill(t, "n1")
	demo.kill(t, "n2")
	p.click(checkInButton)
	p.awaitReceipt("recorded")
	const isQueued = "document.querySelector('.checkin').innerText.includes('1 check-in is waiting to be recorded')"
	other.await(isQueued)
	at := time.Now()
	// A retry of the phone that reached another node before the queue is drained would be decided there.
	must(t, p.SetOffline(true))
	demo.restart(t)
	other.await("!" + isQueued)
	must(t, p.SetOffline(false))
	p.awaitReceipt("accepted")
	r := onlyRecord(t, demo, user)
	if r.Timestamp.After(at) || r.Node != "n3" {
		t.Errorf("queued before %s at n3, decided as %+v", at, r)
	}
}

// TestNothingIsLostWhenTheLeaderIsKilled starts a simulated school morning and kills the leader with the
// button on the cluster page. The dashboard must get every check-in once. The cluster page must show how long
// none was recorded, what became of those that had to wait, and that none was lost.
func TestNothingIsLostWhenTheLeaderIsKilled(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	demo := startDemo(t, harness.DemoOptions{}) // not shared, because everyone checks in
	defer demo.Close()
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(demo.Log())
		}
	})
	d := newDevice(t, b, chromium.Desktop)
	dashboard := newTab(t, d, demo.Client.Base)
	dashboard.signIn(demo.account(t, "admin"))
	clusterPage := newTab(t, d, demo.Client.Base)

	dashboard.open("/dashboard")
	clusterPage.open("/cluster")
	clusterPage.await(verdict + " === 'healthy'")
	value[bool](clusterPage, watchVerdicts)

	clusterPage.press("Start a school morning")
	dashboard.await(filledCells + " >= 30") // the morning is under way: the crowd sends so many in 12 s
	demo.healthy(t)
	killed := clusterPage.actOnLeader("Kill")
	clusterPage.awaitText(".outcome h1", killed+" went down.")
	clusterPage.awaitText(".outcome h1", " took over.")
	clusterPage.awaitText(".took", "without recording")
	clusterPage.awaitText(".loss", "0 lost")
	t.Logf("%q", clusterPage.text("#servers"))
	if verdicts := value[[]string](clusterPage, "window.verdicts"); slices.Contains(verdicts, "stopped") || slices.Contains(verdicts, "unreachable") {
		t.Errorf("verdicts %v, although two of three nodes were always up", verdicts)
	}

	clusterPage.press("Start " + killed)
	clusterPage.await(downNodes + ".length === 0")

	// The stream of the dashboard breaks, too, whichever node serves it.
	demo.healthy(t)
	serving := dashboard.Stream()
	demo.kill(t, serving)
	must(t, api.Await(within(t, 20*time.Second), func() error {
		if dashboard.Stream() == serving {
			return fmt.Errorf("the stream of the dashboard still comes from %s", serving)
		}
		return nil
	}))
	demo.restart(t)

	clusterPage.press("Stop the morning")
	clusterPage.awaitText(".loss", "0 lost")
	clusterPage.awaitText(".loss", "checked on n1, n2, n3")
	demo.healthy(t)

	items, err := demo.admin.List(within(t, 20*time.Second), "/api/v1/attendances", map[string][]string{"consistency": {"strong"}})
	must(t, err)
	var want []uint64
	arrived := make(map[uint64]bool)
	for _, item := range items {
		var r record
		must(t, json.Unmarshal(item, &r))
		want = append(want, r.ID)
		if slices.ContainsFunc(demo.students, func(s person) bool { return s.ID == r.UserID }) {
			arrived[r.UserID] = true
		}
	}
	slices.Sort(want)
	const figure = `[...document.querySelectorAll("#summary :is(.present, .late)")]
		.reduce((sum, n) => sum + parseInt(n.innerText.replace(",", "")), 0)`
	dashboard.await(fmt.Sprintf("%s === %d && %s === %[2]d", filledCells, len(arrived), figure))
	must(t, api.Await(within(t, 20*time.Second), func() error {
		got := slices.DeleteFunc(dashboard.Events(), func(seq uint64) bool { return !slices.Contains(want, seq) })
		if !slices.Equal(want, got) {
			return fmt.Errorf("the cluster has the records %v, and the dashboard got %v", want, got)
		}
		return nil
	}))
	if listed := value[int](dashboard, "document.querySelectorAll('#arrivals li').length"); listed != 10 {
		t.Errorf("the list has %d of %d records, want 10", listed, len(want))
	}
}
