package risk

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// withEarlier returns the pupil with the totals from a paper register that a period includes, as the report card has
// them. Those totals replace the attendance codes of their dates, so the result's Codes are empty on these dates.
func (m member) withEarlier(period attendance.DayRange) (_ member, err error) {
	m.earlier, m.omitsEarlier, err = recap.ReadEarlier(m.tx, m.ID, period)
	if err != nil || len(m.earlier) == 0 {
		return m, err
	}

	m.Codes = slices.Clone(m.Codes) // The cache shares them.
	for _, x := range m.earlier {
		if days := x.Days().Within(m.coverage.Period); !days.IsEmpty() {
			clear(m.codes(days))
		}
		if x.First == period.Since && m.calendar.Lacking(period, x).IsEmpty() {
			m.coverage.Since = m.coverage.Period.Since
		}
	}
	return m, nil
}

// CardRow returns the pupil's row on a report card, without the attendance codes of its days.
func (p *Pupil) CardRow() recap.Row {
	user := attendance.User{ID: p.ID, Name: p.Name}
	return recap.Row{User: user, Tally: p.Tally, Earlier: p.Earlier, Coverage: p.coverage, Gaps: p.gaps}
}

// reportCard returns some pupils as a report card, which says which days their totals cover.
func (v *Survey) reportCard(pupils []*Pupil) recap.Sheet {
	card := recap.Sheet{Coverage: v.Coverage, Rows: make([]recap.Row, len(pupils))}
	card.Days, card.View = v.Days, recap.ReportCard
	for i, p := range pupils {
		card.Rows[i] = p.CardRow()
		card.Add(p.Tally)
	}
	return card
}
