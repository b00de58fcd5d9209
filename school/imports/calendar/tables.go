package calendar

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file converts the rows of a spreadsheet into entries. It first parses the dates of all rows, because one row can
// decide the order of day and month for the whole file: after 17/08/2032, the date 01/05/2032 means 1 May.

// row is a line of a table, with its dates as they are written.
type row struct {
	table.Row
	layout
	sheet    string
	years    years // default years, from the titles above its table or the sheet's name
	isListed bool  // the titles of its table announce days off only

	text     string     // the dates as the cells have them, for messages
	spelling spelling   // the parsed dates, whose year and order of day and month may still be ambiguous
	flaw     Diagnostic // why the row cannot be imported; zero if it can
}

// parseTables reads a spreadsheet. chosen is the order of day and month that the user has chosen, or "".
func parseTables(file []byte, chosen Order) (c Calendar, err error) {
	f, err := table.Read(file, schema)
	if why, _ := errors.AsType[invalid.Field](err); why.Code == invalid.ManyRows {
		return c, diagnostic(TooMany, MaxEntries)
	}
	if err != nil {
		return c, tableDiagnostic(err)
	}
	if len(f.Tables) == 0 {
		return c, headerFlaw(f.Nearest)
	}
	sheetName := func(name string) string {
		if len(f.Sheets) > 1 {
			return name
		}
		return ""
	}

	// Parse the dates of all rows. A year in a title also applies to the later tables of the same sheet.
	var rows []row
	var y years
	for i, t := range f.Tables {
		if i == 0 || t.Sheet != f.Tables[i-1].Sheet {
			y = yearsOf([]string{t.Sheet})
		}
		y = cmp.Or(yearsOf(t.Titles), y)
		l := layoutOf(t.Columns)
		c.describe(l)
		isListed := listsDaysOff(append([]string{l.columns[nameField].Title, l.columns[firstField].Title}, t.Titles...))
		next := row{layout: l, sheet: sheetName(t.Sheet), years: y, isListed: isListed}
		for _, r := range t.Rows {
			next.Row = r
			rows = append(rows, readRow(next))
		}
	}
	// Decide the order, and convert the rows. An entry with a Doubt is left for the user to select.
	order, err := c.decideOrder(rows, chosen)
	if err != nil {
		return c, err
	}
	isSwapped := looksSwapped(rows)
	for _, r := range rows {
		for _, e := range c.entries(r, order) {
			switch {
			case c.MustChoose && r.dependsOnOrder():
				e.Doubt = diagnostic(OrderUnknown)
			case isSwapped && r.hasSwappableCell():
				e.Doubt = diagnostic(MayBeSwapped)
			}
			e.Sheet, e.Line = r.sheet, r.Line
			c.Entries = append(c.Entries, e)
		}
	}

	// List the lines and the sheets that were not read.
	for _, s := range f.Skipped {
		why := tableDiagnostic(invalid.New("", s.Why))
		c.Others = append(c.Others, Entry{Name: s.Text, Sheet: sheetName(s.Sheet), Line: s.Line, Flaw: why})
	}
	for _, s := range f.Sheets {
		if s.Ignored != "" {
			flaw := tableDiagnostic(invalid.New("", s.Ignored))
			c.Others = append(c.Others, Entry{Name: s.Name, Sheet: s.Name, Flaw: flaw})
		}
	}
	return c, nil
}

func tableDiagnostic(err error) Diagnostic { return Diagnostic{Code: OfTable, Cause: err} }

// headerFlaw returns the error for a file without a table. It names what is missing from nearest, the line that most
// resembles a header.
func headerFlaw(nearest *table.Table) Diagnostic {
	switch {
	case nearest == nil:
		return diagnostic(NoEntries)
	case nearest.Columns.Has(firstField):
		return diagnostic(NoNameColumn, nearest.Line, quoted(nearest.Columns...))
	case nearest.Columns.Has(nameField):
		return diagnostic(NoDateColumn, nearest.Line, quoted(nearest.Columns...))
	}
	return diagnostic(NoHeader, nearest.Line, quoted(nearest.Columns...))
}

// remark adds a diagnostic, unless the calendar has one with its code.
func (c *Calendar) remark(code Code, args ...any) {
	if !slices.ContainsFunc(c.Diagnostics, func(d Diagnostic) bool { return d.Code == code }) {
		c.Diagnostics = append(c.Diagnostics, diagnostic(code, args...))
	}
}

// describe adds the diagnostics about the columns of a table, unless an earlier table has the same.
func (c *Calendar) describe(l layout) {
	add := func(code Code, args ...any) {
		isSame := func(d Diagnostic) bool { return d.Code == code && slices.Equal(d.Args, args) }
		if !slices.ContainsFunc(c.Diagnostics, isSame) {
			c.Diagnostics = append(c.Diagnostics, diagnostic(code, args...))
		}
	}
	of := l.columns
	add(Columns, quoted(of[nameField]), quoted(of[firstField], of[monthField], of[yearField], of[lastField]))
	if len(l.remarks)+len(l.answers) > 0 {
		add(Remarks, quoted(slices.Concat(l.remarks, l.answers)...))
	}
	if len(l.ignored) > 0 {
		add(Ignored, quoted(l.ignored...))
	}
}

var yearsInTitle = regexp.MustCompile(`\b(20\d\d)(?: ?[-/–] ?(?:20)?(\d\d))?\b`)

// yearsOf returns the year ("2032") or the school year ("2032/2033") in the last title that mentions a year. It returns
// zero if that title mentions several.
func yearsOf(titles []string) years {
	for _, title := range slices.Backward(titles) {
		matches := yearsInTitle.FindAllStringSubmatch(title, -1)
		if matches == nil {
			continue
		}
		switch first, last := atoi(matches[0][1]), 2000+atoi(matches[0][2]); {
		case len(matches) > 1:
		case matches[0][2] == "":
			return years{first, first}
		case last == first+1:
			return years{first, last}
		}
		break
	}
	return years{}
}

// readRow sets the spelling of a row, or its flaw.
func readRow(r row) row {
	if r.Err != nil {
		r.flaw = tableDiagnostic(r.Err)
		return r
	}
	first, last := r.cell(r.Row, firstField).Text, r.cell(r.Row, lastField).Text
	if first == "" {
		r.flaw = diagnostic(NoDate)
		return r
	}
	r.text = first
	s, ok := parseSpelling(first)
	if !ok {
		r.flaw = diagnostic(BadDate, first)
		return r
	}

	if last != "" {
		end, ok := parseSpelling(last)
		switch {
		case !ok:
			r.flaw = diagnostic(BadDate, last)
		case len(s.dates) > 1 || len(end.dates) > 1:
			r.flaw = diagnostic(TwoEnds, first, last)
		default:
			r.text += " – " + last
			s = s.through(end)
		}
	}
	if r.flaw.Code == "" {
		r.spelling = r.withOtherColumns(s)
	}
	return r
}

// withOtherColumns adds the weekday, the month and the year that have columns of their own.
func (r row) withOtherColumns(s spelling) spelling {
	weekdays, _ := parseSpelling(r.cell(r.Row, weekdayField).Text)
	s.weekdays = append(s.weekdays, weekdays.weekdays...)

	month := r.cell(r.Row, monthField).Text
	ofMonth := date{month: atoi(month)}
	if named, ok := parseSpelling(month); ok && len(named.dates) == 1 && ofMonth.month == 0 {
		ofMonth = named.dates[0]
	}
	if d := &s.dates[len(s.dates)-1]; !s.startsByMonth {
		d.month = cmp.Or(d.month, ofMonth.month)
	}
	if !s.hasYear() {
		s.dates[0].year = cmp.Or(atoi(r.cell(r.Row, yearField).Text), ofMonth.year)
	}
	return s
}

// decideOrder returns the order of day and month for the whole file. It relies first on a number above 12, then on the
// named weekdays, then on the person's choice, and finally on the usual order.
func (c *Calendar) decideOrder(rows []row, chosen Order) (Order, error) {
	// shown has the first row that proves each order.
	shown := make(map[Order]row)
	for _, r := range slices.Backward(rows) {
		for _, d := range r.spelling.dates {
			shown[d.shownOrder()] = r
		}
	}
	day, hasDay := shown[DayFirst]
	month, hasMonth := shown[MonthFirst]
	ambiguous := slices.IndexFunc(rows, row.dependsOnOrder)
	switch {
	case hasDay && hasMonth:
		return "", diagnostic(MixedOrder, day.Line, day.text, month.Line, month.text)
	case hasDay:
		c.remark(ShownDay, day.text)
		return DayFirst, nil
	case hasMonth:
		c.remark(ShownMonth, month.text)
		return MonthFirst, nil
	case ambiguous < 0: // Every date reads the same in both orders.
		return DayFirst, nil
	}

	fitsDay := !slices.ContainsFunc(rows, func(r row) bool { return !r.fitsWeekdays(DayFirst) })
	fitsMonth := !slices.ContainsFunc(rows, func(r row) bool { return !r.fitsWeekdays(MonthFirst) })
	switch {
	case fitsDay && !fitsMonth:
		c.remark(WeekdaysDay)
		return DayFirst, nil
	case fitsMonth && !fitsDay:
		c.remark(WeekdaysMonth)
		return MonthFirst, nil
	}

	usual := DayFirst
	// Google's layout has a "Subject" column, and the month first. Outlook has the same column with either order.
	if keyOf(rows[ambiguous].columns[nameField].Title) == "subject" {
		usual = MonthFirst
	}
	c.Assumed, c.Example = cmp.Or(chosen, usual), rows[ambiguous].text
	c.MustChoose = chosen == "" && usual == MonthFirst
	return c.Assumed, nil
}

// dependsOnOrder reports whether the row has a date such as 01/05, which is valid in both orders but means different
// days.
func (r row) dependsOnOrder() bool {
	return slices.ContainsFunc(r.spelling.dates, func(d date) bool {
		return d.isNumeric && d.day != d.month && max(d.day, d.month) <= months
	})
}

// fitsWeekdays reports whether the weekdays that the row names match its dates in an order. Invalid dates prove
// nothing, so they count as a match.
func (r row) fitsWeekdays(order Order) bool {
	periods, flaw := r.spelling.periods(order, r.years)
	return flaw != "" || r.spelling.fitsWeekdays(periods)
}

// looksSwapped reports whether a spreadsheet may have swapped day and month while the dates were typed. A spreadsheet
// that expects the month first stores 01/05/2032 as 5 January, and leaves 17/08/2032 as text. So the sign is a text
// date with a number above 12, while no date cell has a day above 12.
func looksSwapped(rows []row) bool {
	hasText := false
	for _, r := range rows {
		for _, field := range []string{firstField, lastField} {
			cell := r.cell(r.Row, field)
			if t, ok := cell.Time(); ok && t.Day() > months {
				return false
			}
			s, _ := parseSpelling(cell.Text)
			hasText = hasText || len(s.dates) == 1 && s.dates[0].shownOrder() != ""
		}
	}
	return hasText
}

// hasSwappableCell reports whether the row has a date cell whose day and month differ.
func (r row) hasSwappableCell() bool {
	return slices.ContainsFunc([]string{firstField, lastField}, func(field string) bool {
		t, ok := r.cell(r.Row, field).Time()
		return ok && t.Day() != int(t.Month())
	})
}

// entries returns an entry for each period of a row, and notes what it has assumed.
func (c *Calendar) entries(r row, order Order) (all []Entry) {
	name := r.cell(r.Row, nameField).Text
	periods, flaw := r.spelling.periods(order, r.years)
	if flaw != "" {
		r.flaw = diagnostic(flaw, r.text)
	}
	if r.flaw.Code != "" {
		return []Entry{{Name: strings.Join(strings.Fields(name), " "), Flaw: r.flaw}}
	}

	switch first := periods[0].First; {
	case r.spelling.isSerial:
		c.remark(Serial, r.text, first.String())
	case r.spelling.hasShortYear:
		c.remark(ShortYear, r.text, first.Time().Year())
	case !r.spelling.hasYear():
		c.remark(YearOfTitle, r.text, first.Time().Year())
	}
	isWhole, doubt := c.applyTimes(r, &periods[len(periods)-1]), r.doubt(order, periods)
	for _, p := range periods {
		e := newEntry(name, p)
		if !isWhole && e.Flaw.Code == "" {
			e.Flaw = diagnostic(PartOfDay)
		}
		e.Doubt = doubt
		all = append(all, e)
	}
	return all
}

var lastMinute = regexp.MustCompile(`(?i)^(23[:.]59|24[:.]00|11[:.]59.*pm)`)

// applyTimes reports whether a row covers whole days. Outlook writes the end of such an event as 00:00 on the next day,
// so applyTimes then removes that day from p.
func (c *Calendar) applyTimes(r row, p *attendance.Dates) bool {
	start, end := r.cell(r.Row, startTimeField).Text, r.cell(r.Row, endTimeField).Text
	allDay := r.cell(r.Row, allDayField).Text
	fromMidnight := start == "" || midnight.MatchString(start)
	switch {
	case p.Last > p.First && fromMidnight && midnight.MatchString(end):
		p.Last--
		c.remark(EndAtMidnight, quoted(r.columns[lastField]))
		return true
	case isYes(allDay):
		if p.Last > p.First {
			c.remark(EndIncluded, quoted(r.columns[lastField]))
		}
		return true
	case start+end == "": // The time columns are empty or missing.
		return !isNo(allDay) && !r.spelling.hasTime
	}
	return fromMidnight && lastMinute.MatchString(end)
}

// lengthTitle matches the title of a column with a number of days, such as "Lama" (length) or "Jml. Hari".
var lengthTitle = regexp.MustCompile(`(?i)lama|durasi|j(um)?m?l(a?h)?\.? hari|duration|length|days`)

// doubt returns why the user has to decide whether a row is a day off, or zero if the row can be preselected.
func (r row) doubt(order Order, periods []attendance.Dates) Diagnostic {
	var remarks []string
	for _, c := range r.remarks {
		remarks = append(remarks, r.At(c).Text)
	}
	isListed := r.isListed
	for _, c := range r.answers {
		if isNo(r.At(c).Text) {
			return diagnostic(SchoolDay, c.Title+": "+r.At(c).Text)
		}
		isListed = isListed || isYes(r.At(c).Text)
	}
	if doubt := closureDoubt(r.cell(r.Row, nameField).Text, remarks, isListed); doubt.Code != "" {
		return doubt
	}
	if !r.spelling.fitsWeekdays(periods) {
		return diagnostic(WrongWeekday, r.text)
	}
	if r.Hidden {
		return diagnostic(Hidden)
	}
	if _, hasEnd := r.columns[lastField]; hasEnd || len(r.spelling.dates) > 1 {
		return Diagnostic{}
	}

	// The row has a single date, but an unread column may contain an end date or a duration.
	for _, c := range slices.Concat(r.ignored, r.remarks) {
		text := r.At(c).Text
		s, ok := parseSpelling(text)
		other, _ := s.periods(order, r.years)
		days, _, _ := strings.Cut(text, " ")
		isLater := ok && len(other) > 0 && other[len(other)-1].Last > periods[0].Last
		if isLater || lengthTitle.MatchString(c.Title) && atoi(days) > 1 {
			return diagnostic(MayBeLonger, c.Title, text)
		}
	}
	return Diagnostic{}
}
