package schoolday

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/ui"
)

// This file converts attendance totals for the pages: the summary of a group's report, the pupils at risk (those who
// exceed the school's limits for absence or lateness), and the weekly trend. A sheet (recap.Sheet) is a group's report
// for a period.

// NewRiskReader returns the reader that computes the pupils at risk and the weekly totals for the caller.
func NewRiskReader(r *page.Request, index *past.Index) risk.Reader {
	return risk.Reader{
		Caller: r.Caller, How: r.Latest(), Past: index, Rule: risk.SchoolRule, MaxNewCodes: codesPerReport,
	}
}

// codesPerReport bounds the uncached attendance codes that one page computes for the pupils at risk and the weeks. It
// exceeds a semester of 1,500 pupils.
const codesPerReport = 300_000

// ProgressOfReport returns how far a report has come if err says that it is unfinished, and otherwise nil.
func ProgressOfReport(err error) *ui.Progress {
	unfinished, ok := errors.AsType[risk.UnfinishedError](err)
	if !ok {
		return nil
	}
	return &ui.Progress{Done: unfinished.Done, Of: unfinished.Of}
}

// SummaryView returns a group's row in the list of reports.
func SummaryView(s recap.Sheet, lang ui.Lang) SheetSummary {
	sel := recap.Selection{GroupID: s.GroupID, Days: s.Days, View: s.View}
	row := SheetSummary{
		Attendance: uiTotals(s.View, ui.Link{Name: s.Name, Href: RecapOf(sel)}, s.Tally, lang), ID: s.GroupID,
		People: len(s.Rows), Revisions: len(s.Revisions), Changed: s.HasChanged(), NotTaken: s.NotTaken.Dates(lang),
		IsClass: !s.IsOfStaff(),
	}
	if s.View == recap.ReportCard {
		row.Lacking = cmp.Or(recap.CoverageNote(s.Coverage, lang), s.LaterNote(lang))
	}
	// The totals of an outline are not computed. Link to the part of the list that starts with this group.
	if s.IsOutline {
		id := web.Cursor(s.GroupID)
		sel.GroupID = 0
		row.Figures = RecapOf(sel, "start", id) + "#group-" + id
	}
	return row
}

// RiskPupilView returns the row of a pupil at risk. It links to a summons: a letter that asks the parents to come.
func RiskPupilView(l *risk.List, p *risk.Pupil, lang ui.Lang) RiskPupil {
	row := RiskPupil{
		Link: ui.Link{Name: p.Name, Href: DayOf(p.ID, p.LastDay)}, ID: p.ID, Class: p.Class.Name,
		Summons: page.URL(SummonsOf(p.ID), DatesOf(l.Evaluated)...),
	}
	for _, phrase := range p.Phrases(lang) {
		row.Reasons = append(row.Reasons, RiskReason(phrase))
	}
	return row
}

// MissesView returns the number of sick, excused, absent and late days.
func MissesView(t attendance.Totals, lang ui.Lang) (all []Miss) {
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent, attendance.Late} {
		all = append(all, MissView(t, code, lang))
	}
	return all
}

// MissView returns the number of days with one attendance code, formatted for display.
func MissView(t attendance.Totals, code attendance.Code, lang ui.Lang) Miss {
	return Miss{Code: ui.Code(code.String()), Days: lang.Decimal(t[code].Days()), None: t[code] == 0}
}

// Attended returns the share of the school days that were not missed, in percent with one decimal.
func Attended(t attendance.Totals, lang ui.Lang) string {
	if t.SchoolDays() == 0 {
		return ""
	}
	return lang.Decimal(input.Decimal(int64(recap.AttendedShare(t, 1000)), 1))
}

// PupilChartView returns the chart of a pupil's weeks in a semester. It has no weeks if no day counts.
func PupilChartView(sum recap.PersonTotals, lang ui.Lang) WeekChart {
	if len(sum.Days) == 0 {
		return WeekChart{}
	}
	w := risk.WeeksOf(recap.Semester(sum.Last).Since, sum.Days)
	return WeekChart{Weeks: WeeksView(&w.Survey, w.Total, FirstWithSchool(w.Total), lang), ShowsLate: true}
}

// FirstWithSchool returns the index of the first week with a school day, or the number of weeks.
func FirstWithSchool(weeks []risk.Week) (i int) {
	for i < len(weeks) && weeks[i] == (risk.Week{}) {
		i++
	}
	return i
}

// WeeksView returns the weeks from an index on.
func WeeksView(v *risk.Survey, weeks []risk.Week, first int, lang ui.Lang) []Week {
	all := make([]Week, len(weeks)-first)
	for i, w := range weeks[first:] {
		t := risk.Sum(w)
		all[i] = Week{
			Monday: v.Monday(first + i).Time(), Attended: Attended(t, lang), Totals: MissesView(t, lang),
			PerMille: recap.AttendedShare(t, 1000),
		}
		if t.SchoolDays() > 0 {
			all[i].LatePerMille = 1000 * int(t[attendance.Late]) / int(t.SchoolDays())
		}
		if len(v.NotTaken) > 0 {
			all[i].Totals = append(all[i].Totals, MissView(t, attendance.Unknown, lang))
			all[i].HasUnknown = t[attendance.Unknown] > 0
		}
	}
	return all
}
