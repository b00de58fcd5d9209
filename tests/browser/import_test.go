package browser_test

import (
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// No link leads to these pages before an import, so their accessibility is checked here.
func TestImportedPupilSignsInWithTheirSlip(t *testing.T) {
	t.Parallel()
	b, axe := requireBrowser(t), requireAxe(t)
	demo := startDemo(t, harness.DemoOptions{})
	file, err := os.ReadFile("../http/testdata/mistyped.csv")
	must(t, err)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/people/import")
	value[string](p, fmt.Sprintf(`{
		const chosen = new DataTransfer();
		chosen.items.add(new File([%q], "people.csv"));
		document.querySelector("#file").files = chosen.files;
		document.querySelector("#passwords").value = "missing";
	}`, file))
	loaded := func(selector string) {
		t.Helper()
		p.await(fmt.Sprintf("document.readyState === 'complete' && document.querySelector(%q)", selector))
	}
	p.click("button.main")
	loaded(".report button.main")
	p.checkAccessibility(axe, "dry run")
	p.click(".report button.main")
	loaded(".report a.main")
	p.click(".report a.main")
	loaded(".passwordslip")
	p.checkAccessibility(axe, "slips")

	const slip = ".cutsheet:last-of-type "
	pupil := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	pupil.signIn(person{Email: p.text(slip + "dd"), Password: p.text(slip + "dd:last-child")})
	if text := pupil.text("body"); !strings.Contains(text, "Dewi") {
		t.Errorf("after signing in: %q", text)
	}
}

// untidyWorkbook returns a workbook with two classes, a class without a header, and an old list of the first class.
func untidyWorkbook(t *testing.T) *excelize.File {
	t.Helper()
	book := excelize.NewFile()
	must(t, book.SetSheetName("Sheet1", "IV-A"))
	for n, sheet := range []string{"IV-A", "IV-B", "Sheet3", "Tanda tangan"} {
		_, err := book.NewSheet(sheet)
		must(t, err)
		rows := [][]any{{"Daftar Siswa Kelas IV-" + string("ABCA"[n])}, {"No", "NIS", "Nama"}}
		if sheet == "Sheet3" {
			rows = nil
		}
		for i, name := range []string{"Adi", "Bunga", "Cahya"} {
			family := []string{"Nugraha", "Fauzi", "Rahma", "Lama"}[n]
			rows = append(rows, []any{i + 1, 990100 + 10*n + i, name + " " + family})
		}
		for i, row := range rows {
			must(t, book.SetSheetRow(sheet, fmt.Sprint("A", i+1), &row))
		}
	}
	return book
}

// readPupils returns the NIS, the name and the class of the pupils on some sheets, as another library reads them.
func readPupils(t *testing.T, book *excelize.File, classOf map[string]string) (all []string) {
	t.Helper()
	for _, sheet := range slices.Sorted(maps.Keys(classOf)) {
		rows, err := book.GetRows(sheet)
		must(t, err)
		for _, row := range rows {
			if len(row) == 3 && row[0] != "No" {
				all = append(all, row[2]+" "+row[1]+" "+classOf[sheet])
			}
		}
	}
	slices.Sort(all)
	return all
}

func TestOperatorCorrectsHowAWorkbookIsRead(t *testing.T) {
	t.Parallel()
	b, axe := requireBrowser(t), requireAxe(t)
	demo := startDemo(t, harness.DemoOptions{})
	book := untidyWorkbook(t)
	file, err := book.WriteToBuffer()
	must(t, err)

	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	p.open("/admin/people/import")
	value[bool](p, fmt.Sprintf(`{
		const chosen = new DataTransfer();
		chosen.items.add(new File([Uint8Array.from(atob(%q), c => c.charCodeAt(0))], "pupils.xlsx"));
		document.querySelector("#file").files = chosen.files;
		true
	}`, base64.StdEncoding.EncodeToString(file.Bytes())))
	press := func(selector, then string) {
		t.Helper()
		p.click(selector)
		p.await(fmt.Sprintf("document.readyState === 'complete' && document.body.innerText.includes(%q)", then))
	}
	press("button.main", "Fills IV-A a second time")
	p.checkAccessibility(axe, "list of sheets")

	// The button that imports only checks again, because the choices have changed.
	p.click("[name=sheet-3-read]")
	p.click("[name=sheet-2-read]")
	p.click("[name=sheet-2-person]")
	value[string](p, `document.querySelector("[name=sheet-2-class]").value = "IV-C"`)
	press(".report button.main", "Choose its columns below")

	value[bool](p, `{
		const choose = (title, field) => [...document.querySelectorAll(".columns label")]
			.find(label => label.textContent.startsWith(title)).control.value = field;
		choose("#2", "nis");
		choose("#3", "name");
		true
	}`)
	press(".reading button[name=check]", "Import 9 pupils")
	press(".report button.main", "Show the 9 new people")
	press("#created", "From one import")

	got := value[[]string](p, `[...document.querySelectorAll(".listing tbody tr")].map(row =>
		[row.querySelector("strong"), row.cells[2], row.cells[3]].map(cell => cell.textContent.trim()).join(" "))`)
	slices.Sort(got)
	want := readPupils(t, book, map[string]string{"IV-A": "IV-A", "IV-B": "IV-B", "Sheet3": "IV-C"})
	if !slices.Equal(got, want) {
		t.Errorf("the import has created %q, want %q", got, want)
	}
}
