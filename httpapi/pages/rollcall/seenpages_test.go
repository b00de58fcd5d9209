package rollcall_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestWithoutAGateNoPupilIsAwaitedBeforeTheRollCall(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})
	s.NewParent().Try(world.AnisLink.Code(), "7890", http.StatusOK, "– Not here yet")
	s.WantWords(world.TeacherID, "/", "Ani Not here yet")

	s.Node.SetUp(s.T, settings.Gate.Put(false))
	s.WantWords(world.TeacherID, "/", "Roll not taken yet", "!"+texttest.English(t, "code.not_yet"))
	world.WantAbsent(t, s.NewParent().Try(world.AnisLink.Code(), "7890", http.StatusOK, "? Roll not taken yet"),
		texttest.English(t, "code.not_yet"))
	s.WantWords(world.TeacherID, "/groups/1", "Ani Not taken", "!"+texttest.Phrase(t, "code.not_yet", "ot here yet"))
	s.WantWords(world.TeacherID, "/people/3/days/"+world.Monday, "? Not taken")
	s.WantWords(world.AdminID, "/dashboard", "1 roll not taken yet", "!%")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1"), "wa.me")
	world.WantAbsent(t, string(s.Must(world.AdminID, "GET /days?group_id=1&date="+world.Monday, "").Bytes),
		`"code":"unknown"`)

	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.AniID, "absent").Save()
	s.WantWords(world.TeacherID, "/", "2 of 3 present", "Not at school Ani",
		"!"+texttest.English(t, "tallied.unknown", 1))
	s.WantWords(world.AdminID, "/dashboard", "2 of 3 pupils are present")
}

func TestNewPupilAfterTheRollCallLeavesTheClassInTheShare(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	s.AddPupil("Bayu", 1, world.Monday)
	s.SetClock(world.Monday, "10:15")
	s.WantWords(world.AdminID, "/dashboard",
		"100% 3 of 3 pupils came to school 1 pupil not marked, so not counted. 3 on time 1 not marked",
		"X-1 3/4 1 not marked")
}

func TestPagesShowWhoWasMarkedPresentOrAbsent(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.MustTeach(`"present":[3,4]`)

	s.WantWords(world.AdminID, "/desk/inside", "X-1 (2) Ani Budi marked present at 09:00, Matematika", "Not known (1)")
	s.WantWords(world.TeacherID, "/people/4/days/"+world.Monday,
		"09:00 Matematika: Present Guru 7 · X-1 · period 3–4", "!· "+texttest.English(t, "flag.corrected"))
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/audit"), "observation&#34;")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /logs?user_id=4", "").Bytes), `"observation"`)
}

func TestRollCallShowsMarkedAbsentOnlyUntilThePupilChecksIn(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.MustTeach(`"missing":[3,4]`)
	s.WantWords(world.TeacherID, world.RollOfClass, "Budi marked absent at 09:00, Matematika")

	s.CheckInAt("09:10", world.BudiID, "in")
	s.WantWords(world.TeacherID, world.RollOfClass, "skipped period 3–4, Matematika",
		"!"+texttest.English(t, "seen.missed", "09:00"))
}

func TestHomeroomTeacherIsAskedAboutAPupilWhoWasMarkedAbsentTwice(t *testing.T) {
	t.Parallel()
	const item = `href="/groups/1/roll-call?date=` + world.Monday + `&amp;session=1#seat-3"`
	s := world.NewLessonSchool(t)
	s.MustTeach(`"present":[4],"missing":[3]`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), item)

	s.SetClock(world.Monday, "10:35")
	s.MustTeach(`"from":"10:30","until":"11:15","first":5,"last":5,"present":[4],"missing":[3]`)
	world.WantParts(t, s.Page(world.TeacherID, "/"), item)
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1"), item)
	s.WantWords(world.TeacherID, "/doubts", "Seen, then marked absent twice 1 Ani")

	s.OpenRoll(world.TeacherID, world.RollOfClass).Save() // She has found Ani.
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), item)
	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.AniID, "away").Save()
	world.WantParts(t, s.Page(world.TeacherID, "/"), item)

	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.AniID, "never").Save()
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), item)
	s.WantWords(world.TeacherID, "/people/3/days/"+world.Monday, "A Absent", "09:00 Matematika: Missed")
}

func TestTimesheetCountsAnUnknownDayAsTheRecapDoes(t *testing.T) {
	t.Parallel()
	const day = "from=" + world.Monday + "&to=" + world.Monday
	const roll = `href="/groups/3/roll-call?date=` + world.Monday + `&amp;session=1"`
	s := world.NewStaff(t)
	s.SetClock(world.Tuesday, "06:00")

	s.WantSarisRow(world.Monday, "?||||||Not taken")
	s.WantWords(world.AdminID, "/timesheets?user_id=7&"+day, "Work days 0", "Absent 0 · Not taken 1",
		"left out of the figures: 23 November 2026", "!"+texttest.Phrase(t, "recap.edition", "edition"))
	world.WantParts(t, s.Page(world.TeacherID, "/timesheets?"+day), roll)
	world.WantAbsent(t, s.Page(world.SariID, "/timesheets?"+day), roll)

	world.WantParts(t, string(s.Must(world.AdminID, "GET /timesheets?user_id=7&"+day, "").Bytes),
		`"code":"unknown","kind":"unknown",`, `"work_days":0,`, `"absent":0,"unknown":1,`)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /recap?group_id=3&"+day, "").Bytes), `"absent":0,"unknown":1,`)
	file := s.CSVOf("GET /timesheets?user_id=7&" + day)
	absent, last := slices.Index(file[0], "A"), len(file[0])-1
	if got := fmt.Sprintln(file[1][absent], file[0][last], file[1][last]); got != "0 Days not taken 1\n" {
		t.Errorf("the file has %q as A and as its last column", got)
	}
}
