package roster

import "github.com/hadir-school/hadir/school/reports/sheet"

// Template returns an empty workbook with the given column titles, which a school fills with its people and then
// imports. Its columns are formatted as text, so that a spreadsheet keeps leading zeros, long numbers and classes such
// as 7-1.
func Template(titles []string) ([]byte, error) {
	t := sheet.Table{Layout: sheet.Blank}
	for _, title := range titles {
		t.Columns = append(t.Columns, sheet.Column{Title: title, Width: 22})
	}
	return sheet.Encode(sheet.XLSX, t)
}
