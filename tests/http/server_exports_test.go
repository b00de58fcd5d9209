package http_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/copies"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi"
)

const copyName = "mysql://db.example:3306/hadir"

// noExports has no targets.
type noExports struct{ copies.Exporter }

func (noExports) Status(context.Context) ([]report.Status, error) { return nil, nil }

// fakeExports has one target.
type fakeExports struct {
	mu      sync.Mutex
	fails   error
	calls   []string
	started chan struct{} // if set, closed when Verify starts, which then …
	hold    chan struct{} // … waits for this one
}

func (f *fakeExports) note(s string, args ...any) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.calls = append(f.calls, fmt.Sprintf(s, args...))
	return f.fails
}

func (f *fakeExports) Status(context.Context) ([]report.Status, error) {
	return []report.Status{{
		Target: copyName, Kind: "mysql", State: "stopped", Connected: true, Watermark: 40, LagEvents: 2, Lag: 1500 * time.Millisecond,
		LastError: &report.Failure{At: time.UnixMilli(1_764_000_000_000), Reason: "drift", Detail: "no such column"},
		Parked:    1, ParkedEvents: []report.ParkedEvent{{Seq: 7, Type: "user.updated", Reason: "no", Attempts: 2}},
		StoredWatermark: 39, Exported: 40, Batches: 3,
	}}, nil
}

func (f *fakeExports) Reset(_ context.Context, target string, how report.Reset) (string, error) {
	return "kept", f.note("reset %s %q", target, how)
}

func (f *fakeExports) Retry(_ context.Context, target string, seqs []uint64) (int, error) {
	return 2, f.note("retry %s %v", target, seqs)
}

func (f *fakeExports) Verify(_ context.Context, target string) (report.Verification, error) {
	if err := f.note("verify %s", target); err != nil {
		return report.Verification{}, err
	}
	if f.hold != nil {
		close(f.started)
		<-f.hold
	}
	return report.Verification{
		Target: target, Watermark: 40, Different: 1, Days: []report.Day{{Date: "2026-11-23", Events: 40, Rows: 40, Want: "ab", Got: "cd"}},
		Tables:      []report.Table{{Table: "users", Want: 3, Rows: 3, Equal: true}},
		Differences: []report.Difference{{Table: "users", Key: "3", Column: "name", Want: "Ani", Got: "Anu"}},
	}, nil
}

func withExports(t *testing.T) (*world, *fakeExports) {
	t.Helper()
	f := &fakeExports{}
	return newWorld(t, func(c *httpapi.Config) { c.Exports = f }), f
}

func TestExportStatus(t *testing.T) {
	t.Parallel()
	w, _ := withExports(t)
	r := w.get(adminID, "/api/v1/export")
	w.want(r, http.StatusOK, "")
	want := `{"items":[{"target":"mysql://db.example:3306/hadir","state":"stopped","watermark":40,"lag_events":2,"lag_s":1.5,"parked":1,` +
		`"kind":"mysql","connected":true,"last_error":{"at":"2025-11-24T16:00:00.000Z","reason":"drift","detail":"no such column"},` +
		`"parked_events":[{"seq":7,"event_type":"user.updated","reason":"no","attempts":2,"retry":false}],"mark":39}]}`
	if got := strings.TrimSpace(string(r.body)); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	metrics := string(w.get(adminID, "/metrics").body)
	for _, line := range []string{
		`hadir_export_lag_events{target="` + copyName + `"} 2`, `hadir_export_lag_seconds{target="` + copyName + `"} 1.5`,
		`hadir_export_watermark{target="` + copyName + `"} 40`, `hadir_export_parked{target="` + copyName + `"} 1`,
		`hadir_export_connected{target="` + copyName + `"} 1`, `hadir_export_running{target="` + copyName + `"} 0`,
		`hadir_export_events_total{target="` + copyName + `"} 40`, `hadir_export_batches_total{target="` + copyName + `"} 3`,
	} {
		if !strings.Contains(metrics, line+"\n") {
			t.Errorf("no %s", line)
		}
	}
}

func TestExportActions(t *testing.T) {
	t.Parallel()
	w, f := withExports(t)
	before := w.node.proposals()
	r := w.do(adminID, "POST", "/api/v1/export/reset", `{"target":"`+copyName+`","how":"empty"}`)
	w.want(r, http.StatusOK, "")
	if r.at("decision") != "kept" || w.node.proposals() != before+1 {
		t.Errorf("%s, %d proposals", r.body, w.node.proposals()-before)
	}
	w.want(w.do(adminID, "POST", "/api/v1/export/reset", `{"target":"`+copyName+`"}`), http.StatusOK, "")
	r = w.do(adminID, "POST", "/api/v1/export/retry", `{"target":"`+copyName+`","seqs":[9,7]}`)
	w.want(r, http.StatusOK, "")
	if fmt.Sprint(r.at("retried")) != "2" {
		t.Errorf("%s", r.body)
	}
	r = w.do(adminID, "POST", "/api/v1/export/verify", `{"target":"`+copyName+`"}`)
	w.want(r, http.StatusOK, "")
	if r.at("equal") != false || !strings.Contains(string(r.body), `"want_sum":"ab"`) || !strings.Contains(string(r.body), `"column":"name"`) {
		t.Errorf("%s", r.body)
	}
	if got, want := strings.Join(f.calls, "; "), `reset `+copyName+` "empty"; reset `+copyName+` ""; retry `+copyName+` [7 9]; verify `+copyName; got != want {
		t.Errorf("calls: %s, want %s", got, want)
	}
	// Invalid requests are rejected before an audit event or a call.
	before, calls := w.node.proposals(), len(f.calls)
	for _, path := range []string{"reset", "retry", "verify"} {
		for _, tc := range []struct {
			body   string
			status int
			code   string
		}{
			{`{}`, 400, "invalid_body"}, {`{"target":7}`, 400, "invalid_body"}, {`{"target":"` + copyName + `","x":1}`, 400, "invalid_body"},
			{`{"target":"` + strings.Repeat("x", 65) + `"}`, 400, "invalid_body"}, {`{"target":"mysql://other:3306/x"}`, 404, "not_found"},
		} {
			w.want(w.do(adminID, "POST", "/api/v1/export/"+path, tc.body), tc.status, tc.code)
		}
	}
	w.want(w.do(adminID, "POST", "/api/v1/export/reset", `{"target":"`+copyName+`","how":"drop"}`), 400, "invalid_body")
	w.want(w.do(adminID, "POST", "/api/v1/export/retry", `{"target":"`+copyName+`","seqs":[0]}`), 400, "invalid_body")
	if w.node.proposals() != before || len(f.calls) != calls {
		t.Error("an invalid request had an effect")
	}
}

func TestExportProblems(t *testing.T) {
	t.Parallel()
	w, f := withExports(t)
	for _, tc := range []struct {
		err    error
		status int
		code   string
	}{
		{report.ErrNothingToDo, 409, "in_order"}, {report.ErrNeedsEmpty, 409, "needs_empty"}, {report.ErrConfigured, 409, "target_configured"},
		{report.ErrUnknownTarget, 404, "not_found"}, {fmt.Errorf("%w: connection refused", report.ErrTarget), 503, "target_unavailable"},
	} {
		f.fails = errors.Join(tc.err)
		w.want(w.do(adminID, "POST", "/api/v1/export/reset", `{"target":"`+copyName+`"}`), tc.status, tc.code)
	}
	w.want(w.do(adminID, "POST", "/api/v1/export/verify", `{"target":"`+copyName+`"}`), 503, "target_unavailable")
	w.want(w.do(adminID, "POST", "/api/v1/export/retry", `{"target":"`+copyName+`"}`), 503, "target_unavailable")
}

func TestOneVerificationAtATime(t *testing.T) {
	t.Parallel()
	w, f := withExports(t)
	f.started, f.hold = make(chan struct{}), make(chan struct{})
	token := w.tokenOf(adminID)
	first := make(chan int)
	go func() {
		r, err := http.NewRequest("POST", w.url+"/api/v1/export/verify", strings.NewReader(`{"target":"`+copyName+`"}`))
		if err == nil {
			r.Header.Set("Authorization", "Bearer "+token)
			r.Header.Set("Content-Type", "application/json")
			var response *http.Response
			if response, err = w.browser().Do(r); err == nil {
				response.Body.Close() //nolint:errcheck // only the status matters
				first <- response.StatusCode
				return
			}
		}
		first <- 0
	}()
	<-f.started
	w.want(w.do(adminID, "POST", "/api/v1/export/verify", `{"target":"`+copyName+`"}`), http.StatusConflict, "busy")
	close(f.hold)
	if got := <-first; got != http.StatusOK {
		t.Errorf("the first one: %d", got)
	}
}

// removedWebhook has the position of a webhook that no node is configured with.
type removedWebhook struct{ fakeExports }

func (*removedWebhook) Status(context.Context) ([]report.Status, error) {
	return []report.Status{
		{Target: "webhook:old", Kind: report.Webhook, State: report.Unknown, StoredWatermark: 4},
	}, nil
}

func TestRemovedWebhookIsShownAndRetired(t *testing.T) {
	t.Parallel()
	s := newSchool(t, func(c *httpapi.Config) { c.Exports = &removedWebhook{} })
	wantParts(t, string(s.must(adminID, "GET /export", "").body), `"target":"webhook:old"`, `"kind":"webhook"`)
	for _, path := range []string{"/admin/params", "/admin/queue"} {
		wantParts(t, s.page(adminID, path), "Old school years are kept", "webhook:old")
	}
	wantParts(t, s.page(adminID, "/admin/export"), "old school years are not deleted", `value="retire"`)

	s.form(adminID, "/admin/export/act", "act=retire&target=webhook:old", http.StatusSeeOther)
	s.must(adminID, "POST /export/reset", `{"target":"webhook:old","how":"retire"}`)
}
