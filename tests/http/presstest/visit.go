package presstest

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Browser opens the pages that a test chooses. It runs no scripts, and follows no redirects.
type Browser struct{ browser }

// NewBrowser returns a browser with some cookies.
func NewBrowser(site http.Handler, cookies ...*http.Cookie) Browser {
	b := browser{site: site, cookies: make(map[string]*http.Cookie)}
	b.keep(cookies)
	return Browser{b}
}

// Open requests a page.
func (b Browser) Open(ctx context.Context, address string) (Page, error) {
	to, err := url.Parse(address)
	if err != nil {
		return Page{}, err
	}
	return b.load(ctx, offer{method: http.MethodGet, url: to})
}

// Press posts a form with the first button of a name. The usual button has the name "".
func (b Browser) Press(ctx context.Context, f Form, button string) (Page, error) {
	o, err := f.offer(button)
	if err != nil {
		return Page{}, err
	}
	return b.load(ctx, o)
}

func (b Browser) load(ctx context.Context, o offer) (Page, error) {
	response, err := b.send(ctx, o)
	if err != nil {
		return Page{}, err
	}
	doc, err := html.Parse(response.Body)
	return Page{Status: response.Code, Location: response.Header().Get("Location"), url: o.url, doc: doc}, err
}

// Page is a response.
type Page struct {
	Status   int
	Location string // of a redirect
	// IsRedirected reports whether [Browser.Visit] or [Browser.Submit] has followed a redirect.
	IsRedirected bool

	url *url.URL
	doc *html.Node
}

// Texts returns the text of each element with a tag, such as "section", or with that id.
func (p Page) Texts(tagOrID string) (all []string) {
	for n := range elements(p.doc) {
		if n.Data == tagOrID || attr(n, "id") == tagOrID {
			all = append(all, textOf(n))
		}
	}
	return all
}

// Form returns the first form that has a field or a button of a name.
func (p Page) Form(name string) (_ Form, ok bool) {
	for _, found := range formsOf(p.doc) {
		if f := (Form{found, p.url}); f.Has(name) {
			return f, true
		}
	}
	return Form{}, false
}

// FormTo returns the first form whose action begins with a path.
func (p Page) FormTo(path string) (_ Form, ok bool) {
	for _, found := range formsOf(p.doc) {
		if strings.HasPrefix(attr(found.node, "action"), path) {
			return Form{found, p.url}, true
		}
	}
	return Form{}, false
}

// Form is a form that a person fills in. Its copies share the values.
type Form struct {
	*form
	page *url.URL
}

// offer returns the POST of the first button of a name.
func (f Form) offer(button string) (offer, error) {
	s := submission{form: f.node, button: f.button(button), controls: f.controls}
	if s.button == nil {
		return offer{}, fmt.Errorf("the form of %s has no button %q", f.page, button)
	}
	to, err := resolve(f.page, s.attr("action"))
	return offer{page: f.page, method: http.MethodPost, url: to, form: &s}, err
}

// Has reports whether the form has a field or a button of a name.
func (f Form) Has(name string) bool { return f.control(name) != nil || f.button(name) != nil }

// Value returns what a field sends: "" for a box without a tick, and for a field that the form lacks.
func (f Form) Value(name string) string {
	c := f.control(name)
	if c == nil || c.isOff {
		return ""
	}
	return c.value
}

// Request returns the address and the fields that the usual button sends.
func (f Form) Request() (action string, fields url.Values) {
	s := submission{form: f.node, button: f.button(""), controls: f.controls}
	return s.attr("action"), s.values()
}

// Offers reports whether a list or some radio buttons have a choice.
func (f Form) Offers(name, choice string) bool {
	c := f.control(name)
	return c != nil && slices.Contains(c.options, choice)
}

// Set types into a field, makes a choice, or ticks a box. An empty value unticks a box. The error means that a person
// cannot do that.
func (f Form) Set(name, value string) error {
	c := f.control(name)
	if c == nil || c.kind == "hidden" {
		return fmt.Errorf("the form of %s shows no field %s", f.page, name)
	}
	if c.options != nil && !f.Offers(name, value) {
		return fmt.Errorf("the field %s of %s offers %q, and not %q", name, f.page, c.options, value)
	}

	if c.kind == "checkbox" {
		c.isOff = value == ""
		return nil
	}
	c.value, c.isOff = value, false
	return nil
}

// SetHidden sets a hidden field, as the page's JavaScript does.
func (f Form) SetHidden(name, value string) error {
	c := f.control(name)
	if c == nil || c.kind != "hidden" {
		return fmt.Errorf("the form of %s has no hidden field %s", f.page, name)
	}
	c.value = value
	return nil
}

func (f *form) control(name string) *control {
	if i := slices.IndexFunc(f.controls, func(c control) bool { return c.name == name }); i >= 0 {
		return &f.controls[i]
	}
	return nil
}

func (f *form) button(name string) *html.Node {
	if i := slices.IndexFunc(f.buttons, func(b *html.Node) bool { return attr(b, "name") == name }); i >= 0 {
		return f.buttons[i]
	}
	return nil
}
