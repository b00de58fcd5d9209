package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// poll returns the command that the machine has got and carried out, or "".
func (w wall) poll() string {
	w.t.Helper()
	command, err := w.Poll(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	return command
}

func (w wall) setMeta(change func(*store.Meta)) {
	w.t.Helper()
	if err := w.node.machine.State().Update(func(tx *store.Tx) error {
		tx.SetMeta(change)
		return nil
	}); err != nil {
		w.t.Fatal(err)
	}
}

// wantWords fails unless the page of the machine has the parts.
func (w wall) wantWords(parts ...string) {
	w.t.Helper()
	wantParts(w.t, wordsOf(w.page(adminID, bundlePath)), parts...)
}

func TestEachFirmwareIsAskedOnceForItsMemory(t *testing.T) {
	t.Parallel()
	for _, firmware := range []machinetest.Firmware{machinetest.Old, machinetest.Current, machinetest.AccessControl} {
		w := newWall(t).add()
		w.Firmware = firmware
		w.setClock(monday, "15:00")
		for i, cause := range []func(){
			func() {}, // it is new
			func() { w.form(adminID, bundlePath+"/read-again", "", http.StatusSeeOther) },
			func() { w.must(adminID, "POST /machines/2/read-again", "") },
			func() { w.setMeta(func(m *store.Meta) { m.Epoch += 2 }) }, // a restore
			func() {
				w.must(adminID, "DELETE /tokens/2", "")
				w.add()
			},
		} {
			// Another server has confirmed a line. The next one arrives before the machine asks for commands.
			w.touch(monday, fmt.Sprintf("%02d:00", 6+i), "13")
			w.Forget()
			cause()
			w.touch(monday, fmt.Sprintf("%02d:30", 6+i), "14")
			w.upload()
			wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"memory":"wanted"`)

			got := w.change(func() {
				if w.poll() == "" {
					t.Errorf("firmware %d, cause %d: no command", firmware, i)
				}
				w.upload()
			})
			if got.events != 1 || w.poll() != "" || w.restart() != 0 || w.poll() != "" {
				t.Errorf("firmware %d, cause %d: %+v, or it is asked again", firmware, i, got)
			}
		}
		w.wantWords("has been asked for its whole memory")
		w.wantAni(monday, "present")
	}
}

// request sends one request whose response the machine does not heed.
func (w wall) request(method, target, body string) string {
	w.t.Helper()
	text, _, err := w.Request(w.t.Context(), method, target, body)
	if err != nil {
		w.t.Fatal(err)
	}
	return text
}

func TestRequestForTheMemorySurvivesALostHandshake(t *testing.T) {
	t.Parallel()
	for _, confirms := range []bool{true, false} {
		w := newWall(t).add()
		w.setClock(monday, "08:00")
		w.touch(monday, "06:55", "13")
		w.Forget()
		w.request("GET", "cdata?options=all", "")
		w.touch(monday, "07:00", "14")
		w.upload()
		wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"memory":"wanted"`)

		if confirms {
			w.poll()
			w.upload()
		}
		for i := 0; i < 2 && !confirms && w.request("GET", "getrequest?", "") != "OK"; i++ {
			w.restart()
			w.upload()
		}
		w.wantAni(monday, "present")
		if w.poll() != "" || w.restart() != 0 {
			t.Errorf("confirms %t: it is asked again", confirms)
		}
		w.wantWords("has been asked for its whole memory")
	}
}

func TestInterruptedUploadKeepsTheRealLines(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(tuesday, "06:00")
	first, second := "14\t"+tuesday+" 06:55:00\t0\n", "13\t"+tuesday+" 06:55:01\t0\n"
	w.request("POST", "cdata?table=ATTLOG", first+second)
	w.press(adminID, bundlePath, "discard")
	w.work()

	w.setClock(tuesday, "06:56")
	w.request("POST", "cdata?table=ATTLOG", first) // as far as the first attempt has come
	w.wantChange(func() { w.request("POST", "cdata?table=ATTLOG", first+second) }, counts{events: 1, records: 1})
}

func TestMachineStoredWithoutARequestIsAskedOnlyOnDemand(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.touch("2026-11-02", "06:55", "13")
	w.upload()
	if err := w.node.machine.State().Update(func(tx *store.Tx) error {
		return tx.PutMemory(2, attendance.Memory{})
	}); err != nil {
		t.Fatal(err)
	}
	if w.poll() != "" || w.restart() != 0 {
		t.Error("the upgrade has asked for the memory")
	}

	w.must(adminID, "POST /machines/2/read-again", "")
	w.Firmware = machinetest.AccessControl // it does not know the command
	if first, second := w.poll(), w.poll(); first != "CHECK" || second != "" {
		t.Errorf("commands %q and %q, want CHECK once", first, second)
	}
	w.wantWords("It refuses to send its memory")
}

func TestTerminalForAccessControlChecksInWhomItAdmits(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.Firmware = machinetest.AccessControl
	w.setClock(tuesday, "06:56")
	w.setPIN(aniID, "00013")
	w.restart()
	w.touch(tuesday, "06:55", "13")
	w.Event(206, "0")
	w.Event(23, "14")
	w.wantChange(w.upload, counts{events: 1, records: 1})
	w.wantAni(tuesday, "present")
	w.wantWords("access-control mode", "The door refused the last person (event 23)")
	wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"access_control":true`)

	w.setPIN(citraID, "013")
	wantParts(t, wordsOf(w.page(adminID, "/admin/tokens")), "PINs that differ only by zeros", "PIN 013", "PIN 00013")
	w.touch(tuesday, "06:56", "13")
	w.wantChange(w.upload, counts{events: 1, reviews: 1})

	wantAbsent(t, w.page(adminID, "/admin/tokens"), texttest.English(t, "machine.silent"))
	w.setClock(tuesday, "07:02")
	wantParts(t, wordsOf(w.page(adminID, "/admin/tokens")), "Lobi Offline", "Check its power and its network")
}

func TestLinesOfAFastClockAreCorrectedAndCountOnce(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.touch("2026-11-02", "06:55", "13")
	w.setClock(tuesday, "06:55")
	w.touch(tuesday, "07:55", "13")
	w.touch(tuesday, "07:55", "14")
	w.wantChange(w.upload, counts{waiting: 3})
	wantParts(t, wordsOf(w.page(adminID, "/admin/tokens")), "Its clock is 60 minutes fast")
	wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"clock_ahead_minutes":60`)

	w.setClock(tuesday, "09:00")
	w.wantNoProposal() // their time has passed, and they still wait
	w.wantWords("The clock was 60 minutes fast 2")
	wantParts(t, w.page(adminID, bundlePath), `name="shift_minutes" type="number" value="-60"`)
	w.form(adminID, bundlePath, "decision=accept&shift_minutes=1h", http.StatusBadRequest)
	w.wantChange(func() {
		w.must(adminID, "POST /machines/2/bundle",
			`{"decision":"accept","shift_minutes":-70,"received_since":"`+tuesday+`T07:00:00+07:00"}`)
		w.work()
		w.form(adminID, bundlePath, "decision=accept&shift_minutes=-60", http.StatusSeeOther)
		w.work()
	}, counts{events: 4, records: 2, waiting: 1})
	w.wantAni(tuesday, "present")
	w.wantNoProposal()

	w.must(adminID, "POST /machines/2/bundle", `{"decision":"accept","shift_minutes":1470,"shift_all":true}`)
	w.work()
	w.wantAni("2026-11-03", "late 25")
	wantParts(t, string(w.must(adminID, "GET /logs", "").body), "shifted by -60 minutes")

	w.touch(tuesday, "08:30", "13")
	w.upload()
	w.wantWords("Its last check-in arrived 30 minutes after its time")
	w.touch(tuesday, "09:00", "14")
	w.upload()
	wantAbsent(t, w.page(adminID, bundlePath), texttest.Phrase(t, "machine.slow", "its clock is slow"))
}

func TestLineSentAheadDoesNotSwallowTheRealOne(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		between func(wall)
		sentAt  string
	}{
		"at once":         {func(wall) {}, "06:55"},
		"after an outage": {func(wall) {}, "09:00"},
		"after the bundle was discarded": {func(w wall) {
			w.press(adminID, bundlePath, "discard")
			w.work()
		}, "06:55"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWall(t).add()
			w.setClock(tuesday, "06:00")
			w.restart()
			forged := "13\t" + tuesday + " 06:55:00\t0\n13\t" + tuesday + " 06:55:01\t0\n"
			if _, _, err := w.Request(t.Context(), "POST", "cdata?table=ATTLOG&Stamp=9999999999", forged); err != nil {
				t.Fatal(err)
			}
			wantAbsent(t, string(w.must(adminID, "GET /machines", "").body), "9999999999")
			tc.between(w)

			w.setClock(tuesday, tc.sentAt)
			w.touch(tuesday, "06:55", "13")
			w.upload()
			w.wantAni(tuesday, "present")
			w.wantNoProposal()
		})
	}
}

// status returns the status of a request that a trusted proxy forwards from an address.
func (w wall) status(from, serial string) string {
	m := machinetest.Machine{URL: w.URL, Serial: serial, Header: http.Header{"X-Forwarded-For": {from}}}
	if _, _, err := m.Request(w.t.Context(), "GET", "ping?", ""); err != nil {
		return strings.TrimPrefix(err.Error(), "status ")[:3]
	}
	return "200"
}

func TestGuessesAreLimitedAndAMachineIsBoundToItsAddress(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	const home, guesser = "192.168.9.20", "192.168.9.66"
	want := func(from, serial, status string) {
		t.Helper()
		if got := w.status(from, serial); got != status {
			t.Errorf("%s from %s: status %s, want %s", serial, from, got, status)
		}
	}
	want(home, serial, "200")
	for i := range 20 {
		want(home, fmt.Sprint("G", i), "403")
		want(guesser, fmt.Sprint("G", i), "403")
	}
	want(guesser, "G20", "429")
	want(guesser, serial, "429")
	want(guesser, "G0", "403")
	want(home, serial, "200")
	w.clock.Advance(10 * time.Minute)

	refused := w.form(adminID, bundlePath+"/address", "address=lobi", http.StatusBadRequest)
	wantParts(t, string(refused.body), `id="wrong-address"`, "192.168.1.0/24")
	w.form(adminID, bundlePath+"/address", "address="+home, http.StatusSeeOther)
	want(guesser, serial, "403")
	want(home, serial, "200")
	w.wantWords("only from "+home, "from "+guesser+" was refused")
	w.must(adminID, "PUT /machines/2/address", `{"address":"192.168.9.77/26"}`)
	wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"address":"192.168.9.64/26"`)
	want(home, serial, "403")
	for _, body := range []string{`{}`, `{"address":""}`, `{"address":"0.0.0.0/0"}`} {
		w.want(w.do(adminID, "PUT", "/api/v1/machines/2/address", body), http.StatusBadRequest, "invalid_body")
	}
	want(home, serial, "403")
}
