package recap

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// School contains the attendance totals of the whole school, with one sheet (attendance report) for each class. It is
// the summary that the principal signs.
type School struct {
	Classes []Sheet
	Tally       // counts each day of a pupil once, even if she is in two classes
	Pupils  int // a pupil who is on two sheets counts once
	Days    int // number of days so far on which at least one class had school

	IsExtract bool // the caller may not see all pupils, so Classes may be incomplete

	withEarlier       int  // number of pupils with totals from a paper register
	isOld, printsZero bool // see tallyEdition
}

// ReadSchool returns the totals of all classes on some days, however large the school is. A teacher gets an extract
// with her own classes.
func ReadSchool(ctx context.Context, s *access.Scope, days attendance.DayRange) (School, error) {
	sel := Selection{Days: days, View: Totals}
	if isMonth(days) { // Only this view has the revisions, the stored copies of a closed month.
		sel.View = Days
	}
	sheets, err := ReadEach(s, sel, ctx.Err)
	if err != nil {
		return School{}, err
	}
	school := SchoolOf(sheets)
	school.IsExtract = !s.ToSeeRecaps(days).AllPupils()
	return school, nil
}

// SchoolOf sums up the classes among some sheets, which must not be report cards. In a month, it omits the classes that
// had no school, because they have no sheet to sign.
func SchoolOf(sheets []Sheet) (school School) {
	school.Classes = slices.DeleteFunc(slices.Clone(sheets), func(s Sheet) bool { return !s.isClass })
	school.isOld = areOld(school.Classes)
	if !school.isOld {
		school.Classes = slices.DeleteFunc(school.Classes, func(s Sheet) bool { return s.View == Days && s.IsBlank() })
	}

	pupils := make(map[uint64]Row)
	for _, class := range school.Classes {
		for _, row := range class.Rows {
			if other, isRepeated := pupils[row.ID]; isRepeated {
				row = other.merged(row, class.Days.Since)
			}
			pupils[row.ID] = row
		}
	}

	days := make(map[int]bool)
	for _, row := range pupils {
		school.Add(row.Tally)
		if len(row.Earlier) > 0 {
			school.withEarlier++
		}
		for i, codes := range row.Days {
			if IsSchoolDay(codes) && codes[0] != attendance.NotYet {
				days[i] = true
			}
		}
	}
	school.Pupils, school.Days = len(pupils), len(days)
	if school.isOld {
		school.Tally = oldTally(school.Classes)
	}
	return school
}

// merged returns a pupil's row with the days and the earlier totals that only her row in another class contains.
func (row Row) merged(other Row, since attendance.Day) Row {
	row.Days = slices.Clone(row.Days)
	for i, codes := range other.Days {
		if !IsSchoolDay(row.Days[i]) {
			row.Days[i] = codes
		}
	}

	// Both rows may have the same totals, which are zero in a class where they only replace days.
	row.Earlier = slices.Concat(row.Earlier, other.Earlier)
	slices.SortFunc(row.Earlier, func(a, b attendance.EarlierTotals) int {
		return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(b.Sum(), a.Sum()))
	})
	isSame := func(a, b attendance.EarlierTotals) bool { return a.Dates == b.Dates }
	row.Earlier = slices.CompactFunc(row.Earlier, isSame)
	row.Tally = TallyOf(since, row.Days, row.Earlier)
	return row
}

// Table returns a row for each class with its totals and, for a month, the revision of its sheet. It needs at least one
// class.
func (school School) Table(l sheet.Language) sheet.Table {
	// Lay out a sheet that has a class in each row instead of a person, and adapt its heading.
	first := school.Classes[0]
	sum := Sheet{Selection: Selection{Days: first.Days, View: Totals}, Tally: school.Tally}
	sum.isOld = school.isOld
	listed := 0
	for _, class := range school.Classes {
		sum.Rows = append(sum.Rows, Row{Tally: class.Tally})
		listed += len(class.Rows)
	}

	t := sum.Table(l)
	margins := signedMargins(school.Classes)
	t.Name = l.Text("recap.school")
	t.School, t.Letterhead = margins.School, margins.Letterhead
	t.Signatures = []sheet.Signature{Signature(l.Text("sheet.principal"), margins.Principal...)}
	if listed > school.Pupils && !school.isOld {
		t.Notes = append(t.Notes, l.Text("sheet.counted_once"))
	}
	if first.View == Days && slices.ContainsFunc(school.Classes, func(s Sheet) bool { return s.Revision == 0 }) {
		t.Status = l.Text("sheet.draft")
	}
	if school.IsExtract {
		t.Name, t.Status = l.Text("recap.own_classes"), l.Text("sheet.partial")
		t.Signatures = nil
	}

	// State from which day on the totals count. A closed class keeps the coverage with which it was signed.
	var covered attendance.Coverage
	for _, class := range school.Classes {
		if x, isClosed := class.Closing(); isClosed {
			class.Coverage = x.Coverage()
		}
		covered = covered.With(class.Coverage)
	}
	t.Coverage = strings.TrimSpace(CoverageNote(covered, l) + " " + school.earlierNote(l))

	// Two decimals rank the classes, which would tie in whole percentages.
	decimals := 2
	if school.isOld {
		decimals, sum.isOld = 0, school.printsZero
	}
	percent := slices.IndexFunc(t.Columns, func(c sheet.Column) bool { return c.Class == "percent" })
	t.Columns[percent] = sum.percentColumn(decimals, l)

	// Keep the columns of totals, and replace the personal columns before them by the class and its number of pupils.
	figures := t.Columns[slices.IndexFunc(t.Columns, func(c sheet.Column) bool { return c.Class == "total" }):]
	t.Columns = slices.Concat([]sheet.Column{sheet.RowNumbers(l), {
		Class: "name", Title: l.Text("sheet.column.group"), Width: 20, Foot: sheet.Text(l.Text("sheet.sum")),
		Cell: func(i int) sheet.Cell { return sheet.Text(school.Classes[i].Name) },
	}, {
		Class: "total", Title: l.Text("sheet.column.pupils"), Width: 8, Centred: true,
		Foot: sheet.Number(float64(school.Pupils)),
		Cell: func(i int) sheet.Cell { return sheet.Number(float64(len(school.Classes[i].Rows))) },
	}}, figures)
	if first.View == Days {
		t.Columns = append(t.Columns, sheet.Column{
			Class: "closing", Title: l.Text("recap.state"), Width: 40,
			Cell: func(i int) sheet.Cell { return sheet.Text(school.Classes[i].status(l)) },
		})
	}
	return t
}

// earlierNote is like [Sheet.EarlierNote], but names no pupils.
func (school School) earlierNote(l sheet.Language) string {
	var all []string
	if school.withEarlier > 0 {
		all = append(all, l.Text("earlier.included_count", school.withEarlier), l.Text("earlier.unrated"))
	}
	if slices.ContainsFunc(school.Classes, Sheet.omitsEarlier) {
		all = append(all, l.Text("earlier.omitted"))
	}
	return strings.Join(all, " ")
}
