package pages

import (
	"cmp"
	"errors"
	"slices"

	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/school/machines"
	"hadir/school/site/checklist"
	"hadir/store"
	"hadir/ui"
)

const (
	adminPath = "/admin"
	morePath  = "/more"
)

func (s *Site) hubRoutes() []auth.Route {
	return []auth.Route{
		get(adminPath, access.Admins, newPage(s, "admin", s.readMenu).show),
		get(morePath, access.Staff, newPage(s, "more", readMore).show),
	}
}

// adminPage is a page in the menu of administrators.
type adminPage struct {
	key  string // of its texts hub.KEY and about.KEY
	path string
}

// adminGroup is a part of that menu.
type adminGroup struct {
	key         string // of its text menu.KEY, and of its icon
	pages       []adminPage
	diagnostics []adminPage // folded, because a school seldom needs them
}

// adminMenu returns the menu of administrators, in its order.
func adminMenu() []adminGroup {
	return []adminGroup{
		{key: "today", pages: []adminPage{
			{key: "desk", path: deskPath},
			{key: "untaken", path: untakenPath},
			{key: "reviews", path: reviewsPath},
			{key: "doubts", path: doubtsPath},
			{key: "records", path: recordsPath},
			{key: "recap", path: recapPath},
			{key: "risk", path: atRiskPath},
			{key: "timesheets", path: timesheetsPath},
		}},
		{key: "people", pages: []adminPage{
			{key: "people", path: peoplePath},
			{key: "groups", path: groupsPath},
			{key: "import", path: importPath},
			{key: "duties", path: dutiesPath},
			{key: "promotion", path: promotionPath},
			{key: "account", path: accountPath},
		}},
		{key: "school", pages: []adminPage{
			{key: "schedule", path: schedulePath},
			{key: "hours", path: hoursPath},
			{key: "calendar", path: calendarPath},
			{key: "places", path: placesPath},
			{key: "letterhead", path: letterheadPath},
			{key: "limits", path: limitsPath},
			{key: "gateway", path: gatewayPath},
			{key: "params", path: paramsPath},
			{key: "checklist", path: checklistPath},
		}},
		{key: "devices", pages: []adminPage{
			{key: "tokens", path: tokensPath},
			{key: "cards", path: cardsPath},
			{key: "machines", path: machinesPath},
		}},
		{key: "server", pages: []adminPage{
			{key: "cluster", path: "/cluster"},
			{key: "addserver", path: addServerPath},
			{key: "backups", path: backupsPath},
			{key: "address", path: addressPath},
			{key: "clock", path: clockPath},
		}, diagnostics: []adminPage{
			{key: "audit", path: auditPath},
			{key: "journal", path: journalPath},
			{key: "queue", path: queuePath},
			{key: "export", path: exportPath},
			{key: "online", path: onlinePath},
		}},
	}
}

// readMenu links all pages for administrators.
func (s *Site) readMenu(r *request, d *ui.AdminMenu) error {
	t := s.newTellings(r)
	err := r.readState(func(tx *access.Scope) error {
		counts, err := s.menuCounts(tx)
		if err != nil {
			return err
		}
		for _, g := range adminMenu() {
			if !checklist.HasGate(tx.ReadTx) {
				g.pages = slices.DeleteFunc(g.pages, func(p adminPage) bool { return p.path == cardsPath })
			}
			d.Groups = append(d.Groups, ui.MenuGroup{
				Key: g.key, Items: menuItems(g.pages, counts), Diagnostics: menuItems(g.diagnostics, counts),
			})
		}
		if s.Operator.Demo == nil {
			d.Steps, err = s.readSteps(tx)
		}
		return errors.Join(err, s.readOwnTellings(tx, t))
	})

	t.complete()
	d.Untold = t.untold(0, "")
	return err
}

// menuCounts returns the numbers that some items of the menu show, by key.
func (s *Site) menuCounts(tx *access.Scope) (map[string]ui.HubItem, error) {
	m := tx.Meta()
	open, next, err := checkin.Reviews(tx, 0, store.MaxPage, false)
	all, errMachines := machines.All(tx.ReadTx)
	var lines uint64
	for _, machine := range all {
		lines += machine.Waiting
	}
	requests, errRequests := s.Requests.CountOpen(tx)
	waiting := len(open)+requests > 0 || next != 0
	return map[string]ui.HubItem{
		"records":  {Count: m.Records, Counted: true},
		"reviews":  {Count: uint64(len(open) + requests), Counted: true, Urgent: waiting, More: next != 0},
		"people":   {Count: m.Users, Counted: true},
		"groups":   {Count: m.Groups, Counted: true},
		"machines": {Count: lines, Counted: lines > 0, Urgent: lines > 0},
		"audit":    {Count: m.Seq, Counted: true},
	}, cmp.Or(err, errMachines, errRequests)
}

func menuItems(pages []adminPage, counts map[string]ui.HubItem) (items []ui.HubItem) {
	for _, p := range pages {
		item := counts[p.key]
		item.Key, item.Href = p.key, p.path
		items = append(items, item)
	}
	return items
}
