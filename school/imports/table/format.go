package table

import (
	"archive/zip"
	"bytes"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file detects files that cannot be read as a table, so that the error can tell the user what was uploaded, such
// as a PDF or an old .xls file. In each list of formats the first match wins, and an empty signature matches
// everything.

// otherFormat is an unsupported file format. It is detected only so that the error can name it.
type otherFormat struct {
	signature string // identifies the format; each list below says where it is looked for
	code      invalid.Code
	name      string // the same in all languages; "" if the code needs none
}

func (f otherFormat) err() error {
	if f.name == "" {
		return refuse(f.code)
	}
	return refuse(f.code, f.name)
}

const oldExcel = "Excel 97-2003 (.xls)"

// signatures are the formats whose signature is at the start of the file.
var signatures = []otherFormat{
	{"%PDF-", invalid.NoTable, "PDF"},
	{`{\rtf`, invalid.NoTable, "RTF"},
	{"\x89PNG", invalid.NoTable, "PNG"},
	{"\xff\xd8\xff", invalid.NoTable, "JPEG"},
	{"GIF89a", invalid.NoTable, "GIF"},
	{"SQLite format 3\x00", invalid.NoTable, "SQLite"},
	{"\x00\x01\x00\x00Standard ", invalid.NoTable, "Access"},
	{"PK\x05\x06", invalid.Archive, "ZIP"},
	{"Rar!\x1a", invalid.Archive, "RAR"},
	{"7z\xbc\xaf", invalid.Archive, "7z"},
	{"\x1f\x8b", invalid.Archive, "gzip"},
	{"\x09\x00\x04\x00", invalid.OtherFormat, oldExcel}, // Exports write the records of Excel without a container.
	{"\x09\x02\x06\x00", invalid.OtherFormat, oldExcel},
	{"\x09\x04\x06\x00", invalid.OtherFormat, oldExcel},
	{"\x09\x08\x08\x00", invalid.OtherFormat, oldExcel},
	{"\x09\x08\x10\x00", invalid.OtherFormat, oldExcel},
	{"ID;P", invalid.OtherFormat, "SYLK"},
	{"\xff\xfe\x00\x00", invalid.Encoding, ""}, // UTF-32
	{"\x00\x00\xfe\xff", invalid.Encoding, ""},
}

// streams are the formats whose signature is the name of a stream in a compound file, the container of Office before
// 2007.
var streams = []otherFormat{
	{"EncryptedPackage", invalid.Protected, ""},
	{"WordDocument", invalid.NoTable, "Word"},
	{"PowerPoint Document", invalid.NoTable, "PowerPoint"},
	{"", invalid.OtherFormat, oldExcel},
}

// archives are the formats whose signature begins the name of an entry in a ZIP file.
var archives = []otherFormat{
	{"xl/workbook.bin", invalid.OtherFormat, "Excel Binary (.xlsb)"},
	{"word/", invalid.NoTable, "Word"},
	{"ppt/", invalid.NoTable, "PowerPoint"},
	{"Index/Document.iwa", invalid.OtherFormat, "Apple Numbers"},
	{"Index.zip", invalid.OtherFormat, "Apple Numbers"},
	{"content.xml", invalid.OtherFormat, "OpenDocument (.ods)"},
	{"xl/", invalid.Workbook, ""},
	{"", invalid.Archive, "ZIP"},
}

// markups are the XML formats, whose signature occurs near the start of the file.
var markups = []otherFormat{
	{"<workbook", invalid.OtherFormat, "XML Spreadsheet 2003"},
	{":workbook ", invalid.OtherFormat, "XML Spreadsheet 2003"},
	{"<office:document", invalid.OtherFormat, "OpenDocument (.fods)"},
}

// checkSignature returns an error if the first bytes are those of another format.
func checkSignature(content []byte) error {
	for _, f := range signatures {
		if bytes.HasPrefix(content, []byte(f.signature)) {
			return f.err()
		}
	}
	// These bytes begin a compound file, which stores the names of its streams in UTF-16.
	if !bytes.HasPrefix(content, []byte("\xd0\xcf\x11\xe0")) {
		return nil
	}
	for _, f := range streams {
		inUTF16 := strings.Join(strings.Split(f.signature, ""), "\x00")
		if bytes.Contains(content, []byte(inUTF16)) {
			return f.err()
		}
	}
	return nil
}

// nameArchive returns the error for a ZIP file without a workbook.
func nameArchive(archive *zip.Reader) error {
	for _, f := range archives {
		for _, file := range archive.File {
			if strings.HasPrefix(file.Name, f.signature) {
				return f.err()
			}
		}
	}
	return refuse(invalid.Workbook)
}

// head returns the start of a text in lower case.
func head(text string) string {
	text = trim(text)
	return strings.ToLower(text[:min(len(text), 4096)])
}

var (
	htmlTag   = regexp.MustCompile(`<(!doctype html|html|head|meta|body|style|link|table|div|span|h[1-6]|p|br?)[\s>/]`)
	htmlTable = regexp.MustCompile(`(?s)<table[\s>].*<t[dh][\s>]`)
	jsonStart = regexp.MustCompile(`^(\[\s*)?\{\s*"[^"\n]*"\s*:`)
)

// isHTML reports whether a text is a web page or a part of one. Exports may print a title before the first tag.
func isHTML(text string) bool {
	start := head(text)
	first, _, _ := strings.Cut(start, "<")
	if first == "" {
		return htmlTag.MatchString(start) || strings.Contains(text, "<table") || strings.Contains(text, "<TABLE")
	}
	// Text precedes the first tag. If it looks like lines of CSV, the tag is only the content of a cell.
	firstLine, _, _ := strings.Cut(first, "\n")
	isRecords := strings.ContainsAny(firstLine, separators) && strings.Contains(trim(first), "\n")
	return !isRecords && htmlTable.MatchString(start)
}

// checkText returns an error if a text is neither HTML nor a table with separators.
func checkText(text string) error {
	start := head(text)
	for _, f := range markups {
		if strings.HasPrefix(start, "<") && strings.Contains(start, f.signature) && !strings.Contains(start, "<html") {
			return f.err()
		}
	}
	switch zeros := strings.Count(start, "\x00"); {
	case zeros > len(start)*2/5 && zeros <= len(start)/2+1: // UTF-16 without a byte order mark
		return refuse(invalid.Encoding)
	case zeros > len(start)/1000+1:
		// Text has hardly any zero bytes. The file is binary, perhaps a damaged workbook.
		return refuse(invalid.Workbook)
	case strings.HasPrefix(start, "mime-version:"):
		return refuse(invalid.OtherFormat, "MHTML")
	case strings.HasPrefix(start, "<?xml") && !isHTML(text):
		return refuse(invalid.NoTable, "XML")
	case strings.HasPrefix(start, "begin:vcalendar"):
		return refuse(invalid.NoTable, "iCalendar")
	case strings.HasPrefix(start, "begin:vcard"):
		return refuse(invalid.NoTable, "vCard")
	case jsonStart.MatchString(start):
		return refuse(invalid.NoTable, "JSON")
	}
	return nil
}
