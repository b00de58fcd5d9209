package presstest

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Button is a button that posts a form, with the values that the form has.
type Button struct{ offer offer }

// Field is a control of a form.
type Field struct {
	Name, Type string // The type is that of an input, or else the name of the element.
	Value      string
	IsOff      bool     // a box has no tick, or a list has no choice
	Options    []string // of a list, or of radio buttons
}

// Buttons returns the buttons of the page that post a form.
func (p Page) Buttons() (all []Button, _ error) {
	offers, err := offersOf(p.url, p.doc, nil, false)
	for _, o := range offers {
		if o.method == http.MethodPost {
			all = append(all, Button{o})
		}
	}
	return all, err
}

// Address returns the URL of the page.
func (p Page) Address() *url.URL { return p.url }

// Messages returns the words of each element that reports a result, warns or asks.
func (p Page) Messages() (all []string) {
	for n := range elements(p.doc) {
		if isMessage(n) {
			all = append(all, strings.Join(wordsOf(n), " "))
		}
	}
	return all
}

func isMessage(n *html.Node) bool {
	return attr(n, "role") == "status" || attr(n, "role") == "alert" || hasClass(n, "alert")
}

// Visit is like [Browser.Open], but follows redirects.
func (b Browser) Visit(ctx context.Context, address string) (Page, error) {
	to, err := url.Parse(address)
	if err != nil {
		return Page{}, err
	}
	return b.arrive(ctx, offer{method: http.MethodGet, url: to})
}

// Submit presses a button, and follows redirects.
func (b Browser) Submit(ctx context.Context, button Button) (Page, error) {
	return b.arrive(ctx, button.offer)
}

func (b Browser) arrive(ctx context.Context, o offer) (Page, error) {
	at, response, err := b.open(ctx, o)
	if err != nil {
		return Page{}, err
	}
	doc, err := html.ParseWithOptions(response.Body, html.ParseOptionEnableScripting(false))
	return Page{Status: response.Code, IsRedirected: at != o.url, url: at, doc: doc}, err
}

// Page returns the URL that responds with the button.
func (b Button) Page() *url.URL { return cmp.Or(b.offer.part, b.offer.page) }

// Action returns the URL to which the button posts.
func (b Button) Action() *url.URL { return b.offer.url }

// Label returns the words on the button.
func (b Button) Label() string { return strings.Join(wordsOf(b.offer.form.button), " ") }

// Kind is equal for buttons that differ only in ids, days and what a person has typed.
func (b Button) Kind() string {
	s := b.offer.form
	return strings.Join([]string{
		shapeOfPath(b.offer.url.Path), shapeOfName(b.Label()), attr(s.button, "name"),
		shapeOfValue(attr(s.button, "value")),
	}, " ")
}

// Sentences returns the words of each heading, paragraph and label in the button's form, and of the paragraphs that
// introduce the form.
func (b Button) Sentences() (all []string) {
	form := b.offer.form.form
	for n := form.PrevSibling; n != nil && n.Data != "form"; n = n.PrevSibling {
		if n.Data == "p" {
			all = append(all, strings.Join(wordsOf(n), " "))
		}
	}
	for n := range elements(form) {
		if slices.Contains([]string{"h2", "p", "li", "label"}, n.Data) {
			all = append(all, strings.Join(wordsOf(n), " "))
		}
	}
	return all
}

// IsInMain reports whether the button belongs to the content of its page, rather than to the frame of all pages.
func (b Button) IsInMain() bool {
	for n := range b.offer.form.form.Ancestors() {
		if n.Data == "main" {
			return true
		}
	}
	return false
}

// FollowsMessage reports whether the button is a part of a message: the two are alone in their element.
func (b Button) FollowsMessage() bool {
	var children []*html.Node
	for n := range b.offer.form.form.Parent.ChildNodes() {
		if n.Type == html.ElementNode {
			children = append(children, n)
		}
	}
	return len(children) == 2 && isMessage(children[0])
}

// Fields returns a copy of the form's controls.
func (b Button) Fields() (all []Field) {
	for _, c := range b.offer.form.controls {
		all = append(all, Field{Name: c.name, Type: c.kind, Value: c.value, IsOff: c.isOff, Options: c.options})
	}
	return all
}

// With returns the button of a form that has other controls.
func (b Button) With(fields []Field) Button {
	s := submission{form: b.offer.form.form, button: b.offer.form.button}
	for _, f := range fields {
		c := control{name: f.Name, kind: f.Type, value: f.Value, isOff: f.IsOff, options: f.Options}
		s.controls = append(s.controls, c)
	}
	b.offer.form = &s
	return b
}

// Values returns what the button sends.
func (b Button) Values() url.Values { return b.offer.form.values() }
