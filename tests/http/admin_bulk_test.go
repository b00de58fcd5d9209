package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	bulkClassSize = 100
	bulkClasses   = bulk.MaxInRequest/bulkClassSize + 1
)

// newBulkSchool returns a school whose school-wide changes need a job, on the day after November.
func newBulkSchool(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	for class := range uint64(bulkClasses) {
		var bodies []attendance.Body
		join := attendance.Join{GroupID: 3 + class, DayRange: (firstOfNovember + 1).Onwards()}
		for i := range uint64(bulkClassSize) {
			id := firstPupil + class*bulkClassSize + i
			bodies = append(bodies, attendance.PutUser{
				Name: fmt.Sprint("Siswa ", id), Email: fmt.Sprint(id, "@sekolah.test"), Role: attendance.Student,
				Active: new(true),
			})
			join.Users = append(join.Users, id)
		}
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		s.node.setUpAll(t, append(bodies, group, join)...)
	}
	s.setClock("2026-12-01", "06:00")
	s.token[adminID], s.token[teacherID] = "", ""
	return s
}

// runBulk sends a form that starts a job, runs that job, and returns the URL of its page.
func runBulk(t *testing.T, s school, user int, path, form string) string {
	t.Helper()
	to := s.form(user, path, form, http.StatusSeeOther).Header.Get("Location")
	waiting := s.get(user, to)
	if waiting.Header.Get("Refresh") != "1" || !strings.Contains(string(waiting.body), "<progress") {
		t.Fatalf("%s is no progress page", to)
	}

	queue := s.config.Jobs.(*fakeJobs)
	queue.api = func() *httpapi.API { return s.api }
	if err := queue.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	return to
}

var (
	nextPartLink  = regexp.MustCompile(`href="([^"]+)" rel="next"`)
	bulkPupilName = regexp.MustCompile(`>Siswa \d+<`)
)

func nextPartOf(page string) string {
	match := nextPartLink.FindStringSubmatch(page)
	if match == nil {
		return ""
	}
	return html.UnescapeString(match[1])
}

func TestPartsOfAPrintoutNameEverybodyOnce(t *testing.T) {
	t.Parallel()
	s := newBulkSchool(t)
	after := func(path, form string) string {
		return s.get(adminID, runBulk(t, s, adminID, path, form)).Header.Get("Location")
	}
	for _, first := range []string{
		after("/admin/cards/print", ""), after("/admin/links", ""), after(monthEnd, "open=9999"),
		"/class-lists", "/recap?all=true&month=2026-11", "/recap?all=true&view=report_card",
	} {
		seen, parts := make(map[string]bool), 0
		for path := first; path != ""; parts++ {
			page := s.page(adminID, path)
			wantAbsent(t, page, "parts-changed")
			for _, name := range bulkPupilName.FindAllString(page, -1) {
				if seen[name] {
					t.Fatalf("%s repeats %s", path, name)
				}
				seen[name] = true
			}
			path = nextPartOf(page)
		}
		if len(seen) != bulkClasses*bulkClassSize || parts != 3 {
			t.Errorf("%s names %d pupils in %d parts", first, len(seen), parts)
		}
	}
	s.wantWords(adminID, monthEnd+"/sheets", "Total 1103", "!"+texttest.Phrase(t, "monthend.drafts", "drafts"))
	wantParts(t, s.get(adminID, monthEnd+"/excel?part=2").Header.Get("Content-Disposition"), "-part-2-of-3.xlsx")

	second := nextPartOf(s.page(adminID, "/admin/links"))
	s.node.setUp(t, attendance.PutGroup{GroupID: 3, RemoveMembers: []uint64{firstPupil}})
	s.wantWords(adminID, second, "The lists have changed", "Pupils without a class: 1")
}

func TestRefusedJobShowsItsFormAgain(t *testing.T) {
	t.Parallel()
	s := newBulkSchool(t)
	form := "on=2026-12-07&who=Citra&to.1=999"
	for class := range bulkClasses {
		form += fmt.Sprintf("&to.%d=0", 3+class)
	}
	refused := s.get(adminID, runBulk(t, s, adminID, "/admin/promotion", form))
	s.want(refused, http.StatusUnprocessableEntity, "")
	wantParts(t, string(refused.body), `value="2026-12-07"`, "citra@")
}

func TestPrincipalClosesALargeSchoolInAJob(t *testing.T) {
	t.Parallel()
	s := newBulkSchool(t)
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	s.node.setUp(t, settings.WiderPermissions.Put(true))
	s.want(s.get(teacherID, runBulk(t, s, teacherID, monthEnd, "open=1")), http.StatusConflict, "")
	s.wantWords(teacherID, monthEnd, "Close and print all", "!"+texttest.Phrase(t, "monthend.partly", "Closed so far"))

	job := runBulk(t, s, teacherID, monthEnd, "open=9999")
	wantParts(t, s.get(teacherID, job).Header.Get("Location"), monthEnd+"/sheets?did=closed")

	// The job of another user is as unknown as a job that a restart has lost.
	for _, path := range []string{job, "/admin/promotion?job=lost", "/admin/links?job=lost"} {
		lost := s.get(adminID, path+"&lang=en")
		s.want(lost, http.StatusConflict, "")
		wantParts(t, string(lost.body), "may have stopped before it was finished")
	}
}

// The job is lost after it has served Ani, so its page shows her card or slip, and offers to make Budi's.
func TestRetryOfAnInterruptedPrintoutKeepsItsPeople(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/admin/cards/print", "/admin/links"} {
		s := newSchool(t)
		s.form(adminID, path+"?only=3-3", "", http.StatusSeeOther)
		s.wantPage(s.get(adminID, path+"?job=lost&only=3-4"), http.StatusConflict, `action="`+path+`?only=3-4"`)

		// From the menu, the button makes only the missing ones, and their printout says that it omits Ani.
		to := s.form(adminID, path+"?only=4-5", "", http.StatusSeeOther).Header.Get("Location")
		s.wantWords(adminID, to, "This printout leaves out 1 other person")
	}
}
