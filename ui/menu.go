package ui

// AdminMenu is one of the administrator's navigation tabs. It lists pages.
type AdminMenu struct {
	// Key is the key of the tab's [NavItem].
	Key    string
	Groups []MenuGroup
}

// MenuGroup is a list of links. Its key selects the text menu.KEY.
type MenuGroup struct {
	Key   string
	Items []HubItem
}

// HubItem is one link of a menu. Its key selects the texts hub.KEY and about.KEY.
type HubItem struct {
	Key, Href, Icon string
	Condition       Condition
	Count           uint64 // how many items on that page need attention
	More            bool   // the search for Count stopped at its limit
}
