package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func setMeta(w world.Wall, change func(*store.Meta)) {
	w.T.Helper()
	if err := w.Node.Machine.State().Update(func(tx *store.Tx) error {
		tx.SetMeta(change)
		return nil
	}); err != nil {
		w.T.Fatal(err)
	}
}

func TestEachFirmwareIsAskedOnceForItsMemory(t *testing.T) {
	t.Parallel()
	for _, firmware := range []machinetest.Firmware{machinetest.Old, machinetest.Current, machinetest.AccessControl} {
		w := world.NewWall(t).Add()
		w.Firmware = firmware
		w.SetClock(world.Monday, "15:00")
		for i, cause := range []func(){
			func() {}, // it is new
			func() { w.Form(world.AdminID, world.BundlePath+"/read-again", "", http.StatusSeeOther) },
			func() { w.Must(world.AdminID, "POST /machines/2/read-again", "") },
			func() { setMeta(w, func(m *store.Meta) { m.Epoch += 2 }) }, // a restore
			func() {
				w.Must(world.AdminID, "DELETE /tokens/2", "")
				w.Add()
			},
		} {
			// Another server has confirmed a line. The next one arrives before the machine asks for commands.
			w.TouchAt(world.Monday, fmt.Sprintf("%02d:00", 6+i), "13")
			w.Forget()
			cause()
			w.TouchAt(world.Monday, fmt.Sprintf("%02d:30", 6+i), "14")
			w.UploadLines()
			world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"memory":"wanted"`)

			got := w.Change(func() {
				if w.PollCommands() == "" {
					t.Errorf("firmware %d, cause %d: no command", firmware, i)
				}
				w.UploadLines()
			})
			if got.Events != 1 || w.PollCommands() != "" || w.Restart() != 0 || w.PollCommands() != "" {
				t.Errorf("firmware %d, cause %d: %+v, or it is asked again", firmware, i, got)
			}
		}
		w.WantWords("has been asked for its whole memory")
		w.WantAni(world.Monday, "present")
	}
}

func TestLinesOfAFastClockAreCorrectedAndCountOnce(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.TouchAt("2026-11-02", "06:55", "13")
	w.SetClock(world.Tuesday, "06:55")
	w.TouchAt(world.Tuesday, "07:55", "13")
	w.TouchAt(world.Tuesday, "07:55", "14")
	w.WantChange(w.UploadLines, world.Counts{Waiting: 3})
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, "/admin/tokens")), "Its clock is 60 minutes fast")
	world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"clock_ahead_minutes":60`)

	w.SetClock(world.Tuesday, "09:00")
	w.WantNoProposal() // their time has passed, and they still wait
	w.WantWords("The clock was 60 minutes fast 2")
	world.WantParts(t, w.Page(world.AdminID, world.BundlePath), `name="shift_minutes" type="number" value="-60"`)
	w.Form(world.AdminID, world.BundlePath, "decision=accept&shift_minutes=1h", http.StatusBadRequest)
	w.WantChange(func() {
		w.Must(world.AdminID, "POST /machines/2/bundle",
			`{"decision":"accept","shift_minutes":-70,"received_since":"`+world.Tuesday+`T07:00:00+07:00"}`)
		w.Work()
		w.Form(world.AdminID, world.BundlePath, "decision=accept&shift_minutes=-60", http.StatusSeeOther)
		w.Work()
	}, world.Counts{Events: 4, Records: 2, Waiting: 1})
	w.WantAni(world.Tuesday, "present")
	w.WantNoProposal()

	w.Must(world.AdminID, "POST /machines/2/bundle", `{"decision":"accept","shift_minutes":1470,"shift_all":true}`)
	w.Work()
	w.WantAni("2026-11-03", "late 25")
	world.WantParts(t, string(w.Must(world.AdminID, "GET /logs", "").Bytes), "shifted by -60 minutes")

	w.TouchAt(world.Tuesday, "08:30", "13")
	w.UploadLines()
	w.WantWords("Its last check-in arrived 30 minutes after its time")
	w.TouchAt(world.Tuesday, "09:00", "14")
	w.UploadLines()
	world.WantAbsent(t, w.Page(world.AdminID, world.BundlePath),
		texttest.Phrase(t, "machine.slow", "its clock is slow"))
}

// statusFrom returns the status of a request that a trusted proxy forwards from an address.
func statusFrom(w world.Wall, from, serial string) string {
	m := machinetest.Machine{URL: w.URL, Serial: serial, Header: http.Header{"X-Forwarded-For": {from}}}
	if _, _, err := m.Request(w.T.Context(), "GET", "ping?", ""); err != nil {
		return strings.TrimPrefix(err.Error(), "status ")[:3]
	}
	return "200"
}

func TestGuessesAreLimitedAndAMachineIsBoundToItsAddress(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	const home, guesser = "192.168.9.20", "192.168.9.66"
	want := func(from, serial, status string) {
		t.Helper()
		if got := statusFrom(w, from, serial); got != status {
			t.Errorf("%s from %s: status %s, want %s", serial, from, got, status)
		}
	}
	want(home, world.Serial, "200")
	for i := range 20 {
		want(home, fmt.Sprint("G", i), "403")
		want(guesser, fmt.Sprint("G", i), "403")
	}
	want(guesser, "G20", "429")
	want(guesser, world.Serial, "429")
	want(guesser, "G0", "403")
	want(home, world.Serial, "200")
	w.Clock.Advance(10 * time.Minute)

	refused := w.Form(world.AdminID, world.BundlePath+"/address", "address=lobi", http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `id="wrong-address"`, "192.168.1.0/24")
	w.Form(world.AdminID, world.BundlePath+"/address", "address="+home, http.StatusSeeOther)
	want(guesser, world.Serial, "403")
	want(home, world.Serial, "200")
	w.WantWords("only from "+home, "from "+guesser+" was refused")
	w.Must(world.AdminID, "PUT /machines/2/address", `{"address":"192.168.9.77/26"}`)
	world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"address":"192.168.9.64/26"`)
	want(home, world.Serial, "403")
	for _, body := range []string{`{}`, `{"address":""}`, `{"address":"0.0.0.0/0"}`} {
		w.Want(w.Do(world.AdminID, "PUT", "/api/v1/machines/2/address", body), http.StatusBadRequest, "invalid_body")
	}
	want(home, world.Serial, "403")
}
