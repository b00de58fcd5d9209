package table

import (
	"encoding/csv"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file reads CSV files. The separator depends on the language settings of the computer, so it is guessed.

// separators are the usual separators. The first wins a tie.
const separators = "\t;,|"

var (
	// statedSeparator matches the first line by which a file states its separator to Excel.
	statedSeparator = regexp.MustCompile(`^(?i)"?sep=([^\w"[:^print:]]|\t)"?[,;\t ]*(\n|$)`)
	// textFormula matches a formula such as ="0012", which exports write to keep leading zeros. Without its equals
	// sign, it is a quoted field.
	textFormula = regexp.MustCompile(`(?m)=("(?:[\pL\pN+-][^"\n]*)?"(?:[\t;,|]|$))`)
)

// scanCSV reads text with separators.
func (s *scanner) scanCSV(text string) error {
	text = textFormula.ReplaceAllString(text, "$1")
	var r *csvReader
	if m := statedSeparator.FindStringSubmatch(text); m != nil {
		r = newCSVReader("\n"+text[len(m[0]):], rune(m[1][0])) // The empty line keeps the line numbers.
	} else {
		r = newCSVReader(text, s.chooseSeparator(text))
	}

	for {
		l, err := r.next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := s.emit(l); err != nil {
			return err
		}
	}
}

// chooseSeparator returns the separator that yields the most known titles in one line. Among equals, it is the one
// that splits the most lines into the same number of fields.
func (s *scanner) chooseSeparator(text string) rune {
	// A score is {known titles, lines of equal width, that width}, compared in this order. The titles count from 1,
	// because a single known title says nothing about the separator. The first MiB is enough to decide.
	best, bestScore := ',', []int{1, 0, 0}
	for _, separator := range separators {
		r := newCSVReader(text[:min(len(text), 1<<20)], separator)
		titles, lines, width := 1, 0, 0
		byWidth := make(map[int]int)
		for seen := 0; seen < maxAbove; {
			l, err := r.next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err == nil && !slices.ContainsFunc(l.Cells, hasText) {
				continue
			}
			seen++ // A record with an error has no cells. The scan reports it, if this separator is chosen.
			if s.isTitle != nil {
				titles = max(titles, count(l.Cells, func(c Cell) bool { return s.isTitle(c.Text) }))
			}
			if l.width > 1 {
				byWidth[l.width]++
			}
			if byWidth[l.width] > lines {
				lines, width = byWidth[l.width], l.width
			}
		}
		if score := []int{titles, lines, width}; slices.Compare(score, bestScore) > 0 {
			best, bestScore = separator, score
		}
	}
	return best
}

// csvReader reads RFC 4180 records within the limits. It never sets LazyQuotes, with which a stray quotation mark would
// silently swallow the rows below it.
type csvReader struct {
	*csv.Reader
	in    *io.LimitedReader // is exhausted by a record longer than maxToken
	cells []Cell
}

func newCSVReader(text string, separator rune) *csvReader {
	in := &io.LimitedReader{R: strings.NewReader(text)}
	r := &csvReader{Reader: csv.NewReader(in), in: in}
	r.Comma, r.FieldsPerRecord = separator, -1
	r.ReuseRecord = true
	r.TrimLeadingSpace = separator > ' ' // Trimming tabs or spaces would drop empty fields.
	return r
}

// next returns the next record, which is valid until the next call, or io.EOF.
func (r *csvReader) next() (Line, error) {
	r.in.N = maxToken
	fields, err := r.Read()
	if stray, ok := errors.AsType[*csv.ParseError](err); ok {
		return Line{}, refuse(invalid.Quotes, stray.StartLine)
	}
	switch {
	case r.in.N == 0:
		return Line{}, tooLarge(invalid.LongRow, maxToken>>20)
	case err != nil:
		return Line{}, err
	case len(fields) > maxColumns:
		return Line{}, tooLarge(invalid.ManyColumns, maxColumns)
	}

	l := Line{width: len(fields)}
	l.Number, _ = r.FieldPos(0)
	r.cells = r.cells[:0]
	for _, field := range fields {
		cell := textCell(field)
		if err := checkCell(len(cell.Text)); err != nil {
			return Line{}, err
		}
		r.cells = append(r.cells, cell)
		l.breaks += strings.Count(field, "\n")
	}
	if l.breaks > 0 && joinsRecords(fields, string(r.Comma)) {
		return Line{}, refuse(invalid.Quotes, l.Number)
	}
	l.Cells = r.cells
	l.checkEncoding()
	return l, nil
}

// joinsRecords reports whether two stray quotation marks have joined several lines into one record, as they do here:
//
//	1001,"Budi,7A
//	1002,Sari",7A
//
// The first line and a later line then have the same number of fields, and a value of the same format, such as a
// 4-digit number, in the same column. A real multi-line value, such as a postal address, does not pass this test.
func joinsRecords(fields []string, separator string) bool {
	first, rest, _ := strings.Cut(strings.Join(fields, separator), "\n")
	a := strings.Split(first, separator)
	for line := range strings.SplitSeq(rest, "\n") {
		b := strings.Split(line, separator)
		if len(a) != len(b) || len(a) < 2 {
			continue
		}
		for i := range a {
			if shapeOf(trim(a[i]))&shapeOf(trim(b[i])) != 0 {
				return true
			}
		}
	}
	return false
}
