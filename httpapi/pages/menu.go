package pages

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

const (
	adminPath    = "/admin"
	dataPath     = "/admin/data"
	settingsPath = "/admin/settings"
)

func (s *Site) menuRoutes() (routes []auth.Route) {
	for _, m := range adminMenus() {
		read := func(r *request, d *ui.AdminMenu) error { return s.readMenu(r, m, d) }
		routes = append(routes, get(m.tab.Href, access.Admins, newPage(s, m.tab.Key, read).show))
	}
	return routes
}

// Teachers have these pages, too.
var (
	dashboardItem = ui.HubItem{Key: "dashboard", Href: "/dashboard", Icon: "grid"}
	riskItem      = ui.HubItem{Key: "risk", Href: atRiskPath, Icon: "risk"}
	reviewsItem   = ui.HubItem{Key: "reviews", Href: reviewsPath, Icon: "bell"}
	doubtsItem    = ui.HubItem{Key: "doubts", Href: doubtsPath, Icon: "find"}
	recordsItem   = ui.HubItem{Key: "records", Href: recordsPath, Icon: "list"}
	journalItem   = ui.HubItem{Key: "lessons", Href: teachingJournalPath, Icon: "book"}
)

// The page of the servers has another name on a single PC.
var (
	clusterItem  = ui.HubItem{Key: "cluster", Href: clusterPath, Icon: "server"}
	singlePCItem = ui.HubItem{Key: "pc", Href: clusterPath, Icon: "server"}
)

// adminMenu is a tab of administrators, with the pages to which it leads.
type adminMenu struct {
	tab    ui.NavItem
	groups []ui.MenuGroup
}

// adminMenus returns the tabs of administrators that only list pages, in their order.
func adminMenus() []adminMenu {
	return []adminMenu{
		{dataTab, []ui.MenuGroup{
			{Key: "people", Items: []ui.HubItem{
				{Key: "people", Href: peoplePath, Icon: "me"},
				{Key: "groups", Href: groupsPath, Icon: "class"},
				{Key: "import", Href: importPath, Icon: "upload"},
				{Key: "cards", Href: cardsPath, Icon: "card"},
				{Key: "duties", Href: dutiesPath, Icon: "desk"},
			}},
			{Key: "year", Items: []ui.HubItem{
				{Key: "schedule", Href: schedulePath, Icon: "clock"},
				{Key: "hours", Href: hoursPath, Icon: "history"},
				{Key: "bells", Href: bellsPath, Icon: "bell"},
				{Key: "calendar", Href: calendarPath, Icon: "calendar"},
				{Key: "promotion", Href: promotionPath, Icon: "stairs"},
			}},
		}},
		{settingsTab, []ui.MenuGroup{
			{Key: "school", Items: []ui.HubItem{
				{Key: "params", Href: paramsPath, Icon: "settings"},
				{Key: "letterhead", Href: letterheadPath, Icon: "school"},
				{Key: "gateway", Href: gatewayPath, Icon: "chat"},
				{Key: "home", Href: fromHomePath, Icon: "globe"},
				{Key: "places", Href: placesPath, Icon: "pin"},
				{Key: "limits", Href: limitsPath, Icon: "risk"},
				{Key: "checklist", Href: checklistPath, Icon: "tick"},
			}},
			{Key: "devices", Items: []ui.HubItem{
				{Key: "tokens", Href: tokensPath, Icon: "devices"},
				{Key: "machines", Href: machinesPath, Icon: "waiting"},
			}},
			{Key: "server", Items: []ui.HubItem{
				clusterItem,
				{Key: "addserver", Href: addServerPath, Icon: "plus"},
				{Key: "backups", Href: backupsPath, Icon: "download"},
				{Key: "address", Href: addressPath, Icon: "lock"},
			}},
			{Key: "diagnostics", Items: []ui.HubItem{
				{Key: "audit", Href: auditPath, Icon: "list"},
				{Key: "journal", Href: journalPath, Icon: "cross"},
				{Key: "export", Href: exportPath, Icon: "duplicate"},
				{Key: "api", Href: "/api/docs", Icon: "book"},
			}},
		}},
	}
}

// adminTabOf returns the tab whose menu has a page, or a page above it. All others belong to the first tab.
func adminTabOf(path string) ui.NavItem {
	if ui.IsServerTab(path) {
		path = clusterPath
	}
	leadsThere := func(item ui.HubItem) bool { return strings.HasPrefix(path+"/", item.Href+"/") }
	for _, m := range adminMenus() {
		for _, g := range m.groups {
			if slices.ContainsFunc(g.Items, leadsThere) {
				return m.tab
			}
		}
	}
	return adminTab
}

// pageSwitches has the pages that the menus and tabs of the staff offer only while a switch is on.
var pageSwitches = map[string]settings.Switch{
	cardsPath: settings.Gate, checkInPath: settings.StaffAttendance, timesheetsPath: settings.StaffAttendance,
}

// isOffered reports whether the school's switches leave a link in the menus. Its address opens in any case.
func isOffered(tx *store.ReadTx, href string) bool {
	path, _, _ := strings.Cut(href, "?")
	s, depends := pageSwitches[path]
	return !depends || s.IsOn(tx)
}

// dropUnoffered removes from some menus the links that are not offered.
func dropUnoffered(tx *store.ReadTx, groups []ui.MenuGroup) {
	for i := range groups {
		groups[i].Items = slices.DeleteFunc(groups[i].Items, func(x ui.HubItem) bool { return !isOffered(tx, x.Href) })
	}
}

// readMenu links the pages of a tab.
func (s *Site) readMenu(r *request, m adminMenu, d *ui.AdminMenu) error {
	d.Key = m.tab.Key
	isSinglePC := s.isSinglePC(s.Node.Status())
	return r.readState(func(tx *access.Scope) error {
		counts, err := menuCounts(tx)
		if err != nil {
			return err
		}

		for _, g := range m.groups {
			shown := ui.MenuGroup{Key: g.Key}
			for _, item := range g.Items {
				if item == clusterItem && isSinglePC {
					item = singlePCItem
				}
				item.Count, item.Urgent = counts[item.Href].Count, counts[item.Href].Urgent
				if isOffered(tx.ReadTx, item.Href) {
					shown.Items = append(shown.Items, item)
				}
			}
			d.Groups = append(d.Groups, shown)
		}
		return nil
	})
}

// menuCounts returns the numbers that some items of the menus show, by path.
func menuCounts(tx *access.Scope) (map[string]ui.HubItem, error) {
	m := tx.Meta()
	all, err := machines.All(tx.ReadTx)
	var lines uint64
	for _, machine := range all {
		lines += machine.Waiting
	}
	return map[string]ui.HubItem{
		peoplePath:   {Count: m.Users},
		groupsPath:   {Count: m.Groups},
		machinesPath: {Count: lines, Urgent: lines > 0},
	}, err
}
