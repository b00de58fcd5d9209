package http_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/home"
)

var (
	// directiveHeaders matches the headers of whose values a browser may know only a part.
	directiveHeaders = regexp.MustCompile(`-Policy$|^Cache-Control$|^Set-Cookie$|^Strict-Transport-Security$`)
	variable         = regexp.MustCompile(`127\.0\.0\.1:\d+|\b\d+\b`)
	cookieValue      = regexp.MustCompile(`^([^=]+)=[^;]*`)
)

// ui/build/browsers.test.mjs checks the lines of the file against the oldest supported browsers.
func TestEveryHeaderIsOnTheListForOldBrowsers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	page := w.get(0, "/?lang=en")
	icon := regexp.MustCompile(`/assets/icon[^"]+`).Find(page.body)
	outside := w.outside(home.Settings{Address: "https://smp.example"})
	listed, err := os.ReadFile("testdata/headers.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, r := range []reply{
		page, w.get(0, string(icon)), w.get(0, "/kiosk/assets/decoder.js"), w.get(adminID, "/recap"),
		w.signIn(emails[adminID], testPassword), outside.get(0, "/"),
	} {
		for name, values := range r.Header {
			for _, value := range values {
				if line := headerLine(name, value); !slices.Contains(strings.Split(string(listed), "\n"), line) {
					t.Errorf("add this line to testdata/headers.txt, and run make test-ui:\n%s", line)
				}
			}
		}
	}
}

// headerLine returns a header without what differs from one response to the next.
func headerLine(name, value string) string {
	if !directiveHeaders.MatchString(name) {
		return name
	}
	if name == "Set-Cookie" {
		value = cookieValue.ReplaceAllString(value, "$1=")
	}
	return name + ": " + variable.ReplaceAllString(value, "N")
}

// fetchPage returns a page as the administrator's browser receives it, and whether it was compressed.
func (w *world) fetchPage(method, path, form string) (page string, isCompressed bool) {
	w.t.Helper()
	r := w.do(adminID, method, path, form, "Accept-Encoding", "gzip", "Content-Type", formMedia)
	if r.Header.Get("Content-Encoding") == "" {
		return string(r.body), false
	}
	unpacked, err := gzip.NewReader(strings.NewReader(string(r.body)))
	if err != nil {
		w.t.Fatal(err)
	}
	text, err := io.ReadAll(unpacked)
	if err != nil {
		w.t.Fatal(err)
	}
	return string(text), true
}

func TestLargeSheetsAreCompressedUnlessTheyEchoTheRequest(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	s.node.setUp(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department})
	s.node.setUp(t, attendance.Join{GroupID: 4, Users: []uint64{teacherID}, DayRange: firstOfNovember.Onwards()})
	const guess = "zebra0051234"

	for _, path := range []string{
		"/recap?" + november, "/recap?all=true&month=2026-11", "/recap?group_id=3&view=totals",
		"/month-end/2026-11/sheets?did=closed&print=true", "/timesheets?month=2026-11&view=days",
		"/timesheets?view=days",
		"/groups/3/board?", "/dashboard/board?", "/desk/board?",
	} {
		if page, isCompressed := s.fetchPage(http.MethodGet, path, ""); !isCompressed && len(page) >= 4<<10 {
			t.Errorf("%s is sent plain, with %d bytes", path, len(page))
		}
		for name := range strings.FieldsSeq("all did duty from group_id lang letters min_index month only print " +
			"q return revision show sort start to user_id view") {
			guessing := strings.Replace(path, "?", "?"+name+"="+guess+"&", 1)
			page, isCompressed := s.fetchPage(http.MethodGet, guessing, "")
			if isCompressed && strings.Contains(page, guess) {
				t.Errorf("%s is compressed, and echoes its parameter", guessing)
			}
		}
	}

	for _, tc := range []struct{ method, path, form, echo string }{
		{http.MethodGet, "/recap?group_id=3&from=" + guess, "", guess},
		{http.MethodGet, "/timesheets?to=" + guess, "", guess},
		{http.MethodGet, "/recap?" + november + "&return=/" + guess, "", "Siswa 36"},
		{http.MethodGet, "/groups/3/board?q=Siswa", "", "Siswa"},
		{http.MethodPost, "/recap?" + november, "reason=" + strings.Repeat(guess, 100), "Siswa 36"},
		{http.MethodGet, "/admin/people", "", "Siswa"},
	} {
		page, isCompressed := s.fetchPage(tc.method, tc.path, tc.form)
		if isCompressed || !strings.Contains(page, tc.echo) {
			t.Errorf("%s %s: compressed is %t, want a plain page with %q:\n%s",
				tc.method, tc.path, isCompressed, tc.echo, page)
		}
	}
}
