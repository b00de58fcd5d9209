package rollcall_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wallWords returns a function that reads a new wall display.
func wallWords(s world.School) func() string {
	wall := s.Browser()
	world.PostPage(s.World, wall, "/wall", url.Values{"code": {s.NewDisplay("[]")}})
	return func() string {
		_, page := world.GetPage(s.World, wall, "/wall/counts?lang=en")
		return world.WordsOf(page)
	}
}

func TestWithoutAGateThePercentageWaitsForTheLastClass(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	wall := wallWords(s)
	s.WantWords(world.PrincipalID, "/dashboard", "2 rolls not taken yet", "Roll not taken yet 2", "!%")
	world.WantParts(t, wall(), "2 rolls not taken yet")

	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "sick").Save()
	for _, clock := range []string{"07:20", "10:15"} {
		s.SetClock(world.Monday, clock)
		for who, path := range map[int]string{world.PrincipalID: "/dashboard", world.AdminID: "/admin"} {
			s.WantWords(who, path,
				"1 of 2 rolls taken X-1 Taken X-2 Not taken In that class, 1 of 2 pupils are present.", "!%")
		}
		world.WantParts(t, wall(), "1 of 2 rolls taken")
		world.WantNone(t, wall(), "%")
	}
	s.WantWords(world.PrincipalID, "/dashboard/board", "1 pupil is away 1 sick")
	s.WantWords(world.PrincipalID, "/groups?show=away", "Budi", "!Ani", "!Citra")

	s.TakeSecondClass(world.PrincipalID)
	s.WantWords(world.PrincipalID, "/dashboard/board",
		"67% present", "All rolls have been taken. 2 of 3 pupils are present.",
		"!"+texttest.English(t, "board.roll_wanted"))
	world.WantParts(t, wall(), "2 of 3 have arrived", "67 % of the pupils")
}

func TestWithoutAGateLeaveAndPhonesAreNoRollCall(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"code":"sick","first":"`+world.Monday+`"}`)
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	s.TakeSecondClass(world.AdminID)

	s.WantWords(world.PrincipalID, "/dashboard", "X-1 Not taken X-2 Taken In that class, 1 of 1 pupils", "!%",
		"!"+texttest.Phrase(t, "rolls.away.one", "is away"))
	s.WantWords(world.PrincipalID, "/groups/1/members", "Roll not taken yet",
		"!"+texttest.Phrase(t, "group.tally", "have arrived"))
	s.WantWords(world.PrincipalID, "/groups?show=away", "!Budi")
	s.WantWords(world.AdminID, "/desk", "No roll yet for 1 class")
}

func TestWithoutAGateAClassIsAskedOnlyWhileItHasSchool(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	s.AssignHours(`"group_id":2`, "13:00", "17:30")
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	s.WantWords(world.PrincipalID, "/dashboard", "100% present X-1 Taken 2 of 2 pupils are present.",
		"1 class starts later, from 13:00.", "!"+texttest.Phrase(t, "rolls.all", "All rolls"),
		"!"+texttest.English(t, "board.roll_wanted"))
	s.WantWords(world.AdminID, "/groups/2", "Starts at 13:00", "Citra Due later", "1 due later")
	s.WantWords(world.AdminID, "/desk/inside", "!Citra")

	s.SetClock(world.Monday, "13:05")
	s.WantWords(world.PrincipalID, "/dashboard/board", "1 of 2 rolls taken", "!%")

	s.Node.SetUp(t, attendance.PutFact{Content: attendance.SpecialDay{
		Name: "Libur", Dates: attendance.Dates{
			First: world.MustDay(t, world.Tuesday), Last: world.MustDay(t, world.Tuesday),
		},
	}})
	s.SetClock(world.Tuesday, "07:12")
	s.WantWords(world.PrincipalID, "/dashboard/board", "No school today Libur",
		"!"+texttest.Phrase(t, "code.unknown", "taken"), "!"+texttest.Phrase(t, "untaken.day", "No roll"),
		"!"+texttest.Phrase(t, "board.staff.unknown", "No staff attendance"),
		"!"+texttest.Phrase(t, "tallied.unknown", "not marked"))

	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	s.Node.SetUp(t, attendance.SetParams{Params: params})
	s.SetClock("2026-11-30", "07:12")
	s.WantWords(world.PrincipalID, "/dashboard/board", "does not count yet",
		"!"+texttest.Phrase(t, "code.unknown", "taken"), "!"+texttest.Phrase(t, "untaken.day", "No roll"),
		"!"+texttest.Phrase(t, "board.staff.unknown", "No staff attendance"),
		"!"+texttest.Phrase(t, "tallied.unknown", "not marked"), "!"+texttest.Phrase(t, "tallied.arrived", "arrived"))
	s.WantWords(world.TeacherID, "/groups/1", "does not count yet",
		"!"+texttest.Phrase(t, "tallied.arrived", "arrived"))
}

func TestFirstLessonOfTheWholeClassCountsAsItsRollCall(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Node.SetUp(t, settings.Gate.Put(false))
	s.AddPupil("Dewi", 1, world.Monday)
	s.MustTeach(`"present":[4]`)
	s.WantWords(world.AdminID, "/dashboard", "2 rolls not taken yet")

	s.SetClock(world.Monday, "10:35")
	s.MustTeach(fmt.Sprintf(`"from":"10:30","until":"11:15","first":5,"last":5,"missing":[%d]`, world.OtherTeacherID+1))
	s.WantWords(world.AdminID, "/dashboard", "1 of 2 rolls taken X-1 Taken", "2 of 3 pupils are present.")
}

func TestNewPupilLeavesTheClassTaken(t *testing.T) {
	t.Parallel()
	for _, hasGate := range []bool{true, false} {
		s := world.NewRollSchool(t)
		s.Node.SetUp(t, settings.Gate.Put(hasGate))
		s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
		for _, name := range []string{"Bayu", "Cahya", "Dewi", "Eka"} {
			s.AddPupil(name, 1, world.Monday)
		}

		s.SetClock(world.Monday, "10:15")
		s.WantWords(world.AdminID, "/dashboard", "X-1 3/7 4 not marked",
			"!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
			"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))
		s.WantWords(world.AdminID, "/desk", "!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
			"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))
		s.WantWords(world.TeacherID, "/groups/1", "A pupil is not marked",
			"!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
			"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))
	}
}

func TestOverviewOffersAStandInForATeacherOnLeave(t *testing.T) {
	t.Parallel()
	const choose = `class="button main" href="/groups/1/stand-in?date=` + world.Monday
	s := world.NewRollMorning(t)
	s.RequestLeave(world.TeacherID, "code=excused&from=10:00&until=12:00&first="+world.Monday)
	page := s.Page(world.PrincipalID, "/dashboard")
	world.WantParts(t, page, `href="https://wa.me/?text=Today%27s%20roll%20for%20X-1`, `aria-label="Take: X-1"`)
	world.WantNone(t, page, choose, texttest.Phrase(t, "rolls.on_leave", "leave today"))

	s.RequestLeave(world.TeacherID, "code=sick&first="+world.Monday)
	page = s.Page(world.PrincipalID, "/dashboard")
	world.WantParts(t, world.WordsOf(page), "reported sick today Choose a stand-in Take it yourself")
	world.WantNone(t, page, "roll%20for%20X-1")
	if !strings.Contains(page, choose) || strings.Count(page, ` main"`)+strings.Count(page, `"main" name`) != 1 {
		t.Errorf("the stand-in is not the one filled button of %s", page)
	}

	s.Node.SetUp(t, settings.WiderPermissions.Put(false))
	s.WantWords(world.PrincipalID, "/dashboard", "reported sick today", "!"+texttest.English(t, "rolls.choose"),
		"!"+texttest.English(t, "rolls.take_self"))

	s.Node.SetUpAll(t, settings.WiderPermissions.Put(true), settings.Gate.Put(true))
	s.SetClock(world.Monday, "08:30")
	s.WantWords(world.PrincipalID, "/dashboard",
		"Waiting for you", "reported sick today Choose a stand-in Take it yourself", "No roll yet for X-2")

	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Duty{
		UserID: world.SariID, Post: attendance.StandInDuty, Cover: attendance.Cover{GroupID: 1},
		Dates: attendance.Dates{First: world.MustDay(t, world.Monday), Last: world.MustDay(t, world.Monday)},
	}})
	s.WantWords(world.PrincipalID, "/dashboard",
		"reported sick today Stand-in: Sari Take Change the stand-in", "!"+texttest.English(t, "rolls.take_self"))
}

func TestCounsellorIsNotToldWhyATeacherIsAway(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":8,"kind":"counsellor","first":"2026-11-01","last":"2026-12-31"}`)
	s.RequestLeave(world.TeacherID, "code=sick&first="+world.Monday)
	s.WantWords(world.TonoID, "/dashboard", "Roll not taken yet 2", "!"+texttest.Phrase(t, "tallied.sick", "sick"),
		"!"+texttest.Phrase(t, "rolls.choose", "stand-in"))
	world.WantNone(t, s.Page(world.TonoID, "/dashboard"), "/roll-call")
}

func TestOverviewFoldsManyClassesAndShowsTheStaffOnlyIfWanted(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	for i := range 4 {
		s.Node.SetUp(t, attendance.PutGroup{Name: fmt.Sprint("Kelas ", i+1), Kind: attendance.Class})
		s.AddPupil(fmt.Sprint("Siswa ", i), 4+i, world.Monday)
	}
	s.Must(world.SariID, "POST /checkins", `{"type":"in"}`)
	s.WantWords(world.PrincipalID, "/dashboard", "Roll not taken yet 6", "Show 3 more",
		"1 of 3 staff present 2 not marked")

	s.Node.SetUp(t, settings.StaffAttendance.Put(false))
	s.WantWords(world.PrincipalID, "/dashboard", "!"+texttest.Phrase(t, "board.staff", "staff present"))
}

func TestOverviewOffersAStandInWithoutLeaveAndNamesASickOne(t *testing.T) {
	t.Parallel()
	for _, hasGate := range []bool{false, true} {
		s := world.NewRollMorning(t)
		s.Node.SetUp(t, settings.Gate.Put(hasGate))
		s.SetClock(world.Monday, "08:30")
		world.WantParts(t, s.Page(world.PrincipalID, "/dashboard"), `aria-label="Choose a stand-in: X-1"`)

		s.Form(world.PrincipalID, "/groups/1/stand-in", "user_id=7&first="+world.Monday+"&last="+world.Monday,
			http.StatusSeeOther)
		s.WantWords(world.PrincipalID, "/dashboard", "Stand-in: Sari Take Change the stand-in")

		s.RequestLeave(world.SariID, "code=sick&first="+world.Monday)
		s.WantWords(world.PrincipalID, "/dashboard", "Stand-in: Sari reported sick today Choose a stand-in")
	}
}

func TestTeachersOverviewSpeaksOnlyOfHerClasses(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	s.WantWords(world.TeacherID, "/dashboard", "only your classes", "!"+texttest.Phrase(t, "rolls.all", "All rolls"))
	s.WantWords(world.PrincipalID, "/dashboard", "!"+texttest.Phrase(t, "rolls.all_own", "only your classes"))
}
