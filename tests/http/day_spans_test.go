package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestHoursOfTheAPIApplyOnEachDayUnlessTheyAreContinuous(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const note = `{"user_id":3,"first":"2026-11-16","last":"2026-11-18","code":"excused","from":"11:00"`
	world.WantAbsent(t, string(s.Must(world.TeacherID, "POST /notes", note+"}").Bytes), "continuous")
	s.WantCodes(world.AniID, "unknown unknown unknown")
	changed := s.Must(world.TeacherID, "PATCH /notes/1", `{"continuous":true,"yields":false}`)
	world.WantParts(t, string(changed.Bytes), `"continuous":true`)
	s.WantCodes(world.AniID, "unknown excused excused")

	s = world.NewSchool(t)
	s.Must(world.TeacherID, "POST /notes", note+`,"continuous":false,"yields":false}`)
	s.Form(world.TeacherID, world.AniToday+"/notes",
		world.OtherDates+"code=sick&from=11:00&continuous=true&first="+world.Monday,
		http.StatusSeeOther)
	world.WantAbsent(t, string(s.Must(world.TeacherID, "GET /notes", "").Bytes), "continuous", "yields")
}
