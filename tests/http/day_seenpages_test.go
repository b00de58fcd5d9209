package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestWithoutAGateNoPupilIsAwaitedBeforeTheRollCall(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.addGuardian(aniID, anisPhone)
	s.node.setUp(t, attendance.PutFact{Content: anisLink})
	s.newParent().try(anisLink.Code(), "7890", http.StatusOK, "– Not here yet")
	s.wantWords(teacherID, "/", "Ani Not here yet")

	s.node.setUp(s.t, settings.Gate.Put(false))
	s.wantWords(teacherID, "/", "Roll not taken yet", "!"+texttest.English(t, "code.not_yet"))
	wantAbsent(t, s.newParent().try(anisLink.Code(), "7890", http.StatusOK, "? Roll not taken yet"),
		texttest.English(t, "code.not_yet"))
	s.wantWords(teacherID, "/groups/1", "Ani Not taken", "!"+texttest.Phrase(t, "code.not_yet", "ot here yet"))
	s.wantWords(teacherID, "/people/3/days/"+monday, "? Not taken")
	s.wantWords(adminID, "/dashboard", "1 roll not taken yet", "!%")
	wantAbsent(t, s.page(teacherID, "/groups/1"), "wa.me")
	wantAbsent(t, string(s.must(adminID, "GET /days?group_id=1&date="+monday, "").body), `"code":"unknown"`)

	s.openRoll(teacherID, rollOfClass).all().set(aniID, "absent").save()
	s.wantWords(teacherID, "/", "2 of 3 present", "Not at school Ani", "!"+texttest.English(t, "tallied.unknown", 1))
	s.wantWords(adminID, "/dashboard", "2 of 3 pupils are present")
}

func TestNewPupilAfterTheRollCallLeavesTheClassInTheShare(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.openRoll(teacherID, rollOfClass).all().save()
	s.addPupil("Bayu", 1, monday)
	s.setClock(monday, "10:15")
	s.wantWords(adminID, "/dashboard",
		"100% 3 of 3 pupils came to school 1 pupil not marked, so not counted. 3 on time 1 not marked",
		"X-1 3/4 1 not marked")
}

func TestPagesShowWhoWasMarkedPresentOrAbsent(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.mustTeach(`"present":[3,4]`)

	s.wantWords(adminID, "/desk/inside", "X-1 (2) Ani Budi marked present at 09:00, Matematika", "Not known (1)")
	s.wantWords(teacherID, "/people/4/days/"+monday,
		"09:00 Matematika: Present Guru 7 · X-1 · period 3–4", "!· "+texttest.English(t, "flag.corrected"))
	wantAbsent(t, s.page(adminID, "/admin/audit"), "observation&#34;")
	wantParts(t, string(s.must(adminID, "GET /logs?user_id=4", "").body), `"observation"`)
}

func TestRollCallShowsMarkedAbsentOnlyUntilThePupilChecksIn(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.mustTeach(`"missing":[3,4]`)
	s.wantWords(teacherID, rollOfClass, "Budi marked absent at 09:00, Matematika")

	s.checkInAt("09:10", budiID, "in")
	s.wantWords(teacherID, rollOfClass, "skipped period 3–4, Matematika",
		"!"+texttest.English(t, "seen.missed", "09:00"))
}

func TestHomeroomTeacherIsAskedAboutAPupilWhoWasMarkedAbsentTwice(t *testing.T) {
	t.Parallel()
	const item = `href="/groups/1/roll-call?date=` + monday + `&amp;session=1#seat-3"`
	s := newLessonSchool(t)
	s.mustTeach(`"present":[4],"missing":[3]`)
	wantAbsent(t, s.page(teacherID, "/"), item)

	s.setClock(monday, "10:35")
	s.mustTeach(`"from":"10:30","until":"11:15","first":5,"last":5,"present":[4],"missing":[3]`)
	wantParts(t, s.page(teacherID, "/"), item)
	wantParts(t, s.page(teacherID, "/groups/1"), item)
	s.wantWords(teacherID, "/doubts", "Seen, then marked absent twice 1 Ani")

	s.openRoll(teacherID, rollOfClass).save() // She has found Ani.
	wantAbsent(t, s.page(teacherID, "/"), item)
	s.openRoll(teacherID, rollOfClass).set(aniID, "away").save()
	wantParts(t, s.page(teacherID, "/"), item)

	s.openRoll(teacherID, rollOfClass).set(aniID, "never").save()
	wantAbsent(t, s.page(teacherID, "/"), item)
	s.wantWords(teacherID, "/people/3/days/"+monday, "A Absent", "09:00 Matematika: Missed")
}

func TestTimesheetCountsAnUnknownDayAsTheRecapDoes(t *testing.T) {
	t.Parallel()
	const day = "from=" + monday + "&to=" + monday
	const roll = `href="/groups/3/roll-call?date=` + monday + `&amp;session=1"`
	s := newStaff(t)
	s.setClock(tuesday, "06:00")

	s.wantSarisRow(monday, "?||||||Not taken")
	s.wantWords(adminID, "/timesheets?user_id=7&"+day, "Work days 0", "Absent 0 · Not taken 1",
		"left out of the figures: 23 November 2026", "!"+texttest.Phrase(t, "recap.edition", "edition"))
	wantParts(t, s.page(teacherID, "/timesheets?"+day), roll)
	wantAbsent(t, s.page(sariID, "/timesheets?"+day), roll)

	wantParts(t, string(s.must(adminID, "GET /timesheets?user_id=7&"+day, "").body),
		`"code":"unknown","kind":"unknown",`, `"work_days":0,`, `"absent":0,"unknown":1,`)
	wantParts(t, string(s.must(adminID, "GET /recap?group_id=3&"+day, "").body), `"absent":0,"unknown":1,`)
	file := s.csvOf("GET /timesheets?user_id=7&" + day)
	absent, last := slices.Index(file[0], "A"), len(file[0])-1
	if got := fmt.Sprintln(file[1][absent], file[0][last], file[1][last]); got != "0 Days not taken 1\n" {
		t.Errorf("the file has %q as A and as its last column", got)
	}
}
