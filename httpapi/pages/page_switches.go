package pages

import (
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// pageSwitches has the pages that the menus and tabs of the staff offer only while a switch is on.
var pageSwitches = map[string]settings.Switch{
	doubtsPath: settings.Gate, checkInPath: settings.StaffAttendance, timesheetsPath: settings.StaffAttendance,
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

// unoffered returns the addresses that the school's switches take out of the menus and tabs.
func unoffered(tx *store.ReadTx) []string {
	paths := slices.Collect(maps.Keys(pageSwitches))
	return slices.DeleteFunc(paths, func(path string) bool { return isOffered(tx, path) })
}
