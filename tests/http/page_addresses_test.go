package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// foreignParams are parameters that no page knows: usual, repeated, empty and badly encoded ones.
const foreignParams = "fbclid=AbC123&utm_source=ig&utm_source=fb&igsh&=&gclid=%zz&%zz=1&si=a;b&mc=%ff"

// addScatteredPupils adds pupils with the ids 7 and up to in turn, as a list in the order of names does.
func addScatteredPupils(s world.School, pupils int) {
	s.T.Helper()
	var users []attendance.Body
	var classes [2][]uint64
	for i := range pupils {
		name := fmt.Sprintf("Siswa X-%d-%d", i%2+1, i)
		users = append(users, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
		classes[i%2] = append(classes[i%2], uint64(world.GoneID+1+i))
	}
	s.Node.SetUpAll(s.T, users...)
	for i, members := range classes {
		s.Node.SetUp(s.T, attendance.PutGroup{GroupID: uint64(i + 1), AddMembers: members})
	}
}

func TestButtonsPrintAClassWhoseIDsAreScattered(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const classSize = 40
	addScatteredPupils(s, 2*classSize)
	press := func(who int, page, path, want, other string) {
		t.Helper()
		action := regexp.MustCompile(`action="(` + path + `(\?[^"]*)?)"`).FindStringSubmatch(s.Page(who, page))
		if action == nil {
			t.Fatalf("%s has no button for %s", page, path)
		}
		to := s.Form(who, html.UnescapeString(action[1]), "", http.StatusSeeOther).Header.Get("Location")
		printed := world.WordsOf(s.Page(who, to))
		if got := strings.Count(printed, want); got < classSize || strings.Contains(printed, other) {
			t.Errorf("%s names %q %d times, and must not name %q: %s", to, want, got, other, printed)
		}
	}

	press(world.AdminID, "/admin/groups", world.PrintPage, "Siswa X-1", "Siswa X-2")
	press(world.AdminID, "/admin/groups", "/admin/cards/print", "Siswa X-2", "Siswa X-1")
	press(world.TeacherID, "/groups/1/links", "/groups/1/links", "Siswa X-1", "Siswa X-2")
	press(world.AdminID, "/admin/groups", "/admin/links", "Siswa X-2", "Siswa X-1")
	for _, path := range []string{world.PrintPage + "/replace-all", "/groups/1/links/replace-all"} {
		press(world.AdminID, path, path, "Siswa X-1", "Siswa X-2")
	}
}

func TestQueueIsFilteredByALongReason(t *testing.T) {
	t.Parallel()
	world.NewSchool(t).Page(world.AdminID,
		"/admin/queue?reason="+url.QueryEscape(strings.Repeat("cannot connect: ", 20)))
}

func TestPagesIgnoreUnknownParameters(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.PairKiosk()
	for who, paths := range map[int][]string{
		0:               {"/?", "/guide?", "/family?k=" + world.AnisLink.Code() + "&"},
		world.AniID:     {"/?", "/history?date=" + world.Monday + "&"},
		world.TeacherID: {"/?", "/groups/1/links?"},
		world.AdminID:   {world.PrintPage + "?only=3-4&", "/admin/people/import/template?"},
		world.KioskID:   {"/kiosk?"},
	} {
		for _, path := range paths {
			s.Page(who, path+foreignParams)
		}
	}
	mother.Open(world.AnisPage+"?"+foreignParams, http.StatusOK, "Ani X-1")

	s.Form(world.AdminID, world.PrintPage+"?only=3-3&"+foreignParams, "", http.StatusSeeOther)
	if s.PrintedCode(world.AniID) == "" || s.PrintedCode(world.BudiID) != "" {
		t.Error("the form did not make the card of Ani alone")
	}
	s.SetClock("2026-12-01", "09:00")
	const november = "/recap?month=2026-11&group_id=1&"
	s.Form(world.AdminID, november+"view=summary", "anyway=true", http.StatusBadRequest)
	s.Form(world.AdminID, november+foreignParams, "anyway=true", http.StatusSeeOther)
}

func TestBadValuesOfKnownParametersAndUnknownOnesOfTheAPIAreRefused(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, path := range []string{
		"/records?date=x", "/records?date=%zz", "/records?q=a&q=b", "/records?q=a;b",
		world.PrintPage + "?only=%zz", world.PrintPage + "?only=3-3&only=4-4", world.PrintPage + "?only=~2",
	} {
		s.Want(s.Get(world.AdminID, path+"&fbclid=1"), http.StatusBadRequest, "")
	}
	s.Want(s.Get(world.AdminID, "/api/v1/users?fbclid=1"), http.StatusBadRequest, "invalid_query")
}
