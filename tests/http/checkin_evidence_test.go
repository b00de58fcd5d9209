package http_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	campus   = `{"name":"Kampus","latitude":-6.2009,"longitude":106.8451,"radius_m":100}`
	triangle = `[{"latitude":-6.2,"longitude":106.8},{"latitude":-6.201,"longitude":106.8},{"latitude":-6.2,"longitude":106.801}]`

	atSchool = `"latitude":-6.2009,"longitude":106.8451,"accuracy_m":12`
	inBed    = `"latitude":-6.2109,"longitude":106.8451,"accuracy_m":30`
	inParis  = `"latitude":48.8566,"longitude":2.3522,"accuracy_m":5000`
)

// newCampus returns a school with a place, on Tuesday at 06:50.
func newCampus(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.must(adminID, "POST /places", campus)
	s.setClock(tuesday, "06:50")
	return s
}

func TestCheckInHasEvidenceAndIsNeverRefusedForIt(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		who                        int
		body, json, csv, text, row string
	}{
		{aniID, atSchool, `"inside","by":"self"`, "inside,self", "inside the area", "At school phone, ± 12 m"},
		{aniID, inBed, `"outside","by":"self"`, "outside,self", "outside the area", "▲ Outside the area phone, ± 30 m"},
		{
			aniID, inParis, `"outside","by":"self"`, "outside,self", "outside the area",
			"▲ Outside the area phone, ± 5 km",
		},
		{
			aniID, `"latitude":-6.2109,"longitude":106.8451,"accuracy_m":2000`, `"uncertain","by":"self"`,
			"uncertain,self", "location uncertain", "Location uncertain phone, ± 2 km",
		},
		{
			aniID, `"location_error":"denied"`, `"unknown","by":"self"`, "unknown,self", "self check-in",
			"Not shared phone",
		},
		{teacherID, `"user_id":3`, `"unknown","by":2`, "unknown,2", "by Guru", "No location by Guru"},
		{
			teacherID, `"user_id":3,` + inBed, `"outside","by":2`, "outside,2", "outside the area by Guru",
			"▲ Outside the area phone, ± 30 m · by Guru",
		},
		{deviceID, `"user_id":3`, `"unknown","by":"device"`, "unknown,device", "gate", "Gate device"},
	} {
		s := newCampus(t)
		body := `{"type":"in",` + tc.body + `}`
		created := s.must(tc.who, "POST /checkins", body)
		s.must(adminID, "DELETE /places/1", "")
		for _, r := range []reply{created, s.send(aniID, "POST /checkins", `{"type":"in"}`), s.must(teacherID, "GET /attendances", "")} {
			wantParts(t, string(r.body), `"evidence":{"place":`+strings.Replace(tc.json, ",", `,"gate_code":false,"device":"none",`, 1)+`}`)
		}
		file := s.must(teacherID, "GET /attendances?format=csv", "")
		wantParts(t, string(file.body), ","+tc.csv+",false,none,false\r\n")
		wantParts(t, wordsOf(s.page(teacherID, "/records")), "06:50:00 Ani X-1 n1 "+tc.row+" Arrived")
		s.wantWords(teacherID, "/groups/1", "Present 06:50 · "+tc.text)
		s.wantWords(teacherID, "/people/3/days/"+tuesday, "Present 06:50 Today · "+tc.text)
	}
}

func TestRollCallShowsThatTheArrivalWasOutsideAfterASecondCheckIn(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	s.must(aniID, "POST /checkins", `{"type":"in",`+inBed+`}`)
	s.must(budiID, "POST /checkins", `{"type":"in",`+atSchool+`}`)
	s.setClock(tuesday, "07:25")
	s.must(aniID, "POST /checkins", `{"type":"in",`+atSchool+`}`)

	roll := wordsOf(s.page(teacherID, rollOfClass))
	wantParts(t, roll, "Ani Present 06:50 · outside the area")
	wantNone(t, roll, "Budi Present 06:50 ·")
}

func TestLocationIsUnknownWithoutAPlace(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantParts(t, string(s.must(aniID, "POST /checkins", `{"type":"in",`+inParis+`}`).body), `"evidence":{"place":"unknown"`)
	wantParts(t, s.page(adminID, "/doubts"), "There is no area yet")
}

func TestDoubtsListTodaysCheckInsOutsideAndPupilsWhoAreNotInClass(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	s.must(citraID, "POST /checkins", `{"type":"in",`+inParis+`}`)
	s.setClock(tuesday, "06:52")
	s.must(deviceID, "POST /checkins", `{"type":"in","user_id":4}`)
	// A claim that changes no attendance code counts without a record.
	s.must(aniID, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q,%s}`, local(tuesday, "06:51"), inBed))
	s.setClock(tuesday, "07:15")
	s.must(teacherID, "POST /roll-calls", `{"group_id":1,"date":"`+tuesday+`","missing":[4]}`)
	s.must(aniID, "POST /checkins", `{"type":"out",`+inBed+`}`)
	s.must(budiID, "POST /checkins", `{"type":"in",`+atSchool+`}`)

	const ani = "Ani X-1 · Arrived 06:51, without a signal · Left 07:15"
	wantParts(t, wordsOf(s.page(adminID, "/doubts")),
		"Outside the area 2 "+ani+" Citra X-2 · Arrived 06:50", "Not in class 1 Budi X-1 · Present 06:52 · gate · not in class 07:15")
	wantParts(t, wordsOf(s.page(teacherID, "/doubts")), "Outside the area 1 "+ani+" Not in class 1")
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), "Ani Present 06:51 · outside the area")
	wantParts(t, wordsOf(s.page(aniID, "/history")), "06:51 without a signal outside the area")
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"`+tuesday+`"}`)
	wantParts(t, wordsOf(s.page(teacherID, "/doubts")), "Outside the area 2")
	s.setClock("2026-11-25", "07:00")
	wantParts(t, wordsOf(s.page(adminID, "/doubts")), "Nothing is doubtful today.")
}

func TestClaimFromBedIsFlaggedBeforeAndAfterItsReview(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	s.setClock(tuesday, "07:12")
	s.must(aniID, "POST /checkins", `{"type":"in",`+atSchool+`}`)
	claim := s.must(aniID, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q,%s}`, local(tuesday, "07:09"), inBed))
	wantParts(t, wordsOf(s.page(adminID, "/reviews")), "outside the area")
	s.must(adminID, fmt.Sprint("POST /reviews/", claim.doc["seq"]), `{"decision":"accept"}`)
	wantParts(t, wordsOf(s.page(adminID, "/doubts")), "Outside the area 1 Ani X-1 · Arrived 07:09, without a signal")
}

func TestInvalidPlaceNamesItsField(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for body, field := range map[string]string{
		`"radius_m":100`: "",
		`"latitude":1,"longitude":1,"corners":` + triangle:        "",
		`"latitude":1,"longitude":1`:                              "radius_m",
		`"latitude":1,"radius_m":100`:                             "longitude",
		`"latitude":106.8,"longitude":-6.2,"radius_m":100`:        "latitude",
		`"radius_m":100,"corners":` + triangle:                    "radius_m",
		`"corners":[]`:                                            "corners",
		`"corners":[{"latitude":1}]`:                              "corners[0].longitude",
		`"corners":[{"latitude":1,"longitude":1}],"radius_m":100`: "corners",
	} {
		r := s.send(adminID, "POST /places", `{"name":"A",`+body+`}`)
		s.want(r, http.StatusBadRequest, "invalid_body")
		wantParts(t, string(r.body), fmt.Sprintf(`"field":%q`, field))
	}
}

func TestPageCreatesACircleFromOnePointAndAPolygonFromSeveral(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	add := func(points string, status int) {
		t.Helper()
		s.form(adminID, "/admin/places", "name=Kampus&radius_m=80&corners="+url.QueryEscape(points), status)
	}
	for _, points := range []string{"", "Jakarta", "106.8451, -6.2009", "-6.2, 106.8\n-6.3, 106.8", "1.0, 1.0\n1.01, 1.01\n1.0, 1.01\n1.01, 1.0"} {
		add(points, http.StatusBadRequest)
	}
	add(" -6,2009; 106,8451 ", http.StatusSeeOther)
	add("-6.200000000001, 106.8\r\n\r\n-6.201 106.8\r\n-6.2,106.802\r\n", http.StatusSeeOther)
	wantParts(t, wordsOf(s.page(adminID, "/admin/places")),
		"Circle with a radius of 80 m -6.2009, 106.8451", "3 corners, 221 × 111 m -6.2, 106.8 -6.201, 106.8 -6.2, 106.802")
	s.form(adminID, "/admin/places/delete", "delete=1", http.StatusSeeOther)
	wantAbsent(t, s.page(adminID, "/admin/places"), texttest.Phrase(t, "places.circle", "Circle with"))
}
