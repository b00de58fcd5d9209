package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const untakenPage = "/admin/not-taken"

// newDarkSchool returns a school on Tuesday at 07:00 whose two classes have five pupils each. Attendance counts from a
// day on, and no pupil has checked in.
func newDarkSchool(t *testing.T, countsFrom string) school {
	t.Helper()
	s := newSchool(t)
	for class, names := range [][]string{{"Dewi", "Eka", "Fajar"}, {"Gita", "Hana", "Indra", "Joko"}} {
		body := fmt.Sprintf(`{"users":%s,"since":"2026-11-01"}`, s.addPupils(true, names...))
		s.must(adminID, fmt.Sprintf("POST /groups/%d/join", class+1), body)
	}

	params := attendance.DefaultParams()
	params.CountsFrom = mustDay(t, countsFrom)
	s.node.setUp(t, attendance.SetParams{Params: params})
	s.setClock(tuesday, "07:00")
	return s
}

func mustDay(t testing.TB, date string) attendance.Day {
	t.Helper()
	day, err := attendance.ParseDay(date)
	if err != nil {
		t.Fatal(err)
	}
	return day
}

func (s school) answer(hadSchool, first, last string) reply {
	s.t.Helper()
	form := fmt.Sprintf("name=Libur&school=%s&first=%s&last=%s", hadSchool, first, last)
	return s.postForm(adminID, untakenPage, form)
}

// callRoll stores a roll call at which all pupils were missing.
func (s school) callRoll(class uint64, date string) {
	s.t.Helper()
	day, _ := attendance.ParseDay(date)
	s.node.setUp(s.t, attendance.PutFact{Content: attendance.RollCall{GroupID: class, Day: day, Session: 1}})
}

func TestTeacherIsAskedForTheDaysThatSheCanEnter(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-16")
	for _, path := range []string{"/", "/groups/1", "/groups/1/board"} {
		s.wantWords(teacherID, path, "No roll for Monday X-1 · 23 Nov 2026 Take the roll", "17 Nov",
			"!16 Nov", "!22 Nov", "!"+texttest.English(t, "untaken.today"), "!X-2",
			"!"+texttest.Phrase(t, "untaken.ask", "Was there school"))
		if !strings.Contains(s.page(teacherID, path), `href="/groups/1/roll-call?date=2026-11-23&amp;session=1"`) {
			t.Errorf("%s has no link to Monday's roll", path)
		}
	}
	s.wantWords(aniID, "/", "!"+texttest.Phrase(t, "untaken.day", "No roll for"))
	s.wantWords(adminID, "/desk", "!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
		"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))

	s.setClock(tuesday, "08:01")
	s.wantWords(teacherID, "/", "No roll yet today")
	s.wantWords(adminID, "/desk/board", "No roll yet for 2 classes")
	s.callRoll(1, monday)
	s.callRoll(1, tuesday)
	s.wantWords(teacherID, "/", "!"+texttest.English(t, "untaken.day", "Monday"),
		"!"+texttest.English(t, "untaken.today"), "No roll for Saturday")
	s.wantWords(adminID, "/dashboard/board", "No roll yet for X-2", "!"+texttest.English(t, "board.untaken", "X-1"))
}

func TestHolidayThatWasNotEnteredIsOneQuestion(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-02")
	s.wantWords(adminID, "/admin", "Was there school on these days? Monday, 2 November 2026 – Monday, 23 November 2026",
		"!"+texttest.English(t, "hub.untaken"))

	// The last day was one without power.
	s.wantDone(s.answer("no", "2026-11-02", "2026-11-21"), untakenPage, "day_off_entered")
	s.wantAni(lastFriday, "no_school")
	s.wantWords(adminID, "/admin", "Was there school on Monday?")
	s.wantWords(teacherID, "/", "!"+texttest.English(t, "untaken.day", "Friday"))

	s.wantDone(s.answer("yes", monday, monday), untakenPage, "school_confirmed")
	s.wantWords(adminID, "/admin", "!"+texttest.Phrase(t, "untaken.ask", "Was there school"), "Missing rolls")
	s.wantWords(adminID, untakenPage, "Monday, 23 November 2026 X-1 X-2")
	s.callRoll(1, monday)
	s.wantWords(adminID, untakenPage, "Monday, 23 November 2026 X-2")
	s.callRoll(2, monday)
	s.wantWords(adminID, untakenPage, "No rolls are missing")
}

func TestAnswerNeverMakesADayOffOfADayThatWasTaken(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-19")
	s.callRoll(1, lastFriday)
	s.wantWords(adminID, untakenPage, "Saturday, 21 November 2026 – Monday, 23 November 2026",
		"Was there school on Thursday?", "Friday, 20 November 2026 X-2")

	s.wantPage(s.answer("no", "2026-11-19", monday), http.StatusConflict, "Tidak ada yang disimpan")
	s.wantPage(s.answer("no", tuesday, tuesday), http.StatusConflict)
	s.wantPage(s.answer("yes", monday, friday), http.StatusConflict)
	s.wantPage(s.answer("no", monday, lastFriday), http.StatusBadRequest, "Tidak ada yang disimpan")
	s.wantPage(s.answer("perhaps", monday, monday), http.StatusBadRequest)
	s.wantCount("special-days", 0)
}

func TestAdministratorIsNotAskedForTheRollsOfADeletedClass(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, monday)
	s.wantDone(s.answer("yes", monday, monday), untakenPage, "school_confirmed")
	s.wantWords(adminID, untakenPage, "Monday, 23 November 2026 X-1 X-2")

	s.must(adminID, "DELETE /groups/2", "")
	s.wantWords(adminID, untakenPage, "Monday, 23 November 2026 X-1", "!X-2")
}

func TestOldDaysStayOnTheAdministratorsListUntilTheirMonthIsClosed(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-02")
	s.setClock("2026-12-15", "07:00")
	s.wantDone(s.answer("yes", "2026-11-02", "2026-12-14"), untakenPage, "school_confirmed")
	s.wantWords(adminID, untakenPage, "14 December", "Saturday, 21 November", "!20 November", "Next")
	older := untakenPage + "?before=2026-11-21"
	s.wantWords(adminID, older, "Friday, 20 November 2026 X-1 X-2", "Monday, 2 November", "!21 November")

	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	s.wantWords(adminID, older, "Friday, 20 November 2026 X-2")
}

func TestUnknownDayCountsAgainstNoChildOnTheParentsPage(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-02")
	s.setClock(tuesday, "09:00")
	s.addGuardian(aniID, anisPhone)
	s.node.setUp(t, attendance.PutFact{Content: anisLink})
	mother := s.newParent()
	page := mother.try(anisLink.Code(), "7890", http.StatusOK, "has not taken your child’s attendance yet",
		"Absent –", "20 days have a “?”")
	wantNone(t, wordsOf(page), texttest.English(t, "family.missed"), texttest.English(t, "family.reached"),
		texttest.Phrase(t, "family.talk", "Please talk"), texttest.Phrase(t, "family.absent", "No arrival"),
		texttest.English(t, "code.excused")+" –")

	// A roll call that omits Ani changes nothing.
	s.must(adminID, "POST /roll-calls", `{"group_id":1,"date":"`+tuesday+`","missing":[]}`)
	mother.open(anisPage, http.StatusOK, "Absent –", "20 days have a “?”")

	roll := attendance.RollCall{GroupID: 1, Day: mustDay(t, tuesday), Session: 1, Missing: []uint64{aniID}}
	s.node.setUp(t, attendance.PutFact{Content: roll})
	mother.open(anisPage, http.StatusOK, "Absent 1", "19 days have a “?”")
}
