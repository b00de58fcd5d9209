package http_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
)

func TestOverviewListsCheckInsWithoutAChart(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(aniID, "POST /checkins", `{"type":"in"}`)

	page := s.page(adminID, "/dashboard")
	wantParts(t, page, `<section class="card" id="arrivals">`)
	wantAbsent(t, page, `id="minutes"`)
}

func TestHomesAndDeskShowTheDateOnce(t *testing.T) {
	t.Parallel()
	onlyPrinted := regexp.MustCompile(`<p class="printed">.*?</p>`)
	s := newSchool(t)
	for _, page := range []struct {
		who  int
		path string
	}{{adminID, "/admin"}, {adminID, "/dashboard"}, {adminID, "/desk"}, {teacherID, "/?later=true"}} {
		words := wordsOf(onlyPrinted.ReplaceAllString(s.page(page.who, page.path), ""))
		top, _, hasTime := strings.Cut(words, "As of")
		if n := strings.Count(top, "23 Nov"); n != 1 || !hasTime {
			t.Errorf("%s has the date %d times before the time of its data: %s", page.path, n, words)
		}
	}
}

func TestDeskAsksForNoRollCallThatTheGateReplaces(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, pupil := range []int{aniID, budiID, citraID} {
		s.must(pupil, "POST /checkins", `{"type":"in"}`)
	}
	s.setClock(monday, "08:00")

	wantAbsent(t, s.page(adminID, "/desk"), `id="uncalled"`, `id="untaken"`)
}

func TestCardPasswordAndSlipShareOneRow(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	before, row, _ := strings.Cut(s.page(teacherID, "/people/3/days/"+monday), `<details id="slips">`)

	parts := []string{`/card"`, `id="reset"`, "/links"}
	wantParts(t, row, parts...)
	wantAbsent(t, before, parts...)
}

func TestPupilWithAMachinePINLacksNoCard(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.wantWords(teacherID, "/people/3/days/"+monday, "Card Not made yet")

	s.must(adminID, "PUT /users/3/identifiers/machine_pin", `{"value":"17"}`)
	s.wantWords(teacherID, "/people/3/days/"+monday, "Card Uses another card or a machine PIN")
}

func TestPupilWhoIsPresentGetsASmallCheckInButton(t *testing.T) {
	t.Parallel()
	const small = `class="taps arrived"`
	s := newSchool(t)
	s.node.setUp(t, settings.CheckOut.Put(false))
	wantAbsent(t, s.page(aniID, "/"), small)

	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	wantParts(t, s.page(aniID, "/"), small, `id="tap-in"`)
}

func TestNoTabRepeatsTheSearchForAPupil(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, path := range []string{"/at-risk", "/weeks", "/pupils"} {
		wantAbsent(t, s.page(adminID, path), `href="/pupils"`)
	}
}
