package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var (
	formControl = regexp.MustCompile(`<input [^>]*>`)
	controlPart = regexp.MustCompile(` (name|value|type)="([^"]*)"`)
	chosenKind  = regexp.MustCompile(`<option value="hours" selected`)
)

// hoursFormOn returns what a browser without JavaScript sends from the form of hours on a page, with some fields
// changed. An empty change removes a field.
func hoursFormOn(t testing.TB, page, changes string) string {
	t.Helper()
	v := make(url.Values)
	for form := range strings.SplitSeq(page, "<form") {
		if !strings.Contains(form, `absent_from"`) {
			continue
		}
		for _, control := range formControl.FindAllString(form, -1) {
			parts := make(map[string]string)
			for _, part := range controlPart.FindAllStringSubmatch(control, -1) {
				parts[part[1]] = html.UnescapeString(part[2])
			}
			if parts["type"] != "checkbox" || strings.Contains(control, " checked") {
				v.Set(parts["name"], parts["value"])
			}
		}
		if chosenKind.MatchString(form) {
			v.Set("kind", "hours")
		}
	}

	changed, err := url.ParseQuery(changes)
	if err != nil || len(v) == 0 {
		t.Fatalf("no form of hours, or %v: %s", err, page)
	}
	for name := range changed {
		v.Set(name, changed.Get(name))
		if v.Get(name) == "" {
			v.Del(name)
		}
	}
	return v.Encode()
}

// submit sends a form in English, and checks the status of the response.
func (s school) submit(who int, path, body string, status int) reply {
	s.t.Helper()
	r := s.do(who, "POST", path, body, "Content-Type", formMedia, "Accept-Language", "en")
	s.want(r, status, "")
	return r
}

// messageAfter returns the success message of a form.
func (s school) messageAfter(who int, r reply) string {
	s.t.Helper()
	_, message, _ := strings.Cut(string(s.follow(who, r).body), `<p class="done" role="status"`)
	message, _, _ = strings.Cut(message, "</p>")
	return wordsOf("<p" + message)
}

func TestEachFormOfHoursMovesAnUnchangedCutOffAndRefusesAnEarlyOne(t *testing.T) {
	t.Parallel()
	const own = "/admin/hours/own?group_id=1"
	for name, c := range map[string]struct{ page, action, prefix, fields, saved string }{
		"calendar": {
			"/admin/calendar/new", "/admin/calendar", "", "&name=Ramadan&kind=hours&pick.1=on&first=" + tuesday,
			"Ramadan · X-1 · Tuesday, 24 November 2026",
		},
		"week":  {"/admin/schedule", "/admin/schedule", "", "", "from 23 Nov 2026"},
		"own":   {own, own, "1.", "", "X-1 · from 24 Nov 2026"},
		"today": {"/desk", "/desk/hours", "", "&name=Banjir", "Banjir · Monday, 23 November 2026"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSchool(t)
			day := `[{"start":"07:00","absent_from":"07:45","end":"14:15"}]`
			s.must(adminID, "PATCH /schedules/1", `{`+weekFrom(monday, day)+`}`)
			before := s.node.proposals()

			sent := hoursFormOn(t, s.page(adminID, c.page), c.prefix+"start=08.00"+c.fields)
			moved := string(s.submit(adminID, c.action, sent, http.StatusOK).body)
			wantParts(t, moved, "has moved to 08:45", `value="08:45"`)

			early := hoursFormOn(t, moved, c.prefix+"absent_from=08.10")
			refused := s.submit(adminID, c.action, early, http.StatusBadRequest)
			wantParts(t, string(refused.body), `id="wrong-`+c.prefix+`absent_from"`, `value="08.10"`)

			// With JavaScript, the form lacks the field shown.
			old := hoursFormOn(t, moved, fmt.Sprintf("%sabsent_from=08:00&%[1]sshown=", c.prefix))
			s.submit(adminID, c.action, old, http.StatusBadRequest)
			if s.node.proposals() != before {
				t.Error("something was saved")
			}

			saved := s.submit(adminID, c.action, hoursFormOn(t, moved, ""), http.StatusSeeOther)
			wantParts(t, s.messageAfter(adminID, saved), c.saved, "08:00–14:15 · late from 08:11 · absent from 08:45")
		})
	}
}

func TestTypedCutOffStaysAndALongerToleranceMovesAnUnchangedOne(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	desk := s.page(adminID, "/desk")
	moved := s.submit(adminID, "/desk/hours", hoursFormOn(t, desk, "name=Hujan&tolerance=90"), http.StatusOK)
	wantParts(t, string(moved.body), "has moved to 08:31")

	typed := hoursFormOn(t, desk, "name=Hujan&start=07.30&absent_from=08.15")
	for range 2 {
		s.submit(adminID, "/desk/hours", typed, http.StatusSeeOther)
	}
	s.wantWords(adminID, "/desk", "07:30–14:15 · late from 07:41 · absent from 08:15")
	s.want(s.send(adminID, "GET /special-days/2", ""), http.StatusNotFound, "")
}

func TestHomeNamesEarlyCutOffsOfComingDaysUntilTheyAreEdited(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const early = `[{"start":"08:00","absent_from":"08:00","end":"11:00"}]`
	const entry = `{"name":%q,"first":%q,"kind":"hours","sessions":` + early + `}`
	notice := texttest.Phrase(t, "cutoff.early", "absence begins too early")
	s.must(adminID, "POST /special-days", fmt.Sprintf(entry, "Lalu", lastFriday))
	s.wantWords(adminID, "/admin", "!"+notice)

	s.must(adminID, "POST /special-days", fmt.Sprintf(entry, "Ramadan", tuesday))
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom("2026-12-07", early)+`}`)
	s.must(adminID, "POST /schedules", `{"name":"Siang",`+weekFrom(monday, early)+`}`)
	s.must(adminID, "POST /assignments", `{"group_id":2,"schedule_id":2,"since":"2026-11-30"}`)
	s.wantWords(adminID, "/admin",
		"Ramadan: "+notice+" From 24 Nov 2026: absent at 08:00, but on time until 08:10.",
		"School hours: "+notice+" From 7 Dec 2026", "X-2: "+notice+" From 30 Nov 2026")

	const edit = "/admin/calendar/entries/2"
	wantParts(t, s.page(adminID, "/admin"), `href="`+edit+`"`)
	moved := s.submit(adminID, edit, hoursFormOn(t, s.page(adminID, edit), ""), http.StatusOK)
	s.submit(adminID, edit, hoursFormOn(t, string(moved.body), ""), http.StatusSeeOther)
	s.wantWords(adminID, "/admin", "!Ramadan: "+notice)
	wantParts(t, string(s.must(adminID, "GET /special-days/2", "").body), `"absent_from":"09:00"`)
}
