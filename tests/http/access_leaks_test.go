package http_test

import (
	"fmt"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestRecapOfTheFrontDeskHasOnlyTheNumbersOfItsOwnPupils(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, user := range []int{world.AniID, world.CitraID} {
		s.Must(world.AdminID, fmt.Sprintf("PUT /users/%d/identifiers/nis", user),
			fmt.Sprintf(`{"value":"7710%d"}`, user))
		s.Must(world.AdminID, fmt.Sprintf("PUT /users/%d/identifiers/nisn", user),
			fmt.Sprintf(`{"value":"8820%d"}`, user))
	}
	recap := func(format string) string {
		return string(s.Must(world.TeacherID, "GET /recap?view=totals&from="+world.Monday+"&to="+world.Monday+format,
			"").Bytes)
	}

	s.AssignDuty("front_desk")
	for _, format := range []string{"", "&format=csv"} {
		world.WantParts(t, recap(format), "Ani", "77103", "88203", "Citra")
		world.WantAbsent(t, recap(format), "77105", "88205")
	}
	s.AssignDuty("principal")
	world.WantParts(t, recap(""), "77105", "88205")
}

func TestDeviceGetsOnlyTheCoordinatesThatItHasSent(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	own, duplicate := uuid.NewString(), uuid.NewString()
	s.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in",`+world.InBed+`}`, "Idempotency-Key", own)
	for _, r := range []world.Reply{
		s.Must(world.DeviceID, "GET /checkins/"+own+"?user_id=3", ""),
		s.Do(world.DeviceID, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Idempotency-Key", duplicate),
		s.Must(world.DeviceID, "GET /checkins/"+duplicate, ""),
	} {
		world.WantParts(t, string(r.Bytes), `"latitude":null,"longitude":null,"accuracy_m":null`)
	}
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /checkins/"+own+"?user_id=3", "").Bytes), world.InBed)
	world.WantParts(t, string(s.Must(world.DeviceID, "POST /checkins", `{"type":"in","user_id":4,`+world.AtSchool+`}`).
		Bytes), world.AtSchool)
}

func TestDuplicateOfTheFrontDeskRevealsNoCoordinates(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.Must(world.CitraID, "POST /checkins", `{"type":"in",`+world.InBed+`}`)
	r := s.Send(world.TeacherID, "POST /checkins", `{"type":"in","user_id":5}`)
	world.WantParts(t, string(r.Bytes), `"latitude":null,"longitude":null,"accuracy_m":null`)
}

func TestArrivalWithoutEvidenceLongBeforeSchoolIsDoubtful(t *testing.T) {
	t.Parallel()
	const vague = `"latitude":-6.2109,"longitude":106.8451,"accuracy_m":3000`
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /places", world.Campus)
	for _, c := range []struct {
		clock string
		who   int
		body  string
	}{
		{"00:05", world.AniID, `"type":"in"`},
		{"01:00", world.CitraID, `"type":"in",` + world.AtSchool},
		{"02:00", world.DeviceID, `"type":"in","user_id":5`},
		{"03:00", world.AdminID, `"type":"in","user_id":5`},
		{"04:00", world.CitraID, `"type":"out"`},
		{"05:29", world.BudiID, `"type":"in",` + vague},
		{"05:30", world.CitraID, `"type":"in"`},
	} {
		s.SetClock(world.Tuesday, c.clock)
		s.Must(c.who, "POST /checkins", "{"+c.body+"}")
	}
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/doubts")),
		"Very early, without evidence 2 Budi X-1 · Arrived 05:29 Ani X-1 · Arrived 00:05")
}
