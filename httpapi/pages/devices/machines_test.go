package devices_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestFiftyEightLinesSent15TimesAre58Decisions(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Monday, "08:00")
	w.Restart()
	for i := range 58 {
		w.TouchAt(world.Monday, fmt.Sprintf("07:%02d", i), []string{"13", "14", "99"}[i%3])
	}
	if got := w.Change(w.UploadLines); got.Events != 58 || got.Waiting != 0 {
		t.Errorf("first upload: %+v", got)
	}
	for range 14 {
		w.WantNoProposal()
		w.Clock.Advance(36 * time.Hour) // in the end the keys have expired
		w.Node.SetUp(t, attendance.BeginDay{})
	}
	if n := w.Restart(); n != 0 {
		t.Errorf("the stamp leaves %d lines", n)
	}
	w.WantAni(world.Monday, "present")
}

func TestThirtyThousandOldLinesAreOneBundle(t *testing.T) {
	longtest.NotInSample(t)
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.SetClock(world.Monday, "07:00")
	for i := range 30_000 {
		w.Wall = time.Date(2026, 10, 1+i/1000, 6, 50, 0, 0, time.UTC)
		w.Touch(fmt.Sprint(i % 1000))
	}
	w.TouchAt(world.Monday, "06:59", "13")
	w.WantChange(w.UploadLines, world.Counts{Events: 1, Records: 1, Waiting: 30_000})
	w.WantNoProposal()
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, "/admin/tokens")), "Lobi", "30,000 old check-ins")
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, world.BundlePath)), "Ready to accept 60", "Unknown PINs 29,910", "PIN 0 (30×)", "Your own check-ins 30")

	w.WantChange(func() {
		w.Press(world.AdminID, world.BundlePath, "discard")
		w.Work()
	}, world.Counts{Events: 1})
	w.WantNoProposal()
}

func TestUploadContinuesAfterATimeout(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.SetClock(world.Monday, "07:00")
	for i := range 100 {
		w.TouchAt("2026-11-02", "06:55", fmt.Sprint(i))
	}
	steps := 0
	w.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(cluster.Request) error {
			if steps++; steps == 3 {
				return context.DeadlineExceeded
			}
			return nil
		}
	})
	w.WantChange(func() {
		if err := w.Upload(t.Context()); err == nil {
			t.Error("an incomplete upload got OK")
		}
	}, world.Counts{Waiting: 50})
	if n := w.Restart(); n != 100 {
		t.Errorf("%d lines after a restart, want all", n)
	}

	w.TouchAt(world.Monday, "06:59", "13")
	before := w.Node.Applied()
	w.WantChange(w.UploadLines, world.Counts{Events: 1, Records: 1, Waiting: 100})
	if n := w.Node.Applied() - before; n != 4 {
		t.Errorf("%d commands, want a check-in, two steps and the stamp", n)
	}
}

func TestUnknownMachineIsListedAndGetsNoOK(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t)
	w.SetClock(world.Monday, "07:20")
	w.TouchAt(world.Monday, "06:55", "13")
	wantRefused := func() {
		t.Helper()
		for target, method := range map[string]string{"cdata?options=all": "GET", "getrequest?": "GET", "cdata?table=ATTLOG": "POST"} {
			if text, _, err := w.Request(t.Context(), method, target, ""); err == nil || strings.Contains(text, "OK") {
				t.Errorf("%s: %q, %v", target, text, err)
			}
		}
		world.WantParts(t, world.WordsOf(w.Page(world.AdminID, "/admin/tokens")), "New machines", world.Serial,
			"from 127.0.0.1")
		world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes),
			`"items":[],"unknown":[{"serial":"`+world.Serial)
	}
	w.WantChange(wantRefused, world.Counts{})

	w.Add().UploadLines()
	w.WantAni(world.Monday, "present")
	world.WantAbsent(t, w.Page(world.AdminID, "/admin/tokens"), texttest.English(t, "machine.unknown"))
	world.WantParts(t, string(w.Form(world.AdminID, "/admin/machines", "name=Lagi&serial="+world.Serial,
		http.StatusBadRequest).Bytes), `id="wrong-serial"`)
	world.WantAbsent(t, string(w.Must(world.AdminID, "GET /logs", "").Bytes), world.Serial)

	w.Must(world.AdminID, "DELETE /tokens/2", "")
	wantRefused()
	w.Add()
	world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"id":2`, `"stamp":"0000000001"`,
		`"contact":{`)
}

func TestSerialNumberOpensOnlyTheListenerForMachines(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	for _, bearer := range []string{world.Serial, "machine " + world.Serial, "hd1." + world.Serial} {
		w.Want(w.Do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Authorization", "Bearer "+bearer), http.StatusUnauthorized, "unauthenticated")
	}
	w.Want(w.Do(0, "GET", "/iclock/cdata?SN="+world.Serial, ""), http.StatusNotFound, "not_found")
	r := httptest.NewRequestWithContext(t.Context(), "GET", "/api/v1/users", nil)
	r.Header.Set("Authorization", "Bearer "+w.TokenOf(world.AdminID))
	response := httptest.NewRecorder()
	if w.API.ServeMachine(response, r); response.Code != http.StatusNotFound {
		t.Errorf("API on the listener for machines: %d", response.Code)
	}
	for _, body := range []string{`"scope":"machine"`, `"serial":"A"`, `"scope":"machine","serial":"A B"`, `"scope":"machine","serial":"A","direction":"in"`} {
		w.Want(w.Send(world.AdminID, "POST /tokens", `{"name":"x",`+body+`}`), http.StatusBadRequest, "invalid_body")
	}
}

func TestHandshakeSetsTheClockAndOtherTablesAreDiscarded(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.PollCommands() // else the request for its memory stays open
	w.SetClock(world.Monday, "07:30")
	w.PowerCut()
	if w.Restart(); w.Wall.Format(time.DateTime) != world.Monday+" 07:30:00" {
		t.Errorf("clock: %v", w.Wall)
	}
	line := "13\t" + world.Monday + " 06:29:00\t0\n"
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
		got := w.Change(func() {
			if text, _, err := w.Request(t.Context(), tc.method, tc.target, tc.body); text != tc.want || err != nil {
				t.Errorf("%s: %q, %v", tc.target, text, err)
			}
		})
		if got.Events != tc.events || got.Waiting != tc.events {
			t.Errorf("%s: %+v", tc.target, got)
		}
	}
	if text, _, err := w.Request(t.Context(), "POST", "cdata?table=novel", line); err == nil {
		t.Errorf("an unknown table with a time got %q", text)
	}
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, world.BundlePath)), "It sends the table “novel”",
		"Unreadable lines 1", "garbage…")
	world.WantAbsent(t, w.Page(world.AdminID, world.BundlePath), "1970")

	w.Clock.Advance(-time.Hour)
	if w.Handshake(t.Context()) == nil {
		t.Errorf("a node whose clock is behind has set %v", w.Wall)
	}
}

func TestFrontDeskLinksAnUnknownPIN(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.AssignDuty("front_desk")
	w.SetClock(world.Monday, "06:55")
	w.TouchAt(world.Monday, "06:55", "15")
	w.WantChange(w.UploadLines, world.Counts{Events: 1, Reviews: 1})
	w.SetClock(world.Monday, "07:20")
	world.WantParts(t, string(w.Must(world.AdminID, "GET /reviews?all=true", "").Bytes), `"machine_pin":"15"`)
	desk := w.Page(world.TeacherID, "/desk")
	world.WantParts(t, world.WordsOf(desk), "PIN 15 06:55 · Lobi Link")
	link := regexp.MustCompile(`/desk/cards/\d+`).FindString(desk) + "?q=citra"
	world.WantParts(t, world.WordsOf(w.Page(world.TeacherID, link)), "Whose PIN is this?", "No PIN yet")
	w.Press(world.TeacherID, link, fmt.Sprint(world.CitraID))
	if got := w.DayMarks("user_id=5&date=" + world.Monday); got != "present" {
		t.Errorf("letter %q", got)
	}

	w.TouchAt(world.Monday, "07:20", "16")
	w.UploadLines()
	link = regexp.MustCompile(`/desk/cards/\d+`).FindString(w.Page(world.TeacherID, "/desk")) + "?q=citra"
	world.WantParts(t, world.WordsOf(w.Page(world.TeacherID, link)), "PIN ******")
}

func TestOKNeedsEveryLineOnADiskAndTheStampNeedsDecisions(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Monday, "07:00")
	w.TouchAt(world.Monday, "06:55", "13")
	w.Queue.Set(func(q *world.FakeQueue) { q.Fails = store.ErrOutboxFull })
	if err := w.Upload(t.Context()); err == nil {
		t.Error("OK without an outbox")
	}
	w.Queue.Set(func(q *world.FakeQueue) { q.Fails, q.Queues = nil, true })
	w.WantChange(w.UploadLines, world.Counts{})
	if n := w.Restart(); n != 1 {
		t.Errorf("%d lines after a restart, want the queued one", n)
	}
	w.TouchAt("2026-11-02", "06:55", "13")
	w.Node.ProposeErr = cluster.ErrNoLeader
	if err := w.Upload(t.Context()); err == nil {
		t.Error("OK for an old line without a quorum")
	}
}
