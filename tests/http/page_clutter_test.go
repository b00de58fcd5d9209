package http_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestOverviewListsCheckInsWithoutAChart(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)

	page := s.Page(world.AdminID, "/dashboard")
	world.WantParts(t, page, `<section class="card" id="arrivals">`)
	world.WantAbsent(t, page, `id="minutes"`)
}

func TestHomesAndDeskShowTheDateOnce(t *testing.T) {
	t.Parallel()
	onlyPrinted := regexp.MustCompile(`<p class="printed">.*?</p>`)
	s := world.NewSchool(t)
	for _, page := range []struct {
		who  int
		path string
	}{
		{world.AdminID, "/admin"}, {world.AdminID, "/dashboard"}, {world.AdminID, "/desk"},
		{world.TeacherID, "/?later=true"},
	} {
		words := world.WordsOf(onlyPrinted.ReplaceAllString(s.Page(page.who, page.path), ""))
		top, _, hasTime := strings.Cut(words, "As of")
		if n := strings.Count(top, "23 Nov"); n != 1 || !hasTime {
			t.Errorf("%s has the date %d times before the time of its data: %s", page.path, n, words)
		}
	}
}

func TestDeskAsksForNoRollCallThatTheGateReplaces(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
		s.Must(pupil, "POST /checkins", `{"type":"in"}`)
	}
	s.SetClock(world.Monday, "08:00")

	world.WantAbsent(t, s.Page(world.AdminID, "/desk"), `id="uncalled"`, `id="untaken"`)
}

func TestCardPasswordAndSlipShareOneRow(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	before, row, _ := strings.Cut(s.Page(world.TeacherID, "/people/3/days/"+world.Monday), `<details id="slips">`)

	parts := []string{`/card"`, `id="reset"`, "/links"}
	world.WantParts(t, row, parts...)
	world.WantAbsent(t, before, parts...)
}

func TestPupilWithAMachinePINLacksNoCard(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.WantWords(world.TeacherID, "/people/3/days/"+world.Monday, "Card Not made yet")

	s.Must(world.AdminID, "PUT /users/3/identifiers/machine_pin", `{"value":"17"}`)
	s.WantWords(world.TeacherID, "/people/3/days/"+world.Monday, "Card Uses another card or a machine PIN")
}

func TestPupilWhoIsPresentGetsASmallCheckInButton(t *testing.T) {
	t.Parallel()
	const small = `class="taps arrived"`
	s := world.NewSchool(t)
	s.Node.SetUp(t, settings.CheckOut.Put(false))
	world.WantAbsent(t, s.Page(world.AniID, "/"), small)

	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	world.WantParts(t, s.Page(world.AniID, "/"), small, `id="tap-in"`)
}

func TestNoTabRepeatsTheSearchForAPupil(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, path := range []string{"/at-risk", "/weeks", "/pupils"} {
		world.WantAbsent(t, s.Page(world.AdminID, path), `href="/pupils"`)
	}
}
