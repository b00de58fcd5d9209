package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var openYearStep = regexp.MustCompile(`id="year-(\w+)" data-state="open"`)

// wantOpenYearSteps checks the keys of the open steps of the new school year.
func wantOpenYearSteps(s world.School, want string) {
	s.T.Helper()
	var got []string
	for _, m := range openYearStep.FindAllStringSubmatch(s.Page(world.AdminID, "/admin/checklist"), -1) {
		got = append(got, m[1])
	}
	if strings.Join(got, " ") != want {
		s.T.Errorf("open steps %q, want %q", got, want)
	}
}

func TestChecklistReturnsFromJuneToAugust(t *testing.T) {
	t.Parallel()
	for day, want := range map[string]bool{
		"2027-05-31": false, "2027-06-01": true, "2027-08-31": true, "2027-09-01": false,
	} {
		s := world.NewSchool(t, world.WithoutDemo)
		s.TravelTo(day)
		if got := strings.Contains(s.Page(world.AdminID, "/admin"), "School year 2027/2028"); got != want {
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
		s := world.NewSchool(t, world.WithoutDemo)
		s.TravelTo(day)
		promoted := s.Form(world.AdminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
		s.WantWords(world.AdminID, promoted.Header.Get("Location"), "Next: ")
		s.WantWords(world.AdminID, "/admin", want)
	}

	demo := world.NewSchool(t)
	promoted := demo.Form(world.AdminID, "/admin/promotion", "on=2027-07-12&to.1=2", http.StatusSeeOther)
	demo.WantWords(world.AdminID, promoted.Header.Get("Location"), "Next: New pupils")
}

func TestSchoolThatBeginsInJulyIsSetUpAndNotPromoted(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"2027-07-12"}`)
	newYear := texttest.Phrase(t, "checklist.year", "School year")
	s.TravelTo("2027-06-21")
	s.WantWords(world.AdminID, "/admin", "Setting up", "!"+newYear)
	s.TravelTo("2027-07-19")
	s.WantWords(world.AdminID, "/admin", "!"+newYear)
}

func TestNewYearLeadsFromThePromotionToTheGraduates(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
		s.GiveCard(pupil, fmt.Sprint("056353748", pupil))
	}
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-23","last":"2027-06-30"}`)
	s.TravelTo("2027-06-21")
	wantOpenYearSteps(s, "promotion new_pupils homerooms guardians holidays duties")
	s.WantWords(world.AdminID, "/admin", "Principal: assign someone new Guru, until 30 Jun 2027")
	for _, step := range []string{"homerooms", "guardians"} {
		s.Form(world.AdminID, "/admin/aside", "aside=2027."+step, http.StatusSeeOther)
	}

	// Ani and Budi move to the class of Citra, who graduates.
	promoted := s.Form(world.AdminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
	s.WantWords(world.AdminID, promoted.Header.Get("Location"), "Next: New pupils")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/import"), `value="2027-07-12"`)
	s.WantWords(world.AdminID, "/admin", "School begins on Monday, 12 July 2027")

	// A new pupil needs a card before the first day, and the graduate is not counted.
	pupil := s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student"}`).At("id")
	s.Must(world.AdminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%v],"since":"2027-07-12"}`, pupil))
	wantOpenYearSteps(s, "cards holidays duties")
	s.WantWords(world.AdminID, "/admin", "2 of 3 pupils have a card")
	s.Form(world.AdminID, "/admin/aside", "aside=2027.cards", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin", "1 pupil has no card")

	s.Must(world.AdminID, "POST /special-days",
		`{"name":"Libur","kind":"off","first":"2027-06-28","last":"2027-07-11"}`)
	wantOpenYearSteps(s, "holidays duties")
	s.Must(world.AdminID, "POST /special-days", `{"name":"Kemerdekaan","kind":"off","first":"2027-08-17"}`)
	s.Form(world.AdminID, "/admin/duties/fill", "teacher.principal.0.1=2&first.principal.0.1=2027-07-01",
		http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin", "!"+texttest.Phrase(t, "adminhome.lapse", "assign someone new"))

	s.TravelTo("2027-07-12")
	s.Node.SetUp(t, attendance.BeginDay{})
	wantOpenYearSteps(s, "")
	if s.StoredUser(world.CitraID).Active || !s.StoredUser(world.AniID).Active {
		t.Error("the graduate is active, or a pupil is not")
	}

	// What was put aside in one year is asked again in the next.
	s.TravelTo("2028-06-01")
	wantOpenYearSteps(s, "promotion new_pupils cards homerooms guardians holidays")
}

func TestFirstPageOfAnAdministratorSaysNoZero(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:58", world.AniID, "in")
	page := s.Page(world.AdminID, "/admin")
	world.WantAbsent(t, page, `id="waiting"`)
	world.WantParts(t, world.WordsOf(page), "33% 1 of 3")
	world.WantAbsent(t, world.WordsOf(page), " 0 ")
}

func TestDutyOfATeacherWhoHasLeftIsAWarning(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/duties", "user_id=2&kind=counsellor&first="+world.Monday, http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin", "!"+texttest.Phrase(t, "adminhome.lapse", "assign someone new"))
	s.Node.SetUp(t, attendance.DeactivateUser{UserID: world.TeacherID})
	s.WantWords(world.AdminID, "/admin", "Counsellor: assign someone new Guru is no longer an active teacher")
}

func TestHomeroomsOfANewYearStayOpenUntilSaved(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	s.Form(world.AdminID, "/admin/groups/handover", "head.2=2", http.StatusSeeOther)
	for _, day := range []string{"2027-06-21", "2028-06-21"} {
		s.TravelTo(day)
		world.WantParts(t, s.Page(world.AdminID, "/admin/checklist"), `id="year-homerooms" data-state="open"`)
		saved := s.Form(world.AdminID, "/admin/groups/handover", "head.2=2&was.2=2", http.StatusSeeOther)
		world.WantParts(t, s.Page(world.AdminID, "/admin/checklist"), `id="year-homerooms" data-state="done"`)
		s.WantWords(world.AdminID, saved.Header.Get("Location"), "Next: ")
	}
}

func TestUnrelatedSaveNamesNoNextStep(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	s.TravelTo("2027-06-21")
	saved := s.Form(world.AdminID, "/admin/people/3", "name=Anita&was.name=Ani", http.StatusSeeOther)
	s.WantWords(world.AdminID, saved.Header.Get("Location"), "Anita",
		"!"+texttest.Phrase(t, "checklist.next", "Next: "))
}

func TestEarlyGraduationIsNotTheFirstDayOfTheNewYear(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	s.TravelTo("2027-06-07")
	s.Form(world.AdminID, "/admin/promotion", "on=2027-06-14&to.2=0", http.StatusSeeOther)
	s.Form(world.AdminID, "/admin/promotion", "on=2027-07-12&to.1=2", http.StatusSeeOther)
	for _, day := range []string{"2027-06-08", "2027-07-05"} {
		s.TravelTo(day)
		world.WantParts(t, s.Page(world.AdminID, "/admin/people/import"), `value="2027-07-12"`)
		s.WantWords(world.AdminID, "/admin", "School begins on Monday, 12 July 2027")
	}
}
