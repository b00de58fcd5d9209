package demo

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// The server of this test holds the sign-in of the morning. So the morning runs until it is stopped, and sends nothing.
func TestOnlyAdminsControlTheMorning(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			io.Copy(io.Discard, r.Body) //nolint:errcheck // the server detects a closed connection only after the body
			<-r.Context().Done()
			return
		}
		role := map[string]string{"Bearer admin": "admin", "Bearer student": "student"}[r.Header.Get("Authorization")]
		if role == "" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		fmt.Fprintf(w, `{"user":{"role":%q}}`, role)
	}))
	defer s.Close()
	results := make(chan Report, 1)
	m := NewMorning(MorningConfig{
		Balancer: s.URL, Nodes: fixedNodes(s.URL), Log: quiet(), Done: func(r Report) { results <- r },
	})
	defer m.Close()
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	h := newAdmins(s.URL, client).only(m)
	ask := func(method, path, who string, header ...string) (int, Report) {
		r := httptest.NewRequest(method, path, nil)
		if who != "" {
			r.Header.Set("Authorization", "Bearer "+who)
		}
		for i := 0; i < len(header); i += 2 {
			r.Header.Set(header[i], header[i+1])
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		var report Report
		json.Unmarshal(w.Body.Bytes(), &report) //nolint:errcheck // test
		return w.Code, report
	}
	for _, tc := range []struct {
		method, path, who string
		want              int
		state             string
		header            []string
	}{
		{"GET", "/demo/morning", "", 401, "", nil},
		{"GET", "/demo/morning", "student", 403, "", nil},
		{"GET", "/demo/morning", "admin", 200, Idle, nil},
		{"POST", "/demo/morning/start", "admin", 403, "", []string{"Sec-Fetch-Site", "cross-site"}},
		{"POST", "/demo/morning/start", "admin", 200, Running, nil},
		{"POST", "/demo/morning/start", "admin", 409, "", nil},
		{"DELETE", "/demo/morning", "admin", 405, "", nil},
		{"POST", "/demo/morning/other", "admin", 405, "", nil},
		{"POST", "/demo/morning/stop", "admin", 200, "", nil},
	} {
		code, report := ask(tc.method, tc.path, tc.who, tc.header...)
		if code != tc.want || (tc.state != "" && report.State != tc.state) {
			t.Errorf("%s %s as %q: %d %+v", tc.method, tc.path, tc.who, code, report)
		}
	}
	if r := <-results; r.State != Checked || r.Sent != 0 || r.Lost != nil {
		t.Fatalf("%+v", r)
	}
}

func TestMorningStartsDuringFailover(t *testing.T) {
	answers := make(chan int, 3)
	answers <- http.StatusBadGateway // the leader was killed during the sign-in
	answers <- http.StatusServiceUnavailable
	answers <- http.StatusUnauthorized
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(<-answers) }))
	defer s.Close()
	results := make(chan Report, 1)
	m := NewMorning(MorningConfig{
		Balancer: s.URL, Nodes: fixedNodes(), Log: quiet(), Done: func(r Report) { results <- r },
	})
	defer m.Close()
	if err := m.Start(); err != nil {
		t.Fatal(err)
	}
	if r := <-results; !strings.Contains(r.Error, "401") || len(answers) != 0 {
		t.Errorf("%+v", r)
	}
}
