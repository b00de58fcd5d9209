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

	entries       []entry
	tables        []Table
	columns       []Column
	examples      map[string]string
	skipped       []Diagnostic
	ignoredSheets []string
	phoneColumns  []string     // titles of phone columns whose owner is unknown
	unread        []Diagnostic // warnings about ignored columns; see checkColumns
	fault         *Diagnostic  // the header error; set only with KeepFile
}

// parse parses a roster file. It returns an error only if the whole file is unusable; row errors are stored in
// the entries. With o.KeepFile, an invalid header of several columns is reported in the result instead, so that
// the user can map the columns manually.
func parse(content []byte, o Options) (*parser, error) {
	p := &parser{
		Mapping: o.Mapping, stated: make(map[string]string), seen: make(map[string]int),
		examples: make(map[string]string),
	}
	for title, field := range p.Columns {
		p.stated[titleKey(title)] = field
	}
	file, err := p.findTables(content)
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

// counterTitle matches the compact title of a column of running numbers.
var counterTitle = regexp.MustCompile(`^(no|nomor|nomer)(urut|absen)?$`)

// headerRules state what a header needs besides the name, from the strictest rule to the weakest.
var headerRules = []func(layout, table.Columns) bool{
	func(l layout, _ table.Columns) bool { return l.hasIdentifier() },
	func(l layout, c table.Columns) bool {
		return len(l) > 1 || counterTitle.MatchString(compact(c[0].Title))
	},
	func(layout, table.Columns) bool { return true },
}

// findTables reads a file with the strictest of the headerRules that finds a table. A weaker rule would take more lines
// for headers: a label "Nama Guru" above the list, or a sheet of marks that repeats the pupils without their numbers.
func (p *parser) findTables(content []byte) (file *table.File, err error) {
	for _, rule := range headerRules {
		isHeader := func(found table.Columns) bool {
			l, _ := newLayout(p.resolve(found)) // readTable reports a field that two columns map to.
			return l.has(nameField) && rule(l, found)
		}
		file, err = table.Read(content, table.Schema{
			Field: p.field, IsHeader: isHeader, Adjust: p.adjust, FitsRelative: p.fitsRelative, MaxRows: maxRows,
		})
		if err != nil || len(file.Tables) > 0 {
			break
		}
	}
	return file, err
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

// read converts all tables of a file into entries. It returns an error if a header is invalid, or if the Mapping
// names a title that the file lacks. Even then, p.columns lists the columns of all tables.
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

// list is one table of people, with the interpretation of its columns and of the headings above it.
type list struct {
	*table.Table
	layout
	headings
	columns   []column
	role      attendance.Role // the default role; 0 if the list implies no role
	needsRole bool

	phoneOwner attendance.Relation // the owner of phone numbers whose column title names no owner
}

// readTable appends an entry for each row of t, and adds t to the report. If the header is invalid, it records
// only the columns and returns the error.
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
	l.markStrays(added)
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
	// roleTitle matches the titles that can only mean the role. "Level" may also be a year.
	roleTitle = regexp.MustCompile(`peran|role`)
)

// findRole sets the list's default role. A stated role takes precedence. Otherwise the role is teacher if the
// headings and columns indicate only teachers, as the title "Nama Guru" does. If the list may contain staff but
// is ambiguous, findRole sets needsRole instead.
func (l *list) findRole(statedRole attendance.Role) {
	title := ""
	if at, found := l.layout[nameField]; found {
		title = compact(l.columns[at].title)
	}
	pupils := l.pupils || l.hasPupilNumbers() || pupilTitle.MatchString(title)
	teachers := l.teachers || l.has(nuptkField, nipNUPTKField) || teacherTitle.MatchString(title)
	isTeacher := func(text string) bool { return roleWords[compact(text)] > attendance.Student }
	// A list of names and classes may have its teacher's name in a heading, as in "Nama Wali Kelas Budi".
	mayBePupils := !l.hasIdentifier() && (l.has(classField) || l.class != "") && !teacherTitle.MatchString(title)
	switch {
	case statedRole != 0:
		l.role = statedRole
	case teachers && !pupils && !mayBePupils:
		l.role = attendance.Teacher
	default:
		l.needsRole = teachers || l.hasValue(statusField, isTeacher) || (!pupils && l.has("nip", dutyField))
	}
}

// dropUnfit unmaps columns whose titles are misleading in this list, such as a "Status" column without any known
// status value. Stated fields are kept. It also discards the class from the headings if the list contains
// teachers, or if its rows name their own classes.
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
	isRole := func(text string) bool { return roleWords[compact(text)] != 0 }
	at, hasRoles := l.layout[roleField]
	if hasRoles && !roleTitle.MatchString(compact(l.columns[at].title)) && !l.hasValue(roleField, isRole) {
		drop(roleField)
	}
	if l.has(sexField) || !l.has(maleField) || !l.has(femaleField) {
		drop(maleField, femaleField)
	}
	// In a pupil list, the homeroom column contains a teacher's name rather than a class to assign.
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

// hasValue reports whether f returns true for any cell in the field's column.
func (l *list) hasValue(field string, f func(string) bool) bool {
	at, found := l.layout[field]
	return found && slices.ContainsFunc(l.Rows, func(row table.Row) bool { return f(row.At(l.Columns[at]).Text) })
}

// cellsOf returns the cells of a row that have a field and a text.
func (l *list) cellsOf(row table.Row) cells {
	c := make(cells, len(l.layout))
	for field, at := range l.layout {
		if content := row.At(l.Columns[at]); content.Text != "" {
			c[field] = content
		}
	}
	return c
}

// readRow converts a row into an entry. It applies what the list as a whole specifies: the role, the class, and
// whether its people have left the school.
func (l *list) readRow(row table.Row) entry {
	c := l.cellsOf(row)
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
	e.readSection(c)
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

// addColumns adds a list's columns to the report, with a sample value for each column except passwords. A title
// that occurs in several tables is reported once, with the first field that it maps to.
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
