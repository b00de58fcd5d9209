package recap

import (
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// This file adds earlier totals to report cards. Earlier totals are a pupil's missed days from before hadir counted the
// pupil's attendance, copied from a paper register: for example, 2 days sick and 1 day absent from 1 July to 30
// September. They replace the attendance codes of those dates.
//
// A sheet is one group's attendance report, and a report card is the view of it that totals each pupil's missed days.

// readEarlierTotals adds a pupil's earlier totals to a row of a report card. Totals cannot be split by day, so it omits
// totals that extend beyond the selected days. It also omits them if isClosed is set, so that the report card of a
// closed month does not change.
func (r reader) readEarlierTotals(row *Row, person *store.Judged, isClosed bool) error {
	if r.View != ReportCard || row.Role != attendance.Student || row.Erased {
		return nil
	}
	included, omits, err := ReadEarlier(r.ReadTx, row.ID, r.Days)
	if err != nil {
		return err
	}
	if isClosed {
		row.omitsEarlier = omits || len(included) > 0
		return nil
	}

	row.Earlier, row.omitsEarlier = included, omits
	for _, x := range included {
		// The row covers the period from its start if the totals begin with it, and no school day is missing after
		// them.
		if x.First == r.Days.Since && person.Facts.Lacking(r.Days, x).IsEmpty() {
			row.Coverage.Since = r.Days.Since
		}
	}
	return nil
}

// uncoveredDays returns the row's attendance codes without those that its earlier totals replace.
func (row Row) uncoveredDays(since attendance.Day) []attendance.Letters {
	if len(row.Earlier) == 0 {
		return row.Days
	}
	days := slices.Clone(row.Days)
	for _, x := range row.Earlier {
		clear(days[x.First-since : x.Last-since+1])
	}
	return days
}

// HasEarlierTotals reports whether any row includes earlier totals.
func (s Sheet) HasEarlierTotals() bool {
	return slices.ContainsFunc(s.Rows, func(row Row) bool { return len(row.Earlier) > 0 })
}

// Recorded returns the sheet without earlier totals. Its totals count only attendance codes, as the API and CSV files
// require.
func (s Sheet) Recorded() Sheet {
	if !s.HasEarlierTotals() {
		return s
	}
	s.Rows = slices.Clone(s.Rows)
	for i := range s.Rows {
		s.Rows[i].Earlier = nil
	}
	s.sum()
	return s
}

// EarlierNote returns the sentences that say which earlier totals a report card includes or omits, or "". A sentence
// names its pupils, unless they are the majority.
func (s Sheet) EarlierNote(l sheet.Language) string {
	pupils := make(map[attendance.Day][]string) // by the last day of their totals
	for _, row := range s.Rows {
		for _, x := range row.Earlier {
			pupils[x.Last] = append(pupils[x.Last], row.Name)
		}
	}

	var all []string
	for _, last := range slices.Sorted(maps.Keys(pupils)) {
		if names := pupils[last]; 2*len(names) <= len(s.Rows) {
			all = append(all, l.Text("earlier.included_for", l.Date(last.Time()), strings.Join(names, ", ")))
		} else {
			all = append(all, l.Text("earlier.included", l.Date(last.Time())))
		}
	}
	if slices.ContainsFunc(s.Rows, func(row Row) bool { return row.omitsEarlier }) {
		all = append(all, l.Text("earlier.omitted"))
	}
	return strings.Join(all, " ")
}

// earlierColumns returns the columns that a CSV file adds for earlier totals: the last day that they cover, and the
// sums that the printed report card shows.
func (s Sheet) earlierColumns(l sheet.Language) []sheet.Column {
	all := []sheet.Column{{Title: l.Text("earlier.column.last"), Cell: func(i int) sheet.Cell {
		earlier := s.Rows[i].Earlier
		if len(earlier) == 0 {
			return sheet.Text("")
		}
		return sheet.Text(earlier[len(earlier)-1].Last.String())
	}}}
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent} {
		all = append(all, sheet.Column{
			Title: l.Text("earlier.column.sum", l.Text("code."+code.String())),
			Cell:  func(i int) sheet.Cell { return sheet.Decimal(l, s.Rows[i].Totals[code].Days()) },
		})
	}
	return all
}
