package pages_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

var guideLink = regexp.MustCompile(`(?:href|src)="(/guide[^"#?]*)`)

func TestGuideOpensWithoutSignIn(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for lang, heading := range map[string]string{"id": "Kartu dan tablet absen", "en": "Cards and the kiosk"} {
		b := w.Browser()
		home, page := world.GetPage(w, b, "/?lang="+lang)
		world.WantParts(t, page, `href="/guide/people#passwords"`)
		_, page = world.GetPage(w, b, "/guide/cards")
		world.WantParts(t, page, "<h1>"+heading+"</h1>", `<h2 id="enrol-cards">`,
			`src="/guide/images/`+lang+`/kiosk.png"`)

		paths := []string{"/guide"}
		for i := 0; i < len(paths); i++ {
			r, page := world.GetPage(w, b, paths[i])
			const policy = "Content-Security-Policy"
			want := home.Header.Get(policy)
			if strings.HasSuffix(paths[i], ".png") { // Only a page names its WebSocket.
				want, _, _ = strings.Cut(want, " wss://")
			}
			if r.StatusCode != http.StatusOK || r.Header.Get(policy) != want {
				t.Errorf("%s in %s: %d %v", paths[i], lang, r.StatusCode, r.Header)
			}
			if strings.Contains(page, `.md"`) || strings.Contains(page, `.md#`) {
				t.Errorf("%s in %s links to a file of the repository", paths[i], lang)
			}
			for _, m := range guideLink.FindAllStringSubmatch(page, -1) {
				if !slices.Contains(paths, m[1]) {
					paths = append(paths, m[1])
				}
			}
		}
		if !slices.Contains(paths, "/guide/letters") {
			t.Errorf("the first page in %s leads only to %v", lang, paths)
		}
	}

	for _, path := range []string{"/guide/no-such-page", "/guide/images/id/no.png", "/guide/images/id/cards.md"} {
		if r, _ := world.GetPage(w, w.Browser(), path); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s: %d, want 404", path, r.StatusCode)
		}
	}
}

func TestTrailingSlashRedirectsToThePage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for path, want := range map[string]string{
		"/guide/": "/guide", "/guide/cards/?lang=en": "/guide/cards?lang=en", "/dashboard/": "/dashboard",
		"/api/docs/": "/api/docs",
	} {
		r := w.Get(0, path)
		if got := r.Header.Get("Location"); r.StatusCode != http.StatusSeeOther || got != want {
			t.Errorf("%s: got %d to %q, want a redirect to %s", path, r.StatusCode, got, want)
		}
	}
	for _, path := range []string{"/nothing/", "//guide/", "/api/v1/users/"} {
		w.Want(w.Get(world.AdminID, path), http.StatusNotFound, "not_found")
	}
	w.Want(w.Do(world.AdminID, "POST", "/sign-in/", ""), http.StatusNotFound, "not_found")
}
