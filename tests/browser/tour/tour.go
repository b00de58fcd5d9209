// Package tour discovers the site's pages by following links, so that tests and screenshots cover new pages
// automatically.
package tour

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// Page is a page of the site.
type Page struct {
	Path string
	Name string // the same for pages of one kind, such as groups-N for all groups
}

// maxPages bounds a walk. The site has about twenty kinds of pages.
const maxPages = 100

// links returns the targets of all links to pages of this site.
const links = `[...document.querySelectorAll("a[href]:not([inert] *)")].filter((a) => a.origin === location.origin && !a.hasAttribute("download")).map((a) => a.pathname + a.search)`

// Home returns the first page.
func Home() Page { return Page{"/", "home"} }

// Public returns the pages that are the same for all users. There may be no links to them.
func Public() []Page {
	return []Page{
		{"/api/docs", "api-docs"}, {"/wall", "wall"}, {"/offline", "offline"}, {"/kiosk", "kiosk"},
		{"/guide/desks", "guide"}, {"/no-such-page", "no-such-page"},
	}
}

// Walk opens the given pages, follows links from there to one page of each kind, and calls visit on
// each page. Public pages are left out unless they are given.
func Walk(p *chromium.Page, base string, visit func(Page) error, from ...Page) error {
	queue, seen := from, map[string]bool{}
	for _, page := range append(Public(), from...) {
		seen[page.Name] = true
	}
	for i := 0; i < len(queue); i++ {
		if i == maxPages {
			return fmt.Errorf("more than %d pages", maxPages)
		}
		found, err := visitPage(p, base, queue[i], visit)
		if err != nil {
			return err
		}
		for _, path := range found {
			if name := pageName(path); name != "" && !seen[name] {
				seen[name] = true
				queue = append(queue, Page{path, name})
			}
		}
	}
	return nil
}

func visitPage(p *chromium.Page, base string, page Page, visit func(Page) error) (found []string, err error) {
	if _, err := p.Open(base + page.Path); err != nil {
		return nil, err
	}
	if found, err = chromium.Eval[[]string](p, links); err != nil {
		return nil, err
	}
	return found, visit(page)
}

var number = regexp.MustCompile(`\d+`)

// pageName returns the name of a page, in which N replaces numbers. It ignores the query. Links
// that lead to no other page have no name.
func pageName(path string) string {
	u, err := url.Parse(path)
	if err != nil || u.Query().Has("lang") || strings.HasPrefix(u.Path, "/api/v1/") || strings.HasPrefix(u.Path, "/n/") {
		return ""
	}
	name := strings.Trim(u.Path, "/")
	if name == "" {
		return "home"
	}
	if strings.HasPrefix(name, "guide/") { // Its pages are of one kind.
		return "guide"
	}
	return strings.ReplaceAll(number.ReplaceAllString(name, "N"), "/", "-")
}
