package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// The school of these tests has the size for which a page has fewer than maxElements.
const (
	largeClasses   = 45
	largeClassSize = 33
	largeStaff     = 120

	maxElements = 5_000
)

var (
	startTag      = regexp.MustCompile(`<[a-zA-Z]`)
	largePupil    = regexp.MustCompile(`Siswa \d+\b`)
	docsAreaLink  = regexp.MustCompile(`href="(/api/docs\?area=[^"#]+)"`)
	firstLineLink = regexp.MustCompile(`<p><a href="([^"#]+\?expand=\d+)#`)
)

// newLargeSchool returns a school with the classes 3 to 47, before the first session of 1 December.
func newLargeSchool(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	for class := range uint64(largeClasses) {
		var bodies []attendance.Body
		join := attendance.Join{GroupID: 3 + class, DayRange: (world.FirstOfNovember + 1).Onwards()}
		for i := range uint64(largeClassSize) {
			id := world.FirstPupil + class*largeClassSize + i
			bodies = append(bodies, attendance.PutUser{
				Name: fmt.Sprint("Siswa ", id), Email: fmt.Sprint(id, "@sekolah.test"), Role: attendance.Student,
				Active: new(true),
			})
			join.Users = append(join.Users, id)
		}
		group := attendance.PutGroup{Name: fmt.Sprint("XI-", class+1), Kind: attendance.Class}
		s.Node.SetUpAll(t, append(bodies, group, join)...)
	}

	var staff []attendance.Body
	for i := range largeStaff {
		name := fmt.Sprint("Guru ", i)
		staff = append(staff, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
	}
	s.Node.SetUpAll(t, staff...)
	s.SetClock("2026-12-01", "06:50")
	s.Token[world.AdminID] = ""
	return s
}

func wantBounded(t testing.TB, name, page string) {
	t.Helper()
	if n := len(startTag.FindAllStringIndex(page, -1)); n >= maxElements {
		t.Errorf("%s has %d elements", name, n)
	}
}

// wantPupils requires a bounded page that names some number of pupils.
func wantPupils(t testing.TB, name, page string, want int) {
	t.Helper()
	wantBounded(t, name, page)
	named := make(map[string]bool)
	for _, pupil := range largePupil.FindAllString(page, -1) {
		named[pupil] = true
	}
	if len(named) != want {
		t.Errorf("%s names %d pupils, want %d", name, len(named), want)
	}
}

// wantLongList requires that a page names some pupils, also after its first class is opened. It returns that page.
func wantLongList(s world.School, path string, pupils int) string {
	s.T.Helper()
	page := s.Page(world.AdminID, path)
	wantPupils(s.T, path, page, pupils)
	link := firstLineLink.FindStringSubmatch(page)
	if link == nil {
		s.T.Fatalf("%s has no list by class", path)
	}
	opened := s.Page(world.AdminID, html.UnescapeString(link[1]))
	wantPupils(s.T, link[1], opened, pupils)
	return opened
}

// selectOf returns the markup of a select.
func selectOf(t *testing.T, page, name string) string {
	t.Helper()
	_, rest, found := strings.Cut(page, ` name="`+name+`"`)
	if !found {
		t.Fatalf("the page has no field %s", name)
	}
	markup, _, _ := strings.Cut(rest, "</select>")
	return markup
}

func TestPagesOfALargeSchoolAreBounded(t *testing.T) {
	t.Parallel()
	s := newLargeSchool(t)
	for _, path := range []string{
		"/admin", "/admin/groups", "/admin/duties", "/admin/promotion", "/dashboard", "/desk", "/desk/messages",
		"/groups?show=all", "/note-batches",
	} {
		wantBounded(t, path, s.Page(world.AdminID, path))
	}

	const everybody = largeClasses * largeClassSize
	world.WantParts(t, wantLongList(s, "/desk/report?print=true", everybody), `<li id="not_yet-`)
	form := "on=2026-11-16"
	for class := range largeClasses {
		form += fmt.Sprintf("&to.%d=0", 3+class)
	}
	question := string(s.Form(world.AdminID, "/admin/promotion", form, http.StatusOK).Bytes)
	wantPupils(t, "the question before a promotion", question, everybody)

	form = "code=on_duty&first=2026-12-02"
	for class := range 30 {
		form += fmt.Sprintf("&pick.g%d=on", 3+class)
	}
	batch := s.Form(world.AdminID, "/note-batches", form, http.StatusSeeOther).Header.Get("Location")
	world.WantParts(t, wantLongList(s, batch, 30*largeClassSize), `<li id="note-`)
}

func TestShortSelectIsCompletedWithoutJavaScript(t *testing.T) {
	t.Parallel()
	s := newLargeSchool(t)
	for i := range 10 {
		s.Node.SetUp(t, attendance.PutGroup{Name: fmt.Sprint("Kelas baru ", i), Kind: attendance.Class})
	}
	const teacher = world.FirstPupil + largeClasses*largeClassSize

	for _, tc := range []struct{ path, form, expanded, other, option, chosen string }{
		{"/admin/promotion", "on=2027-07-12&to.3=&to.4=9", "to.3", "to.4", `value="47"`, `value="9" selected`},
		{
			"/admin/groups/handover", fmt.Sprint("head.3=&head.57=", teacher), "head.3", "head.57",
			fmt.Sprintf(`value="%d"`, teacher+1), fmt.Sprintf(`value="%d" selected`, teacher),
		},
	} {
		s.WantNoProposal(func() {
			page := string(s.Form(world.AdminID, tc.path, tc.form+"&expand="+tc.expanded, http.StatusOK).Bytes)
			wantBounded(t, tc.path, page)
			world.WantParts(t, selectOf(t, page, tc.expanded), tc.option)
			world.WantParts(t, selectOf(t, page, tc.other), tc.chosen)
			world.WantAbsent(t, selectOf(t, page, tc.other), tc.option)
			world.WantParts(t, page, `name="expand" value="`+tc.other+`"`)
		})
	}

	refused := string(s.Form(world.AdminID, "/admin/promotion", "on=&to.4=9", http.StatusBadRequest).Bytes)
	world.WantParts(t, selectOf(t, refused, "to.4"), `value="9" selected`)
}

func TestShortSelectOfAVacantDutyIsCompletedWithoutJavaScript(t *testing.T) {
	t.Parallel()
	const teachers, field = 1_300, "teacher.principal.0.0"
	s := world.NewSchool(t)
	var bodies []attendance.Body
	for i := range teachers {
		name := fmt.Sprint("Guru ", i)
		bodies = append(bodies, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
	}
	for entry := range slices.Chunk(bodies, attendance.MaxCommands) {
		s.Node.SetUpAll(t, entry...)
	}

	option := fmt.Sprintf(`value="%d"`, world.FirstPupil)
	world.WantAbsent(t, selectOf(t, s.Page(world.AdminID, "/admin/duties"), field), option)
	expanded := s.Form(world.AdminID, "/admin/duties/fill", field+"=&expand="+field, http.StatusOK)
	world.WantParts(t, selectOf(t, string(expanded.Bytes), field), option)
}

func TestGroupLeaveListsThePeopleOfOpenClasses(t *testing.T) {
	t.Parallel()
	s := newLargeSchool(t)
	wantPupils(t, "the new form", s.Page(world.AdminID, "/note-batches"), 0)

	picked := fmt.Sprintf("pick.%d.3", world.FirstPupil)
	s.WantNoProposal(func() {
		form := "code=sick&first=2026-12-02&text=Lomba&pick.g9=on&expand=g4&" + picked + "=on"
		page := string(s.Form(world.AdminID, "/note-batches", form, http.StatusOK).Bytes)
		wantPupils(t, "the form with two open classes", page, 2*largeClassSize)
		world.WantParts(t, page, `value="Lomba"`, `"pick.g9" value="on" checked`, picked+`" value="on" checked`)
	})
}

func TestLongImportIsListedByClass(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const pupils, refused = 1_200, 300
	var file strings.Builder
	file.WriteString("name,class,email\n")
	for i := range pupils {
		fmt.Fprintf(&file, "Siswa %d,XI-%d,%d@sekolah.test\n", i, i/largeClassSize+1, i)
	}
	for i := range refused {
		fmt.Fprintf(&file, "Siswa %d,XII-1,no address %d\n", pupils+i, i)
	}
	checked := w.Upload(world.Upload(file.String())).Header.Get("Location")
	w.Work()

	page := w.WantPage(w.Get(world.AdminID, checked), http.StatusOK, ">XI-1 (33)<")
	wantPupils(t, checked, page, pupils+refused)
	link := firstLineLink.FindStringSubmatch(page) // The refused rows come first.
	if link == nil {
		t.Fatal("the page has no list by class")
	}
	opened := w.WantPage(w.Get(world.AdminID, html.UnescapeString(link[1])), http.StatusOK, `" open>`)
	wantPupils(t, link[1], opened, pupils+refused)
}

func TestHomeChecksTheOpenMonthsOfALargeSchoolInSteps(t *testing.T) {
	t.Parallel()
	s := newLargeSchool(t)
	s.SetClock("2027-08-02", "06:50")
	s.Token[world.AdminID] = ""
	const question, part = `action="/admin/not-taken"`, "/admin/not-taken/asks"

	home := s.Page(world.AdminID, "/admin")
	world.WantParts(t, home, `data-poll="`+part+`"`, `href="/admin/not-taken"`)
	world.WantAbsent(t, home, question)
	if r := s.Get(world.AdminID, "/admin/not-taken"); r.Header.Get("Refresh") == "" {
		t.Error("the list shows no progress")
	}

	for step := 0; !strings.Contains(s.Page(world.AdminID, part), "data-final"); step++ {
		if step == largeClasses {
			t.Fatal("the check does not end")
		}
	}
	for _, path := range []string{part, "/admin", "/admin/not-taken"} {
		page := s.Page(world.AdminID, path)
		world.WantParts(t, page, question)
		world.WantAbsent(t, page, `data-poll="`+part+`"`)
	}
}

func TestPupilsAtRiskAreComputedInSteps(t *testing.T) {
	t.Parallel()
	s := newLargeSchool(t)
	s.SetClock("2027-06-28", "06:50")
	s.Token[world.AdminID] = ""
	// It advances the replicated clock.
	s.Node.SetUp(t, attendance.PutUser{UserID: world.FirstPupil, Name: "Siswa Baru"})
	const year = "/weeks?from=2026-07-01&to=2027-06-28"

	first := s.Get(world.AdminID, year)
	s.WantPage(first, http.StatusOK, "<progress")
	second := s.Get(world.AdminID, year)
	world.WantAbsent(t, s.WantPage(second, http.StatusOK), "<progress")
	if first.Header.Get("Refresh") == "" || second.Header.Get("Refresh") != "" {
		t.Error("only the progress page must refresh itself")
	}
}

func TestSummaryOfManyStaffComesInParts(t *testing.T) {
	t.Parallel()
	const staff = 450
	s := world.NewSchool(t)
	var bodies []attendance.Body
	department := attendance.PutGroup{Name: "Guru", Kind: attendance.Department}
	for id := range uint64(staff) {
		name := fmt.Sprint("Guru ", id)
		bodies = append(bodies, attendance.PutUser{Name: name, Role: attendance.Teacher, Active: new(true)})
		department.AddMembers = append(department.AddMembers, world.FirstPupil+id)
	}
	for entry := range slices.Chunk(append(bodies, department), attendance.MaxCommands) {
		s.Node.SetUpAll(t, entry...)
	}

	var rows []int
	for path := "/timesheets?group_id=3"; path != ""; {
		page := s.Page(world.AdminID, path)
		world.WantParts(t, page,
			fmt.Sprintf("Part %d of 2. The totals in the last part cover all 450 people.", len(rows)+1))
		rows = append(rows, strings.Count(page, `<td class="name"><a `))
		path = world.NextPartOf(page)
	}
	if len(rows) != 2 || rows[0]+rows[1] != staff {
		t.Errorf("the parts have %v rows, want %d in two parts", rows, staff)
	}
}
