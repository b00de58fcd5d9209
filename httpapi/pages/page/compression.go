package page

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/ui"
)

// MayCompress reports whether the response to a request may be compressed. data is the page's data.
//
// Compression shortens a text that a page contains twice. If another site can put a guess into a page, the size of the
// response therefore reveals to the network whether the guess is right (BREACH). Nearly every page has something worth
// guessing, such as a pupil's number, so a page that may echo its request is sent plain.
//
// A page with a credential is always sent plain, because stored text, such as a name, could also carry a guess.
func MayCompress(r *http.Request, status int, data any) bool {
	_, isSecret := data.(ui.SecretPage)
	return !isSecret && !mayEcho(r, status)
}

// closedParams are the query parameters that cannot put arbitrary text into a page. Each value is the id of an existing
// object, a date, a word from a fixed list, or a number that the page does not repeat. A page must refuse or ignore any
// other value.
var closedParams = []string{
	"all", "area", "date", "did", "duty", "from", "group_id", "lang", "letters", "min_index", "month", "only", "print",
	"revision", "session", "show", "sort", "start", "to", "view", LeaveParam, PartParam, DivisionParam, ui.ExpandField,
}

// mayEcho reports whether a page may repeat text from its request: from a form, a refused query, or a parameter such as
// a search term. It inspects only the request, because searching the page for the text would reveal as much as
// compression does.
func mayEcho(r *http.Request, status int) bool {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil || r.Method != http.MethodGet || status != http.StatusOK {
		return true
	}

	for name := range query {
		if !slices.Contains(closedParams, name) {
			return true
		}
	}
	return false
}
