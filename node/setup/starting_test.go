package setup

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hadir-school/hadir/school/site/hosting"
)

// ask sends a request. The recorder has the code 0 until there is a response.
func ask(ctx context.Context, h http.Handler, method, path, accept string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	w.Code = 0
	r := httptest.NewRequestWithContext(ctx, method, path, nil)
	r.Header.Set("Accept", accept)
	go h.ServeHTTP(w, r)
	synctest.Wait()
	return w
}

func TestStartingNodeAnswersBrowsersAndReadyz(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewStarting(slog.New(slog.DiscardHandler), hosting.Hosting{})
		for path, want := range map[string]string{
			"/readyz": "[-]node is starting\n", "/api/v1/readyz?decide": "[-]node is starting\n",
			"/": "Server sedang dinyalakan", "/kiosk?lang=en": "The server is starting",
		} {
			w := ask(t.Context(), s, "GET", path, "text/html,*/*")
			refreshes := w.Header().Get("Refresh") != ""
			if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), want) ||
				refreshes == strings.Contains(path, "readyz") || w.Header().Get("Cache-Control") != "no-store" {
				t.Errorf("%s: %d, %v\n%s", path, w.Code, w.Header(), w.Body)
			}
		}
	})
}

func TestStartingHostedSchoolIsNotAskedToLeaveItsServerOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, hosted := range []hosting.Hosting{{}, {URL: "https://smp1.absen.example.org"}} {
			s := NewStarting(slog.New(slog.DiscardHandler), hosted)
			page := ask(t.Context(), s, "GET", "/?lang=en", "text/html").Body.String()
			if !strings.Contains(page, "opens automatically") || strings.Contains(page, "server on") == hosted.IsOn() {
				t.Errorf("hosted is %t:\n%s", hosted.IsOn(), page)
			}
		}
	})
}

func TestOtherRequestsWaitForTheNode(t *testing.T) {
	created := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusCreated) })
	for want, node := range map[int]http.Handler{http.StatusCreated: created, http.StatusServiceUnavailable: nil} {
		synctest.Test(t, func(t *testing.T) {
			s := NewStarting(slog.New(slog.DiscardHandler), hosting.Hosting{})
			var all []*httptest.ResponseRecorder
			for _, r := range [][3]string{
				{"POST", "/api/v1/checkins", "application/json"}, {"POST", "/kiosk", "text/html"},
				{"GET", "/api/v1/cluster", "text/html"}, {"GET", "/healthz", "*/*"}, {"GET", donePath, "text/html"},
			} {
				w := ask(t.Context(), s, r[0], r[1], r[2])
				if w.Code != 0 {
					t.Errorf("%s is answered with %d before the node runs", r, w.Code)
				}
				all = append(all, w)
			}

			s.End(node)
			for i, w := range append(all, ask(t.Context(), s, "GET", "/readyz", "")) {
				if w.Code != want {
					t.Errorf("request %d: %d, want %d", i, w.Code, want)
				}
			}
		})
	}
}

// A client that has only closed its own direction would read a response.
func TestAbandonedCheckInIsNotAcknowledged(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	defer func() {
		if got := recover(); got != any(http.ErrAbortHandler) {
			t.Errorf("the handler ends with %v", got)
		}
	}()
	r := httptest.NewRequestWithContext(ctx, "POST", "/api/v1/checkins", nil)
	NewStarting(slog.New(slog.DiscardHandler), hosting.Hosting{}).ServeHTTP(httptest.NewRecorder(), r)
}
