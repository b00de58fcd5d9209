package browser_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// printout is a printable page, with the content that the paper must show.
type printout struct {
	name, path string
	maxPages   int
	whole      string        // selects the elements whose text must stand on one page, without a broken word
	reach      func(visitor) // leads from the path to the print, if that takes a form
}

// TestEveryPrintIsWholeInEachBrowser keeps the PDFs in the folder HADIR_PRINTS, if that is set.
func TestEveryPrintIsWholeInEachBrowser(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	requireBrowser(t)
	needs.Programs(t, "pdftotext", "pdftotext", "pdftoppm")
	needs.Programs(t, "zbarimg", "zbarimg")
	key, err := exec.Command(bin, "keygen").Output() // Only a school with a key has a recovery sheet.
	must(t, err)
	flags := []string{"--cluster-key", strings.TrimSpace(string(key))}
	// A follower that lags on a busy machine would print its warning.
	s := startDemo(t, harness.DemoOptions{Nodes: 1, History: 10, Serve: flags})
	t.Cleanup(s.Close)
	printouts := preparePrints(t, s)

	for _, browser := range []string{"chromium", "firefox", "webkit"} {
		t.Run(browser, func(t *testing.T) {
			t.Parallel()
			w := openWindow(t, browser)
			visitor{w, t, s.node(0)}.signIn(s.account(t, "admin"))
			must(t, w.Open(s.node(0)+"/me?lang=id")) // Its texts are the longer ones.
			for _, p := range printouts {
				t.Run(p.name, func(t *testing.T) { p.check(visitor{w, t, s.node(0)}, browser) })
			}
		})
	}
}

// textsOf returns the text of each element of a selector, with single spaces, also between its children.
const textsOf = `[...document.querySelectorAll(%q)].map(function text(node) {
	return (node.data ?? [...node.childNodes].map(text).join(" ")).trim().replace(/\s+/g, " ");
})`

func (p printout) check(v visitor, browser string) {
	t := v.t
	v.open(p.path)
	if p.reach != nil {
		p.reach(v)
	}
	v.awaitText(p.whole, "")
	var texts []string
	var codes int
	v.eval(fmt.Sprintf(textsOf, p.whole), &texts)
	v.eval(`document.querySelectorAll(".idcard, .linkslip, .passwordslip").length`, &codes)
	pdf, err := v.PDF()
	must(t, err)
	if dir := os.Getenv("HADIR_PRINTS"); dir != "" {
		must(t, os.WriteFile(filepath.Join(dir, p.name+"-"+browser+".pdf"), pdf, 0o600))
	}

	pages := pagesOf(t, pdf)
	if len(pages) > p.maxPages || slices.Contains(pages, "") {
		t.Errorf("%d pages, want at most %d and no empty one", len(pages), p.maxPages)
	}
	if !strings.Contains(pages[0], texts[0]) {
		t.Errorf("the first page ends before %q: %s", texts[0], pages[0])
	}
	all := strings.ToLower(strings.Join(pages, "\f")) // A style sheet may capitalise the first letter of a line.
	missing := slices.DeleteFunc(texts, func(text string) bool { return strings.Contains(all, strings.ToLower(text)) })
	if len(missing) > 0 {
		t.Errorf("the print lacks or breaks %q", missing)
	}
	if codes == 0 {
		return
	}
	if got := len(codesOf(t, pdf)); got != codes {
		t.Errorf("%d of %d codes can be read", got, codes)
	}
}

// preparePrints adds a letterhead, a long name, a past month, leave, a latecomer, cards and links to the demo.
func preparePrints(t *testing.T, s *demo) []printout {
	type object = map[string]any
	now := time.Now().In(zone)
	date := func(days int) string { return now.AddDate(0, 0, days).Format(time.DateOnly) }
	month := now.AddDate(0, 0, 1-now.Day()).AddDate(0, -2, 0).Format("2006-01")
	since := month + "-01"
	pupil := s.students[0].ID
	late, truant := s.students[20*34+2], s.students[20*34+1].ID

	var class []uint64
	for _, p := range s.students[:34] {
		class = append(class, p.ID)
	}
	name := object{"name": "Muhammad Abdurrahman Wiranatakusumah"}
	s.call(t, http.MethodPatch, fmt.Sprint("/users/", pupil), name, nil)
	s.call(t, http.MethodPut, fmt.Sprintf("/users/%d/identifiers/nisn", pupil), object{"value": "0091234567"}, nil)
	s.call(t, http.MethodPost, "/groups/1/join", object{"users": class, "since": since}, nil)
	day := []object{{"start": "07:00", "end": "14:00"}}
	split := []object{{"start": "07:00", "end": "11:00"}, {"start": "13:00", "end": "15:00"}}
	week := [][]object{day, day, day, day, split, {}, {}}
	var schedule, permit struct{ ID uint64 }
	s.call(t, http.MethodPost, "/schedules", object{"name": "Dua sesi", "since": since, "week": week}, &schedule)
	s.call(t, http.MethodPost, "/assignments", object{"group_id": 1, "schedule_id": schedule.ID, "since": since}, nil)
	s.checkIn(t, late, "in")
	s.call(t, http.MethodPost, "/notes", object{
		"user_id": pupil, "first": date(0), "reason": "permit", "from": "09:00", "until": "10:00",
	}, &permit)

	v := visitor{openWindow(t, "chromium"), t, s.node(0)}
	v.signIn(s.account(t, "admin"))
	v.open("/admin/letterhead")
	v.eval(`above.value = address.value = "Baris pertama\nBaris kedua", place.value = "Cibadak"`, nil)
	v.click(`form[action="/admin/letterhead"] button`)
	v.awaitText(".paper", "Baris kedua")
	for _, path := range []string{"/admin/cards/1/print", "/groups/1/links"} {
		v.open(path)
		v.click("main form.card button")
		v.awaitText(".idcards", "")
	}
	v.open("/groups/2/notes")
	v.click("main .pick")
	v.click("main .foot button.main")
	v.awaitText("div.batch", "") // The form has that class, too.
	var batch string
	v.eval("location.pathname", &batch)

	const names = ".recap td:is(.name, .nisn, .percent), .signature > :last-child"
	const rows, slip = ".grow > strong", ".slip dd"
	days := fmt.Sprintf("?from=%s&to=%s", date(-6), date(0))
	journal := "/teaching/journal" + days
	return []printout{
		{"recap", "/recap?group_id=1", 1, names, nil},
		{"totals", "/recap?group_id=1&view=totals", 1, names, nil},
		{"report-card", "/recap?group_id=1&view=report_card", 1, names, nil},
		{"month", "/month-end/" + month + "/sheets", 2, names, nil},
		{"timesheet", "/timesheets?user_id=1055", 1, ".recap td.date", nil},
		{"timesheets", "/timesheets?group_id=31", 1, names, nil},
		{"journal", journal + "&teacher_id=1055", 2, ".recap td.words", nil},
		{"subject", journal + "&group_id=22&subject=Matematika&view=pupils", 1, names, nil},
		{"class-list", "/groups/1/class-list", 1, names, nil},
		{"cards", "/admin/cards/1/print", 4, ".holder, .idcard .note", nil},
		{"card", fmt.Sprintf("/people/%d/card", pupil), 1, ".holder, .idcard .note", nil},
		{"links", "/groups/1/links", 5, ".holder strong, .linkslip li", nil},
		{"class", "/groups/21", 3, "[id^=person-] strong, .people > ul:last-child .grow", nil},
		{"dashboard", "/dashboard", 2, "#classes li", nil},
		{"groups", "/groups?show=late", 3, ".persons .grow", nil},
		{"report", "/desk/report", 30, ".report li " + rows, nil},
		{"inside", "/desk/inside", 5, ".rooms li", nil},
		{"late-slip", fmt.Sprintf("/people/%d/days/%s/slip", late.ID, date(0)), 1, slip, nil},
		{"permit", fmt.Sprintf("/notes/%d/slip", permit.ID), 1, slip, nil},
		{"batch", batch, 3, ".batch .grow", nil},
		{"at-risk", "/at-risk" + days + "&group_id=21&all=true", 2, ".pupils tbody th", nil},
		{"weeks", "/weeks" + days, 4, ".classweeks .grow", nil},
		{"summons", fmt.Sprintf("/people/%d/summons", truant) + days, 1, ".summons dd, .signers span", printSummons},
		{"guide", "/guide/phones", 6, ".guide h2", nil},
		{"recovery", "/admin/backups/sheet", 1, ".paperkey li", func(v visitor) {
			v.write("#current_password", s.account(v.t, "admin").Password)
			v.click("button.main")
		}},
		{"passwords", "/admin/people/import", 5, ".holder strong, .passwordslip dd, .passwordslip li", importClass},
	}
}

// printSummons makes the preview of a summons printable. Its Print button would open the browser's dialog.
func printSummons(v visitor) {
	v.awaitText(".summons", "")
	v.eval(`document.querySelector(".summons").classList.remove("on-screen")`, nil)
	v.eval(`document.querySelector(".selected").remove()`, nil)
}

// importing lets one browser import at a time.
var importing sync.Mutex

// importClass imports 36 new pupils, and opens the slips with their passwords.
func importClass(v visitor) {
	importing.Lock()
	defer importing.Unlock()
	v.awaitText("#file", "")
	v.eval(`(() => {
		const id = Date.now() % 1e6, chosen = new DataTransfer();
		const row = (_, i) => ["Murid Baru " + id + " " + i, id * 100 + i, "K-" + id].join(";");
		const rows = Array.from({ length: 36 }, row);
		chosen.items.add(new File([["nama;nis;kelas", ...rows].join("\n")], "people.csv"));
		document.querySelector("#file").files = chosen.files;
		document.querySelector("#passwords").value = "missing";
	})()`, nil)
	v.click("button.main")
	v.click(".report button.main")
	v.click(".report a.main")
}
