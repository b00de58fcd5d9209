package ui

// AdminMenu is a tab of administrators that lists pages.
type AdminMenu struct {
	Key    string // of the tab
	Groups []MenuGroup
}

// Me is the page with a user's own matters, and with the pages that the tabs lack.
type Me struct{ Groups []MenuGroup }

// MenuGroup is a list of links. Its key selects the text menu.KEY.
type MenuGroup struct {
	Key   string
	Items []HubItem
}

// HubItem is one link of a menu. Its key selects the texts hub.KEY and about.KEY.
type HubItem struct {
	Key, Href, Icon string
	Condition       Condition
	Count           uint64 // of what waits there
	More            bool   // the search for Count stopped at its limit
}
