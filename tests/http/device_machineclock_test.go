package http_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
)

// idle lets the machine poll for 90 seconds.
func (w wall) idle() {
	w.t.Helper()
	for range 10 {
		w.poll()
		w.clock.Advance(10 * time.Second)
	}
}

// newSlowWall returns a wall whose machine is a day behind, and has sent Ani's arrival of Tuesday at 06:55. She was
// sick on Monday.
func newSlowWall(t *testing.T, firmware machinetest.Firmware) wall {
	t.Helper()
	w := newWall(t).add()
	w.Firmware = firmware
	w.must(adminID, "POST /notes", `{"user_id":3,"first":"`+monday+`","code":"sick"}`)
	w.setClock(monday, "15:00")
	w.restart()
	w.idle()

	w.setClock(tuesday, "06:55") // The machine was off overnight.
	w.touch(monday, "06:55", "13")
	w.wantChange(w.upload, counts{waiting: 1})
	w.wantAni(monday, "sick")
	return w
}

func TestLinesOfASlowClockWaitForATimeCorrection(t *testing.T) {
	t.Parallel()
	for _, firmware := range []machinetest.Firmware{
		machinetest.Stamped, machinetest.Old, machinetest.Current, machinetest.AccessControl,
	} {
		t.Run(fmt.Sprint(firmware), func(t *testing.T) {
			w := newSlowWall(t, firmware)
			w.wantNoProposal() // A repeated upload is not a backlog, so the next line waits, too.
			w.touch(monday, "06:55", "14")
			w.wantChange(w.upload, counts{waiting: 2})

			w.wantWords("Unusable time 2")
			wantParts(t, w.page(adminID, bundlePath), `name="shift_minutes" type="number" value="1440"`)
			w.must(adminID, "POST /machines/2/bundle", `{"decision":"accept"}`)
			w.wantChange(w.work, counts{waiting: 2})

			w.form(adminID, bundlePath, "decision=accept&shift_minutes=1440", http.StatusSeeOther)
			w.wantChange(w.work, counts{events: 2, records: 2})
			w.wantAni(tuesday, "present")
			w.wantAni(monday, "sick")
			w.wantNoProposal()
		})
	}
}

func TestAdministratorConfirmsTheTimeOfAMisdatedLine(t *testing.T) {
	t.Parallel()
	w := newSlowWall(t, machinetest.Stamped)
	w.form(adminID, bundlePath, "decision=accept&shift_minutes=0", http.StatusSeeOther)
	w.wantChange(w.work, counts{events: 1, records: 1})
	w.wantAni(monday, "present came_although_excused")
}
