package recap

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file explains to the reader of a report which days its totals omit. For example, the semester begins on 1
// January, but the school starts to use hadir on 26 January. The report then covers only the days from 26 January on;
// see [attendance.Coverage].
//
// A sheet is one group's attendance report, with a row for each person. A report card is the view of a sheet that
// totals each pupil's missed days, including those in earlier classes.

// CoverageNote returns a sentence that says that a report omits the start of its period. It returns "" if the report
// covers the whole period.
func CoverageNote(c attendance.Coverage, l sheet.Language) string {
	switch {
	case c.IsEmpty():
		return l.Text("coverage.none")
	case c.IsPartial():
		return l.Text("coverage.since", l.Date(c.Since.Time()))
	}
	return ""
}

// CoverageOf returns the coverage of some sheets together.
func CoverageOf(sheets ...Sheet) (c attendance.Coverage) {
	for _, s := range sheets {
		c = c.With(s.Coverage)
	}
	return c
}

// ReadCoverage returns the combined coverage of some groups. It is for reports that have no sheets, because it computes
// no attendance codes.
func ReadCoverage(tx structure.Reader, days attendance.DayRange, groups ...uint64) (c attendance.Coverage, _ error) {
	// site contains the school's calendar and schedules. It is evaluated with the membership of one person at a time.
	site, err := tx.SiteFacts(days.Widen(1))
	if err != nil {
		return c, err
	}

	for _, group := range groups {
		all, err := unchecked.Tx(tx).MembershipsIn(group)
		if err != nil {
			return c, err
		}
		for _, m := range all {
			if m.Part != store.Member {
				continue
			}
			site.Groups = map[uint64]attendance.DaySet{group: m.Days}
			c = c.With(site.Coverage(days, group))
			if c.Since == days.Since { // The whole period is covered, so no other member can add anything.
				return c, nil
			}
		}
	}
	return c, nil
}

// coveredGroup returns the group whose memberships determine the coverage of a row. For a report card, which includes a
// pupil's earlier classes, it returns 0, which means any group.
func (r reader) coveredGroup(group uint64) uint64 {
	if r.View == ReportCard {
		return 0
	}
	return group
}

// gapsOf returns the gaps of a row: days that do not count, between days that do. For example, a pupil leaves one class
// on 1 March and joins the next on 15 March. Days after the person's last day in the group are not a gap.
func (r reader) gapsOf(row Row, facts *attendance.EvalInput, group uint64) attendance.DaySet {
	stays := facts.Groups[group].Within(r.Days)
	if r.View == Days || len(stays) == 0 {
		return nil
	}
	days := attendance.DayRange{Since: r.Days.Since, Until: stays[len(stays)-1].Until}
	return facts.Gaps(days, r.coveredGroup(group), row.Earlier)
}

// UnbrokenSince returns the day after the row's last gap, or the first covered day if the row has no gap.
func (row Row) UnbrokenSince() attendance.Day {
	if n := len(row.Gaps); n > 0 {
		return row.Gaps[n-1].Until
	}
	return row.Coverage.Since
}

// LaterNote returns sentences that name the people whose totals cover fewer days than the sheet does. These are people
// who start later, such as a pupil from another school, and people with a gap. It returns "" if there are no such
// people, and in the view Days, whose cells show the missing days.
func (s Sheet) LaterNote(l sheet.Language) string {
	if s.View == Days {
		return ""
	}
	return strings.TrimSpace(s.newcomersNote(l) + " " + s.gapsNote(l))
}

// maxNamed is the number of people that a footnote lists by name. It exceeds the size of a class.
const maxNamed = 50

// nameList returns the names for a footnote, or their number if they would fill pages.
func (s Sheet) nameList(names []string, l sheet.Language) string {
	if len(names) > maxNamed && !s.isOld {
		return l.Text("coverage.count", len(names))
	}
	return strings.Join(names, ", ")
}

// newcomersNote names the people whose coverage starts later than the sheet's. It omits a pupil who has since moved to
// another class, because the sheet of that class names her.
func (s Sheet) newcomersNote(l sheet.Language) string {
	names := make(map[attendance.Day][]string)
	for _, row := range s.Rows {
		if c := row.Coverage; c.Since > s.Coverage.Since && !c.IsEmpty() && !row.HasMoved {
			names[c.Since] = append(names[c.Since], row.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}

	var days []string
	for _, day := range slices.Sorted(maps.Keys(names)) {
		days = append(days, l.Text("coverage.people", s.nameList(names[day], l), l.Date(day.Time())))
	}
	return l.Text("coverage.later", strings.Join(days, "; "))
}

func (s Sheet) gapsNote(l sheet.Language) string {
	names := make(map[attendance.DayRange][]string)
	for _, row := range s.Rows {
		for _, gap := range row.Gaps {
			names[gap] = append(names[gap], row.Name)
		}
	}

	byDate := func(a, b attendance.DayRange) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.Until, b.Until))
	}
	var all []string
	for _, gap := range slices.SortedFunc(maps.Keys(names), byDate) {
		days := PeriodName(gap, l)
		if gap.Len() == 1 {
			days = l.Date(gap.Since.Time())
		}
		all = append(all, l.Text("coverage.gap", s.nameList(names[gap], l), days))
	}
	return strings.Join(all, " ")
}
