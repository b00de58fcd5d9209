package gateway_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/gateway"
)

func TestBlockedAccountOfTheCloudAPIGetsNoMessage(t *testing.T) {
	var status atomic.Value
	var checks, messages atomic.Int32
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v24.0/1", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("fields") != "health_status" || r.Header.Get("Authorization") != "Bearer secret" {
			t.Errorf("request %v with %v", r.URL, r.Header)
		}
		checks.Add(1)
		if _, err := fmt.Fprintf(w, `{"health_status":{"can_send_message":%s}}`, status.Load()); err != nil {
			t.Error(err)
		}
	})
	mux.HandleFunc("POST /v24.0/1/messages", func(w http.ResponseWriter, _ *http.Request) {
		messages.Add(1)
		if _, err := fmt.Fprint(w, `{"messages":[{"id":"wamid.1"}]}`); err != nil {
			t.Error(err)
		}
	})
	server := httptest.NewServer(mux)
	defer server.Close()

	e := preset(t, "whatsapp")
	e.URL, e.Token = server.URL+"/v24.0/1/messages", "secret"
	e.Private = true
	m := gateway.Message{ID: "a-1", Phone: "6280011110001", Text: "text", Kind: gateway.Trial}
	var guard gateway.AccountGuard
	for _, step := range []struct {
		second           int64
		status           string
		want             error
		checks, messages int32
	}{
		{0, `"AVAILABLE"`, nil, 1, 1},
		{59, `"AVAILABLE"`, nil, 1, 2},
		{60, `"BLOCKED"`, gateway.ErrUnavailable, 2, 2},
		{61, `"BLOCKED"`, gateway.ErrUnavailable, 3, 2},
		{62, `"LIMITED"`, nil, 4, 3},
		{200, `unreadable`, nil, 5, 4},
	} {
		status.Store(step.status)
		err := guard.Send(t.Context(), e, m, time.Unix(step.second, 0))
		if !errors.Is(err, step.want) || checks.Load() != step.checks || messages.Load() != step.messages {
			t.Errorf("%+v: error %v, %d checks, %d messages", step, err, checks.Load(), messages.Load())
		}
	}
}
