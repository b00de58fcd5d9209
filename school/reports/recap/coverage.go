package recap

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// CoverageNote returns the sentence that a report leaves out the start of its period, or "" if it covers all of it.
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

// ReadCoverage returns the coverage of a report about some groups that computes no attendance codes.
func ReadCoverage(tx *store.ReadTx, days attendance.DayRange, groups ...uint64) (c attendance.Coverage, _ error) {
	site, err := tx.SiteFacts(days.Widen(1))
	if err != nil {
		return c, err
	}

	for _, group := range groups {
		all, err := tx.MembershipsIn(group)
		if err != nil {
			return c, err
		}
		for _, m := range all {
			if m.Part != store.Member {
				continue
			}
			site.Groups = map[uint64]attendance.DaySet{group: m.Days}
			c = c.With(site.Coverage(days, group))
			if c.Since == days.Since {
				return c, nil
			}
		}
	}
	return c, nil
}

// coveredGroup returns the group whose days the sheet of a group covers. For a report card it is 0, which means all.
func (r reader) coveredGroup(group uint64) uint64 {
	if r.View == ReportCard {
		return 0
	}
	return group
}

// gapsOf returns the uncounted days in the middle of a row. The row of a former member ends with the membership.
func (r reader) gapsOf(row Row, facts *attendance.JudgeInput, group uint64) attendance.DaySet {
	stays := facts.Groups[group].Within(r.Days)
	if r.View == Days || len(stays) == 0 {
		return nil
	}
	days := attendance.DayRange{Since: r.Days.Since, Until: stays[len(stays)-1].Until}
	return facts.Gaps(days, r.coveredGroup(group), row.Earlier)
}

// UnbrokenSince returns the first day from which the row lacks no school day.
func (row Row) UnbrokenSince() attendance.Day {
	if n := len(row.Gaps); n > 0 {
		return row.Gaps[n-1].Until
	}
	return row.Coverage.Since
}

// LaterNote returns the sentences that name the people for whom fewer days count than for their sheet: those who begin
// later, such as a pupil who has transferred in, and those with a gap. It is "" without such a person, and for a month,
// whose cells show those days.
func (s Sheet) LaterNote(l sheet.Language) string {
	if s.View == Days {
		return ""
	}
	return strings.TrimSpace(s.newcomersNote(l) + " " + s.gapsNote(l))
}

// newcomersNote omits a pupil who has moved to another class, because the sheet of that class names her.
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
		days = append(days, l.Text("coverage.people", strings.Join(names[day], ", "), l.Date(day.Time())))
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
		all = append(all, l.Text("coverage.gap", strings.Join(names[gap], ", "), days))
	}
	return strings.Join(all, " ")
}
