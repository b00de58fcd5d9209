package table

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
)

func TestLargeFilesAreReadOrRefusedByName(t *testing.T) {
	longtest.Only(t)
	const end = "</sheetData></worksheet>"
	start := "<worksheet><sheetData>" + inline(grid("Nama|NIS\nAyu|26101"))
	rows := func(row string, times int) []byte {
		return book(t, map[string][]repeated{"xl/a": {{start, 1}, {row, times}, {end, 1}}})
	}
	text := func(first, line string, times int) []byte { return []byte(first + strings.Repeat(line, times)) }
	texts := book(t, map[string][]repeated{"xl/texts": {{"<sst>", 1}, {"<si><t>a</t></si>", 3_600_000}, {"</sst>", 1}}})
	part := func(name, piece string, times int) []byte {
		return book(t, map[string][]repeated{name: {{"<a><cellXfs>", 1}, {piece, times}, {"</cellXfs></a>", 1}}})
	}
	longText := "<t>" + strings.Repeat("a", 100_000) + "</t>"
	longCell := `<c t="inlineStr"><is>` + longText + "</is></c>"

	for _, tc := range []struct {
		content []byte
		want    string
	}{
		{rows(`<row><c s="1"/><c s="1"/></row>`, lastRow-2), "[] Ayu/26101"},
		{text("nama,nis\nAyu,26101\n", ",\n", 4_000_000), "[] Ayu/26101"},
		{rows("<row/>", 10_000_000), "file has more than 1048576 rows"},
		{rows("<extra/>", 17_000_000), "file is larger than 128 MiB when unpacked"},
		{rows(`<row><c r="XFD1"><v>1</v></c></row>`, 1000), "file has more than 10000000 cells"},
		{rows(`<mergeCell ref="A1:XFD1048576"/>`, 300_000), "file has more than 250000 merged cells"},
		{texts, "file has more than 2000000 different texts"},
		{text("<table><tr>", "<td colspan=1000>", 20), "file has more than 16384 columns"},
		{text("nama,nis\n", "a\n", 4_000_000), "file has more than 250000 rows"},
		{text("nama,nis", ",", maxColumns), "file has more than 16384 columns"},
		{text("nama,nis", ",", 8_000_000), "file has a row with more than 1 MiB of text"},
		{rows(` a=""`, 1_000_000), "file has a cell with more than 128 KiB of text"},
		{rows("<a>", maxDepth), "file cannot be read"},
		{text("nama,nis\nAyu,", "1", maxCellText+1), "file has a cell with more than 128 KiB of text"},
		{rows("<row>"+strings.Repeat(longCell, 11)+"</row>", 1), "file has a row with more than 1 MiB of text"},
		{rows("<row>"+longCell+"</row>", 400), "file has more than 32 MiB of text"},
		{part("xl/texts", "<si>"+longText+"</si>", 400), "file has more than 32 MiB of text"},
		{part("xl/workbook.xml", "<sheet/>", maxSheets+1), "file has more than 1000 sheets"},
		{part("xl/styles", "<xf/>", maxItems+2), "file has more than 16384 formats of cells"},
		{text("", "nama,nis,a\nAyu,26101\nnis,nama,b\n26102,Bayu\n", 20_000), "file has more than 100000 titles"},
		{text("nama"+strings.Repeat(",nis", 99)+"\n", "Ayu,26101\n", 16_000), "file has more than 1500000 cells in"},
		{text("", "a", MaxBytes+1), "file is larger than 8 MiB"},
	} {
		got := outcome(tc.content)
		if !strings.HasPrefix(got, tc.want) {
			t.Errorf("got %.100s, want %s", got, tc.want)
		}
	}
}

// BenchmarkRead reads workbooks that are as wide as those of Dapodik.
func BenchmarkRead(b *testing.B) {
	for _, pupils := range []int{1_500, 15_000, 28_000} {
		b.Run(fmt.Sprint(pupils), func(b *testing.B) {
			content := book(b, map[string][]repeated{"xl/a": {
				{"<worksheet><sheetData>" + inline(grid("Nama|NIS"+strings.Repeat("|Alamat", 64))), 1},
				{inline(grid("Ayu|26101" + strings.Repeat("|Jl. Contoh", 64))), pupils},
				{"</sheetData></worksheet>", 1},
			}})
			b.ReportAllocs()
			for b.Loop() {
				if file, err := Read(content, people); err != nil || len(file.Tables[0].Rows) != pupils {
					b.Fatal("the pupils were not read:", err)
				}
			}
		})
	}
}
