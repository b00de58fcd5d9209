package sheet

import (
	"errors"
	"io"
	"strconv"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// records returns a table that resembles a download of attendance records.
func records(rows int) Table {
	names := make([]string, 500)
	for i := range names {
		names[i] = "Siti Nur Aisyah " + strconv.Itoa(i)
	}
	number := func(row int) Cell { return Number(float64(1000 + row)) }
	t := Table{Len: rows}
	for _, cell := range []func(row int) Cell{
		number, number, number, Same("present"), Same("card"), Same("Gate 1"), Same("XI IPA 2"), Same(""),
		func(row int) Cell { return Text(names[row%len(names)]) },
		func(row int) Cell { return Text(strconv.Itoa(1_000_000_000 + row)) },
		func(row int) Cell { return Date(august17.AddDate(0, 0, row/500)) },
		func(row int) Cell { return Time(6, row%60, row%59) },
		func(row int) Cell { return Word(august17.Add(time.Duration(row) * time.Second).Format(time.RFC3339)) },
		func(row int) Cell { return Number(-6.175 + float64(row%100)/1e5) },
	} {
		t.Columns = append(t.Columns, Column{Title: "title", Width: 24, Cell: cell})
	}
	return t
}

func BenchmarkWorkbookOf10000Records(b *testing.B) {
	table := records(10_000)
	spool, err := NewSpool(b.TempDir(), hasSpace, clock.System{})
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for b.Loop() {
		w := spool.NewWriter(b.Context(), io.Discard, XLSX)
		if err := errors.Join(w.Write(table), w.Close()); err != nil {
			b.Fatal(err)
		}
	}
}
