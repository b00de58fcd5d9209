package roster

import "github.com/hadir-school/hadir/school/reports/sheet"

// Template returns a workbook with a header and nothing else. Its columns have the format text, so that a spreadsheet
// keeps leading zeros, long numbers and classes such as 7-1.
func Template(titles []string) ([]byte, error) {
	t := sheet.Table{Layout: sheet.Blank}
	for _, title := range titles {
		t.Columns = append(t.Columns, sheet.Column{Title: title, Width: 22})
	}
	return sheet.Encode(sheet.XLSX, t)
}
