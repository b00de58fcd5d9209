package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestTwoTeachersInOneLessonCountOnce(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.mustTeach(`"missing":[3],"present":[4]`)
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"from":"08:00","until":"09:30","first":2,"last":3,`+
		`"missing":[3,4]`))

	s.wantCSV("GET /lessons?view=pupils&group_id=1&subject=Matematika",
		"No|Name|2026-11-23 08:00|H|T|S|I|D|B|A|?", "1|Ani|B|0|0|0|0|0|1|0|0", "2|Budi|H|1|0|0|0|0|0|0|0")
	s.wantCSV("GET /lessons?group_id=1",
		"No|Date|Period|Time|Class|Teacher|Subject|Topic|Held|H|T|S|I|D|B|A|?|Missing|Remarks",
		"1|2026-11-23|2–3|08:00–09:30|X-1|Guru 8|Matematika||2|1|0|0|0|0|1|0|0|Ani (B)|",
		"2|2026-11-23|3–4|08:45–10:15|X-1|Guru 7|Matematika||1|0|0|0|0|0|0|0|0|Ani (B)|shared period counted once")
	s.wantWords(adminID, journalPath,
		"Guru 7 Periods held: 2 · Entries: 1", "Guru 8 Periods held: 2", "X-1 Periods held: 3 · Entries: 2")
	s.wantWords(subjectTeacherID, journalPath, "Periods held: 2", "1 skipped",
		"!"+texttest.Phrase(t, "teachingsheet.shared", "counted once"))
}

func TestGroupsSideBySideAreOneColumnOfTheSheet(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.mustTeach(`"missing":[3]`)
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"present":[4]`))
	s.wantCSV("GET /lessons?view=pupils&group_id=1&subject=Matematika",
		"No|Name|2026-11-23 08:45|H|T|S|I|D|B|A|?", "1|Ani|B|0|0|0|0|0|1|0|0", "2|Budi|H|1|0|0|0|0|0|0|0")
	s.wantWords(adminID, journalPath+"?group_id=1", "Periods held: 2 · Entries: 2")
}

func TestTeacherSeesWhatWasTaughtForHer(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.mustTeach(`"missing":[3],"present":[4],"topic":"Pecahan","for_id":8`)
	if got := s.lessonPermissions(otherTeacherID, 1); got != "rl." {
		t.Errorf("her rights are %s", got)
	}

	s.wantLessons(otherTeacherID, "teacher_id=8", "")
	s.wantWords(otherTeacherID, "/teaching", "Matematika · X-1 1 of 2 here · by Guru 7")
	s.wantWords(otherTeacherID, journalPath, "Taught by substitutes", "by Guru 7 Pecahan Ani (B)",
		"!"+texttest.Phrase(t, "teachingsheet.sum", "Periods held"))
	s.wantWords(otherTeacherID, journalPath+"?view=pupils&group_id=1&subject=Matematika&teacher_id=8",
		"1 Ani B 1 2 Budi H 1", "!"+texttest.Phrase(t, "teachingsheet.partial", "Extract"))

	const sheet = "?view=pupils&group_id=1&subject=Matematika&teacher_id=8"
	wantParts(t, s.page(otherTeacherID, journalPath+sheet), "substitutes=true")
	wantAbsent(t, fmt.Sprint(s.csvOf("GET /lessons"+sheet)), "08:45")
	s.wantCSV("GET /lessons"+sheet+"&substitutes=true",
		"No|Name|2026-11-23 08:45|H|T|S|I|D|B|A|?", "1|Ani|B|0|0|0|0|0|1|0|0", "2|Budi|H|1|0|0|0|0|0|0|0")
	s.want(s.send(adminID, "GET /lessons?substitutes=true", ""), http.StatusBadRequest, "invalid_query")
}

func TestUntouchedSubjectFollowsTheReplacedTeacher(t *testing.T) {
	t.Parallel()
	const form = "/lessons/new?date=2026-11-23&first=3&last=4&group_id=1"
	s := newLessonSchool(t)
	s.checkInAt("09:00", budiID, "in")
	s.mustTeach(`"date":"2026-11-16","present":[3,4]`)
	s.must(otherTeacherID, "POST /lessons", lessonBody(`"date":"2026-11-17","subject":"IPA","present":[3,4]`))

	own := s.openLesson(otherTeacherID, form)
	own.wantFields("subject=IPA")
	own.with("for_id=7&state=task_only").back(http.StatusOK).wantFields("subject=Matematika")
	wantParts(t, own.with("for_id=7").back(http.StatusOK).saved(), "Matematika · X-1", "The lesson is saved.")

	s.must(adminID, "DELETE /lessons/3", "")
	wantParts(t, s.openLesson(otherTeacherID, form).with("for_id=7&subject=Literasi").saved(), "Literasi · X-1")
}

func TestSubstituteEntersAnElectiveOnlyForItsTeacher(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	elective := s.addDepartment("Jerman", "3")
	const head = `{"users":[8],"as_teachers":true,"since":"2026-11-01"}`
	s.must(adminID, fmt.Sprintf("POST /groups/%v/join", elective), head)
	query := fmt.Sprint("/lessons/new?date=2026-11-23&for_id=8&group_id=", elective)
	s.want(s.do(subjectTeacherID, "GET", query, ""), http.StatusOK, "") // It may be the first lesson of the year.
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"counsellor","first":"2026-11-23"}`)
	s.want(s.do(subjectTeacherID, "GET", query, ""), http.StatusForbidden, "")
	wantAbsent(t, s.page(subjectTeacherID, "/teaching"), "Jerman")

	earlier := fmt.Sprintf(`"group_id":%v,"date":"2026-11-16","subject":"Jerman","present":[3]`, elective)
	s.must(otherTeacherID, "POST /lessons", lessonBody(earlier))
	for _, fields := range []string{`"for_id":0`, `"for_id":2`, `"for_id":8,"date":"2026-11-15"`} {
		task := fmt.Sprintf(`"group_id":%v,"state":"task",%s`, elective, fields)
		s.want(s.teach(task), http.StatusForbidden, "forbidden")
	}

	wantParts(t, s.page(subjectTeacherID, "/teaching"), fmt.Sprint("for_id=8&amp;group_id=", elective))
	s.openLesson(subjectTeacherID, query).with("subject=Jerman").saved()
	s.wantLessons(otherTeacherID, "", "1 2")
	s.want(s.send(subjectTeacherID, "PATCH /lessons/2", `{"for_id":0}`), http.StatusForbidden, "forbidden")
}

func TestOneButtonRestoresTheWholeClass(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.addClassmates()
	s.mustTeach(`"date":"2026-11-16","present":[4]`)
	form := s.openLesson(subjectTeacherID, newMaths).with("topic=Desimal")
	form.wantFields("why.3=not_part&why.9=not_part")
	wantParts(t, wordsOf(form.page), "Not in this lesson: 5 Whole class")

	form = form.with("whole=3").back(http.StatusOK)
	form.wantFields("topic=Desimal&pick.3=on&pick.9=&why.9=absent")
	wantAbsent(t, form.page, `name="whole"`)
	wantParts(t, form.back(http.StatusOK).page, "Many are not ticked")

	form.with("all=1").back(http.StatusOK).saved()
	s.wantMarks(2, "3 present, 4 present, 9 present, 10 present, 11 present, 12 present")
}

func TestPupilsOfAFormFollowItsPeriodsAndTheReplacedTeacher(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.checkInAt("09:00", budiID, "in")
	s.mustTeach(`"date":"2026-11-16","present":[3]`)
	s.mustTeach(`"date":"2026-11-16","from":"08:00","until":"08:45","first":2,"last":2,"present":[4]`)

	moved := s.openLesson(subjectTeacherID, newMaths).with("first_period=2&last_period=").back(http.StatusOK)
	moved.wantFields("pick.3=on&why.4=not_part")
	moved.refilled().wantFields("pick.3=&why.3=not_part&why.4=absent")

	covered := s.openLesson(otherTeacherID, newMaths).with("for_id=7").back(http.StatusOK).refilled()
	covered.wantFields("pick.3=on&pick.4=&why.4=not_part")
	covered.saved()
	s.wantMarks(3, "3 present")
}

func TestReportsOfThePastNameThePeopleOfThatTime(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.must(teacherID, "POST /lessons", lessonBody(`"present":[3]`))
	s.must(adminID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-23","code":"on_duty"}`)

	s.setClock(tuesday, "09:00")
	s.must(adminID, "PATCH /groups/1", `{"add_teachers":[8],"remove_teachers":[2],"remove_members":[4]}`)
	s.must(adminID, "PATCH /groups/2", `{"add_members":[4]}`)

	const journal = journalPath + "?group_id=1&from=2026-11-23&to="
	s.wantWords(adminID, journal+monday, "Homeroom teacher Guru", "!Guru 8")
	s.wantWords(adminID, journal+tuesday, "Homeroom teacher Guru 8")
	s.wantWords(adminID, "/note-batches/1", "Budi X-1", "!X-2")
}

func TestLetterheadYieldsOnlyToThePredecessorOfItsPrincipal(t *testing.T) {
	t.Parallel()
	const journal = journalPath + "?group_id=1&from=2026-11-23&to="
	s := newLessonSchool(t)
	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"2026-11-01","last":"2026-11-23"}`)
	s.must(adminID, "PUT /users/8/identifiers/nip", `{"value":"197001012000031001"}`)
	s.mustTeach(`"present":[3]`)
	s.setClock(tuesday, "09:00")
	wantSigners := func(letterhead, ofMonday, ofTuesday string) {
		t.Helper()
		s.form(adminID, "/admin/letterhead", letterhead, http.StatusSeeOther)
		s.wantWords(adminID, journal+monday, "Principal "+ofMonday)
		s.wantWords(adminID, journal+tuesday, "Principal "+ofTuesday)
	}

	wantSigners("principal=Hartono", "Hartono", "Hartono")
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"principal","first":"2026-11-24","last":"2027-06-30"}`)
	wantSigners("principal=Hartono", "Hartono", "Hartono")
	wantSigners("principal=Drs.+Guru+8,+M.Pd.", "Guru 7", "Drs. Guru 8")
	wantSigners("principal=G.+Delapan&principal_nip=19700101+200003+1+001", "Guru 7", "G. Delapan")
}

func TestPrincipalWhoBecomesAnAdministratorStaysOnHerSheets(t *testing.T) {
	t.Parallel()
	const journal = journalPath + "?group_id=1&from=2026-11-23&to="
	s := newLessonSchool(t)
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.mustTeach(`"present":[3]`)
	s.setClock(tuesday, "09:00")
	s.must(adminID, "PATCH /users/8", `{"role":"admin"}`)
	s.wantWords(adminID, journal+monday, "Principal Guru 8")
	s.wantWords(adminID, journal+tuesday, "!Guru 8")

	s.must(adminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"2026-11-24","last":"2027-06-30"}`)
	s.setClock("2026-11-25", "09:00")
	s.wantWords(adminID, journal+tuesday, "Principal Guru 7", "!Guru 8")
}
