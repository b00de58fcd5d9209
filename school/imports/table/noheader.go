package table

import (
	"fmt"
	"slices"
)

// This file reads a sheet that the caller has stated to have no header, such as a bare list of names and classes. Its
// columns get the titles "#1", "#2" and so on. The user sees sample values of each column, and chooses its field: its
// meaning, such as "name".

// maxUntitled is the number of columns of such a sheet that can get a field.
const maxUntitled = 200

// prepareWithoutHeader starts the table before the first line of the sheet is classified. While no column has a field,
// no line becomes a row, so it also collects the samples by which a person chooses the fields.
func (f *finder) prepareWithoutHeader(l Line) {
	if f.body == nil {
		f.startTable(f.positionalHeader())
	}
	// A heading in a single cell, such as "Kelas VII A", would be a misleading sample.
	if len(f.body.known) == 0 && (count(l.Cells, isOwn) != 1 || !f.body.isHeading(l)) {
		sample(f.tables[0].Columns, l, 0)
	}
}

// positionalHeader returns a header without lines, whose titles are the positions of the columns.
func (f *finder) positionalHeader() header {
	var h header
	for _, l := range f.queue {
		h.width = max(h.width, l.width)
	}
	for i := range maxUntitled {
		h.columns = append(h.columns, Column{Index: i, Title: fmt.Sprint("#", i+1)})
	}
	return h
}

// dropEmptyColumns removes the columns that have neither a field nor a value.
func (f *finder) dropEmptyColumns() {
	for _, t := range f.tables {
		t.Columns = slices.DeleteFunc(t.Columns, func(c Column) bool { return c.Field == "" && len(c.Samples) == 0 })
	}
}
