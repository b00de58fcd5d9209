package promises_test

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// cookiesOf returns the cookies of a response as a browser sends them.
func cookiesOf(r response) string {
	var pairs []string
	for _, c := range (&http.Response{Header: r.header}).Cookies() {
		pairs = append(pairs, c.Name+"="+c.Value)
	}
	return strings.Join(pairs, "; ")
}

// browser signs in with the form, and returns the cookies.
func (s *site) browser(email, password string) string {
	form := url.Values{"login": {email}, "email": {email}, "password": {password}} // 0.1.0 reads email.
	return cookiesOf(s.call(newRequest("POST /sign-in", form, atPage(""))))
}

// adminBrowser signs the administrator in with the form, and returns the cookies.
func (s *site) adminBrowser() string { return s.browser(harness.AdminEmail, harness.AdminPassword) }

// open requests a page and follows redirects.
func (s *site) open(path, cookie string) (r response, root *html.Node) {
	const maxRedirects = 5
	for range maxRedirects {
		r = s.call(newRequest("GET "+path, nil, atPage(cookie)))
		if path = r.header.Get("Location"); path == "" {
			break
		}
	}
	root, err := html.Parse(bytes.NewReader(r.raw))
	must(s.t, err)
	return r, root
}

func attribute(n *html.Node, name string) (value string, ok bool) {
	i := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
	if i < 0 {
		return "", false
	}
	return n.Attr[i].Val, true
}

// The pages with settings. An older binary has only the first.
const (
	settingsPath   = "/admin/params"
	letterheadPath = "/admin/letterhead"
	barcodesPath   = "/admin/barcodes"
	fromHomePath   = "/admin/home"
)

// submit sends a form, which must be accepted.
func (s *site) submit(path, cookie string, form url.Values) response {
	s.t.Helper()
	r := s.call(newRequest("POST "+path, form, atPage(cookie)))
	if r.status != http.StatusSeeOther {
		s.t.Fatalf("%s refuses %v: %s", path, form, r)
	}
	return r
}

// settingsForm returns what a browser would send for the form of a page with settings.
func (s *site) settingsForm(path, cookie string) url.Values {
	_, root := s.open(path, cookie)
	values := url.Values{}
	for form := range root.Descendants() {
		if action, _ := attribute(form, "action"); action != path {
			continue
		}
		for n := range form.Descendants() {
			value, _ := attribute(n, "value")
			kind, _ := attribute(n, "type")
			_, checked := attribute(n, "checked")
			name, _ := attribute(n, "name")
			if n.Data == "input" && (checked || kind != "checkbox" && kind != "radio") {
				values.Set(name, value)
			}
			if _, selected := attribute(n, "selected"); selected {
				name, _ = attribute(n.Parent, "name")
				values.Set(name, value)
			}
		}
	}
	return values
}

// saveSettings changes the given settings, skipping any that the binary lacks.
func (s *site) saveSettings(changes map[string]string) {
	cookie := s.adminBrowser()
	form := s.settingsForm(settingsPath, cookie)
	for name, value := range changes {
		if form.Has(name) {
			form.Set(name, value)
		}
	}
	form.Set("step", "apply")
	s.submit(settingsPath, cookie, form)
}

// settings returns the settings, which only their pages show.
func (s *site) settings() object {
	all, cookie := object{}, s.adminBrowser()
	for _, path := range []string{settingsPath, letterheadPath, barcodesPath, fromHomePath} {
		for name, values := range s.settingsForm(path, cookie) {
			all[name] = values[0]
		}
	}
	if _, ok := all["counts_from"]; !ok { // From 0.8.0 on, the first day that counts has a form of its own.
		all["counts_from"] = s.settingsForm("/admin/first-day", cookie).Get("counts_from")
	}
	return without(all, "key", "seen")
}

// page is an address that a user may have bookmarked or printed.
type page struct {
	role, path, media string
	words             []string // that a print must keep
}

// unlinked are the pages that no link leads to.
var unlinked = []string{"/wall", "/kiosk", "/gate", "/offline", "/api/docs", "/manifest.webmanifest"}

var (
	// printed matches the pages that schools print.
	printed = regexp.MustCompile(`^/recap|/slip|^/desk/inside|^/groups/\d+(/links)?$|^/admin/cards/\d+/print$`)
	// dataWord matches the data on them: names, lessons, and fingerprints of closed months.
	dataWord = regexp.MustCompile(strings.Join([]string{
		schoolName, `Student \d+`, "Ani 李", clerkName, "Class 1", subject, topic,
		`\b[0-9a-f]{4}([ -]?[0-9a-f]{4}){2,}\b`,
	}, "|"))
)

func wordsOf(root *html.Node) (words []string) {
	for n := range root.Descendants() {
		if n.Type == html.TextNode {
			words = append(words, dataWord.FindAllString(n.Data, -1)...)
		}
	}
	return words
}

// isQueuedPupil reports whether a name belongs to a pupil who checks in only while there is no quorum.
func isQueuedPupil(name string) bool {
	for n := firstQueued; n < students; n++ {
		if name == fmt.Sprint("Student ", n) {
			return true
		}
	}
	return false
}

// crawl follows the links as each role, and returns one page of each kind.
func (s *school) crawl() (pages []page) {
	for role, cookie := range s.browsers {
		seen := map[string]bool{}
		waiting := slices.Concat([]string{"/", s.printedRecap()}, s.prints, unlinked)
		for ; len(waiting) > 0; waiting = waiting[1:] {
			path := waiting[0]
			kind := kindOfPage(path)
			if kind == "" || seen[kind] {
				continue
			}
			seen[kind] = true
			r, root := s.open(path, cookie)
			if !r.ok() {
				continue
			}

			p := page{role: role, path: path, media: r.media}
			if printed.MatchString(path) || slices.Contains(s.prints, path) {
				p.words = wordsOf(root)
			}
			if strings.HasPrefix(path, "/recap/absentees") { // The upgraded nodes decide the queued arrivals.
				p.words = slices.DeleteFunc(p.words, isQueuedPupil)
			}
			pages = append(pages, p)
			for n := range root.Descendants() {
				if link, ok := attribute(n, "href"); ok && n.Data == "a" {
					waiting = append(waiting, link)
				}
			}
		}
	}
	return pages
}

// kindOfPage returns the same text for links that differ only in ids, values or language. It returns "" for links
// that lead to no page of this node.
func kindOfPage(link string) string {
	u, err := url.Parse(link)
	if err != nil || u.Host != "" || !strings.HasPrefix(u.Path, "/") || strings.HasPrefix(u.Path, prefix) {
		return ""
	}
	query := u.Query()
	query.Del("lang")
	return digits.ReplaceAllString(u.Path, "N") + "?" + strings.Join(slices.Sorted(maps.Keys(query)), "&")
}

// comparePages opens each page of the release, with the cookie from before the upgrade.
func (g *guard) comparePages() {
	s := g.school
	for _, p := range s.stored.pages {
		r, root := s.open(p.path, s.browsers[p.role])
		if !r.ok() || r.media != p.media {
			g.add(programs, "the page %s of the %s was %s, is %d %s", p.path, p.role, p.media, r.status, r.media)
			continue
		}
		words := wordsOf(root)
		for _, word := range p.words {
			if !slices.Contains(words, word) {
				g.add(storage, "the page %s of the %s lacks %q", p.path, p.role, word)
			}
		}
	}
}

// compareBrowsers checks that the cookies of the release still keep each role signed in.
func (g *guard) compareBrowsers() {
	for role, cookie := range g.school.browsers {
		if r := g.school.call(newRequest("GET "+prefix+"/session", nil, atPage(cookie))); !r.ok() {
			g.add(storage, "upgrade: the cookie of the %s gets %s", role, r)
		}
	}
}

// printedRecap returns the address of the closed month.
func (s *school) printedRecap() string {
	return fmt.Sprintf("/recap?group_id=%d&month=%.7s", s.class, s.lastMonth(1))
}
