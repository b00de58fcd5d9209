package table

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

const twoPupils = "No|NIS|Nama\n1|26101|Ayu\n2|26102|Bayu\n"

var layouts = []struct{ name, grid, want string }{
	{"titles", "DAFTAR\nKelas|:|7A\nN I S|Nama *\n26101|Ayu", "[DAFTAR Kelas : 7A] Ayu/26101 -title -title"},
	{"numbering", "No|NIS|Nama\n(1)|(2)|(3)\n1|26101|Ayu", "[] Ayu/26101 -numbering"},
	{"two rows", "No|Nomor Induk||Nama\n|NISN|NIS|\n1|0099|26101|Ayu", "[] Ayu/26101"},
	{"parents", "Nama|Data Ayah||NIS\n|Nama|NIK|\nAyu|Ayah|9999|26101", "[] Ayu/26101"},
	{"repeated header", twoPupils + "NO|NIS|NAMA\n3|26103|Cici", "[] Ayu/26101 Bayu/26102 Cici/26103 -repeated_header"},
	{"other order", twoPupils + "\n7B\nNama|NIS\nCici|26103", "[] Ayu/26101 Bayu/26102 [7B] Cici/26103 -title"},
	{"heading", twoPupils + "KELAS 7B\n1|26103|Cici", "[] Ayu/26101 Bayu/26102 [KELAS 7B] Cici/26103 -title"},
	{"first heading", "No|NIS|Nama\nKELAS 7B\n1|26103|Cici", "[KELAS 7B] Cici/26103 -title"},
	{"incomplete header", twoPupils + "No|Anak|NIS\n1|Cici|26103",
		"[] Ayu/26101 Bayu/26102 !below_other_header -other_header"},
	{"sorted header", "Ayu|26101\nNama|NIS\nOki|26102", "[] !above_header Oki/26102"},
	{"header at the end", "26101|Ayu\n26102|Bayu\nNIS|Nama", "[] !above_header !above_header"},
	{"sorted short numbers", "Ayu|11|7A\nNama|NIS|Kelas\nOki|12|7B", "[] !above_header Oki/12/7B"},
	{"sorted with gaps", "Ayu|26101\nBayu|26102|0098|7A\nNama|NIS|NISN|Kelas\nOki|26103|0099|7B",
		"[] !above_header !above_header Oki/26103/7B"},
	{"bare heading", twoPupils + "||VII B\n1|26103|Cici", "[] Ayu/26101 Bayu/26102 [VII B] Cici/26103 -title"},
	{"side by side", "7A|||7B\nNo|NIS|Nama|No|NIS|Nama\n1|26101|Ayu|1|26102|Bayu",
		"[7A] Ayu/26101 [7B] Bayu/26102 -title -title"},
	{"side by side, adjoining", "7A||7B\nNIS|Nama|NIS|Nama\n26101|Ayu|26102|Bayu\n||26103|Cici",
		"[7A] Ayu/26101 [7B] Bayu/26102 Cici/26103 -title -title"},
	{"side by side, one count", "No|NIS|Nama|NIS|Nama\n1|26101|Ayu|26102|Bayu", "[] Ayu/26101 [] Bayu/26102"},
	{"side by side, unlike", "NIS|Nama||NIS|Nama|Kelas\n26101|Ayu||26102|Bayu|7B", "[] Ayu/26101 [] Bayu/26102/7B"},
	{"unknown lower titles", "No|Nama|NIS|Kelas\n||Lokal|Kini\n1|Ayu|26101|7A", "[] Ayu/26101/7A"},
	{"hint and lower title", "No|Nama|NIS\n|(lengkap)|Lokal\n1|Ayu|26101", "[] Ayu/26101"},
	{"first row without a number", "No|NIS|Nama\n||Ayu\n1|26102|Bayu", "[] Ayu Bayu/26102"},
	{"first row without a name", "No|NIS|Nama\n|26101|\n1|26102|Bayu", "[] /26101 Bayu/26102"},
	{"totals", twoPupils + "|Laki-laki|1\n3|Jumlah|2\n|Islam|2", "[] Ayu/26101 Bayu/26102 -total -total -total"},
	{"sum", twoPupils + "|52203|Total", "[] Ayu/26101 Bayu/26102 -total"},
	{"signatures", twoPupils + "||Kota Contoh, 20 Juli 2032\n|Mengetahui,\n|Dra. Contoh|Guru Contoh\n|NIP. 1970",
		"[] Ayu/26101 Bayu/26102 -signature -signature -signature -signature"},
	{"odd names", twoPupils + "|26107|Total\n|26108|Mengetahui\n||Hari\n|7|Putri",
		"[] Ayu/26101 Bayu/26102 Total/26107 Mengetahui/26108 Hari Putri/7"},
	{"row after totals", twoPupils + "|Jumlah|2\n1||Cici", "[] Ayu/26101 Bayu/26102 Cici -total"},
	{"short numbers", "NIS|Nama\n7|Ayu\n\n8|Bayu\nNIS|Nama\n9|Cici", "[] Ayu/7 Bayu/8 Cici/9 -repeated_header"},
	{"empty row and note", twoPupils + "3\nCatatan: baru", "[] Ayu/26101 Bayu/26102 -no_value -note"},
}

func TestLayoutsReadTheSameInAllForms(t *testing.T) {
	for _, tc := range layouts {
		for form, content := range forms(t, grid(tc.grid)) {
			if got := outcome(content); got != tc.want {
				t.Errorf("%s as %s:\n got %s\nwant %s", tc.name, form, got, tc.want)
				break
			}
		}
	}
}

func TestAnyTableReadsTheSameInAllForms(t *testing.T) {
	seed, _ := strconv.ParseUint(os.Getenv("HADIR_SEED"), 10, 64) // 0 without one
	random := rand.New(rand.NewPCG(seed, 0))
	pieces := []string{"André", "Ma’ruf", ", S.Pd", ";", "|", `"`, "\nRT 2", "<b>", "&amp;", " Total", "'"}
	text := func() string {
		s := "A"
		for range random.IntN(4) {
			s += pieces[random.IntN(len(pieces))]
		}
		return s
	}
	for range 100 {
		order, want := random.Perm(4), "[]"
		var rows [][]string
		for i := range 2 + random.IntN(5) {
			row := []string{"Nama", "NIS", "Kelas", "Alamat"}
			if i > 0 {
				row = []string{text(), fmt.Sprintf("0%d", 26100+i), text(), text()}
				want += " " + strings.Join(row[:3], "/")
			}
			rows = append(rows, []string{row[order[0]], row[order[1]], row[order[2]], row[order[3]]})
		}
		for form, content := range forms(t, rows) {
			if got := outcome(content); got != want {
				t.Fatalf("seed %d, %s:\n got %q\nwant %q", seed, form, got, want)
			}
		}
	}
}

func TestFirstAccentMayBeInTheLastRow(t *testing.T) {
	for form, content := range forms(t, grid("Nama|NIS\n"+strings.Repeat("Ayu|26101\n", 2000)+"André Ma’ruf|26102")) {
		if got := outcome(content); !strings.HasSuffix(got, " Ayu/26101 André Ma’ruf/26102") {
			t.Errorf("%s ends in %q", form, got[max(0, len(got)-80):])
		}
	}
}

func TestFilesOfText(t *testing.T) {
	stray := func(line int) string {
		return fmt.Sprintf("file has a stray quotation mark in line %d: remove it, or save the file as XLSX", line)
	}
	for content, want := range map[string]string{
		"nama,nis\n\"Ayu,26101\nBayu,26102\n\"Cici\",26103": stray(2),
		"nama,nis\n\"Ayu,26101\nBayu,26102\nCici\",26103":   stray(2),
		"sep=;\nnama;nis\n\nMa\"ruf;26101":                  stray(4),
		"nama;nis\n\"Ayu\";26101\n\"Bayu;26102":             stray(3),
		"nis,kelas,nama\n=\"0026\",=\"\", \"Ayu, S.Pd\"":    "[] Ayu, S.Pd/0026",
		"nis,nama\n\"=\"\"0026\"\"\",\"Ayu=\"":              "[] Ayu=/0026",
		"nama\tkelas\tnis\nAyu\t\t26101":                    "[] Ayu/26101",
		"nama,nis\nAndré,26101\nRen\xe9,26102\x1a":          "[] André/26101 René/26102",
		"nama,nis,x\nMa’ruf,26101,\xe9":                     "[] !encoding",
		"nama,nis\nAndr\x8e,26101":                          "[] !encoding",
		"nama,nis\nAyu, S.Pd,26101\nBayu,=\"0026\"":         "[] !columns Bayu/0026",
		"nama,nis,x\nAndr\x82,26101,\nBayu,26102,\x82":      "[] !encoding Bayu/26102",
		"<h1>7</h1><table><tr><th>Kelas<th colspan=2>Nama<th>NIS<tr><td rowspan=2>7A<td colspan=2>Ayu<td>26101" +
			"<tr><td>Bayu<td><td>26102": "[7] Ayu/26101/7A Bayu/26102/7A -title",
	} {
		if got := outcome([]byte(content)); got != want {
			t.Errorf("%q:\n got %s\nwant %s", content, got, want)
		}
	}
}

func TestHeaderFarDownIsNamed(t *testing.T) {
	got := outcome([]byte(strings.Repeat("Ayu,26101\n", 500) + "Nama,NIS\nOki,26102"))
	if want := "file has its header in line 501, below many rows: move the header to the top"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestHeaderNearTheLimitGivesAllRowsOrARefusal(t *testing.T) {
	const rows = "Nama,NIS\nAyu,26101\nBayu,26102\nCici,26103\nDodi,26104\nOki,26105"
	for above := 98; above <= 106; above++ {
		got := outcome([]byte(strings.Repeat("Daftar\n", above) + rows))
		want := "Oki/26105"
		if above > 100 {
			want = fmt.Sprintf("file has its header in line %d, below many rows: move the header to the top", above+1)
		}
		if !strings.Contains(got, want) {
			t.Errorf("with %d rows above the header: got %q, want %q", above, got, want)
		}
	}
}

func TestCellsOfWorkbooks(t *testing.T) {
	for _, tc := range []struct {
		format, cell string
		want         Cell
	}{
		{"0000000000", `><v>99001017</v>`, Cell{Text: "0099001017", Kind: Number}},
		{`00\.00\.000`, `><v>2627001</v>`, Cell{Text: "26.27.001", Kind: Number}},
		{"#,##0.00", `><v>261108</v>`, Cell{Text: "261108", Kind: Number}},
		{"0.000", `><v>2627.0100000000002</v>`, Cell{Text: "2627.010", Kind: Number}},
		{"General", `><v>1.97301012010012E+17</v>`, Cell{Text: "197301012010012000", Kind: Number}},
		{"[$-421]d mmmm", `><v>46029</v>`, Cell{Text: "2026-01-07", Kind: Date}},
		{"hh:mm", `><v>0.25</v>`, Cell{Text: "06:00:00", Kind: Clock}},
		{"", `t="e"><f>A9</f><v>#N/A</v>`, Cell{Text: "#N/A", Kind: Error}},
		{"", `t="str"><f>A9</f><v>a&amp;b</v>`, Cell{Text: "a&b"}},
		{"", `><f>A9</f><v/>`, Cell{Text: "=A9", Kind: Formula}},
		{"", `t="s"><v>0</v>`, Cell{Text: "Ayu\nTamsil"}},
	} {
		var got Cell
		sheets, err := Scan(book(t, map[string][]repeated{
			"xl/a": sheet(`<x:row r="3"><c r="B3" s="0" `+tc.cell+`</c></x:row>`, ""),
			"xl/styles": once(`<s><numFmts><numFmt numFmtId="164" formatCode="` + tc.format + `"/></numFmts>` +
				`<cellXfs><xf numFmtId="164"/></cellXfs></s>`),
			"xl/texts": once(`<sst><si><r><t>Ayu_x000D_</t></r><r><t>Tamsil </t></r><rPh><t>x</t></rPh></si></sst>`),
		}), func(l Line) error {
			got = l.Cell(1)
			return nil
		})
		if err != nil || got != tc.want || fmt.Sprint(sheets) != "[{A } {B hidden_sheet}]" {
			t.Errorf("%s: %+v in %v, want %+v: %v", tc.cell, got, sheets, tc.want, err)
		}
	}
	if got := dateFormat.cell("44567", true).Text; got != "2026-01-07" {
		t.Errorf("date from 1904: %s", got)
	}
}

func TestMergedCellsRepeatAndACutSheetIsRefused(t *testing.T) {
	part := sheet(inline(grid("Kelas|Nama|NIS\n7A|Ayu|26101\n|Bayu|26102\n|Cici|26103")), `<mergeCell ref="A2:A3"/>`)
	got := outcome(book(t, map[string][]repeated{"xl/a": part}))
	if want := "[] Ayu/26101/7A Bayu/26102/7A Cici/26103"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	part[0].text, _, _ = strings.Cut(part[0].text, "</sheetData>")
	if got := outcome(book(t, map[string][]repeated{"xl/a": part})); !strings.HasPrefix(got, "file cannot be read") {
		t.Errorf("a sheet without its end: %s", got)
	}
}

// FuzzRead reads its input as a file, and as the rows of a sheet.
func FuzzRead(f *testing.F) {
	for _, tc := range layouts {
		f.Add(tc.grid)
		f.Add(inline(grid(tc.grid)) + `<mergeCell ref="A1:B2"/>`)
		f.Add("<table>" + markup(grid(tc.grid), "<tr>%s", "<td rowspan=1>%s"))
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, content := range [][]byte{[]byte(text), book(t, map[string][]repeated{"xl/a": sheet(text, "")})} {
			if _, err := Read(content, people); err != nil && codeOf(err) == "" {
				t.Errorf("error without a code: %v", err)
			}
			if got := outcome(content); !utf8.ValidString(got) {
				t.Errorf("invalid UTF-8: %q", got)
			}
		}
	})
}
