package admin_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// pressPrint sends the form of the button with an id, and returns the page that follows.
func pressPrint(s world.School, page, id string) string {
	s.T.Helper()
	action := regexp.MustCompile(`id="` + id + `" formaction="([^"]+)"`).FindStringSubmatch(page)
	if action == nil {
		s.T.Fatalf("no button %s in %s", id, world.WordsOf(page))
	}
	r := s.Form(world.AdminID, html.UnescapeString(action[1]), "", http.StatusSeeOther)
	return s.Page(world.AdminID, r.Header.Get("Location"))
}

// planNewYear lets Citra graduate from X-2 in a week. Ani and Budi then move up from X-1, and Zahra joins it.
func planNewYear(s world.School) {
	s.T.Helper()
	on := s.Day(7)
	s.Must(world.AdminID, "POST /groups/promote", fmt.Sprintf(`{"from":2,"graduate":true,"on":%q}`, on))
	s.Must(world.AdminID, "POST /groups/promote", fmt.Sprintf(`{"from":1,"to":2,"on":%q}`, on))
	s.AddPupil("Zahra", 1, on)
}

func TestCardsAndLinksAreForThePupilsOfTheComingYear(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)
	planNewYear(s)

	table := s.Page(world.AdminID, "/admin/groups")
	world.WantParts(t, world.WordsOf(table), "2 classes · 3 pupils from ", "Print 1 card", "Print 3 parent slips")
	cards := world.WordsOf(pressPrint(s, table, "print-cards"))
	world.WantParts(t, cards, "X-1 ", "Pupil card Zahra")
	world.WantNone(t, cards, "Ani", "Citra")
	world.WantNone(t, s.Page(world.AdminID, "/admin/groups"), "print-cards")

	all := world.WordsOf(s.Page(world.AdminID, "/admin/cards/print?class=true"))
	world.WantParts(t, all, "Zahra Class X-1 School year", "Ani Class X-2", "Budi Class X-2")
	world.WantNone(t, all, "Citra")
	world.WantNone(t, world.WordsOf(s.Page(world.AdminID, "/admin/cards/print")), "Class X-",
		texttest.Phrase(t, "printed.year", "School year"))

	links := world.WordsOf(pressPrint(s, table, "print-links"))
	world.WantParts(t, links, "Zahra X-1", "Ani X-2", "Budi X-2")
	world.WantNone(t, links, "Citra")
	world.WantParts(t, s.Page(world.AdminID, "/groups/1/guardians"), "Zahra")

	// The permissions of a teacher follow the present class.
	for _, path := range []string{"/groups/1/links", "/groups/1/guardians"} {
		page := s.Page(world.TeacherID, path)
		world.WantParts(t, page, "Ani")
		world.WantNone(t, page, "Zahra")
	}
}

func TestTeacherIssuesNoLinkForAPupilWhoJoinsLater(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%d],"since":%q}`, world.CitraID, s.Day(7)))
	path := fmt.Sprint("/groups/1/links?user_id=", world.CitraID)

	s.Form(world.TeacherID, path, "", http.StatusNotFound)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, path)), "1 pupil has no link yet.")

	s.Form(world.AdminID, path, "", http.StatusSeeOther)
	world.WantNone(t, world.WordsOf(s.Page(world.AdminID, path)), texttest.Phrase(t, "links.missing", "no link yet"))
}

func TestPupilWhoJoinsOrMovesLaterIsListedOnceInTheNewClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AddPupil("Zahra", 1, s.Day(7))
	s.Must(world.AdminID, "POST /groups/2/join", fmt.Sprintf(`{"users":[4],"since":%q}`, s.Day(3)))
	s.Form(world.AdminID, "/admin/cards/print", "", http.StatusSeeOther)

	page := s.Page(world.AdminID, world.PrintPage)
	world.WantParts(t, page, "Ani", "Zahra")
	world.WantNone(t, page, "Budi")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/cards")),
		"X-1 2 of 2 have a card X-2 2 of 2 have a card")
	world.WantNone(t, s.Page(world.AdminID, "/admin/cards/1"), texttest.English(t, "people.no_card"), `id="card"`)
	world.WantParts(t, s.Page(world.AdminID, "/admin/cards/1?user_id=3"), `id="card"`)
	s.Want(s.Get(world.AdminID, world.PrintPage+"?only=5-3"), http.StatusBadRequest, "")
}

func TestHomeroomTeachersAreSavedAtOnceAndTakeOverWithTheNewYear(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	planNewYear(s)
	teachersOn := func(group int, days attendance.Day) string {
		return fmt.Sprint(s.Must(world.AdminID, fmt.Sprintf("GET /groups/%d?date=%s", group, s.Day(days)), "").
			At("teachers"))
	}

	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=1&head.2=3", http.StatusBadRequest)
	if got := teachersOn(1, 7); got != "[2]" {
		t.Errorf("after a refusal X-1 has the teachers %s", got)
	}

	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=1&head.2=2", http.StatusSeeOther)
	got := fmt.Sprint(teachersOn(1, 6), teachersOn(1, 7), teachersOn(2, 7))
	if want := "[2][1][2]"; got != want {
		t.Errorf("teachers are %s, want %s", got, want)
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/groups"), `name="was.1" value="1"`, `name="was.2" value="2"`)

	// Another administrator opened the table before these changes. Her returned form must not undo them.
	returned := s.Posted("/admin/groups/handover", "was.1=2&head.1=2&head.2=&expand=head.2", http.StatusOK)
	world.WantParts(t, returned, `name="was.1" value="2"`)
	world.WantAbsent(t, returned, `name="was.2"`)
}

// newSchoolWithWrongTeacher returns a school whose teacher has had X-1 since 1 November.
func newSchoolWithWrongTeacher(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	return s
}

func wantTeachersOn(s world.School, date, want string) {
	s.T.Helper()
	if got := fmt.Sprint(s.Must(world.AdminID, "GET /groups/1?date="+date, "").At("teachers")); got != want {
		s.T.Errorf("on %s, X-1 has the teachers %s, want %s", date, got, want)
	}
}

func TestTeacherWhoWasEnteredByMistakeLosesThePastDays(t *testing.T) {
	t.Parallel()
	s := newSchoolWithWrongTeacher(t)
	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=2&handover=2026-11-01", http.StatusBadRequest)
	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=1&handover=2026-11-01", http.StatusSeeOther)
	wantTeachersOn(s, "2026-11-01", "[1]")
	s.Want(s.Get(world.TeacherID, world.RollOfFriday), http.StatusForbidden, "")
}

func TestFormerTeacherCanBeRemovedFromThePastDays(t *testing.T) {
	t.Parallel()
	s := newSchoolWithWrongTeacher(t)
	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=1", http.StatusSeeOther)
	s.Want(s.Get(world.TeacherID, world.RollOfFriday), http.StatusOK, "")
	world.WantParts(t, s.Page(world.AdminID, "/admin/groups/1"), `name="pick.2"`)

	undated := s.Posted("/admin/groups/1/handover", "as=teacher&pick.2=on&handover=", http.StatusBadRequest)
	world.WantParts(t, undated, `id="remove-teachers" open`, `id="wrong-handover"`)
	s.Form(world.AdminID, "/admin/groups/1/handover", "as=teacher&pick.2=on&handover=2026-11-01", http.StatusSeeOther)
	s.Want(s.Get(world.TeacherID, world.RollOfFriday), http.StatusForbidden, "")
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/groups/1"), `name="pick.2"`)
}

func TestHandoverNeverReachesIntoAClosedMonth(t *testing.T) {
	t.Parallel()
	s := newSchoolWithWrongTeacher(t)
	s.CloseNovember()
	for path, form := range map[string]string{
		"/admin/groups/handover":   "was.1=2&head.1=1&handover=2026-11-30",
		"/admin/groups/1/handover": "as=teacher&pick.2=on&handover=2026-10-15",
	} {
		world.WantParts(t, s.Posted(path, form, http.StatusBadRequest), "a date after the closed months")
	}
	wantTeachersOn(s, "2026-12-01", "[2]")

	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=1&handover=2026-12-01", http.StatusSeeOther)
	wantTeachersOn(s, "2026-11-30", "[2]")
	wantTeachersOn(s, "2026-12-01", "[1]")
}

func TestNewPupilsFirstDayIsNotFoldedAway(t *testing.T) {
	t.Parallel()
	page := world.NewSchool(t).Page(world.AdminID, "/admin/people/new")
	world.WantParts(t, world.Between(t, page, `name="class"`, "<details"), `name="first_day"`)
}

func TestAddToTheClassMeansTheSameForEveryDate(t *testing.T) {
	t.Parallel()
	const path = "/admin/groups/2/join"
	for _, since := range []string{world.LastFriday, world.Monday, world.Tuesday} {
		for answer, staying := range map[string][]uint64{"leave": {world.BudiID}, "stay": {world.AniID, world.BudiID}} {
			s := world.NewSchool(t)
			form := "as=member&past_since=" + world.LastFriday + "&since=" + since + "&others.3=" + answer
			asked := s.Posted(path, form+"&who=Ani%0ABudi", http.StatusUnprocessableEntity)
			world.WantParts(t, world.WordsOf(asked), "Already in another class", "Ani · X-1", "Budi · X-1")

			s.Form(world.AdminID, path, form+"&who=Ani", http.StatusSeeOther)
			s.WantPupilsOn(1, world.Friday, staying...)
			s.WantPupilsOn(2, world.Friday, world.AniID, world.CitraID)
		}
	}
}

func TestTeacherBecomesAPupilOnlyAfterAQuestion(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const form = "as=member&who=guru@sekolah.test"
	asked := s.Form(world.AdminID, "/admin/groups/2/join", form, http.StatusUnprocessableEntity)
	world.WantParts(t, string(asked.Bytes), `name="confirmed"`)
	world.WantNone(t, s.Page(world.AdminID, "/admin/groups/2?date="+s.Day(0)), "guru@sekolah.test")

	s.Form(world.AdminID, "/admin/groups/2/join", form+"&confirmed=true", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, "/admin/groups/2?date="+s.Day(0)), "guru@sekolah.test")
}

func TestWrongMemberIsRemovedFromTheStartExceptInClosedMonths(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock("2026-12-03", "09:00")
	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	world.WantParts(t, s.Page(world.AdminID, "/admin/groups/2?date=2026-11-30"), "Citra")

	const confirmed = "past_since=2026-11-01&out_since="
	world.WantParts(t, s.Posted("/admin/groups/1/leave", confirmed+"2026-11-01&pick.3=on", http.StatusOK), "1 Dec 2026")
	s.Form(world.AdminID, "/admin/groups/1/leave", confirmed+"2026-12-01&pick.3=on", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, "/admin/groups/1?date=2026-11-30"), "Ani")
	world.WantNone(t, s.Page(world.AdminID, "/admin/groups/1?date=2026-12-01"), "Ani")

	s.Form(world.AdminID, "/admin/groups/2/leave", confirmed+"2026-11-01&pick.5=on", http.StatusSeeOther)
	world.WantNone(t, s.Page(world.AdminID, "/admin/groups/2?date=2026-11-30"), "Citra")
}

func TestHomeroomTeacherReplacesTheCardAndThePasswordOfOwnPupilsOnly(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)
	lost := s.PrintedCode(world.AniID)

	world.WantParts(t, s.Page(world.TeacherID, "/people/3/days/"+s.Day(0)), `href="/people/3/card"`)
	s.Form(world.TeacherID, "/people/3/card", "", http.StatusSeeOther)
	s.WantCard("07:00", lost, "unknown 07:00")
	s.WantCard("07:01", s.PrintedCode(world.AniID), "in 07:01 Ani · X-1")

	_, password := s.MakeSlip(world.TeacherID, world.AniID)
	signedIn := s.SignIn(world.Emails[world.AniID], password)
	world.WantParts(t, string(signedIn.Bytes), `"must_change_password":true`)
	events := string(s.Must(world.AdminID, "GET /logs?limit=200", "").Bytes)
	world.WantParts(t, events, `"user.password_set"`, `"principal":"user:2"`)
	world.WantNone(t, events, password)

	// An administrator who is a member of the class stays out of reach, like the pupil of another class.
	s.Must(world.AdminID, "PATCH /groups/1", `{"add_members":[1]}`)
	for _, path := range []string{"/people/1/password", "/people/1/card", "/people/5/password", "/people/5/card"} {
		s.Form(world.TeacherID, path, "", http.StatusForbidden)
	}
}
