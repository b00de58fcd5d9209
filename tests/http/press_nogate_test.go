//go:build !race

package http_test

import (
	"html"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/ui/texts"
)

var (
	// gateWords claim that a person has not come. They are also sought in attributes, which a screen reader speaks.
	gateWords = regexp.MustCompile(`(?i)not here|(no one has|no staff have) arrived|` +
		`\b0 (of|dari) \d+ (have|here|pupils|staff|sudah|hadir|siswa|guru)|<h1><strong>0<|` +
		`belum datang|belum ada (guru )?yang datang`)
	shares = regexp.MustCompile(`class="share">\d+%|\d+ % (of the pupils|siswa)`)
	// reports are the pages that sum up a period. They leave out what is not taken.
	reports = regexp.MustCompile(`^/(recap|weeks|month-end)`)
)

// reader is a site that changes nothing, and keeps the pages that it serves in one language.
type reader struct {
	http.Handler
	lang  string
	pages map[string]string // by address
}

// Fork implements presstest.Site.
func (s reader) Fork(f func(presstest.Site) error) error { return f(s) }

// ServeHTTP implements http.Handler. Of the forms, it takes only those that open a link or pair a device.
func (s reader) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	isEntrance := slices.Contains([]string{"/family", "/wall"}, r.URL.Path)
	if (r.Method == http.MethodPost && !isEntrance) || r.URL.Query().Has("lang") {
		w.WriteHeader(http.StatusNoContent)
		return
	}

	r.Header.Set("Accept-Language", s.lang)
	page := httptest.NewRecorder()
	s.Handler.ServeHTTP(page, r)
	isManual := strings.HasPrefix(r.URL.Path, "/guide") || strings.HasPrefix(r.URL.Path, "/api/docs")
	isPage := page.Code == http.StatusOK && strings.HasPrefix(page.Header().Get("Content-Type"), "text/html")
	if isPage && !isManual {
		s.pages[r.URL.RequestURI()] = html.UnescapeString(page.Body.String())
	}
	maps.Copy(w.Header(), page.Header())
	w.WriteHeader(page.Code)
	_, _ = page.Body.WriteTo(w) // The crawl reads from memory.
}

// newMorningWithoutAGate returns a school at 07:12 on its first day. X-2 is taken, X-1 is not, and X-3 starts at 13:00.
func newMorningWithoutAGate(t *testing.T) *livedSchool {
	t.Helper()
	s := newYoungSchool(t, false)
	s.Node.SetUp(s.T, settings.Gate.Put(false))
	s.countFrom(world.MustDay(t, world.Monday))
	s.addStaff()
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class}, attendance.PutGroup{
		Name: "Guru", Kind: attendance.Department, AddMembers: []uint64{world.TeacherID, livedPrincipal, livedClerk},
	})
	s.AddPupil("Dewi", 3, world.Monday)
	s.AssignHours(`"group_id":3`, "13:00", "17:30")
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})

	s.SetClock(world.Monday, "07:12")
	s.RequestLeave(world.BudiID, "code=sick&first="+world.Monday)
	s.TakeSecondClass(world.AdminID)
	return s
}

// TestNoPageAssumesAGateBeforeTheRollCall opens the pages about today as each role. As a long test, it follows
// all links from there.
func TestNoPageAssumesAGateBeforeTheRollCall(t *testing.T) {
	t.Parallel()
	pagesOf := map[string][]string{
		"administrator":    {"/admin", "/dashboard", "/groups/3", "/groups/3/members", "/recap?month=2026-11"},
		"principal":        {"/dashboard", "/dashboard/board", "/groups", "/groups/1/members", "/timesheets"},
		"front desk":       {"/", "/desk", "/desk/board", "/desk/inside"},
		"homeroom teacher": {"/", "/groups/1", "/groups/1/board", "/people/3/days/" + world.Monday, "/recap"},
		"counsellor":       {"/", "/at-risk"},
		"subject teacher":  {"/"},
		"staff":            {"/", "/check-in"},
		"pupil":            {"/check-in", "/history"},
		"guardian":         nil,
		"wall":             nil,
	}
	entered := map[string][]string{"guardian": {"/family/3"}, "wall": {"/wall/counts"}}
	breadth := presstest.Breadth{PerFamily: 2, Leaves: []string{"/guide", "/api/docs"}}

	s := newMorningWithoutAGate(t)
	for _, lang := range []string{"en", "id"} {
		s.codes["display"] = s.NewDisplay("[]")
		visitors := s.visitors(false)
		for role, paths := range pagesOf {
			v, b := visitors[role], breadth
			site := reader{s.site, lang, make(map[string]string)}
			for _, path := range paths {
				v.Start = append(v.Start, world.ManagedNode.URL+path)
			}
			if paths != nil && !longtest.Enabled(t) {
				b.Leaves = []string{"/"}
			}
			if _, err := presstest.Crawl(t.Context(), site, v, b); err != nil {
				t.Fatalf("%s: %v", role, err)
			}

			for _, path := range slices.Concat(paths, entered[role]) {
				if site.pages[path] == "" {
					t.Errorf("%s has not read %s", role, path)
				}
			}
			for address, page := range site.pages {
				if strings.Contains(page, "<html") && !strings.Contains(page, `<html lang="`+lang) {
					t.Errorf("%s reads %s in another language than %s", role, address, lang)
				}
				wantNothingAssumed(t, role+" reads "+address, page, reports.MatchString(address))
			}
		}
	}
}

func TestGateWordsMatchTheTextsOfAGate(t *testing.T) {
	t.Parallel()
	for _, key := range []string{
		"code.not_yet", "tallied.not_yet", "agenda.more", "desk.teachers",
		"board.quiet", "board.staff", "board.staff.none", "group.tally",
	} {
		for _, lang := range []string{"en", "id"} {
			if text := texts.Of(lang).Text(key, 0, 32); !gateWords.MatchString(text) {
				t.Errorf("gateWords does not match %s in %s: %q", key, lang, text)
			}
		}
	}
}

// wantNothingAssumed checks that a page has no words of a gate, and no share. A report may have that of X-2.
func wantNothingAssumed(t *testing.T, what, page string, isReport bool) {
	t.Helper()
	if at := gateWords.FindStringIndex(page); at != nil {
		t.Errorf("%s: …%s…", what, page[max(0, at[0]-80):min(len(page), at[1]+40)])
	}
	for _, share := range shares.FindAllString(page, -1) {
		if !isReport || !strings.HasSuffix(share, ">100%") {
			t.Errorf("%s: it has the share %s", what, share)
		}
	}
}
