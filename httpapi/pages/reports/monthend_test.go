package reports_test

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
	"github.com/xuri/excelize/v2"
)

// newMonthEnd returns a school on 1 December whose teacher is the principal. X-2 was not taken on the 30th, Ani's
// request for the 27th waits, and Yusuf of the staff has an A on the 30th.
func newMonthEnd(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.Node.SetUpAll(t, settings.WiderPermissions.Put(true),
		attendance.PutUser{Name: "Yusuf", Role: attendance.Teacher, Active: new(true)},
		attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
		attendance.Join{GroupID: 3, Users: []uint64{world.YusufID}, DayRange: (world.FirstOfNovember + 29).Onwards()})
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-27","code":"sick","state":"requested"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-01","last":"2026-11-30","code":"on_duty"}`)
	s.SetClock("2026-12-01", "07:10")
	s.Token[world.AdminID], s.Token[world.TeacherID] = "", ""
	s.CallRolls(1, "2026-11-02", "2026-11-30")
	s.CallRolls(2, "2026-11-02", "2026-11-28")
	s.CallRolls(3, "2026-11-30", "2026-11-30")
	return s
}

func TestPrincipalSettlesClosesAndPrintsTheMonth(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.WantWords(world.TeacherID, "/dashboard", "November 2026 is over")
	s.WantWords(world.AdminID, "/admin", "November 2026 is over")
	s.WantWords(world.TeacherID, "/recap?month=2026-11", "34% attended Whole school · 3 pupils · 25 school days")

	const back = "return=%2Fmonth-end%2F2026-11"
	page := s.Page(world.TeacherID, world.MonthEnd)
	world.WantParts(t, page, `name="open" value="3"`)
	world.WantParts(t, world.WordsOf(page), "34% attended", "Still to do", "X-2 No roll: 30 November 2026",
		"Yusuf Unexplained: 30 November 2026 Change", "Ani · Sick", "keep their “?”", "2 class reports Timesheets")
	roll, day := "/groups/2/roll-call?date=2026-11-30&session=1&"+back, "/people/7/days/2026-11-30?"+back
	world.WantParts(t, page, strings.ReplaceAll(roll, "&", "&amp;"), day)
	s.Form(world.TeacherID, world.MonthEnd, "open=2", http.StatusConflict)

	for _, form := range [][3]string{
		{roll, "/groups/2/roll-call", "date=2026-11-30&session=1&was.5=&pick.5=on&reason=x"},
		{day, "/people/7/days/2026-11-30/corrections", "code=absent&reason=confirmed"},
	} {
		world.WantParts(t, s.Page(world.TeacherID, form[0]), `name="return" value="`+world.MonthEnd+`"`)
		to := s.Form(world.TeacherID, form[1], form[2]+"&"+back, http.StatusSeeOther).Header.Get("Location")
		if !strings.HasPrefix(to, world.MonthEnd+"?did=") {
			t.Errorf("%s leads to %s", form[1], to)
		}
	}
	s.Press(world.TeacherID, world.MonthEnd, "approved")
	s.WantWords(world.TeacherID, world.MonthEnd, "Complete", "Close and print all",
		"!"+texttest.English(t, "monthend.open"))
	s.WantWords(world.TeacherID, world.MonthEnd+"/sheets", "Some sheets are drafts",
		"!"+texttest.Phrase(t, "sheet.revision", "Revision")+" 1")

	s.SetIncomplete(incomplete.NodeAway)
	world.WantParts(t, string(s.Form(world.TeacherID, world.MonthEnd, "", http.StatusConflict).Bytes), `name="anyway"`)
	s.SetIncomplete(0)
	for range 2 {
		papers := s.Page(world.TeacherID,
			s.Form(world.TeacherID, world.MonthEnd, "", http.StatusSeeOther).Header.Get("Location"))
		world.WantParts(t, papers, "data-autoprint")
		world.WantParts(t, world.WordsOf(papers), "Total 3 1 0 48 26 0 65")
		world.WantAbsent(t, papers, texttest.Phrase(t, "sheet.draft", "raft"),
			texttest.Phrase(t, "sheet.revision", "Revision")+" 2")
		for group, times := range map[int]int{1: 2, 2: 2, 3: 1} { // The summary names those of the classes.
			code := s.Sheet(fmt.Sprint("month=2026-11&group_id=", group)).Fingerprint
			if n := strings.Count(papers, "Revision 1 · verification code "+code); n != times {
				t.Errorf("the revision of group %d is printed %d times", group, n)
			}
		}
	}
	s.WantWords(world.TeacherID, "/dashboard", "!"+texttest.Phrase(t, "monthend.card", "is over"))
	s.WantWords(world.TeacherID, world.MonthEnd, "The month is closed", "Print all",
		"!"+texttest.English(t, "monthend.close"))

	book, err := excelize.OpenReader(bytes.NewReader(s.Get(world.TeacherID, world.MonthEnd+"/excel").Bytes))
	if err != nil {
		t.Fatal(err)
	}
	if got := book.GetSheetList(); !slices.Equal(got, []string{"Seluruh sekolah", "X-1", "X-2", "Guru"}) {
		t.Errorf("the worksheets are %q", got)
	}
}

func TestMonthEndShowsAMonthThatIsPartlyClosedAndChanged(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2026-11-02","kind":"off"}`)
	s.WantWords(world.TeacherID, "/dashboard", "Closed so far: 1 of 3")
	world.WantParts(t, s.Page(world.TeacherID, world.MonthEnd), `name="open" value="2"`)
	s.WantWords(world.TeacherID, world.MonthEnd, "Still to do", "Closed so far: 1 of 3",
		"X-1 Changed since it was closed")

	s.Form(world.TeacherID, world.MonthEnd, "open=2&shown=9999", http.StatusSeeOther)
	s.WantWords(world.TeacherID, world.MonthEnd+"/sheets", "Some sheets are drafts", "Draft: changed since revision 1")
	s.WantWords(world.TeacherID, world.MonthEnd, "until an admin saves a new revision",
		"!"+texttest.English(t, "monthend.close"))

	world.WantParts(t, string(s.Form(world.AdminID, world.MonthEnd, "", http.StatusBadRequest).Bytes),
		`id="wrong-reason"`)
	s.Form(world.AdminID, world.MonthEnd, "reason=holiday", http.StatusSeeOther)
	s.WantWords(world.TeacherID, world.MonthEnd+"/sheets", "Revision 2",
		"!"+texttest.Phrase(t, "monthend.drafts", "drafts"))
}

func TestMonthEndFollowsTheSwitchesAndTheCalendar(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.WantWords(world.AdminID, "/month-end/2026-12", "after its last school day",
		"!"+texttest.English(t, "monthend.close"))
	s.WantWords(world.AdminID, "/month-end/2026-10", "no school days to close")
	s.Want(s.Get(world.AdminID, "/month-end/november"), http.StatusNotFound, "")

	// The staff's attendance codes for November stay, and are closed, so the page must show them.
	s.Node.SetUp(t, settings.StaffAttendance.Put(false))
	world.WantParts(t, s.Page(world.AdminID, world.MonthEnd), `name="open" value="3"`)
	s.WantWords(world.AdminID, world.MonthEnd, "Still to do", "Yusuf", "Timesheets")

	s.Node.SetUp(t, settings.WiderPermissions.Put(false))
	s.WantWords(world.TeacherID, "/dashboard", "!"+texttest.Phrase(t, "monthend.card", "is over"))
	s.WantWords(world.TeacherID, "/recap?month=2026-11", "Whole school", "!"+texttest.English(t, "monthend.link"))
	s.Want(s.Get(world.TeacherID, world.MonthEnd), http.StatusForbidden, "")
	s.Form(world.TeacherID, world.MonthEnd, "open=9", http.StatusForbidden)
}

func TestHomeroomTeacherIsRemindedOfTheLastMonthUntilItIsClosed(t *testing.T) {
	t.Parallel()
	const hint = "X/3: check November 2026 before it is closed Days with A: 9"
	s := world.NewNovember(t)
	s.WantWords(world.TeacherID, "/",
		"!"+texttest.Phrase(t, "monthend.hint", "before it is closed")) // She could repair only seven days.
	s.Node.SetUp(t, settings.WiderPermissions.Put(true))
	s.WantWords(world.TeacherID, "/", hint, "!"+texttest.Phrase(t, "monthend.card", "is over"))
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)
	s.WantWords(world.TeacherID, "/", "!"+texttest.Phrase(t, "monthend.hint", "before it is closed"))
}

func TestMonthEndLeavesOutStaffWhoDidNotCountInThatMonth(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.Node.SetUp(t, settings.StaffAttendance.Put(false))
	s.SetClock("2027-01-01", "07:10")
	s.Token[world.AdminID] = world.SignToken(bytes.Repeat([]byte{7}, 32), world.AdminID, 0, 0,
		s.Clock.Now().AddDate(0, 0, 1))
	s.WantWords(world.AdminID, "/month-end/2026-12/sheets", "X-1", "!Yusuf")
}

func TestMonthEndClosesNothingOverARequestThatItHasNotShown(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	shown := regexp.MustCompile(`name="shown" value="(\d+)"`).
		FindStringSubmatch(s.Page(world.AdminID, world.MonthEnd))[1]
	s.CallRolls(2, "2026-11-30", "2026-11-30")
	s.Must(world.AdminID, "POST /notes", `{"user_id":5,"first":"2026-11-26","code":"sick","state":"requested"}`)

	s.Form(world.AdminID, world.MonthEnd, "open=3&shown="+shown, http.StatusConflict)
	world.WantParts(t, s.Page(world.AdminID, world.MonthEnd), `name="open" value="3"`)
	s.WantWords(world.AdminID, world.MonthEnd, "Still to do")
}

func TestMonthEndOfARunningMonthLinksToTheLastMonth(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	world.WantParts(t, s.Page(world.TeacherID, "/month-end/2026-12"), `href="/month-end/2026-11"`, "November 2026")
	world.WantNone(t, s.Page(world.TeacherID, "/month-end/2026-11"), `id="last-month"`)
}
