package reports

import (
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// PupilTable is the table of pupils, with each pupil's totals in a period.
type PupilTable struct {
	ui.Inputs
	Counting ui.Counting

	// Table provides the heading, the footnotes and the number of rows. Columns and Rows are one part of it.
	Table   sheet.Table
	Columns []PupilColumn
	Rows    []PupilRow
	Parts   ui.PrintParts

	Classes []Option
	Periods [][]Option // each semester with its months
	Kept    []Param    // the parameters that the form for other dates keeps

	Filter  string // name of the selected filter
	Filters []Option
	// Thresholds link the pupils who have at least some number of days with the attendance code Sorted.
	Thresholds []Option
	Sorted     ui.Code

	// HasClass and HasPupils report whether the viewer sees a class and a pupil in the period, whatever the filter.
	HasClass, HasPupils bool
	// Limits contains the school's limits, named by their form fields. A limit of 0 is off.
	Limits []ui.Tally
	// Excel and Weeks are the URLs of the download, and of the attendance by week.
	Excel, Weeks string
}

// AdjustFrame implements [ui.FramedPage].
func (PupilTable) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// Option is a link that selects what a page shows.
type Option struct {
	Name, Href string
	Label      string // explains a short name; may be ""
	Count      int    // the number of rows that it selects; 0 if that is not shown
	IsCurrent  bool
}

// Param is a query parameter.
type Param struct{ Name, Value string }

// PupilColumn is the title of a column, which links to the table in that column's order.
type PupilColumn struct {
	Option
	Class   string
	Ascends bool
}

// PupilRow is a row of a PupilTable.
type PupilRow struct {
	ID         uint64
	Name, Href string
	Cells      []sheet.Cell // those after the name
	Summons    string       // URL of the letter that calls the guardians to school, or ""
}
