package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
)

// travelTo sets the clock to the morning of a day, however far, and keeps the administrator and the teacher signed in.
func (s school) travelTo(day string) {
	s.t.Helper()
	s.setClock(day, "07:00")
	s.token[adminID], s.token[teacherID] = s.longToken(adminID), s.longToken(teacherID)
}

// wantOverview checks whether the teacher is the principal on a day.
func (s school) wantOverview(day string, want bool) {
	s.t.Helper()
	s.travelTo(day)
	if got := strings.Contains(s.page(teacherID, "/me"), `href="/timesheets"`); got != want {
		s.t.Errorf("%s: the teacher is the principal: %t, want %t", day, got, want)
	}
}

func TestDutyWithoutAnEndLastsUntilItIsEnded(t *testing.T) {
	t.Parallel()
	const form = "user_id=2&kind=principal&weekday=0&last=&first=" + monday
	s := newSchool(t)
	s.form(adminID, "/admin/duties", form, http.StatusSeeOther)
	s.wantWords(adminID, "/admin/duties", "Principal · Every day · from 23 Nov 2026", "!9999")
	s.wantOverview(tuesday, true)
	s.wantOverview("2029-03-05", true)

	s.form(adminID, "/admin/duties/end", "end=1", http.StatusSeeOther)
	s.wantOverview("2029-03-05", false)
	s.wantWords(adminID, "/admin/duties", "23 Nov 2026 – 4 Mar 2029")
}

func TestDutyWithoutALastDayInTheAPILastsOneDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("principal")
	s.wantOverview(monday, true)
	s.wantOverview(tuesday, false)
}

var vacancyPattern = regexp.MustCompile(`name="first\.([\w.]+)" value="([\d-]+)"`)

// vacancies returns the first day of each vacancy, by its key.
func (s school) vacancies() map[string]string {
	s.t.Helper()
	all := make(map[string]string)
	for _, m := range vacancyPattern.FindAllStringSubmatch(s.page(adminID, "/admin/duties"), -1) {
		all[m[1]] = m[2]
	}
	return all
}

func TestOneFormFillsAllOpenDuties(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/duties/fill", "teacher.principal.0.0=", http.StatusBadRequest)

	var fields []string
	for key, first := range s.vacancies() {
		if key != "counsellor.0.0" {
			fields = append(fields, fmt.Sprintf("teacher.%s=2&first.%[1]s=%s", key, first))
		}
	}
	s.form(adminID, "/admin/duties/fill", strings.Join(fields, "&"), http.StatusSeeOther)
	if got := fmt.Sprint(s.vacancies()); got != "map[counsellor.0.0:"+monday+"]" {
		t.Errorf("still open: %s", got)
	}
	s.wantWords(adminID, "/admin/duties", "Front desk · Every Friday · from 23 Nov 2026")
}

func TestDutyLapsesUnlessItHasASuccessorOnTheNextSchoolDay(t *testing.T) {
	t.Parallel()
	const duty = `{"user_id":2,"kind":"front_desk","weekday":1,"first":%q,"last":%q}`
	const holidays = `{"name":"Libur","kind":"off","first":"2027-06-28","last":"2027-07-11"}`
	for name, c := range map[string]struct{ today, successor, want string }{
		"long before its end":        {"2027-05-30", "", ""},
		"a month before its end":     {"2027-05-31", "", "2027-07-01"},
		"just after its end":         {"2027-07-12", "", "2027-07-12"},
		"long after its end":         {"2027-08-01", "", ""},
		"with a successor":           {"2027-06-21", "2027-07-12", ""},
		"with a successor, too late": {"2027-06-21", "2027-07-13", "2027-07-01"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSchool(t)
			s.must(adminID, "POST /duties", fmt.Sprintf(duty, monday, "2027-06-30"))
			s.must(adminID, "POST /special-days", holidays)
			if c.successor != "" {
				s.must(adminID, "POST /duties", fmt.Sprintf(duty, c.successor, "9999-12-31"))
			}

			s.travelTo(c.today)
			if got := s.vacancies()["front_desk.1.1"]; got != c.want {
				t.Errorf("the post is open from %q, want %q", got, c.want)
			}
		})
	}
}
