package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// addPupils adds pupils, and returns their ids as a JSON array.
func (s school) addPupils(active bool, names ...string) string {
	s.t.Helper()
	var added []string
	for _, name := range names {
		r := s.must(adminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student","active":%t}`, name, active))
		added = append(added, fmt.Sprint(r.doc["id"]))
	}
	return "[" + strings.Join(added, ",") + "]"
}

// wantOrder checks that a text has some parts in an order.
func wantOrder(t *testing.T, what, text string, parts ...string) {
	t.Helper()
	text = html.UnescapeString(text)
	last := -1
	for _, part := range parts {
		at := strings.Index(text, part)
		if at <= last {
			t.Errorf("%s: %q is missing or too early; want %q", what, part, parts)
			return
		}
		last = at
	}
}

func reversed(names []string) []string {
	names = slices.Clone(names)
	slices.Reverse(names)
	return names
}

func TestEveryListHasOneOrderOfNames(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "07:05")
	pupils := []string{"adi nugraha", "Ahmad Fauzi", "ANDI SAPUTRA", "Élodie Roux", "Mahmud", "Ma'ruf", "ZAKI AKBAR"}
	s.must(adminID, "POST /groups/1/join", `{"since":"2026-11-01","users":`+s.addPupils(true, reversed(pupils)...)+`}`)
	for _, path := range []string{
		"/groups/1/roll-call", "/api/v1/recap?group_id=1", "/admin/groups/1", "/admin/people", "/admin/cards/1",
	} {
		wantOrder(t, path, s.page(adminID, path), pupils...)
	}

	classes := []string{"VIIA", "Kelas 7B", "VIIIA", "IXA", "X-3", "X-10"}
	for _, name := range reversed(classes) {
		members := s.addPupils(true, "P")
		s.must(adminID, "POST /groups", fmt.Sprintf(`{"name":%q,"kind":"class","members":%s}`, name, members))
	}
	for _, path := range []string{
		"/admin/groups", "/admin/tokens", "/admin/calendar/new", "/admin/promotion", "/api/v1/recap",
	} {
		wantOrder(t, path, s.page(adminID, path), classes...)
	}
	choice := regexp.MustCompile(`(?s)<label[^>]*>VIIA\b.*?</select>`).FindString(s.page(adminID, "/admin/promotion"))
	wantParts(t, choice, "selected>VIIIA<")
	wantParts(t, s.page(adminID, "/api/v1/groups?q=7a"), `"VIIA"`)
}

func TestPagesByNameHaveEveryoneOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	var bodies []attendance.Body
	var want []string
	for i := range 120 {
		want = append(want, fmt.Sprintf("Zz %03d", i))
		bodies = append(bodies, attendance.PutGroup{Name: want[i], Kind: attendance.Class},
			attendance.PutUser{Name: want[i], Role: attendance.Student, Active: new(true)})
	}
	slices.Reverse(bodies)
	s.node.setUpAll(t, bodies...)
	s.addPupils(false, "Aa Zz 999")

	next, name := regexp.MustCompile(`href="([^"]*cursor=[^"]*)"`), regexp.MustCompile(`(Zz \d+)</strong>`)
	for path, want := range map[string][]string{"/admin/groups": want, "/admin/people": append(want, "Zz 999")} {
		var got []string
		for link := []string{"", path + "?q=zz"}; link != nil; {
			page := s.page(adminID, html.UnescapeString(link[1]))
			for _, row := range name.FindAllStringSubmatch(page, -1) {
				got = append(got, row[1])
			}
			link = next.FindStringSubmatch(page)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has %q", path, got)
		}
	}
}

func TestSearchFindsActivePeopleFirstAndAlways(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.setClock(monday, "07:05")
	s.addPupils(false, append(slices.Repeat([]string{"Siti"}, 21), "Rahmat")...)
	s.addPupils(true, "Siti Aminah", "Rahmat Hidayat", "Citra Lestari", "Ma’ruf  Élan", "Abdul Rahmatullah", "Arahmat")
	s.must(adminID, "PUT /users/6/identifiers/login", `{"value":"lestari"}`) // of someone who has left
	s.must(adminID, "PUT /users/5/identifiers/login", `{"value":"aminah"}`)
	for text, want := range map[string][]string{
		"Siti": {"Siti Aminah"}, "rahmat": {"Abdul Rahmatullah", "Rahmat Hidayat", "Arahmat"},
		"Citra": {"Citra X-2", "Citra Lestari"}, "lestari": {"Citra Lestari"}, "aminah": {"Citra X-2", "Siti Aminah"},
		"maruf elan": {"Ma’ruf Élan"}, "MA'RUF\u00a0ÉL": {"Ma’ruf Élan"}, "#5": {"Citra X-2"}, "'": nil,
	} {
		var rows []string
		for _, row := range rowPattern.FindAllStringSubmatch(s.page(teacherID, "/desk?q="+url.QueryEscape(text)), -1) {
			if strings.HasPrefix(row[1], "found-") {
				rows = append(rows, wordsOf(row[2]))
			}
		}
		if !slices.EqualFunc(rows, want, strings.HasPrefix) {
			t.Errorf("%q finds %q, want %q", text, rows, want)
		}
	}

	// A form asks instead of adding the one who has left.
	asked := s.form(adminID, "/admin/groups/1/join", "as=member&who=Siti", http.StatusUnprocessableEntity)
	wantParts(t, string(asked.body), "Siti Aminah")
}
