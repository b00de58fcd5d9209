package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var openYearStep = regexp.MustCompile(`id="year-(\w+)" data-state="open"`)

// wantOpenYearSteps checks the keys of the open steps of the new school year.
func (s school) wantOpenYearSteps(want string) {
	s.t.Helper()
	var got []string
	for _, m := range openYearStep.FindAllStringSubmatch(s.page(adminID, "/admin/checklist"), -1) {
		got = append(got, m[1])
	}
	if strings.Join(got, " ") != want {
		s.t.Errorf("open steps %q, want %q", got, want)
	}
}

func TestChecklistReturnsFromJuneToAugust(t *testing.T) {
	t.Parallel()
	for day, want := range map[string]bool{
		"2027-05-31": false, "2027-06-01": true, "2027-08-31": true, "2027-09-01": false,
	} {
		s := newSchool(t, withoutDemo)
		s.travelTo(day)
		if got := strings.Contains(s.page(adminID, "/admin"), "School year 2027/2028"); got != want {
			t.Errorf("%s: the first page has the new year: %t", day, got)
		}
	}
}

func TestPromotionBeforeJuneNamesTheNextStep(t *testing.T) {
	t.Parallel()
	for day, want := range map[string]string{
		"2027-04-30": "!" + texttest.Phrase(t, "checklist.year", "School year"),
		"2027-05-01": "School year 2027/2028",
	} {
		s := newSchool(t, withoutDemo)
		s.travelTo(day)
		promoted := s.form(adminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
		s.wantWords(adminID, promoted.Header.Get("Location"), "Next: ")
		s.wantWords(adminID, "/admin", want)
	}

	demo := newSchool(t)
	promoted := demo.form(adminID, "/admin/promotion", "on=2027-07-12&to.1=2", http.StatusSeeOther)
	demo.wantWords(adminID, promoted.Header.Get("Location"), "Next: New pupils")
}

func TestSchoolThatBeginsInJulyIsSetUpAndNotPromoted(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	s.must(adminID, "PATCH /settings", `{"counts_from":"2027-07-12"}`)
	newYear := texttest.Phrase(t, "checklist.year", "School year")
	s.travelTo("2027-06-21")
	s.wantWords(adminID, "/admin", "Setting up", "!"+newYear)
	s.travelTo("2027-07-19")
	s.wantWords(adminID, "/admin", "!"+newYear)
}

func TestNewYearLeadsFromThePromotionToTheGraduates(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	for _, pupil := range []int{aniID, budiID, citraID} {
		s.giveCard(pupil, fmt.Sprint("056353748", pupil))
	}
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-23","last":"2027-06-30"}`)
	s.travelTo("2027-06-21")
	s.wantOpenYearSteps("promotion new_pupils homerooms guardians holidays duties")
	s.wantWords(adminID, "/admin", "Principal: assign someone new Guru, until 30 Jun 2027")
	for _, step := range []string{"homerooms", "guardians"} {
		s.form(adminID, "/admin/aside", "aside=2027."+step, http.StatusSeeOther)
	}

	// Ani and Budi move to the class of Citra, who graduates.
	promoted := s.form(adminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
	s.wantWords(adminID, promoted.Header.Get("Location"), "Next: New pupils")
	wantParts(t, s.page(adminID, "/admin/people/import"), `value="2027-07-12"`)
	s.wantWords(adminID, "/admin", "School begins on Monday, 12 July 2027")

	// A new pupil needs a card before the first day, and the graduate is not counted.
	pupil := s.must(adminID, "POST /users", `{"name":"Dewi","role":"student"}`).at("id")
	s.must(adminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%v],"since":"2027-07-12"}`, pupil))
	s.wantOpenYearSteps("cards holidays duties")
	s.wantWords(adminID, "/admin", "2 of 3 pupils have a card")
	s.form(adminID, "/admin/aside", "aside=2027.cards", http.StatusSeeOther)
	s.wantWords(adminID, "/admin", "1 pupil has no card")

	s.must(adminID, "POST /special-days", `{"name":"Libur","kind":"off","first":"2027-06-28","last":"2027-07-11"}`)
	s.wantOpenYearSteps("holidays duties")
	s.must(adminID, "POST /special-days", `{"name":"Kemerdekaan","kind":"off","first":"2027-08-17"}`)
	s.form(adminID, "/admin/duties/fill", "teacher.principal.0.1=2&first.principal.0.1=2027-07-01", http.StatusSeeOther)
	s.wantWords(adminID, "/admin", "!"+texttest.Phrase(t, "adminhome.lapse", "assign someone new"))

	s.travelTo("2027-07-12")
	s.node.setUp(t, attendance.BeginDay{})
	s.wantOpenYearSteps("")
	if s.storedUser(citraID).Active || !s.storedUser(aniID).Active {
		t.Error("the graduate is active, or a pupil is not")
	}

	// What was put aside in one year is asked again in the next.
	s.travelTo("2028-06-01")
	s.wantOpenYearSteps("promotion new_pupils cards homerooms guardians holidays")
}

func TestFirstPageOfAnAdministratorSaysNoZero(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:58", aniID, "in")
	page := s.page(adminID, "/admin")
	wantAbsent(t, page, `id="waiting"`)
	wantParts(t, wordsOf(page), "33% 1 of 3")
	wantAbsent(t, wordsOf(page), " 0 ")
}

func TestDutyOfATeacherWhoHasLeftIsAWarning(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/duties", "user_id=2&kind=counsellor&first="+monday, http.StatusSeeOther)
	s.wantWords(adminID, "/admin", "!"+texttest.Phrase(t, "adminhome.lapse", "assign someone new"))
	s.node.setUp(t, attendance.DeactivateUser{UserID: teacherID})
	s.wantWords(adminID, "/admin", "Counsellor: assign someone new Guru is no longer an active teacher")
}

func TestHomeroomsOfANewYearStayOpenUntilSaved(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	s.form(adminID, "/admin/groups/heads", "head.2=2", http.StatusSeeOther)
	for _, day := range []string{"2027-06-21", "2028-06-21"} {
		s.travelTo(day)
		wantParts(t, s.page(adminID, "/admin/checklist"), `id="year-homerooms" data-state="open"`)
		saved := s.form(adminID, "/admin/groups/heads", "head.2=2&was.2=2", http.StatusSeeOther)
		wantParts(t, s.page(adminID, "/admin/checklist"), `id="year-homerooms" data-state="done"`)
		s.wantWords(adminID, saved.Header.Get("Location"), "Next: ")
	}
}

func TestUnrelatedSaveNamesNoNextStep(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	s.travelTo("2027-06-21")
	saved := s.form(adminID, "/admin/people/3", "name=Anita&was.name=Ani", http.StatusSeeOther)
	s.wantWords(adminID, saved.Header.Get("Location"), "Anita", "!"+texttest.Phrase(t, "checklist.next", "Next: "))
}

func TestEarlyGraduationIsNotTheFirstDayOfTheNewYear(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	s.travelTo("2027-06-07")
	s.form(adminID, "/admin/promotion", "on=2027-06-14&to.2=0", http.StatusSeeOther)
	s.form(adminID, "/admin/promotion", "on=2027-07-12&to.1=2", http.StatusSeeOther)
	for _, day := range []string{"2027-06-08", "2027-07-05"} {
		s.travelTo(day)
		wantParts(t, s.page(adminID, "/admin/people/import"), `value="2027-07-12"`)
		s.wantWords(adminID, "/admin", "School begins on Monday, 12 July 2027")
	}
}
