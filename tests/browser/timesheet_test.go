package browser_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestTimesheetAndSummaryOfFiftyPrintOnOnePage(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b := requireBrowser(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	month := fmt.Sprint(time.Now().Year()-1, "-08")
	create := func(path string, body map[string]any) uint64 {
		var created struct{ ID uint64 }
		s.call(t, http.MethodPost, path, body, &created)
		return created.ID
	}
	nip := func(i int) string { return fmt.Sprintf("19800001201001%04d", 9000+i) }
	var staff []uint64
	for i := range 50 {
		name := fmt.Sprintf("Siti Nurhaliza %02d, S.Pd.", i)
		id := create("/users", map[string]any{"name": name, "role": "teacher", "email": fmt.Sprint(i, "@sekolah.test")})
		s.call(t, http.MethodPut, fmt.Sprintf("/users/%d/identifiers/nip", id), map[string]any{"value": nip(i)}, nil)
		staff = append(staff, id)
	}
	group := create("/groups", map[string]any{"name": "Tata usaha", "kind": "department"})
	members := map[string]any{"users": staff, "since": month + "-01"}
	s.call(t, http.MethodPost, fmt.Sprintf("/groups/%d/join", group), members, nil)
	split := []map[string]string{{"start": "07:00", "end": "11:00"}, {"start": "13:00", "end": "15:00"}}
	week := map[string]any{"name": "Dua sesi", "since": month + "-01", "week": slices.Repeat([]any{split}, 7)}
	create("/assignments", map[string]any{
		"group_id": group, "schedule_id": create("/schedules", week), "since": month + "-01",
	})
	for _, from := range []string{"08", "09", "13"} { // two lines of remarks on each day
		create("/notes", map[string]any{
			"user_id": staff[0], "first": month + "-01", "last": month + "-31", "reason": "official_travel",
			"from": from + ":00", "until": from + ":30",
		})
	}

	p := newTab(t, newDevice(t, b, chromium.Desktop), s.node(0))
	p.signIn(s.account(t, "admin"))
	p.open("/admin/letterhead")
	value[any](p, `above.value = address.value = "Baris pertama\nBaris kedua", place.value = "Cibadak"`)
	p.click(`form[action="/admin/letterhead"] button`)
	p.awaitText(".paper", "Baris kedua")
	for query, parts := range map[string][]string{
		fmt.Sprint("user_id=", staff[0]): {"Dinas luar 13.00–13.30", "Yang bersangkutan", "NIP " + nip(0)},
		fmt.Sprint("group_id=", group):   {nip(0), nip(49)},
	} {
		p.open("/timesheets?lang=id&month=" + month + "&" + query)
		p.checkAccessibility(requireAxe(t), query)
		pages := printedPages(t, p)
		for _, part := range append(parts, "Baris kedua", "Cibadak, ", "Kepala sekolah") {
			if len(pages) != 1 || !strings.Contains(pages[0], part) {
				t.Fatalf("%s: want one page with %q, got %q", query, part, pages)
			}
		}
	}
}
