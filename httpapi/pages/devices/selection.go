package devices

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file selects the people on a printout of cards or of slips with guardians' secret links: one person, one group,
// or the whole school. A printout is "narrowed" if page.OnlyParam limits it to some of those people.

// ReadSelection returns the people whom the path and the query name. A path without a group stands for all groups.
func ReadSelection(r *page.Request) (sel people.Selection, err error) {
	if r.Var("id") != "" {
		if sel.Group, err = r.PathID(); err != nil {
			return sel, err
		}
		sel.User = r.Params.ID("user_id")
	}

	if ranges := r.ReadRanges(page.OnlyParam); ranges != nil {
		sel.Keeps = ranges.Has
	}
	return sel, r.Params.Done()
}

// onlyPath returns the URL of a printout that is limited to users, or "" if users is empty.
func onlyPath(path string, users []uint64) string {
	if len(users) == 0 {
		return ""
	}
	return page.URL(path, page.OnlyParam, page.RangesOf(users).String())
}

// LackingOf returns the button that creates the missing cards or links of users, and opens their printout at path.
func LackingOf(path string, users []uint64) Lacking {
	return Lacking{Count: len(users), Action: onlyPath(path, users)}
}

// LackingHere is like LackingOf, for the printout that r requests. The button of a narrowed printout keeps all its
// people. So a retry after an interruption also prints the cards or slips that the first attempt has made.
func LackingHere(r *page.Request, path string, users []uint64) Lacking {
	button := LackingOf(path, users)
	if only := r.LongParam(page.OnlyParam); only != "" && len(users) > 0 {
		button.Action = page.URL(path, page.OnlyParam, only)
	}
	return button
}

// CountOmitted returns how many people a narrowed page omits, among those whom the whole page would print.
func CountOmitted(tx *access.Scope, sel people.Selection, isPrinted func(attendance.User) bool) (n int, _ error) {
	keeps := sel.Keeps
	if keeps == nil {
		return 0, nil
	}
	sel.Keeps = func(id uint64) bool { return !keeps(id) }
	omitted, err := sel.Read(tx)
	if err != nil {
		return 0, err
	}

	for _, g := range omitted {
		for _, u := range g.People {
			if isPrinted(u) {
				n++
			}
		}
	}
	return n, nil
}

// PrintoutOf describes the printout of a selection. ofGroup is the route for one group, and ofAll for all groups.
func PrintoutOf(
	tx *access.Scope, sel people.Selection, groups []people.Coming, ofGroup, ofAll string,
) (p Printout, err error) {
	p = Printout{ID: sel.Group, Only: sel.User, Path: ofAll, IsPart: sel.Keeps != nil || sel.Picked != nil}
	if sel.Group != 0 {
		p.Name, p.Path = groups[0].Name, paths.WithID(ofGroup, sel.Group)
		return p, nil
	}
	if sel.Picked != nil {
		return p, nil
	}

	// The printout of all groups misses pupils who are in no group, so count them for a warning.
	classless, err := people.WithoutClass(tx)
	if err != nil {
		return p, err
	}
	printed := IDsIn(groups)
	for _, u := range classless {
		if len(tx.GroupsOf(u.ID, store.Member)) == 0 && !slices.Contains(printed, u.ID) {
			p.Classless++
		}
	}
	return p, nil
}

// ChooseGroups splits a long printout into parts of at most page.MaxPerPart people, and returns the groups in the
// chosen part. A group that exceeds one part continues in the next.
func ChooseGroups(
	choice page.PartChoice, groups []people.Coming, path string, params ...string,
) ([]people.Coming, ui.PrintParts) {
	var pieces []people.Coming
	for _, g := range groups {
		for users := range slices.Chunk(g.People, page.MaxPerPart) {
			g.People = users
			pieces = append(pieces, g)
		}
	}
	describe := func(g people.Coming) page.PrintSection { return page.PrintSection{Name: g.Name, Size: len(g.People)} }
	return page.ChoosePart(choice, pieces, describe, path, params...)
}

// IDsIn returns the ids of the people in some groups, in ascending order.
func IDsIn(groups []people.Coming) (ids []uint64) {
	for _, g := range groups {
		for _, u := range g.People {
			ids = append(ids, u.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
