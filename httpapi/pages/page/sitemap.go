package page

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/ui"
)

// These menu items also appear on a teacher's Me page.
var (
	DashboardItem = ui.HubItem{Key: "dashboard", Href: "/dashboard", Icon: "grid"}
	RiskItem      = ui.HubItem{Key: "risk", Href: paths.AtRisk, Icon: "risk"}
	ReviewsItem   = ui.HubItem{Key: "reviews", Href: paths.Reviews, Icon: "bell"}
	RecordsItem   = ui.HubItem{Key: "records", Href: paths.Records, Icon: "list"}
	JournalItem   = ui.HubItem{Key: "lessons", Href: paths.TeachingJournal, Icon: "book"}
)

// The Servers page has another name in a school with a single server.
var (
	clusterItem  = ui.HubItem{Key: "cluster", Href: paths.Cluster, Icon: "server"}
	singlePCItem = ui.HubItem{Key: "pc", Href: paths.Cluster, Icon: "server"}
)

// siteMap lists all pages of the administrator's menus, in order. It determines the menus, the active navigation tab,
// the tabs of a page and the back link. A URL that it does not list belongs to the first menu.
var siteMap = []menuSection{
	{menu: AdminTab, key: "today", pages: []MenuPage{
		{Item: DashboardItem},
		{Item: ui.HubItem{Key: "desk", Href: paths.Desk, Icon: "desk"}},
	}},
	{menu: AdminTab, key: "reports", pages: []MenuPage{
		{Item: RiskItem},
		{Item: ui.HubItem{Key: "timesheets", Href: paths.Timesheets, Icon: "clock"}},
		{Item: JournalItem},
		{Item: RecordsItem, tabs: []pageTab{
			{key: "records", path: paths.Records, isForTeachers: true, isFromHome: true},
			{key: "doubts", path: paths.Doubts, isForTeachers: true, isFromHome: true},
			{key: "reviews", path: paths.Reviews, isForTeachers: true, isFromHome: true},
		}},
	}},

	{menu: DataTab, key: "people", pages: []MenuPage{
		{
			Item:  ui.HubItem{Key: "people", Href: paths.People, Icon: "me"},
			parts: []string{paths.Import, paths.Imports, paths.Cards, paths.Barcodes},
		},
		{Item: ui.HubItem{Key: "groups", Href: paths.Groups, Icon: "class"}, parts: []string{paths.AllLinks}},
		{Item: ui.HubItem{Key: "duties", Href: paths.Duties, Icon: "desk"}},
	}},
	{menu: DataTab, key: "year", pages: []MenuPage{
		{
			Item:  ui.HubItem{Key: "time", Href: paths.Time, Icon: "clock"},
			parts: []string{paths.Schedule, paths.Hours, paths.Bells, paths.Calendar},
		},
		{Item: ui.HubItem{Key: "promotion", Href: paths.Promotion, Icon: "stairs"}},
	}},

	{menu: SettingsTab, key: "school", pages: []MenuPage{
		{
			Item:  ui.HubItem{Key: "profile", Href: paths.Params, Icon: "school"},
			parts: []string{paths.FirstDay, paths.Letterhead, paths.Places, paths.Limits},
		},
		{Item: ui.HubItem{Key: "gateway", Href: paths.Gateway, Icon: "chat"}},
		{
			Item:  ui.HubItem{Key: "tokens", Href: paths.Tokens, Icon: "devices"},
			parts: []string{paths.Machines, paths.MachineFiles},
		},
		{
			Item:  ui.HubItem{Key: "access", Href: paths.Access, Icon: "globe"},
			parts: []string{paths.Address, paths.FromHome},
		},
	}},
	{menu: SettingsTab, key: "server", pages: []MenuPage{
		{Item: clusterItem, parts: []string{paths.Servers}, tabs: []pageTab{
			{key: "live", path: paths.Cluster, isForTeachers: true},
			{key: "replicas", path: paths.Replicas},
			{key: "queue", path: paths.Queue, isForClusters: true},
			{key: "online", path: paths.Online, isForTeachers: true, isFromHome: true, isForClusters: true},
			{key: "clock", path: paths.Clock},
		}},
		{Item: ui.HubItem{Key: "backups", Href: paths.Backups, Icon: "download"}, parts: []string{paths.Restored}},
		{Item: ui.HubItem{Key: "audit", Href: paths.Audit, Icon: "list"}, tabs: []pageTab{
			{key: "changes", path: paths.Audit},
			{key: "refused", path: paths.Journal},
		}},
	}},
	{menu: SettingsTab, key: "diagnostics", pages: []MenuPage{
		{Item: ui.HubItem{Key: "export", Href: paths.Export, Icon: "database"}, parts: []string{"/api/docs"}},
	}},
}

// menuSection is a list of pages in a menu. Its key selects the text menu.KEY.
type menuSection struct {
	menu  ui.NavItem
	key   string
	pages []MenuPage
}

// MenuPage is a row of a menu, with the URL paths that belong to it. Each path includes the paths below it.
type MenuPage struct {
	Item  ui.HubItem
	tabs  []pageTab // the tabs in the page's header
	parts []string  // subpages, which the page's buttons open and which link back to it
}

// pageTab is a tab in the header of a page. Its key selects the text pagetab.KEY.
type pageTab struct {
	key, path     string
	isForTeachers bool // teachers may open it, besides administrators
	isFromHome    bool // it is also served outside the school's network
	isForClusters bool // the tab is hidden in a school with a single server
}

// IsBelow reports whether a path is top, or lies below it.
func IsBelow(path, top string) bool {
	return strings.HasPrefix(path+"/", strings.TrimSuffix(top, "/")+"/")
}

func (p MenuPage) hasPart(path string) bool {
	return slices.ContainsFunc(p.parts, func(part string) bool { return IsBelow(path, part) })
}

func (p MenuPage) hasTab(path string) bool {
	return slices.ContainsFunc(p.tabs, func(t pageTab) bool { return IsBelow(path, t.path) })
}

// named returns the page's row with the name that it has at this school.
func (p MenuPage) named(isSinglePC bool) ui.HubItem {
	if p.Item == clusterItem && isSinglePC {
		return singlePCItem
	}
	return p.Item
}

// Locate returns the menu and the page to which a path belongs. The page is zero if the site map lacks the path.
func Locate(path string) (ui.NavItem, MenuPage) {
	for _, section := range siteMap {
		for _, p := range section.pages {
			if IsBelow(path, p.Item.Href) || p.hasTab(path) || p.hasPart(path) {
				return section.menu, p
			}
		}
	}
	return AdminTab, MenuPage{}
}

// placeIn sets a frame's back link if path is a subpage, and its header tabs if path is a tab. It includes only the
// tabs that the user may open, and sets no tabs if only one remains. hidden lists the paths of features that the school
// does not use. The current tab is always included.
func placeIn(f *ui.Frame, path string, hidden []string) {
	_, p := Locate(path)
	item := p.named(f.IsSinglePC)
	if p.hasPart(path) && f.Admin() {
		f.Parent = ui.NavItem{Key: item.Key, Href: item.Href}
	}
	if !p.hasTab(path) {
		return
	}

	var tabs ui.Tabs
	for _, t := range p.tabs {
		if IsBelow(path, t.path) {
			tabs.Current = t.key
		}
		mayOpen := (t.isForTeachers || f.Admin()) && (t.isFromHome || !f.IsOutside)
		isHidden := slices.Contains(hidden, t.path) || (t.isForClusters && f.IsSinglePC)
		if tabs.Current == t.key || mayOpen && !isHidden {
			tabs.Items = append(tabs.Items, ui.NavItem{Key: t.key, Href: t.path})
		}
	}
	if len(tabs.Items) > 1 {
		f.Tabs, f.TabsOf = tabs, item.Key
	}
}

// MenuOf returns the sections of a menu.
func MenuOf(menu ui.NavItem, isSinglePC bool) (groups []ui.MenuGroup) {
	for _, section := range siteMap {
		if section.menu != menu {
			continue
		}
		group := ui.MenuGroup{Key: section.key}
		for _, p := range section.pages {
			group.Items = append(group.Items, p.named(isSinglePC))
		}
		groups = append(groups, group)
	}
	return groups
}
