package recap

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file lays out a sheet, a group's attendance report, as the table that pages, prints and files show. A revision
// is the immutable copy of a sheet that is stored when its month is closed, and an edition is a version of the
// attendance rules. NIS and NISN are a pupil's school and national numbers, and NIP is a staff number.

// Warning returns a sentence that warns that check-ins may be missing from a report, or "" if missing is 0.
func Warning(missing incomplete.Reasons, l sheet.Language) string {
	if missing == 0 {
		return ""
	}
	return l.Text("incomplete." + missing.Gravest())
}

// PeriodName returns some days in words: a month, or two dates.
func PeriodName(days attendance.DayRange, l sheet.Language) string {
	if isMonth(days) {
		return l.Month(days.Since.Time())
	}
	return l.Date(days.Since.Time()) + " – " + l.Date((days.Until - 1).Time())
}

// Heading returns the selected period as a page shows it. A whole semester is named with its school year, such as
// "Semester 2, 2026/2027". Files use [PeriodName].
func (sel Selection) Heading(l sheet.Language) string {
	if sel.Days != Semester(sel.Days.Since) {
		return PeriodName(sel.Days, l)
	}
	year, month, _ := sel.Days.Since.Time().Date()
	if month == time.January {
		return l.Text("recap.semester.second", year-1, year)
	}
	return l.Text("recap.semester.first", year, year+1)
}

// RulesNote returns a sentence that names the edition of the rules under which a month was closed, because the same
// data may give other results today. It returns "" for an edition whose rules still apply to its closed months.
func RulesNote(edition uint32, l sheet.Language) string {
	switch {
	case edition >= attendance.RollHoursEdition:
		return ""
	case edition == 0:
		return l.Text("recap.edition.earlier")
	}
	return l.Text("recap.edition", edition)
}

// Table returns the sheet in a language.
func (s Sheet) Table(l sheet.Language) sheet.Table {
	t := sheet.Table{
		Title: l.Text("sheet.title." + string(s.View)), Name: s.Name, Period: PeriodName(s.Days, l),
		School: s.School, Letterhead: s.Letterhead,
		Columns: s.columns(l), Len: len(s.Rows), Layout: sheet.Paper, ID: s.GroupID,
	}
	if x, ok := s.Closing(); ok {
		t.Rules, t.Coverage = RulesNote(x.Edition, l), CoverageNote(x.Coverage(), l)
	} else {
		t.Coverage = strings.TrimSpace(CoverageNote(s.Coverage, l) + " " + s.EarlierNote(l))
	}
	if s.IsPartial {
		t.Status = l.Text("sheet.partial")
	}
	if !s.IsExtract {
		t.Status = s.status(l)
		t.Signatures = []sheet.Signature{Signature(l.Text("sheet.principal"), s.Principal...), s.teacherSignature(l)}
	}
	if s.View != ReportCard {
		t.Notes = []string{s.sharesNote(l), l.Text("sheet.legend")}
	}
	if note := s.LaterNote(l); note != "" {
		t.Notes = append(t.Notes, note)
	}
	if len(s.NotTaken) > 0 {
		t.Notes = append(t.Notes, s.NotTaken.Note(l))
	}
	t.Notes = append(t.Notes, s.RevisionNotes(l)...)
	if s.HasMinutes && s.isStored { // The timesheets show the current minutes, so only stored minutes are listed.
		t.Notes = append(t.Notes, s.minutesNotes(l)...)
	}
	return t
}

// sharesNote returns the line that says how the sheet's percentage is computed.
func (s Sheet) sharesNote(l sheet.Language) string {
	percent, isKnown := s.Absent(100)
	if !isKnown && !s.isOld {
		return l.Text("recap.no_days")
	}

	absences, all := l.Decimal(s.Rated.Absences().Days()), l.Decimal(s.Rated.SchoolDays().Days())
	note := l.Text("sheet.percent", absences, all, l.Decimal(ExactPercent(s.Rated)), percent)
	if attended, isKnown := s.Attended(100); isKnown {
		note += " · " + l.Text("sheet.attended", attended)
	}
	return note
}

// percentColumn returns the column with the percentage of absences, rounded to some decimals. A cell is empty if
// attendance is known for no day.
func (s Sheet) percentColumn(decimals int, l sheet.Language) sheet.Column {
	per := 100 * int(math.Pow10(decimals))
	cell := func(t Tally) sheet.Cell {
		share, isKnown := t.Absent(per)
		if !isKnown && !s.isOld {
			return sheet.Cell{}
		}
		return sheet.Decimal(l, input.Decimal(int64(share), decimals))
	}
	return sheet.Column{
		Class: "percent", Title: l.Text("sheet.column.percent"), Width: 13, Centred: true, Foot: cell(s.Tally),
		Cell: func(i int) sheet.Cell { return cell(s.Rows[i].Tally) },
	}
}

// IsOfStaff reports whether the sheet has people, and no pupil among them.
func (s Sheet) IsOfStaff() bool {
	return len(s.Rows) > 0 && !slices.ContainsFunc(s.Rows, func(r Row) bool { return r.Role == attendance.Student })
}

// StaffTable returns the table of a department's sheet. It shows the staff number (NIP) instead of the pupil numbers
// (NIS and NISN), and the head of the department signs instead of the homeroom teacher. Files keep the columns of
// Table, because API clients read them.
func (s Sheet) StaffTable(l sheet.Language) sheet.Table {
	t := s.Table(l)
	first := slices.IndexFunc(t.Columns, func(c sheet.Column) bool { return strings.HasPrefix(c.Class, "nis") })
	end := slices.IndexFunc(t.Columns, func(c sheet.Column) bool { return c.Class == "name" })
	t.Columns = slices.Replace(t.Columns, first, end, sheet.Column{
		Class: "nip", Title: l.Text("sheet.staff.column.nip"),
		Cell: func(i int) sheet.Cell { return sheet.Text(s.Rows[i].NIP) },
	})
	if n := len(t.Signatures); n > 0 {
		t.Signatures[n-1].Role = l.Text("sheet.staff.head")
	}
	return t
}

// ExactPercent returns the percentage of absences with two decimals.
func ExactPercent(t attendance.Totals) float64 { return input.Decimal(int64(t.Rate(10_000)), 2) }

// status returns the line that identifies a month's sheet as a revision, as changed since its revision, or as a draft.
func (s Sheet) status(l sheet.Language) string {
	if x, ok := s.Closing(); ok {
		status := l.Text("sheet.revision", x.Revision, x.Fingerprint())
		if last := len(s.Revisions); int(x.Revision) < last {
			status += " · " + l.Text("sheet.superseded", last)
		}
		return status
	}
	if s.HasChanged() {
		return l.Text("sheet.changed", len(s.Revisions))
	}
	if s.View == Days {
		return l.Text("sheet.draft")
	}
	return ""
}

// Signature returns the place where some users sign in a role. It has the name and the NIP of each.
func Signature(role string, users ...attendance.User) sheet.Signature {
	var all []string
	for _, u := range users {
		if u.NIP != "" {
			u.Name += ", NIP " + u.NIP
		}
		all = append(all, u.Name)
	}
	names.Sort(all, func(name string) string { return name })
	return sheet.Signature{Role: role, Name: strings.Join(all, " / ")}
}

// AttendedShare returns the share of the school days that were not missed, scaled to per: with 100, it is a percentage.
// It equals per minus the share of absences, except that it is never rounded to 0 or to per. For example, 1 absence in
// 500 days gives 99%, not 100%.
func AttendedShare(t attendance.Totals, per int) int {
	share := per - t.Rate(per)
	if t.Absences() == 0 || t.Absences() == t.SchoolDays() {
		return share
	}
	return min(max(share, 1), per-1)
}

// teacherSignature returns the signature of the group's teachers, or of the stand-in who runs the class for them.
func (s Sheet) teacherSignature(l sheet.Language) sheet.Signature {
	if len(s.Acting) > 0 {
		return Signature(l.Text("sheet.acting_teacher"), s.Acting...)
	}
	return Signature(l.Text("sheet.teacher"), s.Teachers...)
}

// unknownClass is the CSS class of the column that counts the days on which attendance was not taken.
const unknownClass = "total not_taken"

// columns returns the columns of the view.
func (s Sheet) columns(l sheet.Language) []sheet.Column {
	text := func(class string, width float64, value func(Row) string) sheet.Column {
		return sheet.Column{
			Class: class, Title: l.Text("sheet.column." + class), Width: width,
			Cell: func(i int) sheet.Cell { return sheet.Text(value(s.Rows[i])) },
		}
	}
	total := func(code attendance.Code, title string) sheet.Column {
		return sheet.Column{
			Class: "total", Title: title, Width: 8, Centred: true, Foot: sheet.Decimal(l, s.Shown(code).Days()),
			Cell: func(i int) sheet.Cell { return sheet.Decimal(l, s.Rows[i].Shown(code).Days()) },
		}
	}

	nis := text("nis", 12, func(r Row) string { return r.NIS })
	nisn := text("nisn", 13, func(r Row) string { return r.NISN })
	name := text("name", 32, func(r Row) string { return s.nameInTable(r, l) })
	name.Foot = sheet.Text(l.Text("sheet.sum"))
	sex := text("sex", 4.5, func(r Row) string { return l.Text("sheet.sex." + r.Sex.String()) })
	sex.Centred = true

	var unknown []sheet.Column // A month shows these days in its cells.
	if len(s.NotTaken) > 0 && s.View != Days {
		column := total(attendance.Unknown, l.Letter(attendance.Unknown.String()))
		column.Class = unknownClass
		unknown = append(unknown, column)
	}

	absences := []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent}
	if s.View == ReportCard {
		all := []sheet.Column{sheet.RowNumbers(l), nisn, name}
		for _, code := range absences {
			all = append(all, total(code, l.Text("code."+code.String())))
		}
		return append(all, unknown...)
	}

	all := []sheet.Column{sheet.RowNumbers(l), nis, nisn, name, sex}
	if s.View == Days {
		all = append(all, s.dayColumns(l)...)
	}
	for _, code := range append(absences, attendance.Present, attendance.Late) {
		all = append(all, total(code, l.Letter(code.String())))
	}
	all = append(all, s.percentColumn(0, l))
	return append(all, unknown...)
}

// dayColumns returns a column for each day of the month, and marks the cells that differ from the previous revision.
func (s Sheet) dayColumns(l sheet.Language) (all []sheet.Column) {
	earlier := s.earlierCodes()
	for day := range s.Days.Len() {
		cell := func(i int) sheet.Cell {
			id, codes := s.Rows[i].ID, s.Rows[i].Days[day]
			c := DayCell(l, codes)
			if len(codes.Unpadded()) > 1 {
				c.Class += " two"
			}
			if earlier != nil {
				c.Changed = earlier[id] == nil || earlier[id][day] != codes
			}
			return c
		}
		all = append(all, sheet.Column{Class: "day", Title: strconv.Itoa(day + 1), Cell: cell, Width: 4, Centred: true})
	}
	return all
}

// earlierCodes returns the attendance codes of the previous revision by user id, or nil if there is no such revision.
// The table marks the cells that differ from it.
func (s Sheet) earlierCodes() map[uint64][]attendance.DayCodes {
	before := s.Revisions
	if s.Revision != 0 {
		before = before[:s.Revision-1]
	}
	if len(before) == 0 {
		return nil
	}
	codes := make(map[uint64][]attendance.DayCodes)
	for _, line := range before[len(before)-1].Lines {
		codes[line.UserID] = line.Days
	}
	return codes
}

// DayCell returns the attendance codes of a day as one cell. Its class is the first code that is not Present, if there
// is one.
func DayCell(l sheet.Language, day attendance.DayCodes) sheet.Cell {
	var letters []string
	var shown attendance.Code
	for _, code := range day.Unpadded() {
		letters = append(letters, l.Letter(code.String()))
		if shown <= attendance.Present {
			shown = code
		}
	}
	return sheet.Cell{Text: strings.Join(letters, "/"), Class: shown.String(), Hatched: shown == attendance.NoSchool}
}
