package risk

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
)

// Weeks contains the attendance totals of classes by week, which show whether attendance rises or falls.
type Weeks struct {
	Survey
	// Total counts each day of a person once, also if they are in two of the classes.
	Total []Week
	// ByClass is sorted by grade and name.
	ByClass []ClassWeeks

	byID map[uint64]*ClassWeeks
}

// ClassWeeks is a class with its weeks.
type ClassWeeks struct {
	Class attendance.Group
	Weeks []Week
	// IsPartial is set if the weeks lack school days that the calling teacher may not see.
	IsPartial bool
}

// Weeks returns the weekly attendance of the classes that a query selects, among those that the caller may see. It
// treats q like [Reader.Pupils] does.
func (r Reader) Weeks(ctx context.Context, q *input.Query) (*Weeks, error) {
	w := new(Weeks)
	return w, w.run(ctx, r, q, w.prepare, w.add)
}

// WeeksOf returns the weeks of one pupil. days contains the attendance codes of consecutive days from since on.
func WeeksOf(since attendance.Day, days []attendance.DayCodes) *Weeks {
	w := new(Weeks)
	w.Days = attendance.DayRange{Since: since, Until: since + attendance.Day(len(days))}
	w.Evaluated = w.Days
	w.Total = w.newWeeks()
	var m member
	m.Since, m.Codes = since, days
	w.addWeeks(w.Total, &m, w.Days)
	w.NotTaken.Add(since, days...)
	return w
}

func (w *Weeks) prepare(*access.Scope) error {
	w.Total = w.newWeeks()
	w.ByClass, w.byID = make([]ClassWeeks, len(w.selected)), make(map[uint64]*ClassWeeks)
	for i, g := range w.selected {
		w.ByClass[i] = ClassWeeks{Class: g, Weeks: w.newWeeks()}
		w.byID[g.ID] = &w.ByClass[i]
	}
	return nil
}

// add counts each day of a member for the classes of that day.
func (w *Weeks) add(m *member) error {
	var counted attendance.DaySet
	for id, stays := range m.Groups {
		class := w.byID[id]
		if class == nil {
			continue
		}

		// Start with all evaluated days in this class. Count the visible days and remove them, so that the hidden days
		// remain.
		hidden := stays.Within(w.Evaluated)
		for _, visible := range m.visible {
			for _, days := range hidden.Within(visible) {
				w.addWeeks(class.Weeks, m, days)
				counted = counted.With(days)
			}
			hidden = hidden.Without(visible)
		}
		for _, days := range hidden {
			class.IsPartial = class.IsPartial || slices.ContainsFunc(m.codes(days), isSchoolDay)
		}
	}

	for _, days := range counted {
		w.addWeeks(w.Total, m, days)
		w.NotTaken.Add(days.Since, m.codes(days)...)
	}
	return nil
}

func isSchoolDay(l attendance.DayCodes) bool {
	return slices.ContainsFunc(l.Unpadded(), func(c attendance.Code) bool { return c != attendance.NoSchool })
}
