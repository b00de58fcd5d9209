package risk

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/school/reports/recap"
	"hadir/school/reports/sheet"
)

// Phrase is the key of a text with its values.
type Phrase struct {
	Key    string
	Values []any
}

// Phrases returns the reasons of a pupil in words. Each key follows "riskreason.".
func (p *Pupil) Phrases(l recap.Language) (all []Phrase) {
	days := func(key string, n attendance.Halves) Phrase {
		if n == attendance.WholeDay {
			key += ".one"
		}
		return Phrase{key, []any{l.Decimal(n.Days())}}
	}
	for _, reason := range p.Reasons {
		switch key := string(reason); Order(reason) {
		case ByAbsent:
			all = append(all, days(key, p.Totals[attendance.Absent]))
		case ByLate:
			all = append(all, days(key, p.Totals[attendance.Late]))
		case ByStreak:
			if p.Running == p.Streak && !p.Left {
				key = "running"
			}
			all = append(all, days(key, attendance.Halves(p.Streak)*attendance.WholeDay))
		case ByMissed:
			missed, of := l.Decimal(p.Totals.Absences().Days()), l.Decimal(p.Totals.SchoolDays().Days())
			all = append(all, Phrase{key, []any{missed, of, p.Totals.Rate(100)}})
		default:
			all = append(all, Phrase{key, []any{p.Trend.Earlier, p.Trend.Recent, TrendDays}})
		}
	}
	return all
}

// Filename returns the name of the file of the list.
func (l *List) Filename(form sheet.Form) string {
	name := fmt.Sprintf("at-risk-%s-%s", l.Days.Since, l.Days.Until-1)
	if l.GroupID != 0 {
		name += fmt.Sprint("-group-", l.GroupID)
	}
	return name + "." + form.Extension()
}

// column is a column of the file.
type column struct {
	sheet.Column
	cell func(*Pupil) sheet.Cell
}

// WriteFile writes one row for each pupil. While check-ins may be missing, each row ends with the warning.
func (l *List) WriteFile(to io.Writer, form sheet.Form, lang recap.Language) error {
	columns := columnsIn(lang)
	if warning := recap.Warning(l.Incomplete, lang); warning != "" {
		columns = append(columns, text(lang.Text("sheet.column.warning"), 60, func(*Pupil) string { return warning }))
	}
	heads := make([]sheet.Column, len(columns))
	for i, c := range columns {
		heads[i] = c.Column
	}
	w, err := sheet.NewWriter(to, form, heads)
	if err != nil {
		return err
	}
	row := make([]sheet.Cell, len(columns))
	for _, p := range l.Pupils {
		for i, c := range columns {
			row[i] = c.cell(p)
		}
		if err := w.Write(row); err != nil {
			return err
		}
	}
	return w.Close()
}

func text(title string, width int, value func(*Pupil) string) column {
	return column{sheet.Column{Title: title, Width: width}, func(p *Pupil) sheet.Cell {
		return sheet.Cell{Text: value(p)}
	}}
}

func number(title string, value func(*Pupil) float64) column {
	return column{sheet.Column{Title: title, Width: len(title) + 4}, func(p *Pupil) sheet.Cell {
		return sheet.Cell{Kind: sheet.Number, Text: strconv.FormatFloat(value(p), 'f', -1, 64)}
	}}
}

// columnsIn returns the columns in a language. Programs read the file, so a new one comes last.
func columnsIn(l recap.Language) []column {
	all := []column{
		text(l.Text("sheet.column.nis"), 12, func(p *Pupil) string { return p.NIS }),
		text(l.Text("sheet.column.nisn"), 13, func(p *Pupil) string { return p.NISN }),
		text(l.Text("sheet.column.name"), 32, func(p *Pupil) string { return p.Name }),
		text(l.Text("sheet.column.group"), 12, func(p *Pupil) string { return p.Class.Name }),
	}
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent, attendance.Late} {
		all = append(all, number(l.Letter(code.String()), func(p *Pupil) float64 { return p.Totals[code].Days() }))
	}
	trend := number(l.Text("riskfigure.points"), func(p *Pupil) float64 { return float64(p.Trend.Points()) })
	points := trend.cell
	trend.cell = func(p *Pupil) sheet.Cell {
		if !p.Trend.Known {
			return sheet.Cell{}
		}
		return points(p)
	}
	return append(all,
		number(l.Text("riskfigure.days"), func(p *Pupil) float64 { return p.Totals.SchoolDays().Days() }),
		number(l.Text("riskfigure.percent"), func(p *Pupil) float64 { return float64(p.Totals.Rate(100)) }),
		number(l.Text("riskfigure.streak"), func(p *Pupil) float64 { return float64(p.Streak) }),
		trend,
		text(l.Text("riskfigure.reasons"), 80, func(p *Pupil) string { return p.words(l) }),
	)
}

// words returns the reasons as one text. It begins with the remark that the pupil has left.
func (p *Pupil) words(l recap.Language) string {
	var all []string
	if p.Left {
		all = append(all, l.Text("risk.left"))
	}
	for _, phrase := range p.Phrases(l) {
		all = append(all, l.Text("riskreason."+phrase.Key, phrase.Values...))
	}
	return strings.Join(all, "; ")
}
