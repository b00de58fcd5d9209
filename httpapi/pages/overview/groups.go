package overview

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// This file lists people with their attendance today. For example, a click on the dashboard's number of sick pupils
// shows those pupils by class.

// peoplePerPage is the number of people after whom a list of classes continues on the next page.
const peoplePerPage = 500

// readGroups reads the people behind one count on the dashboard, by class. The cursor is a class's position among all
// classes, so a page keeps its start while the people change.
func (s *Pages) readGroups(r *page.Request, d *Groups) error {
	d.Show = cmp.Or(schoolday.ReadFilter(r.Params), "all")
	first := r.Params.ID("cursor")
	d.Part = page.URL("/groups/list", "show", d.Show, "cursor", web.Cursor(first))
	if first != 0 {
		d.Start = page.URL("/groups", "show", d.Show)
	}
	return r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, _, errRolls := schoolday.ReadClasses(tx, s.Rolls)
		b, err := s.DeskPages.NewRows(tx, day, "")
		if err := cmp.Or(errRolls, err); err != nil {
			return err
		}
		var shown []register.Roll
		for i, listed := first, 0; i < uint64(len(classes)); i++ {
			roll := classes[i].Only(schoolday.Filters[d.Show])
			// The list of those who are away omits a class whose school hours have not begun or whose attendance is not
			// taken.
			if len(roll.Members) == 0 || (d.Show == "away" && !schoolday.HasFigures(classes[i])) {
				continue
			}
			if listed >= peoplePerPage {
				d.More = page.URL("/groups", "show", d.Show, "cursor", web.Cursor(i))
				break
			}
			shown, listed = append(shown, roll), listed+len(roll.Members)
		}
		d.Rolls, err = b.Rolls(shown...)
		return err
	})
}

// readGroup reads which members of a group have arrived today.
func (s *Pages) readGroup(r *page.Request, d *Group) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		roll, _, errRoll := s.schoolDayOf(tx, id)
		b, err := s.DeskPages.NewRows(tx, day, "")
		if err := cmp.Or(errRoll, err); err != nil {
			return err
		}
		lists, err := b.Rolls(roll)
		if err != nil {
			return err
		}
		d.Count, d.Nights = schoolday.CountOf(roll), schoolday.NightsOf(tx, roll)
		d.Roll, d.IsUntaken = lists[0], roll.IsUntaken()
		d.IsClass = roll.Group.Kind == attendance.Class
		d.Coming, err = rollcall.ReadComingClass(tx, id)
		return err
	})
}
