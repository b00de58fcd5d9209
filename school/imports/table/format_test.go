package table

import (
	"archive/zip"
	"bytes"
	"errors"
	"strings"
	"testing"
)

func TestOtherFormatsAreNamed(t *testing.T) {
	archive := func(name string) string {
		var b bytes.Buffer
		w := zip.NewWriter(&b)
		_, err := w.Create(name)
		if err := errors.Join(err, w.Close()); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	compound := func(stream string) string {
		return "\xd0\xcf\x11\xe0" + strings.Join(strings.Split(stream, ""), "\x00")
	}
	for _, tc := range []struct{ content, want string }{
		{"%PDF-1.7", "has the format PDF: copy the table"},
		{`{\rtf1`, "has the format RTF: copy the table"},
		{"\x89PNG", "has the format PNG"},
		{"\xff\xd8\xff\xe0", "has the format JPEG"},
		{"GIF89a", "has the format GIF"},
		{"SQLite format 3\x00", "has the format SQLite"},
		{"\x00\x01\x00\x00Standard Jet DB", "has the format Access"},
		{"ID;PWXL", "has the format SYLK: open it"},
		{"\x09\x08\x10\x00", "has the format Excel 97-2003 (.xls): open it"},

		{compound("Workbook"), "has the format Excel 97-2003 (.xls): open it"},
		{compound("WordDocument"), "has the format Word: copy the table"},
		{compound("PowerPoint Document"), "has the format PowerPoint"},
		{compound("EncryptedPackage"), "is protected"},

		{archive("word/document.xml"), "has the format Word: copy the table"},
		{archive("ppt/presentation.xml"), "has the format PowerPoint"},
		{archive("xl/workbook.bin"), "has the format Excel Binary (.xlsb): open it"},
		{archive("Index/Document.iwa"), "has the format Apple Numbers: open it"},
		{archive("content.xml"), "has the format OpenDocument (.ods): open it"},
		{archive("xl/styles.xml"), "cannot be read"},
		{archive("siswa.csv"), "is a ZIP archive: unpack it"},
		{"PK\x03\x04 and the rest", "cannot be read"},
		{"Rar!\x1a", "is a RAR archive: unpack it"},
		{"7z\xbc\xaf", "is a 7z archive"},
		{"\x1f\x8b", "is a gzip archive"},

		{"<html><frameset>", "is a web page (HTML) without a table"},
		{"<?xml?><Workbook>", "has the format XML Spreadsheet 2003: open it"},
		{"<?xml?><office:document>", "has the format OpenDocument (.fods): open it"},
		{"<?xml?><siswa>", "has the format XML:"},
		{"MIME-Version: 1.0", "has the format MHTML: open it"},
		{"BEGIN:VCALENDAR", "has the format iCalendar"},
		{"BEGIN:VCARD", "has the format vCard"},
		{`[{"nama": "Ayu"}]`, "has the format JSON"},

		{"\xff\xfe\x00\x00n\x00\x00\x00", "is not in UTF-8"},
		{"n\x00a\x00m\x00a\x00", "is not in UTF-8"},
		{"<meta charset=windows-1256><table><td>\xc7", "is not in UTF-8"},
	} {
		if got := outcome([]byte(tc.content)); !strings.HasPrefix(got, "file "+tc.want) {
			t.Errorf("%.40q:\n got %s\nwant file %s", tc.content, got, tc.want)
		}
	}
}
