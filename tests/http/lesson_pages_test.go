package http_test

import (
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const newMaths = "/lessons/new?date=2026-11-23&first=3&group_id=1&last=4&subject=Matematika"

var (
	formAction  = regexp.MustCompile(`<form class="roll[^>]* action="([^"]*)"`)
	typedInputs = regexp.MustCompile(
		`<input id="\w+" name="(\w+)"(?: type="\w+"| [^>]*data-clock[^>]*)? value="([^"]*)"`)
	selects = regexp.MustCompile(`(?s)<select id="\w+" name="(\w+)".*?</select>`)
	chosen  = regexp.MustCompile(`value="(\w*)" selected`)
)

// lessonForm is the form of a lesson in a browser.
type lessonForm struct {
	rollForm
	page, action string
}

func (s school) openLesson(who int, path string) lessonForm {
	s.t.Helper()
	return s.lessonIn(who, s.page(who, path))
}

func (s school) lessonIn(who int, page string) lessonForm {
	s.t.Helper()
	f := lessonForm{rollForm: s.rollIn(who, page), page: page}
	f.action = html.UnescapeString(formAction.FindStringSubmatch(page)[1])
	for _, m := range typedInputs.FindAllStringSubmatch(page, -1) {
		f.values.Set(m[1], html.UnescapeString(m[2]))
	}
	for _, m := range selects.FindAllStringSubmatch(page, -1) {
		if option := chosen.FindStringSubmatch(m[0]); option != nil {
			f.values.Set(m[1], option[1])
		}
	}
	return f
}

// with replaces the fields that a query has.
func (f lessonForm) with(query string) lessonForm {
	f.t.Helper()
	fields, err := url.ParseQuery(query)
	if err != nil {
		f.t.Fatal(err)
	}
	f.values = maps.Clone(f.values)
	maps.Copy(f.values, fields)
	return f
}

func (f lessonForm) answer(user int, answer string) lessonForm {
	f.rollForm = f.set(user, answer)
	return f
}

// post returns the response to the form, in English.
func (f lessonForm) post(status int) reply {
	f.t.Helper()
	r := f.do(f.who, "POST", f.action, f.values.Encode(), "Content-Type", formMedia, "Accept-Language", "en")
	f.want(r, status, "")
	return r
}

// saved returns the text of the page to which the form leads.
func (f lessonForm) saved() string {
	f.t.Helper()
	return wordsOf(f.school.page(f.who, f.post(http.StatusSeeOther).Header.Get("Location")))
}

// back returns the form as the server sends it back.
func (f lessonForm) back(status int) lessonForm {
	f.t.Helper()
	return f.lessonIn(f.who, string(f.post(status).body))
}

var refillButton = regexp.MustCompile(`name="refill" value="([^"]*)"`)

// refilled returns the form after the button that adjusts its rows to other periods.
func (f lessonForm) refilled() lessonForm {
	f.t.Helper()
	fields := html.UnescapeString(refillButton.FindStringSubmatch(f.page)[1])
	return f.with("refill=" + url.QueryEscape(fields)).back(http.StatusOK)
}

// wantFields checks the fields that a query has.
func (f lessonForm) wantFields(query string) {
	f.t.Helper()
	for name, want := range f.with(query).values {
		if got := f.values.Get(name); got != want[0] {
			f.t.Errorf("the field %s has %q, want %q", name, got, want[0])
		}
	}
}

func TestTeachingIsOnTheFirstPageOnlyWhileLessonsAreOn(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.want(s.teach(`"date":"2026-11-16","present":[3,4],"topic":"Pecahan"`), http.StatusCreated, "")
	first := s.page(subjectTeacherID, "/")
	wantParts(t, wordsOf(first), "Teaching Another day 3–4 Matematika · X-1 08:45 · not entered yet Another class")
	wantAbsent(t, first, `id="calm"`)
	if _, below, _ := strings.Cut(s.page(teacherID, "/"), `id="class-1"`); !strings.Contains(below, `id="teaching"`) {
		t.Error("a homeroom teacher lacks her lessons below her class")
	}
	wantParts(t, s.page(subjectTeacherID, "/teaching"), "new?date=2026-11-23&amp;group_id=2", "?date=2026-11-16")
	wantParts(t, s.page(subjectTeacherID, "/teaching?date=2026-11-16"), `href="/lessons/1"`)
	wantAbsent(t, s.page(subjectTeacherID, "/teaching?date=2026-11-15"), "/lessons/new")
	s.want(s.get(subjectTeacherID, "/lessons/new?group_id=1&date=2026-11-15"), http.StatusForbidden, "")
	s.want(s.get(subjectTeacherID, "/lessons/new"), http.StatusBadRequest, "")
	s.want(s.get(otherTeacherID, "/lessons/1"), http.StatusForbidden, "")

	s.form(adminID, "/admin/bells/delete", "delete=bells", http.StatusSeeOther)
	wantAbsent(t, s.page(subjectTeacherID, "/"), "teaching")
	for _, path := range []string{"/teaching", newMaths, "/lessons/1"} {
		wantAbsent(t, s.wantPage(s.get(subjectTeacherID, path), http.StatusConflict, "belum aktif"), "Budi")
	}
}

func TestLessonFormIsSavedOnceChangedAndDeleted(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.want(s.teach(`"date":"2026-11-16","present":[3,4],"topic":"Pecahan"`), http.StatusCreated, "")
	form := s.openLesson(subjectTeacherID, newMaths)
	form.wantFields("first_period=3&last_period=4&subject=Matematika&topic=&lesson_from=&pick.3=on&pick.4=")
	wantParts(t, wordsOf(form.page), "Last time: Pecahan", "Ani S Sick I Excused B Skipped T Late Not in this lesson")
	wantAbsent(t, form.page, "06:55", "as_roll", `<select id="teacher_id"`)

	form = form.with("topic=Desimal").answer(aniID, "absent").answer(budiID, "late")
	for range 2 {
		wantParts(t, form.saved(), "The lesson is saved.", "X-1 1 of 2 here 1 skipped")
	}
	s.wantLessons(adminID, "date="+monday, "2")
	s.wantMarks(2, "3 skipped, 4 late")

	form = s.openLesson(subjectTeacherID, "/lessons/2")
	form.wantFields("topic=Desimal&pick.3=&why.3=absent&why.4=late")
	form.answer(aniID, "sick").answer(budiID, "not_part").with("for_id=2").saved()
	s.wantMarks(2, "3 skipped?")
	wantParts(t, s.page(teacherID, "/"), `id="request-1"`)
	s.openLesson(subjectTeacherID, "/lessons/2").wantFields("why.4=not_part&for_id=2")

	s.form(subjectTeacherID, "/lessons/2/delete", "delete=2&date="+monday, http.StatusSeeOther)
	s.wantLessons(adminID, "date="+monday, "")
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
		s := newLessonSchool(t)
		s.openLesson(subjectTeacherID, newMaths).with(fields).saved()
		wantParts(t, string(s.must(adminID, "GET /lessons/1", "").body), want)
		s.openLesson(subjectTeacherID, "/lessons/1").wantFields(fields)
	}
}

func TestRefusedLessonKeepsItsInput(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.setClock(monday, "08:50")
	form := s.openLesson(subjectTeacherID, newMaths).with("topic=<Desimal>")
	form = form.answer(aniID, "late").answer(budiID, "sick")
	for fields, want := range map[string]string{
		"subject=":                             `id="wrong-subject"`,
		"subject=" + strings.Repeat("x", 41):   `id="wrong-subject"`,
		"last_period=2":                        `id="wrong-last_period"`,
		"first_period=":                        `id="wrong-lesson_from"`,
		"lesson_from=08:45&lesson_until=08:00": `id="wrong-lesson_until"`,
		"first_period=4":                       "this lesson has not begun",
	} {
		refused := form.with(fields).back(http.StatusBadRequest)
		wantParts(t, refused.page, want)
		refused.wantFields(fields + "&topic=<Desimal>&pick.3=&why.3=late&why.4=sick")
	}

	empty := form.answer(aniID, "not_part").answer(budiID, "not_part").back(http.StatusBadRequest)
	wantParts(t, empty.page, "a lesson needs 1 to 1,000 pupils")
	s.wantLessons(adminID, "", "")
}

func TestSecondLessonAtOneTimeOpensTheFirstWithWhatWasTyped(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	form := s.openLesson(subjectTeacherID, newMaths).with("topic=Desimal").answer(budiID, "late")
	s.want(s.teach(`"missing":[3,4],"topic":"Pecahan"`), http.StatusCreated, "")
	wantParts(t, s.page(subjectTeacherID, newMaths), `href="/lessons/1"`)

	form.back(http.StatusConflict)
	met := form.back(http.StatusConflict) // A repeated request gets the same page.
	wantParts(t, met.page, `action="/lessons/1"`, "Saved topic: Pecahan")
	wantOrder(t, "the rows", met.page, `id="seat-4"`, "You recorded <b>not in class</b>", `id="seat-3"`)
	met.wantFields("topic=Desimal&pick.3=&why.3=absent&why.4=late")
	s.wantMarks(1, "3 skipped, 4 absent")

	// A refusal for another reason does not hide the change that comes next.
	s.must(adminID, "PATCH /lessons/1", `{"present":[3]}`)
	changed := met.with("subject=").back(http.StatusBadRequest).with("subject=IPA").back(http.StatusConflict)
	changed.wantFields("subject=IPA&topic=Desimal&pick.3=on&why.4=late")
	changed.saved()
	s.wantMarks(1, "3 present, 4 late")
}

func TestFirstLessonOfAClassWithoutEvidenceAsksAndTakesTheDay(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.addClassmates()
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	form := s.openLesson(subjectTeacherID, newMaths)
	wantParts(t, form.back(http.StatusOK).page, "Many are not ticked", `name="anyway"`)

	form = form.answer(12, "late").with("all=1").back(http.StatusOK)
	form.wantFields("pick.3=on&pick.4=&pick.9=on&pick.12=&why.12=late")
	s.wantLessons(adminID, "", "")

	form.answer(9, "absent").saved()
	s.wantMarks(1, "3 present, 4 sick, 9 absent, 10 present, 11 present, 12 late")
	s.wantClass(monday, "present, sick, absent, present, present, late")
	s.wantWords(otherTeacherID, newMaths, "marked absent at 09:00, Matematika",
		"marked present at 09:00, Matematika", "!"+texttest.English(t, "call.all"))
}

func TestRowsOfALessonFromPaperFollowItsPeriods(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.checkInAt("09:00", budiID, "in")
	s.setClock(tuesday, "06:00")

	form := s.openLesson(subjectTeacherID, "/lessons/new?group_id=1&subject=IPA&date="+monday)
	form.wantFields("first_period=1&pick.3=on&pick.4=")
	form = form.with("first_period=4").back(http.StatusOK)
	wantParts(t, form.page, "would be ticked differently: Budi.")
	form.wantFields("pick.3=on&pick.4=")

	form = form.refilled()
	form.wantFields("first_period=4&pick.3=on&pick.4=on")
	wantAbsent(t, form.page, `name="refill"`)
	form.saved()
	s.wantMarks(1, "3 present, 4 present")
}

func TestSaveStoresTheVisibleTicksForOtherPeriods(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.checkInAt("09:00", budiID, "in")
	s.setClock(tuesday, "06:00")

	form := s.openLesson(subjectTeacherID, "/lessons/new?group_id=1&subject=IPA&date="+monday)
	form = form.with("first_period=4").back(http.StatusOK)
	form.with("refill=%25").post(http.StatusBadRequest)
	form.saved()
	s.wantMarks(1, "3 present, 4 skipped")
}

func TestActivityAfterSchoolKeepsItsTicks(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.checkInAt("09:00", budiID, "in")
	s.setClock(monday, "15:10")

	form := s.openLesson(subjectTeacherID, newMaths).answer(budiID, "absent")
	form = form.with("first_period=&last_period=&subject=Pramuka").back(http.StatusBadRequest)
	form.wantFields("first_period=&pick.3=on&pick.4=")
	form.with("lesson_from=15.00&lesson_until=16.30").saved()
	s.wantMarks(1, "3 present, 4 absent")
}

func TestReopenedLessonShowsItsWaitingReports(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.openLesson(subjectTeacherID, newMaths).answer(aniID, "sick").answer(budiID, "excused").saved()

	form := s.openLesson(subjectTeacherID, "/lessons/1")
	form.wantFields("pick.3=&why.3=sick&pick.4=&why.4=excused")
	wantParts(t, wordsOf(form.page), "reported sick, awaits approval", "requests leave, awaits approval")
	form.with("topic=Pecahan").saved()
	s.wantCount("notes", 2)
	s.wantMarks(1, "3 skipped?, 4 absent")

	// The teacher takes one report back.
	s.openLesson(subjectTeacherID, "/lessons/1").answer(aniID, "absent").saved()
	s.wantMarks(1, "3 skipped, 4 absent")
	form = s.openLesson(subjectTeacherID, "/lessons/1")
	form.wantFields("why.3=absent&why.4=excused")
	wantAbsent(t, wordsOf(form.page), "reported sick")
}

func TestLessonShowsAnotherWaitingRequestInsteadOfSkipped(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.must(aniID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick","from":"08:30"}`)

	form := s.openLesson(subjectTeacherID, newMaths).answer(aniID, "absent")
	wantParts(t, wordsOf(form.page), "reported sick, awaits approval")
	wantAbsent(t, wordsOf(form.page), "Skipped")
	form.saved()
	s.wantCount("notes", 1)
}

func TestPupilWhomOnlyTheRollCallHasSeenSkips(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.must(teacherID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"present"}]}`)
	s.setClock(monday, "09:35")

	form := s.openLesson(subjectTeacherID, "/lessons/new?date=2026-11-23&first=4&group_id=1&subject=IPA")
	wantParts(t, form.answer(budiID, "absent").saved(), "1 skipped")
	s.wantMarks(1, "3 present, 4 skipped")
	s.wantCSV("GET /lessons?view=pupils&group_id=1&subject=IPA",
		"No|Name|2026-11-23 09:30|H|T|S|I|D|B|A|?", "1|Ani|H|1|0|0|0|0|0|0|0", "2|Budi|B|0|0|0|0|0|1|0|0")
	s.wantWords(adminID, "/desk", "Needs action 1 Budi X-1 · not in class 09:30")
	s.wantWords(teacherID, "/groups/1", "not in class 09:30")
}

func TestAdministratorEntersTheLessonOfATeacher(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.openLesson(adminID, newMaths).with(fmt.Sprint("teacher_id=", subjectTeacherID)).saved()
	s.wantLessons(subjectTeacherID, "", "1")
}

func TestFrontDeskSeesNoTopicOfAnEarlierDay(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.assignDuty("front_desk")
	s.mustTeach(`"group_id":2,"date":"2026-11-16","state":"task","topic":"Pecahan"`)

	const form = "/lessons/new?group_id=2&teacher_id=7"
	wantParts(t, s.page(adminID, form), "Pecahan")
	wantAbsent(t, s.page(teacherID, form), "Pecahan")
}

func TestBellTimesArePlannedAndEdited(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path, plan = "/admin/bells", "bell_start=07:00&bell_minutes=40&bell_count=3&after_0=2&break_0=15"
	wantParts(t, s.page(adminID, path), "switches lessons on", `name="pick.4" value="on" checked`)
	s.form(adminID, path, plan+"&pick.0=on&pick.4=on", http.StatusSeeOther)
	s.form(adminID, path, "bell_start=7.30&bell_minutes=30&bell_count=1&pick.4=on&pick.7=on", http.StatusSeeOther)
	page := s.page(adminID, path)
	wantParts(t, page, "1 07:00-07:40\n2 07:40-08:20\n3 08:35-09:15</textarea>",
		`name="bell_count" type="number" value="3"`, `name="break_0" type="number" value="15"`)
	wantParts(t, wordsOf(page), "Tuesday no lessons", "Friday 1 period · 07:30–08:00", "special hours 1 period")

	for body, want := range map[string]string{
		plan:                                   "week",
		plan + "&pick.0=on&after_1=3":          "breaks",
		"bell_minutes=40&bell_count=3":         "bell_start",
		"bell_start=07:00&bell_count=3":        "bell_minutes",
		strings.Replace(plan, "07:", "23:", 1): "bell_count",
	} {
		s.wantPage(s.postForm(adminID, path, body), http.StatusBadRequest, `id="wrong-`+want+`"`)
	}
	for _, typed := range []string{"first", "1 07:00-06:00", "2 07:00-08:00\n1 08:00-09:00", "21 07:00-08:00"} {
		for _, field := range []string{"periods.4", "periods.7"} {
			body := url.Values{"periods.0": {"1 07:00-08:00"}, field: {typed}}.Encode()
			s.wantPage(s.postForm(adminID, path+"/periods", body), http.StatusBadRequest,
				`aria-describedby="wrong-periods">`+typed+"</textarea>")
		}
	}

	typed := url.QueryEscape("0. 6.30 – 7.00\r\n\r\n1 07:00 07:45")
	s.form(adminID, path+"/periods", "periods.1="+typed, http.StatusSeeOther)
	wantParts(t, wordsOf(s.page(adminID, path)), "Monday no lessons", "Tuesday 2 periods · 06:30–07:45")
}
