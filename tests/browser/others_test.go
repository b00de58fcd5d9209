package browser_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestMorningWithOutagesInFirefox(t *testing.T) {
	longtest.Only(t)
	beginMorning(t, openWindow(t, "firefox")).withOutages()
}

func TestMorningWithOutagesInWebKit(t *testing.T) {
	longtest.Only(t)
	beginMorning(t, openWindow(t, "webkit")).withOutages()
}

const (
	saveRoll  = ".roll .save"
	clockRuns = "document.querySelector('.clock small')?.innerText"
)

// morning is a school whose people share one window, which knows only the node n3.
type morning struct {
	visitor
	lessonDay
	yesterday string
}

func beginMorning(t *testing.T, w window) morning {
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	s := startDemo(t, harness.DemoOptions{Env: env})
	t.Cleanup(s.Close)
	m := morning{visitor: visitor{w, t, s.node(2)}, lessonDay: beginLessonDay(t, s, zone)}
	m.yesterday = time.Now().In(zone).AddDate(0, 0, -1).Format(time.DateOnly)
	must(t, s.admin.At(m.base).Get(within(t, 20*time.Second), "/api/v1/groups?consistency=strong", nil))
	return m
}

// withOutages saves a roll call, a lesson, a check-in and two cards, each while the node is dead.
func (m morning) withOutages() {
	t := m.t
	m.signIn(m.account(t, "admin"))
	m.enterRoll()
	m.killOnlyNode()
	m.click(saveRoll)
	m.awaitText(".roll .unsent", "when the connection is back")
	m.restart(t)
	m.awaitRoll()
	m.signOut()

	m.signIn(m.account(t, "teacher"))
	m.enterLesson()
	m.killOnlyNode()
	m.click(saveLesson)
	m.awaitText(lessonStatus, "when the connection is back")
	m.restart(t)
	m.awaitLesson()
	m.signOut()

	m.signIn(m.student(t))
	m.await(clockRuns)
	m.click(checkInButton)
	m.awaitText(".proof h2", "Stored on 3 servers") // Only the stream reports that.
	m.signOut()

	pupil := m.student(t)
	m.signIn(pupil)
	m.awaitWorker("/")
	m.killOnlyNode()
	m.open("/")
	m.await(clockRuns)
	m.click(checkInButton)
	m.await(receiptState + " === 'waiting'")
	m.restart(t)
	m.awaitOneCheckIn(pupil)
	m.await("document.querySelector('.checkin').dataset.user !== '0'")
	m.signOut()

	m.pairKiosk()
	m.awaitWorker("/kiosk")
	m.killOnlyNode()
	pupils := []person{m.student(t), m.student(t)}
	for i, pupil := range pupils {
		m.readCard(pupil)
		m.awaitText("#unsent", fmt.Sprint(i+1, " not sent yet"))
		m.open("/kiosk") // as after a power cut
		m.awaitText("#name", "Gate")
	}
	m.restart(t)
	m.await("!document.querySelector('#unsent').innerText")
	for _, pupil := range pupils {
		m.awaitRecord(t, pupil)
	}

	// A page that knows the other nodes opens through one of them.
	pupil = m.student(t)
	m.signIn(pupil)
	m.awaitWorker("/")
	m.kill(t, "n3")
	m.open("/")
	m.awaitText("h1", pupil.Name)
	m.await(clockRuns)
	m.click(checkInButton)
	m.awaitText("#detour", "n3 did not answer")
	m.awaitText(".proof h2", "Stored on 2 servers")
}

// killOnlyNode kills the node of the page, which knows no other.
func (m morning) killOnlyNode() {
	m.await("window.hadirFailover")
	m.eval(forgetOtherServers+`.then(() => (window.hasForgotten = true)), true`, new(bool))
	m.await("window.hasForgotten")
	m.kill(m.t, "n3")
}

// enterRoll marks all pupils present except one, who is sick. It uses yesterday's roll call, because today the pupils
// have passed the gate.
func (m morning) enterRoll() {
	m.open(fmt.Sprintf("/groups/%d/roll-call?date=%s", m.class, m.yesterday))
	m.awaitText(".roll .unsent", "")
	m.click(".roll [name=all]")
	m.await("document.querySelectorAll('.roll .here:checked').length === 32")
	m.click(tick(m.other))
	m.click(fmt.Sprintf("[name='why.%d'][value=sick]", m.other.ID))
}

func (m morning) awaitRoll() {
	m.awaitText(".done", "is saved")
	var days struct {
		Items []struct{ Sessions []struct{ Code string } }
	}
	path := fmt.Sprintf("/days?consistency=strong&group_id=%d&date=%s", m.class, m.yesterday)
	m.call(m.t, http.MethodGet, path, nil, &days)
	if all := fmt.Sprint(days.Items); strings.Count(all, "present") != 31 || strings.Count(all, "sick") != 1 {
		m.t.Errorf("the roll has given %s, want 31 present and one sick", all)
	}
}

func (m morning) enterLesson() {
	m.click(suggestion("IPA"))
	m.awaitText(lessonStatus, "")
	m.visitor.write("#topic", "Gelombang")
	m.click(tick(m.truant))
	m.awaitText(fmt.Sprintf("#seat-%d :checked + span", m.truant.ID), "Skipped")
}

func (m morning) awaitLesson() {
	m.awaitText("#teaching", "1 skipped")
	m.wantLessons(m.t, "IPA Gelombang skipped")
}

// awaitOneCheckIn waits for one record or one claim. The length of the outage decides which of them a check-in becomes.
func (m morning) awaitOneCheckIn(pupil person) {
	ctx := within(m.t, time.Minute)
	must(m.t, api.Await(ctx, func() error {
		open, err := m.admin.List(ctx, "/api/v1/reviews", url.Values{"all": {"true"}, "consistency": {"strong"}})
		if err != nil {
			return err
		}
		claims := strings.Count(fmt.Sprintf("%s", open), fmt.Sprintf(`"waits_for":"claim","user_id":%d,`, pupil.ID))
		if records := m.records(m.t, pupil); claims+len(records) != 1 {
			return fmt.Errorf("%s has %d claims and the records %+v", pupil.Name, claims, records)
		}
		return nil
	}))
}

// awaitWorker waits until the service worker of a scope can open its page without a connection.
func (m morning) awaitWorker(scope string) {
	m.await(fmt.Sprintf(`navigator.serviceWorker.getRegistration().then((found) => window.found = found),
		window.found?.scope === %q && found.active?.state === "activated"`, m.base+scope))
}

func (m morning) pairKiosk() {
	var token struct {
		Code string `json:"pairing_code"`
	}
	m.call(m.t, http.MethodPost, "/tokens", map[string]string{"name": "Gate", "scope": "kiosk"}, &token)
	m.open("/kiosk?lang=en")
	m.visitor.write("#code", token.Code)
	m.click("button.main")
	m.awaitText("#card", "")
	m.eval(fmt.Sprintf("card.value = %q, card.form.requestSubmit()", typed(m.students[0])), nil)
	m.awaitText("#name", "Gate")
}

// readCard sends the keys of a reader from within the page. Those of WebDriver are too slow on a busy machine.
func (m morning) readCard(pupil person) {
	const keys = `[...%q, "Enter"].forEach((key) => document.dispatchEvent(new KeyboardEvent("keydown", { key })))`
	m.eval(fmt.Sprintf(keys, typed(pupil)), nil)
}
