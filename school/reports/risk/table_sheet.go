package risk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file lays out the table of pupils once, for the screen, for paper and for a workbook.

// Filename returns the name of the workbook.
func (t *Table) Filename() string {
	return fmt.Sprintf("pupils-%s-%s.%s", t.Days.Since, t.Days.Until-1, sheet.XLSX.Extension())
}

// ClassName returns the name of the selected class, or says that the table has all classes.
func (v *Survey) ClassName(l sheet.Language) string {
	if len(v.selected) == 1 {
		return v.selected[0].Name
	}
	return l.Text("risk.all_classes")
}

// Title returns the words that say which pupils the rows are, such as "Late on at least 3 days".
func (rows Rows) Title(l sheet.Language) string {
	if rows.AtLeast == 0 {
		return l.Text("risktitle." + string(rows.Filter))
	}
	code := l.Text("code." + rows.Order.code().String())
	if rows.AtLeast == 1 {
		return l.Text("risk.at_least.one", code)
	}
	return l.Text("risk.at_least", code, rows.AtLeast)
}

// Columns returns the order by which each column of the sheet sorts. The last column contains remarks, and exists only
// if a row has one.
func (t *Table) Columns() []Order {
	all := []Order{ByName, ByClass, ByLate, BySick, ByExcused, ByAbsent, ByUnknown, ByPresent}
	if slices.ContainsFunc(t.Pupils, (*Pupil).hasRemark) {
		return append(all, ByRisk)
	}
	return all
}

// Sheet returns the table in a language.
func (t *Table) Sheet(l sheet.Language) sheet.Table {
	card := t.reportCard(t.Pupils)
	s := sheet.Table{
		Title: t.Title(l), Name: t.ClassName(l), Period: recap.Selection{Days: t.Days}.Heading(l),
		School: t.Params.School, Len: len(t.Pupils), Layout: sheet.Paper, ID: t.GroupID,
		Coverage: recap.CoverageNote(t.Coverage, l), Warning: recap.Warning(t.Incomplete, l),
	}
	for _, order := range t.Columns() {
		s.Columns = append(s.Columns, t.column(order, l))
	}

	if slices.ContainsFunc(t.Pupils, (*Pupil).hasMark) {
		s.Notes = append(s.Notes, l.Text("risk.marked"))
	}
	s.Notes = append(s.Notes, l.Text("risk.legend"), card.NotTaken.Note(l), card.LaterNote(l))
	if card.HasEarlierTotals() {
		s.Notes = append(s.Notes, card.EarlierNote(l)+" "+l.Text("risk.earlier"))
	}
	if slices.ContainsFunc(t.Pupils, func(p *Pupil) bool { return p.omitsEarlier }) {
		s.Notes = append(s.Notes, l.Text("earlier.omitted"))
	}
	s.Notes = slices.DeleteFunc(s.Notes, func(note string) bool { return note == "" })
	return s
}

// column returns the column that an order sorts.
func (t *Table) column(order Order, l sheet.Language) sheet.Column {
	text := func(class, title string, width float64, value func(*Pupil) string) sheet.Column {
		cell := func(i int) sheet.Cell { return sheet.Text(value(t.Pupils[i])) }
		return sheet.Column{Class: class, Title: title, Width: width, Cell: cell}
	}
	number := func(class, title string, width float64, value func(*Pupil) sheet.Cell) sheet.Column {
		cell := func(i int) sheet.Cell {
			c := value(t.Pupils[i])
			c.Marked = t.Pupils[i].isMarked(order)
			return c
		}
		return sheet.Column{Class: class, Title: title, Width: width, Centred: true, Cell: cell}
	}

	switch order {
	case ByName:
		return text("name", l.Text("sheet.column.name"), 32, func(p *Pupil) string { return p.Name })
	case ByClass:
		return text("group", l.Text("sheet.column.group"), 12, func(p *Pupil) string { return p.Class.Name })
	case ByRisk:
		return text("remark", l.Text("risk.remark"), 50, func(p *Pupil) string { return p.remark(l) })
	case ByPresent:
		return number("percent", l.Text("risk.present"), 12, (*Pupil).presentCell)
	default:
		code := order.code()
		days := func(p *Pupil) sheet.Cell { return sheet.Decimal(l, p.Totals[code].Days()) }
		return number("total "+code.String(), l.Letter(code.String()), 7, days)
	}
}

// presentCell returns the percentage of the days attended, or an empty cell if no day is known.
func (p *Pupil) presentCell() sheet.Cell {
	percent, isKnown := p.Attended(100)
	if !isKnown {
		return sheet.Cell{}
	}
	return sheet.Number(float64(percent))
}

// isMarked reports whether the pupil's number in a column has reached a limit.
func (p *Pupil) isMarked(column Order) bool {
	if column == ByPresent {
		column = ByMissed
	}
	return slices.Contains(p.Reasons, Reason(column))
}

func (p *Pupil) hasMark() bool {
	return p.isMarked(ByLate) || p.isMarked(ByAbsent) || p.isMarked(ByPresent)
}

// hasNoColumn reports whether no column of the table shows the statistic of a reason.
func (r Reason) hasNoColumn() bool { return Order(r) == ByStreak || Order(r) == ByTrend }

func (p *Pupil) hasRemark() bool { return p.Left || slices.ContainsFunc(p.Reasons, Reason.hasNoColumn) }

// remark returns the text for a pupil who has left, or else for the reasons that no marked number shows.
func (p *Pupil) remark(l sheet.Language) string {
	if p.Left {
		return l.Text("risk.left")
	}
	var all []string
	for i, phrase := range p.Phrases(l) {
		if p.Reasons[i].hasNoColumn() {
			all = append(all, phrase.text(l))
		}
	}
	return strings.Join(all, "; ")
}
