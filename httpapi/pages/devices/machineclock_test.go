package devices_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/tests/http/world"
)

// idle lets the machine poll for 90 seconds.
func idle(w world.Wall) {
	w.T.Helper()
	for range 10 {
		w.PollCommands()
		w.Clock.Advance(10 * time.Second)
	}
}

// newSlowWall returns a wall whose machine is a day behind, and has sent Ani's arrival of Tuesday at 06:55. She was
// sick on Monday.
func newSlowWall(t *testing.T, firmware machinetest.Firmware) world.Wall {
	t.Helper()
	w := world.NewWall(t).Add()
	w.Firmware = firmware
	w.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"`+world.Monday+`","code":"sick"}`)
	w.SetClock(world.Monday, "15:00")
	w.Restart()
	idle(w)

	w.SetClock(world.Tuesday, "06:55") // The machine was off overnight.
	w.TouchAt(world.Monday, "06:55", "13")
	w.WantChange(w.UploadLines, world.Counts{Waiting: 1})
	w.WantAni(world.Monday, "sick")
	return w
}

func TestLinesOfASlowClockWaitForATimeCorrection(t *testing.T) {
	t.Parallel()
	for _, firmware := range []machinetest.Firmware{
		machinetest.Stamped, machinetest.Old, machinetest.Current, machinetest.AccessControl,
	} {
		t.Run(fmt.Sprint(firmware), func(t *testing.T) {
			w := newSlowWall(t, firmware)
			w.WantNoProposal() // A repeated upload is not a backlog, so the next line waits, too.
			w.TouchAt(world.Monday, "06:55", "14")
			w.WantChange(w.UploadLines, world.Counts{Waiting: 2})

			w.WantWords("Unusable time 2")
			world.WantParts(t, w.Page(world.AdminID, world.BundlePath),
				`name="shift_minutes" type="number" value="1440"`)
			w.Must(world.AdminID, "POST /machines/2/bundle", `{"decision":"accept"}`)
			w.WantChange(w.Work, world.Counts{Waiting: 2})

			w.Form(world.AdminID, world.BundlePath, "decision=accept&shift_minutes=1440", http.StatusSeeOther)
			w.WantChange(w.Work, world.Counts{Events: 2, Records: 2})
			w.WantAni(world.Tuesday, "present")
			w.WantAni(world.Monday, "sick")
			w.WantNoProposal()
		})
	}
}

func TestAdministratorConfirmsTheTimeOfAMisdatedLine(t *testing.T) {
	t.Parallel()
	w := newSlowWall(t, machinetest.Stamped)
	w.Form(world.AdminID, world.BundlePath, "decision=accept&shift_minutes=0", http.StatusSeeOther)
	w.WantChange(w.Work, world.Counts{Events: 1, Records: 1})
	w.WantAni(world.Monday, "present came_although_excused")
}
