package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// makeSlip resets a user's password, and returns what the slip shows.
func (s school) makeSlip(who int, user any) (login, password string) {
	s.t.Helper()
	r := s.form(who, fmt.Sprint("/people/", user, "/password"), "", http.StatusOK)
	values := regexp.MustCompile(`<dd>(.*?)</dd>`).FindAllStringSubmatch(string(r.body), -1)
	if len(values) != 2 || r.Header.Get("Cache-Control") != "no-store" {
		s.t.Fatalf("want one slip that is not cached: %v %s", r.Header, r.body)
	}
	return values[0][1], values[1][1]
}

func TestPersonPageHasTheRowsThatTheViewerMayUse(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const day = "/people/3/days/" + monday
	shared := []string{
		day + `?leave=sick"`, day + `/corrections"`, `"/people/3/guardians"`, `"/people/3/card"`,
		`"/people/3/password"`, `"/groups/1/links?user_id=3"`,
	}
	for _, path := range []string{day, "/admin/people/3"} {
		page := s.page(adminID, path)
		wantParts(t, page, shared...)
		wantParts(t, page, `action="/admin/people/3"`, `"/admin/people/3/class"`, `"/admin/people/3/active"`)
		wantNone(t, page, " open>", `type="password"`)
	}

	page := s.page(teacherID, day)
	wantParts(t, page, shared...)
	wantNone(t, page, `"/admin/`, emails[aniID])
}

func TestPasswordSlipCreatesAMissingUserNameOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, want := range []string{"guru.contoh", "guru.contoh2"} {
		id := s.must(adminID, "POST /users", `{"name":"Dra. Guru Contoh","role":"teacher"}`).at("id")
		s.form(teacherID, fmt.Sprint("/people/", id, "/password"), "", http.StatusForbidden)
		s.must(adminID, fmt.Sprint("POST /users/", id, "/password"), `{"password":"`+soundPhrase+`"}`)
		s.wantWords(adminID, fmt.Sprint("/admin/people/", id), "no user name")

		first, old := s.makeSlip(adminID, id)
		login, password := s.makeSlip(adminID, id)
		if first != want || login != want {
			t.Errorf("the user names are %s and %s, want %s", first, login, want)
		}
		s.wantPage(s.signIn(login, password), http.StatusOK, `"must_change_password":true`)
		s.wantPage(s.signIn(login, old), http.StatusUnauthorized)
	}
}

func TestNoPasswordSlipForOneselfOrAnInactiveUser(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /users/3", `{"active":false}`)
	for _, person := range []string{"/people/1", "/people/3"} {
		wantNone(t, s.page(adminID, "/admin"+person), person+"/password")
		s.form(adminID, person+"/password", "", http.StatusForbidden)
	}
}

func TestTakenIdentifierNamesItsOwner(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const owner = `href="/admin/people/3" target="_blank">Ani</a>`
	s.form(adminID, "/admin/people/3", "nis=0471&machine_pin=9", http.StatusSeeOther)
	for _, field := range []string{"nis=0471", "login=0471", "machine_pin=9", "email=" + emails[aniID]} {
		for _, path := range []string{"/admin/people", "/admin/people/4"} {
			r := s.form(adminID, path, "name=Baru&role=student&"+field, http.StatusConflict)
			wantParts(t, string(r.body), owner, `value="Baru"`)
		}
	}

	respelled := s.form(adminID, "/admin/people", "name=Ani&role=student&nis=471", http.StatusConflict)
	wantParts(t, string(respelled.body), owner)
}

func TestNewPupilIsOfferedACardUntilItExists(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	next := s.form(adminID, "/admin/people", "name=Baru&role=student", http.StatusSeeOther).Header.Get("Location")
	page := s.page(adminID, next)
	offer := regexp.MustCompile(`id="first-card" method="post" action="(.*?)"`).FindStringSubmatch(page)
	if offer == nil {
		t.Fatal("no card is offered")
	}

	card := s.form(adminID, offer[1], "", http.StatusSeeOther).Header.Get("Location")
	wantParts(t, s.page(adminID, card), `class="idcard"`, "Baru")
	wantNone(t, s.page(adminID, next), "first-card")
}

func TestSemesterOfAPersonIncludesEarlierTotalsAndOnlyVisibleDays(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const day = "/people/3/days/" + monday
	s.must(teacherID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":7}`)
	s.form(teacherID, day+"/notes", otherDates+"code=sick&first="+monday+"&last="+tuesday, http.StatusSeeOther)
	s.wantWords(teacherID, day, "This semester 8 sick", "!"+texttest.Phrase(t, "day.semester.extract", "Only the days"))

	s.form(adminID, "/admin/people/3/class", "class=2&on="+tuesday, http.StatusSeeOther)
	s.setClock(tuesday, "15:00")
	s.wantWords(adminID, day, "This semester 9 sick", "!"+texttest.Phrase(t, "day.semester.extract", "Only the days"))
	s.wantWords(teacherID, day, "This semester 8 sick", "Only the days that you may see")
}

func TestArrivalOfAPupilWhoWentHomeIllIsLabelled(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const day = "/people/3/days/" + tuesday
	s.setClock(tuesday, "06:45")
	s.form(teacherID, "/people/3/check-in", "type=in&date="+tuesday+"&back="+day, http.StatusSeeOther)
	s.wantWords(teacherID, day, "Present 06:45")

	s.setClock(tuesday, "08:00")
	s.form(teacherID, day+"/departures", "form=sent_home", http.StatusSeeOther)
	s.wantWords(teacherID, day, "Sick · arrived 06:45")
}

func TestClassPageOpensOnlyTheRefusedForm(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantNone(t, s.page(adminID, "/admin/groups/1"), " open>")

	r := s.form(adminID, "/admin/groups/1/leave", "as=member&pick.3=on&out_since=x", http.StatusBadRequest)
	wantParts(t, string(r.body), `id="remove-members" open>`, `name="pick.3" value="on" checked`)
	wantNone(t, string(r.body), `id="join" open>`, `name="pick.4" value="on" checked`)
}
