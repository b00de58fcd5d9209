package pages

import (
	"cmp"
	"slices"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/store"
	"hadir/ui"
)

// navigation has the links that all users of a role have. The last one of staff leads to all other pages.
var navigation = map[attendance.Role][]ui.NavItem{
	attendance.Student: {{Key: "home", Href: "/"}, {Key: "history", Href: historyPath}, {Key: "account", Href: accountPath}},
	attendance.Teacher: {{Key: "home", Href: "/"}, {Key: "more", Href: morePath}},
	attendance.Admin: {
		{Key: "home", Href: checkInPath}, {Key: "history", Href: historyPath}, {Key: "dashboard", Href: "/dashboard"},
		{Key: "cluster", Href: "/cluster"}, {Key: "admin", Href: adminPath},
	},
}

var riskItem = ui.NavItem{Key: "risk", Href: atRiskPath}

// desksOf returns the links to the desks that a teacher has at a time, the most specific first.
func desksOf(tx *store.ReadTx, u attendance.User, now attendance.Millis) (desks []ui.NavItem, err error) {
	duties, err := access.DutiesAt(tx, u, now)
	if duties.Has(attendance.FrontDeskDuty) {
		desks = append(desks, ui.NavItem{Key: "desk", Href: deskPath})
	}
	if duties.Has(attendance.CounsellorDuty) && !duties.Has(attendance.PrincipalDuty) {
		desks = append(desks, riskItem)
	}
	if duties.Has(attendance.PrincipalDuty) || duties.Has(attendance.CounsellorDuty) {
		desks = append(desks, ui.NavItem{Key: "dashboard", Href: "/dashboard"})
	}
	if duties.Has(attendance.PrincipalDuty) {
		desks = append(desks, riskItem)
	}
	if groups := tx.GroupsOf(u.ID, store.Responsible); len(groups) > 0 && u.Role == attendance.Teacher {
		desks = append(desks, ui.NavItem{Key: "class", Href: classPath(groups[0])})
	}
	return desks, err
}

// navigationOf returns the links of a teacher at a time. The recap is for those who have, or had, something in it.
func navigationOf(tx *store.ReadTx, u attendance.User, now attendance.Millis) ([]ui.NavItem, error) {
	desks, errDesks := desksOf(tx, u, now)
	groups, err := tx.MembershipsOf(u.ID)
	nav := slices.Concat(desks, navigation[attendance.Teacher])
	if slices.ContainsFunc(groups, func(m store.Membership) bool { return m.Part == store.Responsible }) ||
		slices.ContainsFunc(desks, func(item ui.NavItem) bool { return item.Key == "dashboard" }) {
		nav = slices.Insert(nav, len(nav)-1, ui.NavItem{Key: "recap", Href: recapPath})
	}
	return nav, cmp.Or(errDesks, err)
}

// activeItem returns the key of a page's item in the navigation. A page without its own belongs to the last one.
func activeItem(nav []ui.NavItem, key string) string {
	if key == "" || len(nav) == 0 || slices.ContainsFunc(nav, func(item ui.NavItem) bool { return item.Key == key }) {
		return key
	}
	return nav[len(nav)-1].Key
}

// readMore links the pages of a teacher that the navigation lacks.
func readMore(_ *request, d *ui.Hub) error {
	*d = ui.Hub{Key: "more", Items: []ui.HubItem{
		{Key: "history", Href: historyPath}, {Key: "timesheets", Href: timesheetsPath},
		{Key: "dashboard", Href: "/dashboard"}, {Key: "records", Href: recordsPath},
		{Key: "reviews", Href: reviewsPath}, {Key: "doubts", Href: doubtsPath}, {Key: "online", Href: onlinePath},
		{Key: "risk", Href: atRiskPath}, {Key: "account", Href: accountPath},
	}}
	return nil
}
