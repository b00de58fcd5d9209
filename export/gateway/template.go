package gateway

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// A school describes the HTTP request to its messaging service as templates, such as target={phone}&message={text}.
// This file replaces the placeholders. Each value is escaped for its context. For example, the text A & "B" becomes
// A%20%26%20%22B%22 in a form, and has its quotes escaped in a JSON string.

var (
	// innerJSON matches the start of a value that is JSON itself. It matches neither {text} nor [School] {text}.
	innerJSON = regexp.MustCompile(`^\s*[\[{][\[{\s]*["']`)
	// jsonPart matches a string of a JSON template, or a placeholder outside of one.
	jsonPart = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\{[a-z]+\}`)
)

// parametersPlaceholder stands for the JSON list of variables that WhatsApp's Cloud API takes. Only a JSON body may
// contain it, outside of its strings.
const parametersPlaceholder = "{parameters}"

var (
	headerPlaceholders = []string{"{token}", "{id}"}
	// paramNames are the parameters that are placeholders, too.
	paramNames      = []string{"{name}", "{class}", "{school}", "{date}", "{time}", "{status}", "{link}"}
	urlPlaceholders = slices.Concat(
		headerPlaceholders, []string{"{phone}", "{text}", "{line}", "{kind}", "{language}"}, paramNames,
	)
)

// fill replaces the placeholders of a template in one pass.
func (e Endpoint) fill(template string, m Message, escape func(string) string) string {
	text := m.Text
	if cloudTemplate.MatchString(e.Body) { // WhatsApp refuses a parameter with a line break.
		text = oneLine(text)
	}
	pairs := []string{
		"{token}", escape(e.Token), "{id}", escape(m.ID), "{phone}", escape(m.Phone), "{text}", escape(text),
		"{line}", escape(oneLine(text)), "{kind}", escape(string(m.Kind)), "{language}", escape(m.Language),
	}
	for _, name := range paramNames {
		pairs = append(pairs, name, escape(m.param(strings.Trim(name, "{}"))))
	}
	return strings.NewReplacer(pairs...).Replace(template)
}

// fillValue replaces the placeholders in one form field or JSON string. template is its encoded text, and plain is the
// decoded value. If that value is JSON itself, as in data=[{"message":"{text}"}], each replacement is escaped twice:
// for the inner JSON, and then with escape. ok is false if the inner JSON is malformed and e.isStrict is set.
func (e Endpoint) fillValue(template, plain string, m Message, escape func(string) string) (filled string, ok bool) {
	if !innerJSON.MatchString(plain) || !placeholder.MatchString(plain) {
		return e.fill(template, m, escape), true
	}
	if !json.Valid([]byte(e.fill(plain, m, escapeJSON))) {
		return e.fill(template, m, escape), !e.isStrict
	}
	return e.fill(template, m, func(s string) string { return escape(escapeJSON(s)) }), true
}

// fillForm fills a form or a query. ok is false if a field has malformed JSON.
func (e Endpoint) fillForm(template string, m Message) (form string, ok bool) {
	fields := strings.Split(template, "&")
	for i, field := range fields {
		_, value, _ := strings.Cut(field, "=")
		plain, err := url.QueryUnescape(value)
		if err != nil { // A gateway may take a percent sign as it is.
			plain = value
		}
		fields[i], ok = e.fillValue(field, plain, m, escapeURL)
		if !ok {
			return "", false
		}
	}
	return strings.Join(fields, "&"), true
}

// fillURL fills the URL. ok is false if its query has malformed JSON.
func (e Endpoint) fillURL(m Message) (address string, ok bool) {
	path, query, hasQuery := strings.Cut(e.URL, "?")
	address = e.fill(path, m, escapeURL)
	if !hasQuery {
		return address, true
	}
	query, ok = e.fillForm(query, m)
	return address + "?" + query, ok
}

// fillJSON fills a JSON value. ok is false if the result is malformed.
func (e Endpoint) fillJSON(template string, m Message) (body string, ok bool) {
	ok = true
	body = jsonPart.ReplaceAllStringFunc(template, func(part string) string {
		if part == parametersPlaceholder {
			return m.cloudParameters()
		}
		var plain string
		if err := json.Unmarshal([]byte(part), &plain); err != nil { // The part is a placeholder.
			return e.fill(part, m, escapeJSON)
		}
		filled, isValid := e.fillValue(part, plain, m, escapeJSON)
		ok = ok && isValid
		return filled
	})
	return body, ok && json.Valid([]byte(body))
}

// escapeURL escapes a value for a path, a query or a form.
func escapeURL(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// escapeJSON escapes a value for the inside of a JSON string.
func escapeJSON(s string) string {
	quoted, _ := json.Marshal(s) // a string always encodes
	return string(quoted[1 : len(quoted)-1])
}
