package timesheet

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/school/reports/recap"
	"hadir/school/reports/sheet"
)

// Table is a sheet or a summary as people read it.
type Table struct {
	Title, Name, Period, Status string

	About      string // the NIP and the groups of a person
	Columns    []recap.Column
	Rows       [][]Cell
	Foot       []Cell
	Notes      []string
	Signatures []recap.Signature
}

// Cell is a value, with its text for people.
type Cell struct {
	Text  string
	Value sheet.Cell
	Code  attendance.Code // of a letter; the first of two that is not Present
}

// column is a column whose rows are of type T.
type column[T any] struct {
	kind, label string
	cell        func(T) Cell
}

func headsOf[T any](columns []column[T]) (heads []recap.Column) {
	for _, c := range columns {
		heads = append(heads, recap.Column{Kind: c.kind, Label: c.label})
	}
	return heads
}

func rowOf[T any](columns []column[T], row T) (cells []Cell) {
	for _, c := range columns {
		cells = append(cells, c.cell(row))
	}
	return cells
}

// layout lays out a report in a language.
type layout struct {
	recap.Language
	zone attendance.Zone
}

func (l layout) label(name string) string { return l.Text("sheet.staff.column." + name) }
func (l layout) kind(k Kind) string       { return l.Text("sheet.staff.kind." + k.String()) }

func text(s string) Cell { return Cell{Text: s, Value: sheet.Cell{Text: s}} }

func (l layout) number(n float64) Cell {
	value := sheet.Cell{Kind: sheet.Number, Text: strconv.FormatFloat(n, 'f', -1, 64)}
	return Cell{Text: l.Decimal(n), Value: value}
}

func duration(m attendance.Minute) Cell {
	hours := fmt.Sprintf("%d:%02d", m/60, m%60)
	return Cell{Text: hours, Value: sheet.Cell{Kind: sheet.Duration, Text: hours + ":00"}}
}

// clock returns a time of day as people of the language write it.
func (l layout) clock(m attendance.Minute) string {
	hour, minute, _ := strings.Cut(m.OnClock().String(), ":")
	return l.Text("sheet.staff.clock", hour, minute)
}

// time returns a time on a date. Its text names the difference if it is on an adjacent one.
func (l layout) time(date attendance.Day, at attendance.Millis) Cell {
	if at == 0 {
		return Cell{}
	}
	day, n := l.zone.Day(at)
	minute := attendance.Minute(n)
	c := Cell{Text: l.clock(minute), Value: sheet.Cell{Kind: sheet.Time, Text: minute.String() + ":00"}}
	if day != date {
		c.Text += fmt.Sprintf(" %+d", day-date)
	}
	return c
}

// figures returns the columns that sum up minutes and check-outs.
func (l layout) figures() []column[Totals] {
	return []column[Totals]{
		{"summed", l.label("worked"), func(t Totals) Cell { return duration(t.Worked) }},
		{"summed", l.label("late"), func(t Totals) Cell { return l.number(float64(t.Late)) }},
		{"summed", l.label("early"), func(t Totals) Cell { return l.number(float64(t.Early)) }},
		{"summed", l.label("no_check_out"), func(t Totals) Cell { return l.number(float64(t.NoCheckOuts)) }},
	}
}

// counts returns the columns that count days.
func (l layout) counts() []column[Totals] {
	workDays := func(t Totals) Cell { return l.number(t.WorkDays().Days()) }
	all := []column[Totals]{{"days", l.label("work_days"), workDays}}
	for k := Present; k <= Absent; k++ {
		label := l.Text("sheet.staff.short." + k.String())
		all = append(all, column[Totals]{"days", label, func(t Totals) Cell { return l.number(t.Days[k].Days()) }})
	}
	return all
}

// times returns the columns of a day's letters, arrivals and departures, for a number of sessions.
func (l layout) times(sessions int) []column[Day] {
	all := []column[Day]{{"letters", l.label("letter"), l.letters}}
	for i := range sessions {
		add := func(name string, at func(Session) attendance.Millis) {
			label := l.label(name)
			if sessions > 1 {
				label += fmt.Sprint(" ", i+1)
			}
			all = append(all, column[Day]{"time", label, func(d Day) Cell {
				if i >= len(d.Sessions) {
					return Cell{}
				}
				return l.time(d.Date, at(d.Sessions[i]))
			}})
		}
		add("in", func(s Session) attendance.Millis { return s.ArrivedAt })
		add("out", func(s Session) attendance.Millis { return s.LeftAt })
	}
	return all
}

func (l layout) letters(d Day) Cell {
	c := recap.DayCell(l.Language, d.Letters())
	return Cell{Text: c.Text, Value: sheet.Cell{Text: c.Text}, Code: c.Code}
}

// remarks returns what explains the letters and the hours of a day.
func (l layout) remarks(d Day) Cell {
	var all []string
	for _, s := range d.Sessions {
		for _, remark := range l.remarksOn(d.Date, s) {
			if !slices.Contains(all, remark) {
				all = append(all, remark)
			}
		}
	}
	return text(strings.Join(all, " · "))
}

func (l layout) remarksOn(date attendance.Day, s Session) (all []string) {
	add := func(applies bool, remark string) {
		if applies {
			all = append(all, remark)
		}
	}
	add(s.Kind > Late, l.kind(s.Kind))
	add(s.Code == attendance.NoSchool, l.Text("sheet.staff.day_off"))
	for _, n := range s.Leave {
		all = append(all, l.leave(n))
	}
	for i := 1; i < len(s.Stays); i++ {
		left, back := l.time(date, s.Stays[i-1].Until), l.time(date, s.Stays[i].From)
		all = append(all, l.Text("sheet.staff.out", left.Text, back.Text))
	}
	add(s.NoCheckOut, l.Text("flag.no_check_out"))
	add(s.ArrivedAt == 0 && s.LeftAt != 0, l.Text("sheet.staff.no_check_in"))
	add(s.Running, l.Text("sheet.staff.running"))
	add(s.Flags&attendance.Corrected != 0, l.Text("flag.corrected"))
	add(s.Flags&attendance.ClaimPending != 0, l.Text("flag.claim_pending"))
	return all
}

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
	}
	return l.Text("sheet.draft")
}

func (l layout) signature(role string, users ...attendance.User) recap.Signature {
	return recap.Signature{Role: l.Text(role), Name: recap.Signers(users)}
}

// sessionsOf returns the highest number of sessions that a day of the sheets has.
func sessionsOf(sheets ...Sheet) int {
	n := 1
	for _, s := range sheets {
		for _, d := range s.Days {
			n = max(n, len(d.Sessions))
		}
	}
	return n
}

// Table returns the month of one person.
func (r Report) Table(s Sheet, lang recap.Language) Table {
	l := layout{lang, r.Zone}
	t := Table{
		Title: l.Text("sheet.staff.title"), Name: s.Name, Period: l.Month(r.Month.Since.Time()),
		Status: l.status(s.Status), About: strings.Join(s.Groups, ", "),
		Notes: []string{l.daysOf(s.Totals), l.Text("sheet.staff.hours")},
	}
	if s.NIP != "" {
		t.About = strings.TrimSuffix(l.label("nip")+" "+s.NIP+" · "+t.About, " · ")
	}
	t.Signatures = r.signaturesOf(s, l)

	date := column[Day]{"date", l.label("date"), func(d Day) Cell { return text(l.date(d.Date)) }}
	times, figures := append([]column[Day]{date}, l.times(sessionsOf(s))...), l.figures()
	figures = figures[:len(figures)-1] // the remarks name a missing check-out
	remarks := recap.Column{Kind: "remarks", Label: l.label("remarks")}
	t.Columns = slices.Concat(headsOf(times), headsOf(figures), []recap.Column{remarks})
	for _, d := range s.Days {
		sums := rowOf(figures, d.Totals())
		for i, zero := range rowOf(figures, Totals{}) {
			if sums[i] == zero {
				sums[i] = Cell{}
			}
		}
		t.Rows = append(t.Rows, slices.Concat(rowOf(times, d), sums, []Cell{l.remarks(d)}))
	}
	missing := text(fmt.Sprint(l.label("no_check_out"), ": ", s.Totals.NoCheckOuts))
	t.Foot = slices.Concat(make([]Cell, len(times)), rowOf(figures, s.Totals), []Cell{missing})
	t.Foot[0] = text(l.Text("sheet.sum"))
	return t
}

// date returns a short date such as Mon 23.
func (l layout) date(d attendance.Day) string {
	return fmt.Sprintf("%.3s %d", l.Text(fmt.Sprint("weekday.", d.Weekday())), d.Time().Day())
}

// daysOf returns the days of each kind as a line.
func (l layout) daysOf(t Totals) string {
	parts := []string{l.label("work_days") + " " + l.Decimal(t.WorkDays().Days())}
	for k := Present; k <= Absent; k++ {
		parts = append(parts, l.kind(k)+" "+l.Decimal(t.Days[k].Days()))
	}
	if t.WorkedOnDaysOff != 0 {
		parts = append(parts, l.label("worked_off")+" "+duration(t.WorkedOnDaysOff).Text)
	}
	return strings.Join(parts, " · ")
}

// signaturesOf returns the places to sign on the sheet of a person. The principal signs the own one once.
func (r Report) signaturesOf(s Sheet, l layout) []recap.Signature {
	if s.IsPartial {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(r.Principal), func(u attendance.User) bool {
		return u.ID == s.ID || (u.ID == 0 && u.Name == s.Name)
	})
	if len(others) == 0 && len(r.Principal) > 0 {
		return []recap.Signature{l.signature("sheet.principal", r.Principal...)}
	}
	return []recap.Signature{l.signature("sheet.principal", others...), l.signature("sheet.staff.person", s.User)}
}

// Summary returns the totals of each person.
func (r Report) Summary(lang recap.Language) Table {
	l := layout{lang, r.Zone}
	t := Table{
		Title: l.Text("sheet.staff.summary"), Name: r.Name, Period: l.Month(r.Month.Since.Time()),
		Notes: []string{l.Text("sheet.staff.legend"), l.Text("sheet.staff.hours")},
	}
	if r.GroupID != 0 || r.IsPartial {
		t.Status = l.status(r.Status)
	}
	if !r.IsPartial {
		t.Signatures = []recap.Signature{l.signature("sheet.principal", r.Principal...)}
	}
	if !r.IsPartial && len(r.Heads) > 0 {
		t.Signatures = append(t.Signatures, l.signature("sheet.staff.head", r.Heads...))
	}

	sums := append(l.counts(), l.figures()...)
	t.Columns = append([]recap.Column{
		{Kind: "no", Label: l.Text("sheet.column.no")}, {Kind: "name", Label: l.Text("sheet.column.name")},
		{Kind: "nip", Label: l.label("nip")},
	}, headsOf(sums)...)
	for i, s := range r.Sheets {
		person := []Cell{l.number(float64(i + 1)), text(s.Name), text(s.NIP)}
		t.Rows = append(t.Rows, append(person, rowOf(sums, s.Totals)...))
	}
	t.Foot = append([]Cell{{}, text(l.Text("sheet.sum")), {}}, rowOf(sums, r.Totals)...)
	return t
}
