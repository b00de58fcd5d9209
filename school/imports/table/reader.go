package table

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

const (
	maxTitle   = 200     // bytes of a title
	maxQuote   = 80      // bytes of a sample, and of the text of a skipped line
	maxSamples = 3       // sample values of a column
	maxCached  = 1 << 16 // entries in reader.fields
)

// reader holds the state of Read. It receives the lines of a file in order, passes each sheet's lines to a finder,
// which locates the tables, and collects the results in file. A field is the meaning that the caller's Schema gives to
// a column title.
type reader struct {
	Schema
	file   File
	fields map[string]string // caches Schema.Field
	sheet  *finder           // nil before the first line of a sheet

	bestScore []int // how much file.Nearest resembles a header; see noteNearest

	// These totals are checked against the limits: the rows and the columns of all tables, the cells examined as
	// possible titles, the cells kept in rows, and the bytes of kept text.
	rows, columns, examined, kept, text int
}

func (r *reader) add(l Line) error {
	if r.sheet != nil && r.sheet.name != l.Sheet {
		if err := r.endSheet(); err != nil {
			return err
		}
	}
	if r.sheet == nil {
		r.startSheet(l.Sheet)
	}
	r.sheet.add(l)
	return r.checkLimits()
}

func (r *reader) startSheet(name string) {
	r.sheet = &finder{reader: r, name: name}
	if r.RulesFor != nil {
		rules := r.RulesFor(name)
		r.IsHeader, r.sheet.noHeader = rules.IsHeader, rules.NoHeader
	}
}

func (r *reader) checkLimits() error {
	switch {
	case r.rows > r.MaxRows:
		return tooLarge(invalid.ManyRows, r.MaxRows)
	case r.columns > maxTitles || r.examined > 10*maxTitles: // A line is examined several times.
		return tooLarge(invalid.ManyTitles, maxTitles)
	case r.kept > maxKept:
		return tooLarge(invalid.ManyValues, maxKept)
	case r.text > maxText:
		return tooLarge(invalid.MuchText, maxText>>20)
	}
	return nil
}

// endSheet adds the tables of the current sheet to the file.
func (r *reader) endSheet() error {
	f := r.sheet
	if f == nil {
		return nil
	}
	r.sheet = nil
	f.flush()
	if f.late != nil {
		return f.late
	}
	// For a sheet without a table, report the line that most resembles a header.
	if len(f.tables) == 0 {
		r.file.Unread = append(r.file.Unread, f.nearest)
		if slices.Compare(f.score, r.bestScore) > 0 {
			r.file.Nearest, r.bestScore = f.nearest, f.score
		}
		return r.checkLimits()
	}
	if f.noHeader {
		f.dropEmptyColumns()
	}

	slices.SortStableFunc(f.skipped, func(a, b Skip) int { return cmp.Compare(a.Line, b.Line) })
	r.file.Tables = append(r.file.Tables, f.tables...)
	r.file.Skipped = append(r.file.Skipped, slices.Compact(f.skipped)...)
	return r.checkLimits()
}

// ask returns the cached result of Schema.Field for a text. It returns "" for a text that is too long or purely
// numeric.
func (r *reader) ask(text string) string {
	if len(text) > maxTitle || strings.Trim(text, "0123456789-/.,: ") == "" {
		return ""
	}
	field, ok := r.fields[text]
	if !ok {
		if len(r.fields) == maxCached {
			clear(r.fields)
		}
		field = r.Field(strings.Join(strings.Fields(text), " "))
		r.fields[text] = field
		r.examined++
	}
	return field
}

// fieldOf returns the field of a title, or "".
func (r *reader) fieldOf(title string) string {
	if field := r.ask(title); field != Ignore {
		return field
	}
	return ""
}

func (r *reader) isTitle(c Cell) bool { return r.fieldOf(c.Text) != "" }

func (r *reader) hasTitle(l Line) bool { return slices.ContainsFunc(l.Cells, r.isTitle) }

// noteNearest updates f.nearest, the line that most resembles a header. That is the line with the most known titles
// and, among equals, the first with the most cells that contain letters. The lines below it supply its samples.
func (f *finder) noteNearest(l Line) {
	score := []int{count(l.Cells, f.isTitle), count(l.Cells, hasLetter)}
	// A single word, or a label with a colon, is not a header, even if it is a known title.
	if score[1] < 2 || slices.ContainsFunc(l.Cells, isColon) {
		score[0] = 0
	}
	if slices.Compare(score, f.score) <= 0 {
		sample(f.nearest.Columns, l, 0)
		return
	}
	f.score = score
	f.nearest = &Table{Sheet: l.Sheet, Line: l.Number, Columns: f.parseHeader([]Line{l}).columns}
}

// sample adds the values of a line to the samples of the columns. offset is the sheet column of the line's first cell.
func sample(columns Columns, l Line, offset int) {
	for i := range columns {
		c := &columns[i]
		if c.Index-offset >= len(l.Cells) {
			return
		}
		text := l.Cells[c.Index-offset].Text
		if text == "" || len(c.Samples) == maxSamples || slices.Contains(c.Samples, text) {
			continue
		}
		if text = shorten(text, maxQuote); !slices.Contains(c.Samples, text) {
			c.Samples = append(slices.Clip(c.Samples), text)
		}
	}
}

// join returns the texts of cells on one line, shortened to size bytes.
func join(cells []Cell, size int) string {
	var words []string
	length := 0
	for _, c := range cells {
		for word := range strings.FieldsSeq(c.Text[:min(len(c.Text), 2*size)]) {
			words = append(words, word)
			length += len(word) + 1
			if length > size+1 {
				return shorten(strings.Join(words, " "), size)
			}
		}
	}
	return shorten(strings.Join(words, " "), size)
}
