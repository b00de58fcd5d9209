package roster

import (
	"maps"
	"regexp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file warns of cells that the import does not read, although they may change what a line means. For example, a
// remarks column may say "pindah" (moved away) beside a pupil who is imported as active.

var (
	remarkTitle = regexp.MustCompile(`^(ket|keterangan|catatan|remarks?|notes?)$`)
	// branchTitle matches the title of a column with the branch of study, such as "Jurusan". The branch tells the
	// classes of one year apart. The title may follow an upper title.
	branchTitle = regexp.MustCompile(`(jurusan|peminatan|(program|kompetensi|konsentrasi)(keahlian|studi))$`)

	// classTitle matches the titles of columns that may contain classes, such as "Kelas 2027/2028" and "Tujuan"
	// (target).
	classTitle = regexp.MustCompile(`kelas|kls|rombel|class|^(baru|tujuan|penempatan|naikke|(tp|ta)?20\d+)$`)
	// pastTitle matches the titles that refer to something other than a pupil's current or next class, such as "Kelas
	// Lama" (old class).
	pastTitle = regexp.MustCompile(`lama|asal|sebelum|lalu|dari|old|previous|terima|masuk|wali|urut|peringkat|rank`)
	// newTitle matches a title such as "NIS baru", and captures its field.
	newTitle = regexp.MustCompile(`^(?:new(.+)|(.+)baru)$`)
	// pinTitle matches the titles of columns that may contain a machine PIN, such as "PIN" and "ID Finger". They
	// are read only if the user says so, because a PIN may also be a password.
	pinTitle = regexp.MustCompile(`^(no|nomor|kode|id)?(pin|mesin|finger(print)?|sidikjari|enroll)` +
		`(id|nomor|number|absen|absensi|finger|siswa|guru)?$`)
	// outcomeWords matches the results of a school year, such as "naik" (promoted), that leftWords does not cover.
	outcomeWords = regexp.MustCompile(`^((tidak|tdk)?naik|tinggal|tetap|mengulang|mutasi)(kelas)?$`)
)

// isUnread reports whether a column has no field, and its title matches the pattern. It is false for a column that the
// Mapping ignores.
func (c column) isUnread(title *regexp.Regexp) bool {
	return c.field == "" && title.MatchString(compact(c.title))
}

func (l *list) unreadColumns(title *regexp.Regexp) (found []table.Column) {
	for i, c := range l.columns {
		if c.isUnread(title) {
			found = append(found, l.Columns[i])
		}
	}
	return found
}

// checkUnread warns if a remark says that a person has left, or if a pupil's class is only a year although a branch or
// a section could complete it. entries has one entry for each row of the list.
func (l *list) checkUnread(entries []entry) {
	remarks, branches := l.unreadColumns(remarkTitle), l.unreadColumns(branchTitle)
	hasSections := l.hasValue(sectionField, func(text string) bool { return !isNone(text) })
	for i, row := range l.Rows {
		e := &entries[i]
		var texts []string
		if m := remark.FindStringSubmatch(e.user.Name); m != nil {
			texts = append(texts, m[2])
		}
		for _, c := range remarks {
			texts = append(texts, row.At(c).Text)
		}
		saysLeft := func(text string) bool { return leftWords.MatchString(compact(text)) }
		if at := slices.IndexFunc(texts, saysLeft); at >= 0 && !e.hasLeft {
			e.warn("", invalid.MayHaveLeft, shorten(clean(texts[at])))
		}

		hasBranch := slices.ContainsFunc(branches, func(c table.Column) bool { return !isNone(row.At(c).Text) })
		isOnlyYear := e.wrongClass == nil && len(e.classes) == 1 && isYear(e.classes[0])
		if (hasBranch || hasSections) && isOnlyYear && e.role() == attendance.Student {
			e.warn(classField, invalid.OnlyYear, e.classes[0])
		}
	}
}

// markStrays sets isStray for each row that has only a name, while other rows have a running number. Such a line may be
// a remark, or the name below a signature. entries has one entry for each row of the list.
func (l *list) markStrays(entries []entry) {
	counters := l.unreadColumns(counterTitle)
	isCounted := func(row table.Row) bool { return row.At(counters[0]).Text != "" }
	if len(counters) == 0 || !slices.ContainsFunc(l.Rows, isCounted) {
		return
	}

	for i, row := range l.Rows {
		entries[i].isStray = !isCounted(row) && len(l.cellsOf(row)) == 1
	}
}

// checkColumns warns of each column that is left unread, although the list may have been made for it. Without the
// warning, a list with "Kelas" (class) and "Kelas baru" (new class) would move no pupil, and look successful.
func (p *parser) checkColumns(l list, sheet string) {
	read := slices.Collect(maps.Values(l.layout))
	for i, c := range l.columns {
		if c.certainty == stated || slices.Contains(read, i) || !l.mayMatter(c, l.Columns[i]) {
			continue
		}
		warning := newDiagnostic(sheet, l.Line, "", invalid.New("", invalid.UnreadColumn, c.title))
		if !slices.ContainsFunc(p.warnings, func(d Diagnostic) bool { return d.Reason == warning.Reason }) {
			p.warnings = append(p.warnings, warning)
		}
	}
}

// mayMatter reports whether an unread column deserves a warning. It does if it contains new values for a field, as "NIS
// baru" (new pupil number) does, or machine PINs, or the years of the classes, or classes that differ from those that
// are read.
func (l *list) mayMatter(c column, cells table.Column) bool {
	if c.isUnread(pinTitle) && !l.has(pinField) {
		return len(cells.Samples) > 0
	}
	if m := newTitle.FindStringSubmatch(compact(c.title)); m != nil && meaningOf(m[1]+m[2]).field != "" {
		return len(cells.Samples) > 0
	}

	at, hasClasses := l.layout[classField]
	if c.field == yearField && hasClasses && !l.has(yearField) { // Each class would mix several years.
		return len(cells.Samples) > 1
	}
	return c.isAboutClass() && slices.ContainsFunc(l.Rows, func(row table.Row) bool {
		text := row.At(cells).Text
		if text == "" || (hasClasses && text == row.At(l.Columns[at]).Text) {
			return false
		}
		// A bare year, such as "7", matters only if no class column is read. In a column whose title means "new class"
		// (certainty possible), any other value matters.
		isClass := hasYear(text) && (!isYear(text) || !l.has(classField, yearClassField))
		return isClass || c.meaning == meaning{classField, possible}
	})
}

// isAboutClass reports whether the title of a column suggests that it contains a pupil's current or next class.
func (c column) isAboutClass() bool {
	title := compact(c.title)
	return classTitle.MatchString(title) && !pastTitle.MatchString(title) && !branchTitle.MatchString(title)
}
