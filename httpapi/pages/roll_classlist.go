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

// A class list is a printable table with the pupils' names and empty columns, for taking attendance on paper.

func (s *Site) classListRoutes() []auth.Route {
	p := newPage(s, "class", s.readClassList)
	return []auth.Route{
		get("/groups/{id}/class-list", access.Staff.About(access.OneGroup), p.show).FromHome(),
		get("/class-lists", access.Admins, newPage(s, "admin", s.readClassLists, withParts()...).show),
	}
}

// readClassList reads the blank list of one group.
func (s *Site) readClassList(r *request, d *ui.ClassLists) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	return r.readState(func(tx *access.Scope) error {
		roll, err := s.Rolls.Of(tx, d.ID) // A roll is the group with its current members.
		if err != nil {
			return err
		}
		names, err := listedNames(tx, roll)
		if err != nil {
			return err
		}

		d.Lists = []sheet.Table{recap.BlankList(roll.Group.Name, names, langOf(r.Request))}
		d.MayPrintAll = tx.Viewer.Role == attendance.Admin
		return nil
	})
}

// readClassLists reads the blank lists of all classes that have pupils. A large school prints them in several parts,
// and the query chooses the part.
func (s *Site) readClassLists(r *request, d *ui.ClassLists) error {
	choice := r.readPartChoice()
	return r.readState(func(tx *access.Scope) error {
		rolls, err := s.Rolls.All(tx)
		if err != nil {
			return err
		}

		for _, roll := range rolls {
			names, err := listedNames(tx, roll)
			if err != nil {
				return err
			}
			if roll.Group.Kind == attendance.Class && len(names) > 0 {
				d.Lists = append(d.Lists, recap.BlankList(roll.Group.Name, names, langOf(r.Request)))
			}
		}
		describe := func(list sheet.Table) section { return section{list.Name, list.Len} }
		d.Lists, d.Parts = choosePart(choice, d.Lists, describe, r.Route.Path)
		return nil
	})
}

// listedNames returns the names of the members of a group or, before it has any, of its planned pupils.
func listedNames(tx *access.Scope, roll register.Roll) (names []string, _ error) {
	for _, m := range roll.Members {
		names = append(names, tx.NameInClass(m.ID, m.Name))
	}
	if len(names) > 0 {
		return names, nil
	}

	class, err := readComingClass(tx, roll.Group.ID)
	if err != nil {
		return nil, err
	}
	return class.Pupils, nil
}
