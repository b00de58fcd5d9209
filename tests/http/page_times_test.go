package http_test

import (
	"net/http"
	"testing"
)

func TestTimeOnTheTwelveHourClockIsRefusedAndKept(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:58", aniID, "in")
	s.setClock(monday, "18:00")
	correction := s.fixForm()
	correction.Set("out", "1.30")
	correction.Set("reason", "lupa")

	before := s.node.proposals()
	for _, form := range []struct{ path, body string }{
		{anisMonday + "/corrections", correction.Encode()},
		{anisMonday + "/departures", "form=permit&code=excused&text=Dokter&from=1.30&until=14.00"},
		{classHours, sessionForm(1, "1.30", "5.30") + "since=" + tuesday},
		{classHours, sessionForm(1, "13.00", "17.30") + "1.absent_from=1.30&since=" + tuesday},
		{"/desk/hours", "name=Rapat&session=1&start=07.00&tolerance=10&absent_from=08.00&end=1.30&date=" + monday},
	} {
		page := s.posted(form.path, form.body, http.StatusBadRequest)
		wantParts(t, page, "type 13.30, or 01.30 for the night", `value="1.30"`)
	}
	if s.node.proposals() != before {
		t.Error("a form was saved")
	}
	s.form(adminID, classHours, sessionForm(1, "01.00", "05.30")+"since="+tuesday, http.StatusSeeOther)
}
