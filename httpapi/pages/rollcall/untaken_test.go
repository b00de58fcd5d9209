package rollcall_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const untakenPage = "/admin/not-taken"

// newDarkSchool returns a school on Tuesday at 07:00 whose two classes have five pupils each. Attendance counts from a
// day on, and no pupil has checked in.
func newDarkSchool(t *testing.T, countsFrom string) world.School {
	t.Helper()
	s := world.NewSchool(t)
	for class, names := range [][]string{{"Dewi", "Eka", "Fajar"}, {"Gita", "Hana", "Indra", "Joko"}} {
		body := fmt.Sprintf(`{"users":%s,"since":"2026-11-01"}`, s.AddPupils(true, names...))
		s.Must(world.AdminID, fmt.Sprintf("POST /groups/%d/join", class+1), body)
	}

	params := attendance.DefaultParams()
	params.CountsFrom = world.MustDay(t, countsFrom)
	s.Node.SetUp(t, attendance.SetParams{Params: params})
	s.SetClock(world.Tuesday, "07:00")
	return s
}

func answerQuestion(s world.School, hadSchool, first, last string) world.Reply {
	s.T.Helper()
	form := fmt.Sprintf("name=Libur&school=%s&first=%s&last=%s", hadSchool, first, last)
	return s.PostForm(world.AdminID, untakenPage, form)
}

func TestTeacherIsAskedForTheDaysThatSheCanEnter(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-16")
	for _, path := range []string{"/", "/groups/1", "/groups/1/board"} {
		s.WantWords(world.TeacherID, path, "No roll for Monday X-1 · 23 Nov 2026 Take the roll", "17 Nov",
			"!16 Nov", "!22 Nov", "!"+texttest.English(t, "untaken.today"), "!X-2",
			"!"+texttest.Phrase(t, "untaken.ask", "Was there school"))
		if !strings.Contains(s.Page(world.TeacherID, path),
			`href="/groups/1/roll-call?date=2026-11-23&amp;session=1"`) {
			t.Errorf("%s has no link to Monday's roll", path)
		}
	}
	s.WantWords(world.AniID, "/", "!"+texttest.Phrase(t, "untaken.day", "No roll for"))
	s.WantWords(world.AdminID, "/desk", "!"+texttest.Phrase(t, "board.roll_wanted", "not taken yet"),
		"!"+texttest.Phrase(t, "untaken.today", "No roll yet"))

	s.SetClock(world.Tuesday, "08:01")
	s.WantWords(world.TeacherID, "/", "No roll yet today")
	s.WantWords(world.AdminID, "/desk/board", "No roll yet for 2 classes")
	s.CallRoll(1, world.Monday)
	s.CallRoll(1, world.Tuesday)
	s.WantWords(world.TeacherID, "/", "!"+texttest.English(t, "untaken.day", "Monday"),
		"!"+texttest.English(t, "untaken.today"), "No roll for Saturday")
	s.WantWords(world.AdminID, "/dashboard/board", "No roll yet for X-2",
		"!"+texttest.English(t, "board.untaken", "X-1"))
}

func TestHolidayThatWasNotEnteredIsOneQuestion(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-02")
	s.WantWords(world.AdminID, "/admin",
		"Was there school on these days? Monday, 2 November 2026 – Monday, 23 November 2026",
		"!"+texttest.English(t, "hub.untaken"))

	// The last day was one without power.
	s.WantDone(answerQuestion(s, "no", "2026-11-02", "2026-11-21"), untakenPage, "day_off_entered")
	s.WantAni(world.LastFriday, "no_school")
	s.WantWords(world.AdminID, "/admin", "Was there school on Monday?")
	s.WantWords(world.TeacherID, "/", "!"+texttest.English(t, "untaken.day", "Friday"))

	s.WantDone(answerQuestion(s, "yes", world.Monday, world.Monday), untakenPage, "school_confirmed")
	s.WantWords(world.AdminID, "/admin", "!"+texttest.Phrase(t, "untaken.ask", "Was there school"), "Missing rolls")
	s.WantWords(world.AdminID, untakenPage, "Monday, 23 November 2026 X-1 X-2")
	s.CallRoll(1, world.Monday)
	s.WantWords(world.AdminID, untakenPage, "Monday, 23 November 2026 X-2")
	s.CallRoll(2, world.Monday)
	s.WantWords(world.AdminID, untakenPage, "No rolls are missing")
}

func TestAnswerNeverMakesADayOffOfADayThatWasTaken(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-19")
	s.CallRoll(1, world.LastFriday)
	s.WantWords(world.AdminID, untakenPage, "Saturday, 21 November 2026 – Monday, 23 November 2026",
		"Was there school on Thursday?", "Friday, 20 November 2026 X-2")

	s.WantPage(answerQuestion(s, "no", "2026-11-19", world.Monday), http.StatusConflict, "Tidak ada yang disimpan")
	s.WantPage(answerQuestion(s, "no", world.Tuesday, world.Tuesday), http.StatusConflict)
	s.WantPage(answerQuestion(s, "yes", world.Monday, world.Friday), http.StatusConflict)
	s.WantPage(answerQuestion(s, "no", world.Monday, world.LastFriday), http.StatusBadRequest,
		"Tidak ada yang disimpan")
	s.WantPage(answerQuestion(s, "perhaps", world.Monday, world.Monday), http.StatusBadRequest)
	s.WantCount("special-days", 0)
}

func TestAdministratorIsNotAskedForTheRollsOfADeletedClass(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, world.Monday)
	s.WantDone(answerQuestion(s, "yes", world.Monday, world.Monday), untakenPage, "school_confirmed")
	s.WantWords(world.AdminID, untakenPage, "Monday, 23 November 2026 X-1 X-2")

	s.Must(world.AdminID, "DELETE /groups/2", "")
	s.WantWords(world.AdminID, untakenPage, "Monday, 23 November 2026 X-1", "!X-2")
}

func TestOldDaysStayOnTheAdministratorsListUntilTheirMonthIsClosed(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-02")
	s.SetClock("2026-12-15", "07:00")
	s.WantDone(answerQuestion(s, "yes", "2026-11-02", "2026-12-14"), untakenPage, "school_confirmed")
	s.WantWords(world.AdminID, untakenPage, "14 December", "Saturday, 21 November", "!20 November", "Next")
	older := untakenPage + "?before=2026-11-21"
	s.WantWords(world.AdminID, older, "Friday, 20 November 2026 X-1 X-2", "Monday, 2 November", "!21 November")

	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	s.WantWords(world.AdminID, older, "Friday, 20 November 2026 X-2")
}

func TestUnknownDayCountsAgainstNoChildOnTheParentsPage(t *testing.T) {
	t.Parallel()
	s := newDarkSchool(t, "2026-11-02")
	s.SetClock(world.Tuesday, "09:00")
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})
	mother := s.NewParent()
	page := mother.Try(world.AnisLink.Code(), "7890", http.StatusOK, "has not taken your child’s attendance yet",
		"Absent –", "20 days have a “?”")
	world.WantNone(t, world.WordsOf(page), texttest.English(t, "family.missed"), texttest.English(t, "family.reached"),
		texttest.Phrase(t, "family.talk", "Please talk"), texttest.Phrase(t, "family.absent", "No arrival"),
		texttest.English(t, "code.excused")+" –")

	// A roll call that omits Ani changes nothing.
	s.Must(world.AdminID, "POST /roll-calls", `{"group_id":1,"date":"`+world.Tuesday+`","missing":[]}`)
	mother.Open(world.AnisPage, http.StatusOK, "Absent –", "20 days have a “?”")

	roll := attendance.RollCall{
		GroupID: 1, Day: world.MustDay(t, world.Tuesday), Session: 1, Missing: []uint64{world.AniID},
	}
	s.Node.SetUp(t, attendance.PutFact{Content: roll})
	mother.Open(world.AnisPage, http.StatusOK, "Absent 1", "19 days have a “?”")
}
