package devices_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// storeFile previews a file with the choices of a form, stores it, and returns the words of the report.
func storeFile(w world.Wall, file, choices string) string {
	w.T.Helper()
	page := w.Do(world.AdminID, "POST", world.BundlePath+"/files", world.OnlyFile(file), "Content-Type",
		world.UploadMedia)
	return storeFrom(w, page.Header.Get("Location"), choices)
}

// storeFrom stores a file whose first preview is at an address.
func storeFrom(w world.Wall, page, choices string) string {
	w.T.Helper()
	for _, form := range []string{choices, "apply=on"} {
		w.Work()
		page = w.Form(world.AdminID, page, form, http.StatusSeeOther).Header.Get("Location")
	}
	w.Work()
	return world.WordsOf(w.Page(world.AdminID, page))
}

func TestLineOfAFileNeverWaitsWithoutItsTimeCorrection(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Tuesday, "09:00")
	w.TouchAt("2026-11-02", "07:55", "13")
	w.TouchAt(world.Tuesday, "07:55", "99")
	w.TouchAt(world.Tuesday, "07:55", "11") // the administrator's own
	w.WantChange(func() {
		world.WantParts(t, storeFile(w, w.Attlog(), "shift_minutes=-60"), "Waiting 0", "Not stored: 3",
			"the same shift")
	}, world.Counts{Events: 1})

	w.SetPIN(world.AniID, "99")
	storeFile(w, w.Attlog(), "shift_minutes=-60")
	w.WantAni(world.Tuesday, "present")
}

func TestPaddedPINOfAFileWaitsForNobodyElse(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Tuesday, "09:00")
	w.SetPIN(world.BudiID, "00000013")
	w.TouchAt(world.Tuesday, "06:55", "13")
	w.WantChange(func() {
		world.WantParts(t, storeFile(w, w.AGL(), "shift_minutes=0"), "Not stored: 1", "matches several people")
	}, world.Counts{Events: 1})
}

func TestOrderOfDayAndMonthOfAFileCanBeStated(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.SetClock(world.Tuesday, "09:00")
	const file, path = "13\t03-11-2026 06:55:00\n", "/api/v1/machines/2/files?dry_run=true&since=2026-01-01"
	send := func(query string) world.Reply {
		return w.Do(world.AdminID, "POST", path+query, file, "Content-Type", "text/csv")
	}
	w.WantPage(send(""), http.StatusBadRequest, "state their order")
	w.Want(send("&order=year"), http.StatusBadRequest, "invalid_query")
	job := send("&order=day")
	w.Work()
	w.WantPage(w.Get(world.AdminID, job.Header.Get("Location")+"/result"), http.StatusOK,
		`"first":"2026-11-03 06:55:00"`)

	post := func(order string) world.Reply {
		form := "--grenze\r\nContent-Disposition: form-data; name=order\r\n\r\n" + order + "\r\n" + world.OnlyFile(file)
		return w.Do(world.AdminID, "POST", world.BundlePath+"/files", form, "Content-Type", world.UploadMedia)
	}
	w.WantPage(post(""), http.StatusBadRequest, "pilih urutannya", `name="order"`)
	preview := post("day").Header.Get("Location")
	world.WantParts(t, storeFrom(w, preview, "shift_minutes=0&since=2026-11-01"), "2026-11-03 06:55:00")
	w.WantAni("2026-11-03", "present")
}
