package browser_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
)

const offersServers = `!document.querySelector("#other-servers").hidden`

func (p *tab) awaitStreamFrom(node string) {
	p.t.Helper()
	eventually(p.t, func() error {
		if got := p.Stream(); got != node {
			return fmt.Errorf("the stream comes from %q, want %q", got, node)
		}
		return nil
	})
}

func TestPhoneMovesToAnotherServerAndBack(t *testing.T) {
	t.Parallel()
	s := newThreeServers(t)
	own := s.servers[1]
	name := s.nameOf(own)
	open, first := s.phoneAt(own)
	later, second := s.phoneAt(own)
	leaving, _ := s.phoneAt(own)
	later.open("/me")

	thaw := s.freeze(own)
	open.click(checkInButton)
	open.awaitReceipt("accepted")
	open.awaitText("#detour", name+" did not answer, so "+s.wantOneRecord(first).Node+" took it.")
	thaw()
	open.awaitStreamFrom(name)
	s.awaitHealthy()
	s.wantOneRecord(first)

	own.server.Kill()
	later.open("/")
	later.awaitText("h1", second.Name)
	later.awaitScript()
	later.click(checkInButton)
	later.awaitReceipt("accepted")
	s.wantOneRecord(second)
	status := later.open("/history")
	if status != http.StatusOK || value[string](later, "location.origin") != own.base {
		later.fail(fmt.Sprint("status ", status))
	}
	later.open("/account")
	later.awaitText("main", "This page needs its own server.")
	later.await(offersServers)

	// After a sign-out, the phone has no token left that opens a page.
	leaving.open("/me")
	leaving.clickWhenLoaded("form[action='/sign-out'] button")
	leaving.await(`document.querySelector('.checkin[data-user="0"]') && ` + offersServers)
	s.restart(own)
	s.awaitHealthy()
	leaving.open("/")
	leaving.await("document.querySelector('#login')")
}

func TestScreensRollCallAndLivePageMoveToAnotherServer(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	s := newThreeServers(t)
	own := s.servers[1]
	for range 32 {
		s.addPupil()
	}
	yesterday := time.Now().In(time.FixedZone("WIB", 7*3600)).AddDate(0, 0, -1).Format(time.DateOnly)
	s.servers[0].countFrom(time.Now().AddDate(0, 0, -7))
	class := s.classWithoutGate(t, yesterday)
	kiosk := newKiosk(t, s.demo, s.phones, own.base)
	wall := newTab(t, newDevice(t, s.phones, chromium.Desktop), own.base)
	wall.open("/wall?lang=en")
	wall.enterPairingCode(s.demo, "display")
	for _, screen := range []*tab{kiosk, wall} {
		screen.await("navigator.serviceWorker.controller")
	}
	records := s.adminAt(own, "/records")
	records.forbidReload()
	roll := s.adminAt(own, fmt.Sprintf("/groups/%d/roll-call?date=%s", class, yesterday))
	roll.clickWhenLoaded(".roll [name=all]")

	own.server.Kill()
	for i, pupil := range s.students[1:3] {
		if i > 0 {
			kiosk.open("/kiosk")
			kiosk.await(`document.body.dataset.school && document.querySelector("#name").innerText.includes("Gate")`)
		}
		must(t, kiosk.ReadCard(typed(pupil)))
		records.awaitRow(pupil)
		s.wantOneRecord(pupil)
	}
	wall.open("/wall")
	wall.await(`new Promise((done) => addEventListener("hadir:shown", () => done(true), true))`)
	roll.click(".roll .save")
	roll.awaitText(".done", "is saved")
	address := value[string](roll, "location.href")
	if !strings.HasPrefix(address, own.base) || strings.Contains(address, "failover") {
		roll.fail("the confirmation has opened at " + address)
	}
}

func TestOpenPageFollowsAnAdditionAndARemoval(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	s := newThreeServers(t)
	own, removed := s.servers[1], s.servers[2]
	p, pupil := s.phoneAt(own)
	link := func(server *lateSchool) string { return fmt.Sprintf(`#other-servers [data-origin="%s"]`, server.base) }

	added := s.addServer()
	p.await(fmt.Sprintf("document.querySelector(%q)", link(added)))
	_, err := s.admin.Remove(t.Context(), s.nameOf(removed))
	must(t, err)
	p.await(fmt.Sprintf("document.querySelector(%q).hidden", link(removed)))
	s.servers = []*lateSchool{s.servers[0], own, added}
	s.awaitHealthy()

	// The last server that lives is the added one.
	s.servers[0].server.Kill()
	own.server.Kill()
	p.awaitScript()
	p.click(checkInButton)
	p.awaitReceipt("recorded")
	p.awaitText("#receipt", s.nameOf(added))
	s.restart(s.servers[0])
	p.awaitReceipt("accepted")
	s.wantOneRecord(pupil)
}

func TestPageOffersTheServersThatItsBrowserDistrusts(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	s := newThreeServers(t)
	own := s.servers[1]
	pupil := s.addPupil()
	page, err := newDevice(t, browserTrusting(t, chainOf(t, own.base)[0]), chromium.Phone).Page()
	must(t, err)
	p := &tab{Page: page, t: t, base: own.base} // Unlike newTab, it accepts errors in the browser's log.
	p.signIn(pupil)
	p.choosePassword()

	own.server.Kill()
	p.click(checkInButton)
	p.awaitReceipt("waiting")
	p.await(shows("#other-servers", "This server does not answer", s.servers[0].base, s.servers[2].base))
	s.restart(own)
	p.awaitReceipt("accepted")
	p.await("!(" + offersServers + ")")
	s.wantOneRecord(pupil)
}

func TestPhonesKeepTheirFirstReceiptThroughALostQuorum(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	s := newThreeServers(t)
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		phones := map[*tab]person{}
		for _, server := range s.servers {
			p, pupil := s.phoneAt(server)
			phones[p] = pupil
		}
		s.servers[0].server.Kill()
		s.servers[1].server.Kill()
		for p := range phones {
			p.click(checkInButton)
			p.awaitReceipt("recorded")
		}
		received := time.Now()

		// The next receipt must be so much later that the cluster tells the two apart.
		s.servers[2].server.Kill()
		eventually(t, func() error {
			if time.Since(received) < 2*time.Second {
				return errors.New("the outage is too short")
			}
			return nil
		})
		for i, next := range order {
			s.restart(s.servers[next])
			for p := range phones {
				if i == 1 { // Two servers are a majority.
					p.await(`["accepted", "late", "uncounted"].includes(` + receiptState + ")")
				}
			}
		}
		s.awaitHealthy()
		for p, pupil := range phones {
			eventually(t, func() error {
				if at := s.wantOneRecord(pupil).FirstSeenAt; at.After(received) {
					return fmt.Errorf("order %v: %s counts at %v, want %v at most", order, pupil.Name, at, received)
				}
				return nil
			})
			_, err := p.Open("about:blank")
			must(t, err)
		}
	}
}
