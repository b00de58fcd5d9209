package table

import (
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/problem"
)

// These limits bound the time and the memory for reading an uploaded file. A small XLSX file can unpack to gigabytes,
// so its size alone is not enough.
const (
	MaxBytes = 8 << 20
	MaxRows  = 250_000 // lines with content, in all sheets

	maxUnpacked = 128 << 20  // bytes of the parts of a workbook that are read
	maxSheets   = 1_000      // of a workbook
	maxMerges   = 250_000    // merged ranges
	maxCells    = 10_000_000 // in all lines, up to the last cell with content
	maxKept     = 1_500_000  // cells in the columns that the caller reads
	maxTitles   = 100_000    // titles of all tables
	maxTexts    = 2_000_000  // entries in a workbook's table of shared strings
	maxText     = 32 << 20   // bytes of the shared strings, and of the cells that the caller reads
	maxCellText = 128 << 10  // bytes; Excel allows 32,767 characters

	// A sheet of Excel ends here.
	lastRow    = 1 << 20
	maxColumns = 1 << 14
)

// refuse returns the error of a file that cannot be read.
func refuse(code invalid.Code, args ...any) error {
	why := invalid.New("file", code, args...)
	return problem.InvalidBody(why).Because(why)
}

// tooLarge returns the error of a file beyond a limit.
func tooLarge(code invalid.Code, limit int) error {
	why := invalid.New("file", code, limit)
	p := problem.New(problem.CodeTooLarge, "The "+why.Error()+".")
	p.Fields = []invalid.Field{why}
	return p.Because(why)
}
