package http_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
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
	w := world.New(t)
	page := w.Get(0, "/?lang=en")
	icon := regexp.MustCompile(`/assets/icon[^"]+`).Find(page.Bytes)
	outside := w.Outside(home.Settings{Address: "https://smp.example"})
	listed, err := os.ReadFile("testdata/headers.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, r := range []world.Reply{
		page, w.Get(0, string(icon)), w.Get(0, "/kiosk/assets/decoder.js"), w.Get(world.AdminID, "/recap"),
		w.SignIn(world.Emails[world.AdminID], world.TestPassword), outside.Get(0, "/"),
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
