package browser_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestPrintedRecapEqualsTheScreenAndHasOnePageForEachClass closes a past month of two classes of 36.
func TestPrintedRecapEqualsTheScreenAndHasOnePageForEachClass(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	now := time.Now().UTC()
	first := now.AddDate(0, 0, 1-now.Day()).AddDate(0, -2, 0) // over in each time zone
	month, since := first.Format("2006-01"), first.Format(time.DateOnly)
	for class := range 2 {
		var pupils []uint64
		for _, p := range s.students[36*class:][:36] {
			pupils = append(pupils, p.ID)
		}
		s.call(t, http.MethodPost, fmt.Sprintf("/groups/%d/join", class+1), map[string]any{"users": pupils, "since": since}, nil)
	}
	day := []map[string]string{{"start": "07:00", "end": "14:00"}}
	split := []map[string]string{{"start": "07:00", "end": "11:00"}, {"start": "13:00", "end": "15:00"}}
	s.call(t, http.MethodPatch, "/schedules/1", map[string]any{"since": since, "week": []any{day, day, day, day, split, []any{}, []any{}}}, nil)
	s.call(t, http.MethodPost, "/notes", map[string]any{"user_id": s.students[0].ID, "first": since, "last": month + "-09", "code": "sick"}, nil)
	must(t, s.admin.At(s.node(0)).Get(within(t, 20*time.Second), "/api/v1/notes/1?consistency=strong", nil))

	p := newTab(t, newDevice(t, b, chromium.Desktop), s.node(0))
	p.signIn(s.account(t, "admin"))
	// The closed month prints itself after its load, which must not overlap the print of this test.
	must(t, p.BeforeScripts("window.print = () => { window.hasPrinted = true }"))
	p.open("/month-end/" + month + "?lang=en")
	p.click("#close summary") // No roll call was taken in that month.
	p.checkAccessibility(requireAxe(t), "the month's end")
	p.click("#close button")
	p.awaitText(".of-school", "Revision 1")
	p.await("window.hasPrinted")
	if all := printedPages(t, p); len(all) != 3 || !strings.Contains(all[0], "Whole school") {
		t.Errorf("the month's print has %d pages: %q", len(all), all)
	}
	p.open("/recap?all=true&month=" + month)
	p.checkAccessibility(requireAxe(t), "closed sheets")
	p.setDisplay(chromium.Desktop, 100)

	screen := value[[][]string](p, `[...document.querySelectorAll(".recap tbody tr")].map((row) => [...row.cells].map((cell) => cell.innerText))`)
	const forPrograms = `document.querySelector("[href*=xlsx]").href.replace("format=xlsx", "format=csv")`
	text := value[string](p, `fetch(`+forPrograms+`).then((r) => r.text())`)
	file, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	must(t, err)
	pages := printedPages(t, p)
	if len(screen) != 72 || len(file) != 73 || len(pages) != 2 {
		t.Fatalf("%d rows on the screen, %d lines in the file, %d pages", len(screen), len(file), len(pages))
	}
	for i, row := range screen {
		want := strings.Join(strings.Fields(strings.Join(row, " ")), " ")
		if strings.Join(file[i+1][:len(row)], "|") != strings.Join(row, "|") || !strings.Contains(pages[i/36], " "+want+" ") {
			t.Fatalf("row %q is %q in the file, and the page has %s", row, file[i+1], pages[i/36])
		}
	}
	for i, page := range pages {
		code := file[1+36*i][slices.Index(file[0], "Fingerprint")]
		if !strings.Contains(page, "Revision 1 · verification code "+code) || !strings.Contains(page,
			"Homeroom teacher") {
			t.Errorf("page %d lacks its fingerprint or signatures: %s", i+1, page)
		}
	}
}

func TestRecapShowsRowsOnAPhoneAndPrintsItsSheet(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	needs.Programs(t, "pdftotext", "pdftotext")
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/recap?lang=en&group_id=1")
	if value[bool](p, `document.querySelector(".recap table").checkVisibility()`) {
		t.Error("the phone shows the columns of the days")
	}
	if pages := printedPages(t, p); len(pages) != 1 || !strings.Contains(pages[0], "Homeroom teacher") {
		t.Errorf("the print has %q", pages)
	}

	p.click("#totals a.row")
	p.await(`location.pathname.startsWith("/people/")`)
}

// printedPages returns the text of each page, with single spaces.
func printedPages(t *testing.T, p *tab) []string {
	pdf, err := p.PDF()
	must(t, err)
	return pagesOf(t, pdf)
}

func pagesOf(t *testing.T, pdf []byte) (pages []string) {
	convert := exec.CommandContext(within(t, time.Minute), "pdftotext", "-raw", "-", "-")
	convert.Stdin = bytes.NewReader(pdf)
	text, err := convert.Output()
	must(t, err)
	ligatures := strings.NewReplacer("ﬀ", "ff", "ﬁ", "fi", "ﬂ", "fl", "ﬃ", "ffi", "ﬄ", "ffl")
	for page := range strings.SplitSeq(strings.TrimSuffix(string(text), "\f"), "\f") {
		pages = append(pages, ligatures.Replace(strings.Join(strings.Fields(page), " ")))
	}
	return pages
}
