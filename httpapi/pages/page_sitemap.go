package pages

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/ui"
)

// These menu items also appear on a teacher's Me page.
var (
	dashboardItem = ui.HubItem{Key: "dashboard", Href: "/dashboard", Icon: "grid"}
	riskItem      = ui.HubItem{Key: "risk", Href: atRiskPath, Icon: "risk"}
	reviewsItem   = ui.HubItem{Key: "reviews", Href: reviewsPath, Icon: "bell"}
	recordsItem   = ui.HubItem{Key: "records", Href: recordsPath, Icon: "list"}
	journalItem   = ui.HubItem{Key: "lessons", Href: teachingJournalPath, Icon: "book"}
)

// The Servers page has another name in a school with a single server.
var (
	clusterItem  = ui.HubItem{Key: "cluster", Href: clusterPath, Icon: "server"}
	singlePCItem = ui.HubItem{Key: "pc", Href: clusterPath, Icon: "server"}
)

// siteMap lists all pages of the administrator's menus, in order. It determines the menus, the active navigation tab,
// the tabs of a page and the back link. A URL that it does not list belongs to the first menu.
var siteMap = []menuSection{
	{menu: adminTab, key: "today", pages: []menuPage{
		{item: dashboardItem},
		{item: ui.HubItem{Key: "desk", Href: deskPath, Icon: "desk"}},
	}},
	{menu: adminTab, key: "reports", pages: []menuPage{
		{item: riskItem},
		{item: ui.HubItem{Key: "timesheets", Href: timesheetsPath, Icon: "clock"}},
		{item: journalItem},
		{item: recordsItem, tabs: []pageTab{
			{key: "records", path: recordsPath, isForTeachers: true, isFromHome: true},
			{key: "doubts", path: doubtsPath, isForTeachers: true, isFromHome: true},
			{key: "reviews", path: reviewsPath, isForTeachers: true, isFromHome: true},
		}},
	}},

	{menu: dataTab, key: "people", pages: []menuPage{
		{
			item:  ui.HubItem{Key: "people", Href: peoplePath, Icon: "me"},
			parts: []string{importPath, importsPath, cardsPath, barcodesPath},
		},
		{item: ui.HubItem{Key: "groups", Href: groupsPath, Icon: "class"}, parts: []string{allLinksPath}},
		{item: ui.HubItem{Key: "duties", Href: dutiesPath, Icon: "desk"}},
	}},
	{menu: dataTab, key: "year", pages: []menuPage{
		{
			item:  ui.HubItem{Key: "time", Href: timePath, Icon: "clock"},
			parts: []string{schedulePath, hoursPath, bellsPath, calendarPath},
		},
		{item: ui.HubItem{Key: "promotion", Href: promotionPath, Icon: "stairs"}},
	}},

	{menu: settingsTab, key: "school", pages: []menuPage{
		{
			item:  ui.HubItem{Key: "profile", Href: paramsPath, Icon: "school"},
			parts: []string{firstDayPath, letterheadPath, placesPath, limitsPath},
		},
		{item: ui.HubItem{Key: "gateway", Href: gatewayPath, Icon: "chat"}},
		{
			item:  ui.HubItem{Key: "tokens", Href: tokensPath, Icon: "devices"},
			parts: []string{machinesPath, machineFilesPath},
		},
		{item: ui.HubItem{Key: "access", Href: accessPath, Icon: "globe"}, parts: []string{addressPath, fromHomePath}},
	}},
	{menu: settingsTab, key: "server", pages: []menuPage{
		{item: clusterItem, parts: []string{serversPath}, tabs: []pageTab{
			{key: "live", path: clusterPath, isForTeachers: true},
			{key: "replicas", path: replicasPath},
			{key: "queue", path: queuePath, isForClusters: true},
			{key: "online", path: onlinePath, isForTeachers: true, isFromHome: true, isForClusters: true},
			{key: "clock", path: clockPath},
		}},
		{item: ui.HubItem{Key: "backups", Href: backupsPath, Icon: "download"}, parts: []string{restoredPath}},
		{item: ui.HubItem{Key: "audit", Href: auditPath, Icon: "list"}, tabs: []pageTab{
			{key: "changes", path: auditPath},
			{key: "refused", path: journalPath},
		}},
	}},
	{menu: settingsTab, key: "diagnostics", pages: []menuPage{
		{item: ui.HubItem{Key: "export", Href: exportPath, Icon: "database"}, parts: []string{"/api/docs"}},
	}},
}

// menuSection is a list of pages in a menu. Its key selects the text menu.KEY.
type menuSection struct {
	menu  ui.NavItem
	key   string
	pages []menuPage
}

// menuPage is a row of a menu, with the URL paths that belong to it. Each path includes the paths below it.
type menuPage struct {
	item  ui.HubItem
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

// isBelow reports whether a path is top, or lies below it.
func isBelow(path, top string) bool {
	return strings.HasPrefix(path+"/", strings.TrimSuffix(top, "/")+"/")
}

func (p menuPage) hasPart(path string) bool {
	return slices.ContainsFunc(p.parts, func(part string) bool { return isBelow(path, part) })
}

func (p menuPage) hasTab(path string) bool {
	return slices.ContainsFunc(p.tabs, func(t pageTab) bool { return isBelow(path, t.path) })
}

// named returns the page's row with the name that it has at this school.
func (p menuPage) named(isSinglePC bool) ui.HubItem {
	if p.item == clusterItem && isSinglePC {
		return singlePCItem
	}
	return p.item
}

// locate returns the menu and the page to which a path belongs. The page is zero if the site map lacks the path.
func locate(path string) (ui.NavItem, menuPage) {
	for _, section := range siteMap {
		for _, p := range section.pages {
			if isBelow(path, p.item.Href) || p.hasTab(path) || p.hasPart(path) {
				return section.menu, p
			}
		}
	}
	return adminTab, menuPage{}
}

// placeIn sets a frame's back link if path is a subpage, and its header tabs if path is a tab. It includes only the
// tabs that the user may open, and sets no tabs if only one remains. hidden lists the paths of features that the school
// does not use. The current tab is always included.
func placeIn(f *ui.Frame, path string, hidden []string) {
	_, p := locate(path)
	item := p.named(f.IsSinglePC)
	if p.hasPart(path) && f.Admin() {
		f.Parent = ui.NavItem{Key: item.Key, Href: item.Href}
	}
	if !p.hasTab(path) {
		return
	}

	var tabs ui.Tabs
	for _, t := range p.tabs {
		if isBelow(path, t.path) {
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

// menuOf returns the sections of a menu.
func menuOf(menu ui.NavItem, isSinglePC bool) (groups []ui.MenuGroup) {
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
