// Package sheet defines the table model of reports, and encodes it as CSV or XLSX.
//
// A report builds a [Table] column by column, and the pages render it for screen and print. [Encode] returns the
// table as a file, and a [Writer] streams a long table in parts.
//
//	t := sheet.Table{Title: "Club", Len: len(pupils), Columns: []sheet.Column{
//		{Class: "name", Title: "Name", Width: 32, Cell: func(i int) sheet.Cell { return sheet.Text(pupils[i].Name) }},
//		{Class: "total", Title: "Days", Cell: func(i int) sheet.Cell { return sheet.Decimal(lang, pupils[i].Days) }},
//	}}
//	file, err := sheet.Encode(sheet.XLSX, t)
//
// # Invariants
//
//   - Cells are typed, so a spreadsheet never interprets user text as a formula or a value. For example, the name
//     "=1+1" remains text.
//   - A CSV file contains only the column titles and the rows.
//   - A Writer holds one row in memory.
//   - The package imports no other hadir package, so package ui can import it.
//
// # Trade-offs
//
//   - The package writes workbook XML itself, because excelize buffers all rows in memory or in a temporary file. The
//     tests use excelize as an independent reader.
//   - A cell is recomputed on every read.
package sheet
