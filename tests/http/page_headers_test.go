package http_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/site/home"
)

var (
	// directiveHeaders matches the headers of whose values a browser may know only a part.
	directiveHeaders = regexp.MustCompile(`-Policy$|^Cache-Control$|^Set-Cookie$|^Strict-Transport-Security$`)
	variable         = regexp.MustCompile(`127\.0\.0\.1:\d+|\b\d+\b`)
	cookieValue      = regexp.MustCompile(`^([^=]+)=[^;]*`)
)

// ui/build/browsers.test.mjs checks the lines of the file against the oldest supported browsers.
func TestEveryHeaderIsOnTheListForOldBrowsers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	page := w.get(0, "/?lang=en")
	icon := regexp.MustCompile(`/assets/icon[^"]+`).Find(page.body)
	outside := w.outside(home.Settings{Address: "https://smp.example"})
	listed, err := os.ReadFile("testdata/headers.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, r := range []reply{
		page, w.get(0, string(icon)), w.get(0, "/kiosk/assets/decoder.js"), w.get(adminID, "/recap"),
		w.signIn(emails[adminID], testPassword), outside.get(0, "/"),
	} {
		for name, values := range r.Header {
			for _, value := range values {
				if line := headerLine(name, value); !slices.Contains(strings.Split(string(listed), "\n"), line) {
					t.Errorf("add this line to testdata/headers.txt, and run make test-ui:\n%s", line)
				}
			}
		}
	}
}

// headerLine returns a header without what differs from one response to the next.
func headerLine(name, value string) string {
	if !directiveHeaders.MatchString(name) {
		return name
	}
	if name == "Set-Cookie" {
		value = cookieValue.ReplaceAllString(value, "$1=")
	}
	return name + ": " + variable.ReplaceAllString(value, "N")
}
