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
)

// foreignParams are parameters that no page knows: usual, repeated, empty and badly encoded ones.
const foreignParams = "fbclid=AbC123&utm_source=ig&utm_source=fb&igsh&=&gclid=%zz&%zz=1&si=a;b&mc=%ff"

// addScatteredPupils adds pupils with the ids 7 and up to in turn, as a list in the order of names does.
func (s school) addScatteredPupils(pupils int) {
	s.t.Helper()
	var users []attendance.Body
	var classes [2][]uint64
	for i := range pupils {
		name := fmt.Sprintf("Siswa X-%d-%d", i%2+1, i)
		users = append(users, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
		classes[i%2] = append(classes[i%2], uint64(goneID+1+i))
	}
	s.node.setUpAll(s.t, users...)
	for i, members := range classes {
		s.node.setUp(s.t, attendance.PutGroup{GroupID: uint64(i + 1), AddMembers: members})
	}
}

func TestButtonsPrintAClassWhoseIDsAreScattered(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const classSize = 40
	s.addScatteredPupils(2 * classSize)
	press := func(who int, page, path, want, other string) {
		t.Helper()
		action := regexp.MustCompile(`action="(` + path + `(\?[^"]*)?)"`).FindStringSubmatch(s.page(who, page))
		if action == nil {
			t.Fatalf("%s has no button for %s", page, path)
		}
		to := s.form(who, html.UnescapeString(action[1]), "", http.StatusSeeOther).Header.Get("Location")
		printed := wordsOf(s.page(who, to))
		if got := strings.Count(printed, want); got < classSize || strings.Contains(printed, other) {
			t.Errorf("%s names %q %d times, and must not name %q: %s", to, want, got, other, printed)
		}
	}

	press(adminID, "/admin/groups", printPage, "Siswa X-1", "Siswa X-2")
	press(adminID, "/admin/groups", "/admin/cards/print", "Siswa X-2", "Siswa X-1")
	press(teacherID, "/groups/1/links", "/groups/1/links", "Siswa X-1", "Siswa X-2")
	press(adminID, "/admin/groups", "/admin/links", "Siswa X-2", "Siswa X-1")
	for _, path := range []string{printPage + "/replace-all", "/groups/1/links/replace-all"} {
		press(adminID, path, path, "Siswa X-1", "Siswa X-2")
	}
}

func TestQueueIsFilteredByALongReason(t *testing.T) {
	t.Parallel()
	newSchool(t).page(adminID, "/admin/queue?reason="+url.QueryEscape(strings.Repeat("cannot connect: ", 20)))
}

func TestPagesIgnoreUnknownParameters(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.pairKiosk()
	for who, paths := range map[int][]string{
		0:         {"/?", "/guide?", "/family?k=" + anisLink.Code() + "&"},
		aniID:     {"/?", "/history?date=" + monday + "&"},
		teacherID: {"/?", "/groups/1/links?"},
		adminID:   {printPage + "?only=3-4&", "/admin/people/import/template?"},
		kioskID:   {"/kiosk?"},
	} {
		for _, path := range paths {
			s.page(who, path+foreignParams)
		}
	}
	mother.open(anisPage+"?"+foreignParams, http.StatusOK, "Ani X-1")

	s.form(adminID, printPage+"?only=3-3&"+foreignParams, "", http.StatusSeeOther)
	if s.printedCode(aniID) == "" || s.printedCode(budiID) != "" {
		t.Error("the form did not make the card of Ani alone")
	}
	s.setClock("2026-12-01", "09:00")
	const november = "/recap?month=2026-11&group_id=1&"
	s.form(adminID, november+"view=summary", "anyway=true", http.StatusBadRequest)
	s.form(adminID, november+foreignParams, "anyway=true", http.StatusSeeOther)
}

func TestBadValuesOfKnownParametersAndUnknownOnesOfTheAPIAreRefused(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, path := range []string{
		"/records?date=x", "/records?date=%zz", "/records?q=a&q=b", "/records?q=a;b",
		printPage + "?only=%zz", printPage + "?only=3-3&only=4-4", printPage + "?only=~2",
	} {
		s.want(s.get(adminID, path+"&fbclid=1"), http.StatusBadRequest, "")
	}
	s.want(s.get(adminID, "/api/v1/users?fbclid=1"), http.StatusBadRequest, "invalid_query")
}
