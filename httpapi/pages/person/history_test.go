package person_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestDayListsWhatHappenedWithTimeAndAuthor(t *testing.T) {
	t.Parallel()
	s := world.NewDayOfMistakes(t)
	s.AssignDuty("front_desk")
	s.CheckInAt("14:20", world.AniID, "out")
	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.AdminID, "POST /corrections",
		`{"user_id":3,"date":"2026-11-23","out":"12:00","reason":"Left at noon"}`)

	s.WantHappenings(world.TeacherID, world.AnisMonday,
		"07:19 Missed at the roll call Guru, front desk · X-1",
		"07:45 Arrival, by hand Admin Undo",
		"08:10 Changed T to H Guru, front desk · “The bus was late” Undo",
		"14:20 Departure gate · does not count",
		"24 Nov 09:00 Correction Admin · “Left at noon” · Departure 12:00 Undo",
	)
}

func TestCorrectionNamesTheCodeThatTheDayHadThen(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "07:05")
	world.Correct(`"code":"sick"`)(s)
	s.SetClock(world.Monday, "09:00")
	world.Correct(`"in":"07:30"`)(s)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"absent","reason":"away"}`)

	s.WantWords(world.AdminID, world.AnisMonday, "07:05 Changed to S", "09:00 Changed S to T")
	s.WantWords(world.AdminID, "/people/4/days/"+world.Monday, "09:00 Changed ? to A")
}

func TestDayKeepsEditedAndDeletedEntries(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-23","code":"sick","text":"flu"}`)
	s.SetClock(world.Monday, "07:00")
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	s.SetClock(world.Monday, "09:00")
	s.Must(world.AdminID, "DELETE /notes/1", "")

	s.WantHappenings(world.TeacherID, world.AnisMonday,
		"06:58 Sick · awaiting a decision Ani · 23 Nov 2026 · flu · changed later",
		"07:00 Sick · approved Guru · 23 Nov 2026 · flu Deleted · 09:00 · Admin",
	)
	s.WantHappenings(world.TeacherID, "/people/3/days/"+world.Tuesday)
}

func TestDayKeepsTheMarkOfADeletedLesson(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.MustTeach(`"missing":[4]`)
	s.Must(world.AdminID, "DELETE /lessons/1", "")
	s.WantWords(world.AdminID, "/people/4/days/"+world.Monday, "A lesson: Missed Guru 7 · X-1 Deleted")
}

func TestDayCallsAMarkReplacedUnlessItWasUndone(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	offline := s.OpenRoll(world.TeacherID, world.RollOfClass).All().TakenAt("07:20")
	s.SetClock(world.Monday, "07:41")
	s.OpenRoll(world.AdminID, world.RollOfClass).All().Save()
	s.SetClock(world.Monday, "08:30")
	offline.Save()

	s.WantHappenings(world.TeacherID, world.AnisMonday,
		"07:20 Present at the roll call Guru · X-1",
		"07:41 Present at the roll call Admin · X-1 Replaced · 08:30 · Guru",
	)
}

func TestDayKeepsTheLeaveOfOtherDaysApart(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-25","code":"excused","text":"wedding"}`)
	s.WantHappenings(world.TeacherID, world.AnisMonday)
	s.WantWords(world.TeacherID, world.AnisMonday,
		"Leave on other days Excused · awaiting a decision 25 Nov 2026 · wedding", "Approve")
}

func TestFamilyReadsNoAuthorsOrCorrectionsOfADay(t *testing.T) {
	t.Parallel()
	s := world.NewDayOfMistakes(t)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})
	mother := s.NewParent()
	mother.Try(world.AnisLink.Code(), "7890", http.StatusOK, "Ani X-1")

	s.Want(s.Get(world.AniID, world.AnisMonday), http.StatusForbidden, "")
	day, _ := world.GetPage(s.World, mother.Client, world.AnisMonday)
	for _, page := range []string{
		s.Page(world.AniID, "/"), s.Page(world.AniID, "/history"), mother.Open(world.AnisPage, http.StatusOK),
		string(day.Bytes),
	} {
		world.WantAbsent(t, page, "The bus was late", "/undo/", texttest.English(t, "happened.heading"),
			texttest.English(t, "happened.roll.absent"), texttest.English(t, "happened.by_hand"))
	}
}

func TestFrontDeskReadsNoReasonInAColleaguesEndedEntries(t *testing.T) {
	t.Parallel()
	s, colleague := world.NewDeskWithColleague(t)
	note := fmt.Sprint("/notes/",
		s.EnterWithReason(colleague, "notes", colleague, `"first":"2026-11-23","reason":"annual_leave"`))
	s.Must(world.AdminID, "PATCH "+note, `{"state":"approved"}`)
	s.Must(world.AdminID, "DELETE "+note, "")
	correction := s.EnterWithReason(world.AdminID, "corrections", colleague,
		`"date":"2026-11-23","code":"sick","reason":"`+world.PrivateReason+`"`)
	s.Must(world.AdminID, fmt.Sprint("DELETE /corrections/", correction), "")

	day := fmt.Sprintf("/people/%d/days/%s", colleague, world.Monday)
	if rows := s.Happenings(world.TeacherID, day); len(rows) != 3 {
		t.Errorf("the front desk reads %d rows, want 3: %s", len(rows), rows)
	}
	world.WantAbsent(t, s.Page(world.TeacherID, day), world.PrivateReason, "Annual leave")
	s.WantWords(world.AdminID, day, world.PrivateReason, "Annual leave")
}

func TestCorrectionFormShowsTheCodesFirst(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "09:00")
	form := world.FixFormPattern.FindString(s.Page(world.AdminID, world.AnisMonday))
	world.WantOrder(t, "the form", form, `value="present"`, `value="absent"`, `<details id="times-1">`, `name="in"`,
		"</details>", "Reason (required)", " required")

	fill("in=06:55")(s)
	world.WantParts(t, s.Page(world.AdminID, world.AnisMonday), `<details id="times-1" open>`)
}

func TestGroupLeaveListsEarlierAndComingEntries(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /note-batches",
		`{"user_ids":[3,4],"first":"2026-11-20","code":"on_duty","text":"museum"}`)
	s.Must(world.AdminID, "POST /note-batches",
		`{"user_ids":[3,5],"first":"2026-12-02","code":"on_duty","text":"camp"}`)
	s.Must(world.AdminID, "POST /note-batches", `{"user_ids":[5],"first":"2026-11-25","code":"excused","text":"chess"}`)

	world.WantOrder(t, "the list", world.WordsOf(s.Page(world.AdminID, "/note-batches")),
		"2 people 2 Dec 2026 · camp", "1 person 25 Nov 2026 · chess", "2 people 20 Nov 2026 · museum")
	s.WantWords(world.AdminID, "/groups/1/notes", "camp", "museum", "!chess")
	s.WantWords(world.TeacherID, "/note-batches", "1 person 2 Dec 2026 · camp", "museum", "!chess")
}
