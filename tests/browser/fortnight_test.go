package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// A conduct is what a pupil does on one morning. School starts at 07:00, and the roll call is at 07:20.
type conduct byte

const (
	byCard     conduct = 'C' // at 06:50
	byPhone    conduct = 'P' // at 06:50
	forgotCard conduct = 'R' // only the roll call shows that the pupil is present
	sickAtRoll conduct = 'S'
	staysAway  conduct = 'A'
	lateByCard conduct = 'L' // at 07:40
	lateAtDesk conduct = 'D' // at 07:40
	sickLater  conduct = 'N' // the note arrives at 07:40
)

// conducts contains a conduct for each pupil, from Monday to Wednesday.
var conducts = []string{"CCCPRSALDNCCCCCC", "CRCPLSNACCCCCDCC", "CCRPSCCDLACCNCCC"}

// wantedCodes contains the true attendance code of each conduct, and the code after a restore has lost the morning. No
// device keeps the front desk's entries, so every absence at the roll call becomes unknown.
var wantedCodes = map[conduct]struct{ truth, restored string }{
	byCard:     {"present", "present"},
	byPhone:    {"present", "present"},
	forgotCard: {"present", "present"},
	sickAtRoll: {"sick", "sick"},
	staysAway:  {"absent", "?"},
	lateByCard: {"late", "late"},
	lateAtDesk: {"late", "?"},
	sickLater:  {"sick", "?"},
}

const (
	monday = iota
	tuesday
	wednesday
)

func TestDevicesStayRightFromAnUpgradeToALateRestore(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	requireBrowser(t)
	f := startFortnight(t, released.WithJavaScript(t, "0.6.0"))

	t.Log("Monday, on 0.6.0")
	f.arrive(monday, "in")
	f.pupil.awaitReceipt("accepted")
	backup := f.backUp(t)
	f.runAt(monday, "07:20")
	f.takeRollCall(monday)
	f.teacher.awaitText(".done", "is saved")
	f.finishMorning(monday)

	t.Log("the upgrade")
	f.program = released.Current(t)
	f.runAt(monday, "14:05")
	f.visitAfterUpgrade()
	f.pupil.clickWhenLoaded("[data-kind=out] button")
	f.pupil.awaitReceipt("accepted")

	t.Log("Tuesday, after a night's sleep")
	f.sleepUntil(tuesday, "06:50")
	f.teacher.awaitText("main", f.day(tuesday).Format("2 January"))
	f.arrive(tuesday, "in")
	f.pupil.awaitReceipt("accepted")
	f.runAt(tuesday, "07:20")
	f.takeRollCall(tuesday)
	f.teacher.awaitText(".done", "is saved")
	f.finishMorning(tuesday)

	t.Log("Wednesday: the devices start while the server is off")
	f.stopServer()
	f.setClocks(wednesday, "06:50")
	f.restartDevices(func(b *chromium.Browser) { b.Close() })
	for _, d := range []*ownDevice{f.kiosk, f.pupil, f.teacher} {
		if got := value[string](d.tab, assetsVersion); got != f.assets {
			t.Errorf("the offline page for %s has the assets %q, want %q", d.home, got, f.assets)
		}
	}
	f.arrive(wednesday, "stored")
	f.pupil.awaitReceipt("waiting")
	f.setClocks(wednesday, "07:20")
	f.takeRollCall(wednesday)
	f.teacher.awaitText(".roll .unsent", "kept on this phone")

	t.Log("the browsers are killed")
	f.restartDevices(func(b *chromium.Browser) { must(t, b.Kill()) })
	f.finishMorning(wednesday)

	t.Log("the disk is lost, and Monday's backup is restored eight days later")
	f.stopServer()
	f.setClocks(wednesday+8, "10:00")
	f.loseDisk(t)
	f.restore(t, backup)
	f.kiosk.open(f.kiosk.home)
	f.teacher.signIn(f.teacher.user)
	f.pupil.signIn(f.pupil.user)
	for day := range conducts {
		f.awaitCodes(day, func(c conduct) string { return wantedCodes[c].restored })
	}
	f.wantEachCardOnce()
}

// assetsVersion is the release of the open page's assets.
const assetsVersion = `document.querySelector("meta[name=assets]")?.content ?? ""`

// ownDevice is a tablet or a phone with a browser of its own, which keeps its data on disk.
type ownDevice struct {
	*tab
	browser *chromium.Browser
	profile string
	spec    chromium.Spec
	home    string // the page that opens when the device starts
	user    person
}

// fortnight is a school with one server, a kiosk and two phones, whose clocks the test sets.
type fortnight struct {
	*singleServer
	t       *testing.T
	program string
	shift   time.Duration // of all clocks
	assets  string        // the version of the assets after the upgrade

	kiosk, teacher, pupil *ownDevice
	devices               []*ownDevice
}

// startFortnight sets the school and its devices up on Monday at 06:50.
func startFortnight(t *testing.T, program string) *fortnight {
	t.Helper()
	f := &fortnight{singleServer: newSingleServer(t, len(conducts[monday])), t: t, program: program}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(f.cluster.Log())
		}
	})
	f.runAt(monday, "06:50")

	type object = map[string]any
	var schedule struct{ ID uint64 }
	since := f.date(monday)
	hours := []object{{"start": "07:00", "absent_from": "07:30", "end": "14:00"}}
	week := [][]object{hours, hours, hours, hours, hours, {}, {}}
	f.call(t, http.MethodPatch, "/settings", object{"counts_from": since}, nil)
	f.call(t, http.MethodPost, "/schedules", object{"name": "Days", "since": since, "week": week}, &schedule)
	f.call(t, http.MethodPost, "/assignments", object{"group_id": 1, "schedule_id": schedule.ID, "since": since}, nil)
	f.handOutCards(t)

	f.kiosk = f.addDevice(chromium.Spec{Width: 1280, Height: 800}, "/kiosk")
	f.kiosk.open("/kiosk?lang=en")
	f.kiosk.enterPairingCode(&f.demo, "kiosk")
	f.kiosk.testReader(f.students[0])

	f.teacher = f.addDevice(chromium.Phone, "/groups/1")
	f.teacher.user = person{Email: harness.TeacherEmail, Password: harness.StudentPassword}
	f.teacher.signIn(f.teacher.user)

	f.pupil = f.addDevice(chromium.Phone, "/")
	f.pupil.user = f.who(monday, byPhone)[0]
	f.pupil.signIn(f.pupil.user)

	for _, d := range f.devices {
		d.await("navigator.serviceWorker.controller")
	}
	return f
}

func (f *fortnight) addDevice(spec chromium.Spec, home string) *ownDevice {
	d := &ownDevice{profile: f.t.TempDir(), spec: spec, home: home}
	f.startBrowser(d)
	f.t.Cleanup(func() { d.browser.Close() })
	f.devices = append(f.devices, d)
	return d
}

func (f *fortnight) startBrowser(d *ownDevice) {
	f.t.Helper()
	b, device, err := chromium.StartDevice(d.profile, d.spec)
	must(f.t, err)
	d.browser, d.tab = b, newTab(f.t, device, f.url)
	must(f.t, d.ShiftClock(f.shift))
}

// restartDevices ends all browsers with stop, and then starts each at its first page.
func (f *fortnight) restartDevices(stop func(*chromium.Browser)) {
	f.t.Helper()
	for _, d := range f.devices {
		stop(d.browser)
	}
	for _, d := range f.devices {
		f.startBrowser(d)
		d.open(d.home)
	}
}

// day returns the midnight that begins a day, counted from Monday.
func (f *fortnight) day(n int) time.Time {
	return time.Date(timeshift.FutureYear(time.Now()), time.January, 8+n, 0, 0, 0, 0, time.FixedZone("WIB", 7*3600))
}

func (f *fortnight) date(n int) string { return f.day(n).Format(time.DateOnly) }

// who returns the pupils with a conduct on a day.
func (f *fortnight) who(day int, c conduct) (pupils []person) {
	for i, pupil := range f.students {
		if conduct(conducts[day][i]) == c {
			pupils = append(pupils, pupil)
		}
	}
	return pupils
}

func (f *fortnight) stopServer() {
	f.t.Helper()
	if node := f.cluster.Nodes[0]; !node.Down() {
		_, _, err := node.Stop(within(f.t, time.Minute))
		must(f.t, err)
	}
}

// setClocks sets the devices' wall clocks, and the clock of the server's next start. The devices' monotonic clocks do
// not advance, as during sleep.
func (f *fortnight) setClocks(day int, clock string) {
	f.t.Helper()
	at, err := time.ParseInLocation("2006-01-02 15:04", f.date(day)+" "+clock, f.day(day).Location())
	must(f.t, err)
	f.shift = time.Until(at).Truncate(time.Second)
	env := []string{"HADIR_TIME_ZONE=Asia/Jakarta", "HADIR_TRUST_CLOCK=true", timeshift.Env(f.shift)}
	f.cluster.Nodes[0].SetProgram(f.program, env...)
	for _, d := range f.devices {
		must(f.t, d.ShiftClock(f.shift))
	}
}

// runAt restarts the server at a later time.
func (f *fortnight) runAt(day int, clock string) {
	f.t.Helper()
	f.stopServer()
	f.setClocks(day, clock)
	f.signInAgain(f.t)
}

// sleepUntil wakes the devices on a later day, while the server is running. Both phones must reload their pages.
func (f *fortnight) sleepUntil(day int, clock string) {
	f.t.Helper()
	for _, d := range f.devices {
		value[bool](d.tab, "window.isOld = true")
		d.setHidden(true)
	}

	f.runAt(day, clock)
	for _, d := range f.devices {
		d.setHidden(false)
	}
	f.pupil.await(isReloaded)
	f.teacher.await(isReloaded)
}

// visitAfterUpgrade opens each device's page once, as the upgrade guide asks, and waits for the new offline pages.
func (f *fortnight) visitAfterUpgrade() {
	f.t.Helper()
	// areShellsCurrent is the result of its previous evaluation.
	const areShellsCurrent = `(Promise.all(["/offline", "/offline/roll", "/kiosk/offline"].map(async (path) => {
		const shell = await caches.match(path, { ignoreVary: true });
		return !shell || (await shell.text()).includes(%q);
	})).then((all) => (window.areShellsCurrent = all.every(Boolean))), window.areShellsCurrent)`

	for _, d := range f.devices {
		d.open(d.home)
		f.assets = value[string](d.tab, assetsVersion)
		if f.assets == "" {
			d.fail("the page does not state the version of its assets")
		}
		d.await(fmt.Sprintf(areShellsCurrent, f.assets))
	}
}

// arrive checks the punctual pupils in. The kiosk must show look for each card.
func (f *fortnight) arrive(day int, look string) {
	f.t.Helper()
	f.kiosk.awaitText("#name", "Gate")
	for _, pupil := range f.who(day, byCard) {
		f.kiosk.show(typed(pupil), look)
	}
	f.pupil.awaitScript()
	f.pupil.await("!" + receiptState)
	f.pupil.click(checkInButton)
}

// takeRollCall marks who is in the classroom at 07:20, and saves the roll call.
func (f *fortnight) takeRollCall(day int) {
	f.t.Helper()
	p := f.teacher
	p.open("/groups/1/roll-call?all=true")
	p.await(`document.readyState === "complete" && document.querySelector(".roll .here")`)
	if value[bool](p.tab, `!document.querySelector(".roll .here:checked")`) { // The offline form knows no check-ins.
		p.click(".roll [name=all]")
	}

	for i, pupil := range f.students {
		c := conduct(conducts[day][i])
		isMarked := value[bool](p.tab, fmt.Sprintf("document.querySelector(%q).checked", tick(pupil)))
		if isPresent := wantedCodes[c].truth == "present"; isMarked != isPresent {
			p.click(tick(pupil))
		}
		if c == sickAtRoll {
			p.click(fmt.Sprintf("[name='why.%d'][value=sick]", pupil.ID))
		}
	}
	p.click(".roll .save")
}

// finishMorning admits the late pupils at 07:40, enters the sick notes, and requires the true attendance codes.
func (f *fortnight) finishMorning(day int) {
	f.t.Helper()
	type object = map[string]any
	f.runAt(day, "07:40")
	f.kiosk.await(`dispatchEvent(new Event("online")) && !document.querySelector("#unsent").innerText`)
	f.kiosk.admit(f.who(day, lateByCard))
	for _, pupil := range f.who(day, lateAtDesk) {
		f.call(f.t, http.MethodPost, "/checkins", object{"user_id": pupil.ID, "type": "in"}, nil)
	}
	for _, pupil := range f.who(day, sickLater) {
		f.call(f.t, http.MethodPost, "/notes", object{"user_id": pupil.ID, "first": f.date(day), "code": "sick"}, nil)
	}
	f.awaitCodes(day, func(c conduct) string { return wantedCodes[c].truth })
}

func (f *fortnight) awaitCodes(day int, codeOf func(conduct) string) {
	f.t.Helper()
	must(f.t, api.Await(within(f.t, time.Minute), func() error {
		arrivals := f.arrivalsOn(f.t, f.date(day))
		var wrong []string
		for i, pupil := range f.students {
			c := conduct(conducts[day][i])
			if got := arrivals[pupil.ID].code; got != codeOf(c) {
				wrong = append(wrong, fmt.Sprintf("user %d (%c) has %q, want %q", pupil.ID, c, got, codeOf(c)))
			}
		}
		if len(wrong) > 0 {
			return fmt.Errorf("%s: %s", f.date(day), strings.Join(wrong, "; "))
		}
		return nil
	}))
}

// wantEachCardOnce requires one record for each confirmed card scan, and no scan that waits for a review.
func (f *fortnight) wantEachCardOnce() {
	f.t.Helper()
	for day := range conducts {
		for _, pupil := range append(f.who(day, byCard), f.who(day, lateByCard)...) {
			count := 0
			for _, r := range f.records(f.t, pupil) {
				if !r.Timestamp.Before(f.day(day)) && r.Timestamp.Before(f.day(day+1)) {
					count++
				}
			}
			if count != 1 {
				f.t.Errorf("user %d has %d records on %s, want 1", pupil.ID, count, f.date(day))
			}
		}
	}

	reviews, err := f.admin.List(within(f.t, time.Minute), "/api/v1/reviews", nil)
	must(f.t, err)
	if len(reviews) > 0 {
		f.t.Errorf("check-ins wait for a review: %s", reviews)
	}
}
