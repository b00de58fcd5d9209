package presstest

import (
	"cmp"
	"iter"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// form is a form with its controls, wherever on the page they stand.
type form struct {
	node     *html.Node
	controls []control
	buttons  []*html.Node
}

// control is a field of a form. The radio buttons of one name are one control.
type control struct {
	name, kind string // The kind is the type of an input, or else the name of the element.
	value      string
	isOff      bool     // of a box without a tick, or a list without a choice: it is not sent
	isInvalid  bool     // the page marks it as wrong
	options    []string // of a list, or of radio buttons
}

// isBlank reports whether a person has yet to fill in the control.
func (c control) isBlank() bool { return c.kind != "hidden" && (c.isOff || c.value == "") }

// formsOf returns the forms of a page.
func formsOf(doc *html.Node) (all []*form) {
	for n := range elements(doc) {
		if n.Data == "form" && attr(n, "method") != "dialog" {
			all = append(all, &form{node: n})
		}
	}
	for n := range elements(doc) {
		if !slices.Contains([]string{"input", "select", "textarea", "button"}, n.Data) || isDisabled(n) {
			continue
		}
		if i := slices.IndexFunc(all, func(f *form) bool { return f.owns(n) }); i >= 0 {
			all[i].add(n)
		}
	}
	return all
}

func (f *form) owns(n *html.Node) bool {
	if has(n, "form") {
		return attr(n, "form") == attr(f.node, "id")
	}
	for n != nil && n != f.node {
		n = n.Parent
	}
	return n != nil
}

func (f *form) add(n *html.Node) {
	c := control{name: attr(n, "name"), kind: attrOr(n, "type", n.Data), value: attr(n, "value")}
	c.isInvalid = attr(n, "aria-invalid") == "true"
	if c.kind == "submit" || (n.Data == "button" && !has(n, "type")) {
		if has(n, "form") || !has(f.node, "hidden") { // A script fills in a hidden form before it shows it.
			f.buttons = append(f.buttons, n)
		}
		return
	}
	if c.name == "" || c.kind == "button" || c.kind == "reset" {
		return
	}

	switch c.kind {
	case "textarea":
		c.value = textOf(n)
	case "checkbox":
		c.value, c.isOff = attrOr(n, "value", "on"), !has(n, "checked")
	case "radio":
		f.addRadio(c, has(n, "checked"))
		return
	case "select":
		c.isOff = true
		for o := range elements(n) {
			if o.Data == "option" && !isDisabled(o) {
				c.addOption(attrOr(o, "value", strings.TrimSpace(textOf(o))), c.isOff || has(o, "selected"))
			}
		}
	}
	f.controls = append(f.controls, c)
}

func (f *form) addRadio(c control, isChecked bool) {
	i := slices.IndexFunc(f.controls, func(other control) bool { return other.kind == c.kind && other.name == c.name })
	if i < 0 {
		c.isOff = true
		i, f.controls = len(f.controls), append(f.controls, c)
	}
	f.controls[i].addOption(c.value, isChecked)
}

func (c *control) addOption(value string, isChosen bool) {
	c.options = append(c.options, value)
	if isChosen {
		c.value, c.isOff = value, false
	}
}

// submission is a form as it is sent with one of its buttons.
type submission struct {
	form, button *html.Node
	controls     []control
	isFilled     bool     // the visitor has filled in blank fields
	choice       *control // replaces the control of its name; nil for none
	variation    string   // names the change that a walk has made to one field; "" for none
}

// submissions returns the ways to send the form: each button with the form's own values and with the answers, and
// perhaps the first button with each other choice.
func (f *form) submissions(answers map[string]string, withChoices bool) (all []submission) {
	buttons := f.buttons
	if len(buttons) == 0 {
		if !slices.ContainsFunc(f.controls, func(c control) bool { return c.kind != "hidden" }) {
			return nil
		}
		buttons = []*html.Node{{}} // The key Enter sends it.
	}

	filled, isFilled := fill(f.controls, answers)
	for _, b := range buttons {
		all = append(all, submission{form: f.node, button: b, controls: f.controls})
		if isFilled {
			all = append(all, submission{form: f.node, button: b, controls: filled, isFilled: true})
		}
	}
	if !withChoices {
		return all
	}

	for _, c := range filled {
		for _, option := range c.options {
			if option == c.value && !c.isOff {
				continue
			}
			choice := control{name: c.name, kind: c.kind, value: option}
			all = append(all, submission{form: f.node, button: buttons[0], controls: filled, choice: &choice})
		}
	}
	return all
}

// fill returns the controls with the answers in the blank ones. The answer for pick ticks only the first of pick.7 and
// pick.12.
func fill(controls []control, answers map[string]string) (filled []control, isFilled bool) {
	filled = slices.Clone(controls)
	used := make(map[string]bool)
	for i, c := range filled {
		name := shapeOfName(c.name)
		answer, isKnown := answers[name]
		if !isKnown || !c.isBlank() || used[name] {
			continue
		}
		if c.kind == "checkbox" || c.options != nil {
			answer = cmp.Or(append([]string{c.value}, c.options...)...)
		}
		filled[i].value, filled[i].isOff = answer, false
		used[name] = true
	}
	return filled, len(used) > 0
}

// attr returns an attribute of the form, unless the button replaces it.
func (s submission) attr(key string) string { return attrOr(s.button, "form"+key, attr(s.form, key)) }

// fields yields all controls, with the choice.
func (s submission) fields() iter.Seq[control] {
	return func(yield func(control) bool) {
		for _, c := range s.controls {
			if s.choice != nil && c.name == s.choice.name && c.kind == s.choice.kind {
				c = *s.choice
			}
			if !yield(c) {
				return
			}
		}
	}
}

// sent yields what a browser sends. The button is like a hidden field.
func (s submission) sent() iter.Seq[control] {
	return func(yield func(control) bool) {
		for c := range s.fields() {
			if !c.isOff && !yield(c) {
				return
			}
		}
		if name := attr(s.button, "name"); name != "" {
			yield(control{name: name, kind: "hidden", value: attr(s.button, "value")})
		}
	}
}

func (s submission) values() url.Values {
	values := make(url.Values)
	for c := range s.sent() {
		values.Add(c.name, c.value)
	}
	return values
}

// shape returns what distinguishes the submission from others to the same address.
func (s submission) shape() string {
	telling := make(url.Values)
	for c := range s.sent() {
		if c.kind == "hidden" {
			telling.Add(c.name, c.value)
		}
	}
	if s.choice != nil {
		telling.Add(s.choice.name, s.choice.value)
	}
	if s.isFilled {
		return shapeOfValues(telling) + " filled"
	}
	return shapeOfValues(telling)
}
