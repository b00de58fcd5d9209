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

// answer is the response to a message, as a flat list of values.
type answer struct {
	status  int
	header  http.Header
	text    string // the body, unless it is JSON
	fields  []field
	message Message
}

// field is a value of an answer. Its path has the keys that lead to it, in lower case and without the indexes of
// lists: {"Data": [{"status": true}]} has the path data.status. Fonnte reports a wrong token as "Status".
type field struct{ path, value string }

var (
	// wholePage matches what counts as a page with the status 2xx. A script may print other markup after its work.
	wholePage = words(`(?s)\A(<!--.*?-->\s*|<\?xml.*?>\s*)*<(!doctype )?html`)
	// markup also matches the short form of Cloudflare's pages. XML may have a body within it, and PHP may put
	// warnings with <br> and <b> before a success.
	markup = words(`(?s)^(<.*)?<(!doctype html|html|head|title|script|meta|form|h1|div|center|iframe)\b|^<body\b|` +
		`^error code: 1\d{3}$`)

	// statusPath and causePath match the fields in which gateways report an outcome, and explain it.
	statusPath = words(`(^|\.)(success|ok|sent|result|state|ack|rc|process|error|exists|` +
		`(message_?)?status|((status|error|response|result)_?)?code)$`)
	// A description in any other place belongs to the preview of a link.
	causePath = words(`(^|\.)(reason|(error_?|status_?)?(messages?|msg)|errors?|details?|info|response|pesan|` +
		`keterangan)$|^errors\.|(^|^data\.|(error|status|result|response)\.)description$`)
)

func words(pattern string) *regexp.Regexp { return regexp.MustCompile("(?im)" + pattern) }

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

// own returns the fields with some paths, without what they repeat of the message.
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

// detail returns the cause for a person. It may have echoes, which [Endpoint.redacted] removes with the secrets.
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
