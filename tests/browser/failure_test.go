package browser_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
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
		p.awaitReceipt("accepted") // by another node
		demo.kill(t, "n2")
		demo.restart(t)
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
		p.awaitReceipt("accepted")
		demo.restart(t)
		if after := onlyRecord(t, demo, user); after.ID != before.ID {
			t.Errorf("the record was %+v and is %+v", before, after)
		}
	})
}

// forgetOtherServers makes the open page and the service worker depend on their own server, as in a browser that cannot
// reach the others.
const forgetOtherServers = `new Promise((done) => {
	hadirFailover.learn({});
	hadirFailover.learn = () => {};
	const request = indexedDB.open("hadir-servers");
	request.onsuccess = () => {
		const tx = request.result.transaction("directories", "readwrite");
		tx.objectStore("directories").clear();
		tx.oncomplete = () => done(true);
	};
})`

func (p *tab) forgetOtherServers() {
	p.t.Helper()
	p.await("window.hadirFailover")
	value[bool](p, forgetOtherServers)
}
