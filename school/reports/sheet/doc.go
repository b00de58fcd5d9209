// Package sheet has the table of a report, and writes it as CSV and XLSX.
//
// A report lays out a [Table], column by column. The pages render that table for screen and print. [Encode] returns it
// as a file, and a [Writer] streams a long list in parts.
//
//	t := sheet.Table{Title: "Club", Len: len(pupils), Columns: []sheet.Column{
//		{Class: "name", Title: "Name", Width: 32, Cell: func(i int) sheet.Cell { return sheet.Text(pupils[i].Name) }},
//		{Class: "total", Title: "Days", Cell: func(i int) sheet.Cell { return sheet.Decimal(lang, pupils[i].Days) }},
//	}}
//	file, err := sheet.Encode(sheet.XLSX, t)
//
// # Invariants
//
//   - A cell knows its kind, so a spreadsheet guesses nothing. A user's text never becomes a formula or a value.
//   - A CSV file has the titles and the rows, and nothing else.
//   - A Writer holds one row in memory.
//   - The package imports nothing of ours, so package ui may import it.
//
// # Trade-offs
//
//   - This package writes the XML of a workbook itself. Excelize keeps all rows until the end, in memory or in a
//     temporary file. The tests use it as an independent reader.
//   - A cell is computed each time that it is read.
package sheet
