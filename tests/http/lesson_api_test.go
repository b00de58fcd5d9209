package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestLessonsAreOffWithoutBellTimes(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	stored := s.Must(world.TeacherID, "GET /bells?consistency=strong", "")
	if got := strings.TrimSpace(string(stored.Bytes)); got != world.UsualBells {
		t.Errorf("the bells are %s", got)
	}
	s.Want(s.Teach(`"present":[3]`), http.StatusCreated, "")

	s.Must(world.AdminID, "DELETE /bells", "", "Idempotency-Key", world.Key1)
	s.Want(s.Send(world.AdminID, "GET /bells?min_index=1&max_stale_ms=60000", ""), http.StatusNotFound, "not_found")
	s.Want(s.Teach(`"group_id":2,"present":[5]`), http.StatusConflict, "lessons_off")
	s.Want(s.Send(world.AdminID, "PATCH /lessons/1", `{}`), http.StatusConflict, "lessons_off")
	s.Want(s.Send(world.AdminID, "DELETE /lessons/1", ""), http.StatusConflict, "lessons_off")
	s.WantLessons(world.SubjectTeacherID, "", "")
	s.WantLessons(world.TeacherID, "", "1")
}

func TestInvalidBellTimesNameTheirField(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	for body, want := range map[string]string{
		`{"week":[[]]}`:                   "week",
		`{"week":[[],[],[],[],[],[],[]]}`: "week",
		strings.Replace(world.UsualBells, `"number":2`, `"number":1`, 1):           "week[0][1].number",
		strings.Replace(world.UsualBells, `"from":"08:00"`, `"from":"07:59"`, 1):   "week[0][1].from",
		strings.Replace(world.UsualBells, `"from":"08:00"`, `"from":"8"`, 1):       "week[0][1].from",
		strings.Replace(world.UsualBells, `"until":"08:30"`, `"until":"08:00"`, 1): "special[0].until",
	} {
		r := s.Send(world.AdminID, "PUT /bells", body)
		s.Want(r, http.StatusBadRequest, "invalid_body")
		world.WantParts(t, string(r.Bytes), `"`+want+`"`)
	}
}

func TestMarksFollowLaterNotesAndCheckIns(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	r := s.Teach(`"missing":[3,4],"topic":" Pecahan\n campuran","for_id":8,"state":"held"`)
	s.Want(r, http.StatusCreated, "")
	world.WantParts(t, string(r.Bytes), `"teacher_id":7,"for_id":8`, `"topic":"Pecahan campuran"`, `"incomplete":[]`)
	s.WantMarks(1, "3 skipped, 4 absent")
	s.WantClass(world.Monday, "present, absent")

	s.Must(world.AdminID, "POST /notes",
		`{"user_id":3,"first":"2026-11-23","reason":"permit","from":"09:00","until":"11:00"}`)
	s.WantMarks(1, "3 excused, 4 absent")

	s.SetClock(world.Monday, "12:00")
	s.Must(world.DeviceID, "POST /checkins",
		strings.Replace(world.Offline("in", world.Monday, "06:55"), `:3,`, `:4,`, 1))
	s.WantMarks(1, "3 excused, 4 skipped")

	club := s.AddDepartment("Pramuka", "4")
	s.Must(world.AdminID, "POST /lessons",
		world.LessonBody(fmt.Sprintf(`"group_id":%v,"from":"09:30","late":[4]`, club)))
	s.WantMarks(1, "3 excused, 4 late")

	s.SetIncomplete(incomplete.Queued)
	for _, request := range []string{
		"GET /lessons", "GET /lessons/1?consistency=strong&min_index=1&max_stale_ms=60000",
	} {
		world.WantParts(t, string(s.Must(world.AdminID, request, "").Bytes), `"incomplete":["queued"]`)
	}
}

func TestAbsenceInAClassThatIsNotTakenIsUnsure(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AddClassmates()
	s.Teach(`"present":[9],"missing":[3,4]`)
	s.Must(world.SubjectTeacherID, "PATCH /lessons/1", `{"activity":true}`) // An activity records no absence.
	s.WantMarks(1, "3 skipped, 4 absent?, 9 present")

	s.Must(world.TeacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","all_present":true,"missing":[4]}`)
	s.WantMarks(1, "3 skipped, 4 absent, 9 present")
}

func TestLessonIsStoredOnce(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	first := s.Teach(`"present":[3],"sick":[4]`, "Idempotency-Key", world.Key1)
	s.CheckInAt("09:05", world.BudiID, "in")
	again := s.Teach(`"present":[3],"sick":[4]`, "Idempotency-Key", world.Key1)
	if again.StatusCode != http.StatusCreated || again.At("seq") != first.At("seq") {
		t.Errorf("the retry has %s, and the first response %s", again.Bytes, first.Bytes)
	}

	r := s.Teach(`"present":[4],"from":"09:00"`)
	s.Want(r, http.StatusConflict, "lesson_exists")
	world.WantParts(t, string(r.Bytes), `"lesson_id":1`)

	s.Want(s.Teach(`"present":[4],"from":"08:00","until":"08:45"`), http.StatusCreated, "")
	s.Want(s.Send(world.SubjectTeacherID, "PATCH /lessons/2", `{"until":"08:46"}`), http.StatusConflict,
		"lesson_exists")
	s.Want(s.Teach(`"group_id":2,"present":[5]`), http.StatusCreated, "")
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(`"present":[3]`))
	s.WantLessons(world.AdminID, "", "2 1 3 4")
}

func TestChangeOfALessonKeepsOtherMarks(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	first := s.Teach(`"present":[3,4],"for_id":8`)
	change := fmt.Sprintf(`{"seq":%v,"late":[4]}`, first.At("seq"))

	s.SetClock(world.Monday, "09:10")
	for range 2 {
		r := s.Must(world.SubjectTeacherID, "PATCH /lessons/1", change, "Idempotency-Key", world.Key1)
		world.WantParts(t, string(r.Bytes), `"present":[3],"late":[4]`, fmt.Sprintf(`"at":%q`, first.At("at")))
	}
	s.Want(s.Send(world.AdminID, "PATCH /lessons/1", change), http.StatusConflict, "fact_changed")
	s.Want(s.Send(world.AdminID, "PATCH /lessons/1", `{"state":"cancelled"}`), http.StatusBadRequest, "invalid_body")

	r := s.Must(world.AdminID, "PATCH /lessons/1",
		`{"activity":true,"for_id":0,"teacher_id":8,"subject":"Doa","topic":"x"}`)
	world.WantAbsent(t, string(r.Bytes), `"first"`, `"for_id"`)
	s.Must(world.AdminID, "PATCH /lessons/1", world.LessonBody(`"present":[],"missing":[],"sick":[3],"excused":[4]`))
	world.WantParts(t, string(s.Must(world.AdminID, "PATCH /lessons/1", `{"state":"task"}`).Bytes), `"state":"task"`)
	s.WantMarks(1, "3 skipped?, 4 absent")

	s.Must(world.OtherTeacherID, "DELETE /lessons/1", "", "Idempotency-Key", world.Key2)
	s.WantLessons(world.AdminID, "", "")
}

func TestInvalidLessonIsRefusedWithItsField(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	for fields, want := range map[string]string{
		`"present":[3],"date":"2026-11-24"`:         `"field":"date","code":"not_begun"`,
		`"present":[3],"from":"09:16"`:              `"field":"from","code":"not_begun"`,
		`"present":[3],"from":"9"`:                  `"field":"from","code":"not_minute"`,
		`"present":[3],"subject":" "`:               `"field":"subject","code":"missing"`,
		`"present":[3],"for_id":3`:                  `"field":"for_id","code":"student"`,
		`"present":[3],"for_id":99`:                 `"field":"for_id","code":"no_user"`,
		`"present":[3],"late":[5]`:                  `"field":"late","code":"not_in_group"`,
		`"present":[3],"missing":[99]`:              `"field":"missing","code":"not_in_group"`,
		`"present":[3],"sick":[3]`:                  `"field":"missing","code":"overlap"`,
		`"sick":[3],"excused":[3]`:                  `"field":"excused","code":"overlap"`,
		`"present":[3],"first":21`:                  `"field":"first"`,
		`"present":[3],"at":"2026-11-23T02:00:00Z"`: `"field":"at","code":"unknown"`,
	} {
		r := s.Teach(fields)
		s.Want(r, http.StatusBadRequest, "invalid_body")
		world.WantParts(t, string(r.Bytes), want)
	}

	s.Want(s.Teach(`"group_id":99,"state":"cancelled"`), http.StatusUnprocessableEntity, "unknown_group")
	s.Want(s.Teach(`"present":[3],"from":"09:15","until":"09:30"`), http.StatusCreated, "")
	s.Want(s.Teach(`"state":"cancelled","from":"13:00","until":"14:00"`), http.StatusCreated, "")
}

func TestSickPupilGetsOneRequest(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Teach(`"excused":[3],"sick":[4]`)
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(`"sick":[4],"from":"07:15","until":"08:00"`))
	s.WantMarks(1, "3 skipped?, 4 absent")
	s.WantCount("notes", 2)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /notes?state=requested", "").Bytes),
		`"code":"excused","state":"requested","text":"Matematika","from":"08:45","until":"10:15"}`,
		`"code":"sick","state":"requested","text":"Matematika"}`)
	s.Want(s.Send(world.SubjectTeacherID, "PATCH /notes/2", `{"state":"approved"}`), http.StatusForbidden, "forbidden")

	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"refused"}`)
	s.Must(world.TeacherID, "PATCH /notes/2", `{"state":"approved"}`)
	s.Must(world.SubjectTeacherID, "PATCH /lessons/1", `{"excused":[3],"sick":[4]}`)
	s.WantMarks(1, "3 skipped, 4 sick")
	s.WantCount("notes", 2)
}

func TestCorrectedReportWithdrawsItsRequest(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	wantNotes := func(want string) {
		t.Helper()
		var page struct {
			Items []struct{ Code, State string }
		}
		s.Decode(world.AdminID, "GET /notes", &page)

		var got []string
		for _, n := range page.Items {
			got = append(got, n.Code+" "+n.State)
		}
		slices.Sort(got)
		if strings.Join(got, ", ") != want {
			t.Errorf("the notes are %q, want %q", got, want)
		}
	}

	s.MustTeach(`"sick":[3,4]`)
	s.Must(world.SubjectTeacherID, "PATCH /lessons/1", `{"topic":"Pecahan","missing":[3,4]}`)
	wantNotes("sick requested, sick requested")
	s.Must(world.SubjectTeacherID, "PATCH /lessons/1", `{"present":[3],"excused":[4]}`)
	wantNotes("excused requested, sick withdrawn, sick withdrawn")

	// The report of the second teacher is known, so the first request stands for it.
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(`"excused":[4],"from":"07:15","until":"08:00"`))
	s.Must(world.SubjectTeacherID, "DELETE /lessons/1", "")
	wantNotes("excused requested, sick withdrawn, sick withdrawn")

	s.Must(world.OtherTeacherID, "PATCH /lessons/2", `{"sick":[3]}`)
	s.Must(world.TeacherID, "PATCH /notes/4", `{"state":"approved"}`)
	s.Must(world.OtherTeacherID, "DELETE /lessons/2", "")
	wantNotes("excused withdrawn, sick approved, sick withdrawn, sick withdrawn")
}

func TestFirstLessonCanBeTheRollCall(t *testing.T) {
	t.Parallel()
	const asRoll = `"present":[4,9],"late":[3,10],"missing":[11],"as_roll":true`
	s := world.NewLessonSchool(t)
	s.AddClassmates()
	s.Must(world.AdminID, "POST /notes", `{"user_id":9,"first":"2026-11-23","code":"sick"}`)

	for range 2 {
		r := s.Teach(asRoll, "Idempotency-Key", world.Key1)
		world.WantParts(t, string(r.Bytes), `"is_roll":true`)
		s.WantClass(world.Monday, "present, present, sick, late, absent, unknown")
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /roll-calls", "").Bytes), `"missing":[11]`)

	r := s.Must(world.SubjectTeacherID, "PATCH /lessons/1", `{"present":[9,11],"missing":[4],"as_roll":true}`)
	world.WantAbsent(t, string(r.Bytes), "is_roll")
	s.WantClass(world.Monday, "present, absent, sick, late, present, unknown")
	s.WantCount("corrections", 0)

	for request, body := range map[string]string{
		"POST /roll-calls":  `{"group_id":1,"date":"2026-11-23","all_present":true}`,
		"POST /corrections": `{"user_id":11,"date":"2026-11-23","code":"present","reason":"x"}`,
	} {
		s.Want(s.Send(world.SubjectTeacherID, request, body), http.StatusForbidden, "forbidden")
	}
}

func TestOnlyTheFirstLessonOfAClassThatIsNotTakenIsTheRollCall(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(world.School){
		"an earlier lesson": func(s world.School) { s.Teach(`"present":[3],"from":"07:15","until":"08:00"`) },
		"half have come":    func(s world.School) { s.CheckInAt("09:00", 9, "in"); s.CheckInAt("09:00", 10, "in") },
		"a roll call":       func(s world.School) { s.CallRoll(1, world.Monday) },
	} {
		s := world.NewLessonSchool(t)
		s.AddClassmates()
		prepare(s)
		if r := s.Teach(`"present":[4],"as_roll":true`); r.StatusCode != http.StatusCreated || r.At("is_roll") != nil {
			t.Errorf("after %s: %s", name, r.Bytes)
		}
		s.WantCount("corrections", 0)
	}
}

func TestListOfLessonsHasFiltersAndPages(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Teach(`"present":[3]`)
	s.Teach(`"group_id":2,"present":[5],"from":"08:00"`)
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(`"missing":[4],"date":"2026-11-20"`))

	for query, want := range map[string]string{
		"": "3 2 1", "date=2026-11-23": "2 1", "from=2026-11-19&to=2026-11-20": "3", "group_id=1": "3 1",
		"teacher_id=7": "2 1", "user_id=4&consistency=strong&min_index=1&max_stale_ms=60000": "3",
	} {
		s.WantLessons(world.AdminID, query, want)
	}

	cursor := ""
	for _, want := range []string{"3", "2", "1"} {
		s.WantLessons(world.AdminID, "limit=1"+cursor, want)
		cursor = fmt.Sprint("&cursor=", s.Must(world.AdminID, "GET /lessons?limit=1"+cursor, "").At("next_cursor"))
	}
	if cursor != "&cursor=<nil>" {
		t.Errorf("the last page has %s", cursor)
	}
}
