package sheet

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// august17 is still 16 August in UTC.
var august17 = time.Date(2032, 8, 17, 1, 0, 0, 0, time.FixedZone("WIB", 7*60*60))

// indonesian has the words that the tests need.
type indonesian struct{ Language }

func (indonesian) Text(key string, _ ...any) string {
	return map[string]string{"sheet.column.no": "No"}[key]
}

func (indonesian) Decimal(n float64) string { return strings.Replace(fmt.Sprint(n), ".", ",", 1) }

func cells(all ...Cell) func(int) Cell {
	return func(row int) Cell { return all[row] }
}

// tableOf returns a table with nothing but titles and rows.
func tableOf(titles []string, rows ...[]Cell) Table {
	t := Table{Len: len(rows)}
	for i, title := range titles {
		t.Columns = append(t.Columns, Column{Title: title, Cell: func(row int) Cell { return rows[row][i] }})
	}
	return t
}

// register returns a table with every part and every kind of cell.
func register() Table {
	var l indonesian
	return Table{
		Title: "Register", Name: "X/3", Period: "August", School: "SMA 1", Status: "Draft", Len: 2,
		Notes: []string{"Legend"}, Signatures: []Signature{{"Principal", "Sri, NIP 1968"}},
		Columns: []Column{
			RowNumbers(l),
			{Class: "name", Title: "Name", Width: 32, Cell: cells(Text("Ani"), Text("0042")), Foot: Text("Sum")},
			{Class: "date", Title: "Date", Width: 10, Cell: cells(Date(august17), Date(august17.AddDate(0, 0, 1)))},
			{Class: "time", Title: "In", Cell: cells(Time(6, 55, 0), Cell{})},
			{Class: "summed", Title: "Hours", Width: 8, Cell: cells(Duration(490), Duration(0)), Foot: Duration(1930)},
			{
				Class: "day", Title: "17", Width: 4.5, Centred: true,
				Cell: cells(Cell{Text: "?", Class: "unknown"}, Cell{Hatched: true}),
			},
			{
				Class: "total", Title: "Days", Width: 8, Centred: true,
				Cell: cells(Decimal(l, 2.5), Decimal(l, 0)), Foot: Decimal(l, 2.5),
			},
		},
	}
}

func encode(t *testing.T, f Form, tables ...Table) []byte {
	t.Helper()
	file, err := Encode(f, tables...)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// onPage returns the rows and the totals of a table, each cell as class:text and its link.
func onPage(t Table) (rows []string) {
	add := func(row []Cell) {
		var all []string
		for _, c := range row {
			all = append(all, c.Class+":"+c.Text+c.Href)
		}
		rows = append(rows, strings.Join(all, " "))
	}
	for row := range t.Rows() {
		add(row)
	}
	add(t.Foot())
	return rows
}

func TestCellHasTheClassOfItsColumnUnlessItHasItsOwn(t *testing.T) {
	want := []string{
		"no:1 name:Ani date:2032-08-17 time:06:55:00 summed:8:10 unknown:? total:2,5",
		"no:2 name:0042 date:2032-08-18 time: summed:0:00 day: total:0",
		"no: name:Sum date: time: summed:32:10 day: total:2,5",
	}
	if diff := cmp.Diff(want, onPage(register())); diff != "" {
		t.Error(diff)
	}
}

func TestLinkAffectsOnlyTheRowsOfItsClass(t *testing.T) {
	table := register()
	table.Columns = table.Columns[:2]
	table.Link("name", func(row int) string { return []string{"/ani", ""}[row] })
	if diff := cmp.Diff([]string{"no:1 name:Ani/ani", "no:2 name:0042", "no: name:Sum"}, onPage(table)); diff != "" {
		t.Error(diff)
	}
}

func TestWithoutZerosKeepsTextsAndTheTotal(t *testing.T) {
	column := Column{Cell: cells(Number(0), Duration(0), Number(0.5), Text("0")), Foot: Number(0)}
	table := Table{Len: 4, Columns: []Column{column.WithoutZeros()}}
	if diff := cmp.Diff([]string{":", ":", ":0.5", ":0", ":0"}, onPage(table)); diff != "" {
		t.Error(diff)
	}
}

func TestHasChangesFindsAChangedCell(t *testing.T) {
	table := register()
	if table.HasChanges() {
		t.Error("a table without a changed cell has changes")
	}
	table.Columns[1].Cell = cells(Cell{}, Cell{Changed: true})
	if !table.HasChanges() {
		t.Error("the changed cell was missed")
	}
}

func TestFileHasTheValueOfACellWhoseTextWasChanged(t *testing.T) {
	c := Time(6, 10, 0)
	c.Text = "06.10 +1"
	if got := write(t, CSV, c); got != "t\r\n06:10:00\r\n" {
		t.Errorf("the file is %q", got)
	}
}

var errFull = errors.New("disk is full")

// fullDisk counts what it receives, and fails beyond its size.
type fullDisk struct{ size, used int }

func (d *fullDisk) Write(b []byte) (int, error) {
	d.used += len(b)
	if d.used > d.size {
		return 0, errFull
	}
	return len(b), nil
}

func TestWriterStopsAtAnError(t *testing.T) {
	const rows = 1_000_000
	for _, form := range []Form{CSV, SpreadsheetCSV, XLSX} {
		last := 0
		column := Column{Cell: func(row int) Cell {
			last = row
			return Number(float64(row))
		}}
		w := new(Spool).NewWriter(t.Context(), &fullDisk{size: 10}, form)
		err := w.Write(Table{Len: rows, Columns: []Column{column}})
		w.Discard()
		if !errors.Is(err, errFull) || last > rows/5 {
			t.Errorf("form %d: error %v after row %d", form, err, last)
		}
	}
}
