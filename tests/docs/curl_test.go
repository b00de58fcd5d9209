package docs_test

import (
	"regexp"
	"strings"
	"testing"
)

var (
	// apiCall matches a request to the API: with curl, or with the manual's shell function around it.
	apiCall = regexp.MustCompile(`\bapi (GET|POST|PUT|PATCH|DELETE) .*|\bcurl .*/api/v1.*`)
	// formBody matches the options with which curl sends a body as a form, unless a header names another type.
	formBody = regexp.MustCompile(` (-[sSfi]*d|--data[a-z-]*)[ '"@]`)
)

// The API responds to a form with 415.
func TestCurlExamplesNameTheMediaTypeOfTheirBody(t *testing.T) {
	bodies := 0
	for _, page := range allPages(t) {
		for _, call := range apiCall.FindAllString(strings.ReplaceAll(read(t, page), "\\\n", " "), -1) {
			call, _, _ = strings.Cut(call, " | ")
			if !formBody.MatchString(call) {
				continue
			}
			bodies++
			if !strings.Contains(strings.ToLower(call), "content-type:") {
				t.Errorf("%s: use --json, or add a Content-Type header: %s", page, call)
			}
		}
	}
	if bodies == 0 {
		t.Error("found no example with -d or --data")
	}
}
