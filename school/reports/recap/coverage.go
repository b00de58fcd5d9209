package recap

import (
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

// LaterNote returns the sentence that names the people who are counted from a later day than their sheet, such as a
// pupil who has transferred in. It is "" without such a person, and for a month, whose cells show those days.
func (s Sheet) LaterNote(l sheet.Language) string {
	names := make(map[attendance.Day][]string)
	for _, row := range s.Rows {
		if c := row.Coverage; c.Since > s.Coverage.Since && !c.IsEmpty() {
			names[c.Since] = append(names[c.Since], row.Name)
		}
	}
	if len(names) == 0 || s.View == Days {
		return ""
	}

	var days []string
	for _, day := range slices.Sorted(maps.Keys(names)) {
		days = append(days, l.Text("coverage.people", strings.Join(names[day], ", "), l.Date(day.Time())))
	}
	return l.Text("coverage.later", strings.Join(days, "; "))
}
