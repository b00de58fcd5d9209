package roster

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file decides which sheets of an imported workbook are read, and describes each sheet for the report. For
// example, a workbook has one sheet per class and an old sheet from last year. The report shows the classes of each
// sheet, so that the user can leave the old sheet out in the Mapping.

// Sheet describes how a sheet is read. The schema ImportSheet describes its fields.
type Sheet struct {
	Name          string   `json:"name,omitempty"`
	Read          bool     `json:"read"`
	Hidden        bool     `json:"hidden,omitempty"`
	LeftOut       LeftOut  `json:"left_out,omitempty"` // "" if the sheet is read
	Rows          int      `json:"rows"`
	Leavers       int      `json:"leavers,omitempty"` // rows that are skipped, because their people have left
	FirstPerson   string   `json:"first_person,omitempty"`
	Class         string   `json:"class,omitempty"`
	Classes       []string `json:"classes,omitempty"`
	FilledTwice   []string `json:"filled_twice,omitempty"` // classes that another sheet lists too
	NoHeader      bool     `json:"no_header,omitempty"`
	UnknownHeader string   `json:"unknown_header,omitempty"` // a header without any known title
}

// LeftOut is the reason why a sheet is not read.
type LeftOut string

// The reasons.
const (
	Hidden       LeftOut = "hidden"
	NoHeader     LeftOut = "no_header"     // no line has a title for the names
	NoIdentifier LeftOut = "no_identifier" // another sheet has identifiers, so this one may repeat its people
	OnlyNames    LeftOut = "only_names"    // another sheet has more than names
	ByChoice     LeftOut = "choice"        // nothing but the Mapping leaves it out
)

// RowsOf returns the outcomes of the lines of a sheet that is read.
func (r *Report) RowsOf(s Sheet) (rows []Row) {
	for _, row := range r.Items {
		if row.Line != 0 && (row.Sheet == s.Name || row.Sheet == "") { // Rows name their sheet only among several.
			rows = append(rows, row)
		}
	}
	return rows
}

// sheetsOf returns the sheets of a file. A file that is no workbook has one sheet, whose name is "".
func sheetsOf(file *table.File) []table.Sheet {
	if file.Sheets == nil {
		return []table.Sheet{{}}
	}
	return file.Sheets
}

// placeName returns the sheet name to show beside a line number. It is "" if the file has only one sheet.
func placeName(file *table.File, sheet string) string {
	if len(file.Sheets) > 1 {
		return sheet
	}
	return ""
}

// checkSheetNames returns an error if the Mapping names a sheet that the file lacks, or requires a hidden sheet.
func (p *parser) checkSheetNames(file *table.File) error {
	sheets := sheetsOf(file)
	for _, name := range slices.Sorted(maps.Keys(p.Sheets)) {
		if name == AllSheets || name == "" && len(sheets) == 1 {
			continue
		}
		at := slices.IndexFunc(sheets, func(s table.Sheet) bool { return s.Name == name })
		if at < 0 || sheets[at].Ignored == invalid.HiddenSheet && p.Sheets[name].isRequired() {
			return invalid.New("file", invalid.NoSheet, shorten(name))
		}
	}
	return nil
}

// read converts all sheets of a file into entries. It returns an error if a header is invalid, or if the Mapping
// names a title that the file lacks. Even then, p.sheets and p.columns are complete.
func (p *parser) read(file foundFile) (wrong error) {
	tables, unread := make(map[string][]*table.Table), make(map[string]*table.Table)
	for _, t := range slices.Concat(file.Tables, file.weaker) {
		tables[t.Sheet] = append(tables[t.Sheet], t)
	}
	leftOut := make(map[string]LeftOut)
	for _, t := range file.Unread {
		choice := p.choiceFor(t.Sheet)
		switch {
		case tables[t.Sheet] != nil:
			leftOut[t.Sheet] = headerRules[file.ruleOf[t.Sheet]].failure
		case choice.isRequired() || file.Nearest != nil && hasSameTitles(t, file.Nearest):
			// The sheet is read although it has no table, so that its header gets an error, and the user can map its
			// columns.
			tables[t.Sheet] = []*table.Table{t}
		default:
			unread[t.Sheet] = t
		}
	}

	// Read the sheets that have a table, and list the others.
	for _, s := range sheetsOf(file.File) {
		switch {
		case tables[s.Name] != nil:
			err := p.addSheet(tables[s.Name], placeName(file.File, s.Name), leftOut[s.Name])
			if err != nil && wrong == nil {
				wrong, p.wrongSheet = err, s.Name
			}
			delete(tables, s.Name) // A damaged workbook may repeat a name.
		case unread[s.Name] != nil:
			header := unknownHeader(unread[s.Name])
			p.sheets = append(p.sheets, Sheet{Name: s.Name, LeftOut: NoHeader, UnknownHeader: header})
		case s.Ignored == invalid.HiddenSheet:
			p.sheets = append(p.sheets, Sheet{Name: s.Name, LeftOut: Hidden, Hidden: true})
		}
	}
	for _, s := range p.sheets {
		if !s.Read && (!p.choiceFor(s.Name).isSkipped() || p.Undecided[s.Name]) {
			p.ignoredSheets = append(p.ignoredSheets, s.Name)
		}
	}
	for _, s := range file.Skipped {
		if !p.choiceFor(s.Sheet).isSkipped() {
			why := invalid.New("", s.Why)
			p.skipped = append(p.skipped, newDiagnostic(placeName(file.File, s.Sheet), s.Line, s.Text, why))
		}
	}

	// Check what only the whole file shows.
	p.findFilledTwice()
	dropShared(p.entries)
	checkSharedPhones(p.entries)

	for _, title := range slices.Sorted(maps.Keys(p.Columns)) {
		if !p.titles[titleKey(title)] {
			return invalid.New("header", invalid.NoTitle, shorten(title))
		}
	}
	return wrong
}

func hasSameTitles(a, b *table.Table) bool {
	return slices.EqualFunc(a.Columns, b.Columns, func(a, b table.Column) bool { return a.Title == b.Title })
}

// addSheet reads the tables of one sheet. why is "" unless the header of the sheet leaves it out. A sheet that is left
// out is read by a parser of its own, so that the report can still describe it.
func (p *parser) addSheet(tables []*table.Table, place string, why LeftOut) error {
	first := tables[0]
	p.headers[first.Sheet] = first.Columns
	choice := p.choiceFor(first.Sheet)
	if why == "" && choice.isSkipped() {
		why = ByChoice
	}
	target := p
	if why != "" {
		target = newParser(p.Mapping)
		target.titles = p.titles
	}

	// Valid with an error: the form that corrects the header lists the sheet.
	sheet, err := target.readSheet(tables, place, choice)
	sheet.Read, sheet.LeftOut = why == "", why
	p.sheets = append(p.sheets, sheet)
	if !sheet.Read {
		return nil
	}
	return err
}

// readSheet appends the entries of a sheet's tables, and returns its description. The error is that of the first
// invalid header.
func (p *parser) readSheet(tables []*table.Table, place string, choice SheetChoice) (sheet Sheet, wrong error) {
	first := tables[0]
	sheet = Sheet{Name: first.Sheet, NoHeader: choice.NoHeader}
	if !choice.NoHeader {
		sheet.UnknownHeader = unknownHeader(first)
	}
	if sheet.UnknownHeader != "" {
		why := invalid.New("", invalid.UnknownHeader, sheet.UnknownHeader)
		p.warnings = append(p.warnings, newDiagnostic(place, first.Line, "", why))
	}

	entriesBefore, tablesBefore := len(p.entries), len(p.tables)
	var h headings
	for i, t := range tables {
		if !p.IgnoreHeadings {
			h = h.ofTable(t, i == 0, len(tables) == 1)
		}
		wrong = cmp.Or(wrong, p.readTable(t, place, h.withClass(choice.Class)))
	}

	sheet.describe(p.tables[tablesBefore:], p.entries[entriesBefore:])
	if choice.Class != nil {
		sheet.Class = cmp.Or(sheet.Class, clean(*choice.Class))
	}
	return sheet, wrong
}

// unknownHeader returns the text of a header that has no known title, or else "". Such a line may be a person.
func unknownHeader(t *table.Table) string {
	var titles []string
	for _, c := range t.Columns {
		if field := meaningOf(c.Title).field; field != "" && field != maleField && field != femaleField {
			return ""
		}
		titles = append(titles, c.Title)
	}
	return shorten(clean(strings.Join(titles, " ")))
}

// describe sets what a sheet's tables and entries show.
func (s *Sheet) describe(tables []Table, entries []entry) {
	s.Rows = len(entries)
	if len(entries) > 0 {
		first := max(0, slices.IndexFunc(entries, func(e entry) bool { return !e.hasLeft }))
		s.FirstPerson = shorten(entries[first].user.Name)
	}
	if len(tables) > 0 && !slices.ContainsFunc(tables, func(t Table) bool { return t.Class != tables[0].Class }) {
		s.Class = tables[0].Class
	}

	seen := make(map[string]bool)
	for i := range entries {
		e := &entries[i]
		if e.hasLeft {
			s.Leavers++
		}
		if e.hasLeft || e.role() != attendance.Student || len(e.classes) == 0 || seen[e.classes[0]] {
			continue
		}
		seen[e.classes[0]] = true
		s.Classes = append(s.Classes, e.classes[0])
	}
}

// findFilledTwice finds the classes that occur on several sheets. A class belongs to the first sheet that is read and
// lists it. Every other sheet with that class gets it in FilledTwice. If such a sheet is read too, it also gets a
// warning, because one of the two is often from an earlier year.
func (p *parser) findFilledTwice() {
	firstSheet := make(map[grade.Class]string)
	for _, s := range p.sheets {
		for _, name := range s.Classes {
			if class := grade.Parse(name); s.Read && firstSheet[class] == "" {
				firstSheet[class] = s.Name
			}
		}
	}

	for i := range p.sheets {
		s, other := &p.sheets[i], ""
		for _, name := range s.Classes {
			if first := firstSheet[grade.Parse(name)]; first != "" && first != s.Name {
				s.FilledTwice, other = append(s.FilledTwice, name), cmp.Or(other, first)
			}
		}
		if s.Read && other != "" {
			classes := shorten(strings.Join(s.FilledTwice, ", "))
			why := invalid.New(classField, invalid.FilledTwice, classes, other, s.Name)
			p.warnings = append(p.warnings, newDiagnostic(s.Name, 0, "", why))
		}
	}
}
