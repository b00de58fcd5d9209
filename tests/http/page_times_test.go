package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestTimeOnTheTwelveHourClockIsRefusedAndKept(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:58", world.AniID, "in")
	s.SetClock(world.Monday, "18:00")
	correction := s.FixForm()
	correction.Set("out", "1.30")
	correction.Set("reason", "lupa")

	before := s.Node.Proposals()
	for _, form := range []struct{ path, body string }{
		{world.AnisMonday + "/corrections", correction.Encode()},
		{world.AnisMonday + "/departures", "form=permit&code=excused&text=Dokter&from=1.30&until=14.00"},
		{world.ClassHours, world.SessionForm(1, "1.30", "5.30") + "since=" + world.Tuesday},
		{world.ClassHours, world.SessionForm(1, "13.00", "17.30") + "1.absent_from=1.30&since=" + world.Tuesday},
		{
			"/desk/hours", "name=Rapat&session=1&start=07.00&tolerance=10&absent_from=08.00&end=1.30&date=" +
				world.Monday,
		},
	} {
		page := s.Posted(form.path, form.body, http.StatusBadRequest)
		world.WantParts(t, page, "type 13.30, or 01.30 for the night", `value="1.30"`)
	}
	if s.Node.Proposals() != before {
		t.Error("a form was saved")
	}
	s.Form(world.AdminID, world.ClassHours, world.SessionForm(1, "01.00", "05.30")+"since="+world.Tuesday,
		http.StatusSeeOther)
}
