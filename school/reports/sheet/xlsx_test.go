package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
)

// book reads a workbook.
type book struct {
	*excelize.File
	t *testing.T
}

func open(t *testing.T, file []byte) book {
	t.Helper()
	f, err := excelize.OpenReader(bytes.NewReader(file))
	b := book{f, t}
	b.check(err)
	t.Cleanup(func() { b.check(f.Close()) })
	return b
}

func (b book) check(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b book) equal(what string, want, got any) {
	b.t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		b.t.Errorf("%s: %s", what, diff)
	}
}

// wantRows checks the rows of a worksheet as a spreadsheet shows them.
func (b book) wantRows(sheet string, want ...string) {
	b.t.Helper()
	rows, err := b.GetRows(sheet)
	b.check(err)
	var got []string
	for _, row := range rows {
		got = append(got, strings.Join(row, "|"))
	}
	b.equal("rows", want, got)
}

// wantWidths checks the widths of the first columns.
func (b book) wantWidths(sheet string, want ...float64) {
	b.t.Helper()
	for i := range want {
		column := string(rune('A' + i))
		got, err := b.GetColWidth(sheet, column)
		b.check(err)
		b.equal("width of "+column, want[i], got)
	}
}

// wantLooks checks the type and the style of cells.
func (b book) wantLooks(sheet string, want map[string]string) {
	b.t.Helper()
	for cell := range want {
		kind, err := b.GetCellType(sheet, cell)
		b.check(err)
		id, err := b.GetCellStyle(sheet, cell)
		b.check(err)

		got := b.look(id)
		if kind == excelize.CellTypeInlineString {
			got = "string " + got
		}
		b.equal(cell, want[cell], got)
	}
}

// look returns a style in words: its number format, and what else it has.
func (b book) look(id int) string {
	b.t.Helper()
	s, err := b.GetStyle(id)
	b.check(err)
	const lightUp = 14
	look := map[int]string{0: "general", 21: "time", 49: "text"}[s.NumFmt]
	if s.CustomNumFmt != nil {
		look = *s.CustomNumFmt
	}
	add := func(applies bool, word string) {
		if applies {
			look += " " + word
		}
	}
	add(s.Font != nil && s.Font.Bold, "bold")
	add(len(s.Border) == 4, "ruled")
	add(s.Alignment != nil && s.Alignment.Horizontal == "center", "centred")
	add(s.Fill.Pattern == lightUp, "hatched")
	add(s.Alignment != nil && s.Alignment.WrapText, "wrapped")
	return look
}

func (b book) frozenRows(sheet string) int {
	b.t.Helper()
	panes, err := b.GetPanes(sheet)
	b.check(err)
	if !panes.Freeze {
		return 0
	}
	return panes.YSplit
}

func TestListHasItsTitlesFirstAndItsHeadingBelow(t *testing.T) {
	table := register()
	table.Name, table.Warning = "", "Incomplete"
	b := open(t, encode(t, XLSX, table))

	b.wantRows("Sheet1",
		"No|Name|Date|In|Hours|17|Days", "1|Ani|2032-08-17|06:55:00|8:10|?|2.5", "2|0042|2032-08-18||0:00||0",
		"|Sum|||32:10||2.5", "", "Register · August · SMA 1", "Draft", "Incomplete", "Legend",
		"", "", "Principal: Sri, NIP 1968")
	b.wantLooks("Sheet1", map[string]string{
		"A1": "string general bold", "A2": "general", "B3": "string text", "C2": `yyyy\-mm\-dd`, "D2": "time",
		"E2": "[h]:mm", "F3": "general", "E4": "[h]:mm", "A6": "string text",
	})
	b.wantWidths("Sheet1", 6, 34, 12, 10)
	b.equal("frozen rows", 1, b.frozenRows("Sheet1"))
}

func TestPaperResemblesThePrintedForm(t *testing.T) {
	table := register()
	table.Layout = Paper
	warned := table
	warned.Name, warned.Warning = "X-4", "Incomplete"
	warned.Len = 0
	b := open(t, encode(t, XLSX, table, warned))

	const head, foot = "No|Name|Date|In|Hours|17|Days", "|Sum|||32:10||2.5"
	b.wantRows("X-3",
		"Register · X/3 · August", "SMA 1", "Draft", head, "1|Ani|2032-08-17|06:55:00|8:10|?|2.5",
		"2|0042|2032-08-18||0:00||0", foot, "", "Legend", "", "", "Principal: Sri, NIP 1968")
	b.wantRows("X-4",
		"Register · X-4 · August", "SMA 1", "Draft · Incomplete", head,
		foot, "", "Legend", "", "", "Principal: Sri, NIP 1968")
	b.wantLooks("X-3", map[string]string{
		"A1": "string general bold", "A3": "string general", "B4": "string general bold ruled centred",
		"A5": "general ruled centred", "B6": "string text ruled", "C5": `yyyy\-mm\-dd ruled`, "D6": "text ruled",
		"F5": "string general ruled centred", "F6": "general ruled hatched",
		"A7": "general bold ruled centred", "E7": "[h]:mm bold ruled centred", "A9": "string general",
	})
	b.wantLooks("X-4", map[string]string{"A3": "string general bold"})
	b.wantWidths("X-3", 4, 32, 10, 10, 8, 4.5)

	for _, sheet := range b.GetSheetList() {
		page, err := b.GetPageLayout(sheet)
		b.check(err)
		properties, err := b.GetSheetProps(sheet)
		b.check(err)
		const a4 = 9
		b.equal("page of "+sheet, []any{a4, "landscape", 0, true},
			[]any{*page.Size, *page.Orientation, *page.FitToHeight, *properties.FitToPage})
	}
}

func TestBlankKeepsWhatIsTypedAsText(t *testing.T) {
	b := open(t, encode(t, XLSX, Table{Layout: Blank, Columns: []Column{{Title: "NISN", Width: 22}}}))
	b.wantRows("Sheet1", "NISN")
	b.wantLooks("Sheet1", map[string]string{"A1": "string text bold", "A2": "text", "B2": "general"})
	b.wantWidths("Sheet1", 22)
	b.equal("frozen rows", 1, b.frozenRows("Sheet1"))
}

func TestWorksheetsHaveNamesThatExcelPermits(t *testing.T) {
	long := "a" + strings.Repeat("é", 16)
	var tables []Table
	for i, name := range []string{"x:1", "X?1", "", long, `'<A> & "B"`, "x-1#2"} {
		tables = append(tables, Table{Layout: Paper, Name: name, ID: uint64(i + 1), Columns: []Column{{}}})
	}
	b := open(t, encode(t, XLSX, tables...))
	b.equal("names", []string{"x-1", "X-1#2", "#3", long[:19] + "#4", `-<A> & "B"`, "x-1-2"}, b.GetSheetList())
}

func TestWorksheetsAvoidWhatExcelReserves(t *testing.T) {
	var tables []Table
	for i, name := range []string{"History", "hiSTORY ", "Riwayat", "History 2", " ", "a\tb\x00", "a_x003A_"} {
		tables = append(tables, Table{Layout: Paper, Name: name, ID: uint64(i + 1), Columns: []Column{{}}})
	}
	b := open(t, encode(t, XLSX, tables...))
	want := []string{"History#1", "hiSTORY#2", "Riwayat#3", "History 2", "#5", "a-b-", "a-x003A_"}
	b.equal("names", want, b.GetSheetList())
}

func TestListContinuesOnTheNextWorksheet(t *testing.T) {
	var file bytes.Buffer
	w, titles := newWorkbook(t.Context(), &file, new(Spool), nil), []string{"a", "b", "c"}
	w.maxRows = 3
	err := errors.Join(
		w.Write(tableOf(titles, []Cell{Text("0004"), {}, Text("=1+1 <b>&_x0041_")})),
		w.Write(tableOf(titles, []Cell{Number(-6.175), Date(august17), Time(16, 55, 7)}, []Cell{Word("in"), {}, {}})),
		w.Close())
	if err != nil {
		t.Fatal(err)
	}

	b := open(t, file.Bytes())
	b.wantRows("Sheet1", "a|b|c", "0004||=1+1 <b>&_x0041_", "-6.175|2032-08-17|16:55:07")
	b.wantRows("Sheet2", "a|b|c", "in")
}

func TestWorkbookNeedsATable(t *testing.T) {
	if _, err := Encode(XLSX); err == nil {
		t.Error("a workbook without a worksheet was written")
	}
}

// part returns the XML of a part of a workbook.
func part(t *testing.T, file []byte, name string) string {
	t.Helper()
	parts, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	content, err := fs.ReadFile(parts, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

const firstSheet = "xl/worksheets/sheet1.xml"

func TestWorkbookStoresAwkwardTextsAsExcelReadsThem(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"=1+1", `<t>=1+1</t>`},
		{" Ani", `<t xml:space="preserve"> Ani</t>`},
		{"a\x00b\x1b", "<t>a\ufffdb\ufffd</t>"},
		{"a\r\nb", "<t>a&#xD;\nb</t>"},
		{"a_x000D_b", `<t>a_x005F_x000D_b</t>`},
		{"_x0041_x0042_b", `<r><t>_x</t></r><r><t>0041_x</t></r><r><t>0042_b</t></r>`},
		{strings.Repeat("a", 40_000), "<t>" + strings.Repeat("a", 32_767) + "</t>"},
	} {
		got := part(t, encode(t, XLSX, tableOf([]string{"t"}, []Cell{Text(c.text)})), firstSheet)
		_, rows, _ := strings.Cut(got, "<sheetData>")
		if !strings.Contains(rows, `t="inlineStr"><is>`+c.want+`</is>`) {
			t.Errorf("%.20q is not stored as %.80q: %.300s", c.text, c.want, rows)
		}
	}
}

// A reader such as openpyxl trusts the declared range, and the stream writer cannot know it.
func TestWorksheetDeclaresNoRangeOfCells(t *testing.T) {
	table := register()
	table.Layout = Paper
	file := encode(t, XLSX, table, table)
	for _, name := range []string{firstSheet, "xl/worksheets/sheet2.xml"} {
		if strings.Contains(part(t, file, name), "<dimension") {
			t.Errorf("%s declares a range", name)
		}
	}
}

// excelize would let a worksheet replace an earlier one of the same name.
func TestTablesWithTheSameNameAndIDGetTheirOwnWorksheets(t *testing.T) {
	table := Table{Layout: Paper, Name: "7A", ID: 5, Columns: []Column{{}}}
	b := open(t, encode(t, XLSX, table, table, table))
	b.equal("names", []string{"7A", "7A#5", "7A#6"}, b.GetSheetList())
}
