package presstest

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// Speller is a site that knows the dates, times, people and classes in its requests.
type Speller interface {
	// SpellPath returns the values in the path of a form's action.
	SpellPath(path string) ([]Value, error)
	// SpellField returns the values in one of a form's fields, which include its query parameters. isKnown is false if
	// the site cannot tell whether the field contains such a value.
	SpellField(path string, fields url.Values, name string) (_ []Value, isKnown bool, _ error)

	// IsSuccess reports whether a URL is that of a success message.
	IsSuccess(to *url.URL) bool
	// IsGeneric reports whether the sentence of a success message would fit any form.
	IsGeneric(sentence string) bool
	// Excuses reports whether the success message of a form may omit a kind of value.
	Excuses(path string, fields url.Values, kind string) bool
}

// Value is a date, a time, a person or a class.
type Value struct {
	Kind     string         // such as date
	Text     string         // for a report
	Spelling *regexp.Regexp // matches each way in which a page may write the value
	IsName   bool           // a section's heading may show it, and the next page's heading may confirm it
}

// maxNamed is the number of values of one kind above which a success message may merely count them.
const maxNamed = 3

// checkShown checks the response to the offer from, which has the URL at and the offers found. It also notes in these
// offers what their own checks will need.
func (c *crawler) checkShown(site http.Handler, from offer, at *url.URL, doc *html.Node, found []offer) error {
	speller, ok := site.(Speller)
	if !ok {
		return errors.New("the site is no Speller")
	}
	heading := from.heading + " " + headingOf(doc)
	if from.method == http.MethodPost && speller.IsSuccess(at) {
		c.addShownFaults(from, messageFaults(speller, from, heading, doc))
	}

	for i, o := range found {
		if o.isPart {
			found[i].heading = heading + " " + visibleText(closest(o.link, isRow))
		}
		if o.method != http.MethodPost {
			continue
		}
		sent, err := sentValues(speller, o)
		if err != nil {
			return fmt.Errorf("%s: %w", o, err)
		}
		found[i].saves = slices.Concat(sent.hidden, sent.visible)
		c.addShownFaults(o, formFaults(o, heading, sent))
	}
	return nil
}

// addShownFaults reports each fault once for a family, although a list may have the form in each row.
func (c *crawler) addShownFaults(o offer, faults map[string]string) {
	for _, class := range slices.Sorted(maps.Keys(faults)) {
		id := shapeOfPath(o.page.Path) + " " + shapeOfPath(o.url.Path) + " " + class
		if !c.reported[id] {
			c.reported[id] = true
			c.addFault(o, 0, faults[class])
		}
	}
}

// sent contains the values of a form.
type sent struct {
	hidden, visible []Value
	unknown         []string // names of hidden fields that the site cannot classify
}

func sentValues(speller Speller, o offer) (all sent, err error) {
	if all.hidden, err = speller.SpellPath(o.url.Path); err != nil {
		return all, err
	}
	controls := slices.Collect(o.form.sent())
	for name, values := range o.url.Query() {
		controls = append(controls, control{name: name, kind: "hidden", value: values[0]})
	}

	fields := o.form.values()
	for _, c := range controls {
		fields.Set(c.name, c.value) // A query parameter may have the name of a field.
		values, isKnown, err := speller.SpellField(o.url.Path, fields, c.name)
		if err != nil {
			return all, err
		}
		if c.kind != "hidden" {
			all.visible = append(all.visible, values...)
			continue
		}
		all.hidden = append(all.hidden, values...)
		if !isKnown {
			all.unknown = append(all.unknown, c.name)
		}
	}
	return all, nil
}

// formFaults returns a text for each kind of value that a form hides.
func formFaults(o offer, heading string, all sent) map[string]string {
	faults := make(map[string]string)
	for _, name := range all.unknown {
		faults[shapeOfName(name)] = fmt.Sprintf("the hidden field %s may be a date, a time, a person or a class", name)
	}
	for _, v := range all.hidden {
		if !v.Spelling.MatchString(heading) && !o.form.shows(v) {
			faults[v.Kind] = fmt.Sprintf("the form does not show the %s %s", v.Kind, v.Text)
		}
	}
	return faults
}

// shows reports whether a form, or what surrounds its button, shows a value. A visible field shows no other date or
// time than its own: a tile for today does not tell that a hidden first day is today, too.
func (s submission) shows(v Value) bool {
	places := []*html.Node{s.form, closest(s.button, isForm), closest(s.button, isRow)}
	if !v.IsName {
		matches := func(n *html.Node) bool { return v.Spelling.MatchString(textWithout(n, isChoice)) }
		return slices.ContainsFunc(places, matches)
	}

	if section := closest(s.form, func(n *html.Node) bool { return n.Data == "section" }); section != nil {
		places = append(places, firstHeading(section))
	}
	return slices.ContainsFunc(places, func(n *html.Node) bool { return v.Spelling.MatchString(visibleText(n)) })
}

// messageFaults returns what is wrong with the success message on the page that follows a form.
func messageFaults(speller Speller, o offer, heading string, doc *html.Node) map[string]string {
	sentence, whole := successMessage(doc)
	if sentence == "" || speller.IsGeneric(sentence) {
		return map[string]string{"message": fmt.Sprintf("the success message %q does not say what was saved", sentence)}
	}

	byKind := make(map[string]map[string]Value)
	for _, v := range o.saves {
		if byKind[v.Kind] == nil {
			byKind[v.Kind] = make(map[string]Value)
		}
		byKind[v.Kind][v.Text] = v
	}
	isNamed := func(v Value) bool {
		return v.Spelling.MatchString(whole) || (v.IsName && v.Spelling.MatchString(heading))
	}

	faults := make(map[string]string)
	for kind, values := range byKind {
		if len(values) > maxNamed || slices.ContainsFunc(slices.Collect(maps.Values(values)), isNamed) {
			continue
		}
		if !speller.Excuses(o.url.Path, o.form.values(), kind) {
			texts := slices.Sorted(maps.Keys(values))
			faults["message "+kind] = fmt.Sprintf("the success message %q names no %s of %q", whole, kind, texts)
		}
	}
	return faults
}

// successMessage returns the first success message of a page, without and with the values that it emphasizes.
func successMessage(doc *html.Node) (sentence, whole string) {
	for n := range elements(doc) {
		if attr(n, "role") != "status" || !hasClass(n, "done") || has(n, "hidden") {
			continue
		}
		for child := range n.ChildNodes() {
			if child.Data != "strong" {
				sentence += " " + visibleText(child)
			}
		}
		return strings.TrimSpace(sentence), visibleText(n)
	}
	return "", ""
}

// headingOf returns the title in the header of a page, with the line above it, and the main heading.
func headingOf(doc *html.Node) string {
	var texts []string
	for n := range elements(doc) {
		if n.Data == "h1" || (hasClass(n, "title") && n.Parent.Data == "header") {
			texts = append(texts, visibleText(n))
		}
	}
	return strings.Join(texts, " ")
}

// closest returns the nearest ancestor of a node that matches, or nil.
func closest(n *html.Node, matches func(*html.Node) bool) *html.Node {
	for parent := range n.Ancestors() {
		if matches(parent) {
			return parent
		}
	}
	return nil
}

func isForm(n *html.Node) bool { return n.Data == "form" }

// isRow reports whether a node is a list item, a table row or a dialog.
func isRow(n *html.Node) bool { return n.Data == "li" || n.Data == "tr" || attr(n, "role") == "dialog" }

// firstHeading returns the first h2 below a node, or nil.
func firstHeading(root *html.Node) *html.Node {
	for n := range elements(root) {
		if n.Data == "h2" {
			return n
		}
	}
	return nil
}

// isChoice reports whether a node is a list, or the label of a box or a radio button. Such a label contains its input,
// or follows it.
func isChoice(n *html.Node) bool {
	isBox := func(n *html.Node) bool { return attr(n, "type") == "checkbox" || attr(n, "type") == "radio" }
	if n.Data != "label" {
		return n.Data == "select"
	}
	before := n.PrevSibling
	for before != nil && before.Type != html.ElementNode {
		before = before.PrevSibling
	}
	return (before != nil && isBox(before)) || slices.ContainsFunc(slices.Collect(n.Descendants()), isBox)
}

// visibleText returns the words of a node that a phone shows. n may be nil.
func visibleText(n *html.Node) string { return textWithout(n, func(*html.Node) bool { return false }) }

// textWithout is like visibleText, but omits some elements.
func textWithout(n *html.Node, isOmitted func(*html.Node) bool) string {
	if n == nil || has(n, "hidden") || hasClass(n, "unseen") || hasClass(n, "on-desktop") {
		return ""
	}
	if n.Type == html.ElementNode && (n.Data == "template" || isOmitted(n)) {
		return ""
	}

	var words []string
	if n.Type == html.TextNode {
		words = strings.Fields(n.Data)
	}
	for child := range n.ChildNodes() {
		if text := textWithout(child, isOmitted); text != "" {
			words = append(words, text)
		}
	}
	return strings.Join(words, " ")
}

func hasClass(n *html.Node, class string) bool {
	return slices.Contains(strings.Fields(attr(n, "class")), class)
}
