package roster

import (
	"errors"
	"fmt"

	"github.com/xuri/excelize/v2"
)

// textFormat is the number format of a workbook that keeps what is typed into a cell.
const textFormat = 49

// Template returns a workbook with a header and nothing else. Its columns have the format text, so that a spreadsheet
// keeps leading zeros, long numbers and classes such as 7-1.
func Template(titles []string) (file []byte, err error) {
	book := excelize.NewFile()
	defer func() { err = errors.Join(err, book.Close()) }()
	sheet := book.GetSheetName(0)
	text, textErr := book.NewStyle(&excelize.Style{NumFmt: textFormat})
	bold, boldErr := book.NewStyle(&excelize.Style{NumFmt: textFormat, Font: &excelize.Font{Bold: true}})
	last, lastErr := excelize.ColumnNumberToName(len(titles))
	err = errors.Join(textErr, boldErr, lastErr,
		book.SetColStyle(sheet, "A:"+last, text),
		book.SetColWidth(sheet, "A", last, 22),
		book.SetSheetRow(sheet, "A1", &titles),
		book.SetCellStyle(sheet, "A1", last+"1", bold),
		book.SetPanes(sheet, &excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}),
	)
	if err != nil {
		return nil, fmt.Errorf("cannot build the template: %w", err)
	}

	content, err := book.WriteToBuffer()
	if err != nil {
		return nil, fmt.Errorf("cannot write the template: %w", err)
	}
	return content.Bytes(), nil
}
