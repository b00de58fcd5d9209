package reports_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestJournalCountsAPeriodOnceAndMarksLaterEntries(t *testing.T) {
	t.Parallel()
	s := world.NewJournalSchool(t)
	s.WantCSV("GET /lessons?teacher_id=7",
		"No|Date|Period|Time|Class|Teacher|Subject|Topic|Held|H|T|S|I|D|B|A|?|Missing|Remarks",
		"1|2026-11-23|1|07:15–08:00|X-1|Guru 7|IPA||0|0|0|0|0|0|0|0|0||"+
			"left with a task · in place of Guru 8 · entered later, on 24/11",
		"2|2026-11-23|3–4|08:45–10:15|X-1|Guru 7|Matematika|'=Pecahan|2|0|0|0|0|0|1|1|0|Ani (B), Budi (A)|",
		"3|2026-11-23|4|09:30–10:15|X-2|Guru 7|Matematika||0|1|0|0|0|0|0|0|0||shared period counted once",
		"4|2026-11-24|3–4|08:45–10:15|X-1|Guru 7|matematika||2|0|1|0|0|0|0|0|0||")

	s.WantWords(world.SubjectTeacherID, world.JournalPath, "Teaching journal · Guru 7 · November 2026",
		"Periods held: 4 · Entries: 4", "Ani (B), Budi (A)", "Matematika · X-2",
		"!"+texttest.Phrase(t, "teachingsheet.partial", "Extract"))
	s.WantWords(world.AdminID, world.JournalPath,
		"Guru 7 Periods held: 4 · Entries: 4", "X-2 Periods held: 1 · Entries: 1", "!Guru 8")
	s.WantWords(world.SubjectTeacherID, world.JournalPath+"?from=2026-10-01&to=2026-10-31", "No lesson was entered")

	file := s.Must(world.SubjectTeacherID, "GET /lessons?format=xlsx&teacher_id=7", "").Bytes
	rows, err := s.Workbook(file).GetRows("Guru 7")
	if err != nil || len(rows) < 9 || rows[5][6] != "=Pecahan" || rows[8][7] != "4" {
		t.Errorf("the workbook has %q: %v", rows, err)
	}
}

func TestSheetOfASubjectFollowsALaterNote(t *testing.T) {
	t.Parallel()
	s := world.NewJournalSchool(t)
	const query, head = "?view=pupils&group_id=1&subject=MATEMATIKA",
		"No|Name|2026-11-23 08:45|2026-11-24 08:45|H|T|S|I|D|B|A|?"
	s.WantCSV("GET /lessons"+query, head, "1|Ani|B|T|0|1|0|0|0|1|0|0", "2|Budi|A||0|0|0|0|0|0|1|0")

	s.Must(world.TeacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	s.WantCSV("GET /lessons"+query, head, "1|Ani|B|T|0|1|0|0|0|1|0|0", "2|Budi|S||0|0|1|0|0|0|0|0")
	s.WantWords(world.TeacherID, world.JournalPath+query, "Attendance by subject", "1 Ani B T 1 1 2 Budi S 1",
		"Homeroom teacher")
	s.WantLessons(world.AdminID, "subject=ipa", "3")
}

func TestJournalCountsAnUnsureMarkApart(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AddClassmates()
	s.MustTeach(`"present":[3],"missing":[4]`)
	s.WantCSV("GET /lessons?view=pupils&group_id=1&subject=Matematika",
		"No|Name|2026-11-23 08:45|H|T|S|I|D|B|A|?", "1|Ani|H|1|0|0|0|0|0|0|0", "2|Budi|A?|0|0|0|0|0|0|0|1")
}

func TestJournalFollowsThePermissions(t *testing.T) {
	t.Parallel()
	s := world.NewJournalSchool(t)
	s.WantWords(world.TeacherID, world.JournalPath+"?group_id=1", "Periods held: 4 · Entries: 3",
		"!"+texttest.Phrase(t, "teachingsheet.partial", "Extract"))
	s.WantWords(world.TeacherID, world.JournalPath+"?teacher_id=7", "Extract", "!X-2",
		"!"+texttest.English(t, "sheet.principal"))
	s.WantWords(world.SubjectTeacherID, world.JournalPath+"?group_id=1", "Extract")
	s.WantWords(world.OtherTeacherID, world.JournalPath+"?teacher_id=7", "Extract", "in place of Guru 8", "!Matematika")
	s.Must(world.AdminID, "PATCH /lessons/3", `{"for_id":0}`)
	for _, query := range []string{"teacher_id=7", "teacher_id=3", "group_id=1"} {
		s.Want(s.Do(world.OtherTeacherID, "GET", world.JournalPath+"?"+query, ""), http.StatusForbidden, "")
		s.Want(s.Send(world.OtherTeacherID, "GET /lessons?format=csv&"+query, ""), http.StatusForbidden, "forbidden")
	}

	for _, query := range []string{"teacher_id=3", "teacher_id=99", "group_id=99"} {
		s.Want(s.Send(world.AdminID, "GET /lessons?format=csv&"+query, ""), http.StatusNotFound, "not_found")
	}
	for _, query := range []string{
		"view=pupils", "format=csv&view=pupils&subject=IPA", "format=csv&view=x", "format=csv&limit=5",
		"format=csv&from=2025-01-01&to=2026-11-24",
	} {
		s.Want(s.Send(world.AdminID, "GET /lessons?"+query, ""), http.StatusBadRequest, "invalid_query")
	}
	s.WantPage(s.Do(world.AdminID, "GET", world.JournalPath+"?from=2026-11-24&to=2026-11-01", ""), 400,
		`value="2026-11-24"`)
}

func TestJournalIsLinkedOnlyWhileLessonsAreOn(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	if got := world.TabsOn(s.Page(world.SubjectTeacherID, world.JournalPath)); got != "Today, Journal*, Me" {
		t.Errorf("the tabs are %s", got)
	}
	s.WantWords(world.SubjectTeacherID, "/me", "!"+texttest.English(t, "hub.doubts"))
	s.WantWords(world.TeacherID, "/me", "Teaching journal")
	s.WantWords(world.AdminID, "/admin", "Teaching journal")

	s.MustTeach(`"missing":[3],"present":[4]`)
	s.WantWords(world.AdminID, "/desk", "Needs action 1")
	s.Must(world.AdminID, "DELETE /bells", "")
	s.WantWords(world.SubjectTeacherID, "/me", "!"+texttest.English(t, "nav.lessons"))
	s.WantWords(world.TeacherID, "/me", "!"+texttest.English(t, "hub.lessons"))
	s.WantWords(world.AdminID, "/admin", "!"+texttest.English(t, "hub.lessons"))
	s.WantWords(world.AdminID, "/desk", "!"+texttest.Phrase(t, "flag.not_in_class", "not in class"),
		"!"+texttest.English(t, "desk.actions"))
	s.WantWords(world.AdminID, "/people/3/days/"+world.Monday, "!"+texttest.English(t, "code.skipped"),
		"09:00 Matematika: Missed") // The observation stays.
}

func TestFrontDeskSeesWhoSkips(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.WantWords(world.AdminID, "/desk", "!"+texttest.Phrase(t, "flag.not_in_class", "not in class"))
	s.MustTeach(`"missing":[3],"present":[4]`)
	s.WantWords(world.AdminID, "/desk", "Needs action 1 Ani X-1 · not in class 08:45 · came 06:55 · gate")
	s.WantWords(world.TeacherID, "/groups/1", "not in class 08:45")
	s.WantWords(world.AdminID, "/desk/inside", "Ani not in class 08:45 Budi")
	s.WantWords(world.AdminID, "/people/3/days/"+world.Monday, "not in class 08:45",
		"09:00 Matematika: Skipped Guru 7 · X-1 · period 3–4", "Skipped lessons this semester 1")
	s.WantWords(world.AdminID, "/people/4/days/"+world.Monday, "Matematika: Present Guru 7")
	s.WantWords(world.AdminID, "/doubts", "Nothing is doubtful")
	s.WantClass(world.Monday, "present, present")

	s.MustTeach(world.FirstPeriod + `"missing":[3]`)
	s.WantWords(world.AdminID, "/doubts", "Seen, then marked absent twice 1 Ani")
	s.Must(world.AdminID, "PATCH /lessons/2", `{"group_id":2,"missing":[],"present":[5]}`)
	s.WantWords(world.AdminID, "/doubts", "Nothing is doubtful")
	s.Must(world.AdminID, "DELETE /lessons/2", "")

	s.Must(world.AdminID, "POST /notes",
		`{"user_id":3,"first":"2026-11-23","code":"excused","from":"09:00","until":"11:00"}`)
	s.WantWords(world.AdminID, "/desk", "!"+texttest.Phrase(t, "flag.not_in_class", "not in class"))
}

func TestFrontDeskSeesAClassWithoutALessonTenMinutesIntoAPeriod(t *testing.T) {
	t.Parallel()
	const nextMonday, gap = "2026-11-30", "not entered"
	s := world.NewLessonSchool(t)
	s.AssignDuty("principal")
	s.MustTeach(`"present":[3],"for_id":2`)
	s.WantWords(world.AdminID, "/desk", "!"+gap)

	s.SetClock("2026-11-29", "09:00")
	s.WantWords(world.AdminID, "/desk", "!"+gap)
	s.SetClock(nextMonday, "08:54")
	s.WantWords(world.AdminID, "/desk", "!"+gap)
	world.WantParts(t, s.Page(world.AdminID, "/desk"), `data-due="60000"`)
	s.SetClock(nextMonday, "08:55")
	s.WantWords(world.AdminID, "/desk", "1 lesson "+gap+" 3 X-1 · Matematika 08:45 · usually Guru")
	s.MustTeach(`"date":"2026-11-30","state":"cancelled"`)
	s.WantWords(world.AdminID, "/desk", "!"+gap)

	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-12-01","kind":"off"}`)
	s.SetClock("2026-12-01", "09:00")
	s.WantWords(world.AdminID, "/desk", "!"+gap)
	s.SetClock("2026-12-14", "09:00")
	s.WantWords(world.AdminID, "/desk", "1 lesson "+gap)
	s.SetClock("2026-12-15", "09:00") // The holiday was no school Tuesday.
	s.WantWords(world.AdminID, "/desk", "1 lesson "+gap)
	s.SetClock("2026-12-16", "09:00")
	s.WantWords(world.AdminID, "/desk", "!"+gap)
}

func TestCounsellorSeesASkippedLessonAtOnceAndGuardiansOnTheNextDay(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})
	s.AssignDuty("counsellor")
	s.MustTeach(`"missing":[3,4]`)
	s.WantWords(world.TeacherID, "/", "Skipped in the last 7 days 1 Ani X-1 · Matematika")

	mother := s.NewParent()
	mother.Try(world.AnisLink.Code(), "7890", http.StatusOK, "Ani X-1")
	for _, step := range [][3]string{{world.Monday, "23:59", ""}, {"2026-11-24", "06:00", "1 B Matematika"}} {
		s.SetClock(step[0], step[1])
		page := world.WordsOf(mother.Open(world.AnisPage, http.StatusOK))
		_, got, isShown := strings.Cut(page, "Skipped lessons this semester ")
		if isShown != (step[2] != "") || !strings.HasPrefix(got, step[2]) ||
			strings.Contains(page, texttest.Phrase(t, "family.not_in_class", "Not in class")) {
			t.Errorf("on %s at %s: %s", step[0], step[1], page)
		}
	}
}
