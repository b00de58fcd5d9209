package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestLineOfAFileCountsOnceByAnyWay(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.SetClock(world.Tuesday, "08:00")
	w.TouchAt(world.Tuesday, "06:50", "14")
	w.UploadLines()
	w.TouchAt("2026-11-02", "07:25", "13")
	w.TouchAt(world.Tuesday, "06:55", "13")
	w.TouchAt(world.Tuesday, "06:56", "99")
	w.TouchAt(world.Tuesday, "06:57", "11") // the administrator's own
	send := func(query, file string, parts ...string) func() {
		return func() {
			job := w.Do(world.AdminID, "POST", "/api/v1/machines/2/files"+query, file, "Content-Type", "text/csv")
			w.Work()
			world.WantParts(t, string(w.Get(world.AdminID, job.Doc["status_url"].(string)+"/result").Bytes), parts...)
		}
	}
	w.WantChange(send("?dry_run=true&shift_minutes=-5", w.AGL()+"9\t1\t00000013\r\n",
		`"accepted":1,"known":1,"waiting":0,"unshifted":3,"ambiguous":0,"older":1,"unreadable":1`,
		`"first":"`+world.Tuesday+` 06:50:00"`,
		`"unknown_pins":["00000099"]`, `"line":7`, "has no readable date and time"), world.Counts{})

	post := func(file string) world.Reply {
		return w.Do(world.AdminID, "POST", world.BundlePath+"/files", world.OnlyFile(file),
			"Content-Type", world.UploadMedia, "Accept-Language", "en")
	}
	world.WantParts(t, world.WordsOf(string(post("name\nAni\n").Bytes)), "has no line with a PIN and a time",
		"reports do not work")
	preview := post(w.AGL()).Header.Get("Location")
	w.WantChange(w.Work, world.Counts{})
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, preview)), "Nothing is stored yet", "Counted 1",
		"Already known 1",
		"Waiting 3")
	w.WantChange(func() {
		w.Form(world.AdminID, preview, "apply=on", http.StatusSeeOther)
		w.Work()
	}, world.Counts{Events: 2, Records: 1, Waiting: 3})
	w.WantAni(world.Tuesday, "present")

	w.WantChange(w.UploadLines, world.Counts{Waiting: 3})
	send("?since=2026-11-01", w.Attlog(), `"accepted":1,"known":2,"waiting":2`)()
	w.WantAni("2026-11-02", "late 25")
}
