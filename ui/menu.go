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

// menuTexts are the texts of AdminMenu.
var menuTexts = map[string][2]string{
	"menu.today":       {"Hari ini", "Today"},
	"menu.people":      {"Warga sekolah", "People"},
	"menu.school":      {"Sekolah", "School"},
	"menu.devices":     {"Perangkat", "Devices"},
	"menu.server":      {"Server", "Server"},
	"menu.diagnostics": {"Untuk teknisi", "For technicians"},

	"params.advanced":      {"Lanjutan", "Advanced"},
	"params.advanced.hint": {"Untuk teknisi. Sekolah jarang perlu mengubahnya.", "For technicians. A school seldom needs to change these."},

	"hub.cluster":   {"Keadaan server", "State of the servers"},
	"about.cluster": {"Server mana yang berjalan, dan berapa yang boleh mati.", "Which servers run, and how many may fail."},
}
