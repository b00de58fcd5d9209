package sheet

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"
)

// write returns a file with one row. Each column has the title t.
func write(t *testing.T, f Form, row ...Cell) string {
	t.Helper()
	return string(encode(t, f, tableOf(slices.Repeat([]string{"t"}, len(row)), row)))
}

func TestCSVWritesEachKindForItsReader(t *testing.T) {
	for _, c := range []struct {
		cell                 Cell
		program, spreadsheet string
	}{
		{Text("Élodie Roux"), "Élodie Roux", "Élodie Roux"},
		{Text("X-1"), "X-1", "X-1"},
		{Text("Maria"), "Maria", "Maria"},
		{Text("Ani, S.Pd."), `"Ani, S.Pd."`, `"Ani, S.Pd."`},
		{Text("Ani; Budi"), `"Ani; Budi"`, `"Ani; Budi"`},
		{Text("0004"), "0004", `"=""0004"""`},
		{Text("7-1"), "7-1", `"=""7-1"""`},
		{Text("Mei 1"), "Mei 1", `"=""Mei 1"""`},
		{Text("Benar"), "Benar", `"=""Benar"""`},
		{Text(`1"&A1&"`), `"1""&A1&"""`, `"=""1""""&A1&"""""""`},
		{Text("=1+1"), "'=1+1", "'=1+1"},
		{Text("Budi;=1+1;x"), `"Budi;'=1+1;x"`, `"Budi;=1+1;x"`},
		{Text("Budi,=1+1,x"), `"Budi,=1+1,x"`, `"Budi,'=1+1,x"`},
		{Number(-6.175), "-6.175", `"-6,175"`},
		{Decimal(indonesian{}, 2.5), "2.5", `"2,5"`},
		{Word("-"), "-", "-"},
		{Time(6, 5, 7), "06:05:07", "06:05:07"},
		{Duration(150*60 + 5), "150:05:00", "150:05:00"},
		{Date(august17), "2032-08-17", "2032-08-17"},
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
			file := write(t, form, Number(1), Text(text))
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

func TestCSVHasOneHeadAndOnlyRows(t *testing.T) {
	first, second := register(), register()
	first.Len, second.Len = 1, 2
	const ani, budi = "1,Ani,2032-08-17,06:55:00,8:10:00,?,2.5\r\n", "2,0042,2032-08-18,,0:00:00,,0\r\n"
	want := "No,Name,Date,In,Hours,17,Days\r\n" + ani + ani + budi
	if got := string(encode(t, CSV, first, second)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
