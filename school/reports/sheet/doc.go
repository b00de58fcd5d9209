// Package sheet defines the table model of reports, and encodes it as CSV or XLSX.
//
// A report builds a [Table] column by column, and the pages render it for screen and print. [Spool.Encode] returns the
// table as a file, and a [Writer] takes a long table in parts.
//
//	t := sheet.Table{Title: "Club", Len: len(pupils), Columns: []sheet.Column{
//		{Class: "name", Title: "Name", Width: 32, Cell: func(i int) sheet.Cell { return sheet.Text(pupils[i].Name) }},
//		{Class: "total", Title: "Days", Cell: func(i int) sheet.Cell { return sheet.Decimal(lang, pupils[i].Days) }},
//	}}
//	file, err := spool.Encode(ctx, sheet.XLSX, t)
//
// # Workbooks
//
// The stream writer of excelize writes the workbooks. It keeps up to 16 MiB of each worksheet in memory, and the rest
// in a temporary file. Those files contain personal data, so each node has a [Spool] in its data directory.
//
// # Invariants
//
//   - Cells are typed, so a spreadsheet never interprets user text as a formula or a value. For example, the name
//     "=1+1" remains text.
//   - A CSV file contains only the column titles and the rows.
//   - A long text wraps. Only the widths of the columns decide the scale of a printed workbook.
//   - Each printed page repeats the heading, the status and the column titles. Signatures share their page with the
//     last rows, unless the notes between them fill a page.
//   - A workbook's temporary files are deleted when it ends or fails, or at the next start after a crash.
//   - The package imports only internal packages of hadir, so package ui can import it.
//
// # Trade-offs
//
//   - A workbook's rows are sent only once all are written, and a large workbook may wait for others.
//   - The widths of texts are estimates, so a row may have a spare line. A row shows at most 27 lines, Excel's limit.
//   - A cell is recomputed on every read.
package sheet
