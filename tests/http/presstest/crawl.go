package presstest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Site serves pages from a state that can be copied.
type Site interface {
	http.Handler
	// Fork calls f with a copy of the site. A request to the copy leaves the original as it is.
	Fork(f func(Site) error) error
}

// Visitor is a person or a device with a browser.
type Visitor struct {
	// Start has the URLs that the visitor opens without a link.
	Start   []string
	Cookies []*http.Cookie
	// Answers has what the visitor types into a blank field, by the field's name without its numbers. For a file
	// it has the content. A box that is named is ticked, and a list gets its first choice.
	Answers map[string]string
}

// Breadth bounds a crawl.
type Breadth struct {
	PerFamily int  // offers that are pressed
	Choices   bool // each form is also sent with the other choices of its lists and radio buttons
	OnlyLinks bool // no form is sent
	Refusals  bool // each kind of form must keep its values after a refusal; the site must be a Refuser
	Shown     bool // each form and its success message must show what the form saves; the site must be a Speller
	// Leaves has the prefixes of paths whose pages are opened, but whose offers are left alone.
	Leaves []string
}

// Fault is an offer that has ended in an error.
type Fault struct {
	Page   string // path and query of the page with the offer
	Offer  string // method, path and query, and the fields of a POST
	Status int    // 0 if a Router has found the fault
	Text   string // of the response
}

// Report is the result of a crawl.
type Report struct {
	Links, Forms int
	Refused      int // kinds of forms that were checked for Breadth.Refusals
	Faults       []Fault
	Unsent       []Button // that Breadth.OnlyLinks has left out
}

// Crawl presses what a site offers to a visitor. Its error means that a page cannot be read, or that the site cannot
// be copied.
func Crawl(ctx context.Context, site Site, v Visitor, breadth Breadth) (Report, error) {
	c := &crawler{Breadth: breadth, answers: v.Answers, seen: make(map[string]bool), taken: make(map[string]int)}
	if router, ok := site.(Router); ok {
		c.router, c.checked = router, make(map[string]bool)
	}
	if breadth.Shown {
		c.reported = make(map[string]bool)
	}

	var first []offer
	for _, start := range v.Start {
		to, err := url.Parse(start)
		if err != nil {
			return Report{}, err
		}
		first = append(first, offer{page: to, method: http.MethodGet, url: to})
	}

	b := browser{cookies: make(map[string]*http.Cookie)}
	b.keep(v.Cookies)
	err := c.exploreFork(ctx, site, b, first)
	return c.report, err
}

type crawler struct {
	Breadth
	answers map[string]string
	seen    map[string]bool // by identity
	taken   map[string]int  // by family
	router  Router          // nil unless the site implements it
	checked map[string]bool // by method and path
	report  Report

	reported map[string]bool // the faults of Breadth.Shown, by family and text
}

// exploreFork presses some offers in a fork of a site, and then all the links that they lead to. The forms that it
// finds come last, each in a fork of its own.
func (c *crawler) exploreFork(ctx context.Context, site Site, b browser, queue []offer) error {
	return site.Fork(func(fork Site) error {
		b := browser{site: fork, cookies: maps.Clone(b.cookies)}
		var posts []offer
		for ; len(queue) > 0; queue = queue[1:] {
			found, err := c.press(ctx, b, queue[0])
			if err != nil {
				return fmt.Errorf("%s: %w", queue[0], err)
			}
			if c.router != nil {
				c.report.Faults = append(c.report.Faults, unrouted(c.router, found, c.checked)...)
			}
			for _, o := range c.choose(found) {
				if o.method == http.MethodPost {
					posts = append(posts, o)
					continue
				}
				queue = append(queue, o)
			}
		}

		if c.OnlyLinks {
			for _, o := range posts {
				c.report.Unsent = append(c.report.Unsent, Button{o})
			}
			return nil
		}
		for _, o := range posts {
			if err := c.exploreFork(ctx, fork, b, []offer{o}); err != nil {
				return err
			}
			if err := c.checkRefusals(ctx, fork, b, o); err != nil {
				return fmt.Errorf("%s: %w", o, err)
			}
		}
		return nil
	})
}

// press takes an offer, judges the response, and returns the offers in it.
func (c *crawler) press(ctx context.Context, b browser, o offer) ([]offer, error) {
	if o.form == nil {
		c.report.Links++
	} else {
		c.report.Forms++
	}
	at, response, err := b.open(ctx, o)
	if err != nil {
		return nil, err
	}

	isAbove := func(prefix string) bool { return strings.HasPrefix(at.Path, prefix) }
	if response.Code == http.StatusOK && slices.ContainsFunc(c.Leaves, isAbove) {
		return nil, nil
	}

	var doc *html.Node
	if strings.HasPrefix(response.Header().Get("Content-Type"), "text/html") {
		doc, err = html.ParseWithOptions(response.Body, html.ParseOptionEnableScripting(false))
		if err != nil {
			return nil, err
		}
	}
	if isFault(o, response.Code, doc) {
		c.addFault(o, response.Code, gist(doc, response.Body.String()))
		return nil, nil
	}

	if doc == nil {
		return nil, nil
	}
	var part *url.URL
	if o.isPart {
		at, part = o.page, at
	}
	found, err := offersOf(at, doc, c.answers, c.Choices)
	for i := range found {
		found[i].part = part
	}
	if err != nil || !c.Shown {
		return found, err
	}
	return found, c.checkShown(b.site, o, at, doc, found)
}

func (c *crawler) addFault(o offer, status int, text string) {
	fault := Fault{Page: o.page.RequestURI(), Offer: o.String(), Status: status, Text: text}
	c.report.Faults = append(c.report.Faults, fault)
}

// choose returns the offers of a page that are worth pressing. One page gets about half of a family's share, so that
// other pages of its kind have their turn.
func (c *crawler) choose(found []offer) (chosen []offer) {
	var families []string
	members := make(map[string][]offer)
	for _, o := range found {
		family := o.family()
		if c.taken[family] == c.PerFamily {
			continue
		}
		if members[family] == nil {
			families = append(families, family)
		}
		members[family] = append(members[family], o)
	}

	for _, family := range families {
		limit := min(c.PerFamily, c.taken[family]+c.PerFamily/2+1)
		for _, o := range extremesFirst(members[family]) {
			if c.taken[family] == limit {
				break
			}
			if id := o.identity(); !c.seen[id] {
				c.seen[id] = true
				c.taken[family]++
				chosen = append(chosen, o)
			}
		}
	}
	return chosen
}

// extremesFirst puts the offer with the longest address and the last one before all offers.
func extremesFirst(offers []offer) []offer {
	longest := slices.MaxFunc(offers, func(a, b offer) int { return len(a.url.RawQuery) - len(b.url.RawQuery) })
	return append([]offer{longest, offers[len(offers)-1]}, offers...)
}
