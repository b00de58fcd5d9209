package rollcall

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// A class list is a printable table with the pupils' names and empty columns, for taking attendance on paper.

func (s *Pages) classListRoutes() []auth.Route {
	p := page.New(s.Site, "class", s.readClassList)
	return []auth.Route{
		page.Get("/groups/{id}/class-list", access.Staff.About(access.OneGroup), p.Show).FromHome(),
		page.Get("/class-lists", access.Admins, page.New(s.Site, "admin", s.readClassLists, page.WithParts()...).Show),
	}
}

// readClassList reads the blank list of one group.
func (s *Pages) readClassList(r *page.Request, d *ClassLists) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error {
		roll, err := s.Rolls.Of(tx, d.ID) // A roll is the group with its current members.
		if err != nil {
			return err
		}
		names, err := listedNames(tx, roll)
		if err != nil {
			return err
		}

		d.Lists = []sheet.Table{recap.BlankList(roll.Group.Name, names, page.LangOf(r.Request))}
		d.MayPrintAll = tx.Viewer.Role == attendance.Admin
		return nil
	})
}

// readClassLists reads the blank lists of all classes that have pupils. A large school prints them in several parts,
// and the query chooses the part.
func (s *Pages) readClassLists(r *page.Request, d *ClassLists) error {
	choice := r.ReadPartChoice()
	return r.ReadState(func(tx *access.Scope) error {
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
				d.Lists = append(d.Lists, recap.BlankList(roll.Group.Name, names, page.LangOf(r.Request)))
			}
		}
		describe := func(list sheet.Table) page.PrintSection {
			return page.PrintSection{Name: list.Name, Size: list.Len}
		}
		d.Lists, d.Parts = page.ChoosePart(choice, d.Lists, describe, r.Route.Path)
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

	class, err := ReadComingClass(tx, roll.Group.ID)
	if err != nil {
		return nil, err
	}
	return class.Pupils, nil
}
