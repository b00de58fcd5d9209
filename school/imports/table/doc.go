// Package table reads the tables in files as people save them: lists of people, calendars, and the exports of
// attendance machines. It knows how a table is written. What its titles and cells mean belongs to the caller.
//
// [Read] finds the tables of a file by the titles that the caller knows:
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
// [Scan] returns the lines of a file without a header. [Decode] returns the text of a file that is no table.
//
// # Formats
//
// The content decides the format: XLSX, HTML, or text with separators. Any other format is refused by name.
//
// A workbook is read as a stream, by a reader of this package. A node may have no temporary directory, excelize holds
// each part in memory, and encoding/xml allocates for each tag, of which a small file can have tens of millions.
//
// # Invariants
//
// Each line with content is a header, a [Row], or a [Skip] with its reason, unless its whole [Sheet] is ignored with a
// reason. A line with a key like those of the rows above it is a Row, whatever its words are. In doubt a line is a
// Row, so that the caller refuses it with a message.
//
// Time and memory are linear in the size of the file, and bounded by the limits. Of a row, Read keeps only the cells
// of known columns.
//
// # Errors
//
// An error of Read or Scan concerns the whole file. It is a *problem.Problem with one invalid.Field named "file",
// which it also wraps. Its code is problem.CodeTooLarge for a limit. The error of a single line is an invalid.Field
// without a name. The package ui translates all codes.
package table
