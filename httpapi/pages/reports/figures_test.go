package reports_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newSchoolOfAllCodes returns a school at 09:00 whose X-1 has 7 pupils. Ani is present and has requested leave, Budi
// is late and has left, and the others are sick, excused, on duty and twice absent. Citra in X-2 has the day off. The
// teacher is late.
func newSchoolOfAllCodes(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	for _, name := range []string{"Sinta", "Indra", "Dewi", "Agus", "Asep"} {
		s.Node.SetUp(t, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
	}
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[7,8,9,10,11],"since":"2026-11-23"}`)
	s.Must(world.AdminID, "POST /groups", `{"name":"Guru","kind":"department","members":[2]}`)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-11-23","kind":"off","groups":[2]}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":7,"date":"2026-11-23","code":"sick","reason":"x"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":8,"first":"2026-11-23","code":"excused"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":9,"first":"2026-11-23","code":"on_duty"}`)
	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
	s.CheckInAt("06:59", world.AniID, "in")
	s.CheckInAt("07:30", world.BudiID, "in")
	s.CheckInAt("07:30", world.TeacherID, "in")
	s.CheckInAt("07:45", world.BudiID, "out")
	s.SetClock(world.Monday, "09:00")
	s.CallRoll(1, world.Monday)
	return s
}

func TestNumbersAddUpAndMeanTheSameOnAllPages(t *testing.T) {
	t.Parallel()
	s := newSchoolOfAllCodes(t)
	const chips = "1 on time 1 late 1 sick 1 excused 1 on school duty 2 absent"
	for path, want := range map[string][]string{
		"/dashboard": {
			"43% 2 of 7 pupils came to school Includes late arrivals. 1 pupil on school duty counts as present.",
			"X-1 2/7 2 absent",
			"1 of 1 staff present 1 late",
			chips + " 1 with no school 1 left", "1 request waits for a teacher",
		},
		"/desk": {
			chips + " 1 with no school 1 left", "Late 1 Budi", "1 staff late or on leave Guru",
			"Needs action 1 Ani", "2 absent Agus", "3 sick, on leave or on school duty", "Sinta X-1 · Sick",
		},
		"/groups/1": {chips + " 1 left", "X-1 · 1 at school 2 of 7 have come today", "Not come 5"},
		"/groups/1/members": {
			"2 of 7 have arrived 1 on time · 1 late · 1 sick · 1 excused · 1 on school duty · 2 absent",
		},
	} {
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, path)), want...)
	}

	for show, want := range map[string]string{
		"present": "Ani", "late": "Budi", "sick": "Sinta", "excused": "Indra", "on_duty": "Dewi", "absent": "Agus Asep",
		"not_yet": "", "no_school": "Citra", "left": "Budi", "requests": "Ani", "visitors": "",
	} {
		page := s.Page(world.AdminID, "/groups?show="+show)
		for name := range strings.FieldsSeq("Ani Budi Citra Sinta Indra Dewi Agus Asep") {
			if listed := strings.Contains(page, name); listed != strings.Contains(want, name) {
				t.Errorf("%s: %s is listed: %t", show, name, listed)
			}
		}
	}

	wall := s.SignedIn(world.AniID)
	world.PostPage(s.World, wall, "/wall", url.Values{"code": {s.NewDisplay("[]")}})
	_, page := world.GetPage(s.World, wall, "/wall/counts")
	world.WantParts(t, world.WordsOf(page), "2 dari 7 sudah datang", "43 % siswa hadir",
		"2 alpa · 3 berhalangan 1 siswa dispensasi dihitung hadir. 1 libur")
	world.WantAbsent(t, page, texttest.Phrase(t, "tallied.not_yet", "belum datang"),
		texttest.Phrase(t, "tallied.sick", "sakit"), "sick", "absent")

	for _, user := range []int{10, 11} {
		s.Must(world.AdminID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":"2026-11-23","code":"sick"}`, user))
	}
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/dashboard")),
		"X-1 2/7 3 sick · 1 excused · 1 on school duty")
}
