package devices_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestLinesFromANewAddressWaitUntilOnePressConfirmsIt(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	const old, moved = "203.0.113.7", "203.0.113.80"
	const warning = `data-warning="machine_moved"`
	w.SetClock(world.Tuesday, "06:40")
	w.Header = http.Header{"X-Forwarded-For": {old}}
	w.Restart()

	w.SetClock(world.Tuesday, "06:50")
	w.Header.Set("X-Forwarded-For", moved)
	w.TouchAt(world.Tuesday, "06:50", "13")
	refused := w.Change(func() {
		if err := w.Upload(t.Context()); err == nil {
			t.Error("the upload was acknowledged")
		}
	})
	if refused != (world.Counts{}) {
		t.Errorf("the refused upload has changed %+v", refused)
	}
	home := w.Page(world.AdminID, "/admin")
	world.WantParts(t, home, warning, `href="/admin/tokens#machines"`)
	world.WantNone(t, home, `data-warning="gate_silent"`)
	world.WantParts(t, string(w.Must(world.AdminID, "GET /machines", "").Bytes), `"address":"`+old,
		`"new_address":"`+moved)
	for _, path := range []string{"/admin/tokens", world.BundlePath} {
		world.WantParts(t, w.Page(world.AdminID, path), `name="address" value="`+moved+`"`,
			`name="address" value="203.0.0.0/16"`)
	}

	w.SetClock(world.Tuesday, "09:00")
	w.Form(world.AdminID, world.BundlePath+"/address", "return=/admin/tokens&address="+moved, http.StatusSeeOther)
	if got := w.Change(w.UploadLines); got.Records != 1 || got.Waiting != 0 {
		t.Errorf("the upload has changed %+v, want one record", got)
	}
	w.Clock.Advance(time.Minute)
	world.WantNone(t, w.Page(world.AdminID, "/admin"), warning)
}
