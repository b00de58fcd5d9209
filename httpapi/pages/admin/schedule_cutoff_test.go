package admin_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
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

func TestEachFormOfHoursMovesAnUnchangedCutOffAndRefusesAnEarlyOne(t *testing.T) {
	t.Parallel()
	const own = "/admin/hours/own?group_id=1"
	for name, c := range map[string]struct{ page, action, prefix, fields, saved string }{
		"calendar": {
			"/admin/calendar/new", "/admin/calendar", "", "&name=Ramadan&kind=hours&pick.1=on&first=" + world.Tuesday,
			"Ramadan · X-1 · Tuesday, 24 November 2026",
		},
		"week":  {"/admin/schedule", "/admin/schedule", "", "", "from 23 Nov 2026"},
		"own":   {own, own, "1.", "", "X-1 · from 24 Nov 2026"},
		"today": {"/desk", "/desk/hours", "", "&name=Banjir", "Banjir · Monday, 23 November 2026"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := world.NewSchool(t)
			day := `[{"start":"07:00","absent_from":"07:45","end":"14:15"}]`
			s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, day)+`}`)
			before := s.Node.Proposals()

			sent := hoursFormOn(t, s.Page(world.AdminID, c.page), c.prefix+"start=08.00"+c.fields)
			moved := string(s.Submit(world.AdminID, c.action, sent, http.StatusOK).Bytes)
			world.WantParts(t, moved, "has moved to 08:45", `value="08:45"`)

			early := hoursFormOn(t, moved, c.prefix+"absent_from=08.10")
			refused := s.Submit(world.AdminID, c.action, early, http.StatusBadRequest)
			world.WantParts(t, string(refused.Bytes), `id="wrong-`+c.prefix+`absent_from"`, `value="08.10"`)

			// With JavaScript, the form lacks the field shown.
			old := hoursFormOn(t, moved, fmt.Sprintf("%sabsent_from=08:00&%[1]sshown=", c.prefix))
			s.Submit(world.AdminID, c.action, old, http.StatusBadRequest)
			if s.Node.Proposals() != before {
				t.Error("something was saved")
			}

			saved := s.Submit(world.AdminID, c.action, hoursFormOn(t, moved, ""), http.StatusSeeOther)
			world.WantParts(t, s.MessageAfter(world.AdminID, saved), c.saved,
				"08:00–14:15 · late from 08:11 · absent from 08:45")
		})
	}
}

func TestTypedCutOffStaysAndALongerToleranceMovesAnUnchangedOne(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	desk := s.Page(world.AdminID, "/desk")
	moved := s.Submit(world.AdminID, "/desk/hours", hoursFormOn(t, desk, "name=Hujan&tolerance=90"), http.StatusOK)
	world.WantParts(t, string(moved.Bytes), "has moved to 08:31")

	typed := hoursFormOn(t, desk, "name=Hujan&start=07.30&absent_from=08.15")
	for range 2 {
		s.Submit(world.AdminID, "/desk/hours", typed, http.StatusSeeOther)
	}
	s.WantWords(world.AdminID, "/desk", "07:30–14:15 · late from 07:41 · absent from 08:15")
	s.Want(s.Send(world.AdminID, "GET /special-days/2", ""), http.StatusNotFound, "")
}

func TestHomeNamesEarlyCutOffsOfComingDaysUntilTheyAreEdited(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const early = `[{"start":"08:00","absent_from":"08:00","end":"11:00"}]`
	const entry = `{"name":%q,"first":%q,"kind":"hours","sessions":` + early + `}`
	notice := texttest.Phrase(t, "cutoff.early", "absence begins too early")
	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(entry, "Lalu", world.LastFriday))
	s.WantWords(world.AdminID, "/admin", "!"+notice)

	s.Must(world.AdminID, "POST /special-days", fmt.Sprintf(entry, "Ramadan", world.Tuesday))
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom("2026-12-07", early)+`}`)
	s.Must(world.AdminID, "POST /schedules", `{"name":"Siang",`+world.WeekFrom(world.Monday, early)+`}`)
	s.Must(world.AdminID, "POST /assignments", `{"group_id":2,"schedule_id":2,"since":"2026-11-30"}`)
	s.WantWords(world.AdminID, "/admin",
		"Ramadan: "+notice+" From 24 Nov 2026: absent at 08:00, but on time until 08:10.",
		"School hours: "+notice+" From 7 Dec 2026", "X-2: "+notice+" From 30 Nov 2026")

	const edit = "/admin/calendar/entries/2"
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `href="`+edit+`"`)
	moved := s.Submit(world.AdminID, edit, hoursFormOn(t, s.Page(world.AdminID, edit), ""), http.StatusOK)
	s.Submit(world.AdminID, edit, hoursFormOn(t, string(moved.Bytes), ""), http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin", "!Ramadan: "+notice)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /special-days/2", "").Bytes), `"absent_from":"09:00"`)
}
