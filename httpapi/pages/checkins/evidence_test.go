package checkins_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestCheckInHasEvidenceAndIsNeverRefusedForIt(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		who                        int
		body, json, csv, text, row string
	}{
		{
			world.AniID, world.AtSchool, `"inside","by":"self"`, "inside,self", "inside the area",
			"At school phone, ± 12 m",
		},
		{
			world.AniID, world.InBed, `"outside","by":"self"`, "outside,self", "outside the area",
			"▲ Outside the area phone, ± 30 m",
		},
		{
			world.AniID, world.InParis, `"outside","by":"self"`, "outside,self", "outside the area",
			"▲ Outside the area phone, ± 5 km",
		},
		{
			world.AniID, `"latitude":-6.2109,"longitude":106.8451,"accuracy_m":2000`, `"uncertain","by":"self"`,
			"uncertain,self", "location uncertain", "Location uncertain phone, ± 2 km",
		},
		{
			world.AniID, `"location_error":"denied"`, `"unknown","by":"self"`, "unknown,self", "self check-in",
			"Not shared phone",
		},
		{world.TeacherID, `"user_id":3`, `"unknown","by":2`, "unknown,2", "by Guru", "No location by Guru"},
		{
			world.TeacherID, `"user_id":3,` + world.InBed, `"outside","by":2`, "outside,2", "outside the area by Guru",
			"▲ Outside the area phone, ± 30 m · by Guru",
		},
		{world.DeviceID, `"user_id":3`, `"unknown","by":"device"`, "unknown,device", "gate", "Gate device"},
	} {
		s := world.NewCampus(t)
		body := `{"type":"in",` + tc.body + `}`
		created := s.Must(tc.who, "POST /checkins", body)
		s.Must(world.AdminID, "DELETE /places/1", "")
		for _, r := range []world.Reply{created, s.Send(world.AniID, "POST /checkins", `{"type":"in"}`), s.Must(world.TeacherID, "GET /attendances", "")} {
			world.WantParts(t, string(r.Bytes),
				`"evidence":{"place":`+strings.Replace(tc.json, ",", `,"gate_code":false,"device":"none",`, 1)+`}`)
		}
		file := s.Must(world.TeacherID, "GET /attendances?format=csv", "")
		world.WantParts(t, string(file.Bytes), ","+tc.csv+",false,none,false\r\n")
		world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/records")), "06:50:00 Ani X-1 n1 "+tc.row+" Arrived")
		s.WantWords(world.TeacherID, "/groups/1", "Present 06:50 · "+tc.text)
		s.WantWords(world.TeacherID, "/people/3/days/"+world.Tuesday, "Present 06:50 Today · "+tc.text)
	}
}

func TestRollCallShowsThatTheArrivalWasOutsideAfterASecondCheckIn(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.InBed+`}`)
	s.Must(world.BudiID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)
	s.SetClock(world.Tuesday, "07:25")
	s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)

	roll := world.WordsOf(s.Page(world.TeacherID, world.RollOfClass))
	world.WantParts(t, roll, "Ani Present 06:50 · outside the area")
	world.WantNone(t, roll, "Budi Present 06:50 ·")
}

func TestLocationIsUnknownWithoutAPlace(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantParts(t, string(s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.InParis+`}`).Bytes),
		`"evidence":{"place":"unknown"`)
	world.WantParts(t, s.Page(world.AdminID, "/doubts"), "There is no area yet")
}

func TestDoubtsListTodaysCheckInsOutsideAndPupilsWhoAreNotInClass(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	s.Must(world.CitraID, "POST /checkins", `{"type":"in",`+world.InParis+`}`)
	s.SetClock(world.Tuesday, "06:52")
	s.Must(world.DeviceID, "POST /checkins", `{"type":"in","user_id":4}`)
	// A claim that changes no attendance code counts without a record.
	s.Must(world.AniID, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q,%s}`, world.Local(world.Tuesday, "06:51"), world.InBed))
	s.SetClock(world.Tuesday, "07:15")
	s.Must(world.TeacherID, "POST /roll-calls", `{"group_id":1,"date":"`+world.Tuesday+`","missing":[4]}`)
	s.Must(world.AniID, "POST /checkins", `{"type":"out",`+world.InBed+`}`)
	s.Must(world.BudiID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)

	const ani = "Ani X-1 · Arrived 06:51, without a signal · Left 07:15"
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/doubts")),
		"Outside the area 2 "+ani+" Citra X-2 · Arrived 06:50", "Not in class 1 Budi X-1 · Present 06:52 · gate · not in class 07:15")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/doubts")), "Outside the area 1 "+ani+" Not in class 1")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), "Ani Present 06:51 · outside the area")
	world.WantParts(t, world.WordsOf(s.Page(world.AniID, "/history")), "06:51 without a signal outside the area")
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"`+world.Tuesday+`"}`)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/doubts")), "Outside the area 2")
	s.SetClock("2026-11-25", "07:00")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/doubts")), "Nothing is doubtful today.")
}

func TestClaimFromBedIsFlaggedBeforeAndAfterItsReview(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	s.SetClock(world.Tuesday, "07:12")
	s.Must(world.AniID, "POST /checkins", `{"type":"in",`+world.AtSchool+`}`)
	claim := s.Must(world.AniID, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q,%s}`, world.Local(world.Tuesday, "07:09"), world.InBed))
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/reviews")), "outside the area")
	s.Must(world.AdminID, fmt.Sprint("POST /reviews/", claim.Doc["seq"]), `{"decision":"accept"}`)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/doubts")),
		"Outside the area 1 Ani X-1 · Arrived 07:09, without a signal")
}

func TestInvalidPlaceNamesItsField(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for body, field := range map[string]string{
		`"radius_m":100`: "",
		`"latitude":1,"longitude":1,"corners":` + world.Triangle: "",
		`"latitude":1,"longitude":1`:                             "radius_m",
		`"latitude":1,"radius_m":100`:                            "longitude",
		`"latitude":106.8,"longitude":-6.2,"radius_m":100`:       "latitude",
		`"radius_m":100,"corners":` + world.Triangle:             "radius_m",
		`"corners":[]`:               "corners",
		`"corners":[{"latitude":1}]`: "corners[0].longitude",
		`"corners":[{"latitude":1,"longitude":1}],"radius_m":100`: "corners",
	} {
		r := s.Send(world.AdminID, "POST /places", `{"name":"A",`+body+`}`)
		s.Want(r, http.StatusBadRequest, "invalid_body")
		world.WantParts(t, string(r.Bytes), fmt.Sprintf(`"field":%q`, field))
	}
}

func TestPageCreatesACircleFromOnePointAndAPolygonFromSeveral(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	add := func(points string, status int) {
		t.Helper()
		s.Form(world.AdminID, "/admin/places", "name=Kampus&radius_m=80&corners="+url.QueryEscape(points), status)
	}
	for _, points := range []string{"", "Jakarta", "106.8451, -6.2009", "-6.2, 106.8\n-6.3, 106.8", "1.0, 1.0\n1.01, 1.01\n1.0, 1.01\n1.01, 1.0"} {
		add(points, http.StatusBadRequest)
	}
	add(" -6,2009; 106,8451 ", http.StatusSeeOther)
	add("-6.200000000001, 106.8\r\n\r\n-6.201 106.8\r\n-6.2,106.802\r\n", http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/places")),
		"Circle with a radius of 80 m -6.2009, 106.8451", "3 corners, 221 × 111 m -6.2, 106.8 -6.201, 106.8 -6.2, 106.802")
	s.Form(world.AdminID, "/admin/places/delete", "delete=1", http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/places"), texttest.Phrase(t, "places.circle", "Circle with"))
}
