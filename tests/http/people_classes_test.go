package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// pressPrint sends the form of the button with an id, and returns the page that follows.
func (s school) pressPrint(page, id string) string {
	s.t.Helper()
	action := regexp.MustCompile(`id="` + id + `" formaction="([^"]+)"`).FindStringSubmatch(page)
	if action == nil {
		s.t.Fatalf("no button %s in %s", id, wordsOf(page))
	}
	r := s.form(adminID, html.UnescapeString(action[1]), "", http.StatusSeeOther)
	return s.page(adminID, r.Header.Get("Location"))
}

// addPupil creates a pupil who joins a class on a day.
func (s school) addPupil(name string, class int, since string) {
	s.t.Helper()
	id := s.must(adminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student"}`, name)).at("id")
	s.must(adminID, fmt.Sprintf("POST /groups/%d/join", class), fmt.Sprintf(`{"users":[%v],"since":%q}`, id, since))
}

// planNewYear lets Citra graduate from X-2 in a week. Ani and Budi then move up from X-1, and Zahra joins it.
func (s school) planNewYear() {
	s.t.Helper()
	on := s.day(7)
	s.must(adminID, "POST /groups/promote", fmt.Sprintf(`{"from":2,"graduate":true,"on":%q}`, on))
	s.must(adminID, "POST /groups/promote", fmt.Sprintf(`{"from":1,"to":2,"on":%q}`, on))
	s.addPupil("Zahra", 1, on)
}

func TestCardsAndLinksAreForThePupilsOfTheComingYear(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, printPage, "", http.StatusSeeOther)
	s.planNewYear()

	table := s.page(adminID, "/admin/groups")
	wantParts(t, wordsOf(table), "2 classes · 3 pupils from ", "Print 1 card", "Print 3 parent slips")
	cards := wordsOf(s.pressPrint(table, "print-cards"))
	wantParts(t, cards, "X-1 ", "Pupil card Zahra")
	wantNone(t, cards, "Ani", "Citra")
	wantNone(t, s.page(adminID, "/admin/groups"), "print-cards")

	all := wordsOf(s.page(adminID, "/admin/cards/print?class=true"))
	wantParts(t, all, "Zahra Class X-1 School year", "Ani Class X-2", "Budi Class X-2")
	wantNone(t, all, "Citra")
	wantNone(t, wordsOf(s.page(adminID, "/admin/cards/print")), "Class X-",
		texttest.Phrase(t, "printed.year", "School year"))

	links := wordsOf(s.pressPrint(table, "print-links"))
	wantParts(t, links, "Zahra X-1", "Ani X-2", "Budi X-2")
	wantNone(t, links, "Citra")
	wantParts(t, s.page(adminID, "/groups/1/guardians"), "Zahra")

	// The permissions of a teacher follow the present class.
	for _, path := range []string{"/groups/1/links", "/groups/1/guardians"} {
		page := s.page(teacherID, path)
		wantParts(t, page, "Ani")
		wantNone(t, page, "Zahra")
	}
}

func TestTeacherIssuesNoLinkForAPupilWhoJoinsLater(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%d],"since":%q}`, citraID, s.day(7)))
	path := fmt.Sprint("/groups/1/links?user_id=", citraID)

	s.form(teacherID, path, "", http.StatusNotFound)
	wantParts(t, wordsOf(s.page(adminID, path)), "1 pupil has no link yet.")

	s.form(adminID, path, "", http.StatusSeeOther)
	wantNone(t, wordsOf(s.page(adminID, path)), texttest.Phrase(t, "links.missing", "no link yet"))
}

func TestPupilWhoJoinsOrMovesLaterIsListedOnceInTheNewClass(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.addPupil("Zahra", 1, s.day(7))
	s.must(adminID, "POST /groups/2/join", fmt.Sprintf(`{"users":[4],"since":%q}`, s.day(3)))
	s.form(adminID, "/admin/cards/print", "", http.StatusSeeOther)

	page := s.page(adminID, printPage)
	wantParts(t, page, "Ani", "Zahra")
	wantNone(t, page, "Budi")
	wantParts(t, wordsOf(s.page(adminID, "/admin/cards")), "X-1 2 of 2 have a card X-2 2 of 2 have a card")
	wantNone(t, s.page(adminID, "/admin/cards/1"), texttest.English(t, "people.no_card"), `id="card"`)
	wantParts(t, s.page(adminID, "/admin/cards/1?user_id=3"), `id="card"`)
	s.want(s.get(adminID, printPage+"?only=5-3"), http.StatusBadRequest, "")
}

func TestHomeroomTeachersAreSavedAtOnceAndTakeOverWithTheNewYear(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.planNewYear()
	teachersOn := func(group int, days attendance.Day) string {
		return fmt.Sprint(s.must(adminID, fmt.Sprintf("GET /groups/%d?date=%s", group, s.day(days)), "").at("teachers"))
	}

	s.form(adminID, "/admin/groups/heads", "was.1=2&head.1=1&head.2=3", http.StatusBadRequest)
	if got := teachersOn(1, 7); got != "[2]" {
		t.Errorf("after a refusal X-1 has the teachers %s", got)
	}

	s.form(adminID, "/admin/groups/heads", "was.1=2&head.1=1&head.2=2", http.StatusSeeOther)
	got := fmt.Sprint(teachersOn(1, 6), teachersOn(1, 7), teachersOn(2, 7))
	if want := "[2][1][2]"; got != want {
		t.Errorf("teachers are %s, want %s", got, want)
	}
	wantParts(t, s.page(adminID, "/admin/groups"), `name="was.1" value="1"`, `name="was.2" value="2"`)

	// Another administrator opened the table before these changes. Her returned form must not undo them.
	returned := s.posted("/admin/groups/heads", "was.1=2&head.1=2&head.2=&expand=head.2", http.StatusOK)
	wantParts(t, returned, `name="was.1" value="2"`)
	wantAbsent(t, returned, `name="was.2"`)
}

func TestAddToTheClassMeansTheSameForEveryDate(t *testing.T) {
	t.Parallel()
	const path = "/admin/groups/2/join"
	for _, since := range []string{lastFriday, monday, tuesday} {
		for answer, staying := range map[string][]uint64{"leave": {budiID}, "stay": {aniID, budiID}} {
			s := newSchool(t)
			form := "as=member&past_since=" + lastFriday + "&since=" + since + "&others.3=" + answer
			asked := s.posted(path, form+"&who=Ani%0ABudi", http.StatusUnprocessableEntity)
			wantParts(t, wordsOf(asked), "Already in another class", "Ani · X-1", "Budi · X-1")

			s.form(adminID, path, form+"&who=Ani", http.StatusSeeOther)
			s.wantPupilsOn(1, friday, staying...)
			s.wantPupilsOn(2, friday, aniID, citraID)
		}
	}
}

func TestTeacherBecomesAPupilOnlyAfterAQuestion(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const form = "as=member&who=guru@sekolah.test"
	asked := s.form(adminID, "/admin/groups/2/join", form, http.StatusUnprocessableEntity)
	wantParts(t, string(asked.body), `name="confirmed"`)
	wantNone(t, s.page(adminID, "/admin/groups/2?date="+s.day(0)), "guru@sekolah.test")

	s.form(adminID, "/admin/groups/2/join", form+"&confirmed=true", http.StatusSeeOther)
	wantParts(t, s.page(adminID, "/admin/groups/2?date="+s.day(0)), "guru@sekolah.test")
}

func TestWrongMemberIsRemovedFromTheStartExceptInClosedMonths(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock("2026-12-03", "09:00")
	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	wantParts(t, s.page(adminID, "/admin/groups/2?date=2026-11-30"), "Citra")

	const confirmed = "past_since=2026-11-01&out_since="
	wantParts(t, s.posted("/admin/groups/1/leave", confirmed+"2026-11-01&pick.3=on", http.StatusOK), "1 Dec 2026")
	s.form(adminID, "/admin/groups/1/leave", confirmed+"2026-12-01&pick.3=on", http.StatusSeeOther)
	wantParts(t, s.page(adminID, "/admin/groups/1?date=2026-11-30"), "Ani")
	wantNone(t, s.page(adminID, "/admin/groups/1?date=2026-12-01"), "Ani")

	s.form(adminID, "/admin/groups/2/leave", confirmed+"2026-11-01&pick.5=on", http.StatusSeeOther)
	wantNone(t, s.page(adminID, "/admin/groups/2?date=2026-11-30"), "Citra")
}

func TestHomeroomTeacherReplacesTheCardAndThePasswordOfOwnPupilsOnly(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.form(adminID, printPage, "", http.StatusSeeOther)
	lost := s.printedCode(aniID)

	wantParts(t, s.page(teacherID, "/people/3/days/"+s.day(0)), `href="/people/3/card"`)
	s.form(teacherID, "/people/3/card", "", http.StatusSeeOther)
	s.wantCard("07:00", lost, "unknown 07:00")
	s.wantCard("07:01", s.printedCode(aniID), "in 07:01 Ani · X-1")

	_, password := s.makeSlip(teacherID, aniID)
	signedIn := s.signIn(emails[aniID], password)
	wantParts(t, string(signedIn.body), `"must_change_password":true`)
	events := string(s.must(adminID, "GET /logs?limit=200", "").body)
	wantParts(t, events, `"user.password_set"`, `"principal":"user:2"`)
	wantNone(t, events, password)

	// An administrator who is a member of the class stays out of reach, like the pupil of another class.
	s.must(adminID, "PATCH /groups/1", `{"add_members":[1]}`)
	for _, path := range []string{"/people/1/password", "/people/1/card", "/people/5/password", "/people/5/card"} {
		s.form(teacherID, path, "", http.StatusForbidden)
	}
}
