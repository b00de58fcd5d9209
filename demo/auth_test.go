package demo

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

// roundTrip serves requests in memory, so that a test can run in virtual time.
type roundTrip func(*http.Request) (*http.Response, error)

func (t roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return t(r) }

func respond(status int, v any) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.WriteHeader(status)
	writeJSON(w, v)
	return w.Result(), nil
}

func TestAdministratorIsRememberedWhileNoNodeResponds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, questions := "up", 0
		a := newAdmins("http://front", &http.Client{Transport: roundTrip(func(r *http.Request) (*http.Response, error) {
			questions++
			switch nodes {
			case "dead":
				return nil, errors.New("connection refused")
			case "frozen":
				<-r.Context().Done()
				return nil, r.Context().Err()
			case "signed out":
				return respond(http.StatusUnauthorized, nil)
			}
			return respond(http.StatusOK, map[string]any{"user": map[string]string{"role": adminRole}})
		})})
		h := a.only(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		expect := func(cookies string, status, asked int) {
			t.Helper()
			r, w := httptest.NewRequest(http.MethodGet, "/demo/morning", nil), httptest.NewRecorder()
			r.Header.Set("Cookie", cookies)
			questions = 0
			began := time.Now()
			h.ServeHTTP(w, r)
			if took := time.Since(began); w.Code != status || questions != asked || took > recheckTimeout {
				t.Errorf("%s, nodes %s: status %d after %d questions and %s", cookies, nodes, w.Code, questions, took)
			}
		}

		expect("hadir_session=a", 200, 1)
		expect("hadir_lang=id; hadir_session=a", 200, 0)
		for _, nodes = range []string{"frozen", "dead"} {
			time.Sleep(trustFor)
			expect("hadir_session=a", 200, 1)
			expect("hadir_session=a", 200, 0)
		}
		expect("hadir_session=b", 502, 1)
		nodes = "signed out"
		time.Sleep(trustFor)
		expect("hadir_session=a", 401, 1)
		nodes = "dead"
		expect("hadir_session=a", 502, 1)

		nodes = "up"
		for i := range maxAdmins + 1 {
			expect(fmt.Sprint("hadir_session=", i), 200, 1)
			time.Sleep(time.Millisecond)
		}
		nodes = "dead"
		expect("hadir_session=0", 502, 1)
		expect("hadir_session=1", 200, 0)
	})
}
