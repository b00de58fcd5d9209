package deploy_test

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

const browserAccept = "text/html,application/xhtml+xml,*/*;q=0.8"

// wantErrorPage checks that a response is a page with some texts, and that its policy allows its style.
func wantErrorPage(t *testing.T, out response, status int, texts ...string) {
	t.Helper()
	if out.status != status || out.header.Get("Content-Type") != "text/html; charset=utf-8" {
		t.Errorf("got %d %v, want a page with status %d", out.status, out.header, status)
	}
	for _, text := range texts {
		if !strings.Contains(out.body, text) {
			t.Errorf("the page lacks %q: %s", text, out.body)
		}
	}

	_, style, _ := strings.Cut(out.body, "<style>")
	style, _, _ = strings.Cut(style, "</style>")
	sum := sha256.Sum256([]byte(style))
	hash := "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	if policy := out.header.Get("Content-Security-Policy"); !strings.Contains(policy, hash) {
		t.Errorf("the policy %q lacks %s", policy, hash)
	}
}

func TestRefusalOfNginxIsAPageForBrowsersAndJSONForOthers(t *testing.T) {
	lb := startNginx(t)
	for name, tc := range map[string]struct {
		method, path string
		size, status int
		code, cause  string
	}{
		"large file":      {"POST", "/admin/people/import", 9 << 20, 413, "too_large", "too large"},
		"large form":      {"POST", "/admin/params", 97 << 10, 413, "too_large", "too large"},
		"internal path":   {"GET", "/debug/a.jpg", 0, 404, "not_found", "Page not found"},
		"error location":  {"GET", "/-/malformed", 0, 404, "not_found", "Page not found"},
		"write to a node": {"POST", "/n/node-1/healthz", 0, 403, "forbidden", "Page not found"},
	} {
		t.Run(name, func(t *testing.T) {
			body := strings.Repeat("x", tc.size)
			out := lb.send(t, tc.method, tc.path, body, "Accept", browserAccept)
			wantErrorPage(t, out, tc.status, tc.cause, "Nothing was saved", "Tidak ada yang disimpan")

			out = lb.send(t, tc.method, tc.path, body, "Accept", "*/*")
			var got struct {
				Status int
				Code   string
			}
			must(t, json.Unmarshal([]byte(out.body), &got))
			isProblem := out.header.Get("Content-Type") == "application/problem+json"
			if !isProblem || out.status != tc.status || got.Status != tc.status || got.Code != tc.code {
				t.Errorf("an API client gets %d %v %s", out.status, out.header, out.body)
			}
			if n := len(lb.takeRequests()); n > 0 {
				t.Errorf("the nodes have received %d requests", n)
			}
		})
	}
}

func TestMalformedRequestGetsAPage(t *testing.T) {
	lb := startNginx(t)
	lb.url = strings.Replace(lb.URL, "https:", "http:", 1)
	wantErrorPage(t, lb.send(t, "GET", "/", "", "Accept", browserAccept), http.StatusBadRequest, "https://")

	out := lb.send(t, "GET", "/?q="+strings.Repeat("x", 9<<10), "", "Accept", browserAccept)
	wantErrorPage(t, out, http.StatusRequestURITooLong, "Nothing was saved")
}

func TestUnansweredFormReportsAnUnknownOutcomeAndStays(t *testing.T) {
	const refresh = `http-equiv="refresh"`
	lb := startNginx(t)
	lb.handleAll(breakConnection)
	wantErrorPage(t, lb.send(t, "GET", "/admin/params", "", "Accept", browserAccept), http.StatusBadGateway, refresh)

	out := lb.send(t, "POST", "/admin/params", "key=k", "Accept", browserAccept)
	wantErrorPage(t, out, http.StatusBadGateway, "not known whether your input was saved", "Belum pasti")
	if strings.Contains(out.body, refresh) {
		t.Error("the page refreshes itself, which discards the form")
	}
}
