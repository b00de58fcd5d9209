package lesson_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestTwoTeachersInOneLessonCountOnce(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.MustTeach(`"missing":[3],"present":[4]`)
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(`"from":"08:00","until":"09:30","first":2,"last":3,`+
		`"missing":[3,4]`))

	s.WantCSV("GET /lessons?view=pupils&group_id=1&subject=Matematika",
		"No|Name|2026-11-23 08:00|H|T|S|I|D|B|A|?", "1|Ani|B|0|0|0|0|0|1|0|0", "2|Budi|H|1|0|0|0|0|0|0|0")
	s.WantCSV("GET /lessons?group_id=1",
		"No|Date|Period|Time|Class|Teacher|Subject|Topic|Held|H|T|S|I|D|B|A|?|Missing|Remarks",
		"1|2026-11-23|2–3|08:00–09:30|X-1|Guru 8|Matematika||2|1|0|0|0|0|1|0|0|Ani (B)|",
		"2|2026-11-23|3–4|08:45–10:15|X-1|Guru 7|Matematika||1|0|0|0|0|0|0|0|0|Ani (B)|shared period counted once")
	s.WantWords(world.AdminID, world.JournalPath,
		"Guru 7 Periods held: 2 · Entries: 1", "Guru 8 Periods held: 2", "X-1 Periods held: 3 · Entries: 2")
	s.WantWords(world.SubjectTeacherID, world.JournalPath, "Periods held: 2", "1 skipped",
		"!"+texttest.Phrase(t, "teachingsheet.shared", "counted once"))
}

func TestGroupsSideBySideAreOneColumnOfTheSheet(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.MustTeach(`"missing":[3]`)
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(`"present":[4]`))
	s.WantCSV("GET /lessons?view=pupils&group_id=1&subject=Matematika",
		"No|Name|2026-11-23 08:45|H|T|S|I|D|B|A|?", "1|Ani|B|0|0|0|0|0|1|0|0", "2|Budi|H|1|0|0|0|0|0|0|0")
	s.WantWords(world.AdminID, world.JournalPath+"?group_id=1", "Periods held: 2 · Entries: 2")
}

func TestTeacherSeesWhatWasTaughtForHer(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.MustTeach(`"missing":[3],"present":[4],"topic":"Pecahan","for_id":8`)
	if got := s.LessonPermissions(world.OtherTeacherID, 1); got != "rl." {
		t.Errorf("her rights are %s", got)
	}

	s.WantLessons(world.OtherTeacherID, "teacher_id=8", "")
	s.WantWords(world.OtherTeacherID, "/teaching", "Matematika · X-1 1 of 2 here · by Guru 7")
	s.WantWords(world.OtherTeacherID, world.JournalPath, "Taught by substitutes", "by Guru 7 Pecahan Ani (B)",
		"!"+texttest.Phrase(t, "teachingsheet.sum", "Periods held"))
	s.WantWords(world.OtherTeacherID, world.JournalPath+"?view=pupils&group_id=1&subject=Matematika&teacher_id=8",
		"1 Ani B 1 2 Budi H 1", "!"+texttest.Phrase(t, "teachingsheet.partial", "Extract"))

	const sheet = "?view=pupils&group_id=1&subject=Matematika&teacher_id=8"
	world.WantParts(t, s.Page(world.OtherTeacherID, world.JournalPath+sheet), "substitutes=true")
	world.WantAbsent(t, fmt.Sprint(s.CSVOf("GET /lessons"+sheet)), "08:45")
	s.WantCSV("GET /lessons"+sheet+"&substitutes=true",
		"No|Name|2026-11-23 08:45|H|T|S|I|D|B|A|?", "1|Ani|B|0|0|0|0|0|1|0|0", "2|Budi|H|1|0|0|0|0|0|0|0")
	s.Want(s.Send(world.AdminID, "GET /lessons?substitutes=true", ""), http.StatusBadRequest, "invalid_query")
}

func TestUntouchedSubjectFollowsTheReplacedTeacher(t *testing.T) {
	t.Parallel()
	const form = "/lessons/new?date=2026-11-23&first=3&last=4&group_id=1"
	s := world.NewLessonSchool(t)
	s.CheckInAt("09:00", world.BudiID, "in")
	s.MustTeach(`"date":"2026-11-16","present":[3,4]`)
	s.Must(world.OtherTeacherID, "POST /lessons",
		world.LessonBody(`"date":"2026-11-17","subject":"IPA","present":[3,4]`))

	own := s.OpenLesson(world.OtherTeacherID, form)
	own.WantFields("subject=IPA")
	own.With("for_id=7&state=task_only").Back(http.StatusOK).WantFields("subject=Matematika")
	world.WantParts(t, own.With("for_id=7").Back(http.StatusOK).Saved(), "Matematika · X-1", "The lesson is saved.")

	s.Must(world.AdminID, "DELETE /lessons/3", "")
	world.WantParts(t, s.OpenLesson(world.OtherTeacherID, form).With("for_id=7&subject=Literasi").Saved(),
		"Literasi · X-1")
}

func TestSubstituteEntersAnElectiveOnlyForItsTeacher(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	elective := s.AddDepartment("Jerman", "3")
	const head = `{"users":[8],"as_teachers":true,"since":"2026-11-01"}`
	s.Must(world.AdminID, fmt.Sprintf("POST /groups/%v/join", elective), head)
	query := fmt.Sprint("/lessons/new?date=2026-11-23&for_id=8&group_id=", elective)
	s.Want(s.Do(world.SubjectTeacherID, "GET", query, ""), http.StatusOK, "") // It may be the first lesson of the year.
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"counsellor","first":"2026-11-23"}`)
	s.Want(s.Do(world.SubjectTeacherID, "GET", query, ""), http.StatusForbidden, "")
	world.WantAbsent(t, s.Page(world.SubjectTeacherID, "/teaching"), "Jerman")

	earlier := fmt.Sprintf(`"group_id":%v,"date":"2026-11-16","subject":"Jerman","present":[3]`, elective)
	s.Must(world.OtherTeacherID, "POST /lessons", world.LessonBody(earlier))
	for _, fields := range []string{`"for_id":0`, `"for_id":2`, `"for_id":8,"date":"2026-11-15"`} {
		task := fmt.Sprintf(`"group_id":%v,"state":"task",%s`, elective, fields)
		s.Want(s.Teach(task), http.StatusForbidden, "forbidden")
	}

	world.WantParts(t, s.Page(world.SubjectTeacherID, "/teaching"), fmt.Sprint("for_id=8&amp;group_id=", elective))
	s.OpenLesson(world.SubjectTeacherID, query).With("subject=Jerman").Saved()
	s.WantLessons(world.OtherTeacherID, "", "1 2")
	s.Want(s.Send(world.SubjectTeacherID, "PATCH /lessons/2", `{"for_id":0}`), http.StatusForbidden, "forbidden")
}

func TestOneButtonRestoresTheWholeClass(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AddClassmates()
	s.MustTeach(`"date":"2026-11-16","present":[4]`)
	form := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("topic=Desimal")
	form.WantFields("why.3=not_part&why.9=not_part")
	world.WantParts(t, world.WordsOf(form.Page), "Not in this lesson: 5 Whole class")

	form = form.With("whole=3").Back(http.StatusOK)
	form.WantFields("topic=Desimal&pick.3=on&pick.9=&why.9=absent")
	world.WantAbsent(t, form.Page, `name="whole"`)
	world.WantParts(t, form.Back(http.StatusOK).Page, "Many are not ticked")

	form.With("all=1").Back(http.StatusOK).Saved()
	s.WantMarks(2, "3 present, 4 present, 9 present, 10 present, 11 present, 12 present")
}

func TestPupilsOfAFormFollowItsPeriodsAndTheReplacedTeacher(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.CheckInAt("09:00", world.BudiID, "in")
	s.MustTeach(`"date":"2026-11-16","present":[3]`)
	s.MustTeach(`"date":"2026-11-16","from":"08:00","until":"08:45","first":2,"last":2,"present":[4]`)

	moved := s.OpenLesson(world.SubjectTeacherID, world.NewMaths).With("first_period=2&last_period=").
		Back(http.StatusOK)
	moved.WantFields("pick.3=on&why.4=not_part")
	moved.Refilled().WantFields("pick.3=&why.3=not_part&why.4=absent")

	covered := s.OpenLesson(world.OtherTeacherID, world.NewMaths).With("for_id=7").Back(http.StatusOK).Refilled()
	covered.WantFields("pick.3=on&pick.4=&why.4=not_part")
	covered.Saved()
	s.WantMarks(3, "3 present")
}

func TestReportsOfThePastNameThePeopleOfThatTime(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.Must(world.TeacherID, "POST /lessons", world.LessonBody(`"present":[3]`))
	s.Must(world.AdminID, "POST /note-batches", `{"group_ids":[1],"first":"2026-11-23","code":"on_duty"}`)

	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.AdminID, "PATCH /groups/1", `{"add_teachers":[8],"remove_teachers":[2],"remove_members":[4]}`)
	s.Must(world.AdminID, "PATCH /groups/2", `{"add_members":[4]}`)

	const journal = world.JournalPath + "?group_id=1&from=2026-11-23&to="
	s.WantWords(world.AdminID, journal+world.Monday, "Homeroom teacher Guru", "!Guru 8")
	s.WantWords(world.AdminID, journal+world.Tuesday, "Homeroom teacher Guru 8")
	s.WantWords(world.AdminID, "/note-batches/1", "Budi X-1", "!X-2")
}

func TestLetterheadYieldsOnlyToThePredecessorOfItsPrincipal(t *testing.T) {
	t.Parallel()
	const journal = world.JournalPath + "?group_id=1&from=2026-11-23&to="
	s := world.NewLessonSchool(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"2026-11-01","last":"2026-11-23"}`)
	s.Must(world.AdminID, "PUT /users/8/identifiers/nip", `{"value":"197001012000031001"}`)
	s.MustTeach(`"present":[3]`)
	s.SetClock(world.Tuesday, "09:00")
	wantSigners := func(letterhead, ofMonday, ofTuesday string) {
		t.Helper()
		s.Form(world.AdminID, "/admin/letterhead", letterhead, http.StatusSeeOther)
		s.WantWords(world.AdminID, journal+world.Monday, "Principal "+ofMonday)
		s.WantWords(world.AdminID, journal+world.Tuesday, "Principal "+ofTuesday)
	}

	wantSigners("principal=Hartono", "Hartono", "Hartono")
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"principal","first":"2026-11-24","last":"2027-06-30"}`)
	wantSigners("principal=Hartono", "Hartono", "Hartono")
	wantSigners("principal=Drs.+Guru+8,+M.Pd.", "Guru 7", "Drs. Guru 8")
	wantSigners("principal=G.+Delapan&principal_nip=19700101+200003+1+001", "Guru 7", "G. Delapan")
}

func TestPrincipalWhoBecomesAnAdministratorStaysOnHerSheets(t *testing.T) {
	t.Parallel()
	const journal = world.JournalPath + "?group_id=1&from=2026-11-23&to="
	s := world.NewLessonSchool(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.MustTeach(`"present":[3]`)
	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.AdminID, "PATCH /users/8", `{"role":"admin"}`)
	s.WantWords(world.AdminID, journal+world.Monday, "Principal Guru 8")
	s.WantWords(world.AdminID, journal+world.Tuesday, "!Guru 8")

	s.Must(world.AdminID, "POST /duties", `{"user_id":7,"kind":"principal","first":"2026-11-24","last":"2027-06-30"}`)
	s.SetClock("2026-11-25", "09:00")
	s.WantWords(world.AdminID, journal+world.Tuesday, "Principal Guru 7", "!Guru 8")
}
