package http_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
)

// fetchPage returns a page as the administrator's browser receives it, and whether it was compressed.
func fetchPage(w *world.World, method, path, form string) (page string, isCompressed bool) {
	w.T.Helper()
	r := w.Do(world.AdminID, method, path, form, "Accept-Encoding", "gzip", "Content-Type", world.FormMedia)
	if r.Header.Get("Content-Encoding") == "" {
		return string(r.Bytes), false
	}
	unpacked, err := gzip.NewReader(strings.NewReader(string(r.Bytes)))
	if err != nil {
		w.T.Fatal(err)
	}
	text, err := io.ReadAll(unpacked)
	if err != nil {
		w.T.Fatal(err)
	}
	return string(text), true
}

// closedParams are the parameters with which a page is still compressed, except min_index.
const closedParams = "all area date did division duty expand from group_id lang letters month only part print " +
	"revision session show sort start to view"

// newCompressionSchool returns a school with a large class and a department.
func newCompressionSchool(t *testing.T) world.School {
	t.Helper()
	s := world.NewNovember(t)
	s.Node.SetUp(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department})
	s.Node.SetUp(t, attendance.Join{
		GroupID: 4, Users: []uint64{world.TeacherID}, DayRange: world.FirstOfNovember.Onwards(),
	})
	return s
}

func TestPagesAreCompressedUnlessTheyShowASecret(t *testing.T) {
	t.Parallel()
	s := newCompressionSchool(t)
	for path, want := range map[string]bool{
		"/admin": true, "/admin/people": true, "/admin/promotion": true, "/dashboard": true, "/groups/3": true,
		"/desk/report?print=true": true, "/groups/3/board": true, "/recap?all=true&month=2026-11": true,
		"/month-end/2026-11/sheets?did=closed&print=true": true, "/timesheets?month=2026-11&view=days": true,

		"/admin/cards/print": false, "/admin/links": false, "/groups/3/links": false, "/admin/tokens": false,
		"/people/3/card": false, "/admin/backups/sheet": false,
	} {
		page, isCompressed := fetchPage(s.World, http.MethodGet, path, "")
		if isCompressed != want || len(page) < 4<<10 {
			t.Errorf("%s has %d bytes, and compressed is %t, want %t", path, len(page), isCompressed, want)
		}
	}
}

// A guess can be a text or a number, in a closed parameter or in a variable of the path.
func TestNoCompressedPageEchoesAGuess(t *testing.T) {
	longtest.NotInSample(t)
	t.Parallel()
	s := newCompressionSchool(t)
	echoes := func(target, guess string) bool {
		page, isCompressed := fetchPage(s.World, http.MethodGet, target, "")
		return isCompressed && strings.Contains(page, guess)
	}
	samples := strings.NewReplacer("{date}", "2026-11-30", "{month}", "2026-11")

	for _, route := range s.API.Routes() {
		if !route.Page || route.Method != http.MethodGet {
			continue
		}
		path := anyVariable.ReplaceAllString(samples.Replace(route.Path), "3")
		for _, guess := range []string{"zebra0051234", "1812345078"} {
			inPath := anyVariable.ReplaceAllString(samples.Replace(route.Path), guess)
			if inPath != path && echoes(inPath, guess) {
				t.Errorf("%s is compressed, and echoes its path", inPath)
			}

			if target := path + "?min_index=" + guess; echoes(target, guess) {
				t.Errorf("%s is compressed, and echoes its parameter", target)
			}

			// A page that accepts all parameters at once needs no further request.
			all := make(url.Values)
			for name := range strings.FieldsSeq(closedParams) {
				all.Set(name, guess)
			}
			page, isCompressed := fetchPage(s.World, http.MethodGet, path+"?"+all.Encode(), "")
			if isCompressed && !strings.Contains(page, guess) {
				continue
			}
			if _, isCompressed := fetchPage(s.World, http.MethodGet, path, ""); !isCompressed {
				continue
			}
			for name := range all {
				if target := path + "?" + name + "=" + guess; echoes(target, guess) {
					t.Errorf("%s is compressed, and echoes its parameter", target)
				}
			}
		}
	}
}

func TestPageThatEchoesItsRequestIsSentPlain(t *testing.T) {
	t.Parallel()
	s := newCompressionSchool(t)
	const guess = "zebra0051234"
	for _, tc := range []struct{ method, path, form, echo string }{
		{http.MethodGet, "/recap?group_id=3&from=" + guess, "", guess},
		{http.MethodGet, "/timesheets?to=" + guess, "", guess},
		{http.MethodGet, "/recap?" + world.November + "&return=/" + guess, "", "Siswa 36"},
		{http.MethodGet, "/groups/3/board?q=Siswa", "", "Siswa"},
		{http.MethodPost, "/recap?" + world.November, "reason=" + strings.Repeat(guess, 100), "Siswa 36"},
		{http.MethodGet, "/admin/people?q=Siswa", "", "Siswa"},
	} {
		page, isCompressed := fetchPage(s.World, tc.method, tc.path, tc.form)
		if isCompressed || !strings.Contains(page, tc.echo) {
			t.Errorf("%s %s: compressed is %t, want a plain page with %q:\n%s",
				tc.method, tc.path, isCompressed, tc.echo, page)
		}
	}
}
