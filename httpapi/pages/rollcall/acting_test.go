package rollcall_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestStandInIsToldHowToGetTheReports(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	wantRefusal := func(path, rule string) {
		t.Helper()
		r := s.Do(world.TheSubstitute, http.MethodGet, path, "", "Accept", "text/html", "Accept-Language", "en")
		s.Want(r, http.StatusForbidden, "")
		world.WantParts(t, world.WordsOf(string(r.Bytes)), texttest.English(t, "problem.forbidden."+rule))
	}
	// The JSON of a plain stand-in stays as in 0.7.0, because the SQL export verifies its old events against it.
	world.WantAbsent(t, string(s.NameBayu(world.AdminID, world.LongLeave).Bytes), "runs_class")
	s.WantWords(world.AdminID, world.DecemberOfX1, "Homeroom teacher Guru", "!Bayu")
	wantRefusal(world.DecemberOfX1, "stand_in")
	wantRefusal("/people/3/guardians", "stand_in")
	wantRefusal("/recap?group_id=2&month=2026-12", "own_groups")

	const rights = "/groups/1/stand-in/rights?date=" + world.Jan13
	world.WantParts(t, s.Page(world.AdminID, "/admin/duties"), `href="/groups/1/stand-in?date=`+world.Jan13)
	s.Form(world.TheHeadmistress, rights, "duty=2&runs_class=on", http.StatusSeeOther)
	s.Page(world.TheSubstitute, world.DecemberOfX1)
	wantRefusal("/groups/1/links", "present_class")

	s.Form(world.TheHeadmistress, rights, "duty=2", http.StatusSeeOther)
	wantRefusal(world.DecemberOfX1, "stand_in")
	s.Form(world.TheHeadmistress, rights, "duty=1&runs_class=on", http.StatusBadRequest) // her own duty as the principal
}

func TestEachFormThatNamesAStandInOffersTheChoice(t *testing.T) {
	t.Parallel()
	const days = "&first=" + world.Jan13 + "&last=" + world.Jan14
	for path, fields := range map[string]string{
		"/admin/duties":      "user_id=8&kind=stand_in&group_id=1" + days,
		"/groups/1/stand-in": "user_id=8" + days,
	} {
		for choice, runs := range map[string]bool{"": false, "&runs_class=on": true} {
			s := world.NewSmallSchool(t, true)
			world.WantParts(t, s.Page(world.AdminID, path),
				`name="runs_class" value="on" aria-describedby="about-runs-class">`)
			saved := s.Form(world.AdminID, path, fields+choice, http.StatusSeeOther)
			if duty := string(s.Must(world.AdminID, "GET /duties/2", "").Bytes); strings.Contains(duty,
				"runs_class") != runs {
				t.Errorf("the choice %q has saved %s", choice, duty)
			}
			if path == "/admin/duties" {
				page := string(s.Follow(world.AdminID, saved).Bytes)
				world.WantParts(t, page, "<strong>Bayu · X-1 · ", "13 Jan 2027 – 14 Jan 2027<")
			}
		}
	}

	s := world.NewSmallSchool(t, true)
	refused := s.Posted("/admin/duties", "user_id=8&kind=front_desk&runs_class=on"+days, http.StatusBadRequest)
	world.WantParts(t, refused, `id="wrong-kind"`, `"about-runs-class" checked>`)
}

func TestEndedStandInKeepsHerSignature(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Want(s.NameBayu(world.AdminID, world.LongLeave+`,"runs_class":true`), http.StatusCreated, "")
	world.WantParts(t, s.Page(world.TheHeadmistress, "/groups/1/stand-in"), `name="end" value="2"`)
	s.Form(world.TheHeadmistress, "/groups/1/stand-in/delete", "end=2", http.StatusSeeOther)
	s.Want(s.Get(world.TheSubstitute, world.DecemberOfX1), http.StatusForbidden, "")
	s.WantWords(world.AdminID, world.DecemberOfX1, "Acting homeroom teacher Bayu")

	// The same page is sent again two days later.
	s.SetClock(world.Jan15, "07:20")
	s.Form(world.TheHeadmistress, "/groups/1/stand-in/delete", "end=2", http.StatusSeeOther)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /duties/2", "").Bytes), `"last":"`+world.Jan12)
}
