package page

import (
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/ui"
)

// pageSwitches maps the path of an optional page to the school setting that enables it. The staff's menus and tabs link
// to the page only while that setting is on.
var pageSwitches = map[string]settings.Switch{
	paths.Doubts: settings.Gate, paths.CheckIn: settings.StaffAttendance, paths.Timesheets: settings.StaffAttendance,
}

// IsOffered reports whether the menus link to href under the school's settings. A page that is not offered can still be
// opened by its URL.
func IsOffered(tx structure.Reader, href string) bool {
	path, _, _ := strings.Cut(href, "?")
	s, depends := pageSwitches[path]
	return !depends || s.IsOn(tx)
}

// DropUnoffered removes from some menus the links that are not offered.
func DropUnoffered(tx structure.Reader, groups []ui.MenuGroup) {
	for i := range groups {
		groups[i].Items = slices.DeleteFunc(groups[i].Items, func(x ui.HubItem) bool { return !IsOffered(tx, x.Href) })
	}
}

// unoffered returns the paths of the pages whose setting is off.
func unoffered(tx structure.Reader) []string {
	paths := slices.Collect(maps.Keys(pageSwitches))
	return slices.DeleteFunc(paths, func(path string) bool { return IsOffered(tx, path) })
}
