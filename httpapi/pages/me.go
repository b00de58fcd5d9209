package pages

import (
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
	"github.com/hadir-school/hadir/ui/guide"
)

func (s *Site) meRoutes() []auth.Route {
	p := page.New(s.Site, "me", readMe)
	return []auth.Route{page.Get(paths.Me, access.SignedIn.About(access.Self), p.Show).FromHome()}
}

// readMe reads the Me page, a menu with the user's own attendance and account. For a teacher, it also lists the work
// pages that have no tab.
func readMe(r *page.Request, d *Me) error {
	if r.Kind() != access.Student {
		own := page.URL(paths.Timesheets, "user_id", strconv.FormatUint(r.User.ID, 10))
		d.Groups = append(d.Groups, ui.MenuGroup{Key: "own", Items: []ui.HubItem{
			{Key: "checkin", Href: paths.CheckIn, Icon: "home"},
			{Key: "sick", Href: paths.SickReport, Icon: "fever"},
			{Key: "history", Href: paths.History, Icon: "calendar"},
			{Key: "timesheet", Href: own, Icon: "clock"},
		}})
	}

	err := r.ReadState(func(tx *access.Scope) error {
		page.DropUnoffered(tx, d.Groups)
		if r.Kind() != access.Teacher {
			return nil
		}
		// work lists the pages for the teacher's responsibilities, with the start page first.
		work, err := page.WorkOf(tx, r.User, attendance.MillisOf(r.Began))
		if err != nil {
			return err
		}
		items := workWithoutTab(work)
		if !settings.Gate.IsOn(tx) {
			if items, err = withoutGatePages(tx, items); err != nil {
				return err
			}
		}
		if tx.HasOwnLessons() && work[0] != page.TodayTab {
			items = slices.Insert(items, 0, ui.HubItem{Key: "teaching", Href: paths.Teaching, Icon: "book"})
		}
		if len(items) > 0 {
			d.Groups = append(d.Groups, ui.MenuGroup{Key: "work", Items: items})
		}
		return nil
	})

	d.Groups = append(d.Groups, ui.MenuGroup{Key: "account", Items: []ui.HubItem{
		{Key: "account", Href: paths.Account, Icon: "lock"},
		{Key: "guide", Href: guide.Path, Icon: "book"},
	}})
	return err
}

// withoutGatePages removes the pages that a teacher does not need in a school without a gate, where pupils do not check
// in on arrival. The reviews stay while a check-in awaits review. The dashboard stays for a teacher who heads several
// groups. A teacher who sees the whole school keeps the dashboard and the list of check-ins.
func withoutGatePages(tx *access.Scope, items []ui.HubItem) ([]ui.HubItem, error) {
	reviews, _, err := checkin.Reviews(tx, 0, 1, false)
	if err != nil {
		return nil, err
	}

	var unused []ui.HubItem
	seesSchool := tx.ToView(tx.Today().Only()).Everyone()
	if !seesSchool {
		unused = append(unused, page.RecordsItem)
	}
	if len(reviews) == 0 {
		unused = append(unused, page.ReviewsItem)
	}
	if len(tx.HeadedGroups()) <= 1 && !seesSchool {
		unused = append(unused, page.DashboardItem)
	}
	return slices.DeleteFunc(items, func(x ui.HubItem) bool { return slices.Contains(unused, x) }), nil
}

// workWithoutTab returns the pages of a teacher that the tabs lack. The lists about other people would be empty for a
// teacher without a group or a duty.
func workWithoutTab(work []ui.NavItem) (items []ui.HubItem) {
	for _, w := range work {
		switch {
		case w.Key == "class":
			items = append(items, ui.HubItem{Key: "class", Href: w.Href, Icon: "class"})
		case w == page.StaffTab:
			items = append(items, ui.HubItem{Key: "timesheets", Href: w.Href, Icon: "clock"})
		case w == page.RecapTab:
			items = append(items, ui.HubItem{Key: "recap", Href: w.Href, Icon: "recap"})
		case w == page.JournalTab:
			items = append(items, page.JournalItem)
		}
	}
	if slices.ContainsFunc(work, func(w ui.NavItem) bool { return w != page.TodayTab && w != page.JournalTab }) {
		items = append(items, page.DashboardItem, page.RiskItem, page.ReviewsItem)
	}

	tabs := page.TabsOf(work)
	return slices.DeleteFunc(append(items, page.RecordsItem), func(item ui.HubItem) bool {
		return slices.ContainsFunc(tabs, func(tab ui.NavItem) bool { return tab.Href == item.Href })
	})
}
