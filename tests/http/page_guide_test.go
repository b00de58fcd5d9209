package http_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var guideLink = regexp.MustCompile(`(?:href|src)="(/guide[^"#?]*)`)

func TestGuideOpensWithoutSignIn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for lang, heading := range map[string]string{"id": "Kartu dan tablet absen", "en": "Cards and the kiosk"} {
		b := w.browser()
		home, page := getPage(w, b, "/?lang="+lang)
		wantParts(t, page, `href="/guide/people#passwords"`)
		_, page = getPage(w, b, "/guide/cards")
		wantParts(t, page, "<h1>"+heading+"</h1>", `<h2 id="enrol-cards">`, `src="/guide/images/`+lang+`/kiosk.png"`)

		paths := []string{"/guide"}
		for i := 0; i < len(paths); i++ {
			r, page := getPage(w, b, paths[i])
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
		if r, _ := getPage(w, w.browser(), path); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s: %d, want 404", path, r.StatusCode)
		}
	}
}

func TestTrailingSlashRedirectsToThePage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for path, want := range map[string]string{
		"/guide/": "/guide", "/guide/cards/?lang=en": "/guide/cards?lang=en", "/dashboard/": "/dashboard",
		"/api/docs/": "/api/docs",
	} {
		r := w.get(0, path)
		if got := r.Header.Get("Location"); r.StatusCode != http.StatusSeeOther || got != want {
			t.Errorf("%s: got %d to %q, want a redirect to %s", path, r.StatusCode, got, want)
		}
	}
	for _, path := range []string{"/nothing/", "//guide/", "/api/v1/users/"} {
		w.want(w.get(adminID, path), http.StatusNotFound, "not_found")
	}
	w.want(w.do(adminID, "POST", "/sign-in/", ""), http.StatusNotFound, "not_found")
}
