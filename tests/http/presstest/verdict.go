package presstest

import (
	"net/http"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// isFault reports whether an offer has ended badly. doc is nil unless the response is HTML.
//
// The statuses 409 and 422 are decisions and questions, such as a second check-in or "close the month anyway?".
func isFault(o offer, status int, doc *html.Node) bool {
	switch status {
	case http.StatusConflict, http.StatusUnprocessableEntity:
		return o.form == nil
	case http.StatusBadRequest, http.StatusUnauthorized:
		return o.form == nil || doc == nil || !isOwnMessage(*o.form, doc)
	case http.StatusForbidden: // A missing password gets it, but so does a missing right.
		return o.form == nil || doc == nil || !isOwnMessage(*o.form, doc) || !lacksPassword(*o.form)
	}
	return status >= http.StatusBadRequest
}

func lacksPassword(s submission) bool {
	return slices.ContainsFunc(s.controls, func(c control) bool { return c.kind == "password" && c.isBlank() })
}

// isOwnMessage reports whether a page asks a person to complete a form. It must show fields of that form again, which
// an error page does not. And it must blame no value that the form itself has proposed: if it marks fields as wrong,
// one of them was blank, and otherwise any field was. What the visitor has typed or chosen may simply be wrong.
func isOwnMessage(s submission, doc *html.Node) bool {
	var shown, wrong []string
	for _, f := range formsOf(doc) {
		for _, c := range f.controls {
			if c.kind != "hidden" {
				shown = append(shown, c.name)
			}
			if c.isInvalid {
				wrong = append(wrong, c.name)
			}
		}
	}

	for c := range s.fields() {
		if !slices.Contains(shown, c.name) {
			continue
		}
		if s.isFilled || s.choice != nil || (c.isBlank() && (len(wrong) == 0 || slices.Contains(wrong, c.name))) {
			return true
		}
	}
	return false
}

// gist returns the alerts and the messages about fields of a page, or the start of any other response.
func gist(doc *html.Node, body string) string {
	if doc == nil {
		return body[:min(len(body), 300)]
	}
	var words []string
	for n := range elements(doc) {
		if attr(n, "role") == "alert" || attr(n, "class") == "wrong" {
			words = append(words, wordsOf(n)...)
		}
	}
	return strings.Join(words, " ")
}
