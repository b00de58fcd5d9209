package presstest

import (
	"bytes"
	"net/url"

	"golang.org/x/net/html"
)

// Router knows the routes of a site. If a [Site] implements it, the crawl also checks the offers that it skips.
type Router interface {
	// HasRoute reports whether the site serves a method at a path.
	HasRoute(method, path string) bool
}

// Unrouted returns the offers of a page that lack a route. It sends no request.
//
// An empty href refers to the page itself. So on the response to POST /people/move, it offers GET /people/move.
func Unrouted(router Router, page *url.URL, body []byte) ([]Fault, error) {
	doc, err := html.ParseWithOptions(bytes.NewReader(body), html.ParseOptionEnableScripting(false))
	if err != nil {
		return nil, err
	}
	offers, err := offersOf(page, doc, nil, false)
	if err != nil {
		return nil, err
	}
	return unrouted(router, offers, make(map[string]bool)), nil
}

// unrouted returns a fault for each offer without a route. It skips the targets in checked, and adds the others.
func unrouted(router Router, offers []offer, checked map[string]bool) (faults []Fault) {
	for _, o := range offers {
		target := o.method + " " + o.url.Path
		if !checked[target] && !router.HasRoute(o.method, o.url.Path) {
			faults = append(faults, Fault{Page: o.page.RequestURI(), Offer: o.String(), Text: "no route"})
		}
		checked[target] = true
	}
	return faults
}
