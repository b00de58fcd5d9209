package main

import (
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/gorilla/mux"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/rest"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/site/admin"
)

var (
	variable = regexp.MustCompile(`\{(\w+)(?::([\w-]+)\|)?[^}]*\}`)
	link     = regexp.MustCompile(`(?:href|data-poll|data-sheet)="(/[^"#]*)`)
	number   = regexp.MustCompile(`\d+`)
)

const recordsPath = web.Prefix + "/attendances"

// routeTable has the routes that answer GET.
type routeTable struct {
	router *mux.Router
	paths  []string
}

// readRoutes returns the routes of this source tree. It leaves out the backup, which is a copy of the whole state.
func readRoutes() routeTable {
	operator := new(admin.Operator)
	site := pages.Site{Config: pages.Config{Operator: operator}}
	t := routeTable{router: mux.NewRouter()}
	for _, r := range slices.Concat(rest.New(rest.Config{Operator: operator}).Routes(), site.Routes()) {
		if r.Method == http.MethodGet && r.Path != web.Prefix+"/backup" {
			t.router.Path(r.Path).Name(r.Path)
			t.paths = append(t.paths, r.Path)
		}
	}
	return t
}

// addresses returns addresses for all routes. Their variables name the first thing of each kind, and the first teacher.
// A route of the API is also tried with a semester: of the school, of a class and of a pupil. The file of
// the records is tried with a month.
func (t routeTable) addresses(today attendance.Day, teacher uint64) (all []string) {
	days := fmt.Sprintf("?from=%s&to=%s", today-semester, today-1)
	all = append(all, fmt.Sprintf("%s?format=xlsx&from=%s&to=%s", recordsPath, today-30, today-1))
	for _, path := range t.paths {
		for _, id := range []uint64{1, teacher} {
			address := fill(path, id, today-1)
			all = append(all, address)
			if strings.HasPrefix(path, web.Prefix) {
				all = append(all, address+days, address+days+"&group_id=1", address+days+"&user_id=1")
			}
		}
	}
	return all
}

// fill replaces the variables of a path.
func fill(path string, id uint64, day attendance.Day) string {
	return variable.ReplaceAllStringFunc(path, func(v string) string {
		parts := variable.FindStringSubmatch(v)
		name, firstChoice := parts[1], parts[2]
		switch {
		case firstChoice != "":
			return firstChoice
		case name == "day" || name == "date":
			return day.String()
		}
		return fmt.Sprint(id)
	})
}

// kind returns the route of an address, and the form of its query: the names, and the values without their numbers.
// The route is "" for an address that has none, and for the file with the records of all years.
func (t routeTable) kind(address string) (route, query string) {
	u, err := url.Parse(address)
	var match mux.RouteMatch
	if err != nil || !t.router.Match(&http.Request{URL: u}, &match) {
		return "", ""
	}

	values := u.Query()
	if u.Path == recordsPath && values.Has("format") && !values.Has("from") && !values.Has("date") {
		return "", ""
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		query += "&" + name
		if !strings.Contains(values.Get(name), "/") { // A way back is another page's address.
			query += "=" + number.ReplaceAllString(values.Get(name), "N")
		}
	}
	return match.Route.GetName(), query
}

// linksOf returns the addresses to which a page leads.
func linksOf(page []byte) (all []string) {
	for _, m := range link.FindAllSubmatch(page, -1) {
		all = append(all, html.UnescapeString(string(m[1])))
	}
	return all
}
