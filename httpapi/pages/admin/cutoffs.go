package admin

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// maxEarlyCutOffs limits the rows on the home page. Through the API, every person could have an early cut-off.
const maxEarlyCutOffs = 5

// readEarlyCutOffs returns the current and future hours with an early cut-off, so that the home page can warn about
// them. The cut-off is the time from which a missing person counts as absent. It is early if an arrival would still be
// on time: for example, a cut-off at 08:05 with a start at 08:00 and a tolerance of 10 minutes. Such hours come from
// the API, or from the forms of release 0.7.0 and earlier.
func readEarlyCutOffs(tx *access.Scope) (d EarlyCutOffs, _ error) {
	today := tx.Today()
	site, errSite := tx.SiteFacts(today.Onwards())
	entries, errEntries := facts.ReadEntries(tx)
	groups, errGroups := tx.AllGroups()
	if err := cmp.Or(errSite, errEntries, errGroups); err != nil {
		return d, err
	}
	users, err := usersWithHours(tx, entries)
	if err != nil {
		return d, err
	}

	// add adds a row if the week has an early cut-off, and reports whether it has. addFirst adds at most one row for a
	// series of weekly hours.
	add := func(link ui.Link, since attendance.Day, week attendance.Week) bool {
		h, ok := facts.EarlyCutOff(week)
		if ok {
			hours := schoolday.HoursView([]attendance.Hours{h})[0]
			d.Rows = append(d.Rows, EarlyCutOff{Link: link, Since: max(since, today).Time(), Hours: hours})
		}
		return ok
	}
	addFirst := func(link ui.Link, terms []facts.WeeklyHours) {
		for _, term := range terms {
			if add(link, term.Since, term.Week) {
				return
			}
		}
	}

	// Check the calendar's special hours, the school's weekly hours, and the own hours of groups and people.
	for _, f := range site.Entered {
		if special, ok := f.Content.(attendance.SpecialDay); ok && special.Last >= today {
			add(ui.Link{Name: special.Name, Href: calendarEntryOf(f.ID)}, special.First, special.Week())
		}
	}
	addFirst(ui.Link{Href: paths.Schedule}, facts.WeeklyHoursFrom(&site, today))
	addOwner := func(o facts.Owner, name string) {
		addFirst(ui.Link{Name: name, Href: ownHoursOf(o)}, entries.Of(o).WeeklyHoursFrom(today))
	}
	for _, g := range groups {
		addOwner(facts.Owner{GroupID: g.ID}, g.Name)
	}
	for _, u := range users {
		addOwner(facts.Owner{UserID: u.ID}, u.Name)
	}

	d.More = max(0, len(d.Rows)-maxEarlyCutOffs)
	d.Rows = d.Rows[:len(d.Rows)-d.More]
	return d, nil
}
