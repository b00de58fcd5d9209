package presstest

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"
)

// offer is a request that a page offers.
type offer struct {
	page   *url.URL // on which it stands
	method string
	url    *url.URL // with the fields of a GET form
	isPart bool     // a script puts the response into the page
	part   *url.URL // of the fragment that contains the offer; nil if the page itself does

	form *submission // nil for a link
	link *html.Node  // nil for a form

	// These are set only for Breadth.Shown.
	heading string  // of the page into which a script puts the response, with the row of the link
	saves   []Value // of a form
}

// offersOf returns the offers of a page, in the order of its links and then of its forms.
func offersOf(page *url.URL, doc *html.Node, answers map[string]string, withChoices bool) (all []offer, err error) {
	for n := range elements(doc) {
		for _, a := range n.Attr {
			isPart := strings.HasPrefix(a.Key, "data-") && strings.HasPrefix(a.Val, "/")
			if (a.Key != "href" && a.Key != "src" && !isPart) || strings.HasPrefix(a.Val, "#") {
				continue
			}
			to, err := resolve(page, a.Val)
			if err != nil {
				return nil, err
			}
			all = append(all, offer{page: page, method: http.MethodGet, url: to, isPart: isPart, link: n})
		}
	}

	for _, f := range formsOf(doc) {
		for _, s := range f.submissions(answers, withChoices) {
			to, err := resolve(page, s.attr("action"))
			if err != nil {
				return nil, err
			}
			o := offer{page: page, method: http.MethodPost, url: to, form: &s}
			if !strings.EqualFold(s.attr("method"), http.MethodPost) {
				o.method, to.RawQuery = http.MethodGet, s.values().Encode()
			}
			all = append(all, o)
		}
	}
	return slices.DeleteFunc(all, func(o offer) bool { return !isSameSite(page, o.url) }), nil
}

// resolve returns the address that a browser requests for a reference.
func resolve(page *url.URL, ref string) (*url.URL, error) {
	to, err := page.Parse(ref)
	if err != nil {
		return nil, err
	}
	to.Fragment, to.RawFragment = "", ""
	to.Path = cmp.Or(to.Path, "/")
	return to, nil
}

func isSameSite(a, b *url.URL) bool { return a.Scheme == b.Scheme && a.Host == b.Host }

// String names the offer in a report.
func (o offer) String() string {
	text := o.method + " " + o.url.RequestURI()
	if o.method == http.MethodPost {
		text += fmt.Sprintf(" with %.300q", o.form.values().Encode())
	}
	return text
}

var uuids = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// identity is equal for offers that make the same request, apart from the random keys of forms.
func (o offer) identity() string {
	if o.method == http.MethodGet {
		return o.url.String()
	}
	return "POST " + o.url.String() + " " + uuids.ReplaceAllString(o.form.values().Encode(), "")
}

// family is equal for offers on the same kind of page that differ only in ids, days and what a person has typed.
func (o offer) family() string {
	parts := []string{shapeOfPath(o.page.Path), o.method, shapeOfPath(o.url.Path)}
	if o.url.RawQuery != "" && (o.form == nil || o.method == http.MethodPost) {
		parts = append(parts, shapeOfValues(o.url.Query()))
	}
	if o.form != nil {
		parts = append(parts, o.form.shape())
	}
	return strings.Join(parts, " ")
}

func shapeOfPath(path string) string {
	segments := strings.Split(path, "/")
	for i, s := range segments {
		if !strings.Contains(s, ".") { // Each file is a family of its own.
			segments[i] = shapeOfValue(s)
		}
	}
	return strings.Join(segments, "/")
}

// shapeOfValue keeps a keyword such as sick, which may lead to other code. All other values have one shape.
func shapeOfValue(value string) string {
	if strings.Trim(value, "abcdefghijklmnopqrstuvwxyz_-") == "" {
		return value
	}
	return "*"
}

// shapeOfName returns the name of a field without its numbers, so pick.7 and pick.12 are both pick.
func shapeOfName(name string) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, name)
	return strings.TrimRight(name, ".")
}

func shapeOfValues(values url.Values) string {
	var pairs []string
	for name := range values {
		pairs = append(pairs, shapeOfName(name)+"="+shapeOfValue(values.Get(name)))
	}
	slices.Sort(pairs)
	return strings.Join(slices.Compact(pairs), "&")
}

// body returns the body of a POST, and its media type.
func (o offer) body() (body []byte, mediaType string, err error) {
	if o.form.attr("enctype") != "multipart/form-data" {
		return []byte(o.form.values().Encode()), "application/x-www-form-urlencoded", nil
	}

	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	for c := range o.form.sent() {
		var part io.Writer
		switch {
		case c.kind != "file":
			part, err = w.CreateFormField(c.name)
		case c.value == "":
			part, err = w.CreateFormFile(c.name, "")
		default:
			part, err = w.CreateFormFile(c.name, "upload")
		}
		if err != nil {
			return nil, "", err
		}
		if _, err := io.WriteString(part, c.value); err != nil {
			return nil, "", err
		}
	}
	if err := w.Close(); err != nil {
		return nil, "", err
	}
	return b.Bytes(), w.FormDataContentType(), nil
}
