package world

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// Submit sends a form in English, and checks the status of the response.
func (s School) Submit(who int, path, body string, status int) Reply {
	s.T.Helper()
	r := s.Do(who, "POST", path, body, "Content-Type", FormMedia, "Accept-Language", "en")
	s.Want(r, status, "")
	return r
}

// MessageAfter returns the success message of a form.
func (s School) MessageAfter(who int, r Reply) string {
	s.T.Helper()
	_, message, _ := strings.Cut(string(s.Follow(who, r).Bytes), `<p class="done" role="status"`)
	message, _, _ = strings.Cut(message, "</p>")
	return WordsOf("<p" + message)
}

func (s School) WantEntries(want string) {
	s.T.Helper()
	if got := fmt.Sprint(IDs(s.Must(AdminID, "GET /special-days", ""), "name")); got != want {
		s.T.Errorf("the calendar has %s, want %s", got, want)
	}
}

const LastFriday = "2026-11-20"

// AddDepartment adds a department whose members have been in it since 1 November, and returns its id.
func (s School) AddDepartment(name, users string) any {
	s.T.Helper()
	id := s.Must(AdminID, "POST /groups", fmt.Sprintf(`{"name":%q,"kind":"department"}`, name)).Doc["id"]
	s.Must(AdminID, fmt.Sprintf("POST /groups/%v/join", id), `{"users":[`+users+`],"since":"2026-11-01"}`)
	return id
}

// AssignHours gives a target, such as "group_id":2, one session on all days.
func (s School) AssignHours(target, start, end string) {
	s.T.Helper()
	day := fmt.Sprintf(`[{"start":%q,"end":%q}]`, start, end)
	week := `{"name":"Lain","since":"2026-11-01","week":[` + strings.Repeat(day+",", 6) + day + `]}`
	id := s.Must(AdminID, "POST /schedules", week).Doc["id"]
	s.Must(AdminID, "POST /assignments", fmt.Sprintf(`{%s,"schedule_id":%v,"since":"2026-11-01"}`, target, id))
}

func (s School) WantDayMarks(user int, day, want string) {
	s.T.Helper()
	if got := s.DayMarks(fmt.Sprintf("user_id=%d&date=%s", user, day)); got != want {
		s.T.Errorf("user %d on %s: %q, want %q", user, day, got, want)
	}
}

const ClassHours, AnisHours = "/admin/hours/own?group_id=1", "/admin/hours/own?user_id=3"

// SessionForm returns the fields of a session from Monday to Friday.
func SessionForm(number int, start, end string) string {
	fields := "N.start=" + start + "&N.end=" + end + "&N.tolerance=10&" +
		"N.day.0=on&N.day.1=on&N.day.2=on&N.day.3=on&N.day.4=on&"
	return strings.ReplaceAll(fields, "N", fmt.Sprint(number))
}

func (s School) WantCount(collection string, want int) {
	s.T.Helper()
	if got, _ := s.Must(AdminID, "GET /"+collection, "").Doc["items"].([]any); len(got) != want {
		s.T.Errorf("%d %s, want %d: %v", len(got), collection, want, got)
	}
}

// WeekForm has school on Monday, Tuesday and Friday.
const WeekForm = "since=2026-11-23&start=06:30&tolerance=15&absent_from=07:30&" +
	"pick.0=on&end.0=14:15&pick.1=on&end.1=14:15&end.2=&pick.4=on&end.4=11:00"

const Holidays = "tanggal,nama\n" +
	"2026-11-20,Libur Lalu\n2026-11-24,Libur Guru\n27/11/2026,Libur Pilkada\nbesok,Salah\n"

func CalendarUpload(file string) string {
	return "--grenze\r\nContent-Disposition: form-data; name=calendar\r\n\r\n" + file + "\r\n--grenze--\r\n"
}

var closedMonthBoxes = regexp.MustCompile(`<input type="checkbox" name="(closed\.[\d-]+)"`)

// Confirm sends a form that changes past days, and accepts the question with all its months. It returns the question.
func (s School) Confirm(who int, path, body string) (asked string) {
	s.T.Helper()
	before := s.Node.Proposals()
	r := s.Do(who, "POST", path, body, "Content-Type", FormMedia, "Accept-Language", "en")
	s.Want(r, http.StatusOK, "")
	if s.Node.Proposals() != before {
		s.T.Errorf("%s was saved without a confirmation", body)
	}

	_, page, _ := strings.Cut(string(r.Bytes), "<main")
	fields := make(url.Values)
	for _, input := range Inputs.FindAllStringSubmatch(page, -1) {
		fields.Set(input[1], html.UnescapeString(input[2]))
	}
	for _, box := range closedMonthBoxes.FindAllStringSubmatch(page, -1) {
		s.Form(who, path, fields.Encode(), http.StatusOK)
		fields.Set(box[1], "on")
	}
	s.Form(who, path, fields.Encode(), http.StatusSeeOther)
	return WordsOf(page)
}
