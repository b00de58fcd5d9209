package world

import (
	"regexp"
	"strings"
	"testing"
)

// randomID matches a request id or the idempotency key of a form.
var randomID = regexp.MustCompile(`\b([0-9a-f]{24}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})\b`)

// WithoutIDs masks the random ids in a response. Use it before checking that a short number is absent, because an id
// can contain any digits by chance.
func WithoutIDs(text string) string { return randomID.ReplaceAllString(text, "(id)") }

// escapeProse escapes the punctuation of a text as a template does. Otherwise "I'm here" would be absent from any HTML.
// It leaves tags alone, so a test can require that "<script>" appears only in its escaped form.
var escapeProse = strings.NewReplacer("'", "&#39;", "+", "&#43;", "&", "&amp;").Replace

// WantNone checks that text contains none of the parts.
func WantNone(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) || strings.Contains(text, escapeProse(part)) {
			t.Errorf("%q is in:\n%s", part, text)
		}
	}
}
