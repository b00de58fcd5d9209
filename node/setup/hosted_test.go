package setup

import (
	"bytes"
	"errors"
	"math"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/school/site/hosting"
)

var smp1 = hosting.Hosting{URL: "https://smp1.absen.example.org", Operator: "Pak Dedi, 0811 222"}

func hostedConfig(t *testing.T) Config {
	c := loopbackConfig(t)
	c.Proxies = Proxies{Origin: smp1.URL, Hosting: smp1}
	return c
}

var ofTheMachine = regexp.MustCompile(`(?i).{0,40}(certificate|\bdisk|computer|setup-link|/setup/join|\d MB).{0,40}`)

func expectNoMachine(t *testing.T, s *Server, w *httptest.ResponseRecorder) {
	t.Helper()
	if found := ofTheMachine.FindString(w.Body.String()); found != "" || strings.Contains(w.Body.String(), s.Dir) {
		t.Errorf("the page shows the machine: %q", found)
	}
}

func TestHostedSetupNamesTheOperatorAndNoMachine(t *testing.T) {
	c := hostedConfig(t)
	c.MinFree = math.MaxUint64 >> 1
	s := listening(t, c)
	cookie := linkCookie(s)
	if !strings.HasPrefix(cookie, "__Host-") {
		t.Fatalf("cookie: %s", cookie)
	}

	first := exchange(s, "/setup", nil, "Cookie", cookie)
	for _, text := range []string{smp1.Operator, "can read all of its data", "after the last copied backup"} {
		expect(t, first, http.StatusOK, text)
	}
	locked := exchange(s, "/setup", nil, "Cookie", cookieName(s.pass.Secret)+"="+s.pass.Secret)
	expect(t, locked, http.StatusForbidden, smp1.Operator)
	failed := exchange(s, "/setup/new", schoolForm(), "Cookie", cookie)
	expect(t, failed, http.StatusInternalServerError, smp1.Operator)
	restore := exchange(s, "/setup/restore", nil, "Cookie", cookie)
	for _, w := range []*httptest.ResponseRecorder{first, locked, failed, restore} {
		expectNoMachine(t, s, w)
	}

	expect(t, exchange(s, "/setup/join", nil, "Cookie", cookie), http.StatusSeeOther, "/setup")
	foreign := exchange(s, "/setup/new", schoolForm(), "Cookie", cookie, "Sec-Fetch-Site", "same-site")
	expect(t, foreign, http.StatusForbidden, "cross_origin")
	expectNoChoices(t, s)
}

func TestHostedSetupOpensNoFileOfTheMachine(t *testing.T) {
	s := listening(t, hostedConfig(t))
	path := filepath.Join(t.TempDir(), "neighbour.backup")
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	err := errors.Join(os.WriteFile(path, []byte("data"), 0o600), form.WriteField("found", path), form.Close())
	if err != nil {
		t.Fatal(err)
	}

	r, w := httptest.NewRequest(http.MethodPost, "/setup/restore", &body), httptest.NewRecorder()
	r.Header.Set("Content-Type", form.FormDataContentType())
	r.Header.Set("Cookie", linkCookie(s))
	r.Header.Set("Accept-Language", "en")
	s.ServeHTTP(w, r)
	expect(t, w, http.StatusUnprocessableEntity, "No file was chosen")
	expectNoMachine(t, s, w)
}

func TestFounderOfAHostedSchoolIsSignedIn(t *testing.T) {
	s := listening(t, hostedConfig(t))
	ticket := cookieOf(exchange(s, "/setup/new", schoolForm(), "Cookie", linkCookie(s)))
	var login string
	node := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { login = r.PostFormValue("login") })
	h, err := Welcome{Node: node, First: s.first, Log: s.Log, Proxies: s.Proxies}.Handler()
	if err != nil {
		t.Fatal(err)
	}

	done := exchange(h, donePath, nil, "Cookie", ticket)
	expect(t, done, http.StatusOK, smp1.URL+"/setup/enter?sheet")
	expectNoMachine(t, s, done)
	exchange(h, enterPath, nil, "Cookie", ticket)
	if login != schoolForm().Get("email") {
		t.Errorf("the node has signed in %q", login)
	}
}

func TestLastPageOfAMoveNamesNoMachine(t *testing.T) {
	s := listening(t, hostedConfig(t))
	h, err := Welcome{Log: s.Log, Proxies: s.Proxies, Restored: Restored{At: time.Unix(1e9, 0)}}.Handler()
	if err != nil {
		t.Fatal(err)
	}

	done := exchange(h, donePath, nil)
	expect(t, done, http.StatusOK, "The data comes from a backup")
	expectNoMachine(t, s, done)
}
