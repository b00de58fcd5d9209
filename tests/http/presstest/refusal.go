package presstest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html"
)

// Refuser is a Site that can refuse all changes.
type Refuser interface {
	Site
	// MayReset reports whether a refused form may come back with another value in a field.
	MayReset(path, field string, sent url.Values) bool
	// Refusals returns the errors with which the site can refuse a change.
	Refusals() []error
	// Refuse makes every later change fail with one of these errors. The crawler calls it only on a fork.
	Refuse(why error)
}

// checkRefusals submits a form with changed values to a site that refuses it in each of its ways, and then without
// cookies. It reports a fault if a refusal lacks a value, or if the last response lacks an element with the id
// "unsaved". It does so once for each kind of form.
func (c *crawler) checkRefusals(ctx context.Context, site Site, b browser, o offer) error {
	if !c.Refusals {
		return nil
	}

	var names []string
	for _, control := range o.form.controls {
		if control.isKept() {
			names = append(names, shapeOfName(control.name))
		}
	}
	slices.Sort(names)
	kind := fmt.Sprint("refusal ", shapeOfPath(o.url.Path), slices.Compact(names), attr(o.form.button, "name"))
	if len(names) == 0 || c.seen[kind] {
		return nil
	}
	c.seen[kind] = true
	c.report.Refused++

	return site.Fork(func(fork Site) error {
		refuser, ok := fork.(Refuser)
		if !ok {
			return fmt.Errorf("%T cannot refuse changes", fork)
		}
		for _, why := range refuser.Refusals() {
			refuser.Refuse(why)
			for _, edit := range []func(control) control{plausible, implausible} {
				b := browser{site: fork, cookies: maps.Clone(b.cookies)}
				if err := c.checkValuesKept(ctx, refuser, b, edited(o, c.answers, edit)); err != nil {
					return err
				}
			}
		}
		if len(b.cookies) == 0 {
			return nil
		}
		return c.checkReportedUnsaved(ctx, fork, o)
	})
}

// isKept reports whether a user enters the control's value, and a server can show it again.
func (c control) isKept() bool { return c.kind != "hidden" && c.kind != "password" && c.kind != "file" }

// edited returns the offer of a form with the answers in its blank fields, and with each value changed by edit.
func edited(o offer, answers map[string]string, edit func(control) control) offer {
	s := submission{form: o.form.form, button: o.form.button}
	s.controls, _ = fill(o.form.controls, answers)
	for i, c := range s.controls {
		if c.isKept() {
			s.controls[i] = edit(c)
		}
	}
	o.form = &s
	return o
}

// plausible changes a value so that it probably stays valid.
func plausible(c control) control {
	if len(c.options) > 0 {
		c.value, c.isOff = c.options[(slices.Index(c.options, c.value)+1)%len(c.options)], false
		return c
	}
	if day, err := time.Parse(time.DateOnly, c.value); err == nil && c.kind != "checkbox" {
		c.value = day.AddDate(0, 0, 1).Format(time.DateOnly)
	}
	if n, err := strconv.Atoi(c.value); err == nil && c.kind == "number" {
		c.value = strconv.Itoa(n + 1)
	}
	return c
}

// implausible is like plausible, but also toggles a box, and replaces a text with one that many fields refuse.
func implausible(c control) control {
	c = plausible(c)
	switch c.kind {
	case "checkbox":
		c.isOff = !c.isOff
	case "input", "text", "textarea", "tel", "email", "url", "search":
		c.value = "<" + c.name + "?>"
	}
	return c
}

func (c *crawler) checkValuesKept(ctx context.Context, site Refuser, b browser, o offer) error {
	response, err := b.send(ctx, o)
	if err != nil {
		return err
	}
	if response.Code < http.StatusBadRequest { // The form has changed nothing, as with a preview.
		return nil
	}
	doc, err := html.Parse(response.Body)
	if err != nil {
		return err
	}

	lost := lostFields(site, o, &form{})
	for _, f := range formsOf(doc) {
		if fewer := lostFields(site, o, f); len(fewer) < len(lost) {
			lost = fewer
		}
	}
	if len(lost) > 0 {
		c.addFault(o, response.Code, fmt.Sprintf("the refusal loses %.200s", strings.Join(lost, ", ")))
	}
	return nil
}

// lostFields returns the names of the fields that a form would submit with other values than o.
func lostFields(site Refuser, o offer, f *form) (lost []string) {
	sent, shown := o.form.values(), submission{button: &html.Node{}, controls: f.controls}.values()
	for _, c := range o.form.controls {
		isSame := strings.TrimSpace(sent.Get(c.name)) == strings.TrimSpace(shown.Get(c.name))
		if c.isKept() && !isSame && !site.MayReset(o.url.Path, c.name, sent) {
			lost = append(lost, c.name)
		}
	}
	return lost
}

func (c *crawler) checkReportedUnsaved(ctx context.Context, site Site, o offer) error {
	_, response, err := browser{site: site, cookies: make(map[string]*http.Cookie)}.open(ctx, o)
	if err != nil {
		return err
	}
	doc, err := html.Parse(response.Body)
	if err != nil {
		return err
	}

	// A form that needs no session, such as the sign-in form, is shown again.
	isSame := func(f *form) bool { return attr(f.node, "action") == attr(o.form.form, "action") }
	if (Page{doc: doc}).Texts("unsaved") == nil && !slices.ContainsFunc(formsOf(doc), isSame) {
		c.addFault(o, response.Code, "without a session, the page does not say that nothing was saved")
	}
	return nil
}
