package pages

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file selects the people on a printout of cards or of slips with guardians' secret links: one person, one group,
// or the whole school. A printout is "narrowed" if onlyParam limits it to some of those people.

// onlyParam limits a printout to some users. The button that creates missing cards or links lists their users in this
// parameter. So the resulting page shows the same people, even if the form is submitted twice.
const onlyParam = "only"

// readSelection returns the people whom the path and the query name. A path without a group stands for all groups.
func readSelection(r *request) (sel people.Selection, err error) {
	if r.Var("id") != "" {
		if sel.Group, err = r.PathID(); err != nil {
			return sel, err
		}
		sel.User = r.query.ID("user_id")
	}

	if ranges := r.readRanges(onlyParam); ranges != nil {
		sel.Keeps = ranges.has
	}
	return sel, r.query.Done()
}

// onlyPath returns the URL of a printout that is limited to users, or "" if users is empty.
func onlyPath(path string, users []uint64) string {
	if len(users) == 0 {
		return ""
	}
	return address(path, onlyParam, rangesOf(users).String())
}

// lacking returns the button that creates the missing cards or links of users, and opens their printout at path.
func lacking(path string, users []uint64) ui.Lacking {
	return ui.Lacking{Count: len(users), Action: onlyPath(path, users)}
}

// lackingHere is like lacking, for the printout that r requests. The button of a narrowed printout keeps all its
// people. So a retry after an interruption also prints the cards or slips that the first attempt has made.
func lackingHere(r *request, path string, users []uint64) ui.Lacking {
	button := lacking(path, users)
	if only := r.longParam(onlyParam); only != "" && len(users) > 0 {
		button.Action = address(path, onlyParam, only)
	}
	return button
}

// countOmitted returns how many people a narrowed page omits, among those whom the whole page would print.
func countOmitted(tx *access.Scope, sel people.Selection, isPrinted func(attendance.User) bool) (n int, _ error) {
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

// printoutOf describes the printout of a selection. ofGroup is the route for one group, and ofAll for all groups.
func printoutOf(
	tx *access.Scope, sel people.Selection, groups []people.Coming, ofGroup, ofAll string,
) (p ui.Printout, err error) {
	p = ui.Printout{ID: sel.Group, Only: sel.User, Path: ofAll, IsPart: sel.Keeps != nil || sel.Picked != nil}
	if sel.Group != 0 {
		p.Name, p.Path = groups[0].Name, pathOf(ofGroup, sel.Group)
		return p, nil
	}
	if sel.Picked != nil {
		return p, nil
	}

	// The printout of all groups misses pupils who are in no group, so count them for a warning.
	classless, err := people.WithoutClass(tx.ReadTx, tx.Today())
	if err != nil {
		return p, err
	}
	printed := idsIn(groups)
	for _, u := range classless {
		if len(tx.GroupsOf(u.ID, store.Member)) == 0 && !slices.Contains(printed, u.ID) {
			p.Classless++
		}
	}
	return p, nil
}

// chooseGroups splits a long printout into parts of at most maxPerPart people, and returns the groups in the chosen
// part. A group that exceeds one part continues in the next.
func chooseGroups(
	choice partChoice, groups []people.Coming, path string, params ...string,
) ([]people.Coming, ui.PrintParts) {
	var pieces []people.Coming
	for _, g := range groups {
		for users := range slices.Chunk(g.People, maxPerPart) {
			g.People = users
			pieces = append(pieces, g)
		}
	}
	describe := func(g people.Coming) section { return section{g.Name, len(g.People)} }
	return choosePart(choice, pieces, describe, path, params...)
}
