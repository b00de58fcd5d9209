package http_test

import (
	"fmt"
	"testing"

	"github.com/google/uuid"
)

func TestRecapOfTheFrontDeskHasOnlyTheNumbersOfItsOwnPupils(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, user := range []int{aniID, citraID} {
		s.must(adminID, fmt.Sprintf("PUT /users/%d/identifiers/nis", user), fmt.Sprintf(`{"value":"7710%d"}`, user))
		s.must(adminID, fmt.Sprintf("PUT /users/%d/identifiers/nisn", user), fmt.Sprintf(`{"value":"8820%d"}`, user))
	}
	recap := func(format string) string {
		return string(s.must(teacherID, "GET /recap?view=totals&from="+monday+"&to="+monday+format, "").body)
	}

	s.assignDuty("front_desk")
	for _, format := range []string{"", "&format=csv"} {
		wantParts(t, recap(format), "Ani", "77103", "88203", "Citra")
		wantAbsent(t, recap(format), "77105", "88205")
	}
	s.assignDuty("principal")
	wantParts(t, recap(""), "77105", "88205")
}

func TestDeviceGetsOnlyTheCoordinatesThatItHasSent(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	own, duplicate := uuid.NewString(), uuid.NewString()
	s.do(aniID, "POST", "/api/v1/checkins", `{"type":"in",`+inBed+`}`, "Idempotency-Key", own)
	for _, r := range []reply{
		s.must(deviceID, "GET /checkins/"+own+"?user_id=3", ""),
		s.do(deviceID, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Idempotency-Key", duplicate),
		s.must(deviceID, "GET /checkins/"+duplicate, ""),
	} {
		wantParts(t, string(r.body), `"latitude":null,"longitude":null,"accuracy_m":null`)
	}
	wantParts(t, string(s.must(teacherID, "GET /checkins/"+own+"?user_id=3", "").body), inBed)
	wantParts(t, string(s.must(deviceID, "POST /checkins", `{"type":"in","user_id":4,`+atSchool+`}`).body), atSchool)
}

func TestArrivalWithoutEvidenceLongBeforeSchoolIsDoubtful(t *testing.T) {
	t.Parallel()
	const vague = `"latitude":-6.2109,"longitude":106.8451,"accuracy_m":3000`
	s := newSchool(t)
	s.must(adminID, "POST /places", campus)
	for _, c := range []struct {
		clock string
		who   int
		body  string
	}{
		{"00:05", aniID, `"type":"in"`},
		{"01:00", citraID, `"type":"in",` + atSchool},
		{"02:00", deviceID, `"type":"in","user_id":5`},
		{"03:00", adminID, `"type":"in","user_id":5`},
		{"04:00", citraID, `"type":"out"`},
		{"05:29", budiID, `"type":"in",` + vague},
		{"05:30", citraID, `"type":"in"`},
	} {
		s.setClock(tuesday, c.clock)
		s.must(c.who, "POST /checkins", "{"+c.body+"}")
	}
	wantParts(t, wordsOf(s.page(adminID, "/doubts")),
		"Very early, without evidence 2 Budi X-1 · Arrived 05:29 Ani X-1 · Arrived 00:05")
}
