package risk

import (
	"context"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/school/access"
	"hadir/school/input"
)

// Weeks has the attendance of classes by week.
type Weeks struct {
	Survey
	// Total counts each day of a person once, also if they are in two of the classes.
	Total []Week
	// ByClass is in the order of a school.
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

// ReadWeeks is Read for the weeks of classes.
func ReadWeeks(ctx context.Context, c *access.Caller, how cluster.Read, q *input.Query) (*Weeks, error) {
	w := new(Weeks)
	return w, w.run(ctx, c, how, q, w.prepare, w.add)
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
func (w *Weeks) add(m *member) {
	var classes []*ClassWeeks
	for id := range m.facts.Groups {
		if class := w.byID[id]; class != nil {
			classes = append(classes, class)
		}
	}
	for i, letters := range m.letters {
		day, counted := w.Judged.Since+attendance.Day(i), false
		for _, class := range classes {
			switch {
			case letters[0] == attendance.NoSchool || !m.facts.InAny(day, class.Class.ID):
			case !m.visible.Overlaps(day.Only()):
				class.IsPartial = true
			default:
				class.Weeks[w.weekOf(day)].add(letters)
				counted = true
			}
		}
		if counted {
			w.Total[w.weekOf(day)].add(letters)
			w.NotTaken.Add(day, letters)
		}
	}
}
