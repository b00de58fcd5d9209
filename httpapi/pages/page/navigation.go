package page

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file chooses a user's navigation tabs, and the tab to highlight. A teacher's tabs depend on her classes and her
// duties. A duty is an assigned role, such as principal, counsellor, or today's front desk, which receives late pupils.

// maxTabs is how many tabs fit a phone.
const maxTabs = 4

// TodayTab and the other tabs are the items from which a user's navigation is chosen.
var (
	TodayTab     = ui.NavItem{Key: "today", Href: "/"}
	deskTab      = ui.NavItem{Key: "desk", Href: paths.Desk}
	riskTab      = ui.NavItem{Key: "risk", Href: paths.AtRisk}
	DashboardTab = ui.NavItem{Key: "dashboard", Href: "/dashboard"}
	StaffTab     = ui.NavItem{Key: "staff", Href: paths.Timesheets}
	RecapTab     = ui.NavItem{Key: "recap", Href: paths.Recap}
	JournalTab   = ui.NavItem{Key: "lessons", Href: paths.TeachingJournal}
	meTab        = ui.NavItem{Key: "me", Href: paths.Me}
	AdminTab     = ui.NavItem{Key: "admin", Href: paths.Admin}
	DataTab      = ui.NavItem{Key: "data", Href: paths.Data}
	SettingsTab  = ui.NavItem{Key: "settings", Href: paths.Settings}
)

// Navigation contains the default tabs of each role.
var Navigation = map[attendance.Role][]ui.NavItem{
	attendance.Student: {{Key: "home", Href: "/"}, {Key: "history", Href: paths.History}, meTab},
	attendance.Teacher: {TodayTab, meTab},
	attendance.Admin:   {AdminTab, DataTab, RecapTab, SettingsTab},
}

// desksOf returns the links to the main pages of a teacher's responsibilities at the time now. In order, these are the
// front desk, the principal's dashboard or else the counsellor's list of pupils at risk, and the teacher's first class.
func desksOf(tx structure.Reader, u attendance.User, now attendance.Millis) (desks []ui.NavItem, err error) {
	duties, err := access.DutiesAt(tx, u, now)
	if err != nil {
		return nil, err
	}
	if duties.Has(attendance.FrontDeskDuty) {
		desks = append(desks, deskTab)
	}
	if duties.Has(attendance.PrincipalDuty) {
		desks = append(desks, DashboardTab)
	} else if duties.Has(attendance.CounsellorDuty) {
		desks = append(desks, riskTab)
	}
	groups := slices.Concat(tx.GroupsOf(u.ID, store.Responsible), duties.ActingClasses())
	if len(groups) > 0 && u.Role == attendance.Teacher {
		desks = append(desks, ui.NavItem{Key: "class", Href: paths.Class(groups[0])})
	}
	return desks, nil
}

// WorkOf returns the links to the pages on which a teacher works at the time now, in the order in which they get a tab.
// The recap (the attendance report) is included for a teacher who is or was in charge of a group, who replaces a
// class's homeroom teacher, or who sees the whole school.
func WorkOf(tx structure.Reader, u attendance.User, now attendance.Millis) ([]ui.NavItem, error) {
	desks, err := desksOf(tx, u, now)
	if err != nil {
		return nil, err
	}
	groups, err := tx.MembershipsOf(u.ID)
	if err != nil {
		return nil, err
	}

	work := slices.Concat([]ui.NavItem{TodayTab}, desks)
	// The principal starts on the dashboard instead of the Today page, and also gets the staff's timesheets.
	if i := slices.Index(desks, DashboardTab); i >= 0 {
		work = slices.Concat([]ui.NavItem{DashboardTab}, desks[:i], desks[i+1:], []ui.NavItem{StaffTab})
	}
	wasInCharge := slices.ContainsFunc(groups, func(m store.Membership) bool { return m.Part == store.Responsible })
	seesSchool := slices.Contains(desks, DashboardTab) || slices.Contains(desks, riskTab)
	hasClass := slices.ContainsFunc(desks, func(desk ui.NavItem) bool { return desk.Key == "class" })
	if wasInCharge || hasClass || seesSchool {
		work = append(work, RecapTab)
	}
	// The teaching journal lists recorded lessons. It is offered once the school has entered its bell times.
	hasJournal := !u.NonTeaching || seesSchool || len(tx.GroupsOf(u.ID, store.Responsible)) > 0
	if hasJournal && tx.ItemVersion(access.BellsItem) != 0 {
		work = append(work, JournalTab)
	}
	work = slices.DeleteFunc(work, func(tab ui.NavItem) bool { return !IsOffered(tx, tab.Href) })
	return work, nil
}

// TabsOf returns the tabs of a teacher. The last tab lists the pages without a tab of their own.
func TabsOf(work []ui.NavItem) []ui.NavItem {
	return slices.Concat(work[:min(len(work), maxTabs-1)], []ui.NavItem{meTab})
}

// tabOf returns the navigation tab to highlight for a page, or the zero value for none. key names the tab that the page
// asks for. If the user lacks that tab, tabOf returns the tab of the menu that leads to the page.
func tabOf(f ui.Frame, key, path string) ui.NavItem {
	if key == "" || len(f.Nav) == 0 {
		return ui.NavItem{}
	}
	// Pages about today belong to the user's first tab, and so does a teacher's own check-in page (home).
	if key == TodayTab.Key || key == "home" && f.Nav[0] == TodayTab {
		return f.Nav[0]
	}

	i := slices.IndexFunc(f.Nav, func(tab ui.NavItem) bool { return tab.Key == key })
	switch {
	case i >= 0 && f.Nav[i] != AdminTab: // All admin pages ask for AdminTab, so the site map decides.
		return f.Nav[i]
	case key == riskTab.Key && f.Nav[0] == DashboardTab: // The overview leads to the pupils at risk.
		return DashboardTab
	// An administrator's page belongs to the menu that lists it, unless it is a personal page.
	case f.Admin() && !slices.Contains([]string{"me", "home", "history", "account"}, key):
		menu, _ := Locate(path)
		return menu
	}
	return meTab
}
