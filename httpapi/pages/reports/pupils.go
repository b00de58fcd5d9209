package reports

import (
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/ui"
)

// This file serves the table of pupils, with each pupil's totals in a period. Links select its class, period, rows and
// order, so the page always prints what its controls show.

func (s *Pages) pupilTableRoutes() []auth.Route {
	who := access.Staff.About(access.People)
	p := page.New(s.Site, "risk", s.readPupilTable, risk.TableParams(page.WithParts()...)...)
	return []auth.Route{
		page.Get(paths.AtRisk, who, p.Show).FromHome(),
		page.Get(paths.AtRisk+excelSuffix, who, p.Download(s.openPupilTable)).FromHome(),
	}
}

// codesPerTable replaces schoolday.codesPerReport for the table, because its user waits for nothing else. It exceeds a
// semester of 5,000 pupils.
const codesPerTable = 1_000_000

// tableLink contains everything that the URL of a table of pupils selects.
type tableLink struct {
	risk.Selection
	risk.Rows
}

// params returns the query parameters as name-value pairs.
func (l tableLink) params() []string {
	params := schoolday.DatesOf(l.Days, "group_id", web.Cursor(l.GroupID), "at_least", web.Cursor(uint64(l.AtLeast)))
	if l.Order != risk.ByRisk {
		params = append(params, "sort", string(l.Order))
	}
	if l.Filter != risk.NeedAttention {
		params = append(params, string(l.Filter), "true")
	}
	return params
}

// to returns a link to the table, which is current if the page shows that table.
func (l tableLink) to(name string, shown tableLink) Option {
	return Option{Name: name, Href: page.URL(paths.AtRisk, l.params()...), IsCurrent: l == shown}
}

// pupilTableOf returns the URL of the table of all pupils on some sheets, or "" if no sheet belongs to a class.
func pupilTableOf(sel recap.Selection, sheets []recap.Sheet) string {
	// Only a large school has outlines, and an outline does not say whether its group is a class.
	if !slices.ContainsFunc(sheets, func(s recap.Sheet) bool { return s.HasRoll || s.IsOutline }) {
		return ""
	}
	l := tableLink{risk.Selection{GroupID: sel.GroupID, Days: sel.Days}, risk.Rows{Filter: risk.AllPupils}}
	return page.URL(paths.AtRisk, l.params()...)
}

// readLabelledTable reads the table that the query selects, and labels the namesakes in it. After an invalid query, it
// returns an error, and the selection as far as it was understood.
func readLabelledTable(r *page.Request, reports risk.Reader) (*risk.Table, error) {
	t, err := reports.Table(r.Context(), r.Params)
	if err != nil {
		return t, err
	}
	return t, r.ReadState(func(tx *access.Scope) error {
		tx.MarkChecked() // The table contains only pupils whom the caller may see.
		for _, p := range t.Pupils {
			p.Name = tx.NameInClass(p.ID, p.Name)
		}
		return nil
	})
}

// openPupilTable returns all selected rows as an Excel file.
func (s *Pages) openPupilTable(r *page.Request) (page.Attachment, error) {
	reports := schoolday.NewRiskReader(r, s.Past)
	reports.MaxNewCodes = 0 // A download cannot show its progress.
	t, err := readLabelledTable(r, reports)
	if err != nil {
		return page.Attachment{}, err
	}
	return r.Workbook(t.Filename(), t.Sheet(page.LangOf(r.Request)))
}

// readPupilTable reads one part of the table. While the report is still being computed, it shows the progress instead.
func (s *Pages) readPupilTable(r *page.Request, d *PupilTable) error {
	lang, choice := page.LangOf(r.Request), r.ReadPartChoice()
	reports := schoolday.NewRiskReader(r, s.Past)
	reports.MaxNewCodes = codesPerTable
	t, err := readLabelledTable(r, reports)
	if progress := schoolday.ProgressOfReport(err); progress != nil {
		return showReportProgress(r, ReportProgress{Progress: *progress})
	}

	r.Days = t.Evaluated
	d.Stale, d.Values = t.Fresh.Stale, typedDates(r, t.Days)
	d.Counting = page.CountingOn(t.Params, t.Today)
	for _, f := range t.Limits.Fields() {
		d.Limits = append(d.Limits, ui.Tally{Name: f.Name, Count: *f.Value})
	}
	shown := tableLink{t.Selection, t.Rows}
	d.Classes, d.Periods = classOptions(t, shown, lang), periodOptions(t.Today, shown, lang)
	for pair := range slices.Chunk(shown.params(), 2) {
		if name := pair[0]; name != "from" && name != "to" && pair[1] != "" {
			d.Kept = append(d.Kept, Param{Name: name, Value: pair[1]})
		}
	}
	d.Table, d.Filter = t.Sheet(lang), string(t.Filter)
	if err != nil {
		return r.RefuseQuery(err)
	}

	d.HasClass, d.HasPupils = len(t.Classes) > 0, t.Count(risk.Rows{Filter: risk.AllPupils}) > 0
	d.Excel = page.URL(paths.AtRisk+excelSuffix, shown.params()...)
	d.Weeks = page.URL(paths.Weeks, schoolday.DatesOf(t.Days, "group_id", web.Cursor(t.GroupID))...)
	linkRows(t, shown, lang, d)
	addPupilRows(t, shown, choice, d)
	return nil
}

// classOptions links the same table for each class. There are no links for a caller with a single class.
func classOptions(t *risk.Table, shown tableLink, lang ui.Lang) []Option {
	if len(t.Classes) < 2 {
		return nil
	}
	l := shown
	l.GroupID = 0
	all := []Option{l.to(lang.Text("risk.all_classes"), shown)}
	for _, g := range t.Classes {
		l.GroupID = g.ID
		all = append(all, l.to(g.Name, shown))
	}
	return all
}

// periodOptions links the same table for the present and the previous semester. Each semester is followed by its months
// up to today, the latest first.
func periodOptions(today attendance.Day, shown tableLink, lang ui.Lang) (semesters [][]Option) {
	link := func(days attendance.DayRange) Option {
		l := shown
		l.Days = days
		return l.to(recap.Selection{Days: days}.Heading(lang), shown)
	}
	present := recap.Semester(today)
	for _, semester := range []attendance.DayRange{present, recap.Semester(present.Since - 1)} {
		options := []Option{link(semester)}
		for day := min(today, semester.Until-1); semester.Has(day); day = day.Month().Since - 1 {
			options = append(options, link(day.Month()))
		}
		semesters = append(semesters, options)
	}
	return semesters
}

// linkRows links the tables with other rows, or in another order.
func linkRows(t *risk.Table, shown tableLink, lang ui.Lang, d *PupilTable) {
	for _, filter := range []risk.Filter{risk.NeedAttention, risk.NeverMissing, risk.AllPupils} {
		l := tableLink{t.Selection, risk.Rows{Filter: filter, Order: t.Order}}
		option := l.to(lang.Text("riskfilter."+string(filter)), shown)
		option.Count = t.Count(l.Rows)
		d.Filters = append(d.Filters, option)
	}

	// A threshold selects among all pupils, because a pupil who was late three times may be below every limit.
	for _, days := range t.Thresholds() {
		l := tableLink{t.Selection, risk.Rows{Filter: risk.AllPupils, Order: t.Order, AtLeast: days}}
		option := l.to(strconv.Itoa(days), shown)
		option.Label = l.Title(lang)
		d.Thresholds = append(d.Thresholds, option)
	}
	d.Sorted = ui.Code(t.Order) // The orders that have thresholds are named after their attendance codes.

	for i, order := range t.Columns() {
		l, column := shown, d.Table.Columns[i]
		if order != t.Order {
			l.Order, l.AtLeast = order, 0
		}
		option := l.to(column.Title, shown)
		option.Label = lang.Text("riskorder." + string(order))
		d.Columns = append(d.Columns, PupilColumn{Option: option, Class: column.Class, Ascends: order.Ascends()})
	}
}

// addPupilRows adds the rows of the chosen part. A name links to the pupil's month.
func addPupilRows(t *risk.Table, shown tableLink, choice page.PartChoice, d *PupilTable) {
	describe := func(p *risk.Pupil) page.PrintSection { return page.PrintSection{Name: p.Name, Size: 1} }
	pupils, parts := page.ChoosePart(choice, t.Pupils, describe, paths.AtRisk, shown.params()...)
	d.Parts = parts
	if len(pupils) == 0 {
		return
	}

	first := slices.Index(t.Pupils, pupils[0])
	sorted := slices.Index(t.Columns(), t.Order)
	for cells := range d.Table.Slice(first, first+len(pupils)).Rows() {
		p := pupils[len(d.Rows)]
		if sorted >= 0 {
			cells[sorted].Class += " sorted"
		}
		row := PupilRow{ID: p.ID, Name: p.Name, Href: schoolday.DayOf(p.ID, p.LastDay), Cells: slices.Clone(cells[1:])}
		if p.IsAtRisk() {
			row.Summons = page.URL(schoolday.SummonsOf(p.ID), schoolday.DatesOf(t.Evaluated)...)
		}
		d.Rows = append(d.Rows, row)
	}
}
