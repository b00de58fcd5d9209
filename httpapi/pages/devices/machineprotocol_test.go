package devices_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// request sends one request whose response the machine does not heed.
func request(w world.Wall, method, target, body string) string {
	w.T.Helper()
	text, _, err := w.Request(w.T.Context(), method, target, body)
	if err != nil {
		w.T.Fatal(err)
	}
	return text
}

func TestRequestForTheMemorySurvivesALostHandshake(t *testing.T) {
	t.Parallel()
	for _, confirms := range []bool{true, false} {
		w := world.NewWall(t).Add()
		w.SetClock(world.Monday, "08:00")
		w.TouchAt(world.Monday, "06:55", "13")
		w.Forget()
		request(w, "GET", "cdata?options=all", "")
		w.TouchAt(world.Monday, "07:00", "14")
		w.UploadLines()
		world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"memory":"wanted"`)

		if confirms {
			w.PollCommands()
			w.UploadLines()
		}
		for i := 0; i < 2 && !confirms && request(w, "GET", "getrequest?", "") != "OK"; i++ {
			w.Restart()
			w.UploadLines()
		}
		w.WantAni(world.Monday, "present")
		if w.PollCommands() != "" || w.Restart() != 0 {
			t.Errorf("confirms %t: it is asked again", confirms)
		}
		w.WantWords("has been asked for its whole memory")
	}
}

func TestInterruptedUploadKeepsTheRealLines(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Tuesday, "06:00")
	first, second := "14\t"+world.Tuesday+" 06:55:00\t0\n", "13\t"+world.Tuesday+" 06:55:01\t0\n"
	request(w, "POST", "cdata?table=ATTLOG", first+second)
	w.Press(world.AdminID, world.BundlePath, "discard")
	w.Work()

	w.SetClock(world.Tuesday, "06:56")
	request(w, "POST", "cdata?table=ATTLOG", first) // as far as the first attempt has come
	w.WantChange(func() { request(w, "POST", "cdata?table=ATTLOG", first+second) }, world.Counts{Events: 1, Records: 1})
}

func TestMachineStoredWithoutARequestIsAskedOnlyOnDemand(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.TouchAt("2026-11-02", "06:55", "13")
	w.UploadLines()
	if err := w.Node.Machine.State().Update(func(tx *store.Tx) error {
		return tx.PutMemory(2, attendance.Memory{})
	}); err != nil {
		t.Fatal(err)
	}
	if w.PollCommands() != "" || w.Restart() != 0 {
		t.Error("the upgrade has asked for the memory")
	}

	w.Must(world.AdminID, "POST /machines/2/read-again", "")
	w.Firmware = machinetest.AccessControl // it does not know the command
	if first, second := w.PollCommands(), w.PollCommands(); first != "CHECK" || second != "" {
		t.Errorf("commands %q and %q, want CHECK once", first, second)
	}
	w.WantWords("It refuses to send its memory")
}

func TestTerminalForAccessControlChecksInWhomItAdmits(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.Firmware = machinetest.AccessControl
	w.SetClock(world.Tuesday, "06:56")
	w.SetPIN(world.AniID, "00013")
	w.Restart()
	w.TouchAt(world.Tuesday, "06:55", "13")
	w.Event(206, "0")
	w.Event(23, "14")
	w.WantChange(w.UploadLines, world.Counts{Events: 1, Records: 1})
	w.WantAni(world.Tuesday, "present")
	w.WantWords("access-control mode", "The door refused the last person (event 23)")
	world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"access_control":true`)

	w.SetPIN(world.CitraID, "013")
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, "/admin/tokens")), "PINs that differ only by zeros",
		"PIN 013", "PIN 00013")
	w.TouchAt(world.Tuesday, "06:56", "13")
	w.WantChange(w.UploadLines, world.Counts{Events: 1, Reviews: 1})

	world.WantAbsent(t, w.Page(world.AdminID, "/admin/tokens"), texttest.English(t, "machine.silent"))
	w.SetClock(world.Tuesday, "07:02")
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, "/admin/tokens")), "Lobi Offline",
		"Check its power and its network")
}

func TestLineSentAheadDoesNotSwallowTheRealOne(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		between func(world.Wall)
		sentAt  string
	}{
		"at once":         {func(world.Wall) {}, "06:55"},
		"after an outage": {func(world.Wall) {}, "09:00"},
		"after the bundle was discarded": {func(w world.Wall) {
			w.Press(world.AdminID, world.BundlePath, "discard")
			w.Work()
		}, "06:55"},
	} {
		t.Run(name, func(t *testing.T) {
			w := world.NewWall(t).Add()
			w.SetClock(world.Tuesday, "06:00")
			w.Restart()
			forged := "13\t" + world.Tuesday + " 06:55:00\t0\n13\t" + world.Tuesday + " 06:55:01\t0\n"
			if _, _, err := w.Request(t.Context(), "POST", "cdata?table=ATTLOG&Stamp=9999999999", forged); err != nil {
				t.Fatal(err)
			}
			world.WantAbsent(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), "9999999999")
			tc.between(w)

			w.SetClock(world.Tuesday, tc.sentAt)
			w.TouchAt(world.Tuesday, "06:55", "13")
			w.UploadLines()
			w.WantAni(world.Tuesday, "present")
			w.WantNoProposal()
		})
	}
}
