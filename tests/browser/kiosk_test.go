package browser_test

import (
	"fmt"
	"math/bits"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// typed returns what a hexadecimal reader with the reverse order types for the card of a pupil of the demo.
func typed(pupil person) string {
	return fmt.Sprintf("%08x", bits.ReverseBytes32(1_000_000_000+uint32(pupil.ID)))
}

// pair pairs a device with a scope at an address.
func pair(t *testing.T, demo *demo, b *chromium.Browser, base, scope string) *tab {
	t.Helper()
	p := newTab(t, newDevice(t, b, chromium.Spec{Width: 1280, Height: 800}), base)
	p.open("/" + scope + "?lang=en")
	p.enterPairingCode(demo, scope)
	return p
}

// enterPairingCode adds a device with a scope, and submits its code in the pairing form.
func (p *tab) enterPairingCode(demo *demo, scope string) {
	p.t.Helper()
	var token struct {
		Code string `json:"pairing_code"`
	}
	demo.call(p.t, http.MethodPost, "/tokens", map[string]string{"name": "Gate", "scope": scope}, &token)
	must(p.t, p.Type("#code", token.Code))
	p.click("button.main")
}

// newKiosk pairs a kiosk at an address, and tests its reader.
func newKiosk(t *testing.T, demo *demo, b *chromium.Browser, base string) *tab {
	t.Helper()
	p := pair(t, demo, b, base, "kiosk")
	p.testReader(demo.students[0])
	return p
}

// testReader completes the reader test that follows the pairing of a kiosk.
func (p *tab) testReader(pupil person) {
	p.t.Helper()
	p.await("document.querySelector('#card') && document.readyState === 'complete'")
	must(p.t, p.ReadCard(typed(pupil)))
	p.await("document.querySelector('#name')?.innerText.includes('Gate')")
}

// watchResults lists the looks of a kiosk's results in window.looks. It also drops the timer that hides a result,
// unless the look is in window.expiring. That timer is the first that the kiosk sets after a change of the look.
const watchResults = `if (!window.looks) {
	const result = document.querySelector("#result");
	new MutationObserver(() => looks.push(result.dataset.look)).observe(result, { attributes: true });

	const changes = new MutationObserver(() => {});
	changes.observe(result, { attributeFilter: ["data-look"] });
	const setTimer = setTimeout;
	window.setTimeout = (...args) => {
		const look = changes.takeRecords().length > 0 && result.dataset.look;
		return look && !expiring.includes(look) ? 0 : setTimer(...args);
	};
}
window.looks = [];
window.expiring = %q.split(" ");
true`

// show holds a card to the reader, and waits until the page has shown one of the looks. Other looks do not expire:
// a kiosk shows "stored" while a response is slow, and shows the response only until "stored" has expired.
func (p *tab) show(card string, looks ...string) {
	p.t.Helper()
	wanted := strings.Join(looks, " ")
	value[bool](p, fmt.Sprintf(watchResults, wanted))
	must(p.t, p.ReadCard(card))
	p.await(fmt.Sprintf("looks.some((look) => %q.split(' ').includes(look))", wanted))
}

// showAndKeep is like show, but the result stays on the screen until the next card.
func (p *tab) showAndKeep(card, look string) {
	p.t.Helper()
	value[bool](p, fmt.Sprintf(watchResults, ""))
	must(p.t, p.ReadCard(card))
	p.await(fmt.Sprintf("looks.includes(%q)", look))
}

// awaitRecord waits for the only record of a pupil.
func (s *demo) awaitRecord(t *testing.T, pupil person) record {
	t.Helper()
	var got []record
	must(t, api.Await(within(t, 30*time.Second), func() error {
		if got = s.records(t, pupil); len(got) != 1 {
			return fmt.Errorf("user %d has the records %+v", pupil.ID, got)
		}
		return nil
	}))
	return got[0]
}

func TestKioskDeliversCardsWithTheirTimesAfterAnOutage(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newKiosk(t, demo, b, demo.node(0))
	first := demo.student(t)
	p.show(typed(first), "in", "late")
	p.click("main:has(#result:not([data-look])) #flip")
	p.show(typed(first), "out") // Enter must not press the button again
	p.await("document.querySelector('#direction').innerText === 'ARRIVE / LEAVE'")

	p.await("navigator.serviceWorker.controller")
	must(t, p.SetOffline(true))
	pupils := []person{demo.student(t), demo.student(t), demo.student(t)}
	p.show(typed(pupils[0]), "stored")
	p.show(typed(pupils[0]), "stored")
	p.open("/kiosk") // as after a power cut
	p.await("document.querySelector('#name')?.innerText.includes('Gate')")
	p.show(typed(pupils[1]), "stored")
	p.show(typed(pupils[2]), "stored")
	p.await("document.querySelector('#unsent').innerText === '3 not sent yet'")
	back := time.Now()
	must(t, p.SetOffline(false))
	for _, pupil := range pupils {
		if r := demo.awaitRecord(t, pupil); !r.Timestamp.Before(back) {
			t.Errorf("record at %v, after the outage ended at %v", r.Timestamp, back)
		}
	}
	p.await("!document.querySelector('#unsent').innerText")
}

func TestFrontDeskLinksTheCardThatTheKioskDidNotKnow(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	kiosk, pupil := newKiosk(t, demo, b, demo.node(0)), demo.student(t)
	kiosk.showAndKeep(fmt.Sprintf("dead%04d", pupil.ID), "unknown") // the demo is shared, so each run needs a new card
	kiosk.checkAccessibility(requireAxe(t), "the kiosk")

	desk := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(1))
	desk.signIn(demo.account(t, "admin"))
	desk.open("/desk")
	desk.await("document.querySelector('#cards')")
	desk.click("#cards > summary")
	desk.click("#cards a")
	must(t, desk.Type("#q[data-focus]", pupil.Email))
	desk.click(".search button")
	desk.await("document.querySelector('button[name=user_id]')")
	desk.checkAccessibility(requireAxe(t), "the owner of a card")
	linked := time.Now()
	desk.click("button[name=user_id]")
	if r := demo.awaitRecord(t, pupil); !r.Timestamp.Before(linked) {
		t.Errorf("record at %v, linked at %v", r.Timestamp, linked)
	}
}

// The command in tests/browser/gate measures this at the pace of a gate.
func TestFortyCardsWithTheLeaderKilledAreFortyRecords(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newKiosk(t, demo, b, demo.Client.Base)
	var pupils []person
	for i := range 40 {
		if i == 20 {
			cluster, err := demo.admin.Cluster(within(t, 20*time.Second))
			must(t, err)
			demo.kill(t, cluster.LeaderID)
			defer demo.restart(t)
		}
		pupils = append(pupils, demo.student(t))
		p.show(typed(pupils[i]), "in", "late", "stored")
	}
	for _, pupil := range pupils {
		demo.awaitRecord(t, pupil)
	}
}

func TestEnrolmentTakesACardWhereverTheFocusIs(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/cards/2")
	p.click(".holders a")
	p.await("document.querySelector('#card') && document.readyState === 'complete'")
	value[bool](p, "document.querySelector('.turn a').focus(), true")
	must(t, p.ReadCard(fmt.Sprintf("05%04d7489", demo.student(t).ID)))
	p.await("document.querySelector('.done') && document.querySelector('.holders li').innerText.includes('7489')")
}

func TestNoKeyOfAReaderPressesAButton(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newKiosk(t, demo, b, demo.node(0))
	for _, ending := range [][]string{{"Enter", "Enter"}, {"Tab", "Enter"}, nil} {
		pupil := demo.student(t)
		value[bool](p, "flip.onclick = () => window.pressed = true, flip.focus(), true")
		must(t, p.ReadUnevenly(typed(pupil), ending, 8*time.Millisecond, 60*time.Millisecond))
		demo.awaitRecord(t, pupil)
	}
	if value[bool](p, "!!window.pressed") {
		t.Error("the button was pressed")
	}

	// A reader on Android only fills the field.
	pupil := demo.student(t)
	value[bool](p, fmt.Sprintf("scan.focus(), document.execCommand('insertText', false, %q)", typed(pupil)))
	demo.awaitRecord(t, pupil)
}
