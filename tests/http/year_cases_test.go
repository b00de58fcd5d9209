package http_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newJulySchool returns a school in June. On 12 July, Ani and Budi move up to X-2 with their teacher, and Citra
// graduates from it.
func newJulySchool(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.travelTo("2027-06-18")
	s.must(adminID, "POST /special-days", `{"name":"Libur","kind":"off","first":"2027-06-21","last":"2027-07-10"}`)
	s.form(adminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
	s.must(adminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2027-07-12","until":"2027-07-12"}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[2],"as_teachers":true,"since":"2027-07-12"}`)
	return s
}

func (s school) wantListed(query string, revision int, want ...string) {
	s.t.Helper()
	if got := s.sheet(query); got.Revision != revision || !slices.Equal(got.names(), want) {
		s.t.Errorf("%s: revision %d lists %v, want %d with %v", query, got.Revision, got.names(), revision, want)
	}
}

// closeNovember moves to 3 December, and closes November for both classes.
func (s school) closeNovember() {
	s.t.Helper()
	s.travelTo("2026-12-03")
	s.must(adminID, "POST /closings", `{"month":"2026-11"}`)
}

func TestNewYearOmitsFormerPupilsAndClasses(t *testing.T) {
	t.Parallel()
	s := newJulySchool(t)
	s.travelTo("2027-07-13")
	s.addPupil("Zahra", 1, "2027-07-12")

	s.wantWords(teacherID, "/recap?month=2027-07", "Ani", "!Citra", "!X-1")
	s.wantWords(teacherID, "/recap?month=2027-06", "X-1")
	s.wantWords(adminID, "/recap?month=2027-07", "3 pupils")
	s.wantWords(adminID, "/at-risk?all=true", "Ani", "!Citra")
	s.wantListed("group_id=2&view=totals&from=2027-07-01&to=2027-07-10", 0, "Citra")
}

func TestJulyThatWasClosedWithFormerPupilsKeepsThem(t *testing.T) {
	t.Parallel()
	s := newJulySchool(t)
	s.travelTo("2027-08-02")
	holidays := slices.Repeat([]attendance.DayCodes{{attendance.NoSchool}}, 11)
	days := slices.Concat(holidays, make([]attendance.DayCodes, 20))
	s.node.setUp(t, attendance.PutFact{Content: attendance.Closing{
		GroupID: 1, Month: in2027(7, 1), Revision: 1, Name: "X-1",
		Lines: []attendance.Line{{UserID: aniID, Days: days}, {UserID: budiID, Days: days}},
	}})

	s.wantListed("group_id=1&month=2027-07", 1, "Ani", "Budi")
	s.wantListed("group_id=1&view=report_card", 0)
}

func TestDeactivatedPupilIsNeitherCountedNorPromoted(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "DELETE /users/3", "")
	s.wantWords(adminID, "/admin/promotion", "X-1 (1 pupil)")
	s.wantWords(adminID, "/admin/groups/1", "Pupils 1")

	s.form(adminID, "/admin/promotion", "on=2027-07-12&to.1=2&to.2=0", http.StatusSeeOther)
	s.wantPupilsOn(2, "2027-07-12", budiID)
	s.wantWords(adminID, "/admin/promotion", "X-1 → X-2 1 pupil", "Move up another class")
}

func TestRepeaterIsNoProblemOfThePromotion(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/promotion", "on=2027-01-11&to.1=2&who=Ani", http.StatusSeeOther)
	s.wantWords(adminID, "/admin/promotion", "repeat the year: Ani (X-1)",
		"!"+texttest.Phrase(t, "promotion.strays", "not moving up"))
	s.wantWords(adminID, "/admin/people/3", "!"+texttest.English(t, "promotion.stray.check"))

	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-12-01"}`)
	s.wantWords(adminID, "/admin/promotion", "Citra Stays in X-1")
	s.form(adminID, "/admin/promotion/strays", "pick.5=on&repeat=on", http.StatusSeeOther)
	s.wantWords(adminID, "/admin/promotion", "Ani (X-1), Citra (X-1)",
		"!"+texttest.Phrase(t, "promotion.strays", "not moving up"))
}

func TestLeaverGetsALastDayAndCanReturn(t *testing.T) {
	t.Parallel()
	const path, leaves = "/admin/people/3/active", "active=false&past_since=2026-11-24&last_day="
	s := newSchool(t)
	s.checkInAt("06:58", aniID, "in")
	s.travelTo("2026-11-26")
	s.wantWords(adminID, "/admin/people/3", "Ani has no recorded attendance since Tuesday, 24 November 2026")

	// The form has not announced that she would lose Monday, on which she was present.
	wantParts(t, wordsOf(s.posted(path, leaves+"2026-11-20", http.StatusOK)), "4 school days removed")
	s.form(adminID, path, leaves+"never", http.StatusBadRequest)
	s.wantPupilsOn(1, tuesday, aniID, budiID)

	s.form(adminID, path, leaves+monday, http.StatusSeeOther)
	s.wantPupilsOn(1, tuesday, budiID)
	s.wantWords(adminID, "/recap?group_id=1&view=report_card", "Ani (left 23 Nov 2026)", "!Budi (")
	s.wantWords(adminID, "/admin/people/3", "Return to X-1")

	s.form(adminID, path, "active=true&pick.1=on&since=2026-11-26", http.StatusSeeOther)
	s.wantPupilsOn(1, "2026-11-26", aniID, budiID)
	planned := s.form(adminID, path, leaves+"2026-11-30", http.StatusSeeOther)
	s.wantWords(adminID, planned.Header.Get("Location"), "The account ends by itself after that day",
		"!"+texttest.English(t, "person.reactivate"))
	s.wantPupilsOn(1, "2026-12-01", budiID)
}

func TestPupilWhoLeftYesterdayIsNotAbsentToday(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "10:00")
	s.callRolls(1, tuesday, tuesday, aniID)
	s.wantDayMarks(aniID, tuesday, "absent")
	s.form(adminID, "/admin/people/3/active", "active=false&last_day="+monday, http.StatusSeeOther)
	s.wantDayMarks(aniID, tuesday, "")
	s.wantPupilsOn(1, monday, aniID, budiID)
}

func TestLastAdministratorKeepsTheDepartment(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups", `{"name":"TU","kind":"department","members":[1]}`)
	s.form(adminID, "/admin/people/1/active", "active=false&last_day="+monday, http.StatusConflict)
	s.wantPupilsOn(3, tuesday, adminID)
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
		s := newSchool(t)
		s.must(adminID, "POST /groups/promote", `{"from":1,"to":2,"on":"2026-11-25","except":[3]}`)
		s.closeNovember()
		path, form, _ := strings.Cut(request, " ")
		before := s.node.proposals()
		for _, partly := range []string{"", "&past_since=2026-11-25&closed.2026-10=on", "&closed.2026-11=on"} {
			page := wordsOf(s.posted(path, form+partly, http.StatusOK))
			wantParts(t, page, "25 Nov 2026 – 2 Dec 2026 · 7 school days", "closed month November 2026 (X-1")
		}
		if s.node.proposals() != before {
			t.Errorf("%s was saved without a confirmation", path)
		}

		s.englishForm(path, form+"&past_since=2026-11-25&closed.2026-11=on")
		if s.sheet("group_id=1&month=2026-11").Revision != 0 {
			t.Errorf("%s was not saved after its confirmation", path)
		}
	}
}

func TestBackdatedTeacherAsksBeforeSigningAClosedMonth(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.closeNovember()
	const path, form = "/admin/groups/2/join", "pick.2=on&as=teacher&since="
	wantParts(t, s.posted(path, form+"2026-11-30", http.StatusOK), "November 2026 (X-2)")
	s.form(adminID, path, form+"2026-12-01", http.StatusSeeOther)
}

func TestJuneKeepsItsSignerIfSheLeavesInTheHolidays(t *testing.T) {
	t.Parallel()
	s := newJulySchool(t)
	s.travelTo("2027-06-21")
	s.must(adminID, "POST /closings", `{"month":"2027-06"}`)
	s.travelTo("2027-06-25")
	s.form(adminID, "/admin/people/2/active", "active=false&last_day=2027-06-25", http.StatusSeeOther)
	s.setClock("2027-07-13", "07:00")
	s.token[adminID] = s.longToken(adminID)
	s.wantWords(adminID, "/recap?group_id=1&month=2027-06", "Guru")
	s.wantWords(adminID, "/recap?group_id=2&month=2027-07", "!Guru")
}

func TestQuestionAboutThePastRepeatsNoPassword(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const form = "name=Zahra&role=student&nis=77&class=1&first_day=2026-11-02&password=perahu-hijau-pagi"
	page := s.posted("/admin/people", form, http.StatusOK)
	wantParts(t, page, `name="password" type="password"`)
	wantAbsent(t, page, "perahu")
}

func TestQuestionAboutThePastLeadsBackToItsForm(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.closeNovember()
	for _, c := range [][3]string{
		{"/admin/people/move?q=Ani", "pick.3=on&class=2&first_day=2026-11-25", "/admin/people?q=Ani"},
		{"/admin/people/3/class", "class=2&on=2026-11-25", "/admin/people/3"},
		{"/admin/groups/1/leave", "pick.3=on&out_since=2026-11-25", "/admin/groups/1"},
	} {
		wantParts(t, s.posted(c[0], c[1], http.StatusOK), `name="past_since"`, `href="`+c[2]+`"`)
	}
}

func TestQuestionAboutAPromotionRepeatsTheNamesAsTyped(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.closeNovember()
	page := s.posted("/admin/promotion", "on=2026-11-25&to.1=2&who=budi", http.StatusOK)
	wantParts(t, page, `name="past_since"`, `name="who" value="budi"`)
}

func TestAPINamesTheClosedMonthsThatItChanges(t *testing.T) {
	t.Parallel()
	s, importer := newImportingSchool(t)
	s.closeNovember()
	for _, c := range [][3]string{
		{"POST /groups/2/join", `{"users":[3],"since":"2026-12-01"}`, ""},
		{"POST /groups/2/join", `{"users":[3],"since":"2026-11-30"}`, "2026-11"},
		{"POST /groups/promote", `{"from":1,"graduate":true,"on":"2026-11-30"}`, "2026-11"},
		{"DELETE /groups/1/promotion", "", "2026-11"},
	} {
		if got := s.must(adminID, c[0], c[1]).Header.Get("X-Hadir-Closed-Months"); got != c[2] {
			t.Errorf("%s %s names %q, want %q", c[0], c[1], got, c[2])
		}
	}

	report := importer.importFile("nama,nis,kelas\nZahra,77,X-1\n", "on=2026-11-30")
	if !slices.Equal(report.Months(), []string{"2026-11"}) || report.People[0].Added != 3 {
		t.Errorf("the import reports %+v", report.Impact)
	}
}

func TestImportChangesNoMonthThatWasNotConfirmed(t *testing.T) {
	t.Parallel()
	o := &office{}
	o.school, o.importer = newImportingSchool(t)
	check := func() (job string) {
		form := o.fill(o.open("/admin/people/import"), "file", "nama,nis,kelas\nZahra,77,X-1\n", "on", "2026-11-02")
		job = o.submit(form, "").Location
		o.importer.work()
		return job
	}

	beforeClosing := check()
	o.closeNovember()
	again := o.importer.next(beforeClosing, "")
	wantParts(t, o.page(adminID, again), "Nothing was imported", "November 2026")
	wantParts(t, o.posted(check(), readsSheet, http.StatusBadRequest), "Tick each closed month")
	o.wantListed("group_id=1&month=2026-11", 1, "Ani", "Budi")
}
