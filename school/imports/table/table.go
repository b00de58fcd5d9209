package table

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Schema describes the tables that a caller looks for in a loosely formatted file. The caller maps column titles to
// fields, which are names of its own choice: "Nama Siswa" (pupil's name) may map to "name". Read then finds the lines
// that are headers, and the rows below them.
type Schema struct {
	// Field returns the meaning of a title: a name of the caller's choice, Ignore, or "" if the title is unknown. It is
	// also called for other cells, to find further headers. For a header of two lines, it is called with both titles
	// together ("Data Ayah Nama"), and if that is unknown, with the lower title. A column that is known only by its
	// lower title loses its field if another column has the same field.
	Field func(title string) string
	// IsHeader reports whether a table with these columns can be read.
	IsHeader func(Columns) bool
	// Adjust may change the Field of a table's columns before its rows are read. It may be nil.
	Adjust func(*Table)
	// FitsRelative reports whether these columns may describe a relative, as a second pair "Name | ID number" may
	// describe a pupil's father. Such columns form a separate table only if they repeat all fields of the table on
	// their left, and an empty column or running numbers set them apart. It may be nil.
	FitsRelative func(Columns) bool
	// MaxRows limits the rows of all tables together. 0 means the limit of the package.
	MaxRows int
	// RulesFor returns the rules of one sheet. The name is "" unless the file is a workbook. It may be nil.
	RulesFor func(sheet string) SheetRules
}

// SheetRules describe how to find the tables of one sheet.
type SheetRules struct {
	// IsHeader replaces Schema.IsHeader.
	IsHeader func(Columns) bool
	// NoHeader states that the sheet has no header. Its columns get the titles "#1", "#2" and so on, and
	// Schema.Adjust assigns their fields.
	NoHeader bool
}

// Ignore is the result of Schema.Field for a column that has no field, whatever its lower title is.
const Ignore = "-"

// Titles lists the accepted column titles for each field. A field's name is also accepted as a title.
type Titles map[string][]string

// Field returns the field with a title of the same Key, or "".
func (t Titles) Field(title string) string {
	key := Key(title)
	for field, titles := range t {
		if hasKey(field, key) || slices.ContainsFunc(titles, func(title string) bool { return hasKey(title, key) }) {
			return field
		}
	}
	return ""
}

// Key returns the letters and digits of a title in lower case. "N I S", "NIS *" and "nis" have the same key.
func Key(title string) string { return strings.Map(keyRune, title) }

func keyRune(r rune) rune {
	if unicode.IsLetter(r) || unicode.IsDigit(r) {
		return unicode.ToLower(r)
	}
	return -1
}

// hasKey reports whether Key(title) is key, without allocating.
func hasKey(title, key string) (ok bool) {
	for _, r := range title {
		if r = keyRune(r); r < 0 {
			continue
		}
		if key, ok = strings.CutPrefix(key, string(r)); !ok {
			return false
		}
	}
	return ok && key == ""
}

// File is the content of a file.
type File struct {
	Tables  []*Table
	Skipped []Skip  // in the order of the file
	Sheets  []Sheet // all tabs of a workbook; nil for other formats
	// Nearest is set if there is no table. It has the columns of the line that most resembles a header, and no rows. It
	// is nil for a file without content.
	Nearest *Table
	// Unread contains a table like Nearest for each sheet that has content but no table.
	Unread []*Table
}

// Table is a header with its rows. A new header begins a new table, and so does a heading between rows, such as
// "KELAS VII B". A header that is merely repeated does not.
type Table struct {
	Sheet   string   // name of the tab; "" unless the file is a workbook
	Line    int      // line number of the header, or of the first line if there is no header
	Titles  []string // the lines above the table, each with its cells joined by spaces
	Columns Columns
	Rows    []Row
}

// Column is a column of a table that has a title.
type Column struct {
	Index   int      // from 0
	Title   string   // on one line; in a header of two rows, both titles
	Field   string   // "" if the column is ignored
	Keep    bool     // set by Schema.Adjust to keep an ignored column's cells; they alone never make a row
	Samples []string // its first different values, at most three, shortened
}

// Letter returns the name of the column in a spreadsheet: A, B, … AA.
func (c Column) Letter() (name string) {
	for n := c.Index + 1; n > 0; n = (n - 1) / 26 {
		name = string(rune('A'+(n-1)%26)) + name
	}
	return name
}

// Columns are the columns of a table, from the left. Several may have the same field.
type Columns []Column

// Has reports whether a column has this field.
func (c Columns) Has(field string) bool {
	return slices.ContainsFunc(c, func(c Column) bool { return c.Field == field })
}

// Row is a line of a table. It contains the cells of the columns that map to a field.
type Row struct {
	Line   int
	Hidden bool  // by hand or by a filter
	Err    error // why the cells cannot be trusted, or nil; the caller must refuse such a row

	known Columns
	cells []Cell // by position in known
}

// Cell returns the cell in the first column with a field. It is empty if there is no such column.
func (r Row) Cell(field string) Cell {
	return r.find(func(c Column) bool { return c.Field == field })
}

// At returns the cell in a column. It is empty if the column has neither a field nor Keep.
func (r Row) At(column Column) Cell {
	return r.find(func(c Column) bool { return c.Index == column.Index })
}

func (r Row) find(matches func(Column) bool) Cell {
	if i := slices.IndexFunc(r.known, matches); i >= 0 {
		return r.cells[i]
	}
	return Cell{}
}

// Skip is a line with content that is neither a header nor a row.
type Skip struct {
	Sheet string
	Line  int
	Text  string       // its cells joined by spaces, shortened
	Why   invalid.Code // the reason; its message takes no arguments
}

// Read returns the tables of a file. A file without a table is not an error: File.Nearest shows what its header lacks.
func Read(content []byte, schema Schema) (*File, error) {
	schema.MaxRows = cmp.Or(schema.MaxRows, MaxRows)
	r := &reader{Schema: schema, fields: make(map[string]string)}
	s := scanner{yield: r.add, isTitle: func(text string) bool { return r.fieldOf(text) != "" }}
	if err := s.scan(content); err != nil {
		return nil, err
	}
	if err := r.endSheet(); err != nil {
		return nil, err
	}

	for i, sheet := range s.sheets {
		if slices.ContainsFunc(r.file.Unread, func(t *Table) bool { return t.Sheet == sheet.Name }) {
			s.sheets[i].Ignored = invalid.NoTableOnSheet
		}
	}
	r.file.Sheets = s.sheets
	if len(r.file.Tables) > 0 {
		r.file.Nearest = nil
	}
	file := r.file // A pointer into r would keep its cache in memory.
	return &file, nil
}
