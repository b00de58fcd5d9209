package table

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"errors"
	"fmt"
	"html"
	"io"
	"strings"
	"testing"
	"unicode/utf16"

	"golang.org/x/text/encoding/charmap"

	"github.com/hadir-school/hadir/attendance/invalid"
)

var people = Schema{
	Field:    Titles{"name": {"nama"}, "nis": {"nomor induk"}, "nisn": nil, "class": {"kelas"}}.Field,
	IsHeader: func(c Columns) bool { return c.Has("name") && c.Has("nis") },
}

func codeOf(err error) invalid.Code {
	why, _ := errors.AsType[invalid.Field](err)
	return why.Code
}

// outcome returns the titles, the rows and the reasons of the skipped lines of a file, or its error.
func outcome(content []byte) string {
	file, err := Read(content, people)
	if why, found := errors.AsType[invalid.Field](err); found {
		return why.Error()
	} else if err != nil {
		return err.Error()
	}
	var all []string
	for _, t := range file.Tables {
		all = append(all, fmt.Sprint(t.Titles))
		for _, r := range t.Rows {
			text := strings.TrimRight(r.Cell("name").Text+"/"+r.Cell("nis").Text+"/"+r.Cell("class").Text, "/")
			if r.Err != nil {
				text = "!" + string(codeOf(r.Err))
			}
			all = append(all, text)
		}
	}
	for _, s := range file.Skipped {
		all = append(all, "-"+string(s.Why))
	}
	return strings.Join(all, " ")
}

// repeated is a piece of a part of a workbook.
type repeated struct {
	text  string
	times int
}

// book returns a workbook with one sheet and a hidden one. parts replaces or adds parts.
func book(t testing.TB, parts map[string][]repeated) []byte {
	all := map[string][]repeated{
		"xl/workbook.xml": once(`<workbook><sheets><sheet name="A" r:id="a"/>` +
			`<sheet name="B" state="hidden" r:id="a"/></sheets></workbook>`),
		"xl/_rels/workbook.xml.rels": once(`<Relationships><Relationship Id="a" Type="x/worksheet" Target="/xl/a"/>` +
			`<Relationship Id="s" Type="x/styles" Target="styles"/>` +
			`<Relationship Id="t" Type="x/sharedStrings" Target="Texts"/></Relationships>`),
	}
	for name, pieces := range parts {
		all[name] = pieces
	}
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for name, pieces := range all {
		w, err := archive.Create(name)
		for _, p := range pieces {
			for left := p.times; left > 0 && err == nil; left -= 1000 {
				_, err = io.WriteString(w, strings.Repeat(p.text, min(left, 1000)))
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func once(text string) []repeated { return []repeated{{text, 1}} }

func sheet(rows, after string) []repeated {
	return once("<worksheet><sheetData>" + rows + "</sheetData>" + after + "</worksheet>")
}

// markup returns the rows with each row and each escaped cell in a format.
func markup(rows [][]string, rowFormat, cellFormat string) string {
	var b strings.Builder
	for _, row := range rows {
		var cells strings.Builder
		for _, cell := range row {
			fmt.Fprintf(&cells, cellFormat, html.EscapeString(cell))
		}
		fmt.Fprintf(&b, rowFormat, &cells)
	}
	return b.String()
}

func inline(rows [][]string) string {
	return markup(rows, "<row>%s</row>", `<c t="inlineStr"><is><t>%s</t></is></c>`)
}

func grid(text string) (rows [][]string) {
	for line := range strings.SplitSeq(text, "\n") {
		rows = append(rows, strings.Split(line, "|"))
	}
	return rows
}

// forms returns a table in each format, and as text with each separator, encoding and line end.
func forms(t testing.TB, rows [][]string) map[string][]byte {
	page := strings.ReplaceAll(markup(rows, "<tr>%s", "<td>%s</td>"), "\n", "<br>")
	all := map[string][]byte{
		"xlsx": book(t, map[string][]repeated{"xl/a": sheet(inline(rows), "")}),
		"html": []byte("<style>td{}</style><table>" + page + "</table>"),
	}
	for i, separator := range separators {
		var b strings.Builder
		w := csv.NewWriter(&b)
		w.Comma = separator
		if err := w.WriteAll(rows); err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(b.String(), "\n", []string{"\r\n", "\r", "\n", "\r\n"}[i])
		western, err := charmap.Windows1252.NewEncoder().Bytes([]byte(text))
		little, errLittle := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
		big, errBig := binary.Append(nil, binary.BigEndian, utf16.Encode([]rune("\ufeff"+text)))
		if err := errors.Join(err, errLittle, errBig); err != nil {
			t.Fatal(err)
		}
		for name, content := range map[string][]byte{
			"utf-8": []byte(text), "sep": fmt.Appendf(nil, "\ufeffsep=%c\n%s", separator, text),
			"1252": western, "utf-16le": little, "utf-16be": big,
		} {
			all[fmt.Sprintf("%s %q", name, separator)] = content
		}
	}
	return all
}
