package http_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newJulySchool returns a school in June. On 12 July, Ani and Budi move up to X-2 with their teacher, and Citra
// graduates from it.
func newJulySchool(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.TravelTo("2027-06-18")
	s.Must(world.AdminID, "POST /special-days",
		`{"name":"Libur","kind":"off","first":"2027-06-21","last":"2027-07-10"}`)
	s.Form(world.AdminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
	s.Must(world.AdminID, "POST /groups/1/join",
		`{"users":[2],"as_teachers":true,"since":"2027-07-12","until":"2027-07-12"}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[2],"as_teachers":true,"since":"2027-07-12"}`)
	return s
}

func wantListed(s world.School, query string, revision int, want ...string) {
	s.T.Helper()
	if got := s.Sheet(query); got.Revision != revision || !slices.Equal(names(got), want) {
		s.T.Errorf("%s: revision %d lists %v, want %d with %v", query, got.Revision, names(got), revision, want)
	}
}

func TestNewYearOmitsFormerPupilsAndClasses(t *testing.T) {
	t.Parallel()
	s := newJulySchool(t)
	s.TravelTo("2027-07-13")
	s.AddPupil("Zahra", 1, "2027-07-12")

	s.WantWords(world.TeacherID, "/recap?month=2027-07", "Ani", "!Citra", "!X-1")
	s.WantWords(world.TeacherID, "/recap?month=2027-06", "X-1")
	s.WantWords(world.AdminID, "/recap?month=2027-07", "3 pupils")
	s.WantWords(world.AdminID, "/at-risk?all=true", "Ani", "!Citra")
	wantListed(s, "group_id=2&view=totals&from=2027-07-01&to=2027-07-10", 0, "Citra")
}

func TestJulyThatWasClosedWithFormerPupilsKeepsThem(t *testing.T) {
	t.Parallel()
	s := newJulySchool(t)
	s.TravelTo("2027-08-02")
	holidays := slices.Repeat([]attendance.DayCodes{{attendance.NoSchool}}, 11)
	days := slices.Concat(holidays, make([]attendance.DayCodes, 20))
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.Closing{
		GroupID: 1, Month: in2027(7, 1), Revision: 1, Name: "X-1",
		Lines: []attendance.Line{{UserID: world.AniID, Days: days}, {UserID: world.BudiID, Days: days}},
	}})

	wantListed(s, "group_id=1&month=2027-07", 1, "Ani", "Budi")
	wantListed(s, "group_id=1&view=report_card", 0)
}

func TestDeactivatedPupilIsNeitherCountedNorPromoted(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "DELETE /users/3", "")
	s.WantWords(world.AdminID, "/admin/promotion", "X-1 (1 pupil)")
	s.WantWords(world.AdminID, "/admin/groups/1", "Pupils 1")

	s.Form(world.AdminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
	s.WantPupilsOn(2, "2027-07-12", world.BudiID)
	s.WantWords(world.AdminID, "/admin/promotion", "X-1 → X-2 1 pupil", "Move up another class")
}

func TestRepeaterIsNoProblemOfThePromotion(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/promotion", "on=2027-01-11&to.1=2&who=Ani", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/promotion", "repeat the year: Ani (X-1)",
		"!"+texttest.Phrase(t, "promotion.strays", "not moving up"))
	s.WantWords(world.AdminID, "/admin/people/3", "!"+texttest.English(t, "promotion.stray.check"))

	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-12-01"}`)
	s.WantWords(world.AdminID, "/admin/promotion", "Citra Stays in X-1")
	s.Form(world.AdminID, "/admin/promotion/strays", "pick.5=on&repeat=on", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/promotion", "Ani (X-1), Citra (X-1)",
		"!"+texttest.Phrase(t, "promotion.strays", "not moving up"))
}

func TestLeaverGetsALastDayAndCanReturn(t *testing.T) {
	t.Parallel()
	const path, leaves = "/admin/people/3/active", "active=false&past_since=2026-11-24&last_day="
	s := world.NewSchool(t)
	s.CheckInAt("06:58", world.AniID, "in")
	s.TravelTo("2026-11-26")
	s.WantWords(world.AdminID, "/admin/people/3", "Ani has no recorded attendance since Tuesday, 24 November 2026")

	// The form has not announced that she would lose Monday, on which she was present.
	world.WantParts(t, world.WordsOf(s.Posted(path, leaves+"2026-11-20", http.StatusOK)), "4 school days removed")
	s.Form(world.AdminID, path, leaves+"never", http.StatusBadRequest)
	s.WantPupilsOn(1, world.Tuesday, world.AniID, world.BudiID)

	s.Form(world.AdminID, path, leaves+world.Monday, http.StatusSeeOther)
	s.WantPupilsOn(1, world.Tuesday, world.BudiID)
	s.WantWords(world.AdminID, "/recap?group_id=1&view=report_card", "Ani (left 23 Nov 2026)", "!Budi (")
	s.WantWords(world.AdminID, "/admin/people/3", "Return to X-1")

	s.Form(world.AdminID, path, "active=true&pick.1=on&since=2026-11-26", http.StatusSeeOther)
	s.WantPupilsOn(1, "2026-11-26", world.AniID, world.BudiID)
	planned := s.Form(world.AdminID, path, leaves+"2026-11-30", http.StatusSeeOther)
	s.WantWords(world.AdminID, planned.Header.Get("Location"), "The account ends by itself after that day",
		"!"+texttest.English(t, "person.reactivate"))
	s.WantPupilsOn(1, "2026-12-01", world.BudiID)
}

func TestPupilWhoLeftYesterdayIsNotAbsentToday(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "10:00")
	s.CallRolls(1, world.Tuesday, world.Tuesday, world.AniID)
	s.WantDayMarks(world.AniID, world.Tuesday, "absent")
	s.Form(world.AdminID, "/admin/people/3/active", "active=false&last_day="+world.Monday, http.StatusSeeOther)
	s.WantDayMarks(world.AniID, world.Tuesday, "")
	s.WantPupilsOn(1, world.Monday, world.AniID, world.BudiID)
}

func TestLastAdministratorKeepsTheDepartment(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups", `{"name":"TU","kind":"department","members":[1]}`)
	s.Form(world.AdminID, "/admin/people/1/active", "active=false&last_day="+world.Monday, http.StatusConflict)
	s.WantPupilsOn(3, world.Tuesday, world.AdminID)
}

func TestEveryFormAsksBeforeItChangesAClosedMonth(t *testing.T) {
	t.Parallel()
	for _, request := range []string{
		"/admin/people name=Zahra&role=student&class=1&first_day=2026-11-25",
		"/admin/people/move pick.3=on&class=2&first_day=2026-11-25",
		"/admin/people/3/class class=2&on=2026-11-25",
		"/admin/people/3/active active=false&last_day=2026-11-24",
		"/admin/groups/2/join who=Ani&as=member&since=2026-11-25&others.3=leave",
		"/admin/groups/1/leave pick.3=on&out_since=2026-11-25",
		"/admin/promotion on=2026-11-25&to.1=2&again=on",
		"/admin/promotion/undo pick.1=on",
		"/admin/promotion/strays pick.3=on",
	} {
		s := world.NewSchool(t)
		s.Must(world.AdminID, "POST /groups/promote", `{"from":1,"to":2,"on":"2026-11-25","except":[3]}`)
		s.CloseNovember()
		path, form, _ := strings.Cut(request, " ")
		before := s.Node.Proposals()
		for _, partly := range []string{"", "&past_since=2026-11-25&closed.2026-10=on", "&closed.2026-11=on"} {
			page := world.WordsOf(s.Posted(path, form+partly, http.StatusOK))
			world.WantParts(t, page, "25 Nov 2026 – 2 Dec 2026 · 7 school days", "closed month November 2026 (X-1")
		}
		if s.Node.Proposals() != before {
			t.Errorf("%s was saved without a confirmation", path)
		}

		s.EnglishForm(path, form+"&past_since=2026-11-25&closed.2026-11=on")
		if s.Sheet("group_id=1&month=2026-11").Revision != 0 {
			t.Errorf("%s was not saved after its confirmation", path)
		}
	}
}

func TestBackdatedTeacherAsksBeforeSigningAClosedMonth(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CloseNovember()
	const path, form = "/admin/groups/2/join", "pick.2=on&as=teacher&since="
	world.WantParts(t, s.Posted(path, form+"2026-11-30", http.StatusOK), "November 2026 (X-2)")
	s.Form(world.AdminID, path, form+"2026-12-01", http.StatusSeeOther)
}

func TestJuneKeepsItsSignerIfSheLeavesInTheHolidays(t *testing.T) {
	t.Parallel()
	s := newJulySchool(t)
	s.TravelTo("2027-06-21")
	s.Must(world.AdminID, "POST /closings", `{"month":"2027-06"}`)
	s.TravelTo("2027-06-25")
	s.Form(world.AdminID, "/admin/people/2/active", "active=false&last_day=2027-06-25", http.StatusSeeOther)
	s.SetClock("2027-07-13", "07:00")
	s.Token[world.AdminID] = s.LongToken(world.AdminID)
	s.WantWords(world.AdminID, "/recap?group_id=1&month=2027-06", "Guru")
	s.WantWords(world.AdminID, "/recap?group_id=2&month=2027-07", "!Guru")
}

func TestQuestionAboutThePastRepeatsNoPassword(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const form = "name=Zahra&role=student&nis=77&class=1&first_day=2026-11-02&password=perahu-hijau-pagi"
	page := s.Posted("/admin/people", form, http.StatusOK)
	world.WantParts(t, page, `name="password" type="password"`)
	world.WantAbsent(t, page, "perahu")
}

func TestQuestionAboutThePastLeadsBackToItsForm(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CloseNovember()
	for _, c := range [][3]string{
		{"/admin/people/move?q=Ani", "pick.3=on&class=2&first_day=2026-11-25", "/admin/people?q=Ani"},
		{"/admin/people/3/class", "class=2&on=2026-11-25", "/admin/people/3"},
		{"/admin/groups/1/leave", "pick.3=on&out_since=2026-11-25", "/admin/groups/1"},
	} {
		world.WantParts(t, s.Posted(c[0], c[1], http.StatusOK), `name="past_since"`, `href="`+c[2]+`"`)
	}
}

func TestQuestionAboutAPromotionRepeatsTheNamesAsTyped(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CloseNovember()
	page := s.Posted("/admin/promotion", "on=2026-11-25&to.1=2&who=budi", http.StatusOK)
	world.WantParts(t, page, `name="past_since"`, `name="who" value="budi"`)
}

func TestAPINamesTheClosedMonthsThatItChanges(t *testing.T) {
	t.Parallel()
	s, importer := newImportingSchool(t)
	s.CloseNovember()
	for _, c := range [][3]string{
		{"POST /groups/2/join", `{"users":[3],"since":"2026-12-01"}`, ""},
		{"POST /groups/2/join", `{"users":[3],"since":"2026-11-30"}`, "2026-11"},
		{"POST /groups/promote", `{"from":1,"graduate":true,"on":"2026-11-30"}`, "2026-11"},
		{"DELETE /groups/1/promotion", "", "2026-11"},
	} {
		if got := s.Must(world.AdminID, c[0], c[1]).Header.Get("X-Hadir-Closed-Months"); got != c[2] {
			t.Errorf("%s %s names %q, want %q", c[0], c[1], got, c[2])
		}
	}

	report := importer.ImportFile("nama,nis,kelas\nZahra,77,X-1\n", "on=2026-11-30")
	if !slices.Equal(report.Months(), []string{"2026-11"}) || report.People[0].Added != 3 {
		t.Errorf("the import reports %+v", report.Impact)
	}
}

func TestImportChangesNoMonthThatWasNotConfirmed(t *testing.T) {
	t.Parallel()
	o := &office{}
	o.School, o.importer = newImportingSchool(t)
	check := func() (job string) {
		form := o.fill(o.open("/admin/people/import"), "file", "nama,nis,kelas\nZahra,77,X-1\n", "on", "2026-11-02")
		job = o.submit(form, "").Location
		o.importer.Work()
		return job
	}

	beforeClosing := check()
	o.CloseNovember()
	again := o.importer.Next(beforeClosing, "")
	world.WantParts(t, o.Page(world.AdminID, again), "Nothing was imported", "November 2026")
	world.WantParts(t, o.Posted(check(), world.ReadsSheet, http.StatusBadRequest), "Tick each closed month")
	wantListed(o.School, "group_id=1&month=2026-11", 1, "Ani", "Budi")
}
