package sheet

import (
	"bytes"
	"encoding/csv"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
)

func write(t *testing.T, f Form, row ...Cell) string {
	t.Helper()
	var b bytes.Buffer
	w, err := NewWriter(&b, f, slices.Repeat([]Column{{Title: "t"}}, len(row)))
	if err := errors.Join(err, w.Write(row), w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestCSVWritesEachKindForItsReader(t *testing.T) {
	for _, c := range []struct {
		cell                 Cell
		program, spreadsheet string
	}{
		{Cell{Text, "Élodie Roux"}, "Élodie Roux", "Élodie Roux"},
		{Cell{Text, "X-1"}, "X-1", "X-1"},
		{Cell{Text, "Maria"}, "Maria", "Maria"},
		{Cell{Text, "Ani, S.Pd."}, `"Ani, S.Pd."`, `"Ani, S.Pd."`},
		{Cell{Text, "Ani; Budi"}, `"Ani; Budi"`, `"Ani; Budi"`},
		{Cell{Text, "0004"}, "0004", `"=""0004"""`},
		{Cell{Text, "7-1"}, "7-1", `"=""7-1"""`},
		{Cell{Text, "Mei 1"}, "Mei 1", `"=""Mei 1"""`},
		{Cell{Text, "Benar"}, "Benar", `"=""Benar"""`},
		{Cell{Text, `1"&A1&"`}, `"1""&A1&"""`, `"=""1""""&A1&"""""""`},
		{Cell{Text, "=1+1"}, "'=1+1", "'=1+1"},
		{Cell{Text, "Budi;=1+1;x"}, `"Budi;'=1+1;x"`, `"Budi;=1+1;x"`},
		{Cell{Text, "Budi,=1+1,x"}, `"Budi,=1+1,x"`, `"Budi,'=1+1,x"`},
		{Cell{Number, "-6.175"}, "-6.175", `"-6,175"`},
		{Cell{Date, "2032-08-17"}, "2032-08-17", "2032-08-17"},
	} {
		if got, want := write(t, CSV, Cell{}, c.cell), "t,t\r\n,"+c.program+"\r\n"; got != want {
			t.Errorf("for programs: %q, want %q", got, want)
		}
		if got, want := write(t, SpreadsheetCSV, Cell{}, c.cell), "\ufefft;t\r\n;"+c.spreadsheet+"\r\n"; got != want {
			t.Errorf("for spreadsheets: %q, want %q", got, want)
		}
	}
}

func TestNoFormulaStartsAfterAnotherSeparator(t *testing.T) {
	texts := []string{"a"}
	for i := 0; len(texts[i]) < 5; i++ {
		for _, c := range ",;\t\n\" =@" {
			texts = append(texts, texts[i]+string(c))
		}
	}
	for form, own := range map[Form]rune{CSV: ',', SpreadsheetCSV: ';'} {
		isOther := func(r rune) bool { return r != own && strings.ContainsRune(separators, r) }
		for _, text := range texts {
			file := write(t, form, Cell{Number, "1"}, Cell{Text, text})
			for _, field := range strings.FieldsFunc(file, isOther) {
				if strings.IndexAny(strings.TrimLeft(field, ` "`), formulaStarts) == 0 {
					t.Fatalf("%q has a formula in %q", file, field)
				}
			}
			in := csv.NewReader(strings.NewReader(file))
			in.Comma = own
			if rows, err := in.ReadAll(); err != nil || strings.ReplaceAll(rows[1][1], "'", "") != text {
				t.Fatalf("%q reads as %q, %v", text, rows, err)
			}
		}
	}
}

func TestWorkbookContinuesOnTheNextSheet(t *testing.T) {
	var b bytes.Buffer
	w, err := newWorkbook(&b, []Column{{Title: "a"}, {Title: "b"}, {Title: "c"}}, 3)
	err = errors.Join(err,
		w.Write([]Cell{{Text, "0004"}, {}, {Text, "=1+1 <b>&_x0041_"}}),
		w.Write([]Cell{{Number, "-6.175"}, {Date, "2032-08-17"}, {Time, "16:55:07"}}),
		w.Write([]Cell{{Word, "in"}}), w.Close())
	book, errOpen := excelize.OpenReader(&b)
	if err := errors.Join(err, errOpen); err != nil {
		t.Fatal(err)
	}
	defer book.Close()

	var got [][]string
	for _, sheet := range book.GetSheetList() {
		rows, err := book.GetRows(sheet)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, rows...)
	}
	want := [][]string{
		{"a", "b", "c"}, {"0004", "", "=1+1 <b>&_x0041_"}, {"-6.175", "2032-08-17", "16:55:07"},
		{"a", "b", "c"}, {"in"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if got := columnName(25) + columnName(26); got != "ZAA" {
		t.Errorf("columns 26 and 27 are %s", got)
	}
}
