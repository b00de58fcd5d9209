package reports_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/tests/http/world"
)

// readSarisCard lets the kiosk read Sari's card without a direction, and returns the look and the type of the result.
func readSarisCard(s world.School, day, clock string) string {
	s.T.Helper()
	s.SetClock(day, clock)
	return s.SendCard(uuid.NewString(), world.SariID, "")
}

func TestCardWithoutTheButtonEndsTheStay(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.PairKiosk()
	s.GiveCard(world.SariID, fmt.Sprint(world.SariID))
	for _, card := range [][2]string{{"06:55", "in in"}, {"07:05", "again in"}, {"13:40", "stored in"}} {
		if got := readSarisCard(s, world.Monday, card[0]); got != card[1] {
			t.Errorf("at %s the kiosk shows %s, want %s", card[0], got, card[1])
		}
	}
	s.WantSarisRow(world.Monday, "H|06:55|||||not counted: 07:05, 13:40? · still at work")

	s.SetClock(world.Monday, "20:00")
	s.WantSarisRow(world.Monday, "H|06:55|13:40|6:45||35|13:40 taken as departure?")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/timesheets?"+world.StaffNovember)),
		"on the sheets of: Sari (1)")
	world.WantParts(t, string(s.Must(world.SariID, "GET /timesheets?"+world.SarisMonth, "").Bytes), `"taken_as":"out"`,
		`"doubtful":1`)
	file := s.Must(world.SariID, "GET /timesheets?format=csv&lang=en&"+world.SarisMonth, "").Bytes
	world.WantParts(t, string(file), "06:55:00,13:40:00,13:40 taken as departure?", ",1,2026-11-01,2026-11-30")

	s.Must(world.AdminID, "POST /corrections", `{"user_id":7,"date":"`+world.Monday+`","out":"13:40","reason":"Benar"}`)
	s.WantSarisRow(world.Monday, "H|06:55|13:40|6:45||35|corrected")
}

func TestHoursOfADayOffCountAndCanBeCorrected(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.PairKiosk()
	s.GiveCard(world.SariID, fmt.Sprint(world.SariID))
	readSarisCard(s, world.Sunday, "08:00")
	readSarisCard(s, world.Sunday, "11:00")
	s.WantSarisRow(world.Sunday, "|08:00|11:00|3:00|||Day off · 11:00 taken as departure?")

	s.SetClock(world.Sunday, "20:00")
	path := "/people/7/days/" + world.Sunday
	page := s.Page(world.AdminID, path)
	world.WantParts(t, page, `name="out"`, `name="pick.in.`)
	if strings.Contains(page, `id="letter-1"`) {
		t.Error("a day off offers a letter")
	}
	form := url.Values{"session": {"1"}, "out": {"11:30"}, "reason": {"Rapat"}}
	s.Form(world.AdminID, path+"/corrections", form.Encode(), http.StatusSeeOther)
	s.WantSarisRow(world.Sunday, "|08:00|11:30|3:30|||Day off · corrected")
}

func TestTimesheetOfAnyDates(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	s.Must(world.AdminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
	const dates = "from=2026-11-26&to=2026-12-25"

	got := s.Timesheets(world.SariID, "user_id=7&"+dates)[0]
	if len(got.Days) != 30 || got.Totals["work_days"] != 4 || got.Totals["worked_minutes"] != 150 || got.Changed {
		t.Errorf("got %+v", got)
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /timesheets?"+dates, "").Bytes),
		`"month":"","from":"2026-11-26","to":"2026-12-25"`)
	if whole := s.Timesheets(world.SariID, "user_id=7&from=2026-11-01&to=2026-11-30")[0]; whole.Revision != 1 {
		t.Errorf("the dates of a closed month have revision %d", whole.Revision)
	}

	page := s.Page(world.TeacherID, "/timesheets?view=days&group_id=3&"+dates)
	world.WantParts(t, world.WordsOf(page), "Sari · 26 Nov 2026 – 25 Dec 2026", "Thu 26/11 D", "Tue 1/12 H 06:55")
	world.WantParts(t, page, "from=2026-12-26", "to=2027-01-25", "from=2026-10-26")
	for _, format := range []string{"csv", "xlsx"} {
		r := s.Must(world.TeacherID, "GET /timesheets?group_id=3&format="+format+"&"+dates, "")
		world.WantParts(t, r.Header.Get("Content-Disposition"),
			"timesheet-totals-2026-11-26-2026-12-25-group-3."+format)
	}

	for _, wrong := range []string{
		"from=2026-11-26", "to=2026-11-26", "from=2026-11-26&to=2026-11-25", "from=2026-01-01&to=2027-01-02",
		"from=26&to=2026-11-25", "month=2026-11&" + dates,
	} {
		s.Want(s.Send(world.AdminID, "GET /timesheets?"+wrong, ""), http.StatusBadRequest, "")
		r := s.Get(world.AdminID, "/timesheets?"+wrong)
		if r.StatusCode != http.StatusBadRequest || !strings.Contains(string(r.Bytes), `name="from"`) {
			t.Errorf("%s: the page has status %d, or lacks the form", wrong, r.StatusCode)
		}
	}
}

func TestFormsOfHoursHaveABreak(t *testing.T) {
	t.Parallel()
	s := world.NewStaffWeek(t)
	const (
		site = "since=2026-11-01&start=07:00&tolerance=10&absent_from=08:00" +
			"&pick.0=on&end.0=14:15&pick.3=on&end.3=11:00&pick.4=on&end.4=14:15"
		pause = "&break_start=12:00&break_end=12:30&break_start.4=11:30&break_end.4=13:00"
		own   = "since=2026-12-02&1.start=22:00&1.end=06:00&1.tolerance=10&1.day.0=on"
	)
	for _, wrong := range []string{
		"&break_start=12:00", "&break_start=15:00&break_end=16:00", "&break_start=13:00&break_end=12:00",
		"&break_start.3=12:00&break_end.3=13:00",
	} {
		r := s.Form(world.AdminID, "/admin/schedule", site+wrong, http.StatusBadRequest)
		world.WantParts(t, string(r.Bytes), "Istirahat selesai setelah mulai")
	}

	s.Confirm(world.AdminID, "/admin/schedule", site+pause)
	s.WantSarisRow(world.Monday, "T|07:20|14:00|5:10|20|15|out 09:00–10:00 · break 0:30")
	const friday = `name="break_start.4" value="11:30"`
	world.WantParts(t, s.Page(world.AdminID, "/admin/schedule"), `name="break_end" value="12:30"`, friday)
	world.WantParts(t, s.Page(world.AdminID, "/admin/hours/own?user_id=7"), friday)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/schedule")), "break 12:00–12:30",
		"break 11:30–13:00")

	s.Form(world.AdminID, "/admin/hours/own?user_id=7", own+"&break_start=01:00&break_end=01:30", http.StatusSeeOther)
	world.WantParts(t, s.LastFact("/schedules"), "25:00", "25:30")
	world.WantParts(t, s.Page(world.AdminID, "/admin/hours/own?user_id=7"), "break 01:00–01:30",
		`name="break_start" value="01:00"`)
}
