package presstest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/html"
)

// Rules direct a walk. Its functions may be nil.
type Rules struct {
	OnlyLinks bool // no form is posted
	// Keywords are the ids and dates that make a kind of offer of their own, such as the id of the largest group.
	Keywords []string
	// Changes replaces the values that a posted form proposes, by the field's name.
	Changes map[string]string
	// Varies also posts each form once for each change of one field: another choice, a toggled box or another text. A
	// blank date then gets BlankDate.
	Varies    bool
	BlankDate string
	// Skips reports whether an offer is left out.
	Skips func(method string, to *url.URL) bool
	// Rank orders the forms by the path of their action. A form waits until no form of a lower rank is left.
	Rank func(path string) int
	// CPU returns the CPU time that the site has used so far.
	CPU func() (time.Duration, error)
}

// Walk takes one offer of each kind on a site that cannot be forked, and reports each step. It follows all links first,
// and then posts the forms one after another. Its error means that a page cannot be read.
//
// An earlier form may have changed what a page offers. So the walk opens the page of a form again before it posts the
// form. It answers a question, which is a page in response to a POST, at once.
func Walk(ctx context.Context, site http.Handler, v Visitor, rules Rules, report func(Step)) error {
	w := &walker{Rules: rules, answers: v.Answers, report: report, kinds: make(map[string]bool)}
	w.browser = NewBrowser(site, v.Cookies...)
	for _, start := range v.Start {
		to, err := url.Parse(start)
		if err != nil {
			return err
		}
		if err := w.explore(ctx, offer{page: to, method: http.MethodGet, url: to}); err != nil {
			return err
		}
	}

	for len(w.forms) > 0 {
		if w.Rank != nil {
			slices.SortStableFunc(w.forms, func(a, b offer) int { return w.Rank(a.url.Path) - w.Rank(b.url.Path) })
		}
		next := w.forms[0]
		w.forms = w.forms[1:]
		if err := w.post(ctx, next); err != nil {
			return err
		}
	}
	return nil
}

type walker struct {
	Rules
	browser Browser
	answers map[string]string
	report  func(Step)
	kinds   map[string]bool // that were chosen
	forms   []offer         // that wait for their turn
}

// explore takes an offer, and then the new kinds of links and questions that it leads to.
func (w *walker) explore(ctx context.Context, first offer) error {
	for queue := []offer{first}; len(queue) > 0; {
		o := queue[0]
		queue = queue[1:]
		found, isQuestion, err := w.take(ctx, o)
		if err != nil {
			return fmt.Errorf("%s: %w", o, err)
		}

		for _, next := range found {
			kind := next.kind(w.Keywords)
			if w.kinds[kind] || w.skips(next) {
				continue
			}
			w.kinds[kind] = true
			switch {
			case next.method == http.MethodGet:
				queue = append(queue, next)
			case isQuestion:
				queue = slices.Insert(queue, 0, next)
			default:
				w.forms = append(w.forms, next)
			}
		}
	}
	return nil
}

// offersOf returns the offers of a page, with their variations if the rules ask for them.
func (w *walker) offersOf(page *url.URL, doc *html.Node) ([]offer, error) {
	found, err := offersOf(page, doc, nil, false)
	if err != nil || !w.Varies {
		return found, err
	}
	return withVariations(found, w.BlankDate), nil
}

func (w *walker) skips(o offer) bool {
	return (w.OnlyLinks && o.method == http.MethodPost) || (w.Skips != nil && w.Skips(o.method, o.url))
}

// take fills in and takes an offer, and reports the step. It returns the offers of the resulting page.
func (w *walker) take(ctx context.Context, o offer) (found []offer, isQuestion bool, err error) {
	o = w.filled(o)
	r, err := w.browser.follow(ctx, o, w.CPU)
	if err != nil {
		return nil, false, err
	}
	r.Fault = faultOf(o, r)
	w.report(r.Step)
	if r.Fault != "" || r.doc == nil {
		return nil, false, nil
	}

	page := r.url
	if o.isPart {
		page = o.page
	}
	if found, err = w.offersOf(page, r.doc); err != nil {
		return nil, false, err
	}
	if o.isPart {
		for i := range found {
			found[i].part = o.url
		}
	}
	return found, o.method == http.MethodPost && !r.isRedirected, nil
}

// post opens the page of a form again, and posts the form that it now contains.
func (w *walker) post(ctx context.Context, o offer) error {
	reload := offer{page: o.page, method: http.MethodGet, url: o.page}
	if o.part != nil {
		reload.url = o.part
	}
	r, err := w.browser.follow(ctx, reload, w.CPU)
	if err != nil {
		return fmt.Errorf("%s: %w", reload, err)
	}
	isGone := r.Status == http.StatusNotFound || r.Status == http.StatusForbidden
	r.Fault = faultOf(reload, r)
	if r.Fault != "" && !isGone {
		w.report(r.Step)
		return nil
	}

	var found []offer
	if !isGone && r.doc != nil {
		if found, err = w.offersOf(o.page, r.doc); err != nil {
			return err
		}
	}
	kind := o.kind(w.Keywords)
	i := slices.IndexFunc(found, func(now offer) bool { return now.kind(w.Keywords) == kind })
	if i < 0 {
		w.report(Step{Page: o.page.RequestURI(), Offer: o.String(), IsStale: true})
		if w.Varies { // An earlier variation may have changed the hidden fields, and so the kind of the form.
			return w.explore(ctx, reload)
		}
		return nil
	}
	return w.explore(ctx, found[i])
}

// filled returns the offer with the visitor's answers in the blank fields of its form, and with the changes.
func (w *walker) filled(o offer) offer {
	if o.form == nil {
		return o
	}
	s := *o.form
	s.controls, _ = fill(s.controls, w.answers)
	o.form = &s
	if o.method == http.MethodGet {
		to := *o.url
		to.RawQuery = s.values().Encode()
		o.url = &to
		return o
	}

	for i, c := range s.controls {
		if value, ok := w.Changes[c.name]; ok && c.kind != "hidden" {
			s.controls[i].value = value
		}
	}
	return o
}

// faultOf returns why an offer has ended badly, or "". It is stricter than a crawl. A 400 must ask for a field that the
// visitor has left blank. A 409 or a 422 must be a question without an alert, and a job must end without an alert.
func faultOf(o offer, r result) string {
	text := gist(r.doc, r.body)
	isBad := isFault(o, r.Status, r.doc)
	switch r.Status {
	case http.StatusBadRequest:
		isBad = isBad || !asksForBlank(*o.form, r.doc)
	case http.StatusConflict, http.StatusUnprocessableEntity:
		isBad = isBad || text != ""
	}

	if !isBad && (!r.HasProgress || text == "") {
		return ""
	}
	return cmp.Or(text, http.StatusText(r.Status), "unknown status")
}

// asksForBlank reports whether a page marks a field as wrong that was sent blank.
func asksForBlank(s submission, doc *html.Node) bool {
	for _, f := range formsOf(doc) {
		for _, shown := range f.controls {
			isSentBlank := func(c control) bool { return c.name == shown.name && c.isBlank() }
			if shown.isInvalid && slices.ContainsFunc(s.controls, isSentBlank) {
				return true
			}
		}
	}
	return false
}

// kind is equal for offers that differ only in their page, in what a person has typed, and in ids and dates that are
// no keywords. A week, a month and a longer period are different kinds.
func (o offer) kind(keywords []string) string {
	query := o.url.Query()
	for name := range query {
		if value := query.Get(name); value == "" || strings.HasPrefix(value, "/") { // A path is a return address.
			query.Del(name)
		}
	}
	parts := []string{o.method, shapeOfPath(o.url.Path), shapeOfValues(query), lengthOfPeriod(query)}
	if o.form != nil {
		parts = append(parts, o.form.shape(), o.form.variation)
	}

	values := strings.Split(o.url.Path, "/")
	for _, all := range query {
		values = append(values, all...)
	}
	for _, keyword := range keywords {
		if slices.Contains(values, keyword) {
			parts = append(parts, keyword)
		}
	}
	return strings.Join(parts, " ")
}

// lengthOfPeriod classifies the time between the first and the last date in a query.
func lengthOfPeriod(query url.Values) string {
	var dates []time.Time
	for name := range query {
		if date, err := time.Parse(time.DateOnly, query.Get(name)); err == nil {
			dates = append(dates, date)
		}
	}
	if len(dates) == 0 {
		return ""
	}

	const day = 24 * time.Hour
	switch length := slices.MaxFunc(dates, time.Time.Compare).Sub(slices.MinFunc(dates, time.Time.Compare)); {
	case length < 7*day:
		return "week"
	case length < 31*day:
		return "month"
	}
	return "longer"
}

func countElements(doc *html.Node) (count int) {
	for n := range doc.Descendants() {
		if n.Type == html.ElementNode {
			count++
		}
	}
	return count
}
