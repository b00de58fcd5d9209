package lesson_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestTeachingIsOnTheFirstPageOnlyWhileLessonsAreOn(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Want(s.Teach(`"date":"2026-11-16","present":[3,4],"topic":"Pecahan"`), http.StatusCreated, "")
	first := s.Page(world.SubjectTeacherID, "/")
	world.WantParts(t, world.WordsOf(first),
		"Teaching Another day 3–4 Matematika · X-1 08:45 · not entered yet Another class")
	world.WantAbsent(t, first, `id="calm"`)
	if _, below, _ := strings.Cut(s.Page(world.TeacherID, "/"), `id="class-1"`); !strings.Contains(below,
		`id="teaching"`) {
		t.Error("a homeroom teacher lacks her lessons below her class")
	}
	world.WantParts(t, s.Page(world.SubjectTeacherID, "/teaching"), "new?date=2026-11-23&amp;group_id=2",
		"?date=2026-11-16")
	world.WantParts(t, s.Page(world.SubjectTeacherID, "/teaching?date=2026-11-16"), `href="/lessons/1"`)
	world.WantAbsent(t, s.Page(world.SubjectTeacherID, "/teaching?date=2026-11-15"), "/lessons/new")
	s.Want(s.Get(world.SubjectTeacherID, "/lessons/new?group_id=1&date=2026-11-15"), http.StatusForbidden, "")
	s.Want(s.Get(world.SubjectTeacherID, "/lessons/new"), http.StatusBadRequest, "")
	s.Want(s.Get(world.OtherTeacherID, "/lessons/1"), http.StatusForbidden, "")

	s.Form(world.AdminID, "/admin/bells/delete", "delete=bells", http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.SubjectTeacherID, "/"), "teaching")
	for _, path := range []string{"/teaching", world.NewMaths, "/lessons/1"} {
		world.WantAbsent(t, s.WantPage(s.Get(world.SubjectTeacherID, path), http.StatusConflict, "belum aktif"), "Budi")
	}
}

func TestLessonFormIsSavedOnceChangedAndDeleted(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Want(s.Teach(`"date":"2026-11-16","present":[3,4],"topic":"Pecahan"`), http.StatusCreated, "")
	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths)
	form.WantFields("first_period=3&last_period=4&subject=Matematika&topic=&lesson_from=&pick.3=on&pick.4=")
	world.WantParts(t, world.WordsOf(form.Page), "Last time: Pecahan",
		"Ani S Sick I Excused B Skipped T Late Not in this lesson")
	world.WantAbsent(t, form.Page, "06:55", "as_roll", `<select id="teacher_id"`)

	form = form.With("topic=Desimal").Answer(world.AniID, "absent").Answer(world.BudiID, "late")
	for range 2 {
		world.WantParts(t, form.Saved(), "The lesson is saved.", "X-1 1 of 2 here 1 skipped")
	}
	s.WantLessons(world.AdminID, "date="+world.Monday, "2")
	s.WantMarks(2, "3 skipped, 4 late")

	form = s.OpenLesson(world.SubjectTeacherID, "/lessons/2")
	form.WantFields("topic=Desimal&pick.3=&why.3=absent&why.4=late")
	form.Answer(world.AniID, "sick").Answer(world.BudiID, "not_part").With("for_id=2").Saved()
	s.WantMarks(2, "3 skipped?")
	world.WantParts(t, s.Page(world.TeacherID, "/"), `id="request-1"`)
	s.OpenLesson(world.SubjectTeacherID, "/lessons/2").WantFields("why.4=not_part&for_id=2")

	s.Form(world.SubjectTeacherID, "/lessons/2/delete", "delete=2&date="+world.Monday, http.StatusSeeOther)
	s.WantLessons(world.AdminID, "date="+world.Monday, "")
}

func TestLessonFormStoresEachKindAndOpensItAgain(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]string{
		"state=task":      `"state":"task"`,
		"state=task_only": `"present":[]`,
		"state=cancelled": `"state":"cancelled"`,
		"first_period=2":  `"from":"08:00"`,

		"lesson_from=08:50&lesson_until=10:15":               `"from":"08:50"`,
		"first_period=&lesson_from=05:00&lesson_until=00:00": `"until":"24:00"`,
	} {
		s := world.NewLessonSchool(t)
		s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With(fields).Saved()
		world.WantParts(t, string(s.Must(world.AdminID, "GET /lessons/1", "").Bytes), want)
		s.OpenLesson(world.SubjectTeacherID, "/lessons/1").WantFields(fields)
	}
}

func TestRefusedLessonKeepsItsInput(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.SetClock(world.Monday, "08:50")
	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("topic=<Desimal>")
	form = form.Answer(world.AniID, "late").Answer(world.BudiID, "sick")
	for fields, want := range map[string]string{
		"subject=":                             `id="wrong-subject"`,
		"subject=" + strings.Repeat("x", 41):   `id="wrong-subject"`,
		"last_period=2":                        `id="wrong-last_period"`,
		"first_period=":                        `id="wrong-lesson_from"`,
		"lesson_from=08:45&lesson_until=08:00": `id="wrong-lesson_until"`,
		"first_period=4":                       "this lesson has not begun",
	} {
		refused := form.With(fields).Back(http.StatusBadRequest)
		world.WantParts(t, refused.Page, want)
		refused.WantFields(fields + "&topic=<Desimal>&pick.3=&why.3=late&why.4=sick")
	}

	empty := form.Answer(world.AniID, "not_part").Answer(world.BudiID, "not_part").Back(http.StatusBadRequest)
	world.WantParts(t, empty.Page, "a lesson needs 1 to 1,000 pupils")
	s.WantLessons(world.AdminID, "", "")
}

func TestSecondLessonAtOneTimeOpensTheFirstWithWhatWasTyped(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("topic=Desimal").Answer(world.BudiID, "late")
	s.Want(s.Teach(`"missing":[3,4],"topic":"Pecahan"`), http.StatusCreated, "")
	world.WantParts(t, s.Page(world.SubjectTeacherID, world.NewMaths), `href="/lessons/1"`)

	form.Back(http.StatusConflict)
	met := form.Back(http.StatusConflict) // A repeated request gets the same page.
	world.WantParts(t, met.Page, `action="/lessons/1"`, "Saved topic: Pecahan")
	world.WantOrder(t, "the rows", met.Page, `id="seat-4"`, "You recorded <b>not in class</b>", `id="seat-3"`)
	met.WantFields("topic=Desimal&pick.3=&why.3=absent&why.4=late")
	s.WantMarks(1, "3 skipped, 4 absent")

	// A refusal for another reason does not hide the change that comes next.
	s.Must(world.AdminID, "PATCH /lessons/1", `{"present":[3]}`)
	changed := met.With("subject=").Back(http.StatusBadRequest).With("subject=IPA").Back(http.StatusConflict)
	changed.WantFields("subject=IPA&topic=Desimal&pick.3=on&why.4=late")
	changed.Saved()
	s.WantMarks(1, "3 present, 4 late")
}

func TestFirstLessonOfAClassWithoutEvidenceAsksAndTakesTheDay(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AddClassmates()
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths)
	world.WantParts(t, form.Back(http.StatusOK).Page, "Many are not ticked", `name="anyway"`)

	form = form.Answer(12, "late").With("all=1").Back(http.StatusOK)
	form.WantFields("pick.3=on&pick.4=&pick.9=on&pick.12=&why.12=late")
	s.WantLessons(world.AdminID, "", "")

	form.Answer(9, "absent").Saved()
	s.WantMarks(1, "3 present, 4 sick, 9 absent, 10 present, 11 present, 12 late")
	s.WantClass(world.Monday, "present, sick, absent, present, present, late")
	s.WantWords(world.OtherTeacherID, world.NewMaths, "marked absent at 09:00, Matematika",
		"marked present at 09:00, Matematika", "!"+texttest.English(t, "call.all"))
}

func TestRowsOfALessonFromPaperFollowItsPeriods(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.CheckInAt("09:00", world.BudiID, "in")
	s.SetClock(world.Tuesday, "06:00")

	form := s.OpenLesson(world.SubjectTeacherID, "/lessons/new?group_id=1&subject=IPA&date="+world.Monday)
	form.WantFields("first_period=1&pick.3=on&pick.4=")
	form = form.With("first_period=4").Back(http.StatusOK)
	world.WantParts(t, form.Page, "would be ticked differently: Budi.")
	form.WantFields("pick.3=on&pick.4=")

	form = form.Refilled()
	form.WantFields("first_period=4&pick.3=on&pick.4=on")
	world.WantAbsent(t, form.Page, `name="refill"`)
	form.Saved()
	s.WantMarks(1, "3 present, 4 present")
}

func TestSaveStoresTheVisibleTicksForOtherPeriods(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.CheckInAt("09:00", world.BudiID, "in")
	s.SetClock(world.Tuesday, "06:00")

	form := s.OpenLesson(world.SubjectTeacherID, "/lessons/new?group_id=1&subject=IPA&date="+world.Monday)
	form = form.With("first_period=4").Back(http.StatusOK)
	form.With("refill=%25").Post(http.StatusBadRequest)
	form.Saved()
	s.WantMarks(1, "3 present, 4 skipped")
}

func TestActivityAfterSchoolKeepsItsTicks(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.CheckInAt("09:00", world.BudiID, "in")
	s.SetClock(world.Monday, "15:10")

	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).Answer(world.BudiID, "absent")
	form = form.With("first_period=&last_period=&subject=Pramuka").Back(http.StatusBadRequest)
	form.WantFields("first_period=&pick.3=on&pick.4=")
	form.With("lesson_from=15.00&lesson_until=16.30").Saved()
	s.WantMarks(1, "3 present, 4 absent")
}

func TestReopenedLessonShowsItsWaitingReports(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.OpenLesson(world.SubjectTeacherID, world.NewMaths).Answer(world.AniID, "sick").Answer(world.BudiID, "excused").
		Saved()

	form := s.OpenLesson(world.SubjectTeacherID, "/lessons/1")
	form.WantFields("pick.3=&why.3=sick&pick.4=&why.4=excused")
	world.WantParts(t, world.WordsOf(form.Page), "reported sick, awaits approval", "requests leave, awaits approval")
	form.With("topic=Pecahan").Saved()
	s.WantCount("notes", 2)
	s.WantMarks(1, "3 skipped?, 4 absent")

	// The teacher takes one report back.
	s.OpenLesson(world.SubjectTeacherID, "/lessons/1").Answer(world.AniID, "absent").Saved()
	s.WantMarks(1, "3 skipped, 4 absent")
	form = s.OpenLesson(world.SubjectTeacherID, "/lessons/1")
	form.WantFields("why.3=absent&why.4=excused")
	world.WantAbsent(t, world.WordsOf(form.Page), "reported sick")
}

func TestLessonShowsAnotherWaitingRequestInsteadOfSkipped(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Must(world.AniID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick","from":"08:30"}`)

	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).Answer(world.AniID, "absent")
	world.WantParts(t, world.WordsOf(form.Page), "reported sick, awaits approval")
	world.WantAbsent(t, world.WordsOf(form.Page), "Skipped")
	form.Saved()
	s.WantCount("notes", 1)
}

func TestPupilWhomOnlyTheRollCallHasSeenSkips(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Must(world.TeacherID, "POST /roll-calls",
		`{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"present"}]}`)
	s.SetClock(world.Monday, "09:35")

	form := s.OpenLesson(world.SubjectTeacherID, "/lessons/new?date=2026-11-23&first=4&group_id=1&subject=IPA")
	world.WantParts(t, form.Answer(world.BudiID, "absent").Saved(), "1 skipped")
	s.WantMarks(1, "3 present, 4 skipped")
	s.WantCSV("GET /lessons?view=pupils&group_id=1&subject=IPA",
		"No|Name|2026-11-23 09:30|H|T|S|I|D|B|A|?", "1|Ani|H|1|0|0|0|0|0|0|0", "2|Budi|B|0|0|0|0|0|1|0|0")
	s.WantWords(world.AdminID, "/desk", "Needs action 1 Budi X-1 · not in class 09:30")
	s.WantWords(world.TeacherID, "/groups/1", "not in class 09:30")
}

func TestAdministratorEntersTheLessonOfATeacher(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.OpenLesson(world.AdminID, world.NewMaths).With(fmt.Sprint("teacher_id=", world.SubjectTeacherID)).Saved()
	s.WantLessons(world.SubjectTeacherID, "", "1")
}

func TestFrontDeskSeesNoTopicOfAnEarlierDay(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AssignDuty("front_desk")
	s.MustTeach(`"group_id":2,"date":"2026-11-16","state":"task","topic":"Pecahan"`)

	const form = "/lessons/new?group_id=2&teacher_id=7"
	world.WantParts(t, s.Page(world.AdminID, form), "Pecahan")
	world.WantAbsent(t, s.Page(world.TeacherID, form), "Pecahan")
}

func TestBellTimesArePlannedAndEdited(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path, plan = "/admin/bells", "bell_start=07:00&bell_minutes=40&bell_count=3&after_0=2&break_0=15"
	world.WantParts(t, s.Page(world.AdminID, path), "switches lessons on", `name="pick.4" value="on" checked`)
	s.Form(world.AdminID, path, plan+"&pick.0=on&pick.4=on", http.StatusSeeOther)
	s.Form(world.AdminID, path, "bell_start=7.30&bell_minutes=30&bell_count=1&pick.4=on&pick.7=on", http.StatusSeeOther)
	page := s.Page(world.AdminID, path)
	world.WantParts(t, page, "1 07:00-07:40\n2 07:40-08:20\n3 08:35-09:15</textarea>",
		`name="bell_count" type="number" value="3"`, `name="break_0" type="number" value="15"`)
	world.WantParts(t, world.WordsOf(page), "Tuesday no lessons", "Friday 1 period · 07:30–08:00",
		"special hours 1 period")

	for body, want := range map[string]string{
		plan:                                   "week",
		plan + "&pick.0=on&after_1=3":          "breaks",
		"bell_minutes=40&bell_count=3":         "bell_start",
		"bell_start=07:00&bell_count=3":        "bell_minutes",
		strings.Replace(plan, "07:", "23:", 1): "bell_count",
	} {
		s.WantPage(s.PostForm(world.AdminID, path, body), http.StatusBadRequest, `id="wrong-`+want+`"`)
	}
	for _, typed := range []string{"first", "1 07:00-06:00", "2 07:00-08:00\n1 08:00-09:00", "21 07:00-08:00"} {
		for _, field := range []string{"periods.4", "periods.7"} {
			body := url.Values{"periods.0": {"1 07:00-08:00"}, field: {typed}}.Encode()
			s.WantPage(s.PostForm(world.AdminID, path+"/periods", body), http.StatusBadRequest,
				`aria-describedby="wrong-periods">`+typed+"</textarea>")
		}
	}

	typed := url.QueryEscape("0. 6.30 – 7.00\r\n\r\n1 07:00 07:45")
	s.Form(world.AdminID, path+"/periods", "periods.1="+typed, http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, path)), "Monday no lessons",
		"Tuesday 2 periods · 06:30–07:45")
}
