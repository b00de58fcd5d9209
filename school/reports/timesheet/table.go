package timesheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file lays out staff timesheets as tables: one person's days, or a summary with a row for each person.
//
// A remote check-in may have been made away from school, and a doubtful check-in is one whose direction was inferred or
// that adds no time. A revision is the immutable copy of the results that is stored when a month is closed. NIP is the
// staff number.

// layout lays out the rows of a table in a language.
type layout struct {
	sheet.Language
	zone    attendance.Zone
	isMonth bool
	rows    []row
	totals  Totals // of all rows
}

// row is the sheet of a person, or one of its days.
type row struct {
	person *Sheet
	day    Day // zero for a sheet
	totals Totals
}

// layoutOf returns a layout with a row for each person or, in the view of days, for each of their days.
func (r Report) layoutOf(sheets []Sheet, totals Totals, view View, lang sheet.Language) layout {
	l := layout{Language: lang, zone: r.Zone, isMonth: r.IsMonth(), totals: totals}
	for i, s := range sheets {
		if view == TotalsView {
			l.rows = append(l.rows, row{person: &sheets[i], totals: s.Totals})
			continue
		}
		for _, d := range s.Days {
			l.rows = append(l.rows, row{&sheets[i], d, d.Totals()})
		}
	}
	return l
}

// widths has the widths of the columns by class, in characters. Others are as wide as their title.
var widths = map[string]float64{"name": 32, "nip": 20, "date": 10, "time": 8, "days": 4, "summed": 8, "remarks": 40}

func (l layout) column(class, title string, cell func(row) sheet.Cell) sheet.Column {
	return sheet.Column{
		Class: class, Title: title, Width: widths[class], Cell: func(i int) sheet.Cell { return cell(l.rows[i]) },
	}
}

// text returns a column of texts.
func (l layout) text(class, title string, text func(row) string) sheet.Column {
	return l.column(class, title, func(r row) sheet.Cell { return sheet.Text(text(r)) })
}

// sum returns a column with a total.
func (l layout) sum(class, title string, cell func(Totals) sheet.Cell) sheet.Column {
	c := l.column(class, title, func(r row) sheet.Cell { return cell(r.totals) })
	c.Foot = cell(l.totals)
	return c
}

func (l layout) label(name string) string { return l.Text("sheet.staff.column." + name) }
func (l layout) kind(k Kind) string       { return l.Text("sheet.staff.kind." + k.String()) }

func (l layout) number(n float64) sheet.Cell { return sheet.Decimal(l.Language, n) }

func duration(m attendance.Minute) sheet.Cell { return sheet.Duration(int(m)) }

// clock formats a time of day according to the language.
func (l layout) clock(m attendance.Minute) string {
	hour, minute, _ := strings.Cut(m.OnClock().String(), ":")
	return l.Text("sheet.staff.clock", hour, minute)
}

// time returns the cell for a time in the row of date. If the time is on another date, the text adds the difference in
// days, as in "06:00 +1" at the end of a night shift.
func (l layout) time(date attendance.Day, at attendance.Millis) sheet.Cell {
	if at == 0 {
		return sheet.Cell{}
	}
	day, minute := l.zone.Day(at)
	c := sheet.Time(minute/60, minute%60, 0)
	c.Text = l.clock(attendance.Minute(minute))
	if day != date {
		c.Text += fmt.Sprintf(" %+d", day-date)
	}
	return c
}

// person returns the columns of the name and the NIP.
func (l layout) person() []sheet.Column {
	name := l.text("name", l.Text("sheet.column.name"), func(r row) string { return r.person.Name })
	name.Foot = sheet.Text(l.Text("sheet.sum"))
	return []sheet.Column{name, l.text("nip", l.label("nip"), func(r row) string { return r.person.NIP })}
}

// minutes returns the columns that sum up minutes.
func (l layout) minutes() []sheet.Column {
	return []sheet.Column{
		l.sum("summed", l.label("worked"), func(t Totals) sheet.Cell { return duration(t.Worked) }),
		l.sum("summed", l.label("late"), func(t Totals) sheet.Cell { return l.number(float64(t.Late)) }),
		l.sum("summed", l.label("early"), func(t Totals) sheet.Cell { return l.number(float64(t.Early)) }),
	}
}

// days returns the column that counts the days of a kind.
func (l layout) days(title string, k Kind) sheet.Column {
	return l.sum("days", title, func(t Totals) sheet.Cell { return l.number(t.Days[k].Days()) })
}

// sums returns the columns that count the days of each kind up to last, minutes and missing check-outs.
func (l layout) sums(last Kind) []sheet.Column {
	workDays := func(t Totals) sheet.Cell { return l.number(t.WorkDays().Days()) }
	all := []sheet.Column{l.sum("days", l.label("work_days"), workDays)}
	for k := Present; k <= last; k++ {
		all = append(all, l.days(l.Text("sheet.staff.short."+k.String()), k))
	}
	all = append(all, l.minutes()...)
	noCheckOuts := func(t Totals) sheet.Cell { return l.number(float64(t.NoCheckOuts)) }
	return append(all, l.sum("summed", l.label("no_check_out"), noCheckOuts))
}

// remote returns the column that counts the remote check-ins.
func (l layout) remote() sheet.Column {
	return l.sum("summed", l.label("remote"), func(t Totals) sheet.Cell { return l.number(float64(t.Remote)) })
}

// times returns the columns of a day's attendance codes, and of the arrival and the departure in each session.
func (l layout) times() []sheet.Column {
	sessions := 1
	for _, r := range l.rows {
		sessions = max(sessions, len(r.day.Sessions))
	}

	codes := func(r row) sheet.Cell { return recap.DayCell(l.Language, r.day.Codes()) }
	all := []sheet.Column{l.column("letters", l.label("letter"), codes)}
	for i := range sessions {
		add := func(name string, at func(Session) attendance.Millis) {
			title := l.label(name)
			if sessions > 1 {
				title += fmt.Sprint(" ", i+1)
			}
			all = append(all, l.column("time", title, func(r row) sheet.Cell {
				if i >= len(r.day.Sessions) {
					return sheet.Cell{}
				}
				return l.time(r.day.Date, at(r.day.Sessions[i]))
			}))
		}
		add("in", func(s Session) attendance.Millis { return s.ArrivedAt })
		add("out", func(s Session) attendance.Millis { return s.LeftAt })
	}
	return all
}

// remarks returns the column that explains the attendance codes and the hours of a day.
func (l layout) remarks() sheet.Column {
	return l.text("remarks", l.label("remarks"), func(r row) string {
		var all []string
		for _, s := range r.day.Sessions {
			for _, remark := range l.remarksOn(r.day.Date, s) {
				if !slices.Contains(all, remark) {
					all = append(all, remark)
				}
			}
		}
		if r.day.InDoubt {
			all = append(all, l.Text("sheet.staff.in_doubt"))
		}
		return strings.Join(all, " · ")
	})
}

// remarksOn returns the remarks about one session.
func (l layout) remarksOn(date attendance.Day, s Session) (all []string) {
	add := func(applies bool, remark string) {
		if applies {
			all = append(all, remark)
		}
	}
	add(s.Kind > Late, l.kind(s.Kind)) // The kinds after Late are leave, absence and Unknown.
	add(s.Code == attendance.NoSchool, l.Text("sheet.staff.day_off"))
	for _, n := range s.Leave {
		all = append(all, l.leave(n))
	}
	all = append(all, l.remarksOnTimes(date, s)...)
	add(s.Break > 0, l.Text("sheet.staff.break", duration(s.Break).Text))
	add(s.NoCheckOut, l.Text("flag.no_check_out"))
	// Without a check-in, a person counts as present by a colleague's mark, or by saving a roll call herself.
	isTicked := (s.Kind == Present || s.Kind == Late) && s.Flags&attendance.Corrected == 0
	isByRoll := s.Saved == attendance.Present
	add(isByRoll, l.Text("sheet.staff.by_roll"))
	add(s.Saved == attendance.Unknown, l.Text("sheet.staff.roll_elsewhere"))
	add(s.ArrivedAt == 0 && (s.LeftAt != 0 || isTicked) && !isByRoll, l.Text("sheet.staff.no_check_in"))
	add(s.Running, l.Text("sheet.staff.running"))
	add(s.Flags&attendance.Corrected != 0, l.Text("flag.corrected"))
	add(s.Flags&attendance.ClaimPending != 0, l.Text("flag.claim_pending"))
	return all
}

// remarksOnTimes names the remote check-ins, and those that the arrival and the departure leave unexplained.
func (l layout) remarksOnTimes(date attendance.Day, s Session) (all []string) {
	text := func(at attendance.Millis) string { return l.time(date, at).Text }
	// Name each absence between two stays. If the last departure is missing, name the time up to which hours count.
	for i, stay := range s.Stays {
		if i+1 < len(s.Stays) {
			all = append(all, l.Text("sheet.staff.out", text(stay.Until), text(s.Stays[i+1].From)))
		} else if s.LeftAt == 0 {
			all = append(all, l.Text("sheet.staff.counted", text(stay.Until)))
		}
	}

	for _, x := range s.Inferred {
		all = append(all, l.Text("sheet.staff.inferred."+x.Kind.String(), text(x.At)))
	}

	for _, x := range s.Remote {
		all = append(all, text(x.At)+" "+l.Text("evidence."+x.Remoteness.String()))
	}

	var times []string
	for _, x := range s.Uncounted {
		times = append(times, text(x.At))
	}
	if len(times) > 0 {
		all = append(all, l.Text("sheet.staff.uncounted", strings.Join(times, ", ")))
	}
	return all
}

// leave returns the remark about approved leave: its kind, with its hours if it has any.
func (l layout) leave(n attendance.Note) string {
	kind := l.kind(KindOf(n.Code, n.Reason))
	switch {
	case n.From.Set && n.Until.Set:
		return kind + " " + l.clock(n.From.At) + "–" + l.clock(n.Until.At)
	case n.From.Set:
		return l.Text("sheet.staff.from", kind, l.clock(n.From.At))
	case n.Until.Set:
		return l.Text("sheet.staff.until", kind, l.clock(n.Until.At))
	}
	return l.Text("sheet.staff.approved", kind)
}

func (l layout) status(s Status) string {
	switch {
	case s.IsPartial:
		return l.Text("sheet.staff.partial")
	case s.HasChanged():
		return l.Text("sheet.changed", s.Revision)
	case s.Revision != 0:
		return l.Text("sheet.revision", s.Revision, s.Fingerprint)
	case !l.isMonth: // Such a sheet is never closed, so it is no draft either.
		return ""
	}
	return l.Text("sheet.draft")
}

func (l layout) signature(role string, users ...attendance.User) sheet.Signature {
	return recap.Signature(l.Text(role), users...)
}

// Table returns the sheet of one person.
func (r Report) Table(s Sheet, lang sheet.Language) sheet.Table {
	l := r.layoutOf([]Sheet{s}, s.Totals, DaysView, lang)
	margins := cmp.Or(s.kept, &r.Margins)
	t := sheet.Table{
		Title: l.Text("sheet.staff.title"), Name: s.Name, Period: r.Period(lang),
		School: margins.School, Letterhead: margins.Letterhead,
		Status: l.status(s.Status), About: strings.Join(s.Groups, ", "), Len: len(l.rows),
		Rules:      recap.RulesNote(s.edition(), l),
		Notes:      []string{l.daysOf(s.Totals), l.Text("sheet.staff.hours")},
		Signatures: signaturesOf(s, margins.Principal, l),
	}
	t.Coverage = recap.CoverageNote(s.coverage(s.Coverage), l)
	if s.NIP != "" {
		t.About = strings.TrimSuffix(l.label("nip")+" "+s.NIP+" · "+t.About, " · ")
	}

	date := l.text("date", l.label("date"), func(r row) string { return l.date(r.day.Date) })
	date.Foot = sheet.Text(l.Text("sheet.sum"))
	t.Columns = append([]sheet.Column{date}, l.times()...)
	for _, c := range l.minutes() {
		t.Columns = append(t.Columns, c.WithoutZeros())
	}
	remarks := l.remarks() // They name a missing check-out, so it needs no column.
	remarks.Foot = sheet.Text(fmt.Sprint(l.label("no_check_out"), ": ", s.Totals.NoCheckOuts))
	t.Columns = append(t.Columns, remarks)
	if s.Totals.Doubtful > 0 {
		t.Notes = append(t.Notes, l.Text("sheet.staff.doubtful"))
	}
	t.Notes = append(t.Notes, Reservations(lang, s)...)
	return t
}

// Reservations returns the notes that qualify the totals of some sheets. The notes name the days on which attendance
// was not taken, and explain remote check-ins. For a closed month, they say if the revision stores no minutes, or
// stores minutes that differ from the sheet's.
func Reservations(l sheet.Language, sheets ...Sheet) (notes []string) {
	var unknown recap.NotTaken
	for _, s := range sheets {
		for _, d := range s.Days {
			unknown.Add(d.Date, d.Codes())
		}
	}
	if len(unknown) > 0 {
		notes = append(notes, unknown.Note(l))
	}

	if slices.ContainsFunc(sheets, func(s Sheet) bool { return s.Totals.Remote > 0 }) {
		notes = append(notes, l.Text("sheet.staff.remote"))
	}
	if slices.ContainsFunc(sheets, func(s Sheet) bool { return s.IsComputed }) {
		notes = append(notes, l.Text("sheet.staff.computed"))
	}
	for _, s := range sheets {
		if m := s.Signed; s.HasChanged() && m != nil && *m != s.Totals.minutes() {
			worked := duration(m.Worked).Text
			notes = append(notes, l.Text("sheet.staff.signed", s.Name, s.Revision, worked, int(m.Late), int(m.Early)))
		}
	}
	return notes
}

// date returns a short date, such as "Mon 23". If the period is not one whole month, it returns "Mon 23/11".
func (l layout) date(d attendance.Day) string {
	text := fmt.Sprintf("%.3s %d", l.Text(fmt.Sprint("weekday.", d.Weekday())), d.Time().Day())
	if l.isMonth {
		return text
	}
	return fmt.Sprintf("%s/%d", text, int(d.Time().Month()))
}

// daysOf returns the days of each kind as a line.
func (l layout) daysOf(t Totals) string {
	parts := []string{l.label("work_days") + " " + l.Decimal(t.WorkDays().Days())}
	for k := Present; k <= t.lastKind(); k++ {
		parts = append(parts, l.kind(k)+" "+l.Decimal(t.Days[k].Days()))
	}
	if t.WorkedOnDaysOff != 0 {
		parts = append(parts, l.label("worked_off")+" "+duration(t.WorkedOnDaysOff).Text)
	}
	return strings.Join(parts, " · ")
}

// signaturesOf returns the places to sign on a person's sheet: for the principal, and for the person. The sheet of the
// only principal has just one place.
func signaturesOf(s Sheet, principals []attendance.User, l layout) []sheet.Signature {
	if s.IsPartial {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(principals), func(u attendance.User) bool {
		// A principal who is named only on the letterhead has the id 0, and is recognised by name.
		return u.ID == s.ID || (u.ID == 0 && u.Name == s.Name)
	})
	if len(others) == 0 && len(principals) > 0 {
		return []sheet.Signature{l.signature("sheet.principal", principals...)}
	}
	return []sheet.Signature{l.signature("sheet.principal", others...), l.signature("sheet.staff.person", s.User)}
}

// maxDoubtfulNames keeps the note below a summary to about two lines.
const maxDoubtfulNames = 6

// doubtfulNames returns the first people with doubtful check-ins, each with the number of such sessions.
func (r Report) doubtfulNames() string {
	var names []string
	for _, s := range r.Sheets {
		if s.Totals.Doubtful > 0 {
			names = append(names, fmt.Sprintf("%s (%d)", s.Name, s.Totals.Doubtful))
		}
	}

	if more := len(names) - maxDoubtfulNames; more > 0 {
		names = append(names[:maxDoubtfulNames], fmt.Sprint("+", more))
	}
	return strings.Join(names, " · ")
}

// summaryMargins returns the letterhead and the signers of the summary. Once every department is closed, the summary
// of all staff has the letterhead and the principal of the newest revision. A person without a department has no
// revision to wait for.
func (r Report) summaryMargins() recap.Margins {
	signed := slices.DeleteFunc(slices.Clone(r.Sheets), func(s Sheet) bool { return len(s.Groups) == 0 })
	if r.GroupID != 0 || len(signed) == 0 || slices.ContainsFunc(signed, func(s Sheet) bool { return s.kept == nil }) {
		return r.Margins
	}
	newest := slices.MaxFunc(signed, func(a, b Sheet) int { return cmp.Compare(a.storedAt, b.storedAt) }).kept
	return recap.Margins{School: newest.School, Letterhead: newest.Letterhead, Principal: newest.Principal}
}

// Summary returns the totals of each person.
func (r Report) Summary(lang sheet.Language) sheet.Table {
	l := r.layoutOf(r.Sheets, r.Totals, TotalsView, lang)
	margins := r.summaryMargins()
	t := sheet.Table{
		Title: l.Text("sheet.staff.summary"), Name: r.Name, Period: r.Period(lang),
		School: margins.School, Letterhead: margins.Letterhead,
		Columns: slices.Concat([]sheet.Column{sheet.RowNumbers(lang)}, l.person(), l.sums(r.Totals.lastKind())),
		Len:     len(l.rows), Rules: recap.RulesNote(r.edition(), l),
		Notes: []string{l.Text("sheet.staff.legend"), l.Text("sheet.staff.hours")},
	}

	var covered attendance.Coverage
	for _, s := range r.Sheets {
		covered = covered.With(s.coverage(s.Coverage))
	}
	t.Coverage = recap.CoverageNote(covered, l)

	if r.Totals.Doubtful > 0 {
		t.Notes = append(t.Notes, l.Text("sheet.staff.doubtful_of", r.doubtfulNames()))
	}
	if r.Totals.Remote > 0 {
		t.Columns = append(t.Columns, l.remote())
	}
	t.Notes = append(t.Notes, Reservations(lang, r.Sheets...)...)
	t.Notes = append(t.Notes, r.department.RevisionNotes(lang)...)
	if r.GroupID != 0 || r.IsPartial {
		t.Status = l.status(r.Status)
	}
	if !r.IsPartial {
		t.Signatures = []sheet.Signature{l.signature("sheet.principal", margins.Principal...)}
	}
	if !r.IsPartial && len(margins.Teachers) > 0 {
		t.Signatures = append(t.Signatures, l.signature("sheet.staff.head", margins.Teachers...))
	}
	return t
}
