package http_test

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	monthEnd = "/month-end/2026-11"
	yusufID  = 7 // of newMonthEnd
)

// newMonthEnd returns a school on 1 December whose teacher is the principal. X-2 was not taken on the 30th, Ani's
// request for the 27th waits, and Yusuf of the staff has an A on the 30th.
func newMonthEnd(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.node.setUpAll(t, settings.WiderPermissions.Put(true),
		attendance.PutUser{Name: "Yusuf", Role: attendance.Teacher, Active: new(true)},
		attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
		attendance.Join{GroupID: 3, Users: []uint64{yusufID}, DayRange: (firstOfNovember + 29).Onwards()})
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-27","code":"sick","state":"requested"}`)
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-01","last":"2026-11-30","code":"on_duty"}`)
	s.setClock("2026-12-01", "07:10")
	s.token[adminID], s.token[teacherID] = "", ""
	s.callRolls(1, "2026-11-02", "2026-11-30")
	s.callRolls(2, "2026-11-02", "2026-11-28")
	s.callRolls(3, "2026-11-30", "2026-11-30")
	return s
}

func TestPrincipalSettlesClosesAndPrintsTheMonth(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.wantWords(teacherID, "/dashboard", "November 2026 is over")
	s.wantWords(adminID, "/admin", "November 2026 is over")
	s.wantWords(teacherID, "/recap?month=2026-11", "34% attended Whole school · 3 pupils · 25 school days")

	const back = "return=%2Fmonth-end%2F2026-11"
	page := s.page(teacherID, monthEnd)
	wantParts(t, page, `name="open" value="3"`)
	wantParts(t, wordsOf(page), "34% attended", "Still to do", "X-2 No roll: 30 November 2026",
		"Yusuf Unexplained: 30 November 2026 Change", "Ani · Sick", "keep their “?”", "2 class reports Timesheets")
	roll, day := "/groups/2/roll-call?date=2026-11-30&session=1&"+back, "/people/7/days/2026-11-30?"+back
	wantParts(t, page, strings.ReplaceAll(roll, "&", "&amp;"), day)
	s.form(teacherID, monthEnd, "open=2", http.StatusConflict)

	for _, form := range [][3]string{
		{roll, "/groups/2/roll-call", "date=2026-11-30&session=1&was.5=&pick.5=on&reason=x"},
		{day, "/people/7/days/2026-11-30/corrections", "code=absent&reason=confirmed"},
	} {
		wantParts(t, s.page(teacherID, form[0]), `name="return" value="`+monthEnd+`"`)
		to := s.form(teacherID, form[1], form[2]+"&"+back, http.StatusSeeOther).Header.Get("Location")
		if !strings.HasPrefix(to, monthEnd+"?did=") {
			t.Errorf("%s leads to %s", form[1], to)
		}
	}
	s.press(teacherID, monthEnd, "approved")
	s.wantWords(teacherID, monthEnd, "Complete", "Close and print all", "!"+texttest.English(t, "monthend.open"))
	s.wantWords(teacherID, monthEnd+"/sheets", "Some sheets are drafts",
		"!"+texttest.Phrase(t, "sheet.revision", "Revision")+" 1")

	s.setIncomplete(incomplete.NodeAway)
	wantParts(t, string(s.form(teacherID, monthEnd, "", http.StatusConflict).body), `name="anyway"`)
	s.setIncomplete(0)
	for range 2 {
		papers := s.page(teacherID, s.form(teacherID, monthEnd, "", http.StatusSeeOther).Header.Get("Location"))
		wantParts(t, papers, "data-autoprint")
		wantParts(t, wordsOf(papers), "Total 3 1 0 48 26 0 65")
		wantAbsent(t, papers, texttest.Phrase(t, "sheet.draft", "raft"),
			texttest.Phrase(t, "sheet.revision", "Revision")+" 2")
		for group, times := range map[int]int{1: 2, 2: 2, 3: 1} { // The summary names those of the classes.
			code := s.sheet(fmt.Sprint("month=2026-11&group_id=", group)).Fingerprint
			if n := strings.Count(papers, "Revision 1 · verification code "+code); n != times {
				t.Errorf("the revision of group %d is printed %d times", group, n)
			}
		}
	}
	s.wantWords(teacherID, "/dashboard", "!"+texttest.Phrase(t, "monthend.card", "is over"))
	s.wantWords(teacherID, monthEnd, "The month is closed", "Print all", "!"+texttest.English(t, "monthend.close"))

	book, err := excelize.OpenReader(bytes.NewReader(s.get(teacherID, monthEnd+"/excel").body))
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
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2026-11-02","kind":"off"}`)
	s.wantWords(teacherID, "/dashboard", "Closed so far: 1 of 3")
	wantParts(t, s.page(teacherID, monthEnd), `name="open" value="2"`)
	s.wantWords(teacherID, monthEnd, "Still to do", "Closed so far: 1 of 3",
		"X-1 Changed since it was closed")

	s.form(teacherID, monthEnd, "open=2&shown=9999", http.StatusSeeOther)
	s.wantWords(teacherID, monthEnd+"/sheets", "Some sheets are drafts", "Draft: changed since revision 1")
	s.wantWords(teacherID, monthEnd, "until an admin saves a new revision", "!"+texttest.English(t, "monthend.close"))

	wantParts(t, string(s.form(adminID, monthEnd, "", http.StatusBadRequest).body), `id="wrong-reason"`)
	s.form(adminID, monthEnd, "reason=holiday", http.StatusSeeOther)
	s.wantWords(teacherID, monthEnd+"/sheets", "Revision 2", "!"+texttest.Phrase(t, "monthend.drafts", "drafts"))
}

func TestMonthEndFollowsTheSwitchesAndTheCalendar(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.wantWords(adminID, "/month-end/2026-12", "after its last school day", "!"+texttest.English(t, "monthend.close"))
	s.wantWords(adminID, "/month-end/2026-10", "no school days to close")
	s.want(s.get(adminID, "/month-end/november"), http.StatusNotFound, "")

	// The staff's attendance codes for November stay, and are closed, so the page must show them.
	s.node.setUp(t, settings.StaffAttendance.Put(false))
	wantParts(t, s.page(adminID, monthEnd), `name="open" value="3"`)
	s.wantWords(adminID, monthEnd, "Still to do", "Yusuf", "Timesheets")

	s.node.setUp(t, settings.WiderPermissions.Put(false))
	s.wantWords(teacherID, "/dashboard", "!"+texttest.Phrase(t, "monthend.card", "is over"))
	s.wantWords(teacherID, "/recap?month=2026-11", "Whole school", "!"+texttest.English(t, "monthend.link"))
	s.want(s.get(teacherID, monthEnd), http.StatusForbidden, "")
	s.form(teacherID, monthEnd, "open=9", http.StatusForbidden)
}

func TestHomeroomTeacherIsRemindedOfTheLastMonthUntilItIsClosed(t *testing.T) {
	t.Parallel()
	const hint = "X/3: check November 2026 before it is closed Days with A: 9"
	s := newNovember(t)
	s.wantWords(teacherID, "/",
		"!"+texttest.Phrase(t, "monthend.hint", "before it is closed")) // She could repair only seven days.
	s.node.setUp(t, settings.WiderPermissions.Put(true))
	s.wantWords(teacherID, "/", hint, "!"+texttest.Phrase(t, "monthend.card", "is over"))
	s.must(adminID, "POST /closings", `{"month":"2026-11"}`)
	s.wantWords(teacherID, "/", "!"+texttest.Phrase(t, "monthend.hint", "before it is closed"))
}

func TestMonthEndLeavesOutStaffWhoDidNotCountInThatMonth(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	s.node.setUp(t, settings.StaffAttendance.Put(false))
	s.setClock("2027-01-01", "07:10")
	s.token[adminID] = signToken(bytes.Repeat([]byte{7}, 32), adminID, 0, 0, s.clock.Now().AddDate(0, 0, 1))
	s.wantWords(adminID, "/month-end/2026-12/sheets", "X-1", "!Yusuf")
}

func TestMonthEndClosesNothingOverARequestThatItHasNotShown(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	shown := regexp.MustCompile(`name="shown" value="(\d+)"`).FindStringSubmatch(s.page(adminID, monthEnd))[1]
	s.callRolls(2, "2026-11-30", "2026-11-30")
	s.must(adminID, "POST /notes", `{"user_id":5,"first":"2026-11-26","code":"sick","state":"requested"}`)

	s.form(adminID, monthEnd, "open=3&shown="+shown, http.StatusConflict)
	wantParts(t, s.page(adminID, monthEnd), `name="open" value="3"`)
	s.wantWords(adminID, monthEnd, "Still to do")
}

func TestMonthEndOfARunningMonthLinksToTheLastMonth(t *testing.T) {
	t.Parallel()
	s := newMonthEnd(t)
	wantParts(t, s.page(teacherID, "/month-end/2026-12"), `href="/month-end/2026-11"`, "November 2026")
	wantNone(t, s.page(teacherID, "/month-end/2026-11"), `id="last-month"`)
}
