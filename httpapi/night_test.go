package httpapi_test

import (
	"net/http"
	"testing"
)

func TestHoursEndOnTheNextMorning(t *testing.T) {
	const stored = `"start":"22:00","tolerance":10,"absent_from":"24:30","end":"30:00"`
	s := newSchool(t)
	wantStored := func(path string) {
		t.Helper()
		wantParts(t, string(s.must(adminID, "GET "+path, "").body), stored)
	}
	const night = `[{"start":"22:00","absent_from":"00:30","end":"06:00"}]`
	s.must(adminID, "POST /schedules", `{"name":"Malam",`+weekFrom(monday, night)+`}`)
	wantStored("/schedules/2")
	s.must(adminID, "POST /special-days", `{"name":"Malam","first":"2026-11-27","kind":"hours","sessions":`+night+`}`)
	wantStored("/special-days/1")

	const typed = "start=22.00&tolerance=10&absent_from=0.30&"
	s.form(adminID, "/admin/schedule", typed+"pick.0=on&end.0=06.00&since="+monday, http.StatusSeeOther)
	wantStored("/schedules/1")
	page := s.page(adminID, "/admin/schedule")
	wantParts(t, page, `value="00:30"`, `value="06:00"`)
	wantAbsent(t, page, "more details")
	s.form(adminID, "/desk/hours", typed+"end=06:00&name=Banjir&session=1&date="+monday, http.StatusSeeOther)
	wantStored("/special-days/2")

	s.form(adminID, "/admin/schedule", "start=07:00&tolerance=10&absent_from=08:00&pick.0=on&end.0=02:15&since="+monday,
		http.StatusBadRequest)
}
