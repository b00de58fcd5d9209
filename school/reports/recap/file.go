package recap

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Tables returns the tables of a downloaded file, one for each sheet (a group's attendance report). If missing is not
// 0, the tables warn that check-ins may be missing.
func (r Report) Tables(sheets []Sheet, missing incomplete.Reasons, l sheet.Language) []sheet.Table {
	if len(sheets) == 0 { // a file has at least its header
		r.Revision = 0
		sheets = []Sheet{{Selection: r.Selection}}
	}
	// A CSV file has one header for all sheets, so an optional column appears if any sheet needs it. Its totals count
	// only what hadir has recorded. Earlier totals, which were copied from a paper register, get columns of their own.
	hasUnknown := slices.ContainsFunc(sheets, func(s Sheet) bool { return len(s.Recorded().NotTaken) > 0 })
	hasEarlier := slices.ContainsFunc(sheets, Sheet.HasEarlierTotals)
	hasDepartures := slices.ContainsFunc(sheets, func(s Sheet) bool {
		return slices.ContainsFunc(s.Rows, func(row Row) bool { return s.departure(row, l) != "" })
	})
	tables := make([]sheet.Table, len(sheets))
	for i, s := range sheets {
		isCSV, shown := r.Form() != sheet.XLSX, s.asDownloaded()
		if isCSV {
			shown = s.Recorded()
		}
		t := shown.Table(l)
		t.Warning = Warning(missing, l)
		if isCSV {
			t.Columns = shown.csvColumns(t, hasUnknown, l)
		}
		if isCSV && hasDepartures {
			t.Columns = append(t.Columns, sheet.Column{
				Title: l.Text("sheet.staff.column.remarks"),
				Cell:  func(row int) sheet.Cell { return sheet.Text(s.departure(s.Rows[row], l)) },
			})
		}
		if isCSV && hasEarlier {
			t.Columns = append(t.Columns, s.EarlierColumns(l)...)
		}
		tables[i] = t
	}
	return tables
}

// csvColumns returns the columns of t, followed by columns for the information that a page shows above and below the
// table, such as the group and the revision (the number of a closed month's stored copy). hasUnknown reports whether
// attendance was ever not taken on any sheet of the file.
//
// API clients read the file, so the titles and the order of the columns must not change, and a new column comes last.
// Some columns, such as not_taken and warning, appear only when they apply, so the position of a later column can
// differ between files.
func (s Sheet) csvColumns(t sheet.Table, hasUnknown bool, l sheet.Language) []sheet.Column {
	all := slices.DeleteFunc(t.Columns, func(c sheet.Column) bool { return c.Class == unknownClass })
	add := func(key string, cell func(row int) sheet.Cell) {
		all = append(all, sheet.Column{Title: l.Text("sheet.column." + key), Cell: cell})
	}

	// A client matches rows by their plain names.
	name := slices.IndexFunc(all, func(c sheet.Column) bool { return c.Class == "name" })
	all[name].Cell = func(row int) sheet.Cell { return sheet.Text(s.Rows[row].Name) }

	add("group", sheet.Same(s.Name))
	if s.View == Days {
		var revision, fingerprint string
		if x, ok := s.Closing(); ok {
			revision, fingerprint = fmt.Sprint(x.Revision), x.Fingerprint()
		}
		add("revision", sheet.Same(revision))
		add("fingerprint", sheet.Same(fingerprint))
	}
	// The percentage gets a fixed title, and the column "meaning" states from how many days it is computed.
	if i := slices.IndexFunc(all, func(c sheet.Column) bool { return c.Class == "percent" }); i >= 0 {
		all[i].Title = "%"
		add("meaning", func(row int) sheet.Cell {
			absent, of := s.Rows[row].Rated.Absences(), s.Rows[row].Rated.SchoolDays()
			return sheet.Text(l.Text("sheet.meaning", l.Decimal(absent.Days()), l.Decimal(of.Days())))
		})
	}
	if hasUnknown {
		add("not_taken", func(row int) sheet.Cell {
			return sheet.Decimal(l, s.Rows[row].Totals[attendance.Unknown].Days())
		})
		add("not_taken_on", func(row int) sheet.Cell { return sheet.Text(s.Rows[row].NotTaken.Dates(l)) })
	}
	if t.Warning != "" {
		add("warning", sheet.Same(t.Warning))
	}
	return all
}
