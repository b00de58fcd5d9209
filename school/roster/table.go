package roster

import (
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"hadir/attendance/invalid"
	"hadir/school/problem"
)

// line is a line of a CSV file or a row of a sheet.
type line struct {
	sheet  string // "" unless the file has several
	number int    // from 1
	cells  []string
	wrong  invalid.Code // why it has no cells, or ""
}

// readCSV passes each line to the parser. Lines are split on their own, so that a missing quotation mark invalidates
// one line only. Line breaks in quotation marks are therefore not supported.
func readCSV(content []byte, p *parser) error {
	if !bytes.Contains(content, []byte("\n")) { // Excel's format "CSV (Macintosh)"
		content = bytes.ReplaceAll(content, []byte("\r"), []byte("\n"))
	}
	comma, number := ',', 0
	for text := range strings.Lines(strings.TrimPrefix(string(content), "\ufeff")) {
		number++
		if strings.TrimSpace(text) == "" {
			continue
		}
		for _, other := range ",;\t" { // the header decides
			if p.header == nil && strings.Count(text, string(other)) > strings.Count(text, string(comma)) {
				comma = other
			}
		}
		in := csv.NewReader(strings.NewReader(text))
		in.Comma = comma
		l := line{number: number}
		switch cells, err := in.Read(); {
		case !utf8.ValidString(text):
			l.wrong = invalid.Encoding
		case err != nil:
			l.wrong = invalid.Quotes
		default:
			l.cells = cells
		}
		if err := p.add(l); err != nil {
			return err
		}
	}
	return nil
}

// maxUnzipped bounds the memory for a workbook. All of it stays in memory: a node may have no temporary directory.
const maxUnzipped = 64 << 20

// maxContent bounds a workbook by its size as CSV. A small file can repeat one text in any number of cells.
const maxContent = 2 * MaxBytes

var errTooManyCells = problem.New(problem.CodeTooLarge, "The workbook has too many cells. Remove other sheets and columns.")

func notWorkbook(err error) error {
	if err == nil {
		return nil
	}
	return problem.InvalidField("file", invalid.Workbook).Because(err)
}

// readXLSX passes the rows of all visible sheets to the parser, as Excel shows them.
func readXLSX(content []byte, p *parser) (err error) {
	book, err := excelize.OpenReader(bytes.NewReader(content), excelize.Options{
		UnzipSizeLimit: maxUnzipped, UnzipXMLSizeLimit: maxUnzipped,
	})
	if err != nil {
		return notWorkbook(err)
	}
	defer func() { err = errors.Join(err, book.Close()) }()
	if err := checkXML(book); err != nil {
		return err
	}
	budget := maxContent
	for _, sheet := range book.GetSheetList() {
		if err := readSheet(book, sheet, p, &budget); err != nil {
			return err
		}
	}
	return nil
}

// checkXML refuses what excelize cannot be trusted with. It takes malformed XML for the end of a sheet, and copies a
// shared text for each cell of a row before it returns the row.
func checkXML(book *excelize.File) error {
	longest, widest := 0, 1
	for name, part := range book.Pkg.Range {
		text, _ := part.([]byte)
		if !strings.HasSuffix(fmt.Sprint(name), ".xml") || !strings.HasPrefix(fmt.Sprint(name), "xl/") {
			continue
		}
		decoder := xml.NewDecoder(bytes.NewReader(text))
		decoder.CharsetReader = book.CharsetReader
		var content struct {
			Texts []struct {
				XML string `xml:",innerxml"`
			} `xml:"si"`
			Rows []struct {
				Cells []struct{} `xml:"c"`
			} `xml:"sheetData>row"`
		}
		if err := decoder.Decode(&content); err != nil {
			return notWorkbook(fmt.Errorf("%s: %w", name, err))
		}
		for _, shared := range content.Texts {
			longest = max(longest, len(shared.XML))
		}
		for _, row := range content.Rows {
			widest = max(widest, len(row.Cells))
		}
	}
	if longest > maxUnzipped/widest {
		return errTooManyCells
	}
	return nil
}

// readSheet passes the rows of a sheet to the parser, and takes their size from the budget.
func readSheet(book *excelize.File, sheet string, p *parser, budget *int) (err error) {
	if visible, err := book.GetSheetVisible(sheet); err != nil || !visible {
		p.ignoredSheets = append(p.ignoredSheets, sheet)
		return notWorkbook(err)
	}
	rows, err := book.Rows(sheet)
	if err != nil {
		return notWorkbook(err)
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	p.header = nil
	l, empty := line{}, true
	if book.SheetCount > 1 {
		l.sheet = sheet
	}
	for rows.Next() {
		l.number++
		if l.cells, err = rows.Columns(); err != nil {
			return notWorkbook(err)
		}
		for _, cell := range l.cells {
			*budget -= 1 + len(cell)
		}
		if *budget < 0 {
			return errTooManyCells
		}
		if p.header != nil { // further cells are below a merged title, or notes
			l.cells = l.cells[:min(len(l.cells), len(p.header.titles))]
		}
		empty = empty && len(l.cells) == 0
		if err := p.add(l); err != nil {
			return err
		}
	}
	if p.header == nil && !empty {
		p.ignoredSheets = append(p.ignoredSheets, sheet)
	}
	return notWorkbook(rows.Error())
}
