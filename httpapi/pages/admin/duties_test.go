package admin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestDutyWithoutAnEndLastsUntilItIsEnded(t *testing.T) {
	t.Parallel()
	const form = "user_id=2&kind=principal&weekday=0&last=&first=" + world.Monday
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/duties", form, http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/duties", "Principal · Every day · from 23 Nov 2026", "!9999")
	s.WantOverview(world.Tuesday, true)
	s.WantOverview("2029-03-05", true)

	s.Form(world.AdminID, "/admin/duties/end", "end=1", http.StatusSeeOther)
	s.WantOverview("2029-03-05", false)
	s.WantWords(world.AdminID, "/admin/duties", "23 Nov 2026 – 4 Mar 2029")
}

func TestDutyWithoutALastDayInTheAPILastsOneDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("principal")
	s.WantOverview(world.Monday, true)
	s.WantOverview(world.Tuesday, false)
}

func TestOneFormFillsAllOpenDuties(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/duties/fill", "teacher.principal.0.0=", http.StatusBadRequest)

	var fields []string
	for key, first := range s.Vacancies() {
		if key != "counsellor.0.0" {
			fields = append(fields, fmt.Sprintf("teacher.%s=2&first.%[1]s=%s", key, first))
		}
	}
	s.Form(world.AdminID, "/admin/duties/fill", strings.Join(fields, "&"), http.StatusSeeOther)
	if got := fmt.Sprint(s.Vacancies()); got != "map[counsellor.0.0:"+world.Monday+"]" {
		t.Errorf("still open: %s", got)
	}
	s.WantWords(world.AdminID, "/admin/duties", "Front desk · Every Friday · from 23 Nov 2026")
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
			s := world.NewSchool(t)
			s.Must(world.AdminID, "POST /duties", fmt.Sprintf(duty, world.Monday, "2027-06-30"))
			s.Must(world.AdminID, "POST /special-days", holidays)
			if c.successor != "" {
				s.Must(world.AdminID, "POST /duties", fmt.Sprintf(duty, c.successor, "9999-12-31"))
			}

			s.TravelTo(c.today)
			if got := s.Vacancies()["front_desk.1.1"]; got != c.want {
				t.Errorf("the post is open from %q, want %q", got, c.want)
			}
		})
	}
}
