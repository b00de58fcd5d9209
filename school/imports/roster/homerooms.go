package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/store"
)

// This file plans what an imported list does to the other homeroom teachers of a class. For example, Dewi has 8A, and
// a line gives 8A to Lina, who has 9B. Lina replaces Dewi, and the report says that 9B is left without a teacher.

// Homeroom is a class that loses a homeroom teacher, or that gains one and then has several. The schema ImportHomeroom
// describes its fields.
type Homeroom struct {
	Class  string   `json:"class"`
	Before []string `json:"before"` // names of teachers, like After
	After  []string `json:"after"`
}

// staffing is what a file does to the teachers of one class.
type staffing struct {
	joining  []*work
	takeover *work // a joining row that names the class in its class column; nil for none
	leaving  map[uint64]bool
}

// planHomerooms ends the duty of each teacher whose class the class column gives to another teacher, unless her own
// line names that class too, or is refused. It runs after all rows are planned.
func (p *planner) planHomerooms() error {
	classes, rowOf := make(map[*attendance.Group]*staffing), make(map[uint64]*work)
	for _, w := range slices.Concat(p.rows, p.deactivated()) {
		if id := cmp.Or(w.ID, w.old.ID); id != 0 && rowOf[id] == nil {
			rowOf[id] = w
		}
		for _, m := range w.moves {
			if w.Status == Refused || !m.isClass() || m.part != store.Responsible {
				continue
			}
			if classes[m.group] == nil {
				classes[m.group] = &staffing{leaving: make(map[uint64]bool)}
			}
			classes[m.group].add(w, m)
		}
	}

	for _, g := range p.groups {
		if s := classes[g]; s != nil {
			if err := p.planHomeroom(g, s, rowOf); err != nil {
				return err
			}
		}
	}
	grade.Sort(p.homerooms, func(h Homeroom) string { return h.Class })
	return nil
}

func (s *staffing) add(w *work, m move) {
	if m.step == leave {
		s.leaving[w.ID] = true
		return
	}
	s.joining = append(s.joining, w)
	if slices.Contains(w.own, m.seat) {
		s.takeover = w
	}
}

// planHomeroom plans the replacements in one class, and reports its teachers. rowOf contains the rows by user.
func (p *planner) planHomeroom(g *attendance.Group, s *staffing, rowOf map[uint64]*work) error {
	stored, err := p.tx.PeopleDuring(g.ID, p.On.Onwards())
	if err != nil {
		return err
	}

	h, duty := Homeroom{Class: g.Name, Before: []string{}, After: []string{}}, seat{g, store.Responsible}
	losesTeacher := false
	for _, id := range stored[store.Responsible] {
		u, err := p.tx.User(id)
		if err != nil {
			return err
		}
		row := rowOf[id]
		if !u.Active || slices.Contains(s.joining, row) {
			continue
		}

		h.Before = append(h.Before, u.Name)
		isKept := row != nil && (row.Status == Refused || row.keepsClasses || slices.Contains(row.named, duty))
		switch {
		case s.leaving[id]:
			losesTeacher = true
		case s.takeover != nil && !isKept:
			losesTeacher = true
			p.replace(u, row, duty, s.takeover)
		default:
			h.After = append(h.After, u.Name)
		}
	}

	for _, w := range s.joining {
		h.After = append(h.After, w.Name)
	}
	if losesTeacher || len(h.After) > 1 {
		p.homerooms = append(p.homerooms, h)
	}
	return nil
}

// replace ends a teacher's duty in favour of a successor. row is the teacher's own row, or nil.
func (p *planner) replace(teacher attendance.User, row *work, duty seat, successor *work) {
	p.replaced = append(p.replaced, &work{
		Row: Row{ID: teacher.ID, Name: teacher.Name}, successor: successor,
		moves: []move{{seat: duty, step: makeRoom, days: noDaysFrom(p.On)}},
	})
	if row == nil {
		return
	}

	classes := strings.Split(row.Class, ", ")
	if row.Status != Moved {
		row.Status, row.OldClass = Moved, row.Class
	}
	classes = slices.DeleteFunc(classes, func(name string) bool { return name == duty.group.Name })
	row.Class = strings.Join(classes, ", ")
}
