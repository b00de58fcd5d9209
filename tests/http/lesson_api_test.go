package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
)

// The users that newLessonSchool adds.
const (
	subjectTeacherID = goneID + 1 + iota // has no class
	otherTeacherID
)

const (
	usualPeriods = `[{"number":1,"from":"07:15","until":"08:00"},{"number":2,"from":"08:00","until":"08:45"},` +
		`{"number":3,"from":"08:45","until":"09:30"},{"number":4,"from":"09:30","until":"10:15"}]`
	shortPeriods = `[{"number":3,"from":"08:00","until":"08:30"},{"number":4,"from":"08:30","until":"09:00"}]`

	// maths is a lesson of class 1 on Monday, without its lists.
	maths = `"group_id":1,"date":"2026-11-23","from":"08:45","until":"10:15","first":3,"last":4,"subject":"Matematika"`
)

var usualBells = `{"week":[` + strings.Repeat(usualPeriods+",", 6) + `[]],"special":` + shortPeriods + `}`

// newLessonSchool returns a school with bell times and two subject teachers. On Monday, Ani has come at 06:55, and Budi
// has not. It is 09:00.
func newLessonSchool(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	for id := subjectTeacherID; id <= otherTeacherID; id++ {
		s.node.setUp(t, attendance.PutUser{Name: fmt.Sprint("Guru ", id), Role: attendance.Teacher, Active: new(true)})
		s.token[id] = signToken(bytes.Repeat([]byte{7}, 32), uint64(id), 0, 0, s.clock.Now().AddDate(0, 0, 29))
	}
	s.must(adminID, "PUT /bells", usualBells)
	s.checkInAt("06:55", aniID, "in")
	s.setClock(monday, "09:00")
	return s
}

// teach enters maths as the subject teacher. Later fields replace those of maths.
func (s school) teach(fields string, header ...string) reply {
	s.t.Helper()
	return s.send(subjectTeacherID, "POST /lessons", lessonBody(fields), header...)
}

func lessonBody(fields string) string {
	for field := range strings.SplitSeq(maths, ",") {
		if name, _, _ := strings.Cut(field, ":"); !strings.Contains(fields, name+":") {
			fields += "," + field
		}
	}
	return "{" + fields + "}"
}

// wantMarks checks the marks of a lesson, such as "3 skipped, 4 absent?".
func (s school) wantMarks(id int, want string) {
	s.t.Helper()
	var lesson struct {
		Marks []struct {
			UserID int `json:"user_id"`
			Code   string
			Unsure bool
		}
	}
	s.decode(adminID, fmt.Sprint("GET /lessons/", id), &lesson)

	var got []string
	for _, m := range lesson.Marks {
		got = append(got, fmt.Sprint(m.UserID, " ", m.Code, map[bool]string{true: "?"}[m.Unsure]))
	}
	if strings.Join(got, ", ") != want {
		s.t.Errorf("lesson %d has the marks %q, want %q", id, got, want)
	}
}

// wantLessons checks the ids in a list.
func (s school) wantLessons(who int, query, want string) {
	s.t.Helper()
	var page struct{ Items []struct{ ID int } }
	s.decode(who, "GET /lessons?"+query, &page)

	var got []string
	for _, item := range page.Items {
		got = append(got, fmt.Sprint(item.ID))
	}
	if strings.Join(got, " ") != want {
		s.t.Errorf("user %d, %s: the lessons are %v, want %s", who, query, got, want)
	}
}

// addClassmates makes class 1 large enough to be not taken. The new pupils are 9 to 12.
func (s school) addClassmates() {
	s.t.Helper()
	for _, name := range []string{"Dewi", "Eka", "Fajar", "Gita"} {
		s.addPupil(name, 1, "2026-11-01")
	}
}

func TestLessonsAreOffWithoutBellTimes(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	stored := s.must(teacherID, "GET /bells?consistency=strong", "")
	if got := strings.TrimSpace(string(stored.body)); got != usualBells {
		t.Errorf("the bells are %s", got)
	}
	s.want(s.teach(`"present":[3]`), http.StatusCreated, "")

	s.must(adminID, "DELETE /bells", "", "Idempotency-Key", key1)
	s.want(s.send(adminID, "GET /bells?min_index=1&max_stale_ms=60000", ""), http.StatusNotFound, "not_found")
	s.want(s.teach(`"group_id":2,"present":[5]`), http.StatusConflict, "lessons_off")
	s.want(s.send(adminID, "PATCH /lessons/1", `{}`), http.StatusConflict, "lessons_off")
	s.want(s.send(adminID, "DELETE /lessons/1", ""), http.StatusConflict, "lessons_off")
	s.wantLessons(subjectTeacherID, "", "")
	s.wantLessons(teacherID, "", "1")
}

func TestInvalidBellTimesNameTheirField(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	for body, want := range map[string]string{
		`{"week":[[]]}`:                                                      "week",
		`{"week":[[],[],[],[],[],[],[]]}`:                                    "week",
		strings.Replace(usualBells, `"number":2`, `"number":1`, 1):           "week[0][1].number",
		strings.Replace(usualBells, `"from":"08:00"`, `"from":"07:59"`, 1):   "week[0][1].from",
		strings.Replace(usualBells, `"from":"08:00"`, `"from":"8"`, 1):       "week[0][1].from",
		strings.Replace(usualBells, `"until":"08:30"`, `"until":"08:00"`, 1): "special[0].until",
	} {
		r := s.send(adminID, "PUT /bells", body)
		s.want(r, http.StatusBadRequest, "invalid_body")
		wantParts(t, string(r.body), `"`+want+`"`)
	}
}

func TestMarksFollowLaterNotesAndCheckIns(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	r := s.teach(`"missing":[3,4],"topic":" Pecahan\n campuran","for_id":8,"state":"held"`)
	s.want(r, http.StatusCreated, "")
	wantParts(t, string(r.body), `"teacher_id":7,"for_id":8`, `"topic":"Pecahan campuran"`, `"incomplete":[]`)
	s.wantMarks(1, "3 skipped, 4 absent")
	s.wantClass(monday, "present, absent")

	s.must(adminID, "POST /notes",
		`{"user_id":3,"first":"2026-11-23","reason":"permit","from":"09:00","until":"11:00"}`)
	s.wantMarks(1, "3 excused, 4 absent")

	s.setClock(monday, "12:00")
	s.must(deviceID, "POST /checkins", strings.Replace(offline("in", monday, "06:55"), `:3,`, `:4,`, 1))
	s.wantMarks(1, "3 excused, 4 skipped")

	club := s.addDepartment("Pramuka", "4")
	s.must(adminID, "POST /lessons", lessonBody(fmt.Sprintf(`"group_id":%v,"from":"09:30","late":[4]`, club)))
	s.wantMarks(1, "3 excused, 4 late")

	s.setIncomplete(incomplete.Queued)
	for _, request := range []string{
		"GET /lessons", "GET /lessons/1?consistency=strong&min_index=1&max_stale_ms=60000",
	} {
		wantParts(t, string(s.must(adminID, request, "").body), `"incomplete":["queued"]`)
	}
}

func TestAbsenceInAClassThatIsNotTakenIsUnsure(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.addClassmates()
	s.teach(`"present":[9],"missing":[3,4]`)
	s.must(subjectTeacherID, "PATCH /lessons/1", `{"activity":true}`) // An activity records no absence.
	s.wantMarks(1, "3 skipped, 4 absent?, 9 present")

	s.must(teacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","all_present":true,"missing":[4]}`)
	s.wantMarks(1, "3 skipped, 4 absent, 9 present")
}

func TestLessonIsStoredOnce(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	first := s.teach(`"present":[3],"sick":[4]`, "Idempotency-Key", key1)
	s.checkInAt("09:05", budiID, "in")
	again := s.teach(`"present":[3],"sick":[4]`, "Idempotency-Key", key1)
	if again.StatusCode != http.StatusCreated || again.at("seq") != first.at("seq") {
		t.Errorf("the retry has %s, and the first response %s", again.body, first.body)
	}

	r := s.teach(`"present":[4],"from":"09:00"`)
	s.want(r, http.StatusConflict, "lesson_exists")
	wantParts(t, string(r.body), `"lesson_id":1`)

	s.want(s.teach(`"present":[4],"from":"08:00","until":"08:45"`), http.StatusCreated, "")
	s.want(s.send(subjectTeacherID, "PATCH /lessons/2", `{"until":"08:46"}`), http.StatusConflict, "lesson_exists")
	s.want(s.teach(`"group_id":2,"present":[5]`), http.StatusCreated, "")
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"present":[3]`))
	s.wantLessons(adminID, "", "2 1 3 4")
}

func TestChangeOfALessonKeepsOtherMarks(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	first := s.teach(`"present":[3,4],"for_id":8`)
	change := fmt.Sprintf(`{"seq":%v,"late":[4]}`, first.at("seq"))

	s.setClock(monday, "09:10")
	for range 2 {
		r := s.must(subjectTeacherID, "PATCH /lessons/1", change, "Idempotency-Key", key1)
		wantParts(t, string(r.body), `"present":[3],"late":[4]`, fmt.Sprintf(`"at":%q`, first.at("at")))
	}
	s.want(s.send(adminID, "PATCH /lessons/1", change), http.StatusConflict, "fact_changed")
	s.want(s.send(adminID, "PATCH /lessons/1", `{"state":"cancelled"}`), http.StatusBadRequest, "invalid_body")

	r := s.must(adminID, "PATCH /lessons/1", `{"activity":true,"for_id":0,"teacher_id":8,"subject":"Doa","topic":"x"}`)
	wantAbsent(t, string(r.body), `"first"`, `"for_id"`)
	s.must(adminID, "PATCH /lessons/1", lessonBody(`"present":[],"missing":[],"sick":[3],"excused":[4]`))
	wantParts(t, string(s.must(adminID, "PATCH /lessons/1", `{"state":"task"}`).body), `"state":"task"`)
	s.wantMarks(1, "3 skipped?, 4 absent")

	s.must(otherTeacherID, "DELETE /lessons/1", "", "Idempotency-Key", key2)
	s.wantLessons(adminID, "", "")
}

func TestInvalidLessonIsRefusedWithItsField(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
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
		r := s.teach(fields)
		s.want(r, http.StatusBadRequest, "invalid_body")
		wantParts(t, string(r.body), want)
	}

	s.want(s.teach(`"group_id":99,"state":"cancelled"`), http.StatusUnprocessableEntity, "unknown_group")
	s.want(s.teach(`"present":[3],"from":"09:15","until":"09:30"`), http.StatusCreated, "")
	s.want(s.teach(`"state":"cancelled","from":"13:00","until":"14:00"`), http.StatusCreated, "")
}

func TestSickPupilGetsOneRequest(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.teach(`"excused":[3],"sick":[4]`)
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"sick":[4],"from":"07:15","until":"08:00"`))
	s.wantMarks(1, "3 skipped?, 4 absent")
	s.wantCount("notes", 2)
	wantParts(t, string(s.must(teacherID, "GET /notes?state=requested", "").body),
		`"code":"excused","state":"requested","text":"Matematika","from":"08:45","until":"10:15"}`,
		`"code":"sick","state":"requested","text":"Matematika"}`)
	s.want(s.send(subjectTeacherID, "PATCH /notes/2", `{"state":"approved"}`), http.StatusForbidden, "forbidden")

	s.must(teacherID, "PATCH /notes/1", `{"state":"refused"}`)
	s.must(teacherID, "PATCH /notes/2", `{"state":"approved"}`)
	s.must(subjectTeacherID, "PATCH /lessons/1", `{"excused":[3],"sick":[4]}`)
	s.wantMarks(1, "3 skipped, 4 sick")
	s.wantCount("notes", 2)
}

func TestCorrectedReportWithdrawsItsRequest(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	wantNotes := func(want string) {
		t.Helper()
		var page struct {
			Items []struct{ Code, State string }
		}
		s.decode(adminID, "GET /notes", &page)

		var got []string
		for _, n := range page.Items {
			got = append(got, n.Code+" "+n.State)
		}
		slices.Sort(got)
		if strings.Join(got, ", ") != want {
			t.Errorf("the notes are %q, want %q", got, want)
		}
	}

	s.mustTeach(`"sick":[3,4]`)
	s.must(subjectTeacherID, "PATCH /lessons/1", `{"topic":"Pecahan","missing":[3,4]}`)
	wantNotes("sick requested, sick requested")
	s.must(subjectTeacherID, "PATCH /lessons/1", `{"present":[3],"excused":[4]}`)
	wantNotes("excused requested, sick withdrawn, sick withdrawn")

	// The report of the second teacher is known, so the first request stands for it.
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"excused":[4],"from":"07:15","until":"08:00"`))
	s.must(subjectTeacherID, "DELETE /lessons/1", "")
	wantNotes("excused requested, sick withdrawn, sick withdrawn")

	s.must(otherTeacherID, "PATCH /lessons/2", `{"sick":[3]}`)
	s.must(teacherID, "PATCH /notes/4", `{"state":"approved"}`)
	s.must(otherTeacherID, "DELETE /lessons/2", "")
	wantNotes("excused withdrawn, sick approved, sick withdrawn, sick withdrawn")
}

func TestFirstLessonCanBeTheRollCall(t *testing.T) {
	t.Parallel()
	const asRoll = `"present":[4,9],"late":[3,10],"missing":[11],"as_roll":true`
	s := newLessonSchool(t)
	s.addClassmates()
	s.must(adminID, "POST /notes", `{"user_id":9,"first":"2026-11-23","code":"sick"}`)

	for range 2 {
		r := s.teach(asRoll, "Idempotency-Key", key1)
		wantParts(t, string(r.body), `"is_roll":true`)
		s.wantClass(monday, "present, present, sick, late, absent, unknown")
	}
	wantParts(t, string(s.must(adminID, "GET /roll-calls", "").body), `"missing":[11]`)

	r := s.must(subjectTeacherID, "PATCH /lessons/1", `{"present":[9,11],"missing":[4],"as_roll":true}`)
	wantAbsent(t, string(r.body), "is_roll")
	s.wantClass(monday, "present, absent, sick, late, present, unknown")
	s.wantCount("corrections", 0)

	for request, body := range map[string]string{
		"POST /roll-calls":  `{"group_id":1,"date":"2026-11-23","all_present":true}`,
		"POST /corrections": `{"user_id":11,"date":"2026-11-23","code":"present","reason":"x"}`,
	} {
		s.want(s.send(subjectTeacherID, request, body), http.StatusForbidden, "forbidden")
	}
}

func TestOnlyTheFirstLessonOfAClassThatIsNotTakenIsTheRollCall(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(school){
		"an earlier lesson": func(s school) { s.teach(`"present":[3],"from":"07:15","until":"08:00"`) },
		"half have come":    func(s school) { s.checkInAt("09:00", 9, "in"); s.checkInAt("09:00", 10, "in") },
		"a roll call":       func(s school) { s.callRoll(1, monday) },
	} {
		s := newLessonSchool(t)
		s.addClassmates()
		prepare(s)
		if r := s.teach(`"present":[4],"as_roll":true`); r.StatusCode != http.StatusCreated || r.at("is_roll") != nil {
			t.Errorf("after %s: %s", name, r.body)
		}
		s.wantCount("corrections", 0)
	}
}

func TestListOfLessonsHasFiltersAndPages(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.teach(`"present":[3]`)
	s.teach(`"group_id":2,"present":[5],"from":"08:00"`)
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"missing":[4],"date":"2026-11-20"`))

	for query, want := range map[string]string{
		"": "3 2 1", "date=2026-11-23": "2 1", "from=2026-11-19&to=2026-11-20": "3", "group_id=1": "3 1",
		"teacher_id=7": "2 1", "user_id=4&consistency=strong&min_index=1&max_stale_ms=60000": "3",
	} {
		s.wantLessons(adminID, query, want)
	}

	cursor := ""
	for _, want := range []string{"3", "2", "1"} {
		s.wantLessons(adminID, "limit=1"+cursor, want)
		cursor = fmt.Sprint("&cursor=", s.must(adminID, "GET /lessons?limit=1"+cursor, "").at("next_cursor"))
	}
	if cursor != "&cursor=<nil>" {
		t.Errorf("the last page has %s", cursor)
	}
}
