package http_test

import (
	"net/http"
	"testing"
)

func TestLineOfAFileCountsOnceByAnyWay(t *testing.T) {
	t.Parallel()
	w := newWall(t).add().connect()
	w.setClock(tuesday, "08:00")
	w.touch(tuesday, "06:50", "14")
	w.upload()
	w.touch("2026-11-02", "07:25", "13")
	w.touch(tuesday, "06:55", "13")
	w.touch(tuesday, "06:56", "99")
	w.touch(tuesday, "06:57", "11") // the administrator's own
	send := func(query, file string, parts ...string) func() {
		return func() {
			job := w.do(adminID, "POST", "/api/v1/machines/2/files"+query, file, "Content-Type", "text/csv")
			w.work()
			wantParts(t, string(w.get(adminID, job.doc["status_url"].(string)+"/result").body), parts...)
		}
	}
	w.wantChange(send("?dry_run=true&shift_minutes=-5", w.AGL()+"9\t1\t00000013\r\n",
		`"accepted":1,"known":1,"waiting":0,"unshifted":3,"ambiguous":0,"older":1,"unreadable":1`,
		`"first":"`+tuesday+` 06:50:00"`,
		`"unknown_pins":["00000099"]`, `"line":7`, "has no readable date and time"), counts{})

	post := func(file string) reply {
		return w.do(adminID, "POST", bundlePath+"/files", onlyFile(file),
			"Content-Type", uploadMedia, "Accept-Language", "en")
	}
	wantParts(t, wordsOf(string(post("name\nAni\n").body)), "has no line with a PIN and a time", "reports do not work")
	preview := post(w.AGL()).Header.Get("Location")
	w.wantChange(w.work, counts{})
	wantParts(t, wordsOf(w.page(adminID, preview)), "Nothing is stored yet", "Counted 1", "Already known 1",
		"Waiting 3")
	w.wantChange(func() {
		w.form(adminID, preview, "apply=on", http.StatusSeeOther)
		w.work()
	}, counts{events: 2, records: 1, waiting: 3})
	w.wantAni(tuesday, "present")

	w.wantChange(w.upload, counts{waiting: 3})
	send("?since=2026-11-01", w.Attlog(), `"accepted":1,"known":2,"waiting":2`)()
	w.wantAni("2026-11-02", "late 25")
}

// storeFile previews a file with the choices of a form, stores it, and returns the words of the report.
func (w wall) storeFile(file, choices string) string {
	w.t.Helper()
	page := w.do(adminID, "POST", bundlePath+"/files", onlyFile(file), "Content-Type", uploadMedia)
	return w.storeFrom(page.Header.Get("Location"), choices)
}

// storeFrom stores a file whose first preview is at an address.
func (w wall) storeFrom(page, choices string) string {
	w.t.Helper()
	for _, form := range []string{choices, "apply=on"} {
		w.work()
		page = w.form(adminID, page, form, http.StatusSeeOther).Header.Get("Location")
	}
	w.work()
	return wordsOf(w.page(adminID, page))
}

func TestLineOfAFileNeverWaitsWithoutItsTimeCorrection(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(tuesday, "09:00")
	w.touch("2026-11-02", "07:55", "13")
	w.touch(tuesday, "07:55", "99")
	w.touch(tuesday, "07:55", "11") // the administrator's own
	w.wantChange(func() {
		wantParts(t, w.storeFile(w.Attlog(), "shift_minutes=-60"), "Waiting 0", "Not stored: 3", "the same shift")
	}, counts{events: 1})

	w.setPIN(aniID, "99")
	w.storeFile(w.Attlog(), "shift_minutes=-60")
	w.wantAni(tuesday, "present")
}

func TestPaddedPINOfAFileWaitsForNobodyElse(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(tuesday, "09:00")
	w.setPIN(budiID, "00000013")
	w.touch(tuesday, "06:55", "13")
	w.wantChange(func() {
		wantParts(t, w.storeFile(w.AGL(), "shift_minutes=0"), "Not stored: 1", "matches several people")
	}, counts{events: 1})
}

func TestOrderOfDayAndMonthOfAFileCanBeStated(t *testing.T) {
	t.Parallel()
	w := newWall(t).add()
	w.setClock(tuesday, "09:00")
	const file, path = "13\t03-11-2026 06:55:00\n", "/api/v1/machines/2/files?dry_run=true&since=2026-01-01"
	send := func(query string) reply { return w.do(adminID, "POST", path+query, file, "Content-Type", "text/csv") }
	w.wantPage(send(""), http.StatusBadRequest, "state their order")
	w.want(send("&order=year"), http.StatusBadRequest, "invalid_query")
	job := send("&order=day")
	w.work()
	w.wantPage(w.get(adminID, job.Header.Get("Location")+"/result"), http.StatusOK, `"first":"2026-11-03 06:55:00"`)

	post := func(order string) reply {
		form := "--grenze\r\nContent-Disposition: form-data; name=order\r\n\r\n" + order + "\r\n" + onlyFile(file)
		return w.do(adminID, "POST", bundlePath+"/files", form, "Content-Type", uploadMedia)
	}
	w.wantPage(post(""), http.StatusBadRequest, "pilih urutannya", `name="order"`)
	preview := post("day").Header.Get("Location")
	wantParts(t, w.storeFrom(preview, "shift_minutes=0&since=2026-11-01"), "2026-11-03 06:55:00")
	w.wantAni("2026-11-03", "present")
}

// onlyFile returns a form of the type uploadMedia with a file.
func onlyFile(content string) string {
	return "--grenze\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n" + content + "\r\n--grenze--\r\n"
}
