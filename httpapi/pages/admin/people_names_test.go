package admin_test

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
	"github.com/hadir-school/hadir/tests/http/world"
)

func reversed(names []string) []string {
	names = slices.Clone(names)
	slices.Reverse(names)
	return names
}

func TestEveryListHasOneOrderOfNames(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "07:05")
	pupils := []string{"adi nugraha", "Ahmad Fauzi", "ANDI SAPUTRA", "Élodie Roux", "Mahmud", "Ma'ruf", "ZAKI AKBAR"}
	s.Must(world.AdminID, "POST /groups/1/join",
		`{"since":"2026-11-01","users":`+s.AddPupils(true, reversed(pupils)...)+`}`)
	for _, path := range []string{
		"/groups/1/roll-call", "/api/v1/recap?group_id=1", "/admin/groups/1", "/admin/people", "/admin/cards/1",
	} {
		world.WantOrder(t, path, s.Page(world.AdminID, path), pupils...)
	}

	classes := []string{"VIIA", "Kelas 7B", "VIIIA", "IXA", "X-3", "X-10"}
	for _, name := range reversed(classes) {
		members := s.AddPupils(true, "P")
		s.Must(world.AdminID, "POST /groups", fmt.Sprintf(`{"name":%q,"kind":"class","members":%s}`, name, members))
	}
	for _, path := range []string{
		"/admin/groups", "/admin/tokens", "/admin/calendar/new", "/admin/promotion", "/api/v1/recap",
	} {
		world.WantOrder(t, path, s.Page(world.AdminID, path), classes...)
	}
	choice := regexp.MustCompile(`(?s)<label[^>]*>VIIA\b.*?</select>`).
		FindString(s.Page(world.AdminID, "/admin/promotion"))
	world.WantParts(t, choice, "selected>VIIIA<")
	world.WantParts(t, s.Page(world.AdminID, "/api/v1/groups?q=7a"), `"VIIA"`)
}

func TestPagesByNameHaveEveryoneOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	var bodies []attendance.Body
	var want []string
	for i := range 120 {
		want = append(want, fmt.Sprintf("Zz %03d", i))
		bodies = append(bodies, attendance.PutGroup{Name: want[i], Kind: attendance.Class},
			attendance.PutUser{Name: want[i], Role: attendance.Student, Active: new(true)})
	}
	slices.Reverse(bodies)
	s.Node.SetUpAll(t, bodies...)
	s.AddPupils(false, "Aa Zz 999")

	next, name := regexp.MustCompile(`href="([^"]*cursor=[^"]*)"`), regexp.MustCompile(`(Zz \d+)</strong>`)
	for path, want := range map[string][]string{"/admin/groups": want, "/admin/people": append(want, "Zz 999")} {
		var got []string
		for link := []string{"", path + "?q=zz"}; link != nil; {
			page := s.Page(world.AdminID, html.UnescapeString(link[1]))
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
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.SetClock(world.Monday, "07:05")
	s.AddPupils(false, append(slices.Repeat([]string{"Siti"}, 21), "Rahmat")...)
	s.AddPupils(true, "Siti Aminah", "Rahmat Hidayat", "Citra Lestari", "Ma’ruf  Élan", "Abdul Rahmatullah", "Arahmat")
	s.Must(world.AdminID, "PUT /users/6/identifiers/login", `{"value":"lestari"}`) // of someone who has left
	s.Must(world.AdminID, "PUT /users/5/identifiers/login", `{"value":"aminah"}`)
	for text, want := range map[string][]string{
		"Siti": {"Siti Aminah"}, "rahmat": {"Abdul Rahmatullah", "Rahmat Hidayat", "Arahmat"},
		"Citra": {"Citra X-2", "Citra Lestari"}, "lestari": {"Citra Lestari"}, "aminah": {"Citra X-2", "Siti Aminah"},
		"maruf elan": {"Ma’ruf Élan"}, "MA'RUF\u00a0ÉL": {"Ma’ruf Élan"}, "#5": {"Citra X-2"}, "'": nil,
	} {
		var rows []string
		for _, row := range world.RowPattern.FindAllStringSubmatch(s.Page(world.TeacherID,
			"/desk?q="+url.QueryEscape(text)), -1) {
			if strings.HasPrefix(row[1], "found-") {
				rows = append(rows, world.WordsOf(row[2]))
			}
		}
		if !slices.EqualFunc(rows, want, strings.HasPrefix) {
			t.Errorf("%q finds %q, want %q", text, rows, want)
		}
	}

	// A form asks instead of adding the one who has left.
	asked := s.Form(world.AdminID, "/admin/groups/1/join", "as=member&who=Siti", http.StatusUnprocessableEntity)
	world.WantParts(t, string(asked.Bytes), "Siti Aminah")
}
