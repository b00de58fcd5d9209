package roster

import (
	"regexp"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file warns of texts that the import does not use, although they may change what a line means.

var (
	remarkTitle = regexp.MustCompile(`^(ket|keterangan|catatan|remarks?|notes?)$`)
	// branchTitle matches the titles of columns that tell the classes of one year apart.
	branchTitle = regexp.MustCompile(`^((kelas)?parall?el|subkelas|jurusan|peminatan|` +
		`(program|kompetensi|konsentrasi)(keahlian|studi))$`)
)

// isUnread reports whether a column has no field, and a title that matches. It is false if a Mapping ignores it.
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

// checkUnread adds warnings to the entries of a list, one for each row.
func (l *list) checkUnread(entries []entry) {
	remarks, branches := l.unreadColumns(remarkTitle), l.unreadColumns(branchTitle)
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
		if hasBranch && len(e.classes) == 1 && isYear(e.classes[0]) {
			e.warn(classField, invalid.OnlyYear, e.classes[0])
		}
	}
}
