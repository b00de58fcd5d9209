// Package table extracts tables from loosely formatted files, such as rosters, calendars and the exports of
// attendance machines. It handles file formats and layout, and leaves the meaning of titles and cells to the caller.
//
// [Read] locates tables by the column titles that the caller recognizes:
//
//	titles := table.Titles{"name": {"nama", "nama siswa"}, "nis": {"nomor induk"}}
//	file, err := table.Read(content, table.Schema{
//		Field:    titles.Field,
//		IsHeader: func(c table.Columns) bool { return c.Has("name") && c.Has("nis") },
//	})
//	...
//	for _, t := range file.Tables {
//		for _, row := range t.Rows {
//			fmt.Println(t.Sheet, row.Line, row.Err, row.Cell("name").Text)
//		}
//	}
//
// [SheetRules] let the caller state that a sheet has no header. [Scan] reads the bare lines of a file.
// [Decode] returns the text of a file that is not a table.
//
// # Terms
//
// A line is any row of a sheet, or any record of a text file. A [Row] is a line that contains data. A header is the
// one to three lines with the column titles. A field is the caller's name for the meaning of a column, and a known
// column is one that has a field. A key is a value that tells rows apart, such as a pupil's number or a date.
//
// # Formats
//
// The format is detected from the content: XLSX, HTML or delimited text. Other formats are rejected with an error
// that names the format.
//
// The package streams workbooks with its own reader, because excelize needs a whole sheet in memory for the types of
// its cells.
//
// # Invariants
//
// Every non-empty line becomes a header, a [Row], or a [Skip] with a reason, unless its whole [Sheet] is ignored with
// a reason. A line whose key resembles the keys of the rows above it is a Row, regardless of its text. An ambiguous
// line is also a Row, so that the caller rejects it with a message.
//
// Time and memory are linear in the file size, and bounded by the package's limits. Read retains only the cells of
// known columns, and of columns marked Keep.
//
// # Errors
//
// An error from Read or Scan applies to the whole file. It is a *problem.Problem that contains and wraps one
// invalid.Field named "file". Its code is problem.CodeTooLarge if a limit was exceeded. An error in a single line is
// an unnamed invalid.Field. Package ui translates all error codes.
package table
