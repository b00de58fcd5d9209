package roster

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// Limits on an imported file.
const (
	MaxBytes = table.MaxBytes
	maxRows  = 50_000
	// maxColumns limits the ignored columns in a report, because the mapping form shows an input for each column.
	maxColumns = 200
)

// parser converts the rows of a file into entries, and records for the import report how it interpreted the file.
// It maps each column title to a field, the attribute that the column contains: for example, "Nama Siswa" maps to
// the name. A field is "stated" if the user has chosen it in the Mapping.
type parser struct {
	Mapping
	stated map[string]string // the fields of Mapping.Columns, keyed by titleKey
	seen   map[string]int    // index into columns, keyed by titleKey; -1 if omitted because of maxColumns
	titles map[string]bool   // the titleKey of each column, also on sheets that are left out

	headers map[string]table.Columns // the columns of each sheet's first table

	entries       []entry
	sheets        []Sheet
	tables        []Table
	columns       []Column
	examples      map[string]string
	skipped       []Diagnostic
	ignoredSheets []string     // sheets that are unread although the user has not left them out
	phoneColumns  []string     // titles of phone columns whose owner is unknown
	warnings      []Diagnostic // about whole sheets and columns
	wrongSheet    string       // the first sheet with an invalid header
	fault         *Diagnostic  // the header error; set only with KeepFile
}

func newParser(m Mapping) *parser {
	p := &parser{
		Mapping: m, stated: make(map[string]string), seen: make(map[string]int), titles: make(map[string]bool),
		examples: make(map[string]string), headers: make(map[string]table.Columns),
	}
	for title, field := range p.Columns {
		p.stated[titleKey(title)] = field
	}
	return p
}

// parse parses a roster file. It returns an error only if the whole file is unusable; row errors are stored in
// the entries. With o.KeepFile, an invalid header is reported in the result instead, so that the user can correct
// how the file is read. A file with a single cell leaves nothing to correct.
func parse(content []byte, o Options) (*parser, error) {
	p := newParser(o.Mapping)
	file, err := p.findTables(content)
	if err != nil {
		return nil, err
	}
	if len(file.Tables) == 0 && (file.Nearest == nil || !slices.ContainsFunc(file.Nearest.Columns, hasWords)) {
		return nil, invalid.New("header", invalid.EmptyFile)
	}
	if err := p.checkSheetNames(file.File); err != nil {
		return nil, err
	}

	err = p.read(file)
	// Return the outcome as it is, unless a header is invalid and the user can correct that in the form.
	why, found := errors.AsType[invalid.Field](err)
	if !found || !o.KeepFile || len(p.columns) < 2 && len(p.examples) == 0 && len(p.Sheets) == 0 {
		return p, err
	}
	fault := newDiagnostic(p.wrongSheet, 0, "", why)
	return &parser{
		Mapping: p.Mapping, sheets: p.sheets, titles: p.titles, headers: p.headers, columns: p.columns,
		examples: p.examples, fault: &fault,
	}, nil
}

// counterTitle matches the compact title of a column of running numbers.
var counterTitle = regexp.MustCompile(`^(no|nomor|nomer)(urut|absen)?$`)

// headerRules state what a header needs besides the name, from the strictest rule to the weakest: an identifier; any
// second field or a column of running numbers; nothing. Each has the reason for leaving out a sheet that fails it.
var headerRules = []struct {
	accepts func(layout, table.Columns) bool
	failure LeftOut
}{
	{func(l layout, _ table.Columns) bool { return l.hasIdentifier() }, NoIdentifier},
	{func(l layout, c table.Columns) bool {
		return len(l) > 1 || counterTitle.MatchString(compact(c[0].Title))
	}, OnlyNames},
	{func(layout, table.Columns) bool { return true }, NoHeader},
}

// foundFile is a file with the tables to import.
type foundFile struct {
	*table.File
	ruleOf map[string]int // the index into headerRules with which each sheet was read
	// weaker contains the tables that a weaker rule finds on the unread sheets. They only describe those sheets.
	weaker []*table.Table
}

// findTables reads a file with the strictest of the headerRules that finds a table. A weaker rule would take more lines
// for headers: a label "Nama Guru" above the list, or a sheet of marks that repeats the pupils without their numbers.
// A sheet that the user requires gets weaker rules until it has a table. A sheet that the user leaves out still counts,
// so that this choice changes no other sheet.
func (p *parser) findTables(content []byte) (file foundFile, err error) {
	file.ruleOf = make(map[string]int)
	for {
		if file.File, err = p.readWith(content, file.ruleOf); err != nil {
			return file, err
		}

		// Weaken the rule for the sheets without a table, if the whole file has no header or the user requires the
		// sheet.
		hasHeader := slices.ContainsFunc(file.Tables, func(t *table.Table) bool {
			return !p.choiceFor(t.Sheet).NoHeader
		})
		isNeeded := func(sheet string) bool { return !hasHeader || p.choiceFor(sheet).isRequired() }
		if !weaken(file.ruleOf, file.Unread, isNeeded) {
			file.weaker = p.findWeaker(content, file)
			return file, nil
		}
	}
}

// findWeaker returns the tables that the unread sheets of a file would have if the user required them.
func (p *parser) findWeaker(content []byte, file foundFile) (tables []*table.Table) {
	ruleOf, unread := maps.Clone(file.ruleOf), file.Unread
	for weaken(ruleOf, unread, func(string) bool { return true }) {
		weaker, err := p.readWith(content, ruleOf)
		if err != nil {
			break // A sheet that is not imported must not refuse the file. The user gets the error on requiring it.
		}
		tables, unread = weaker.Tables, weaker.Unread
	}
	return slices.DeleteFunc(tables, func(t *table.Table) bool { return ruleOf[t.Sheet] == file.ruleOf[t.Sheet] })
}

// weaken advances each needed unread sheet to the next of the headerRules. It reports whether it has changed any.
func weaken(ruleOf map[string]int, unread []*table.Table, isNeeded func(sheet string) bool) (changed bool) {
	for _, t := range unread {
		if isNeeded(t.Sheet) && ruleOf[t.Sheet] < len(headerRules)-1 {
			ruleOf[t.Sheet]++
			changed = true
		}
	}
	return changed
}

// readWith reads a file with one of the headerRules for each sheet.
func (p *parser) readWith(content []byte, ruleOf map[string]int) (*table.File, error) {
	rulesFor := func(sheet string) table.SheetRules {
		isHeader := func(found table.Columns) bool {
			l, _ := newLayout(p.resolve(found)) // readTable reports a field that two columns map to.
			return l.has(nameField) && headerRules[ruleOf[sheet]].accepts(l, found)
		}
		return table.SheetRules{IsHeader: isHeader, NoHeader: p.choiceFor(sheet).NoHeader}
	}
	return table.Read(content, table.Schema{
		Field: p.field, RulesFor: rulesFor, Adjust: p.adjust, FitsRelative: p.fitsRelative, MaxRows: maxRows,
	})
}

// hasWords reports whether a column's title contains more than separators and spaces.
func hasWords(c table.Column) bool { return strings.Trim(c.Title, ",; ") != "" }

// field implements table.Schema.Field. It returns the field for a title, table.Ignore for a column about a
// relative, or "" for an unknown title. The Mapping takes precedence.
func (p *parser) field(title string) string {
	if len(p.stated) > 0 {
		if field := p.stated[titleKey(title)]; field != "" && field != Ignore {
			return field
		}
	}
	switch field := meaningOf(title).field; {
	case field == maleField || field == femaleField: // These titles also occur as values in data rows.
		return ""
	case field == "" && isAboutOther(title):
		return table.Ignore
	default:
		return field
	}
}

// fitsRelative reports whether the columns could describe a relative, because they include no pupil or employee
// identifier.
func (p *parser) fitsRelative(found table.Columns) bool {
	l, _ := newLayout(p.resolve(found)) // readTable reports a field that two columns map to.
	return !l.hasPupilNumbers() && !l.has("nip", nuptkField, nipNUPTKField)
}

// adjust assigns the final fields to a table's columns before its rows are read. Guardian columns, and unmapped
// columns that later checks inspect, are marked Keep: their cells are retained, but do not make a line count as a
// row.
func (p *parser) adjust(t *table.Table) {
	for i, c := range p.resolve(t.Columns) {
		if t.Columns[i].Field = c.field; c.field == Ignore || isGuardianField(c.field) {
			t.Columns[i].Field = ""
		}
		t.Columns[i].Keep = isGuardianField(c.field) || c.isUnread(remarkTitle) || c.isUnread(branchTitle) ||
			c.isUnread(counterTitle) || c.isAboutClass()
	}
}

// resolve returns each column with a unique title and its meaning. It tries the Mapping, the known titles, the
// guardian titles, and finally the field that package table derived from a two-row header.
func (p *parser) resolve(found table.Columns) []column {
	columns := nameColumns(found)
	for i, c := range found {
		if field, isStated := p.stated[titleKey(columns[i].title)]; isStated {
			columns[i].meaning = meaning{field, stated}
		} else if columns[i].meaning = meaningOf(c.Title); columns[i].field == "" {
			byOneOfTwoTitles := meaning{c.Field, likely}
			columns[i].meaning = cmp.Or(guardianMeaning(c.Title), byOneOfTwoTitles)
		}
	}
	return columns
}

// readTable appends an entry for each row of t, and adds t to the report. If the header is invalid, it records
// only the columns and returns the error.
func (p *parser) readTable(t *table.Table, sheet string, h headings) error {
	l := list{Table: t, headings: h, columns: p.resolve(t.Columns)}
	var err error
	l.layout, err = newLayout(l.columns)
	l.findRole(p.Role)
	l.dropUnfit(p.Role)
	p.askWhose(&l)
	p.addColumns(l)
	if err != nil {
		return err
	}

	namesGroups := l.has(classField, yearClassField, groupsField) || l.class != ""
	for _, row := range t.Rows {
		e := l.readRow(row)
		e.sheet, e.line = sheet, row.Line
		if !namesGroups {
			e.classlessHeader = t.Line
		}
		p.entries = append(p.entries, e)
	}
	added := p.entries[len(p.entries)-len(t.Rows):]
	l.checkMerged(added)
	l.checkUnread(added)
	l.markStrays(added)
	p.checkColumns(l, sheet)
	report := Table{Sheet: sheet, Line: t.Line, Rows: len(t.Rows), Class: l.class, Leavers: l.leavers}
	if l.role != 0 {
		report.Role = l.role.String()
	}
	p.tables = append(p.tables, report)
	return nil
}

// addColumns adds a list's columns to the report, with a sample value for each column except passwords. A title
// that occurs in several tables is reported once, with the first field that it maps to.
func (p *parser) addColumns(l list) {
	fields := make(map[int]string)
	for field, at := range l.layout {
		fields[at] = field
	}
	for i, c := range l.columns {
		p.titles[titleKey(c.title)] = true
		field := cmp.Or(fields[i], Ignore)
		if c.certainty == stated {
			field = c.field
		}
		// A known title only gets a field if it had none. A new title is added, but an ignored column only up to
		// maxColumns.
		at, seen := p.seen[titleKey(c.title)]
		switch {
		case seen && at >= 0 && p.columns[at].Field == Ignore:
			p.columns[at].Field = field
		case seen && (at >= 0 || field == Ignore):
		case field == Ignore && len(p.columns) >= maxColumns:
			p.seen[titleKey(c.title)] = -1
		default:
			p.seen[titleKey(c.title)] = len(p.columns)
			p.columns = append(p.columns, Column{Title: c.title, Field: field})
			isSecret := c.field == passwordField || meaningOf(c.title).field == passwordField
			if samples := l.Columns[i].Samples; len(samples) > 0 && !isSecret {
				p.examples[c.title] = shorten(clean(samples[0]))
			}
		}
	}
}

// question returns a warning if phone numbers were skipped because their owner is unknown. The user resolves it
// by setting Mapping.PhoneOwner.
func (p *parser) question() []Diagnostic {
	if len(p.phoneColumns) == 0 || p.PhoneOwner != "" {
		return nil
	}
	why := invalid.New(phoneField, invalid.WhosePhone, strings.Join(p.phoneColumns, ", "))
	return []Diagnostic{newDiagnostic("", 0, "", why)}
}

// ignoredColumns returns the titles of the columns that map to no field.
func (p *parser) ignoredColumns() (titles []string) {
	for _, c := range p.columns {
		if c.Field == Ignore {
			titles = append(titles, c.Title)
		}
	}
	return titles
}
