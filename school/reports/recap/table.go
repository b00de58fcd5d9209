package recap

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"hadir/attendance"
	"hadir/attendance/names"
	"hadir/school/incomplete"
	"hadir/school/input"
)

// Language has the words of a table. Package ui has the implementations.
type Language interface {
	// Text returns the text with a key, filled with values; "" for an unknown key.
	Text(key string, values ...any) string
	// Letter returns the letter of a code in the API.
	Letter(code string) string
	Month(time.Time) string
	Date(time.Time) string
	Decimal(float64) string
}

// Table is a sheet as people read it.
type Table struct {
	Title, Name, Period, School string

	Status     string // revision and fingerprint, or that it is a draft; "" if the view has no revisions
	Columns    []Column
	Rows       [][]Cell
	Foot       []Cell   // totals of the group
	Notes      []string // percentage and legend
	Signatures []Signature
}

// Column is the head of a column.
type Column struct {
	Kind  string // no, nis, nisn, name, sex, day, total or percent
	Label string
}

// Cell is a text or a number.
type Cell struct {
	Text     string
	Number   float64
	IsNumber bool

	Code    attendance.Code // of a day; the first of two letters that is not Present
	IsSplit bool            // the day has two sessions
	Changed bool            // the day differs from the revision before
}

// Signature is a place to sign.
type Signature struct {
	Role, Name string
}

// Warning returns the sentence that check-ins may be missing, or "" without a reason.
func Warning(missing incomplete.Reasons, l Language) string {
	if missing == 0 {
		return ""
	}
	return l.Text("incomplete." + missing.Gravest())
}

// Table returns the sheet in a language.
func (s Sheet) Table(l Language) Table {
	t := Table{
		Title: l.Text("sheet.title." + string(s.View)), Name: s.Name, School: s.School, Period: l.Month(s.Days.Since.Time()),
	}
	if s.IsPartial {
		t.Status = l.Text("sheet.partial")
	}
	if !s.IsExtract {
		t.Status = s.status(l)
		t.Signatures = []Signature{
			{l.Text("sheet.principal"), Signers(s.Principal)}, {l.Text("sheet.teacher"), Signers(s.Teachers)},
		}
	}
	if s.Days != s.Days.Since.Month() {
		t.Period = l.Date(s.Days.Since.Time()) + " – " + l.Date((s.Days.Until - 1).Time())
	}
	if s.View != ReportCard {
		absences, all := l.Decimal(s.Totals.Absences().Days()), l.Decimal(s.Totals.SchoolDays().Days())
		exact := l.Decimal(ExactPercent(s.Totals))
		t.Notes = []string{l.Text("sheet.percent", absences, all, exact, s.Totals.Rate(100)), l.Text("sheet.legend")}
	}
	t.Rows = make([][]Cell, len(s.Rows))
	for _, c := range s.columns(l) {
		t.Columns, t.Foot = append(t.Columns, c.Column), append(t.Foot, c.foot)
		for i := range s.Rows {
			t.Rows[i] = append(t.Rows[i], c.cell(i))
		}
	}
	return t
}

// IsOfStaff reports whether the sheet has people, and no pupil among them.
func (s Sheet) IsOfStaff() bool {
	return len(s.Rows) > 0 && !slices.ContainsFunc(s.Rows, func(r Row) bool { return r.Role == attendance.Student })
}

// StaffTable is Table with the NIP in place of the numbers of pupils, and with the head in place of the homeroom
// teacher. Files keep the columns of Table, because programs read them.
func (s Sheet) StaffTable(l Language) Table {
	t := s.Table(l)
	first := slices.IndexFunc(t.Columns, func(c Column) bool { return strings.HasPrefix(c.Kind, "nis") })
	end := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Kind == "name" })
	t.Columns = slices.Replace(t.Columns, first, end, Column{"nip", l.Text("sheet.staff.column.nip")})
	t.Foot = slices.Replace(t.Foot, first, end, Cell{})
	for i, row := range t.Rows {
		t.Rows[i] = slices.Replace(row, first, end, Cell{Text: s.Rows[i].NIP})
	}
	if n := len(t.Signatures); n > 0 {
		t.Signatures[n-1].Role = l.Text("sheet.staff.head")
	}
	return t
}

// ExactPercent returns the percentage of absences with two decimals.
func ExactPercent(t attendance.Totals) float64 { return input.Decimal(int64(t.Rate(10_000)), 2) }

func (s Sheet) status(l Language) string {
	if x, ok := s.Closing(); ok {
		return l.Text("sheet.revision", x.Revision, x.Fingerprint())
	}
	if s.HasChanged() {
		return l.Text("sheet.changed", len(s.Revisions))
	}
	if s.View == Days {
		return l.Text("sheet.draft")
	}
	return ""
}

// Signers returns the names and the NIP that stand under a signature.
func Signers(users []attendance.User) string {
	var all []string
	for _, u := range users {
		if u.NIP != "" {
			u.Name += ", NIP " + u.NIP
		}
		all = append(all, u.Name)
	}
	names.Sort(all, func(name string) string { return name })
	return strings.Join(all, " / ")
}

// column is a Column with its cells.
type column struct {
	Column
	cell func(row int) Cell
	foot Cell
}

func (s Sheet) columns(l Language) []column {
	text := func(kind string, value func(Row) string) column {
		return column{Column: Column{kind, l.Text("sheet.column." + kind)}, cell: func(i int) Cell { return Cell{Text: value(s.Rows[i])} }}
	}
	sum := func(kind, label string, value func(attendance.Totals) Cell) column {
		return column{Column{kind, label}, func(i int) Cell { return value(s.Rows[i].Totals) }, value(s.Totals)}
	}
	total := func(code attendance.Code, label string) column {
		return sum("total", label, func(t attendance.Totals) Cell {
			t[attendance.Present] += t[attendance.OnDuty] // the paper form has no column for it
			return number(l, t[code].Days())
		})
	}
	no := column{Column: Column{"no", l.Text("sheet.column.no")}, cell: func(i int) Cell { return number(l, float64(i+1)) }}
	nisn, name := text("nisn", func(r Row) string { return r.NISN }), text("name", func(r Row) string { return r.Name })
	name.foot.Text = l.Text("sheet.sum")
	absences := []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent}
	if s.View == ReportCard {
		all := []column{no, nisn, name}
		for _, code := range absences {
			all = append(all, total(code, l.Text("code."+code.String())))
		}
		return all
	}
	all := []column{
		no, text("nis", func(r Row) string { return r.NIS }), nisn, name,
		text("sex", func(r Row) string { return l.Text("sheet.sex." + r.Sex.String()) }),
	}
	if s.View == Days {
		all = append(all, s.dayColumns(l)...)
	}
	for _, code := range append(absences, attendance.Present, attendance.Late) {
		all = append(all, total(code, l.Letter(code.String())))
	}
	percent := func(t attendance.Totals) Cell { return number(l, float64(t.Rate(100))) }
	return append(all, sum("percent", l.Text("sheet.column.percent"), percent))
}

func (s Sheet) dayColumns(l Language) (all []column) {
	earlier := s.earlierLetters()
	for day := range s.Days.Len() {
		all = append(all, column{Column: Column{"day", strconv.Itoa(day + 1)}, cell: func(i int) Cell {
			row := s.Rows[i]
			c := DayCell(l, row.Days[day])
			if earlier != nil {
				c.Changed = earlier[row.ID] == nil || earlier[row.ID][day] != row.Days[day]
			}
			return c
		}})
	}
	return all
}

// earlierLetters returns the letters of the revision before the sheet by user, or nil if there is none.
func (s Sheet) earlierLetters() map[uint64][]attendance.Letters {
	before := s.Revisions
	if s.Revision != 0 {
		before = before[:s.Revision-1]
	}
	if len(before) == 0 {
		return nil
	}
	letters := make(map[uint64][]attendance.Letters)
	for _, line := range before[len(before)-1].Lines {
		letters[line.UserID] = line.Days
	}
	return letters
}

// DayCell returns the letters of a day as one cell.
func DayCell(l Language, day attendance.Letters) (c Cell) {
	var letters []string
	for _, code := range day.Codes() {
		letters = append(letters, l.Letter(code.String()))
		if c.Code <= attendance.Present {
			c.Code = code
		}
	}
	c.Text, c.IsSplit = strings.Join(letters, "/"), len(letters) > 1
	return c
}

func number(l Language, n float64) Cell { return Cell{Text: l.Decimal(n), Number: n, IsNumber: true} }
