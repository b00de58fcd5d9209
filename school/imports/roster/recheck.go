package roster

import (
	"maps"
	"reflect"
	"slices"
)

// This file carries a preview over to the next one. The user has seen each tick and each column, so only those that
// the user has changed may differ. For example, stating that "id" is the NIS must not tick another sheet with that
// title, and ignoring "Nama" must not turn the unused "Nama Murid" into the name.

// revise returns the mapping for the next preview of a file. It adds to next, the mapping of shown with the user's
// changes, whatever keeps the remaining guesses as they were shown.
func revise(shown Result, next Mapping) (Mapping, error) {
	next = next.keepingTicks(shown.Sheets)
	if next.equal(shown.Mapping.keepingTicks(shown.Sheets)) { // No guess can change, so the file needs no parsing.
		return next, nil
	}

	before, err := shown.parseWith(shown.Mapping)
	if err != nil {
		return next, err
	}

	// The sheets decide which columns exist, and the owner of the phone numbers whether their column is used. So the
	// columns to keep are those that the previous mapping gives with these two choices.
	base := shown.Mapping
	base.Sheets, base.PhoneOwner = next.Sheets, next.PhoneOwner
	file, err := shown.parseWith(base)
	if err != nil {
		return next, err
	}
	next.Columns = retitle(next.Columns, before, file)
	base.Columns = retitle(base.Columns, before, file)
	if file, err = shown.parseWith(base); err != nil {
		return next, err
	}

	// Holding one column in place can free a field for another, so repeat until nothing moves.
	for {
		after, err := shown.parseWith(next)
		if err != nil || !next.keepColumns(file.columns, after.columns) {
			return next, err
		}
	}
}

// equal reports whether two results of keepingTicks state the same.
func (m Mapping) equal(other Mapping) bool {
	hasSameColumns := maps.Equal(m.Columns, other.Columns) // A nil map equals an empty one.
	m.Columns, other.Columns = nil, nil
	return hasSameColumns && reflect.DeepEqual(m, other)
}

// parseWith parses the file of a preview with a mapping.
func (r Result) parseWith(m Mapping) (*parser, error) {
	return parse(r.File, Options{KeepFile: true, Mapping: m})
}

// keepingTicks returns a copy of m that states, for each visible sheet, whether it is read.
func (m Mapping) keepingTicks(shown []Sheet) Mapping {
	sheets, undecided := make(map[string]SheetChoice), make(map[string]bool)
	for _, s := range shown {
		choice := m.choiceFor(s.Name)
		if choice.Read == nil && !s.Read || m.Undecided[s.Name] && choice.isSkipped() {
			undecided[s.Name] = true
		}
		if choice.Read == nil && !s.Hidden {
			choice.Read = new(s.Read)
		}
		sheets[s.Name] = choice
	}
	m.Sheets, m.Undecided = sheets, undecided
	return m
}

// retitle returns the stated columns under the titles that they have after a change of SheetChoice.NoHeader, which
// switches between real titles and "#1", "#2". It omits the titles that the file no longer has.
func retitle(columns map[string]string, before, after *parser) map[string]string {
	retitled := make(map[string]string)
	for _, s := range after.sheets {
		if before.choiceFor(s.Name).NoHeader == s.NoHeader {
			continue
		}
		titles := after.titlesOf(s.Name)
		for position, old := range before.titlesOf(s.Name) {
			if field := columns[old]; field != "" && titles[position] != "" {
				retitled[titles[position]] = field
			}
		}
	}
	maps.Copy(retitled, columns)
	maps.DeleteFunc(retitled, func(title, _ string) bool { return !after.titles[titleKey(title)] })
	return retitled
}

// titlesOf returns the column titles of a sheet's first table, by their position on the sheet.
func (p *parser) titlesOf(sheet string) map[int]string {
	titles := make(map[int]string)
	for i, c := range nameColumns(p.headers[sheet]) {
		titles[p.headers[sheet][i].Index] = c.title
	}
	return titles
}

// keepColumns states the shown field of each column that now has another, and reports whether there was any. A column
// gives up its field only to a column for which the user has chosen that field.
func (m Mapping) keepColumns(shown, now []Column) (changed bool) {
	chosen := slices.Collect(maps.Values(m.Columns))
	for _, c := range shown {
		hasMoved := slices.ContainsFunc(now, func(n Column) bool { return n.Title == c.Title && n.Field != c.Field })
		isReplaced := c.Field != Ignore && slices.Contains(chosen, c.Field)
		if hasMoved && !isReplaced && m.Columns[c.Title] == "" {
			m.Columns[c.Title] = c.Field
			changed = true
		}
	}
	return changed
}
