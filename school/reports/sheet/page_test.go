package sheet

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var longText = strings.Repeat("Mohon izin, anak kami sakit. ", 9)

// signedList returns a table of 120 digits' width with some rows and two signatures.
func signedList(layout Layout, rows int) Table {
	return Table{
		Title: "Register", Name: "7A", Period: "August", Status: "Code 1234", Len: rows, Layout: layout,
		Notes: []string{"Legend"}, Signatures: []Signature{{"Principal", "Sri"}, {"Teacher", "Budi"}},
		Columns: []Column{
			{Class: "name", Title: "Name", Width: 70, Cell: Same("Ani"), Foot: Text("Sum")},
			{Title: "Remarks", Width: 50, Cell: Same("")},
		},
	}
}

func (b book) height(sheet string, row int) float64 {
	b.t.Helper()
	height, err := b.GetRowHeight(sheet, row)
	b.check(err)
	return height
}

func (b book) merged(sheet string) (ranges []string) {
	b.t.Helper()
	all, err := b.GetMergeCells(sheet)
	b.check(err)
	for _, m := range all {
		ranges = append(ranges, m.GetStartAxis()+":"+m.GetEndAxis())
	}
	return ranges
}

func TestLongTextsWrapWithinTheTable(t *testing.T) {
	table := signedList(Paper, 2)
	table.Title, table.Notes = longText, []string{longText}
	table.Columns[1].Title, table.Columns[1].Cell = longText[:80], cells(Text(longText), Text("short"))
	b := open(t, encode(t, XLSX, table))

	b.wantLooks("7A", map[string]string{
		"A1": "string general bold wrapped", "B4": "string general bold ruled centred wrapped",
		"B5": "string text ruled wrapped", "B6": "string text ruled", "A9": "string general wrapped",
	})
	b.wantWidths("7A", 70, 50)
	b.equal("merged cells", []string{"A1:B1", "A9:B9"}, b.merged("7A"))
	for row, lines := range map[int]float64{1: 3, 2: 1, 4: 2, 5: 5, 6: 1, 9: 3} {
		b.equal(fmt.Sprint("height of row ", row), lines*lineHeight, b.height("7A", row))
	}
}

func TestRowsOfAListWrapAndCanBeSorted(t *testing.T) {
	table := signedList(List, 1)
	table.Columns[1].Cell, table.Notes = Same(longText), []string{longText}
	file := encode(t, XLSX, table)
	b := open(t, file)

	b.wantLooks("Sheet1", map[string]string{"A2": "string text", "B2": "string text wrapped"})
	b.equal("merged cells", []string{"A7:B7"}, b.merged("Sheet1"))
	fixed := regexp.MustCompile(`<row r="\d+" ht`).FindAllString(part(t, file, firstSheet), -1)
	b.equal("rows with a fixed height", []string{`<row r="7" ht`}, fixed)
}

func TestLinesOfATextAreCounted(t *testing.T) {
	for text, want := range map[string]int{
		"": 1, "123456789": 1, "1234 6789": 1, "12345 67890": 2, "1\n2\n3": 3, "123456 123456 123456": 3,
		"12345678901234567890123": 3, "WWWWWWW": 2, "iiiiiiiiiiii": 1, "出席出席出席": 2,
	} {
		if got := countLines(text, 10, false); got != want {
			t.Errorf("%q takes %d lines, want %d", text, got, want)
		}
	}
}

func TestEachPageNamesItsTableAndItsColumns(t *testing.T) {
	wide := signedList(List, 1)
	wide.Name, wide.Columns[1].Width = "R&D", 200
	for _, test := range []struct {
		table            Table
		repeated, header string
		isFitted         bool
	}{
		{signedList(Paper, 1), "'7A'!$1:$4", "", true},
		{signedList(List, 1), "'Sheet1'!$1:$1", "&LRegister · August · 7A\nCode 1234", true},
		{wide, "'Sheet1'!$A:$A,'Sheet1'!$1:$1", "&LRegister · August · R&&D\nCode 1234", false},
	} {
		b := open(t, encode(t, XLSX, test.table))
		sheet, name := b.GetSheetName(0), b.GetDefinedName()[0]
		margins, err := b.GetHeaderFooter(sheet)
		b.check(err)
		properties, err := b.GetSheetProps(sheet)
		b.check(err)
		b.equal("page", []any{"_xlnm.Print_Titles", sheet, test.repeated, test.header, test.isFitted},
			[]any{name.Name, name.Scope, name.RefersTo, margins.OddHeader, *properties.FitToPage})
	}
}

func TestLongHeadingIsCutToFitAPageHeader(t *testing.T) {
	table := signedList(List, 1)
	table.Name, table.Status = strings.Repeat("&", 300), strings.Repeat("😀", 300)
	b := open(t, encode(t, XLSX, table))
	margins, err := b.GetHeaderFooter("Sheet1")
	b.check(err)
	want := "&LRegister · August · " + strings.Repeat("&&", 52) + "…\n" + strings.Repeat("😀", 62) + "…"
	b.equal("header", want, margins.OddHeader)
}

func TestSignaturesShareTheirPageWithTheLastRows(t *testing.T) {
	const maxPageRows = (paperHeight - topMargin - bottomMargin) / lineHeight
	breakAfter := regexp.MustCompile(`<brk id="(\d+)"`)
	for layout, repeated := range map[Layout]int{Paper: 4, List: 1} {
		for rows := keptRows; rows < 2*maxPageRows; rows++ {
			table := signedList(layout, rows)
			ends := []int{repeated} // the last row of each page
			for _, found := range breakAfter.FindAllStringSubmatch(part(t, encode(t, XLSX, table), firstSheet), -1) {
				row, err := strconv.Atoi(found[1])
				if err != nil {
					t.Fatal(err)
				}
				ends = append(ends, row)
			}
			if onLastPage := repeated + rows - slices.Max(ends); onLastPage < keptRows {
				t.Errorf("layout %d, %d rows: the last page has %d of them", layout, rows, onLastPage)
			}

			ends = append(ends, repeated+rows+len(table.linesBelow()))
			for i := range len(ends) - 1 {
				if n := repeated + ends[i+1] - ends[i]; n > maxPageRows {
					t.Errorf("layout %d, %d rows: page %d cannot hold its %d rows", layout, rows, i+1, n)
				}
			}
		}
	}
}

func TestPageBreaksKeepAsManyLastLinesTogetherAsFit(t *testing.T) {
	heights := []float64{1, 1, 1, 1, 1, 1}
	for kept, want := range map[int][]int{6: {4}, 4: {4}, 3: {3}, 0: {2}} {
		if got := pageBreaks(heights, kept, 4); !slices.Equal(got, want) {
			t.Errorf("keeping the lines from %d on: breaks before %v, want %v", kept, got, want)
		}
	}
	got := pageBreaks(slices.Repeat([]float64{1}, 2000), 2000, 1)
	if len(got) != maxBreaks || got[maxBreaks-1] != 1999 {
		t.Errorf("%d breaks, want the last %d", len(got), maxBreaks)
	}
}
