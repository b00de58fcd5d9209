package pages

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

func (s *Site) classListRoutes() []auth.Route {
	p := newPage(s, "class", s.readClassList)
	return []auth.Route{
		get("/groups/{id}/class-list", access.Staff.About(access.OneGroup), p.show).FromHome(),
		get("/class-lists", access.Admins, newPage(s, "admin", s.readClassLists).show),
	}
}

// readClassList reads the blank list of one group.
func (s *Site) readClassList(r *request, d *ui.ClassLists) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	return r.readState(func(tx *access.Scope) error {
		roll, err := s.Rolls.Of(tx, d.ID)
		d.Lists = []sheet.Table{blankList(r, roll)}
		d.MayPrintAll = tx.Viewer.Role == attendance.Admin
		return err
	})
}

// readClassLists reads the blank lists of all classes that have members.
func (s *Site) readClassLists(r *request, d *ui.ClassLists) error {
	return r.readState(func(tx *access.Scope) error {
		rolls, err := s.Rolls.All(tx)
		for _, roll := range rolls {
			if roll.Group.Kind == attendance.Class && len(roll.Members) > 0 {
				d.Lists = append(d.Lists, blankList(r, roll))
			}
		}
		return err
	})
}

func blankList(r *request, roll register.Roll) sheet.Table {
	var names []string
	for _, m := range roll.Members {
		names = append(names, m.Name)
	}
	return recap.BlankList(roll.Group.Name, names, langOf(r.Request))
}
