package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	clockWarns = `document.querySelector("#clock-warning:not([hidden])")`
	oneDay     = 24 * time.Hour
)

// setClocks sets the clocks of all machines ahead. No time source vouches for them then.
func (s *demo) setClocks(t *testing.T, ahead time.Duration) {
	t.Helper()
	for _, n := range s.info.Nodes {
		must(t, faults.Save(n.Faults, faults.State{ClockSeconds: int64(ahead.Seconds())}))
	}
}

// setClock sets the clock of the device ahead, for this page and the following ones.
func (p *tab) setClock(ahead time.Duration) {
	p.t.Helper()
	must(p.t, p.ShiftClock(ahead))
}

// clickBelowWarning clicks an element once the warning is shown, which moves it.
func (p *tab) clickBelowWarning(selector string) {
	p.t.Helper()
	p.await(fmt.Sprintf(`document.querySelector(%q) && %s`, selector, clockWarns))
	p.clickWhenLoaded(selector)
}

// wantNoWarning fails if the page warns before or after the next pulse.
func (p *tab) wantNoWarning() {
	p.t.Helper()
	p.await(`document.readyState === "complete"`)
	hasWarned := value[bool](p, `new Promise((done) => {
		const before = Boolean(`+clockWarns+`);
		document.querySelector(".pulse").addEventListener("hadir:shown", () => done(before || Boolean(`+clockWarns+`)));
		document.dispatchEvent(new CustomEvent("hadir:refresh"));
	})`)
	if hasWarned {
		p.fail("the page warns of the clock")
	}
}

func TestTeachersAndKiosksSeeAWrongClock(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b, axe := requireBrowser(t), requireAxe(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	s.setClocks(t, 5*time.Second)
	kiosk := newKiosk(t, s, b, s.node(0))
	teacher := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	must(t, teacher.SetTimeZone("Pacific/Chatham"))
	teacher.signIn(s.account(t, "teacher"))
	teacher.await(`document.querySelector("[data-server-time]")`)
	teacher.wantNoWarning()

	// A page from a cache has an old time.
	must(t, teacher.BeforeScripts(`document.addEventListener("readystatechange", () => {
		const time = document.querySelector("[data-server-time]");
		if (time && document.readyState === "interactive") time.dataset.serverTime = "1";
	})`))
	teacher.open("/check-in")
	teacher.wantNoWarning()

	s.setClocks(t, 8*time.Minute)
	teacher.awaitText("#clock-warning:not([hidden])", "tell an admin")
	teacher.awaitText("#clock-server", time.Now().In(zone).Format("2 January 2006"))
	teacher.checkAccessibility(axe, "the warning about the clock")
	kiosk.await(`dispatchEvent(new Event("online")) && ` + clockWarns)
	kiosk.checkAccessibility(axe, "the kiosk's warning about the clock")
	pupil := s.student(t)
	kiosk.show(typed(pupil), "in", "late")
	s.awaitRecord(t, pupil)

	admin := newTab(t, newDevice(t, b, chromium.Desktop), s.node(0))
	admin.signIn(s.account(t, "admin"))
	admin.clickWhenLoaded("#clock-warning:not([hidden]) a")
	admin.clickWhenLoaded("[data-device-time]:not([hidden]) button")
	admin.awaitText(".done", "The time is set")
	teacher.await("!" + clockWarns)
	kiosk.await(`dispatchEvent(new Event("online")) && !` + clockWarns)

	// A person may have mistyped the time, so it is compared, too.
	teacher.setClock(time.Hour)
	teacher.await(clockWarns)
}

func TestRollCallAndLessonAskOnAnotherDayThanThePhones(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b := requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t) // The date cannot change during the test.
	s := startDemo(t, harness.DemoOptions{Env: env})
	defer s.Close()
	d := beginLessonDay(t, s, zone)
	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	d.p = p
	p.signIn(s.account(t, "teacher"))
	question := "this device shows " + time.Now().In(zone).Add(oneDay).Format("Monday, 2 January")

	// A lesson is kept without a signal, and sent on the phone's next day.
	p.clickWhenLoaded(suggestion("IPA"))
	d.write(t, "#topic", "Gelombang")
	must(t, p.SetOffline(true))
	p.clickWhenLoaded(saveLesson)
	p.awaitText(lessonStatus, "when the connection is back")
	_, err := p.Open("about:blank")
	must(t, err)
	p.setClock(oneDay)
	must(t, p.SetOffline(false))
	p.open("/")
	p.awaitText(".done", "is saved")
	d.wantLessons(t, "IPA Gelombang")

	p.clickBelowWarning(suggestion("Prakarya"))
	p.await(`document.querySelector("#topic") && ` + clockWarns)
	d.write(t, "#topic", "Anyaman")
	p.clickBelowWarning(saveLesson)
	p.awaitText("#asks", question)
	d.wantLessons(t, "IPA Gelombang")
	p.clickBelowWarning(saveLesson)
	p.awaitText(".done", "is saved")
	d.wantLessons(t, "IPA Gelombang", "Prakarya Anyaman")

	p.open("/me")
	p.clickBelowWarning("form[action='/sign-out'] button")
	p.await(`document.querySelector("#login")`)
	p.signIn(s.account(t, "admin"))
	roll := fmt.Sprintf("/groups/%d/roll-call?all=true", d.class)
	p.open(roll + "&date=" + time.Now().In(zone).Add(-oneDay).Format(time.DateOnly))
	p.clickBelowWarning(".roll button.main")
	p.awaitText(".done", "is saved")

	p.open(roll)
	p.clickBelowWarning(tick(d.other))
	p.clickBelowWarning(fmt.Sprintf("[name='why.%d'][value=sick]", d.other.ID))
	p.clickBelowWarning(".roll button.main")
	p.awaitText("#asks", question)
	p.clickBelowWarning(".roll button.main")
	p.awaitText(".done", "is saved")

	var days struct {
		Items []struct{ Sessions []struct{ Code string } }
	}
	path := fmt.Sprintf("/days?consistency=strong&user_id=%d&date=%s", d.other.ID, d.today)
	s.call(t, http.MethodGet, path, nil, &days)
	if got := fmt.Sprint(days.Items); !strings.Contains(got, "sick") {
		t.Errorf("the answer from before the question is lost: %s", got)
	}
}

func TestReviewerGivesACheckInAnotherTime(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	s, b := sharedDemo(t)
	pupil := s.student(t)
	s.passGate(t, time.Now().Add(time.Hour), []uint64{pupil.ID})
	given := time.Now().In(zone).Add(-time.Hour).Truncate(time.Minute)

	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(s.account(t, "admin"))
	p.open("/reviews")
	p.awaitText("main", "If accepted, it counts at")
	local := given.Format("2006-01-02T15:04")
	value[string](p, fmt.Sprintf(`document.querySelector("[name=timestamp]").value = %q`, local))
	p.clickWhenLoaded("form:has([name=timestamp]) [value=accept]")
	p.await(`document.querySelector(".done")`)
	if r := s.awaitRecord(t, pupil); !r.Timestamp.Equal(given) {
		t.Errorf("the record has the time %v, want %v", r.Timestamp, given)
	}
}
