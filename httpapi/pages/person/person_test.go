package person_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestPersonPageHasTheRowsThatTheViewerMayUse(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const day = "/people/3/days/" + world.Monday
	shared := []string{
		day + `?leave=sick"`, day + `/corrections"`, `"/people/3/guardians"`, `"/people/3/card"`,
		`"/people/3/password"`, `"/groups/1/links?user_id=3"`,
	}
	for _, path := range []string{day, "/admin/people/3"} {
		page := s.Page(world.AdminID, path)
		world.WantParts(t, page, shared...)
		world.WantParts(t, page, `action="/admin/people/3"`, `"/admin/people/3/class"`, `"/admin/people/3/active"`)
		world.WantNone(t, page, " open>", `type="password"`)
	}

	page := s.Page(world.TeacherID, day)
	world.WantParts(t, page, shared...)
	world.WantNone(t, page, `"/admin/`, world.Emails[world.AniID])
}

func TestPasswordSlipCreatesAMissingUserNameOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, want := range []string{"guru.contoh", "guru.contoh2"} {
		id := s.Must(world.AdminID, "POST /users", `{"name":"Dra. Guru Contoh","role":"teacher"}`).At("id")
		s.Form(world.TeacherID, fmt.Sprint("/people/", id, "/password"), "", http.StatusForbidden)
		s.Must(world.AdminID, fmt.Sprint("POST /users/", id, "/password"), `{"password":"`+world.SoundPhrase+`"}`)
		s.WantWords(world.AdminID, fmt.Sprint("/admin/people/", id), "no user name")

		first, old := s.MakeSlip(world.AdminID, id)
		login, password := s.MakeSlip(world.AdminID, id)
		if first != want || login != want {
			t.Errorf("the user names are %s and %s, want %s", first, login, want)
		}
		s.WantPage(s.SignIn(login, password), http.StatusOK, `"must_change_password":true`)
		s.WantPage(s.SignIn(login, old), http.StatusUnauthorized)
	}
}

func TestNoPasswordSlipForOneselfOrAnInactiveUser(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /users/3", `{"active":false}`)
	for _, person := range []string{"/people/1", "/people/3"} {
		world.WantNone(t, s.Page(world.AdminID, "/admin"+person), person+"/password")
		s.Form(world.AdminID, person+"/password", "", http.StatusForbidden)
	}
}

func TestTakenIdentifierNamesItsOwner(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const owner = `href="/admin/people/3" target="_blank">Ani</a>`
	s.Form(world.AdminID, "/admin/people/3", "nis=0471&machine_pin=9", http.StatusSeeOther)
	for _, field := range []string{"nis=0471", "login=0471", "machine_pin=9", "email=" + world.Emails[world.AniID]} {
		for _, path := range []string{"/admin/people", "/admin/people/4"} {
			r := s.Form(world.AdminID, path, "name=Baru&role=student&"+field, http.StatusConflict)
			world.WantParts(t, string(r.Bytes), owner, `value="Baru"`)
		}
	}

	respelled := s.Form(world.AdminID, "/admin/people", "name=Ani&role=student&nis=471", http.StatusConflict)
	world.WantParts(t, string(respelled.Bytes), owner)
}

func TestNewPupilIsOfferedACardUntilItExists(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	next := s.Form(world.AdminID, "/admin/people", "name=Baru&role=student", http.StatusSeeOther).Header.Get("Location")
	page := s.Page(world.AdminID, next)
	offer := regexp.MustCompile(`id="first-card" method="post" action="(.*?)"`).FindStringSubmatch(page)
	if offer == nil {
		t.Fatal("no card is offered")
	}

	card := s.Form(world.AdminID, offer[1], "", http.StatusSeeOther).Header.Get("Location")
	world.WantParts(t, s.Page(world.AdminID, card), `class="idcard"`, "Baru")
	world.WantNone(t, s.Page(world.AdminID, next), "first-card")
}

func TestSemesterOfAPersonIncludesEarlierTotalsAndOnlyVisibleDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const day = "/people/3/days/" + world.Monday
	s.Must(world.TeacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":7}`)
	s.Form(world.TeacherID, day+"/notes", world.OtherDates+"code=sick&first="+world.Monday+"&last="+world.Tuesday,
		http.StatusSeeOther)
	s.WantWords(world.TeacherID, day, "This semester 8 sick",
		"!"+texttest.Phrase(t, "day.semester.extract", "Only the days"))

	s.Form(world.AdminID, "/admin/people/3/class", "class=2&on="+world.Tuesday, http.StatusSeeOther)
	s.SetClock(world.Tuesday, "15:00")
	s.WantWords(world.AdminID, day, "This semester 9 sick",
		"!"+texttest.Phrase(t, "day.semester.extract", "Only the days"))
	s.WantWords(world.TeacherID, day, "This semester 8 sick", "Only the days that you may see")
}

func TestArrivalOfAPupilWhoWentHomeIllIsLabelled(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const day = "/people/3/days/" + world.Tuesday
	s.SetClock(world.Tuesday, "06:45")
	s.Form(world.TeacherID, "/people/3/check-in", "type=in&date="+world.Tuesday+"&back="+day, http.StatusSeeOther)
	s.WantWords(world.TeacherID, day, "Present 06:45")

	s.SetClock(world.Tuesday, "08:00")
	s.Form(world.TeacherID, day+"/departures", "form=sent_home", http.StatusSeeOther)
	s.WantWords(world.TeacherID, day, "Sick · arrived 06:45")
}

func TestClassPageOpensOnlyTheRefusedForm(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantNone(t, s.Page(world.AdminID, "/admin/groups/1"), " open>")

	r := s.Form(world.AdminID, "/admin/groups/1/leave", "as=member&pick.3=on&out_since=x", http.StatusBadRequest)
	world.WantParts(t, string(r.Bytes), `id="remove-members" open>`, `name="pick.3" value="on" checked`)
	world.WantNone(t, string(r.Bytes), `id="join" open>`, `name="pick.4" value="on" checked`)
}
