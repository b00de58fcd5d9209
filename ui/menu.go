package ui

// AdminMenu is the page that links all pages of administrators.
type AdminMenu struct {
	Groups []MenuGroup
	Steps  Steps // empty unless the school is being set up
}

// MenuGroup is a part of AdminMenu. Its key selects the text menu.KEY and the icon.
type MenuGroup struct {
	Key         string
	Items       []HubItem
	Diagnostics []HubItem // folded
}
