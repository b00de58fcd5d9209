package http_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"
)

// wantSarisRow checks the row of Sari's sheet for one day. It leaves out the date.
func (s school) wantSarisRow(day, want string) {
	s.t.Helper()
	rows := cellsOf(s.page(adminID, fmt.Sprintf("/timesheets?user_id=7&from=%s&to=%s", day, day)))
	if got := strings.Join(rows[1][1:], "|"); got != want {
		s.t.Errorf("%s: got %s, want %s", day, got, want)
	}
}

// readSarisCard lets the kiosk read Sari's card without a direction, and returns the look and the type of the result.
func (s school) readSarisCard(day, clock string) string {
	s.t.Helper()
	s.setClock(day, clock)
	return s.sendCard(uuid.NewString(), sariID, "")
}

func TestCardWithoutTheButtonEndsTheStay(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.pairKiosk()
	s.giveCard(sariID, fmt.Sprint(sariID))
	for _, card := range [][2]string{{"06:55", "in in"}, {"07:05", "again in"}, {"13:40", "stored in"}} {
		if got := s.readSarisCard(monday, card[0]); got != card[1] {
			t.Errorf("at %s the kiosk shows %s, want %s", card[0], got, card[1])
		}
	}
	s.wantSarisRow(monday, "H|06:55|||||not counted: 07:05, 13:40? · still at work")

	s.setClock(monday, "20:00")
	s.wantSarisRow(monday, "H|06:55|13:40|6:45||35|13:40 taken as departure?")
	wantParts(t, wordsOf(s.page(adminID, "/timesheets?"+staffNovember)), "on the sheets of: Sari (1)")
	wantParts(t, string(s.must(sariID, "GET /timesheets?"+sarisMonth, "").body), `"taken_as":"out"`, `"doubtful":1`)
	file := s.must(sariID, "GET /timesheets?format=csv&lang=en&"+sarisMonth, "").body
	wantParts(t, string(file), "06:55:00,13:40:00,13:40 taken as departure?", ",1,2026-11-01,2026-11-30")

	s.must(adminID, "POST /corrections", `{"user_id":7,"date":"`+monday+`","out":"13:40","reason":"Benar"}`)
	s.wantSarisRow(monday, "H|06:55|13:40|6:45||35|corrected")
}

func TestHoursOfADayOffCountAndCanBeCorrected(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.pairKiosk()
	s.giveCard(sariID, fmt.Sprint(sariID))
	s.readSarisCard(sunday, "08:00")
	s.readSarisCard(sunday, "11:00")
	s.wantSarisRow(sunday, "|08:00|11:00|3:00|||Day off · 11:00 taken as departure?")

	s.setClock(sunday, "20:00")
	path := "/people/7/days/" + sunday
	page := s.page(adminID, path)
	wantParts(t, page, `name="out"`, `name="pick.in.`)
	if strings.Contains(page, `id="letter-1"`) {
		t.Error("a day off offers a letter")
	}
	form := url.Values{"session": {"1"}, "out": {"11:30"}, "reason": {"Rapat"}}
	s.form(adminID, path+"/corrections", form.Encode(), http.StatusSeeOther)
	s.wantSarisRow(sunday, "|08:00|11:30|3:30|||Day off · corrected")
}

func TestTimesheetOfAnyDates(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	s.must(adminID, "POST /closings", `{"group_id":3,"month":"2026-11"}`)
	const dates = "from=2026-11-26&to=2026-12-25"

	got := s.timesheets(sariID, "user_id=7&"+dates)[0]
	if len(got.Days) != 30 || got.Totals["work_days"] != 4 || got.Totals["worked_minutes"] != 150 || got.Changed {
		t.Errorf("got %+v", got)
	}
	wantParts(t, string(s.must(adminID, "GET /timesheets?"+dates, "").body),
		`"month":"","from":"2026-11-26","to":"2026-12-25"`)
	if whole := s.timesheets(sariID, "user_id=7&from=2026-11-01&to=2026-11-30")[0]; whole.Revision != 1 {
		t.Errorf("the dates of a closed month have revision %d", whole.Revision)
	}

	page := s.page(teacherID, "/timesheets?view=days&group_id=3&"+dates)
	wantParts(t, wordsOf(page), "Sari · 26 Nov 2026 – 25 Dec 2026", "Thu 26/11 D", "Tue 1/12 H 06:55")
	wantParts(t, page, "from=2026-12-26", "to=2027-01-25", "from=2026-10-26")
	for _, format := range []string{"csv", "xlsx"} {
		r := s.must(teacherID, "GET /timesheets?group_id=3&format="+format+"&"+dates, "")
		wantParts(t, r.Header.Get("Content-Disposition"), "timesheet-totals-2026-11-26-2026-12-25-group-3."+format)
	}

	for _, wrong := range []string{
		"from=2026-11-26", "to=2026-11-26", "from=2026-11-26&to=2026-11-25", "from=2026-01-01&to=2027-01-02",
		"from=26&to=2026-11-25", "month=2026-11&" + dates,
	} {
		s.want(s.send(adminID, "GET /timesheets?"+wrong, ""), http.StatusBadRequest, "")
		r := s.get(adminID, "/timesheets?"+wrong)
		if r.StatusCode != http.StatusBadRequest || !strings.Contains(string(r.body), `name="from"`) {
			t.Errorf("%s: the page has status %d, or lacks the form", wrong, r.StatusCode)
		}
	}
}

func TestBreakOfASchedule(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
	const noon = `[{"start":"12:00","end":"12:30"}]`
	hours := func(end string) string { return weekFrom("2026-11-01", `[{"start":"07:00","end":"`+end+`"}]`) }
	breaks := func(monday string) string { return `,"breaks":[` + monday + `,[],[],[],[],[],[]]` }
	const (
		whole    = "T|07:20|14:00|5:40|20|15|out 09:00–10:00"
		deducted = "T|07:20|14:00|5:10|20|15|out 09:00–10:00 · break 0:30"
	)

	r := s.must(adminID, "PATCH /schedules/1", "{"+hours("14:15")+breaks(noon)+"}")
	wantParts(t, string(r.body), breaks(noon))
	s.wantSarisRow(monday, deducted)
	wantParts(t, string(s.must(sariID, "GET /timesheets?"+sarisMonth, "").body), `"break_minutes":30`)

	// An API client that knows no breaks keeps them.
	s.must(adminID, "PATCH /schedules/1", "{"+hours("14:15")+"}")
	s.wantSarisRow(monday, deducted)
	for _, wrong := range []string{
		hours("12:15") + breaks(noon), hours("14:15") + breaks(`[{"start":"13:00","end":"12:00"}]`),
		hours("14:15") + breaks(`[{"start":"12:00"}]`), hours("14:15") + `,"breaks":[]`, breaks(noon)[1:],
	} {
		s.want(s.send(adminID, "PATCH /schedules/1", "{"+wrong+"}"), http.StatusBadRequest, "")
	}
	s.must(adminID, "PATCH /schedules/1", "{"+hours("14:15")+breaks("[]")+"}")
	s.wantSarisRow(monday, whole)
}

func TestFormsOfHoursHaveABreak(t *testing.T) {
	t.Parallel()
	s := newStaffWeek(t)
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
		r := s.form(adminID, "/admin/schedule", site+wrong, http.StatusBadRequest)
		wantParts(t, string(r.body), "Istirahat selesai setelah mulai")
	}

	s.confirm(adminID, "/admin/schedule", site+pause)
	s.wantSarisRow(monday, "T|07:20|14:00|5:10|20|15|out 09:00–10:00 · break 0:30")
	const friday = `name="break_start.4" value="11:30"`
	wantParts(t, s.page(adminID, "/admin/schedule"), `name="break_end" value="12:30"`, friday)
	wantParts(t, s.page(adminID, "/admin/hours/own?user_id=7"), friday)
	wantParts(t, wordsOf(s.page(adminID, "/admin/schedule")), "break 12:00–12:30", "break 11:30–13:00")

	s.form(adminID, "/admin/hours/own?user_id=7", own+"&break_start=01:00&break_end=01:30", http.StatusSeeOther)
	wantParts(t, s.lastFact("/schedules"), "25:00", "25:30")
	wantParts(t, s.page(adminID, "/admin/hours/own?user_id=7"), "break 01:00–01:30",
		`name="break_start" value="01:00"`)
}

func TestNewScheduleCanHaveABreak(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	const (
		week   = `"week":[[{"start":"07:00","end":"15:00"}],[],[],[],[],[],[]]`
		breaks = `"breaks":[[{"start":"12:00","end":"12:30"}],[],[],[],[],[],[]]`
	)
	created := s.must(adminID, "POST /schedules", `{"name":"Kantor","since":"`+monday+`",`+week+`,`+breaks+`}`)
	wantParts(t, string(created.body), breaks)
}
