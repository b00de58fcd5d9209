package api

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func newServer(t *testing.T, h http.HandlerFunc) Client {
	t.Helper()
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	c, err := New(s.URL + "/")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.HTTP.CloseIdleConnections)
	return c
}

func TestUserListsFollowTheCursor(t *testing.T) {
	var cursors []string
	c := newServer(t, func(w http.ResponseWriter, r *http.Request) {
		cursors = append(cursors, r.URL.Query().Get("cursor"))
		page := `{"items":[{"id":1,"email":"a@x"},{"id":2,"email":"b@x"}],"next_cursor":"x y"}`
		if cursors[len(cursors)-1] == "x y" {
			page = `{"items":[{"id":3,"email":"c@x"}],"next_cursor":null}`
		}
		fmt.Fprint(w, page)
	})
	if all, err := c.Users(t.Context()); err != nil || len(all) != 3 || len(cursors) != 2 {
		t.Errorf("got %v with cursors %q, %v; want 3 users on 2 pages", all, cursors, err)
	}
	cursors = nil
	if u, ok, err := c.UserByLogin(t.Context(), "B@x"); err != nil || !ok || u.ID != 2 || len(cursors) != 1 {
		t.Errorf("got %v, %v with cursors %q, %v; want user 2 on the first page", u, ok, cursors, err)
	}
}

func TestClientErrorsNameTheirCause(t *testing.T) {
	c := newServer(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v1/cluster" {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(503)
			fmt.Fprint(w, `{"status":503,"code":"no_leader","detail":"Wait."}`)
			return
		}
		w.WriteHeader(502)
		fmt.Fprint(w, "<html>")
	})
	_, err := c.Cluster(t.Context())
	var p *Problem
	if !errors.As(err, &p) || p.Code != "no_leader" || err.Error() != "503 no_leader Wait." {
		t.Errorf("problem: %v", err)
	}
	if _, err := c.Users(t.Context()); err == nil || err.Error() != "502 Bad Gateway" {
		t.Errorf("response of a proxy: %v", err)
	}
	if _, err := c.At("http://127.0.0.1:1").SignIn(t.Context(), "a", "b"); !errors.Is(err, ErrUnreachable) {
		t.Errorf("no server: %v", err)
	}
	for _, address := range []string{"", "localhost:8080", "ftp://x", "http://"} {
		if _, err := New(address); err == nil {
			t.Errorf("%q was accepted as an address", address)
		}
	}
}

func TestOversizedResponseIsAnError(t *testing.T) {
	c := newServer(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, strings.Repeat("x", maxResponseBytes+1))
	})
	if _, err := c.Do(t.Context(), http.MethodGet, "/", "", nil); err == nil {
		t.Error("the response was cut off silently")
	}
}
