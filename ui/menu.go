package ui

// AdminMenu is the page that links all pages of administrators.
type AdminMenu struct {
	Groups []MenuGroup
	Steps  Steps // empty unless the school is being set up
	Untold Untold
}

// MenuGroup is a part of AdminMenu. Its key selects the text menu.KEY and the icon.
type MenuGroup struct {
	Key         string
	Items       []HubItem
	Diagnostics []HubItem // folded
}

// Hub is a page of links to the pages that the navigation lacks.
type Hub struct {
	Key   string // of its item in the navigation
	Items []HubItem
}

// HubItem is one link of the hub. Its key selects the texts.
type HubItem struct {
	Key, Href string
	Count     uint64
	Counted   bool // show Count
	Urgent    bool // an admin should look at it
	More      bool // the search for Count stopped at its limit
}
