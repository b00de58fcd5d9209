package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	journalPath = "/teaching/journal"
	firstPeriod = `"from":"07:15","until":"08:00","first":1,"last":1,"subject":"IPA",`
)

func (s school) mustTeach(fields string) {
	s.t.Helper()
	s.want(s.teach(fields), http.StatusCreated, "")
}

// newJournalSchool returns a school on Tuesday at 09:00. On Monday, the subject teacher has had both classes together
// in period 4. She enters Monday's first period a day later, as a substitute who has left a task.
func newJournalSchool(t *testing.T) school {
	t.Helper()
	s := newLessonSchool(t)
	s.mustTeach(`"missing":[3,4],"topic":"=Pecahan"`)
	s.setClock(monday, "09:40")
	s.mustTeach(`"group_id":2,"from":"09:30","first":4,"present":[5]`)
	s.setClock("2026-11-24", "09:00")
	s.mustTeach(firstPeriod + `"state":"task","for_id":8`)
	s.mustTeach(`"date":"2026-11-24","subject":"matematika","late":[3]`)
	return s
}

func (s school) wantCSV(request string, want ...string) {
	s.t.Helper()
	var got []string
	for _, line := range s.csvOf(request) {
		got = append(got, strings.Join(line, "|"))
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		s.t.Errorf("%s:\n%s\nwant\n%s", request, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestJournalCountsAPeriodOnceAndMarksLaterEntries(t *testing.T) {
	t.Parallel()
	s := newJournalSchool(t)
	s.wantCSV("GET /lessons?teacher_id=7",
		"No|Date|Period|Time|Class|Teacher|Subject|Topic|Held|H|T|S|I|D|B|A|?|Missing|Remarks",
		"1|2026-11-23|1|07:15–08:00|X-1|Guru 7|IPA||0|0|0|0|0|0|0|0|0||"+
			"left with a task · in place of Guru 8 · entered later, on 24/11",
		"2|2026-11-23|3–4|08:45–10:15|X-1|Guru 7|Matematika|'=Pecahan|2|0|0|0|0|0|1|1|0|Ani (B), Budi (A)|",
		"3|2026-11-23|4|09:30–10:15|X-2|Guru 7|Matematika||0|1|0|0|0|0|0|0|0||shared period counted once",
		"4|2026-11-24|3–4|08:45–10:15|X-1|Guru 7|matematika||2|0|1|0|0|0|0|0|0||")

	s.wantWords(subjectTeacherID, journalPath, "Teaching journal · Guru 7 · November 2026",
		"Periods held: 4 · Entries: 4", "Ani (B), Budi (A)", "Matematika · X-2",
		"!"+texttest.Phrase(t, "teachingsheet.partial", "Extract"))
	s.wantWords(adminID, journalPath,
		"Guru 7 Periods held: 4 · Entries: 4", "X-2 Periods held: 1 · Entries: 1", "!Guru 8")
	s.wantWords(subjectTeacherID, journalPath+"?from=2026-10-01&to=2026-10-31", "No lesson was entered")

	file := s.must(subjectTeacherID, "GET /lessons?format=xlsx&teacher_id=7", "").body
	rows, err := s.workbook(file).GetRows("Guru 7")
	if err != nil || len(rows) < 9 || rows[5][6] != "=Pecahan" || rows[8][7] != "4" {
		t.Errorf("the workbook has %q: %v", rows, err)
	}
}

func TestSheetOfASubjectFollowsALaterNote(t *testing.T) {
	t.Parallel()
	s := newJournalSchool(t)
	const query, head = "?view=pupils&group_id=1&subject=MATEMATIKA",
		"No|Name|2026-11-23 08:45|2026-11-24 08:45|H|T|S|I|D|B|A|?"
	s.wantCSV("GET /lessons"+query, head, "1|Ani|B|T|0|1|0|0|0|1|0|0", "2|Budi|A||0|0|0|0|0|0|1|0")

	s.must(teacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	s.wantCSV("GET /lessons"+query, head, "1|Ani|B|T|0|1|0|0|0|1|0|0", "2|Budi|S||0|0|1|0|0|0|0|0")
	s.wantWords(teacherID, journalPath+query, "Attendance by subject", "1 Ani B T 1 1 2 Budi S 1", "Homeroom teacher")
	s.wantLessons(adminID, "subject=ipa", "3")
}

func TestJournalCountsAnUnsureMarkApart(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.addClassmates()
	s.mustTeach(`"present":[3],"missing":[4]`)
	s.wantCSV("GET /lessons?view=pupils&group_id=1&subject=Matematika",
		"No|Name|2026-11-23 08:45|H|T|S|I|D|B|A|?", "1|Ani|H|1|0|0|0|0|0|0|0", "2|Budi|A?|0|0|0|0|0|0|0|1")
}

func TestJournalFollowsThePermissions(t *testing.T) {
	t.Parallel()
	s := newJournalSchool(t)
	s.wantWords(teacherID, journalPath+"?group_id=1", "Periods held: 4 · Entries: 3",
		"!"+texttest.Phrase(t, "teachingsheet.partial", "Extract"))
	s.wantWords(teacherID, journalPath+"?teacher_id=7", "Extract", "!X-2", "!"+texttest.English(t, "sheet.principal"))
	s.wantWords(subjectTeacherID, journalPath+"?group_id=1", "Extract")
	s.wantWords(otherTeacherID, journalPath+"?teacher_id=7", "Extract", "in place of Guru 8", "!Matematika")
	s.must(adminID, "PATCH /lessons/3", `{"for_id":0}`)
	for _, query := range []string{"teacher_id=7", "teacher_id=3", "group_id=1"} {
		s.want(s.do(otherTeacherID, "GET", journalPath+"?"+query, ""), http.StatusForbidden, "")
		s.want(s.send(otherTeacherID, "GET /lessons?format=csv&"+query, ""), http.StatusForbidden, "forbidden")
	}

	for _, query := range []string{"teacher_id=3", "teacher_id=99", "group_id=99"} {
		s.want(s.send(adminID, "GET /lessons?format=csv&"+query, ""), http.StatusNotFound, "not_found")
	}
	for _, query := range []string{
		"view=pupils", "format=csv&view=pupils&subject=IPA", "format=csv&view=x", "format=csv&limit=5",
		"format=csv&from=2025-01-01&to=2026-11-24",
	} {
		s.want(s.send(adminID, "GET /lessons?"+query, ""), http.StatusBadRequest, "invalid_query")
	}
	s.wantPage(s.do(adminID, "GET", journalPath+"?from=2026-11-24&to=2026-11-01", ""), 400, `value="2026-11-24"`)
}

func TestJournalIsLinkedOnlyWhileLessonsAreOn(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	if got := tabsOn(s.page(subjectTeacherID, journalPath)); got != "Today, Journal*, Me" {
		t.Errorf("the tabs are %s", got)
	}
	s.wantWords(subjectTeacherID, "/me", "!"+texttest.English(t, "hub.doubts"))
	s.wantWords(teacherID, "/me", "Teaching journal")
	s.wantWords(adminID, "/admin", "Teaching journal")

	s.mustTeach(`"missing":[3],"present":[4]`)
	s.wantWords(adminID, "/desk", "Needs action 1")
	s.must(adminID, "DELETE /bells", "")
	s.wantWords(subjectTeacherID, "/me", "!"+texttest.English(t, "nav.lessons"))
	s.wantWords(teacherID, "/me", "!"+texttest.English(t, "hub.lessons"))
	s.wantWords(adminID, "/admin", "!"+texttest.English(t, "hub.lessons"))
	s.wantWords(adminID, "/desk", "!"+texttest.Phrase(t, "flag.not_in_class", "not in class"),
		"!"+texttest.English(t, "desk.actions"))
	s.wantWords(adminID, "/people/3/days/"+monday, "!"+texttest.English(t, "code.skipped"),
		"09:00 Matematika: Missed") // The observation stays.
}

func TestFrontDeskSeesWhoSkips(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.wantWords(adminID, "/desk", "!"+texttest.Phrase(t, "flag.not_in_class", "not in class"))
	s.mustTeach(`"missing":[3],"present":[4]`)
	s.wantWords(adminID, "/desk", "Needs action 1 Ani X-1 · not in class 08:45 · came 06:55 · gate")
	s.wantWords(teacherID, "/groups/1", "not in class 08:45")
	s.wantWords(adminID, "/desk/inside", "Ani not in class 08:45 Budi")
	s.wantWords(adminID, "/people/3/days/"+monday, "not in class 08:45",
		"09:00 Matematika: Skipped Guru 7 · X-1 · period 3–4", "Skipped lessons this semester 1")
	s.wantWords(adminID, "/people/4/days/"+monday, "Matematika: Present Guru 7")
	s.wantWords(adminID, "/doubts", "Nothing is doubtful")
	s.wantClass(monday, "present, present")

	s.mustTeach(firstPeriod + `"missing":[3]`)
	s.wantWords(adminID, "/doubts", "Seen, then marked absent twice 1 Ani")
	s.must(adminID, "PATCH /lessons/2", `{"group_id":2,"missing":[],"present":[5]}`)
	s.wantWords(adminID, "/doubts", "Nothing is doubtful")
	s.must(adminID, "DELETE /lessons/2", "")

	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"excused","from":"09:00","until":"11:00"}`)
	s.wantWords(adminID, "/desk", "!"+texttest.Phrase(t, "flag.not_in_class", "not in class"))
}

func TestFrontDeskSeesAClassWithoutALessonTenMinutesIntoAPeriod(t *testing.T) {
	t.Parallel()
	const nextMonday, gap = "2026-11-30", "not entered"
	s := newLessonSchool(t)
	s.assignDuty("principal")
	s.mustTeach(`"present":[3],"for_id":2`)
	s.wantWords(adminID, "/desk", "!"+gap)

	s.setClock("2026-11-29", "09:00")
	s.wantWords(adminID, "/desk", "!"+gap)
	s.setClock(nextMonday, "08:54")
	s.wantWords(adminID, "/desk", "!"+gap)
	wantParts(t, s.page(adminID, "/desk"), `data-due="60000"`)
	s.setClock(nextMonday, "08:55")
	s.wantWords(adminID, "/desk", "1 lesson "+gap+" 3 X-1 · Matematika 08:45 · usually Guru")
	s.mustTeach(`"date":"2026-11-30","state":"cancelled"`)
	s.wantWords(adminID, "/desk", "!"+gap)

	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-12-01","kind":"off"}`)
	s.setClock("2026-12-01", "09:00")
	s.wantWords(adminID, "/desk", "!"+gap)
	s.setClock("2026-12-14", "09:00")
	s.wantWords(adminID, "/desk", "1 lesson "+gap)
	s.setClock("2026-12-15", "09:00") // The holiday was no school Tuesday.
	s.wantWords(adminID, "/desk", "1 lesson "+gap)
	s.setClock("2026-12-16", "09:00")
	s.wantWords(adminID, "/desk", "!"+gap)
}

func TestCounsellorSeesASkippedLessonAtOnceAndGuardiansOnTheNextDay(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.addGuardian(aniID, anisPhone)
	s.node.setUp(t, attendance.PutFact{Content: anisLink})
	s.assignDuty("counsellor")
	s.mustTeach(`"missing":[3,4]`)
	s.wantWords(teacherID, "/", "Skipped in the last 7 days 1 Ani X-1 · Matematika")

	mother := s.newParent()
	mother.try(anisLink.Code(), "7890", http.StatusOK, "Ani X-1")
	for _, step := range [][3]string{{monday, "23:59", ""}, {"2026-11-24", "06:00", "1 B Matematika"}} {
		s.setClock(step[0], step[1])
		page := wordsOf(mother.open(anisPage, http.StatusOK))
		_, got, isShown := strings.Cut(page, "Skipped lessons this semester ")
		if isShown != (step[2] != "") || !strings.HasPrefix(got, step[2]) ||
			strings.Contains(page, texttest.Phrase(t, "family.not_in_class", "Not in class")) {
			t.Errorf("on %s at %s: %s", step[0], step[1], page)
		}
	}
}
