package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/node/sample"
)

// flakyBalancer returns the client of a server that responds 503 to its first request, as during a failover.
func flakyBalancer(t *testing.T, handler http.HandlerFunc) api.Client {
	t.Helper()
	var hasFailed atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !hasFailed.Swap(true) {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		handler(w, r)
	}))
	t.Cleanup(s.Close)
	return api.Client{HTTP: s.Client(), Base: s.URL}
}

func TestAdministratorReplacesAGateThatTheSchoolLacks(t *testing.T) {
	for status, want := range map[int]string{http.StatusNotFound: sample.GateToken, http.StatusUnauthorized: "admin"} {
		admin := flakyBalancer(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		admin.Token = "admin"
		gate, err := findGate(t.Context(), admin)
		if err != nil || gate.Token != want {
			t.Errorf("after status %d the token is %q, want %q: %v", status, gate.Token, want, err)
		}
	}
}

func TestPhoneChecksInWithItsOwnSignInAndOthersAtTheGate(t *testing.T) {
	const (
		withCard        = 4
		withPhone       = 5
		withNewPassword = 10
	)
	balancer := flakyBalancer(t, func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Email, Password string }
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			t.Error(err)
		}
		if in.Email != "ayu" || in.Password != "hadir-demo-siswa" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		fmt.Fprint(w, `{"token":"ayu"}`)
	})
	users := []api.User{
		{ID: withCard}, {ID: withPhone, Email: "ayu", Role: "student"}, {ID: withNewPassword, Role: "student"},
	}
	s := newSenders(api.Client{Token: "gate"}, users, []uint64{withCard, withPhone, withNewPassword, withPhone})

	ended, end := context.WithCancel(t.Context())
	end()
	if by, _ := s.prepare(ended, &load.Op{User: withPhone, Type: "in"}); by.Token != "gate" {
		t.Errorf("before its sign-in, a phone has the token %q", by.Token)
	}

	s.signInPhones(t.Context(), balancer, quiet())
	for _, user := range []uint64{withCard, withNewPassword} {
		by, body := s.prepare(t.Context(), &load.Op{User: user, Type: "out"})
		if by.Token != "gate" || body != (api.CheckIn{Type: "out", UserID: user}) {
			t.Errorf("user %d: %q sends %+v", user, by.Token, body)
		}
	}
	by, body := s.prepare(t.Context(), &load.Op{User: withPhone, Type: "in"})
	if by.Token != "ayu" || body.UserID != 0 || body.Latitude == nil || body.AccuracyM == nil {
		t.Errorf("the phone: %q sends %+v", by.Token, body)
	}
}
