package risk

import (
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file words the reasons why a pupil is at risk, such as "absent on 4 days", and lays out the list of those pupils
// for a download. A pupil is at risk after reaching one of the school's limits for absence or lateness.

// Phrase is a text to translate: its key, and the values to fill in.
type Phrase struct {
	Key    string
	Values []any
}

func (p Phrase) text(l sheet.Language) string { return l.Text("riskreason."+p.Key, p.Values...) }

// Phrases returns the reasons why a pupil is at risk, as one text to translate for each of p.Reasons. The keys lack
// the prefix "riskreason.".
func (p *Pupil) Phrases(l sheet.Language) (all []Phrase) {
	days := func(key string, n attendance.Halves) Phrase {
		if n == attendance.WholeDay {
			key += ".one"
		}
		return Phrase{key, []any{l.Decimal(n.Days())}}
	}
	// SchoolRule does not count sick days as missed, so the texts about the missed share have another wording.
	var variant string
	if p.rule == SchoolRule {
		variant = ".not_sick"
	}
	for _, reason := range p.Reasons {
		switch key := string(reason); Order(reason) {
		case ByAbsent:
			all = append(all, days(key, p.Totals[attendance.Absent]))
		case ByLate:
			all = append(all, days(key, p.Totals[attendance.Late]))
		case ByStreak:
			// The longest run of absent days is still going on.
			if p.Running == p.Streak && !p.Left {
				key = "running"
			}
			all = append(all, days(key, attendance.Halves(p.Streak)*attendance.WholeDay))
		case ByMissed:
			t := p.rule.counted(p.Rated)
			missed, of := l.Decimal(t.Absences().Days()), l.Decimal(t.SchoolDays().Days())
			all = append(all, Phrase{key + variant, []any{missed, of, t.Rate(100)}})
		default: // ByTrend
			all = append(all, Phrase{key + variant, []any{p.Trend.Earlier, p.Trend.Recent, TrendDays}})
		}
	}
	return all
}

// Filename returns the name under which the list is downloaded.
func (l *List) Filename(form sheet.Form) string {
	name := fmt.Sprintf("at-risk-%s-%s", l.Days.Since, l.Days.Until-1)
	if l.GroupID != 0 {
		name += fmt.Sprint("-group-", l.GroupID)
	}
	return name + "." + form.Extension()
}

// File returns the API's file, with one row for each pupil. While check-ins may be missing, each row has the warning.
// Programs read the file, so a new column comes last, and totals from a paper register get columns of their own.
func (l *List) File(lang sheet.Language) sheet.Table {
	t := sheet.Table{Len: len(l.Pupils), Coverage: recap.CoverageNote(l.Coverage, lang)}
	add := func(title string, width int, cell func(*Pupil) sheet.Cell) {
		t.Columns = append(t.Columns, sheet.Column{
			Title: title, Width: float64(width), Cell: func(i int) sheet.Cell { return cell(l.Pupils[i]) },
		})
	}
	text := func(key string, width int, value func(*Pupil) string) {
		add(lang.Text(key), width, func(p *Pupil) sheet.Cell { return sheet.Text(value(p)) })
	}
	const figureMargin = 4
	number := func(title string, value func(*Pupil) float64) {
		add(title, len(title)+figureMargin, func(p *Pupil) sheet.Cell { return sheet.Number(value(p)) })
	}

	text("sheet.column.nis", 12, func(p *Pupil) string { return p.NIS })
	text("sheet.column.nisn", 13, func(p *Pupil) string { return p.NISN })
	text("sheet.column.name", 32, func(p *Pupil) string { return p.Name })
	text("sheet.column.group", 12, func(p *Pupil) string { return p.Class.Name })
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent, attendance.Late} {
		number(lang.Letter(code.String()), func(p *Pupil) float64 { return p.Rated[code].Days() })
	}
	number(lang.Text("riskfigure.days"), func(p *Pupil) float64 { return p.Rated.SchoolDays().Days() })
	percent := lang.Text("riskfigure.percent")
	add(percent, len(percent)+figureMargin, (*Pupil).missedCell)
	number(lang.Text("riskfigure.streak"), func(p *Pupil) float64 { return float64(p.Streak) })
	points := lang.Text("riskfigure.points")
	add(points, len(points)+figureMargin, (*Pupil).trendCell)
	text("riskfigure.reasons", 80, func(p *Pupil) string { return p.words(lang) })
	if len(l.NotTaken) > 0 {
		days := func(p *Pupil) float64 { return p.Totals[attendance.Unknown].Days() }
		number(lang.Text("sheet.column.not_taken"), days)
		text("sheet.column.not_taken_on", 40, func(p *Pupil) string { return p.NotTaken.Dates(lang) })
	}
	if warning := recap.Warning(l.Incomplete, lang); warning != "" {
		text("sheet.column.warning", 60, func(*Pupil) string { return warning })
	}
	card := l.reportCard(l.Pupils)
	if card.HasEarlierTotals() {
		t.Columns = append(t.Columns, card.EarlierColumns(lang)...)
	}
	return t
}

// missedCell returns the missed share in percent, or an empty cell if no day is known.
func (p *Pupil) missedCell() sheet.Cell {
	if p.Rated.SchoolDays() == 0 {
		return sheet.Cell{}
	}
	return sheet.Number(float64(p.rule.counted(p.Rated).Rate(100)))
}

// trendCell returns the points of the trend, or an empty cell if it is unknown.
func (p *Pupil) trendCell() sheet.Cell {
	if !p.Trend.Known {
		return sheet.Cell{}
	}
	return sheet.Number(float64(p.Trend.Points()))
}

// words returns the reasons as one text. It begins with the remark that the pupil has left.
func (p *Pupil) words(l sheet.Language) string {
	var all []string
	if p.Left {
		all = append(all, l.Text("risk.left"))
	}
	for _, phrase := range p.Phrases(l) {
		all = append(all, phrase.text(l))
	}
	return strings.Join(all, "; ")
}
