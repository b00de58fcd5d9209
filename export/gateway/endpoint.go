package gateway

import (
	"cmp"
	"encoding/json"
	"mime"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/outbound"
)

// Endpoint describes the POST request that sends a message through a gateway, a service that delivers WhatsApp or text
// messages. Gateways share no API, so the school enters the request as templates. All templates may contain the
// placeholders {token} and {id}. URL and Body may also contain message placeholders, such as {phone} and {text}.
type Endpoint struct {
	URL string `json:"url"`
	// Headers has one "Name: value" in each line. Without a Content-Type, the form of Body decides it.
	Headers string `json:"headers"`
	// Body is a JSON value or a form, such as to={phone}&message={text}.
	Body  string `json:"body"`
	Token string `json:"token"`
	// Private allows an address of this machine or of a private network.
	Private bool `json:"private"`
	// IsHosted means that a hosting provider runs this node, rather than the school. Unless Private is set, the
	// machine's own public addresses are then refused too. Errors omit details of the provider's network.
	IsHosted bool `json:"-"`

	// Shape is the digest of the response to a test message whose arrival a person has confirmed. It becomes invalid if
	// the URL, the headers or the body change.
	Shape string `json:"shape,omitempty"`

	// isStrict refuses malformed JSON inside a value. Only Check sets it, so a template that hadir 0.3.0 has accepted
	// keeps working.
	isStrict bool
}

// MarshalJSON implements json.Marshaler. It adds needs_sign for hadir 0.8.0, which reads the stored settings during a
// rolling upgrade and after a rollback. Without that field, it would count an empty response as a sent message.
func (e Endpoint) MarshalJSON() ([]byte, error) {
	type fields Endpoint // lacks this method
	return json.Marshal(struct {
		fields
		NeedsSign bool `json:"needs_sign"`
	}{fields(e), true})
}

// IDHeader is the header that has the id of a message.
const IDHeader = "X-Hadir-Id"

const (
	maxTemplate = 4096 // bytes

	jsonType = "application/json"
	formType = "application/x-www-form-urlencoded"
)

var (
	// placeholder also matches {{phone}} and {Phone}, so that Check can refuse them.
	placeholder = regexp.MustCompile(`\{+[A-Za-z_]+\}`)
	// content matches the placeholders that carry the content of a message. A request needs at least one.
	content    = regexp.MustCompile(`\{(text|line|name|parameters)}`)
	headerName = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)
)

// Check returns an invalid.Field if the endpoint cannot send every message.
func (e Endpoint) Check() error {
	if err := cmp.Or(
		checkTemplate("url", e.URL, urlPlaceholders...),
		checkTemplate("headers", e.Headers, headerPlaceholders...),
		checkTemplate("body", withoutParameters(e.Body), urlPlaceholders...),
		checkTemplate("token", e.Token),
	); err != nil {
		return err
	}
	switch all := e.URL + e.Headers + e.Body; {
	case e.URL == "":
		return invalid.New("url", invalid.Missing)
	case !strings.Contains(all, "{phone}") || !content.MatchString(all):
		return invalid.New("body", invalid.Requires, "{phone} and {text}")
	case e.Token == "" && strings.Contains(all, "{token}"):
		return invalid.New("token", invalid.Missing)
	case strings.ContainsFunc(e.Token, unicode.IsControl):
		return invalid.New("token", invalid.Control)
	}

	// Build a request for a message with awkward characters, to find a template that would be malformed.
	e.isStrict = true
	_, err := e.request(Message{ID: "a-1", Phone: "6281200000000", Text: "\"a\" & b\n", Kind: Trial})
	return err
}

// NeedsPrivate reports whether the URL itself shows that no message can be sent until Private is set. It resolves no
// names, so a name that leads to a private network is found only by an attempt.
func (e Endpoint) NeedsPrivate() bool {
	u, ok := outbound.ParseURL(e.URL)
	if !ok || e.Private {
		return false
	}
	ip, err := netip.ParseAddr(u.Hostname())
	if err != nil {
		return strings.EqualFold(u.Hostname(), "localhost")
	}
	return !outbound.Public(ip.Unmap())
}

// withoutParameters removes {parameters} wherever it is allowed: in a JSON body, outside of strings. Any other use
// remains, and is then reported as an unknown placeholder.
func withoutParameters(body string) string {
	if !isJSON(body) {
		return body
	}
	return jsonPart.ReplaceAllStringFunc(body, func(part string) string {
		return strings.TrimPrefix(part, parametersPlaceholder)
	})
}

// checkTemplate checks the length of a template and, if known is not empty, that it has no other placeholders.
func checkTemplate(field, text string, known ...string) error {
	if len(text) > maxTemplate {
		return invalid.New(field, invalid.TooLong, maxTemplate)
	}
	for _, found := range placeholder.FindAllString(text, -1) {
		if len(known) > 0 && !slices.Contains(known, found) {
			return invalid.New(field, invalid.Placeholder, found, strings.Join(known, " "))
		}
	}
	return nil
}

// Origin returns the scheme and the host, which have no secret; "" for an invalid URL.
func (e Endpoint) Origin() string {
	u, ok := outbound.ParseURL(e.URL)
	if !ok {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// request returns the request for a message, or an invalid.Field.
func (e Endpoint) request(m Message) (*http.Request, error) {
	if e.Origin() == "" { // also for a placeholder in the host
		return nil, invalid.New("url", invalid.NotURL)
	}
	header, err := e.header(m)
	if err != nil {
		return nil, err
	}
	body, err := e.body(header.Get("Content-Type"), m)
	if err != nil {
		return nil, err
	}
	address, ok := e.fillURL(m)
	r, err := http.NewRequest(http.MethodPost, address, strings.NewReader(body))
	if err != nil || !ok {
		return nil, invalid.New("url", invalid.NotURL)
	}
	r.Header, r.Close = header, true
	return r, nil
}

func (e Endpoint) header(m Message) (http.Header, error) {
	h := http.Header{"User-Agent": {"hadir"}, "Accept": {jsonType}, "Content-Type": {formType}, IDHeader: {m.ID}}
	if isJSON(e.Body) {
		h.Set("Content-Type", jsonType)
	}
	for line := range strings.Lines(e.Headers) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		name, value, ok := strings.Cut(line, ":")
		if !ok || !headerName.MatchString(name) || strings.ContainsFunc(value, unicode.IsControl) {
			return nil, invalid.New("headers", invalid.NotHeaders)
		}
		h.Set(name, e.fill(strings.TrimSpace(value), m, func(s string) string { return s }))
	}
	return h, nil
}

func isJSON(body string) bool { return strings.IndexAny(strings.TrimSpace(body), "{[") == 0 }

func (e Endpoint) body(contentType string, m Message) (string, error) {
	switch media, _, _ := mime.ParseMediaType(contentType); media {
	case jsonType:
		if body, ok := e.fillJSON(e.Body, m); ok {
			return body, nil
		}
	case formType:
		body, ok := e.fillForm(strings.TrimSpace(e.Body), m)
		// A form must parse, must fit on one line, and must not be JSON with the wrong Content-Type.
		if _, err := url.ParseQuery(body); ok && err == nil && !isJSON(body) && !strings.ContainsAny(body, "\r\n") {
			return body, nil
		}
	default:
		return "", invalid.New("headers", invalid.Choice, "Content-Type: "+jsonType+", "+formType)
	}
	return "", invalid.New("body", invalid.NotBody)
}
