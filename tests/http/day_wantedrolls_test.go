package http_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newRollMorning returns newStaff without a gate at 07:12. Ani and Budi are in X-1, and Citra in X-2.
func newRollMorning(t *testing.T) school {
	t.Helper()
	s := newStaff(t)
	s.node.setUpAll(t, settings.Gate.Put(false), settings.WiderPermissions.Put(true))
	s.setClock(monday, "07:12")
	return s
}

// takeSecondClass saves the roll call of X-2, in which all are present.
func (s school) takeSecondClass(who int) {
	s.t.Helper()
	const path = "/groups/2/roll-call"
	s.form(who, path, s.openRoll(who, path+"?all=true").values.Encode(), http.StatusSeeOther)
}

// wallWords returns a function that reads a new wall display.
func (s school) wallWords() func() string {
	wall := s.browser()
	postPage(s.world, wall, "/wall", url.Values{"code": {s.newDisplay("[]")}})
	return func() string {
		_, page := getPage(s.world, wall, "/wall/counts?lang=en")
		return wordsOf(page)
	}
}

func TestWithoutAGateThePercentageWaitsForTheLastClass(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	wall := s.wallWords()
	s.wantWords(principalID, "/dashboard", "2 rolls not taken yet", "Roll not taken yet 2", "!%")
	wantParts(t, wall(), "2 rolls not taken yet")

	s.openRoll(teacherID, rollOfClass).all().set(budiID, "sick").save()
	for _, clock := range []string{"07:20", "10:15"} {
		s.setClock(monday, clock)
		for who, path := range map[int]string{principalID: "/dashboard", adminID: "/admin"} {
			s.wantWords(who, path,
				"1 of 2 rolls taken X-1 Taken X-2 Not taken In that class, 1 of 2 pupils are present.", "!%")
		}
		wantParts(t, wall(), "1 of 2 rolls taken")
		wantNone(t, wall(), "%")
	}
	s.wantWords(principalID, "/dashboard/board", "1 pupil is away 1 sick")
	s.wantWords(principalID, "/groups?show=away", "Budi", "!Ani", "!Citra")

	s.takeSecondClass(principalID)
	s.wantWords(principalID, "/dashboard/board",
		"67% present", "All rolls have been taken. 2 of 3 pupils are present.",
		"!"+texttest.English(t, "board.roll_wanted"))
	wantParts(t, wall(), "2 of 3 have arrived", "67 % of the pupils")
}

func TestWithoutAGateLeaveAndPhonesAreNoRollCall(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	s.must(adminID, "POST /notes", `{"user_id":4,"code":"sick","first":"`+monday+`"}`)
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	s.takeSecondClass(adminID)

	s.wantWords(principalID, "/dashboard", "X-1 Not taken X-2 Taken In that class, 1 of 1 pupils", "!%",
		"!"+texttest.Phrase(t, "rolls.away.one", "is away"))
	s.wantWords(principalID, "/groups/1/members", "Roll not taken yet",
		"!"+texttest.Phrase(t, "group.tally", "have arrived"))
	s.wantWords(principalID, "/groups?show=away", "!Budi")
	s.wantWords(adminID, "/desk", "No roll yet for 1 class")
}

func TestWithoutAGateAClassIsAskedOnlyWhileItHasSchool(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	s.assignHours(`"group_id":2`, "13:00", "17:30")
	s.openRoll(teacherID, rollOfClass).all().save()
	s.wantWords(principalID, "/dashboard", "100% present X-1 Taken 2 of 2 pupils are present.",
		"1 class starts later, from 13:00.", "!"+texttest.Phrase(t, "rolls.all", "All rolls"),
		"!"+texttest.English(t, "board.roll_wanted"))
	s.wantWords(adminID, "/groups/2", "Starts at 13:00", "Citra Due later", "1 due later")
	s.wantWords(adminID, "/desk/inside", "!Citra")

	s.setClock(monday, "13:05")
	s.wantWords(principalID, "/dashboard/board", "1 of 2 rolls taken", "!%")

	s.node.setUp(t, attendance.PutFact{Content: attendance.SpecialDay{
		Name: "Libur", Dates: attendance.Dates{First: mustDay(t, tuesday), Last: mustDay(t, tuesday)},
	}})
	s.setClock(tuesday, "07:12")
	s.wantWords(principalID, "/dashboard/board", "No school today Libur",
		"!"+texttest.Phrase(t, "code.unknown", "taken"), "!"+texttest.Phrase(t, "untaken.day", "No roll"),
		"!"+texttest.Phrase(t, "board.staff.unknown", "No staff attendance"),
		"!"+texttest.Phrase(t, "tallied.unknown", "not marked"))

	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	s.node.setUp(t, attendance.SetParams{Params: params})
	s.setClock("2026-11-30", "07:12")
	s.wantWords(principalID, "/dashboard/board", "does not count yet",
		"!"+texttest.Phrase(t, "code.unknown", "taken"), "!"+texttest.Phrase(t, "untaken.day", "No roll"),
		"!"+texttest.Phrase(t, "board.staff.unknown", "No staff attendance"),
		"!"+texttest.Phrase(t, "tallied.unknown", "not marked"), "!"+texttest.Phrase(t, "tallied.arrived", "arrived"))
	s.wantWords(teacherID, "/groups/1", "does not count yet", "!"+texttest.Phrase(t, "tallied.arrived", "arrived"))
}

func TestFirstLessonOfTheWholeClassCountsAsItsRollCall(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.node.setUp(t, settings.Gate.Put(false))
	s.addPupil("Dewi", 1, monday)
	s.mustTeach(`"present":[4]`)
	s.wantWords(adminID, "/dashboard", "2 rolls not taken yet")

	s.setClock(monday, "10:35")
	s.mustTeach(fmt.Sprintf(`"from":"10:30","until":"11:15","first":5,"last":5,"missing":[%d]`, otherTeacherID+1))
	s.wantWords(adminID, "/dashboard", "1 of 2 rolls taken X-1 Taken", "2 of 3 pupils are present.")
}

func TestNewPupilLeavesTheClassTaken(t *testing.T) {
	t.Parallel()
	for _, hasGate := range []bool{true, false} {
		s := newRollSchool(t)
		s.node.setUp(t, settings.Gate.Put(hasGate))
		s.openRoll(teacherID, rollOfClass).all().save()
		for _, name := range []string{"Bayu", "Cahya", "Dewi", "Eka"} {
			s.addPupil(name, 1, monday)
		}

		s.setClock(monday, "10:15")
		s.wantWords(adminID, "/dashboard", "X-1 3/7 4 not marked",
			"!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
			"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))
		s.wantWords(adminID, "/desk", "!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
			"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))
		s.wantWords(teacherID, "/groups/1", "A pupil is not marked",
			"!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
			"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))
	}
}

func TestOverviewOffersAStandInForATeacherOnLeave(t *testing.T) {
	t.Parallel()
	const choose = `class="button main" href="/groups/1/stand-in?date=` + monday
	s := newRollMorning(t)
	s.request(teacherID, "code=excused&from=10:00&until=12:00&first="+monday)
	page := s.page(principalID, "/dashboard")
	wantParts(t, page, `href="https://wa.me/?text=Today%27s%20roll%20for%20X-1`, `aria-label="Take: X-1"`)
	wantNone(t, page, choose, texttest.Phrase(t, "rolls.on_leave", "leave today"))

	s.request(teacherID, "code=sick&first="+monday)
	page = s.page(principalID, "/dashboard")
	wantParts(t, wordsOf(page), "reported sick today Choose a stand-in Take it yourself")
	wantNone(t, page, "roll%20for%20X-1")
	if !strings.Contains(page, choose) || strings.Count(page, ` main"`)+strings.Count(page, `"main" name`) != 1 {
		t.Errorf("the stand-in is not the one filled button of %s", page)
	}

	s.node.setUp(t, settings.WiderPermissions.Put(false))
	s.wantWords(principalID, "/dashboard", "reported sick today", "!"+texttest.English(t, "rolls.choose"),
		"!"+texttest.English(t, "rolls.take_self"))

	s.node.setUpAll(t, settings.WiderPermissions.Put(true), settings.Gate.Put(true))
	s.setClock(monday, "08:30")
	s.wantWords(principalID, "/dashboard",
		"Waiting for you", "reported sick today Choose a stand-in Take it yourself", "No roll yet for X-2")

	s.node.setUp(t, attendance.PutFact{Content: attendance.Duty{
		UserID: sariID, Post: attendance.StandInDuty, Cover: attendance.Cover{GroupID: 1},
		Dates: attendance.Dates{First: mustDay(t, monday), Last: mustDay(t, monday)},
	}})
	s.wantWords(principalID, "/dashboard",
		"reported sick today Stand-in: Sari Take Change the stand-in", "!"+texttest.English(t, "rolls.take_self"))
}

func TestCounsellorIsNotToldWhyATeacherIsAway(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	s.must(adminID, "POST /duties", `{"user_id":8,"kind":"counsellor","first":"2026-11-01","last":"2026-12-31"}`)
	s.request(teacherID, "code=sick&first="+monday)
	s.wantWords(tonoID, "/dashboard", "Roll not taken yet 2", "!"+texttest.Phrase(t, "tallied.sick", "sick"),
		"!"+texttest.Phrase(t, "rolls.choose", "stand-in"))
	wantNone(t, s.page(tonoID, "/dashboard"), "/roll-call")
}

func TestOverviewFoldsManyClassesAndShowsTheStaffOnlyIfWanted(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	for i := range 4 {
		s.node.setUp(t, attendance.PutGroup{Name: fmt.Sprint("Kelas ", i+1), Kind: attendance.Class})
		s.addPupil(fmt.Sprint("Siswa ", i), 4+i, monday)
	}
	s.must(sariID, "POST /checkins", `{"type":"in"}`)
	s.wantWords(principalID, "/dashboard", "Roll not taken yet 6", "Show 3 more", "1 of 3 staff present 2 not marked")

	s.node.setUp(t, settings.StaffAttendance.Put(false))
	s.wantWords(principalID, "/dashboard", "!"+texttest.Phrase(t, "board.staff", "staff present"))
}

func TestOverviewOffersAStandInWithoutLeaveAndNamesASickOne(t *testing.T) {
	t.Parallel()
	for _, hasGate := range []bool{false, true} {
		s := newRollMorning(t)
		s.node.setUp(t, settings.Gate.Put(hasGate))
		s.setClock(monday, "08:30")
		wantParts(t, s.page(principalID, "/dashboard"), `aria-label="Choose a stand-in: X-1"`)

		s.form(principalID, "/groups/1/stand-in", "user_id=7&first="+monday+"&last="+monday, http.StatusSeeOther)
		s.wantWords(principalID, "/dashboard", "Stand-in: Sari Take Change the stand-in")

		s.request(sariID, "code=sick&first="+monday)
		s.wantWords(principalID, "/dashboard", "Stand-in: Sari reported sick today Choose a stand-in")
	}
}

func TestTeachersOverviewSpeaksOnlyOfHerClasses(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	s.openRoll(teacherID, rollOfClass).all().save()
	s.wantWords(teacherID, "/dashboard", "only your classes", "!"+texttest.Phrase(t, "rolls.all", "All rolls"))
	s.wantWords(principalID, "/dashboard", "!"+texttest.Phrase(t, "rolls.all_own", "only your classes"))
}
