package roster

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// Limits of a file.
const (
	MaxBytes = table.MaxBytes
	maxRows  = 50_000
	// maxColumns bounds the ignored columns in a report, whose form has a field for each.
	maxColumns = 200
)

// parser collects the content of a file, and how it was understood.
type parser struct {
	Mapping
	stated map[string]string // Mapping.Columns by titleKey
	seen   map[string]int    // position in columns by titleKey; -1 beyond maxColumns

	entries       []entry
	tables        []Table
	columns       []Column
	examples      map[string]string
	skipped       []Diagnostic
	ignoredSheets []string
	phoneColumns  []string     // titles of numbers without an owner
	unread        []Diagnostic // see checkColumns
	fault         *Diagnostic  // of a header; only with KeepFile
}

// parse reads a file. An error concerns the file as a whole.
func parse(content []byte, o Options) (*parser, error) {
	p := &parser{
		Mapping: o.Mapping, stated: make(map[string]string), seen: make(map[string]int),
		examples: make(map[string]string),
	}
	for title, field := range p.Columns {
		p.stated[titleKey(title)] = field
	}
	file, err := table.Read(content, table.Schema{
		Field: p.field, IsHeader: p.isHeader, Adjust: p.adjust, FitsRelative: p.fitsRelative, MaxRows: maxRows,
	})
	if err != nil {
		return nil, err
	}
	if len(file.Tables) == 0 && (file.Nearest == nil || !slices.ContainsFunc(file.Nearest.Columns, hasWords)) {
		return nil, invalid.New("header", invalid.EmptyFile)
	}

	err = p.read(file)
	if why, found := errors.AsType[invalid.Field](err); found && o.KeepFile && len(p.columns) > 1 {
		fault := newDiagnostic("", 0, "", why)
		return &parser{columns: p.columns, examples: p.examples, fault: &fault}, nil
	}
	return p, err
}

func hasWords(c table.Column) bool { return strings.Trim(c.Title, ",; ") != "" }

// field implements table.Schema.
func (p *parser) field(title string) string {
	if len(p.stated) > 0 {
		if field := p.stated[titleKey(title)]; field != "" && field != Ignore {
			return field
		}
	}
	switch field := meaningOf(title).field; {
	case field == maleField || field == femaleField: // These titles are values, too.
		return ""
	case field == "" && isAboutOther(title):
		return table.Ignore
	default:
		return field
	}
}

func (p *parser) isHeader(found table.Columns) bool {
	l, _ := newLayout(p.resolve(found)) // A field in two columns is reported later.
	return l.check() == nil
}

// fitsRelative reports whether the columns lack the numbers that only a pupil or an employee has.
func (p *parser) fitsRelative(found table.Columns) bool {
	l, _ := newLayout(p.resolve(found)) // A field in two columns is reported later.
	return !l.hasPupilNumbers() && !l.has("nip", nuptkField, nipNUPTKField)
}

// adjust has the cells of all columns kept that may have a field.
func (p *parser) adjust(t *table.Table) {
	for i, c := range p.resolve(t.Columns) {
		if t.Columns[i].Field = c.field; c.field == Ignore || isGuardianField(c.field) {
			t.Columns[i].Field = ""
		}
		t.Columns[i].Keep = isGuardianField(c.field) || c.isUnread(remarkTitle) || c.isUnread(branchTitle) ||
			c.isAboutClass()
	}
}

// resolve returns the unique title and the meaning of each column.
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

// read reads the tables of a file. An error concerns a header, and leaves the columns complete.
func (p *parser) read(file *table.File) (wrong error) {
	sheet := func(name string) string {
		if len(file.Sheets) > 1 {
			return name
		}
		return ""
	}
	for _, s := range file.Sheets {
		if s.Ignored != "" {
			p.ignoredSheets = append(p.ignoredSheets, s.Name)
		}
	}
	for _, s := range file.Skipped {
		p.skipped = append(p.skipped, newDiagnostic(sheet(s.Sheet), s.Line, s.Text, invalid.New("", s.Why)))
	}

	tables := file.Tables
	if len(tables) == 0 {
		tables = []*table.Table{file.Nearest}
	}
	var h headings
	for i, t := range tables {
		continues := i > 0 && tables[i-1].Sheet == t.Sheet
		isAlone := !continues && (i+1 == len(tables) || tables[i+1].Sheet != t.Sheet)
		switch {
		case p.IgnoreHeadings:
		case continues:
			h = h.next(t.Sheet, t.Titles)
		default:
			h = readHeadings(t.Sheet, t.Titles, isAlone)
		}
		wrong = cmp.Or(wrong, p.readTable(t, sheet(t.Sheet), h))
	}
	dropShared(p.entries)
	checkSharedPhones(p.entries)

	for _, title := range slices.Sorted(maps.Keys(p.Columns)) {
		if _, found := p.seen[titleKey(title)]; !found {
			return invalid.New("header", invalid.NoTitle, shorten(title))
		}
	}
	return wrong
}

// list is a table of people.
type list struct {
	*table.Table
	layout
	headings
	columns   []column
	role      attendance.Role // 0 unless the list as a whole shows it
	needsRole bool

	phoneOwner attendance.Relation // of the numbers whose titles name none
}

func (p *parser) readTable(t *table.Table, sheet string, h headings) error {
	l := list{Table: t, headings: h, columns: p.resolve(t.Columns)}
	var err error
	l.layout, err = newLayout(l.columns)
	l.findRole(p.Role)
	l.dropUnfit()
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
	p.checkColumns(l, sheet)
	report := Table{Sheet: sheet, Line: t.Line, Rows: len(t.Rows), Class: l.class, Leavers: l.leavers}
	if l.role != 0 {
		report.Role = l.role.String()
	}
	p.tables = append(p.tables, report)
	return nil
}

var (
	pupilTitle   = regexp.MustCompile(`^(namalengkap|nama|nm)?(siswa|murid|pesertadidik|santri|pd$|student|pupil)`)
	teacherTitle = regexp.MustCompile(`^(namalengkap|nama)?(guru|ptk|gtk|pegawai|pendidik|dosen|walikelas|teacher)`)
)

// findRole finds out whom a list is about.
func (l *list) findRole(statedRole attendance.Role) {
	title := ""
	if at, found := l.layout[nameField]; found {
		title = compact(l.columns[at].title)
	}
	pupils := l.pupils || l.hasPupilNumbers() || pupilTitle.MatchString(title)
	teachers := l.teachers || l.has(nuptkField, nipNUPTKField) || teacherTitle.MatchString(title)
	isTeacher := func(text string) bool { return roleWords[compact(text)] > attendance.Student }
	switch {
	case statedRole != 0:
		l.role = statedRole
	case teachers && !pupils:
		l.role = attendance.Teacher
	default:
		l.needsRole = teachers || l.hasValue(statusField, isTeacher) || (!pupils && l.has("nip", dutyField))
	}
}

// dropUnfit drops the fields that mean something else in this list than their titles suggest. Stated ones stay.
func (l *list) dropUnfit() {
	drop := func(fields ...string) {
		for _, field := range fields {
			if at, found := l.layout[field]; found && l.columns[at].certainty != stated {
				delete(l.layout, field)
			}
		}
	}
	if !l.hasValue(statusField, isStatus) && len(l.Rows) > 0 {
		drop(statusField)
	}
	if l.has(sexField) || !l.has(maleField) || !l.has(femaleField) {
		drop(maleField, femaleField)
	}
	// In a list of pupils, the homeroom teacher is a name.
	isStaff := l.role == attendance.Teacher || (l.role == 0 && !l.hasPupilNumbers() && l.has("nip", roleField))
	if !isStaff {
		drop(homeroomField, dutyField)
	}
	if l.role == attendance.Teacher {
		drop(guardianFields...)
	}
	if l.has(homeroomField, classField, yearClassField) {
		drop(dutyField)
	}
	if !l.has(classField) {
		drop(yearField)
	}

	isFilled := func(text string) bool { return text != "" }
	if l.role == attendance.Teacher || l.hasValue(classField, isFilled) || l.hasValue(yearClassField, isFilled) {
		l.class, l.wrongClass = "", nil
	}
}

// hasValue reports whether f accepts a cell of a field.
func (l *list) hasValue(field string, f func(string) bool) bool {
	at, found := l.layout[field]
	return found && slices.ContainsFunc(l.Rows, func(row table.Row) bool { return f(row.At(l.Columns[at]).Text) })
}

func (l *list) readRow(row table.Row) entry {
	c := make(cells, len(l.layout))
	for field, at := range l.layout {
		if content := row.At(l.Columns[at]); content.Text != "" {
			c[field] = content
		}
	}
	e := readEntry(c)
	e.readClass(c, l.layout)
	e.readGuardians(c, l.layout, l.phoneOwner)
	e.wrong = cmp.Or(row.Err, e.wrong)

	e.post, e.hasPostColumn = c.text(postField), l.has(postField)
	e.listRole = l.role
	isPupil := cmp.Or(e.user.NIS, e.user.NISN, e.user.Dapodik) != ""
	e.needsRole = l.role == 0 && (e.user.NIP != "" || e.isNUPTK || (l.needsRole && (!isPupil || l.teachers)))
	e.needsRole = e.needsRole || homeroom.MatchString(e.user.Name) // A list of pupils may name their teacher.
	if l.class != "" {
		e.classes, e.isHeadingClass = []string{l.class}, true
	}
	e.wrongClass = cmp.Or(e.wrongClass, l.wrongClass)
	if l.leavers && !activeWords.MatchString(compact(c.text(statusField))) {
		e.hasLeft = true
	}
	e.hasLeft = e.hasLeft && row.Err == nil
	if row.Hidden {
		e.warn("", invalid.HiddenRow)
	}
	return e
}

// addColumns adds the columns of a list to those of the report, which has each title once.
func (p *parser) addColumns(l list) {
	fields := make(map[int]string)
	for field, at := range l.layout {
		fields[at] = field
	}
	for i, c := range l.columns {
		field := cmp.Or(fields[i], Ignore)
		if c.certainty == stated {
			field = c.field
		}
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

// question returns the warning that numbers are left out until their owner is named, if there are any.
func (p *parser) question() []Diagnostic {
	if len(p.phoneColumns) == 0 || p.PhoneOwner != "" {
		return nil
	}
	why := invalid.New(phoneField, invalid.WhosePhone, strings.Join(p.phoneColumns, ", "))
	return []Diagnostic{newDiagnostic("", 0, "", why)}
}

func (p *parser) ignoredColumns() (titles []string) {
	for _, c := range p.columns {
		if c.Field == Ignore {
			titles = append(titles, c.Title)
		}
	}
	return titles
}
