package risk

import (
	"context"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// List contains the pupils at risk: those who have reached one of the school's limits, such as 3 days absent in a
// semester. Its statistics cover the evaluated days, Survey.Evaluated: the selected days up to today.
type List struct {
	Survey
	Order Order
	// All adds the pupils below the limits, and those who have left.
	All    bool
	Limits Limits

	Pupils []*Pupil
	// Enrolled is the number of pupils, and AtRisk is the number of them who have reached a limit. Both exclude pupils
	// who have left.
	AtRisk, Enrolled int

	rule       Rule
	hasWeeks   bool           // Pupil.Weeks is set
	classRanks map[uint64]int // position of each class in Survey.selected, by id
}

// Pupil is a pupil with the statistics for a period.
type Pupil struct {
	ID              uint64
	Name, NIS, NISN string           // NIS is the school's number for the pupil, and NISN the national number
	Class           attendance.Group // the pupil's class on LastDay
	LastDay         attendance.Day   // the last evaluated day in a class
	Left            bool             // the pupil is deactivated, or in no class on the last evaluated day
	Figures
	Weeks   []Week
	Reasons []Reason                   // none for a pupil below the limits
	Earlier []attendance.EarlierTotals // the totals from a paper register that Totals includes

	coverage     attendance.Coverage
	gaps         attendance.DaySet // uncounted days between counted ones
	omitsEarlier bool              // see member.omitsEarlier

	// These are sort keys. severity measures by how much the pupil exceeds the limits; see Limits.reasons.
	severity, classRank int
	nameKey             string
}

// IsAtRisk reports whether the pupil has reached a limit, and has not left.
func (p *Pupil) IsAtRisk() bool { return !p.Left && len(p.Reasons) > 0 }

// WasNeverMissing reports whether the pupil is known to have come on time on every school day. A day away on school
// business counts as such a day. The result is false for a pupil with an unknown day, or without any known day.
func (p *Pupil) WasNeverMissing() bool {
	hasUnknown := p.Totals[attendance.Unknown] > 0 || len(p.gaps) > 0 || p.omitsEarlier
	if p.Left || hasUnknown || p.Rated.SchoolDays() == 0 {
		return false
	}
	return p.Totals.Absences()+p.Totals[attendance.Late] == 0
}

// ListParams returns the names of the query parameters that [Reader.Pupils] reads, together with more.
func ListParams(more ...string) []string { return Params(append(more, "sort", "all")...) }

// Pupils returns the pupils that a query selects, among those whom the caller may see. It calls q.Done, so the caller
// must read its own parameters first. If the query is invalid, Pupils returns an error, and a list that contains the
// valid part of the selection.
func (r Reader) Pupils(ctx context.Context, q *input.Query) (*List, error) {
	l := &List{Order: readOrder(q), All: q.Flag("all"), rule: r.Rule, hasWeeks: true}
	if err := l.run(ctx, r, q, l.prepare, l.add); err != nil {
		return l, err
	}
	slices.SortFunc(l.Pupils, l.Order.compare)
	return l, nil
}

func (l *List) prepare(s *access.Scope) (err error) {
	l.classRanks = make(map[uint64]int)
	for rank, g := range l.selected {
		l.classRanks[g.ID] = rank
	}
	l.Limits, err = ReadLimits(s)
	return err
}

// add counts a pupil whose last class is among the selected classes. It appends the pupil to l.Pupils if the pupil is
// at risk or l.All is set.
func (l *List) add(m *member) error {
	last, classes := m.lastClasses(l.Evaluated)
	classes = slices.DeleteFunc(classes, func(id uint64) bool {
		_, isSelected := l.classRanks[id]
		return !isSelected
	})
	// Skip staff, pupils of other classes, and pupils whose last day in a class the caller may not see.
	if m.Role != attendance.Student || len(classes) == 0 || !m.visible.Overlaps(last.Only()) {
		return nil
	}
	days := attendance.DayRange{Since: l.Evaluated.Since, Until: last + 1}
	// Skip a pupil who does not belong on a class list of the period.
	isSchoolDay := func(day attendance.Day) bool { return recap.IsSchoolDay(m.codes(day.Only())[0]) }
	if !classlist.Belongs(attendance.DaySet{days}, l.Evaluated, isSchoolDay) {
		return nil
	}

	whole, err := m.withEarlier(l.Days)
	if err != nil {
		return err
	}
	p := l.pupilOf(&whole, days, l.classRanks[classes[0]])
	l.Coverage = l.Coverage.With(p.coverage)
	if p.Totals[attendance.Unknown] > 0 {
		whole.addNotTaken(&l.NotTaken, days)
	}
	if !p.Left {
		l.Enrolled++
	}
	if p.IsAtRisk() {
		l.AtRisk++
	}
	if !p.IsAtRisk() && !l.All {
		return nil
	}

	p.nameKey = names.Key(m.Name)
	if l.hasWeeks {
		p.Weeks = l.newWeeks()
		l.addWeeks(p.Weeks, m, days)
	}
	l.Pupils = append(l.Pupils, p)
	return nil
}

// pupilOf computes a pupil's statistics. days ends with the pupil's last day in the class with the given rank.
func (l *List) pupilOf(m *member, days attendance.DayRange, rank int) *Pupil {
	p := &Pupil{
		ID: m.ID, Name: m.Name, NIS: m.NIS, NISN: m.NISN, Class: l.selected[rank], classRank: rank,
		LastDay: days.Until - 1, Left: !m.Active || days.Until < l.Evaluated.Until,
		Earlier: m.earlier, omitsEarlier: m.omitsEarlier, coverage: m.coverage,
		gaps: m.calendar.Gaps(days, 0, m.earlier),
	}
	p.Figures = l.rule.figuresOf(m.tally(days), m.codes(days))
	p.Reasons, p.severity = l.Limits.reasons(p.Figures)
	return p
}

// lastClasses returns the last day of a period on which the member was in a class, with the ids of the classes of that
// day, ascending. There are none for a person who was in no class.
func (m *member) lastClasses(days attendance.DayRange) (last attendance.Day, classes []uint64) {
	for _, id := range slices.Sorted(maps.Keys(m.Groups)) {
		if slices.Contains(m.calendar.Departments, id) {
			continue
		}
		for _, stay := range m.Groups[id] {
			switch stay = stay.Within(days); {
			case stay.IsEmpty():
			case stay.Until-1 > last:
				last, classes = stay.Until-1, []uint64{id}
			case stay.Until-1 == last:
				classes = append(classes, id)
			}
		}
	}
	return last, classes
}

// Page returns up to limit pupils after the first offset ones, and the offset of the next page, or 0.
func (l *List) Page(offset, limit uint64) (page []*Pupil, next uint64) {
	page = l.Pupils[min(offset, uint64(len(l.Pupils))):]
	if uint64(len(page)) <= limit {
		return page, 0
	}
	return page[:limit], offset + limit
}
