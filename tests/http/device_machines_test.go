package http_test

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	serial     = "CKJF192960123"
	bundlePath = "/admin/machines/2"
)

// wall is a school with a machine, in which each user has the PIN 10 + id.
type wall struct {
	school
	*machinetest.Machine
	jobs *fakeJobs
}

// newWall returns a wall whose machine is still unknown.
func newWall(t *testing.T) wall {
	t.Helper()
	behindProxy := func(c *httpapi.Config) { c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} }
	w := wall{school: newSchool(t, behindProxy)}
	w.jobs = w.config.Jobs.(*fakeJobs)
	w.jobs.api = func() *httpapi.API { return w.api }
	server := httptest.NewServer(http.HandlerFunc(w.api.ServeMachine))
	t.Cleanup(server.Close)
	w.Machine = &machinetest.Machine{URL: server.URL, Serial: serial}
	for _, user := range []int{adminID, aniID, budiID} {
		w.setPIN(user, fmt.Sprint(10+user))
	}
	return w
}

func (w wall) add() wall {
	w.t.Helper()
	w.form(adminID, "/admin/machines", "name=Lobi&serial="+serial, http.StatusSeeOther)
	return w
}

// connect sends the machine's first request, which confirms its address.
func (w wall) connect() wall {
	w.t.Helper()
	if _, _, err := w.Request(w.t.Context(), "GET", "ping?", ""); err != nil {
		w.t.Fatal(err)
	}
	return w
}

func (w wall) setPIN(user int, pin string) {
	w.t.Helper()
	w.must(adminID, fmt.Sprintf("PUT /users/%d/identifiers/machine_pin", user), fmt.Sprintf(`{"value":%q}`, pin))
}

// touch stores a line with a time of the machine's clock.
func (w wall) touch(day, clock, pin string) {
	w.t.Helper()
	var err error
	if w.Wall, err = time.Parse("2006-01-02 15:04", day+" "+clock); err != nil {
		w.t.Fatal(err)
	}
	w.Touch(pin)
}

func (w wall) upload() {
	w.t.Helper()
	if err := w.Upload(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

// restart returns how many lines the machine wants to send after a handshake.
func (w wall) restart() int {
	w.t.Helper()
	if err := w.Handshake(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
	return w.Unsent()
}

// counts are what uploads change.
type counts struct{ events, records, waiting, reviews uint64 }

// change returns what f adds to the counts, and the size of the bundle after it.
func (w wall) change(f func()) counts {
	w.t.Helper()
	read := func() (c counts) {
		if err := w.node.machine.State().View(func(tx *store.ReadTx) error {
			m, err := tx.Machine(2)
			c = counts{tx.Meta().Seq, tx.Meta().Records, m.Waiting, uint64(len(tx.Open(0, 99)))}
			return err
		}); err != nil {
			w.t.Fatal(err)
		}
		return c
	}
	before := read()
	f()
	after := read()
	return counts{after.events - before.events, after.records - before.records, after.waiting, after.reviews - before.reviews}
}

func (w wall) wantChange(f func(), want counts) {
	w.t.Helper()
	if got := w.change(f); got != want {
		w.t.Errorf("change %+v, want %+v", got, want)
	}
}

// wantNoProposal fails if the machine's whole memory causes a command.
func (w wall) wantNoProposal() {
	w.t.Helper()
	before := w.node.Applied()
	w.Rewind()
	w.upload()
	if n := w.node.Applied() - before; n != 0 {
		w.t.Errorf("known lines caused %d commands", n)
	}
}

func (w wall) work() {
	w.t.Helper()
	if err := w.jobs.work(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

func TestFiftyEightLinesSent15TimesAre58Decisions(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(monday, "08:00")
	w.restart()
	for i := range 58 {
		w.touch(monday, fmt.Sprintf("07:%02d", i), []string{"13", "14", "99"}[i%3])
	}
	if got := w.change(w.upload); got.events != 58 || got.waiting != 0 {
		t.Errorf("first upload: %+v", got)
	}
	for range 14 {
		w.wantNoProposal()
		w.clock.Advance(36 * time.Hour) // in the end the keys have expired
		w.node.setUp(t, attendance.BeginDay{})
	}
	if n := w.restart(); n != 0 {
		t.Errorf("the stamp leaves %d lines", n)
	}
	w.wantAni(monday, "present")
}

func TestThirtyThousandOldLinesAreOneBundle(t *testing.T) {
	longtest.NotInSample(t)
	t.Parallel()
	w := newWall(t).add().connect()
	w.setClock(monday, "07:00")
	for i := range 30_000 {
		w.Wall = time.Date(2026, 10, 1+i/1000, 6, 50, 0, 0, time.UTC)
		w.Touch(fmt.Sprint(i % 1000))
	}
	w.touch(monday, "06:59", "13")
	w.wantChange(w.upload, counts{events: 1, records: 1, waiting: 30_000})
	w.wantNoProposal()
	wantParts(t, wordsOf(w.page(adminID, "/admin/tokens")), "Lobi", "30,000 old check-ins")
	wantParts(t, wordsOf(w.page(adminID, bundlePath)), "Ready to accept 60", "Unknown PINs 29,910", "PIN 0 (30×)", "Your own check-ins 30")

	w.wantChange(func() {
		w.press(adminID, bundlePath, "discard")
		w.work()
	}, counts{events: 1})
	w.wantNoProposal()
}

func TestUploadContinuesAfterATimeout(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.setClock(monday, "07:00")
	for i := range 100 {
		w.touch("2026-11-02", "06:55", fmt.Sprint(i))
	}
	steps := 0
	w.node.set(func(n *fakeNode) {
		n.onPropose = func(cluster.Request) error {
			if steps++; steps == 3 {
				return context.DeadlineExceeded
			}
			return nil
		}
	})
	w.wantChange(func() {
		if err := w.Upload(t.Context()); err == nil {
			t.Error("an incomplete upload got OK")
		}
	}, counts{waiting: 50})
	if n := w.restart(); n != 100 {
		t.Errorf("%d lines after a restart, want all", n)
	}

	w.touch(monday, "06:59", "13")
	before := w.node.Applied()
	w.wantChange(w.upload, counts{events: 1, records: 1, waiting: 100})
	if n := w.node.Applied() - before; n != 4 {
		t.Errorf("%d commands, want a check-in, two steps and the stamp", n)
	}
}

func TestAcceptedBundleCountsAtItsOwnTimes(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.setClock(monday, "07:00")
	for _, l := range [][3]string{
		{"2026-11-02", "06:55", "13"},
		{"2026-11-09", "07:25", "13"}, {"2026-11-09", "07:26", "13"}, {"2026-11-09", "14:20", "13"},
		{"2026-11-10", "06:55", "11"}, {"2026-11-20", "06:55", "15"}, {tuesday, "06:55", "14"},
	} {
		w.touch(l[0], l[1], l[2])
	}
	w.PowerCut()
	w.Touch("14")
	w.wantChange(w.upload, counts{waiting: 8})
	w.setClock(tuesday, "07:00")
	wantParts(t, wordsOf(w.page(adminID, bundlePath)), "Ready to accept 4", "Unusable time 2", "Budi Machine's clock 1970-01-01 00:00:00")

	var job reply
	w.wantChange(func() {
		job = w.must(adminID, "POST /machines/2/bundle", `{"decision":"accept","since":"2026-11-03"}`)
		w.want(w.send(adminID, "POST /machines/2/bundle", `{"decision":"discard"}`), http.StatusConflict, "not_now")
		wantAbsent(t, w.page(adminID, bundlePath), texttest.English(t, "bundle.discard"))
		w.work()
		w.work() // a job may run twice
	}, counts{events: 4, records: 2, waiting: 5})
	wantParts(t, string(w.get(adminID, fmt.Sprint(job.doc["status_url"], "/result")).body), `{"waiting":5}`)
	w.wantAni("2026-11-09", "late 25")
	w.wantAni("2026-11-02", unknown)

	w.setPIN(citraID, "15")
	w.wantChange(func() {
		w.press(adminID, bundlePath, "accept")
		w.work()
	}, counts{events: 3, records: 2, waiting: 3})
	wantParts(t, string(w.must(adminID, "GET /logs", "").body), "machine.bundle_accepted", `"by_machine":true`)
	w.wantNoProposal()
}

func TestDecisionLeavesLinesThatArrivedAfterThePage(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.touch("2026-11-02", "06:55", "13")
	w.upload()
	seen := regexp.MustCompile(`name="received_until" value="([^"]+)"`).FindStringSubmatch(w.page(adminID, bundlePath))[1]
	w.clock.Advance(time.Second)
	w.touch("2026-11-01", "06:55", "13")
	w.upload()
	w.wantChange(func() {
		w.must(adminID, "POST /machines/2/bundle", fmt.Sprintf(`{"decision":"discard","received_until":%q}`, html.UnescapeString(seen)))
		w.work()
	}, counts{events: 1, waiting: 1})
	w.want(w.send(adminID, "POST /machines/1/bundle", `{"decision":"discard"}`), http.StatusNotFound, "not_found")
	w.want(w.send(adminID, "POST /machines/2/bundle", `{"decision":"drop"}`), http.StatusBadRequest, "invalid_body")
}

func TestUnknownMachineIsListedAndGetsNoOK(t *testing.T) {
	t.Parallel()
	w := newWall(t)
	w.setClock(monday, "07:20")
	w.touch(monday, "06:55", "13")
	wantRefused := func() {
		t.Helper()
		for target, method := range map[string]string{"cdata?options=all": "GET", "getrequest?": "GET", "cdata?table=ATTLOG": "POST"} {
			if text, _, err := w.Request(t.Context(), method, target, ""); err == nil || strings.Contains(text, "OK") {
				t.Errorf("%s: %q, %v", target, text, err)
			}
		}
		wantParts(t, wordsOf(w.page(adminID, "/admin/tokens")), "New machines", serial, "from 127.0.0.1")
		wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"items":[],"unknown":[{"serial":"`+serial)
	}
	w.wantChange(wantRefused, counts{})

	w.add().upload()
	w.wantAni(monday, "present")
	wantAbsent(t, w.page(adminID, "/admin/tokens"), texttest.English(t, "machine.unknown"))
	wantParts(t, string(w.form(adminID, "/admin/machines", "name=Lagi&serial="+serial, http.StatusBadRequest).body), `id="wrong-serial"`)
	wantAbsent(t, string(w.must(adminID, "GET /logs", "").body), serial)

	w.must(adminID, "DELETE /tokens/2", "")
	wantRefused()
	w.add()
	wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"id":2`, `"stamp":"0000000001"`, `"contact":{`)
}

func TestSerialNumberOpensOnlyTheListenerForMachines(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	for _, bearer := range []string{serial, "machine " + serial, "hd1." + serial} {
		w.want(w.do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Authorization", "Bearer "+bearer), http.StatusUnauthorized, "unauthenticated")
	}
	w.want(w.do(0, "GET", "/iclock/cdata?SN="+serial, ""), http.StatusNotFound, "not_found")
	r := httptest.NewRequestWithContext(t.Context(), "GET", "/api/v1/users", nil)
	r.Header.Set("Authorization", "Bearer "+w.tokenOf(adminID))
	response := httptest.NewRecorder()
	if w.api.ServeMachine(response, r); response.Code != http.StatusNotFound {
		t.Errorf("API on the listener for machines: %d", response.Code)
	}
	for _, body := range []string{`"scope":"machine"`, `"serial":"A"`, `"scope":"machine","serial":"A B"`, `"scope":"machine","serial":"A","direction":"in"`} {
		w.want(w.send(adminID, "POST /tokens", `{"name":"x",`+body+`}`), http.StatusBadRequest, "invalid_body")
	}
}

func TestHandshakeSetsTheClockAndOtherTablesAreDiscarded(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.poll() // else the request for its memory stays open
	w.setClock(monday, "07:30")
	w.PowerCut()
	if w.restart(); w.Wall.Format(time.DateTime) != monday+" 07:30:00" {
		t.Errorf("clock: %v", w.Wall)
	}
	line := "13\t" + monday + " 06:29:00\t0\n"
	for _, tc := range []struct {
		method, target, body, want string
		events                     uint64
	}{
		{"GET", "getrequest?INFO=1", "", "OK", 0},
		{"GET", "rtdata?type=time", "", "DateTime=864347400,ServerTZ=+0700", 0},
		{"POST", "cdata?table=tabledata&tablename=user&count=1", "user uid=1\tpin=13", "user=1", 0},
		{"POST", "cdata?table=novel", "a=1", "OK", 0},
		{"POST", "devicecmd?", "ID=1&Return=0", "OK", 0},
		{"POST", "cdata?table=OPERLOG&Stamp=9", line, "OK: 1", 0},
		{"POST", "cdata?table=ATTPHOTO", strings.Repeat("\xff", 1<<20), "OK", 0},
		{"POST", "cdata.aspx?Stamp=9", line + "garbage", "OK: 2", 1},
	} {
		got := w.change(func() {
			if text, _, err := w.Request(t.Context(), tc.method, tc.target, tc.body); text != tc.want || err != nil {
				t.Errorf("%s: %q, %v", tc.target, text, err)
			}
		})
		if got.events != tc.events || got.waiting != tc.events {
			t.Errorf("%s: %+v", tc.target, got)
		}
	}
	if text, _, err := w.Request(t.Context(), "POST", "cdata?table=novel", line); err == nil {
		t.Errorf("an unknown table with a time got %q", text)
	}
	wantParts(t, wordsOf(w.page(adminID, bundlePath)), "It sends the table “novel”", "Unreadable lines 1", "garbage…")
	wantAbsent(t, w.page(adminID, bundlePath), "1970")

	w.clock.Advance(-time.Hour)
	if w.Handshake(t.Context()) == nil {
		t.Errorf("a node whose clock is behind has set %v", w.Wall)
	}
}

func TestScheduleOfTheHolderDecidesTheDirection(t *testing.T) {
	t.Parallel()
	for direction, want := range map[string]string{"schedule": "in out in out", "button": "in in out in"} {
		w := newWall(t)
		w.must(adminID, "POST /tokens", fmt.Sprintf(`{"name":"Lobi","scope":"machine","serial":%q,"direction":%q}`, serial, direction))
		w.must(adminID, "POST /schedules", `{"name":"Pendek",`+weekFrom("2026-11-01", `[{"start":"07:00","end":"10:00"}]`)+`}`)
		w.must(adminID, "POST /assignments", `{"to":"person","user_id":4,"schedule_id":2,"since":"2026-11-01"}`)
		w.setClock(monday, "15:00")
		w.touch(monday, "06:55", "14")
		w.touch(monday, "09:30", "14")
		w.touch(monday, "09:31", "13")
		w.touch(monday, "13:45", "13")
		var got []string
		w.node.onPropose = func(r cluster.Request) error {
			if b, ok := r.Command.Body.(attendance.CheckIn); ok {
				got = append(got, b.Kind.String())
			}
			return nil
		}
		if w.upload(); strings.Join(got, " ") != want {
			t.Errorf("by %s: %v, want %s", direction, got, want)
		}
	}
}

func TestFrontDeskLinksAnUnknownPIN(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.assignDuty("front_desk")
	w.setClock(monday, "06:55")
	w.touch(monday, "06:55", "15")
	w.wantChange(w.upload, counts{events: 1, reviews: 1})
	w.setClock(monday, "07:20")
	wantParts(t, string(w.must(adminID, "GET /reviews?all=true", "").body), `"machine_pin":"15"`)
	desk := w.page(teacherID, "/desk")
	wantParts(t, wordsOf(desk), "PIN 15 06:55 · Lobi Link")
	link := regexp.MustCompile(`/desk/cards/\d+`).FindString(desk) + "?q=citra"
	wantParts(t, wordsOf(w.page(teacherID, link)), "Whose PIN is this?", "No PIN yet")
	w.press(teacherID, link, fmt.Sprint(citraID))
	if got := w.dayMarks("user_id=5&date=" + monday); got != "present" {
		t.Errorf("letter %q", got)
	}

	w.touch(monday, "07:20", "16")
	w.upload()
	link = regexp.MustCompile(`/desk/cards/\d+`).FindString(w.page(teacherID, "/desk")) + "?q=citra"
	wantParts(t, wordsOf(w.page(teacherID, link)), "PIN ******")
}

func TestOKNeedsEveryLineOnADiskAndTheStampNeedsDecisions(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(monday, "07:00")
	w.touch(monday, "06:55", "13")
	w.queue.set(func(q *fakeQueue) { q.fails = store.ErrOutboxFull })
	if err := w.Upload(t.Context()); err == nil {
		t.Error("OK without an outbox")
	}
	w.queue.set(func(q *fakeQueue) { q.fails, q.queues = nil, true })
	w.wantChange(w.upload, counts{})
	if n := w.restart(); n != 1 {
		t.Errorf("%d lines after a restart, want the queued one", n)
	}
	w.touch("2026-11-02", "06:55", "13")
	w.node.proposeErr = cluster.ErrNoLeader
	if err := w.Upload(t.Context()); err == nil {
		t.Error("OK for an old line without a quorum")
	}
}

// noMachine returns the probe of a route about a machine. Token 1 is another device.
func noMachine(path, body, media string) probe {
	return probe{path: path, body: body, media: media, want: []int{http.StatusNotFound}}
}
