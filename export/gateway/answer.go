package gateway

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// answer is the response of a gateway, a service that delivers WhatsApp or text messages for the school. Every gateway
// has its own format, so the body is flattened into a list of fields, which regular expressions can search. For
// example, {"data": {"status": true}} becomes data.status=true.
type answer struct {
	status  int
	header  http.Header
	text    string // the body, unless it is JSON
	fields  []field
	message Message // the message that was sent
}

// field is one value of an answer. Its path joins the keys that lead to it, without list indexes: {"Data": [{"status":
// true}]} has the path data.status. Paths are in lower case, because the gateway Fonnte writes both "status" and
// "Status".
type field struct{ path, value string }

var (
	// wholePage matches a complete HTML document. With a 2xx status, only such a body counts as a web page, because a
	// gateway's script may print fragments of HTML after it has sent the message.
	wholePage = words(`(?s)\A(<!--.*?-->\s*|<\?xml.*?>\s*)*<(!doctype )?html`)
	// markup matches any HTML, and Cloudflare's short error text, such as "error code: 1020". It accepts <body> only at
	// the start, because XML may contain that element. It ignores <br> and <b>, because PHP may print warnings with
	// them before a successful response.
	markup = words(`(?s)^(<.*)?<(!doctype html|html|head|title|script|meta|form|h1|div|center|iframe)\b|^<body\b|` +
		`^error code: 1\d{3}$`)

	// statusPath matches the paths of the fields in which gateways report an outcome, such as "status" or "code".
	statusPath = words(`(^|\.)(success|ok|sent|result|state|ack|rc|process|error|exists|` +
		`(message_?)?status|((status|error|response|result)_?)?code)$`)
	// causePath matches the paths of the fields that explain an outcome, such as "reason". It matches "description"
	// only in a few places, because elsewhere that field is the preview of a link in the message.
	causePath = words(`(^|\.)(reason|(error_?|status_?)?(messages?|msg)|errors?|details?|info|response|pesan|` +
		`keterangan)$|^errors\.|(^|^data\.|(error|status|result|response)\.)description$`)
)

// words compiles a pattern that ignores case, and in which ^ and $ match at each line.
func words(pattern string) *regexp.Regexp { return regexp.MustCompile("(?im)" + pattern) }

// readAnswer parses the response to m. A body that is not JSON becomes the single field "message", and a web page has
// no fields. An empty body becomes a field such as empty=201, so that a pattern can match it.
func readAnswer(resp *http.Response, body []byte, m Message) answer {
	a := answer{status: resp.StatusCode, header: resp.Header, message: m}
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))

	var value any
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if !json.Valid(body) || decoder.Decode(&value) != nil {
		a.text, value = string(body), string(body)
	}
	switch {
	case len(body) == 0:
		a.add("empty", strconv.Itoa(a.status))
	case !a.isPage():
		a.add("", value)
	}
	return a
}

// add adds the fields of a JSON value. A value without a key counts as the field "message".
func (a *answer) add(path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			a.add(strings.TrimPrefix(path+"."+strings.ToLower(key), "."), v[key])
		}
	case []any:
		for _, item := range v {
			a.add(path, item)
		}
	default:
		if path == "" {
			path = "message"
		}
		if v != nil && v != "" {
			a.fields = append(a.fields, field{path, fmt.Sprint(v)})
		}
	}
}

// isPage reports whether the response is a web page rather than a response of an API.
func (a answer) isPage() bool {
	if a.status/100 == 2 {
		return wholePage.MatchString(a.text)
	}
	return markup.MatchString(a.text)
}

// has reports whether a field matches a pattern for path=value.
func (a answer) has(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(a.fields, func(f field) bool { return pattern.MatchString(f.String()) })
}

// String returns path=value on one line.
func (f field) String() string { return f.path + "=" + oneLine(f.value) }

// own returns the gateway's own statements: the fields whose paths match, without any text that they repeat from the
// message. Otherwise, a word such as "sent" in the message could pass for the gateway's status.
func (a answer) own(paths *regexp.Regexp) (all []field) {
	for _, f := range a.fields {
		if !paths.MatchString(f.path) {
			continue
		}
		if value := a.message.withoutEcho(f.value); value != "" {
			all = append(all, field{f.path, value})
		}
	}
	return all
}

// cause returns the gateway's own words about the outcome, with one field in each line.
func (a answer) cause() string {
	var lines []string
	for _, f := range a.own(causePath) {
		lines = append(lines, f.value)
	}
	return strings.Join(lines, "\n")
}

// detail returns the gateway's explanation, for display. It may repeat parts of the request, so it must pass through
// [Endpoint.redacted].
func (a answer) detail() string {
	if markup.MatchString(a.text) {
		return "the response is a web page"
	}
	var parts []string
	for _, f := range a.fields {
		if causePath.MatchString(f.path) {
			parts = append(parts, f.value)
		}
	}
	return strings.Join(parts, "; ")
}
