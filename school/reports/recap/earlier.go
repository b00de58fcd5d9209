package recap

import (
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file adds earlier totals to sheets. Earlier totals are a pupil's missed days from before hadir counted the
// pupil's attendance, copied from a paper register: for example, 2 days sick and 1 day absent from 1 July to 30
// September. They replace the attendance codes of those dates.
//
// A sheet is one group's attendance report, and a report card is the view of it that totals each pupil's missed days.

// readEarlierTotals adds the earlier totals that the selected days include to a pupil's row on the sheet of a group.
//
// A report card has them in every class of the pupil. The view Totals has only the days in one class, so there they
// count in the classes that [classesWithTotals] returns. They still replace their days in the pupil's other classes.
func (r reader) readEarlierTotals(row *Row, facts *attendance.EvalInput, group uint64) error {
	if row.Role != attendance.Student || row.Erased || (r.View != ReportCard && isMonth(r.Days)) {
		return nil
	}
	included, omits, err := ReadEarlier(unchecked.Tx(r), row.ID, r.Days)
	if err != nil {
		return err
	}

	row.omitsEarlier = omits
	for _, x := range included {
		if r.View != ReportCard && !slices.Contains(classesWithTotals(facts, x, r.Days), group) {
			if !wasInClass(facts, group, x.Days()) {
				continue
			}
			x.Missed = attendance.Missed{}
		}
		row.Earlier = append(row.Earlier, x)
		// The row covers the period from its start if the totals begin with it, and no school day is missing after
		// them.
		if x.First == r.Days.Since && facts.Lacking(r.Days, x).IsEmpty() {
			row.Coverage.Since = r.Days.Since
		}
	}
	return nil
}

// classesWithTotals returns the classes in which a pupil's earlier totals count: those of the next school day of the
// period on which the pupil has a class, or else those of her last school day. A class that she joined and left in the
// holidays has no row for her, so it counts only if she had no school day at all.
func classesWithTotals(facts *attendance.EvalInput, x attendance.EarlierTotals, period attendance.DayRange) []uint64 {
	calendar := classlist.CalendarOf(facts)
	for day := x.Last + 1; day < period.Until; day++ {
		classes := facts.Classes(day)
		if len(classes) > 0 && calendar.HasSchool(day.Only()) {
			return classes
		}
	}

	var last []uint64
	for day := x.Last; day >= period.Since; day-- {
		classes := facts.Classes(day)
		if len(classes) > 0 && calendar.HasSchool(day.Only()) {
			return classes
		}
		if len(last) == 0 {
			last = classes
		}
	}
	return last
}

// wasInClass reports whether a group is a class, and a pupil was a member of it on any of some days.
func wasInClass(facts *attendance.EvalInput, group uint64, days attendance.DayRange) bool {
	stay, isMember := facts.Groups[group].Find(days)
	return isMember && facts.InClass(max(stay.Since, days.Since), group)
}

// isReplaced reports whether the row's earlier totals replace the attendance codes of a day.
func (row Row) isReplaced(day attendance.Day) bool {
	return slices.ContainsFunc(row.Earlier, func(x attendance.EarlierTotals) bool { return x.Days().Has(day) })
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

// EarlierNote returns the sentences that say which earlier totals a sheet includes or omits, or "". A sentence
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
			all = append(all, l.Text("earlier.included_for", l.Date(last.Time()), s.nameList(names, l)))
		} else {
			all = append(all, l.Text("earlier.included", l.Date(last.Time())))
		}
	}
	if len(all) > 0 && s.View != ReportCard {
		all = append(all, l.Text("earlier.unrated"))
	}
	if s.omitsEarlier() {
		all = append(all, l.Text("earlier.omitted"))
	}
	return strings.Join(all, " ")
}

func (s Sheet) omitsEarlier() bool {
	return slices.ContainsFunc(s.Rows, func(row Row) bool { return row.omitsEarlier })
}

// EarlierColumns returns the columns that a file for API clients adds for earlier totals: the last day that they
// cover, and the sums that the printed sheet shows.
func (s Sheet) EarlierColumns(l sheet.Language) []sheet.Column {
	const width = 30
	all := []sheet.Column{{Title: l.Text("earlier.column.last"), Width: width, Cell: func(i int) sheet.Cell {
		earlier := s.Rows[i].Earlier
		if len(earlier) == 0 {
			return sheet.Text("")
		}
		return sheet.Text(earlier[len(earlier)-1].Last.String())
	}}}
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent} {
		all = append(all, sheet.Column{
			Title: l.Text("earlier.column.sum", l.Text("code."+code.String())), Width: width,
			Cell: func(i int) sheet.Cell { return sheet.Decimal(l, s.Rows[i].Totals[code].Days()) },
		})
	}
	return all
}
