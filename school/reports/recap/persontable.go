package recap

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// PersonSheet is the paper with one pupil's totals in a semester, such as a pupil takes to another school.
type PersonSheet struct {
	PersonTotals
	// class has the pupil as its only row. It has the name and the signatures of the pupil's last class.
	class Sheet
}

// ReadPersonSheet returns a pupil's sheet for the semester of a day. The caller must have permission to see the pupil
// on at least one day of that semester.
func ReadPersonSheet(s *access.Scope, user uint64, day attendance.Day) (p PersonSheet, err error) {
	days := Semester(day)
	if err := s.ToView(days).NeedSome(user, days); err != nil {
		return p, err
	}
	if p.PersonTotals, err = ReadPersonTotals(s, user, day); err != nil {
		return p, err
	}

	// The sheet is signed as of the pupil's last counted day, on which a pupil who has left still had a class.
	last := cmp.Or(p.Last, max(days.Since, min(s.Today(), days.Until-1)))
	r := reader{Scope: s.ToView(days)}
	r.Selection = Selection{Days: attendance.DayRange{Since: days.Since, Until: last + 1}, View: ReportCard}
	p.class = Sheet{Selection: Selection{Days: days}, School: s.Params().School, Rows: []Row{p.row}}
	if err := r.hideNumbers(p.class.Rows); err != nil {
		return p, err
	}
	if p.lastClass == 0 {
		return p, nil
	}
	g, err := s.AnyGroup(p.lastClass)
	if err != nil {
		return p, err
	}

	p.class.GroupID, p.class.Name = g.ID, g.Name
	if r.principal, err = SigningPrincipals(unchecked.Tx(s), min(s.Today(), days.Until-1)); err != nil {
		return p, err
	}
	return p, r.readSignatures(&p.class)
}

// Name returns the pupil's name.
func (p PersonSheet) Name() string { return p.row.Name }

// Table returns the sheet in a language. It has a row for each month, and one for the totals from a paper register.
func (p PersonSheet) Table(l sheet.Language) sheet.Table {
	pupil := p.class.Rows[0]
	t := sheet.Table{
		Title: l.Text("sheet.title.person"), Name: pupil.Name, Period: p.class.Heading(l), School: p.class.School,
		Status: p.about(l), Coverage: CoverageNote(p.Coverage, l), Notes: p.notes(l),
		Len: len(p.Parts), Layout: sheet.Paper,
	}
	if p.IsExtract {
		t.Coverage = strings.TrimSpace(t.Coverage + " " + l.Text("sheet.partial"))
	} else if p.lastClass != 0 {
		t.Signatures = []sheet.Signature{
			Signature(l.Text("sheet.principal"), p.class.Principal...), p.class.teacherSignature(l),
		}
	}

	t.Columns = []sheet.Column{{
		Class: "name", Title: l.Text("sheet.staff.column.month"), Width: 40, Foot: sheet.Text(l.Text("sheet.sum")),
		Cell: func(i int) sheet.Cell { return sheet.Text(p.Parts[i].name(l)) },
	}}
	codes := []attendance.Code{
		attendance.Sick, attendance.Excused, attendance.Absent, attendance.Present, attendance.Late,
	}
	if p.Totals[attendance.Unknown] > 0 {
		codes = append(codes, attendance.Unknown)
	}
	for _, code := range codes {
		t.Columns = append(t.Columns, p.column(code, l))
	}
	return t
}

// column returns the column that counts the days with one attendance code. The totals from a paper register have only
// the days sick, excused and absent.
func (p PersonSheet) column(code attendance.Code, l sheet.Language) sheet.Column {
	cell := func(t Tally) sheet.Cell { return sheet.Decimal(l, t.Shown(code).Days()) }
	isMissed := code == attendance.Sick || code == attendance.Excused || code == attendance.Absent
	return sheet.Column{
		Class: "total", Title: l.Letter(code.String()), Width: 8, Centred: true, Foot: cell(p.Tally),
		Cell: func(i int) sheet.Cell {
			if p.Parts[i].IsCopied && !isMissed {
				return sheet.Cell{}
			}
			return cell(p.Parts[i].Tally)
		},
	}
}

// about returns the line with the pupil's class, school number (NIS) and national number (NISN).
func (p PersonSheet) about(l sheet.Language) string {
	pupil := p.class.Rows[0]
	var all []string
	for _, field := range [][2]string{{"group", p.class.Name}, {"nis", pupil.NIS}, {"nisn", pupil.NISN}} {
		if field[1] != "" {
			all = append(all, l.Text("sheet.column."+field[0])+" "+field[1])
		}
	}
	return strings.Join(all, " · ")
}

func (p PersonSheet) notes(l sheet.Language) []string {
	notes := []string{l.Text("sheet.legend"), p.class.gapsNote(l), p.NotTaken.Note(l)}
	if p.Last != 0 {
		notes = slices.Insert(notes, 0, l.Text("sheet.counted_until", l.Date(p.Last.Time())))
	}
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" })
}

func (part PersonPart) name(l sheet.Language) string {
	if part.IsCopied {
		return l.Text("sheet.copied", PeriodName(part.Days, l))
	}
	return PeriodName(part.Days, l)
}
