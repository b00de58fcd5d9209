package browser_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// singleServer is a school with one server and one class.
type singleServer struct {
	demo
	cluster *harness.Cluster
	url     string
	today   string
}

// newSingleServer returns a server that has not started yet.
func newSingleServer(t *testing.T, pupils int) *singleServer {
	t.Helper()
	c, err := harness.New(harness.Options{Bin: bin, Dir: t.TempDir(), Nodes: 1, Students: pupils})
	must(t, err)
	t.Cleanup(c.Close)

	s := &singleServer{cluster: c, url: c.Nodes[0].URL}
	for i := range pupils {
		s.students = append(s.students, person{
			ID: uint64(harness.FirstStudent + i), Email: harness.StudentEmail(i), Password: harness.StudentPassword,
		})
	}
	return s
}

// startSingleServer returns a server whose session is running, and past "absent from".
func startSingleServer(t *testing.T, pupils int) *singleServer {
	t.Helper()
	s := newSingleServer(t, pupils)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	s.cluster.Nodes[0].SetProgram(bin, env...)
	s.today = time.Now().In(zone).Format(time.DateOnly)
	s.signInAgain(t)
	s.setUp(t)
	return s
}

// setUp enters today's hours and the pupils' cards.
func (s *singleServer) setUp(t *testing.T) {
	t.Helper()
	type object = map[string]any
	hours := []object{{"start": "00:15", "absent_from": "00:25", "tolerance": 0, "end": "06:00"}}
	day := object{"name": "Early", "first": s.today, "kind": "hours", "sessions": hours}
	s.call(t, http.MethodPatch, "/settings", object{"counts_from": s.today}, nil)
	s.call(t, http.MethodPost, "/special-days", day, nil)
	s.handOutCards(t)
}

func (s *singleServer) handOutCards(t *testing.T) {
	t.Helper()
	for _, pupil := range s.students {
		card := map[string]any{"value": fmt.Sprint(1_000_000_000 + pupil.ID)}
		s.call(t, http.MethodPut, fmt.Sprintf("/users/%d/identifiers/card", pupil.ID), card, nil)
	}
}

func (s *singleServer) backUp(t *testing.T) []byte {
	t.Helper()
	download, err := s.admin.Backup(within(t, time.Minute), false)
	must(t, err)
	backup, err := io.ReadAll(download)
	must(t, errors.Join(err, download.Close()))
	return backup
}

// loseDisk deletes the data directory, and starts an empty server at the same address.
func (s *singleServer) loseDisk(t *testing.T) {
	t.Helper()
	s.cluster.Nodes[0].Kill()
	must(t, os.RemoveAll(s.cluster.Nodes[0].Dir))
	s.signInAgain(t)
}

func (s *singleServer) restore(t *testing.T, backup []byte) {
	t.Helper()
	_, err := s.admin.Restore(within(t, time.Minute), bytes.NewReader(backup), int64(len(backup)))
	must(t, err)
	s.signInAgain(t)
	must(t, s.admin.ConfirmRestore(within(t, time.Minute)))
}

func (s *singleServer) signInAgain(t *testing.T) {
	t.Helper()
	s.cluster.Admin.Token = ""
	must(t, s.cluster.Up(within(t, time.Minute)))
	s.admin = s.cluster.Admin
}

// arrival is a pupil's attendance code, with "?" for an unknown absence, and the time of the check-in.
type arrival struct{ code, at string }

func (s *singleServer) arrivals(t *testing.T) map[uint64]arrival {
	t.Helper()
	return s.arrivalsOn(t, s.today)
}

func (s *singleServer) arrivalsOn(t *testing.T, date string) map[uint64]arrival {
	t.Helper()
	var days struct {
		Items []struct {
			UserID   uint64 `json:"user_id"`
			Sessions []struct {
				Code      string
				ArrivedAt string `json:"arrived_at"`
			}
		}
	}
	s.call(t, http.MethodGet, "/days?consistency=strong&group_id=1&date="+date, nil, &days)

	all := make(map[uint64]arrival)
	for _, day := range days.Items {
		session := day.Sessions[0]
		if session.Code == "unknown" {
			session.Code = "?"
		}
		all[day.UserID] = arrival{session.Code, session.ArrivedAt}
	}
	return all
}

func (s *singleServer) awaitArrivals(t *testing.T, want map[uint64]arrival) {
	t.Helper()
	must(t, api.Await(within(t, time.Minute), func() error {
		got := s.arrivals(t)
		for pupil := range want {
			if got[pupil] != want[pupil] {
				return fmt.Errorf("got %v, want %v", got, want)
			}
		}
		return nil
	}))
}

// admit shows the cards of late pupils to a kiosk.
func (p *tab) admit(pupils []person) {
	p.t.Helper()
	for _, pupil := range pupils {
		p.show(typed(pupil), "late")
	}
}

func TestKioskAndPhoneBringBackEveryCodeAfterARestore(t *testing.T) {
	t.Parallel()
	t.Run("kiosk first", func(t *testing.T) { testRestoreDuringArrivals(t, true) })
	t.Run("phone first", func(t *testing.T) { testRestoreDuringArrivals(t, false) })
}

func testRestoreDuringArrivals(t *testing.T, isKioskFirst bool) {
	b := requireBrowser(t)
	s := startSingleServer(t, 9)
	kiosk := newKiosk(t, &s.demo, b, s.url)
	kiosk.admit(s.students[:3])
	backup := s.backUp(t)
	kiosk.admit(s.students[3:6])

	teacher := person{Email: harness.TeacherEmail, Password: harness.StudentPassword}
	withoutCard := s.students[6].ID
	sick, absent := s.students[7].ID, s.students[8].ID
	phone := newTab(t, newDevice(t, b, chromium.Phone), s.url)
	phone.signIn(teacher)
	phone.open("/groups/1/roll-call")
	phone.clickWhenLoaded(fmt.Sprintf("[name='pick.%d']", withoutCard))
	phone.clickWhenLoaded(fmt.Sprintf("[name='why.%d'][value=sick]", sick))
	phone.clickWhenLoaded(".roll .save")
	phone.awaitText(".done", "is saved")
	phone.open("/me") // A live page would navigate by itself when the session ends.
	want := s.arrivals(t)
	if want[sick].code != "sick" || want[absent].code != "absent" {
		t.Fatalf("before the loss: %v", want)
	}

	must(t, kiosk.SetOffline(true))
	s.loseDisk(t)
	s.restore(t, backup)
	restored := s.arrivals(t)
	for _, pupil := range s.students[3:] {
		if got := restored[pupil.ID].code; got != "?" {
			t.Errorf("user %d has %s before the devices reconnect, want ?", pupil.ID, got)
		}
	}

	value[bool](kiosk, fmt.Sprintf(watchResults, ""))
	if isKioskFirst {
		must(t, kiosk.SetOffline(false))
		s.awaitRecord(t, s.students[5])
		phone.signIn(teacher)
	} else {
		phone.signIn(teacher)
		s.awaitArrivals(t, map[uint64]arrival{sick: want[sick]})
		must(t, kiosk.SetOffline(false))
	}
	want[absent] = restored[absent] // The restore may have lost a later arrival.
	s.awaitArrivals(t, want)
	for _, pupil := range s.students[:6] {
		s.awaitRecord(t, pupil)
	}
	if value[bool](kiosk, "looks.some(Boolean)") {
		t.Error("the kiosk has shown a result for a resent card")
	}
}

func TestKioskResendsAfterThePairingFormAndAfterASecondRestore(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startSingleServer(t, 4)
	beforePairing := s.backUp(t)
	kiosk := newKiosk(t, &s.demo, b, s.url)
	kiosk.admit(s.students[:1])
	backup := s.backUp(t)
	kiosk.admit(s.students[1:3])
	want := s.arrivals(t)
	showPairingForm := func() {
		must(t, kiosk.SetOffline(true))
		s.loseDisk(t)
		must(t, kiosk.SetOffline(false))
		kiosk.await("document.querySelector('#pairing') && document.readyState === 'complete'")
	}

	showPairingForm()
	s.restore(t, backup)
	s.awaitArrivals(t, want)

	admin := newTab(t, newDevice(t, b, chromium.Phone), s.url)
	admin.signIn(person{Email: harness.AdminEmail, Password: harness.AdminPassword})
	must(t, api.Await(within(t, time.Minute), func() error {
		value[bool](kiosk, "dispatchEvent(new Event('online'))") // The kiosk reports at once.
		admin.open("/admin/restored")
		if !value[bool](admin, "document.querySelector('#kiosks').textContent.includes('Complete')") {
			return errors.New("the kiosk is not complete")
		}
		return nil
	}))

	showPairingForm()
	s.restore(t, beforePairing)
	kiosk.enterPairingCode(&s.demo, "kiosk")
	kiosk.testReader(s.students[0])
	s.awaitArrivals(t, want)
}

func TestAnotherSchoolAtTheSameAddressGetsNothingAndDiscardsNothing(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startSingleServer(t, 4)
	backup := s.backUp(t)
	confirmed, unsent := s.students[0], s.students[1]
	sick := s.students[2].ID
	teacher := person{Email: harness.TeacherEmail, Password: harness.StudentPassword}

	kiosk := newKiosk(t, &s.demo, b, s.url)
	kiosk.show(typed(confirmed), "late")
	must(t, kiosk.SetOffline(true))
	kiosk.show(typed(unsent), "stored")
	phone := newTab(t, newDevice(t, b, chromium.Phone), s.url)
	phone.signIn(teacher)
	phone.open("/groups/1/roll-call?all=true")
	phone.clickWhenLoaded(fmt.Sprintf("[name='pick.%d']", sick))
	phone.clickWhenLoaded(fmt.Sprintf("[name='why.%d'][value=sick]", sick))
	phone.clickWhenLoaded(".roll .save")
	phone.awaitText(".done", "is saved")
	phone.open("/me")
	pairAgain := func() {
		must(t, kiosk.SetOffline(false))
		kiosk.await("document.querySelector('#pairing') && document.readyState === 'complete'")
		kiosk.enterPairingCode(&s.demo, "kiosk")
		kiosk.testReader(confirmed)
	}

	// The new school has the same ids and cards.
	s.loseDisk(t)
	s.setUp(t)
	pairAgain()
	kiosk.awaitText("#count", "0 cards")
	kiosk.admit(s.students[3:]) // Older cards would be sent first.
	phone.signIn(teacher)
	phone.signOut() // It would ask about a form that the server lacks.
	phone.await("document.readyState === 'complete' && document.querySelector('#form-waits').hidden")
	if got := s.arrivals(t); got[confirmed.ID].at != "" || got[unsent.ID].at != "" || got[sick].code == "sick" {
		t.Errorf("the new school has %v", got)
	}

	must(t, kiosk.SetOffline(true))
	s.loseDisk(t)
	s.restore(t, backup)
	pairAgain()
	phone.signIn(teacher)
	s.awaitRecord(t, confirmed)
	s.awaitRecord(t, unsent)
	s.awaitArrivals(t, map[uint64]arrival{sick: {code: "sick"}})
}

func TestFormIsCalledKeptOnlyWhenItIsOnDisk(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	s := startSingleServer(t, 2)
	p := newTab(t, newDevice(t, b, chromium.Phone), s.url)
	p.signIn(person{Email: harness.TeacherEmail, Password: harness.StudentPassword})
	p.open("/groups/1/roll-call?all=true")
	p.clickWhenLoaded(tick(s.students[0]))
	p.clickWhenLoaded(fmt.Sprintf("[name='why.%d'][value=sick]", s.students[0].ID))

	must(t, p.SetOffline(true))
	value[any](p, "window.put = IDBObjectStore.prototype.put, IDBObjectStore.prototype.put = null")
	p.clickWhenLoaded(".roll .save")
	p.awaitText(".roll .unsent", "cannot keep it")
	value[any](p, "IDBObjectStore.prototype.put = put, null")
	p.awaitText(".roll .unsent", "kept on this phone")

	// A crash can empty localStorage. If a retry saw that first, it would reload the page and cancel the navigation.
	value[any](p, "addEventListener('pagehide', () => localStorage.clear()), location.href = 'about:blank'")
	p.await("location.href === 'about:blank'")
	must(t, p.SetOffline(false))
	p.open("/history")
	s.awaitArrivals(t, map[uint64]arrival{s.students[0].ID: {code: "sick"}})
}
