package admin

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's list of all people, with its search and filters. A "lack" is something that a
// person is missing: a class, a guardian's phone number or a card.

// peopleParams are the filters of the list of people. Its forms pass them on, so that the user returns to the same
// filtered list.
var peopleParams = []string{"q", "role", "active", "class", "lacks"}

// idsParam limits the list of people to some page.IDRanges, such as the people whom an import has created.
const idsParam = "ids"

// peopleFilter returns the request's peopleParams and idsParam as name-value pairs. lack replaces the value of "lacks",
// the filter for people who have no class, phone number or card.
func peopleFilter(r *page.Request, lack string) (pairs []string) {
	for _, name := range peopleParams {
		value := r.Params.Text(name)
		if name == "lacks" {
			value = lack
		}
		pairs = append(pairs, name, value)
	}
	return append(pairs, idsParam, r.LongParam(idsParam))
}

// filtered returns a path with the filters of the list of people.
func filtered(r *page.Request, path string) string {
	return page.URL(path, peopleFilter(r, r.Params.Text("lacks"))...)
}

// readDirectoryFilter reads peopleParams and idsParam. ids is the normal form of the latter.
func readDirectoryFilter(r *page.Request) (filter people.DirectoryFilter, ids string) {
	filter = people.ReadDirectoryFilter(r.Params)
	if ranges := r.ReadRanges(idsParam); ranges != nil {
		filter.HasID, ids = ranges.Has, ranges.String()
	}
	return filter, ids
}

// downloadPeople returns all pages of the list of people as a workbook.
func downloadPeople(r *page.Request) (page.Attachment, error) {
	filter, _ := readDirectoryFilter(r)
	var list roster.Download
	if err := r.ReadState(func(tx *access.Scope) (err error) {
		list, err = roster.ReadDownload(tx, filter)
		return err
	}); err != nil {
		return page.Attachment{}, err
	}

	lang := page.LangOf(r.Request)
	return r.Workbook(list.Filename(lang, sheet.XLSX), list.Table(lang))
}

// readPeople reads a page of the list of people.
func readPeople(r *page.Request, d *People) error {
	filter, ids := readDirectoryFilter(r)
	d.IDs, d.File = ids, filtered(r, paths.PeopleFile)
	d.Role, d.Active = r.Params.Text("role"), r.Params.Text("active")
	d.Query = r.Params.Text("q")

	same := peopleFilter(r, string(filter.Lack))
	// After an invalid selection, the list stays on its page.
	d.Action = page.URL(paths.Selection, append([]string{"cursor", r.Params.Text("cursor")}, same...)...)
	return r.ReadList(&d.List, paths.People, same, func(tx *access.Scope, after uint64) (uint64, error) {
		list, errList := people.ReadDirectory(tx, filter, after, input.DefaultLimit)
		classes, err := classChoices(tx, fmt.Sprint(filter.Class))
		if err := cmp.Or(errList, err); err != nil {
			return 0, err
		}
		d.Classes, d.Total = classes, list.Total
		d.HasGate = settings.Gate.IsOn(tx)

		// Offer a filter button for each lack that occurs. The button of the active filter switches it off.
		for _, lack := range people.AllLacks() {
			chip := LackFilter{Lack: string(lack), Count: list.Lacks.Count(lack), IsOn: lack == filter.Lack}
			chip.Href = page.URL(paths.People, peopleFilter(r, chip.Lack)...)
			if chip.IsOn {
				chip.Href = page.URL(paths.People, peopleFilter(r, "")...)
			}
			if chip.Count > 0 {
				d.Lacks = append(d.Lacks, chip)
			}
		}

		for _, u := range list.Users {
			row, err := readPersonRow(tx, u, list.Lacks)
			if err != nil {
				return 0, err
			}
			row.IsPicked = d.Values.Has(fmt.Sprint("pick.", u.ID))
			d.Rows = append(d.Rows, row)
		}
		return list.Next, addToday(tx, d.Rows)
	})
}

// classChoices returns the options of a field that selects a class. chosen is the id of the selected class.
func classChoices(tx *access.Scope, chosen string) (all []ui.Choice, _ error) {
	classes, err := people.Classes(tx)
	if err != nil {
		return nil, err
	}
	for _, g := range classes {
		all = append(all, ui.Choice{ID: g.ID, Name: g.Name, Picked: fmt.Sprint(g.ID) == chosen})
	}
	return all, nil
}

// readPersonRow returns a person's row. Its number is the first that exists of the school's pupil number (NIS), the
// national pupil number (NISN), the staff number (NIP) and the login.
func readPersonRow(tx *access.Scope, u attendance.User, lacks people.Lacks) (PersonRow, error) {
	u = u.WithoutPlaceholders()
	row := PersonRow{
		Person:  page.PersonView(schoolday.LabelledIfNumberless(tx, u)),
		Number:  cmp.Or(u.NIS, u.NISN, u.NIP, u.SignInName()),
		NoClass: lacks.Has(u.ID, people.NoClass), NoPhone: lacks.Has(u.ID, people.NoPhone),
		NoCard: lacks.Has(u.ID, people.NoCard),
	}
	groups, errGroups := people.Memberships(tx, u.ID)
	guardians, err := frontdesk.GuardiansView(tx, u.ID)
	if err := cmp.Or(errGroups, err); err != nil {
		return row, err
	}
	row.Guardians = slices.DeleteFunc(guardians, func(g ui.Guardian) bool { return g.Digits == "" })

	// Show the current and future classes. For a staff member without a class, show the other groups (departments).
	var departments []Membership
	for _, g := range slices.Backward(groups) {
		switch {
		case g.Archived || !g.Current && g.Since <= tx.Today():
			continue
		case g.Kind == attendance.Class:
			row.Groups = append(row.Groups, MembershipView(g))
		case u.Role != attendance.Student && g.As == people.MemberRole:
			departments = append(departments, MembershipView(g))
		}
	}
	if len(row.Groups) == 0 {
		row.Groups = departments
	}
	return row, nil
}

// addToday sets today's attendance code in the row of each active person.
func addToday(tx *access.Scope, rows []PersonRow) error {
	ids := make([]uint64, len(rows))
	for i, row := range rows {
		ids[i] = row.ID
	}
	members, err := register.ReadMembers(tx, ids)
	if err != nil {
		return err
	}
	for _, m := range members {
		rows[slices.Index(ids, m.ID)].Today = schoolday.TodayView(tx, m)
	}
	return nil
}
