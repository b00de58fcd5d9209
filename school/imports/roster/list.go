package roster

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// list is one table of people in an imported file, with the interpretation of its columns and of the headings above it.
// Some questions can be answered only for the table as a whole, such as whether it lists pupils or teachers. A role, a
// class or a column is "stated" if the user has chosen it, which overrides every guess.
//
// NIS, NISN and the Dapodik id are pupils' numbers. NIP and NUPTK are numbers of the staff.
type list struct {
	*table.Table
	layout
	headings
	columns   []column
	role      attendance.Role // the default role; 0 if the list implies no role
	needsRole bool            // the list may contain staff, so a new person's role must not default to student

	phoneOwner attendance.Relation // the owner of phone numbers whose column title names no owner
}

var (
	// pupilTitle and teacherTitle match the title of a name column that says whom it lists, such as "Nama Siswa"
	// (pupil's name) or "Nama Guru" (teacher's name).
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
	// isTeacher also accepts an administrator.
	isTeacher := func(text string) bool { return roleWords[compact(text)] > attendance.Student }
	// A list of names and classes may have its teacher's name in a heading, as in "Nama Wali Kelas Budi"
	// (homeroom teacher: Budi).
	mayBePupils := !l.hasIdentifier() && (l.has(classField) || l.class != "") && !teacherTitle.MatchString(title)
	switch {
	case statedRole != 0:
		l.role = statedRole
	case teachers && !pupils && !mayBePupils:
		l.role = attendance.Teacher
	default:
		// Signs of staff are a heading or column for teachers, a status such as "guru", or, without any sign of pupils,
		// a column for employee numbers or duties.
		l.needsRole = teachers || l.hasValue(statusField, isTeacher) || (!pupils && l.has("nip", dutyField))
	}
}

// dropUnfit unmaps columns whose titles are misleading in this list, such as a "Status" column without any known
// status value. Stated fields are kept. It also discards the class from the headings if the list contains
// teachers, or if its rows name their own classes. A class that the user has stated replaces those columns instead.
func (l *list) dropUnfit(statedRole attendance.Role) {
	drop := func(fields ...string) {
		for _, field := range fields {
			if !l.isStated(field) {
				delete(l.layout, field)
			}
		}
	}
	if !l.hasValue(statusField, isStatus) && len(l.Rows) > 0 {
		drop(statusField)
	}
	isRole := func(text string) bool { return roleWords[compact(text)] != 0 }
	at, hasRoles := l.layout[roleField]
	// A column such as "Level" is a role only if one of its cells names a role.
	if hasRoles && !roleTitle.MatchString(compact(l.columns[at].title)) && !l.hasValue(roleField, isRole) {
		drop(roleField)
	}
	// The role for new people is only a fallback.
	if statedRole != 0 || l.has(roleField) || !l.hasValue(newRoleField, isRole) {
		drop(newRoleField)
	}
	// The tick columns for male and female count only as a pair, and only without a column for the sex.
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
	// A teacher's duties are searched for a class only if no column has it.
	if l.has(homeroomField, classField, yearClassField) {
		drop(dutyField)
	}
	if l.isStatedClass && l.role != attendance.Teacher {
		delete(l.layout, classField)
		delete(l.layout, yearClassField)
	}
	if !l.has(classField) || l.hasOnlyBranches() {
		drop(yearField)
	}

	isFilled := func(text string) bool { return text != "" }
	if l.role == attendance.Teacher || l.hasValue(classField, isFilled) || l.hasValue(yearClassField, isFilled) {
		l.class, l.wrongClass = "", nil
	}
}

// hasOnlyBranches reports whether the class column has names without a year, such as the branch of study "Teknik
// Mesin", and no bare section such as "A". A year column completes such classes only if the user has stated it, because
// a school may already have stored them without the year.
func (l *list) hasOnlyBranches() bool {
	lacksYear := func(text string) bool { return !isNone(text) && !hasYear(text) }
	isSection := func(text string) bool { return section.MatchString(unmark(text)) }
	return l.hasValue(classField, lacksYear) && !l.hasValue(classField, isSection)
}

// isStated reports whether the user has chosen the column of a field.
func (l *list) isStated(field string) bool {
	at, found := l.layout[field]
	return found && l.columns[at].certainty == stated
}

// hasValue reports whether f returns true for any cell in the field's column. A table whose header is not understood
// yet has no rows, so its samples stand in for them.
func (l *list) hasValue(field string, f func(string) bool) bool {
	at, found := l.layout[field]
	if found && len(l.Rows) == 0 {
		return slices.ContainsFunc(l.Columns[at].Samples, f)
	}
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
	e.texts = l.textsOf(row)
	e.readClass(c, l.layout)
	e.readGuardians(c, l.layout, l.phoneOwner)
	e.wrong = cmp.Or(row.Err, e.wrong)

	e.post, e.hasPostColumn = c.text(postField), l.has(postField)
	e.listRole = l.role
	isPupil := cmp.Or(e.user.NIS, e.user.NISN, e.user.Dapodik) != ""
	// Without a default role, a row may be about staff if it has a staff number, or if the list may contain staff. In
	// the second case a pupil's number clears it, unless the headings announce teachers.
	e.needsRole = l.role == 0 && (e.user.NIP != "" || e.isNUPTK || (l.needsRole && (!isPupil || l.teachers)))
	e.needsRole = e.needsRole || homeroom.MatchString(e.user.Name) // A list of pupils may name their teacher.
	if l.class != "" {
		e.classes, e.isSheetClass = []string{l.class}, true
		e.isStatedClass = l.isStatedClass
	}
	if l.isStated(yearField) {
		e.addYear(c.text(yearField))
	}
	e.readSection(c)
	e.wrongClass = cmp.Or(e.wrongClass, l.wrongClass)
	// Either the heading or the status is outdated. A guess would create former pupils, or deactivate present ones.
	if status := c.text(statusField); l.leavers && activeWords.MatchString(compact(status)) {
		e.wrong = cmp.Or[error](e.wrong, invalid.New(statusField, invalid.AmongLeavers, shorten(status)))
	} else if l.leavers {
		e.hasLeft = true
	}
	e.hasLeft = e.hasLeft && row.Err == nil
	if row.Hidden {
		e.warn("", invalid.HiddenRow)
	}
	return e
}
