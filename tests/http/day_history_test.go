package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var (
	happenedList = regexp.MustCompile(`(?s)id="happened".*?</section>`)
	listItem     = regexp.MustCompile(`(?s)<li.*?</li>`)
)

// happenings returns the markup of each row of "What happened".
func (s school) happenings(who int, path string) []string {
	s.t.Helper()
	return listItem.FindAllString(happenedList.FindString(s.page(who, path)), -1)
}

// wantHappenings checks the words of all rows of "What happened".
func (s school) wantHappenings(who int, path string, want ...string) {
	s.t.Helper()
	var got []string
	for _, row := range s.happenings(who, path) {
		got = append(got, wordsOf(row))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%s lists\n%s\nwant\n%s", path, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// newDayOfMistakes returns a school in which Ani is missed at the roll call, is checked in by hand, and is corrected
// from T to H.
func newDayOfMistakes(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.setClock(monday, "07:19")
	s.openRoll(teacherID, rollOfClass).all().set(aniID, "absent").save()
	s.setClock(monday, "07:45")
	s.form(adminID, anisMonday+"/arrival", "then=back", http.StatusSeeOther)
	s.setClock(monday, "08:10")
	s.form(teacherID, anisMonday+"/corrections", "code=present&reason=The+bus+was+late", http.StatusSeeOther)
	return s
}

func TestDayListsWhatHappenedWithTimeAndAuthor(t *testing.T) {
	t.Parallel()
	s := newDayOfMistakes(t)
	s.assignDuty("front_desk")
	s.checkInAt("14:20", aniID, "out")
	s.setClock(tuesday, "09:00")
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-23","out":"12:00","reason":"Left at noon"}`)

	s.wantHappenings(teacherID, anisMonday,
		"07:19 Missed at the roll call Guru, front desk · X-1",
		"07:45 Arrival, by hand Admin Undo",
		"08:10 Changed T to H Guru, front desk · “The bus was late” Undo",
		"14:20 Departure gate · does not count",
		"24 Nov 09:00 Correction Admin · “Left at noon” · Departure 12:00 Undo",
	)
}

func TestCorrectionNamesTheCodeThatTheDayHadThen(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "07:05")
	correct(`"code":"sick"`)(s)
	s.setClock(monday, "09:00")
	correct(`"in":"07:30"`)(s)
	s.must(adminID, "POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"absent","reason":"away"}`)

	s.wantWords(adminID, anisMonday, "07:05 Changed to S", "09:00 Changed S to T")
	s.wantWords(adminID, "/people/4/days/"+monday, "09:00 Changed ? to A")
}

func TestDayKeepsEditedAndDeletedEntries(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /notes", `{"first":"2026-11-23","code":"sick","text":"flu"}`)
	s.setClock(monday, "07:00")
	s.must(teacherID, "PATCH /notes/1", `{"state":"approved"}`)
	s.setClock(monday, "09:00")
	s.must(adminID, "DELETE /notes/1", "")

	s.wantHappenings(teacherID, anisMonday,
		"06:58 Sick · awaiting a decision Ani · 23 Nov 2026 · flu · changed later",
		"07:00 Sick · approved Guru · 23 Nov 2026 · flu Undone · 09:00 · Admin",
	)
	s.wantHappenings(teacherID, "/people/3/days/"+tuesday)
}

func TestDayKeepsTheMarkOfADeletedLesson(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.mustTeach(`"missing":[4]`)
	s.must(adminID, "DELETE /lessons/1", "")
	s.wantWords(adminID, "/people/4/days/"+monday, "A lesson: Missed Guru 7 · X-1 Undone")
}

func TestDayKeepsTheLeaveOfOtherDaysApart(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /notes", `{"first":"2026-11-25","code":"excused","text":"wedding"}`)
	s.wantHappenings(teacherID, anisMonday)
	s.wantWords(teacherID, anisMonday,
		"Leave on other days Excused · awaiting a decision 25 Nov 2026 · wedding", "Approve")
}

func TestFamilyReadsNoAuthorsOrCorrectionsOfADay(t *testing.T) {
	t.Parallel()
	s := newDayOfMistakes(t)
	s.addGuardian(aniID, anisPhone)
	s.node.setUp(t, attendance.PutFact{Content: anisLink})
	mother := s.newParent()
	mother.try(anisLink.Code(), "7890", http.StatusOK, "Ani X-1")

	s.want(s.get(aniID, anisMonday), http.StatusForbidden, "")
	day, _ := getPage(s.world, mother.client, anisMonday)
	for _, page := range []string{
		s.page(aniID, "/"), s.page(aniID, "/history"), mother.open(anisPage, http.StatusOK), string(day.body),
	} {
		wantAbsent(t, page, "The bus was late", "/undo/", texttest.English(t, "happened.heading"),
			texttest.English(t, "happened.roll.absent"), texttest.English(t, "happened.by_hand"))
	}
}

func TestFrontDeskReadsNoReasonInAColleaguesEndedEntries(t *testing.T) {
	t.Parallel()
	s, colleague := newDeskWithColleague(t)
	note := fmt.Sprint("/notes/",
		s.enterWithReason(colleague, "notes", colleague, `"first":"2026-11-23","reason":"annual_leave"`))
	s.must(adminID, "PATCH "+note, `{"state":"approved"}`)
	s.must(adminID, "DELETE "+note, "")
	correction := s.enterWithReason(adminID, "corrections", colleague,
		`"date":"2026-11-23","code":"sick","reason":"`+privateReason+`"`)
	s.must(adminID, fmt.Sprint("DELETE /corrections/", correction), "")

	day := fmt.Sprintf("/people/%d/days/%s", colleague, monday)
	if rows := s.happenings(teacherID, day); len(rows) != 3 {
		t.Errorf("the front desk reads %d rows, want 3: %s", len(rows), rows)
	}
	wantAbsent(t, s.page(teacherID, day), privateReason, "Annual leave")
	s.wantWords(adminID, day, privateReason, "Annual leave")
}

func TestCorrectionFormShowsTheCodesFirst(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "09:00")
	form := fixFormPattern.FindString(s.page(adminID, anisMonday))
	wantOrder(t, "the form", form, `value="present"`, `value="absent"`, `<details id="times-1">`, `name="in"`,
		"</details>", "Reason (required)", " required")

	fill("in=06:55")(s)
	wantParts(t, s.page(adminID, anisMonday), `<details id="times-1" open>`)
}

func TestGroupLeaveListsEarlierAndComingEntries(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /note-batches", `{"user_ids":[3,4],"first":"2026-11-20","code":"on_duty","text":"museum"}`)
	s.must(adminID, "POST /note-batches", `{"user_ids":[3,5],"first":"2026-12-02","code":"on_duty","text":"camp"}`)
	s.must(adminID, "POST /note-batches", `{"user_ids":[5],"first":"2026-11-25","code":"excused","text":"chess"}`)

	wantOrder(t, "the list", wordsOf(s.page(adminID, "/note-batches")),
		"2 people 2 Dec 2026 · camp", "1 person 25 Nov 2026 · chess", "2 people 20 Nov 2026 · museum")
	s.wantWords(adminID, "/groups/1/notes", "camp", "museum", "!chess")
	s.wantWords(teacherID, "/note-batches", "1 person 2 Dec 2026 · camp", "museum", "!chess")
}
