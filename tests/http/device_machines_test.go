package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestAcceptedBundleCountsAtItsOwnTimes(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add().Connect()
	w.SetClock(world.Monday, "07:00")
	for _, l := range [][3]string{
		{"2026-11-02", "06:55", "13"},
		{"2026-11-09", "07:25", "13"}, {"2026-11-09", "07:26", "13"}, {"2026-11-09", "14:20", "13"},
		{"2026-11-10", "06:55", "11"}, {"2026-11-20", "06:55", "15"}, {world.Tuesday, "06:55", "14"},
	} {
		w.TouchAt(l[0], l[1], l[2])
	}
	w.PowerCut()
	w.Touch("14")
	w.WantChange(w.UploadLines, world.Counts{Waiting: 8})
	w.SetClock(world.Tuesday, "07:00")
	world.WantParts(t, world.WordsOf(w.Page(world.AdminID, world.BundlePath)), "Ready to accept 4", "Unusable time 2", "Budi Machine's clock 1970-01-01 00:00:00")

	var job world.Reply
	w.WantChange(func() {
		job = w.Must(world.AdminID, "POST /machines/2/bundle", `{"decision":"accept","since":"2026-11-03"}`)
		w.Want(w.Send(world.AdminID, "POST /machines/2/bundle", `{"decision":"discard"}`), http.StatusConflict,
			"not_now")
		world.WantAbsent(t, w.Page(world.AdminID, world.BundlePath), texttest.English(t, "bundle.discard"))
		w.Work()
		w.Work() // a job may run twice
	}, world.Counts{Events: 4, Records: 2, Waiting: 5})
	world.WantParts(t, string(w.Get(world.AdminID, fmt.Sprint(job.Doc["status_url"], "/result")).Bytes),
		`{"waiting":5}`)
	w.WantAni("2026-11-09", "late 25")
	w.WantAni("2026-11-02", world.Unknown)

	w.SetPIN(world.CitraID, "15")
	w.WantChange(func() {
		w.Press(world.AdminID, world.BundlePath, "accept")
		w.Work()
	}, world.Counts{Events: 3, Records: 2, Waiting: 3})
	world.WantParts(t, string(w.Must(world.AdminID, "GET /logs", "").Bytes), "machine.bundle_accepted",
		`"by_machine":true`)
	w.WantNoProposal()
}

func TestDecisionLeavesLinesThatArrivedAfterThePage(t *testing.T) {
	t.Parallel()
	w := world.NewWall(t).Add()
	w.TouchAt("2026-11-02", "06:55", "13")
	w.UploadLines()
	seen := regexp.MustCompile(`name="received_until" value="([^"]+)"`).FindStringSubmatch(w.Page(world.AdminID, world.BundlePath))[1]
	w.Clock.Advance(time.Second)
	w.TouchAt("2026-11-01", "06:55", "13")
	w.UploadLines()
	w.WantChange(func() {
		w.Must(world.AdminID, "POST /machines/2/bundle", fmt.Sprintf(`{"decision":"discard","received_until":%q}`, html.UnescapeString(seen)))
		w.Work()
	}, world.Counts{Events: 1, Waiting: 1})
	w.Want(w.Send(world.AdminID, "POST /machines/1/bundle", `{"decision":"discard"}`), http.StatusNotFound, "not_found")
	w.Want(w.Send(world.AdminID, "POST /machines/2/bundle", `{"decision":"drop"}`), http.StatusBadRequest,
		"invalid_body")
}

func TestScheduleOfTheHolderDecidesTheDirection(t *testing.T) {
	t.Parallel()
	for direction, want := range map[string]string{"schedule": "in out in out", "button": "in in out in"} {
		w := world.NewWall(t)
		w.Must(world.AdminID, "POST /tokens", fmt.Sprintf(`{"name":"Lobi","scope":"machine","serial":%q,"direction":%q}`, world.Serial, direction))
		w.Must(world.AdminID, "POST /schedules", `{"name":"Pendek",`+world.WeekFrom("2026-11-01", `[{"start":"07:00","end":"10:00"}]`)+`}`)
		w.Must(world.AdminID, "POST /assignments", `{"to":"person","user_id":4,"schedule_id":2,"since":"2026-11-01"}`)
		w.SetClock(world.Monday, "15:00")
		w.TouchAt(world.Monday, "06:55", "14")
		w.TouchAt(world.Monday, "09:30", "14")
		w.TouchAt(world.Monday, "09:31", "13")
		w.TouchAt(world.Monday, "13:45", "13")
		var got []string
		w.Node.OnPropose = func(r cluster.Request) error {
			if b, ok := r.Command.Body.(attendance.CheckIn); ok {
				got = append(got, b.Kind.String())
			}
			return nil
		}
		if w.UploadLines(); strings.Join(got, " ") != want {
			t.Errorf("by %s: %v, want %s", direction, got, want)
		}
	}
}

// noMachine returns the probe of a route about a machine. Token 1 is another device.
func noMachine(path, body, media string) probe {
	return probe{path: path, body: body, media: media, want: []int{http.StatusNotFound}}
}
