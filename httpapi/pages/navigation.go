package pages

import (
	"cmp"
	"net/http"
	"slices"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/school/machines"
	"hadir/store"
	"hadir/ui"
)

// navigation has the links that all users of a role have. The last one of staff leads to all other pages.
var navigation = map[attendance.Role][]ui.NavItem{
	attendance.Student: {{Key: "home", Href: "/"}, {Key: "history", Href: historyPath}, {Key: "account", Href: accountPath}},
	attendance.Teacher: {{Key: "home", Href: "/"}, {Key: "more", Href: morePath}},
	attendance.Admin: {
		{Key: "home", Href: "/"}, {Key: "history", Href: historyPath}, {Key: "dashboard", Href: "/dashboard"},
		{Key: "cluster", Href: "/cluster"}, {Key: "admin", Href: adminPath},
	},
}

// desksOf returns the links to the desks that a teacher has at a time, the most specific first.
func desksOf(tx *store.ReadTx, u attendance.User, now attendance.Millis) (desks []ui.NavItem, err error) {
	post, err := access.PostOf(tx, u, now)
	if post.Has(attendance.FrontDeskDuty) {
		desks = append(desks, ui.NavItem{Key: "desk", Href: deskPath})
	}
	if post.Has(attendance.PrincipalDuty) {
		desks = append(desks, ui.NavItem{Key: "dashboard", Href: "/dashboard"})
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

// more links the pages of a teacher that the navigation lacks.
func (s *Site) more(r *auth.Request) error {
	keepLang(r)
	return s.screen(r, http.StatusOK, "more", ui.Hub{Key: "more", Items: []ui.HubItem{
		{Key: "history", Href: historyPath}, {Key: "dashboard", Href: "/dashboard"}, {Key: "records", Href: recordsPath},
		{Key: "reviews", Href: reviewsPath}, {Key: "doubts", Href: doubtsPath}, {Key: "online", Href: onlinePath},
		{Key: "account", Href: accountPath},
	}})
}

// adminPage is a page in the menu of administrators.
type adminPage struct {
	key    string // of its texts hub.KEY and about.KEY
	path   string
	routes func(*Site) []auth.Route // nil if Site.Routes lists them
}

// adminPages is the menu of administrators, in its order.
var adminPages = []adminPage{
	{key: "desk", path: deskPath},
	{key: "recap", path: recapPath},
	{key: "records", path: recordsPath},
	{key: "reviews", path: reviewsPath},
	{key: "doubts", path: doubtsPath},
	{key: "people", path: peoplePath},
	{key: "groups", path: groupsPath},
	{key: "import", path: importPath},
	{key: "cards", path: cardsPath},
	{key: "machines", path: machinesPath},
	placesPage,
	{key: "promotion", path: promotionPath},
	schedulePage,
	calendarPage,
	dutiesPage,
	{key: "audit", path: auditPath},
	{key: "journal", path: journalPath},
	{key: "params", path: paramsPath},
	{key: "tokens", path: tokensPath},
	{key: "queue", path: queuePath},
	{key: "export", path: exportPath},
	{key: "online", path: onlinePath},
	{key: "account", path: accountPath},
}

// adminMenu returns the items of adminPages. counts has the numbers that some of them show, by key.
func adminMenu(counts map[string]ui.HubItem) (menu []ui.HubItem) {
	for _, p := range adminPages {
		item := counts[p.key]
		item.Key, item.Href = p.key, p.path
		menu = append(menu, item)
	}
	return menu
}

// admin links all pages for administrators.
func (s *Site) admin(r *auth.Request) error {
	q := query(r)
	how := latest(r, q)
	if err := q.Done(); err != nil {
		return err
	}
	d := ui.Hub{Key: "admin"}
	_, err := r.Read(how, func(tx *access.Scope) error {
		m := tx.Meta()
		open, next, err := checkin.Reviews(tx, 0, store.MaxPage, false)
		machines, errMachines := machines.All(tx.ReadTx)
		var lines uint64
		for _, m := range machines {
			lines += m.Waiting
		}
		d.Items = adminMenu(map[string]ui.HubItem{
			"records":  {Count: m.Records, Counted: true},
			"reviews":  {Count: uint64(len(open)), Counted: true, Urgent: len(open) > 0 || next != 0, More: next != 0},
			"people":   {Count: m.Users, Counted: true},
			"groups":   {Count: m.Groups, Counted: true},
			"machines": {Count: lines, Counted: lines > 0, Urgent: lines > 0},
			"audit":    {Count: m.Seq, Counted: true},
		})
		return cmp.Or(err, errMachines)
	})
	if err != nil {
		return err
	}
	return s.screen(r, http.StatusOK, "admin", d)
}
