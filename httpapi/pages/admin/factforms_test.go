package admin_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestFormMarksTheFieldThatWasTyped(t *testing.T) {
	t.Parallel()
	const hours = "name=Ujian&first=2026-12-01&kind=hours&start=07:30&absent_from=08:00"
	s := world.NewSchool(t)
	for _, c := range []struct {
		who               int
		page, form, wrong string
	}{
		{world.AdminID, "/admin/calendar", hours + "&tolerance=5&end=07:00", "end"},
		{world.AdminID, "/admin/calendar", hours + "&tolerance=&end=11:00", "tolerance"},
		{world.AdminID, "/admin/places", "name=A&corners=&radius_m=50", "corners"},
		{world.AdminID, "/admin/places", "name=A&corners=-6.2,106.8&radius_m=", "radius_m"},
		{world.AniID, "/history", world.OtherDates + "first=0026-11-23&last=&code=sick", "first"},
	} {
		s.WantPage(s.PostForm(c.who, c.page, c.form), http.StatusBadRequest, `id="wrong-`+c.wrong+`"`)
	}
}

func TestBatchWithAnEmptiedLastDayLastsOneDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const trip = `{"user_ids":[3],"first":"2026-11-24","last":"2026-11-26","code":"on_duty"}`
	s.Must(world.TeacherID, "POST /note-batches", trip)
	s.Form(world.TeacherID, "/note-batches/1", "seq=999&first=2026-11-25&last=&code=on_duty", http.StatusSeeOther)
	world.WantParts(t, s.LastFact("/notes"), `"first":"2026-11-25"`, `"last":"2026-11-25"`)
}
