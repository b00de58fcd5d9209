package http_test

import (
	"net/http"
	"testing"
	"time"
)

func TestLinesFromANewAddressWaitUntilOnePressConfirmsIt(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	const old, moved = "203.0.113.7", "203.0.113.80"
	const warning = `data-warning="machine_moved"`
	w.setClock(tuesday, "06:40")
	w.Header = http.Header{"X-Forwarded-For": {old}}
	w.restart()

	w.setClock(tuesday, "06:50")
	w.Header.Set("X-Forwarded-For", moved)
	w.touch(tuesday, "06:50", "13")
	refused := w.change(func() {
		if err := w.Upload(t.Context()); err == nil {
			t.Error("the upload was acknowledged")
		}
	})
	if refused != (counts{}) {
		t.Errorf("the refused upload has changed %+v", refused)
	}
	home := w.page(adminID, "/admin")
	wantParts(t, home, warning, `href="/admin/tokens#machines"`)
	wantNone(t, home, `data-warning="gate_silent"`)
	wantParts(t, string(w.must(adminID, "GET /machines", "").body), `"address":"`+old, `"new_address":"`+moved)
	for _, path := range []string{"/admin/tokens", bundlePath} {
		wantParts(t, w.page(adminID, path), `name="address" value="`+moved+`"`, `name="address" value="203.0.0.0/16"`)
	}

	w.setClock(tuesday, "09:00")
	w.form(adminID, bundlePath+"/address", "return=/admin/tokens&address="+moved, http.StatusSeeOther)
	if got := w.change(w.upload); got.records != 1 || got.waiting != 0 {
		t.Errorf("the upload has changed %+v, want one record", got)
	}
	w.clock.Advance(time.Minute)
	wantNone(t, w.page(adminID, "/admin"), warning)
}
