package lesson_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// club is a school without bell times in which Ani and Budi of class 1 are scouts. The coach has no class.
type club struct {
	world.School
	id uint64
}

const coachID = world.SubjectTeacherID

// newClub returns the club on Monday at 09:00. Ani has come at 06:55, and Budi has not.
func newClub(t *testing.T) club {
	t.Helper()
	s := world.NewLessonSchool(t)
	s.Must(world.AdminID, "DELETE /bells", "")
	id, err := strconv.ParseUint(fmt.Sprint(s.AddDepartment("Pramuka", "3,4")), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	c := club{s, id}
	c.join(coachID, true)
	return c
}

func (c club) join(user int, asTeacher bool) {
	c.T.Helper()
	body := fmt.Sprintf(`{"users":[%d],"as_teachers":%t,"since":"2026-11-01"}`, user, asTeacher)
	c.Must(world.AdminID, fmt.Sprintf("POST /groups/%d/join", c.id), body)
}

func (c club) path(rest string) string { return fmt.Sprint("/groups/", c.id, rest) }

func (c club) newMeeting() string { return fmt.Sprint("/meetings/new?group_id=", c.id) }

func (c club) takeRoll(fields string) world.Reply {
	c.T.Helper()
	return c.Send(coachID, "POST /roll-calls", fmt.Sprintf(`{"group_id":%d,"date":%q,%s}`, c.id, world.Monday, fields))
}

// submit sends a meeting's form, and returns the response.
func (c club) submit(path string, f world.RollForm, status int) world.Reply {
	c.T.Helper()
	return c.Form(coachID, path, f.Values.Encode(), status)
}

// meet saves the form of the current meeting, with some pupils missing.
func (c club) meet(missing ...int) {
	c.T.Helper()
	f := c.openMeeting(c.newMeeting())
	for _, user := range missing {
		f = f.Set(user, "absent")
	}
	c.submit(c.newMeeting(), f, http.StatusSeeOther)
}

func (c club) openMeeting(path string) world.RollForm {
	c.T.Helper()
	page := c.Page(coachID, path)
	f := c.RollIn(coachID, page)
	for _, name := range []string{"date", "lesson_from", "lesson_until"} {
		_, field, _ := strings.Cut(page, `name="`+name+`"`)
		_, value, _ := strings.Cut(field, ` value="`)
		value, _, _ = strings.Cut(value, `"`)
		f.Values.Set(name, value)
	}
	return f
}

func (c club) wantHours(want string) {
	c.T.Helper()
	v := c.openMeeting(c.newMeeting()).Values
	if got := v.Get("lesson_from") + "-" + v.Get("lesson_until"); got != want {
		c.T.Errorf("the form has the hours %s, want %s", got, want)
	}
}

// wantSchoolDay checks that the day is what the gate has shown.
func (c club) wantSchoolDay() {
	c.T.Helper()
	c.WantDayMarks(world.AniID, world.Monday, "present")
	c.WantDayMarks(world.BudiID, world.Monday, "absent")
}

func TestMeetingDuringSchoolChangesNoSchoolDay(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.Must(world.AdminID, "PUT /bells", world.UsualBells)
	f := c.openMeeting(c.newMeeting()).Set(world.AniID, "absent").Set(world.BudiID, "present")
	c.submit(c.newMeeting(), f, http.StatusSeeOther)
	c.wantSchoolDay()
	c.WantMarks(1, "3 absent, 4 present")
}

func TestLessonOfAnElectiveChangesNoSchoolDayButCanBeSkipped(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.Must(world.AdminID, "PUT /bells", world.UsualBells)
	c.Must(coachID, "POST /lessons", world.LessonBody(fmt.Sprintf(`"group_id":%d,"present":[4],"missing":[3]`, c.id)))
	c.wantSchoolDay()
	c.WantMarks(1, "3 skipped, 4 present")
	c.WantWords(world.AdminID, "/desk/inside", "May still be at school (1)", "Budi")
}

func TestClubIsAskedForMeetingsAndNeverForARollCall(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	for _, path := range []string{"/", c.path(""), c.path("/roll-call")} {
		page := c.Page(coachID, path)
		if !strings.Contains(page, `href="/meetings/new?`) || strings.Contains(page, `href="`+c.path("/roll-call")) {
			t.Errorf("%s must link the meeting and no roll call: %s", path, world.WordsOf(page))
		}
	}
	c.Want(c.takeRoll(`"all_present":true`), http.StatusConflict, "group_is_club")
	c.Want(c.takeRoll(`"missing":[3]`), http.StatusConflict, "group_is_club")

	// A form that has waited on a phone is refused with its reason.
	waiting := "date=" + world.Monday + "&session=1&was.3=present&why.3=never&was.4=&pick.4=on&why.4=absent"
	r := c.Do(coachID, "POST", c.path("/roll-call"), waiting, "Content-Type", world.FormMedia, "Accept-Language", "en")
	c.WantPage(r, http.StatusConflict, texttest.English(t, "call.obstacle.club"))
	c.wantSchoolDay()
}

func TestMixedDepartmentCallsOnlyItsStaff(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.join(world.OtherTeacherID, false)
	c.WantWords(coachID, c.path("/roll-call"), "Guru 8", "!Ani", "!Budi")
	c.WantWords(coachID, c.newMeeting(), "Ani", "Budi", "!Guru 8")
	c.Want(c.takeRoll(`"all_present":true`), http.StatusCreated, "")
	c.WantDayMarks(world.OtherTeacherID, world.Monday, "present")
	c.wantSchoolDay()
}

func TestWorkPlacementKeepsItsRollCall(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.AssignHours(fmt.Sprintf(`"group_id":%d,"replaces_class":true`, c.id), "08:55", "16:00")
	c.Want(c.takeRoll(`"all_present":true`), http.StatusCreated, "")
	c.WantDayMarks(world.BudiID, world.Monday, "present")
	c.WantWords(coachID, "/", "!"+texttest.English(t, "meeting.take"))
}

func TestStoredRollCallOfAClubCountsOnlyInAMonthOfAnEarlierEdition(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	day, err := attendance.ParseDay(world.Monday)
	if err != nil {
		t.Fatal(err)
	}
	tick := attendance.Observation{
		UserID: world.BudiID, Day: day, Session: 1, Saw: attendance.Present, GroupID: c.id,
		At: attendance.MillisOf(c.Clock.Now()),
	}
	c.Node.SetUp(t, attendance.PutRoll{
		Request: [32]byte{1}, Seq: 1 << 40, Reason: "roll call",
		Call:         attendance.RollCall{GroupID: c.id, Day: day, Session: 1, ByName: true, IsObserved: true},
		Observations: attendance.ObservationChanges{Added: []attendance.Observation{tick}},
	})
	c.wantSchoolDay()

	c.SetClock("2026-12-01", "09:00")
	month := day.Month()
	line := attendance.Line{UserID: world.BudiID, Days: make([]attendance.DayCodes, month.Len())}
	c.Node.SetUp(t, attendance.PutFact{Content: attendance.Closing{
		GroupID: c.id, Month: month.Since, Revision: 1, Name: "Pramuka", Edition: attendance.RollHoursEdition,
		Lines: []attendance.Line{line},
	}})
	c.WantDayMarks(world.BudiID, world.Monday, "present")
	c.WantWords(world.AdminID, fmt.Sprintf("/recap?group_id=%d&month=2026-11", c.id), "Budi")
}

func TestMeetingStoresTheVisibleTicksAndFillsTheReport(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.Must(world.AdminID, "PATCH /users/7", `{"non_teaching":true}`)
	c.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	c.SetClock(world.Monday, "15:10")
	c.WantWords(coachID, c.newMeeting(), "Budi X-1 Sick today", "of 2 at Pramuka")

	f := c.openMeeting(c.newMeeting())
	f.Values.Set("lesson_until", "14.00")
	f = c.RollIn(coachID, string(c.submit(c.newMeeting(), f, http.StatusBadRequest).Bytes))
	if !f.Values.Has("pick.3") || f.Values.Has("pick.4") {
		t.Fatalf("the refused form has other ticks: %v", f.Values)
	}
	c.meet()
	c.WantMarks(1, "3 present, 4 sick")
	c.WantWords(coachID, c.path("/meetings"), "15:00–16:00 1 of 2",
		"Ani X-1 1 of 1", "Budi X-1 · 1 with leave 0 of 1")

	r := c.Do(coachID, "GET", "/recap", "")
	if to := r.Header.Get("Location"); !strings.HasPrefix(to, c.path("/meetings")) {
		t.Errorf("the coach's recap leads to %q", to)
	}

	c.submit("/meetings/1", c.openMeeting(c.newMeeting()).Set(world.BudiID, "present"), http.StatusSeeOther)
	c.WantMarks(1, "3 present, 4 present")
	c.WantDayMarks(world.BudiID, world.Monday, "sick")
	deletion := fmt.Sprintf("delete=1&group_id=%d&date=%s", c.id, world.Monday)
	c.Form(coachID, "/meetings/1/delete", deletion, http.StatusSeeOther)
	c.WantWords(coachID, c.path("/meetings"), texttest.English(t, "meeting.none"))
}

func TestSecondFormOfAMeetingAsksBeforeItReplacesTheFirst(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	second := c.openMeeting(c.newMeeting()).Set(world.BudiID, "present")
	c.meet(world.AniID)
	page := string(c.submit(c.newMeeting(), second, http.StatusConflict).Bytes)
	c.WantMarks(1, "3 absent, 4 absent")

	returned := c.RollIn(coachID, page)
	for _, name := range []string{"date", "lesson_from", "lesson_until"} {
		returned.Values.Set(name, second.Values.Get(name))
	}
	c.submit("/meetings/1", returned, http.StatusSeeOther)
	c.WantMarks(1, "3 present, 4 present")
}

func TestDormitoryGetsTheHoursOfEachOfItsDailyChecks(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	c.SetClock("2026-11-24", "05:40")
	c.wantHours("05:30-06:30")
	c.meet()
	c.SetClock("2026-11-24", "21:05")
	c.wantHours("21:00-22:00")
	c.meet()

	c.SetClock("2026-11-25", "06:10")
	c.wantHours("05:30-06:30")
	c.meet()
	c.SetClock("2026-11-25", "21:40")
	c.wantHours("21:00-22:00")
}

func TestWithoutBellTimesATeacherReachesNoOtherGroup(t *testing.T) {
	t.Parallel()
	c := newClub(t)
	activity := `{"group_id":%d,"date":"2026-11-23","from":"09:00","until":"10:00","subject":"Doa","present":[3]}`
	c.Want(c.Send(coachID, "POST /lessons", fmt.Sprintf(activity, 1)), http.StatusConflict, "lessons_off")
	c.Want(c.Send(world.OtherTeacherID, "POST /lessons", fmt.Sprintf(activity, c.id)), http.StatusConflict,
		"lessons_off")
	c.Must(coachID, "POST /lessons", fmt.Sprintf(activity, c.id))
}
