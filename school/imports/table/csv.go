package table

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file reads CSV files as schools produce them. The separator depends on the language settings of the computer, so
// it is guessed. A stray quotation mark in one name spoils only its own line, and not the rest of the file.

// separators are the usual separators. The first wins a tie.
const separators = "\t;,|"

// statedSeparator matches the first line by which a file states its separator to Excel.
var statedSeparator = regexp.MustCompile(`^(?i)"?sep=([[:punct:]\t ])"?[,;\t ]*(\n|$)`)

// scanCSV reads text with separators.
func (s *scanner) scanCSV(text string) error {
	r := csvReader{text: text}
	if m := statedSeparator.FindStringSubmatch(text); m != nil {
		r = csvReader{text: text[len(m[0]):], separator: m[1][0], line: 1}
	} else {
		r.separator = s.chooseSeparator(text)
	}

	for r.text != "" {
		l, err := r.next()
		if err != nil {
			return err
		}
		if err := s.emit(l); err != nil {
			return err
		}
	}
	return nil
}

// chooseSeparator returns the separator that yields the most known titles in one line. Among equals, it is the one
// that splits the most lines into the same number of fields.
func (s *scanner) chooseSeparator(text string) byte {
	// A score is {known titles, lines of equal width, that width}, compared in this order. The titles count from 1,
	// because a single known title says nothing about the separator. The first MiB is enough to decide.
	best, bestScore := byte(','), []int{1, 0, 0}
	for _, separator := range []byte(separators) {
		r := csvReader{text: text[:min(len(text), 1<<20)], separator: separator}
		titles, lines, width := 1, 0, 0
		byWidth := make(map[int]int)
		for seen := 0; seen < maxAbove && r.text != ""; {
			l, err := r.next()
			if err != nil {
				break // The scan reports it, if this separator is chosen.
			}
			if !slices.ContainsFunc(l.Cells, hasText) {
				continue
			}
			seen++
			if s.isTitle != nil {
				titles = max(titles, count(l.Cells, func(c Cell) bool { return s.isTitle(c.Text) }))
			}
			if l.width > 1 && l.Err == nil {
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

// csvReader reads RFC 4180 records. Unlike encoding/csv, it resumes at the next line after a stray quotation mark,
// instead of at the next quotation mark. As in Excel, a quotation mark inside an unquoted field is an ordinary
// character.
type csvReader struct {
	text      string // what is left
	separator byte
	line      int // lines read
	reread    int // bytes that must be parsed again because of stray quotation marks
	cells     []Cell
}

// next returns the next record, which is valid until the next call.
func (r *csvReader) next() (Line, error) {
	l := Line{Number: r.line + 1}
	size, ok, err := r.record()
	if err != nil {
		return l, err
	}
	// The quotation marks are wrong. Return only the first line, with an error, and parse the rest again. The limit on
	// rereading keeps a file full of such marks from taking quadratic time.
	if !ok || r.joinsRecords(r.text[:size]) {
		first, _, _ := strings.Cut(r.text, "\n")
		r.reread += max(0, size-len(first))
		if r.reread > 4*MaxBytes {
			return l, refuse(invalid.Quotes)
		}
		size, r.cells = min(len(first)+1, len(r.text)), r.split(r.cells[:0], first)
		l.Err = invalid.New("", invalid.Quotes)
	}
	if len(r.cells) > maxColumns {
		return l, tooLarge(invalid.ManyColumns, maxColumns)
	}
	for _, c := range r.cells {
		if err := checkCell(len(c.Text)); err != nil {
			return l, err
		}
	}

	l.breaks = strings.Count(r.text[:size-1], "\n")
	r.line += l.breaks + 1
	r.text = r.text[size:]
	l.Cells, l.width = r.cells, len(r.cells)
	l.checkEncoding()
	return l, nil
}

// record parses the next record into r.cells, and returns the number of bytes that it has read. It reports false if
// the quotation marks do not match.
func (r *csvReader) record() (size int, ok bool, err error) {
	r.cells = r.cells[:0]
	for rest := r.text; ; rest = rest[1:] {
		if len(r.cells) == maxColumns {
			return 0, false, tooLarge(invalid.ManyColumns, maxColumns)
		}
		var field string
		field, rest, ok = r.field(rest)
		r.cells = append(r.cells, textCell(field))
		if !ok || rest == "" || rest[0] == '\n' {
			return min(len(r.text)-len(rest)+1, len(r.text)), ok, nil
		}
	}
}

// field cuts the first field from s. If it reports true, the rest is empty or begins with the end of the field.
func (r *csvReader) field(s string) (field, rest string, ok bool) {
	quoted, isQuoted := strings.CutPrefix(r.skipSpaces(s), `"`)
	if !isQuoted {
		end := 0
		for end < len(s) && s[end] != r.separator && s[end] != '\n' {
			end++
		}
		return s[:end], s[end:], true
	}

	// Find the closing quotation mark. A doubled mark stands for a literal one.
	for rest = quoted; ; rest = rest[1:] {
		if _, rest, ok = strings.Cut(rest, `"`); !ok {
			return "", "", false
		}
		if !strings.HasPrefix(rest, `"`) {
			break
		}
	}
	field = strings.ReplaceAll(quoted[:len(quoted)-len(rest)-1], `""`, `"`)
	rest = r.skipSpaces(rest)
	return field, rest, rest == "" || rest[0] == r.separator || rest[0] == '\n'
}

func (r *csvReader) skipSpaces(s string) string {
	for s != "" && s[0] == ' ' && r.separator != ' ' {
		s = s[1:]
	}
	return s
}

// split appends the fields of one line to cells. It keeps a stray quotation mark as a character, and stops once there
// are more than maxColumns cells.
func (r *csvReader) split(cells []Cell, line string) []Cell {
	for len(cells) <= maxColumns {
		field, rest, ok := r.field(line)
		if !ok {
			field, _, _ = strings.Cut(line, string(r.separator))
			rest = line[len(field):]
		}
		cells = append(cells, Cell{Text: trim(field)})
		if rest == "" {
			break
		}
		line = rest[1:]
	}
	return cells
}

// joinsRecords reports whether two stray quotation marks have joined several lines into one record, as they do here:
//
//	1001,"Budi,7A
//	1002,Sari",7A
//
// The first line and a later line then have the same number of fields, and a value of the same format, such as a
// 4-digit number, in the same column. A real multi-line value, such as a postal address, does not pass this test.
func (r *csvReader) joinsRecords(record string) bool {
	first, rest, _ := strings.Cut(record, "\n")
	if rest == "" {
		return false
	}
	a := r.split(nil, first)
	var b []Cell
	for line := range strings.SplitSeq(rest, "\n") {
		b = r.split(b[:0], line)
		if len(a) != len(b) || len(a) < 2 {
			continue
		}
		for i := range a {
			if shapeOf(strings.Trim(a[i].Text, `"`))&shapeOf(strings.Trim(b[i].Text, `"`)) != 0 {
				return true
			}
		}
	}
	return false
}
