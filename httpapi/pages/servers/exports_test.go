package servers_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestExportStatus(t *testing.T) {
	t.Parallel()
	w, _ := world.WithExports(t)
	r := w.Get(world.AdminID, "/api/v1/export")
	w.Want(r, http.StatusOK, "")
	want := `{"items":[{"target":"mysql://db.example:3306/hadir","state":"stopped","watermark":40,"lag_events":2,"lag_s":1.5,"parked":1,` +
		`"kind":"mysql","connected":true,"last_error":{"at":"2025-11-24T16:00:00.000Z","reason":"drift","detail":"no such column"},` +
		`"parked_events":[{"seq":7,"event_type":"user.updated","reason":"no","attempts":2,"retry":false}],"mark":39}]}`
	if got := strings.TrimSpace(string(r.Bytes)); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	metrics := string(w.Get(world.AdminID, "/metrics").Bytes)
	for _, line := range []string{
		`hadir_export_lag_events{target="` + world.CopyName + `"} 2`, `hadir_export_lag_seconds{target="` + world.CopyName + `"} 1.5`,
		`hadir_export_watermark{target="` + world.CopyName + `"} 40`,
		`hadir_export_parked{target="` + world.CopyName + `"} 1`,
		`hadir_export_connected{target="` + world.CopyName + `"} 1`,
		`hadir_export_running{target="` + world.CopyName + `"} 0`,
		`hadir_export_events_total{target="` + world.CopyName + `"} 40`, `hadir_export_batches_total{target="` + world.CopyName + `"} 3`,
	} {
		if !strings.Contains(metrics, line+"\n") {
			t.Errorf("no %s", line)
		}
	}
}

func TestExportProblems(t *testing.T) {
	t.Parallel()
	w, f := world.WithExports(t)
	for _, tc := range []struct {
		err    error
		status int
		code   string
	}{
		{report.ErrNothingToDo, 409, "in_order"}, {report.ErrNeedsEmpty, 409, "needs_empty"}, {report.ErrConfigured, 409, "target_configured"},
		{report.ErrUnknownTarget, 404, "not_found"}, {fmt.Errorf("%w: connection refused", report.ErrTarget), 503, "target_unavailable"},
	} {
		f.Fails = errors.Join(tc.err)
		w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/reset", `{"target":"`+world.CopyName+`"}`), tc.status,
			tc.code)
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/verify", `{"target":"`+world.CopyName+`"}`), 503,
		"target_unavailable")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/retry", `{"target":"`+world.CopyName+`"}`), 503,
		"target_unavailable")
}

func TestOneVerificationAtATime(t *testing.T) {
	t.Parallel()
	w, f := world.WithExports(t)
	f.Started, f.Hold = make(chan struct{}), make(chan struct{})
	token := w.TokenOf(world.AdminID)
	first := make(chan int)
	go func() {
		r, err := http.NewRequest("POST", w.URL+"/api/v1/export/verify",
			strings.NewReader(`{"target":"`+world.CopyName+`"}`))
		if err == nil {
			r.Header.Set("Authorization", "Bearer "+token)
			r.Header.Set("Content-Type", "application/json")
			var response *http.Response
			if response, err = w.Browser().Do(r); err == nil {
				response.Body.Close() //nolint:errcheck // only the status matters
				first <- response.StatusCode
				return
			}
		}
		first <- 0
	}()
	<-f.Started
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/export/verify", `{"target":"`+world.CopyName+`"}`), http.StatusConflict,
		"busy")
	close(f.Hold)
	if got := <-first; got != http.StatusOK {
		t.Errorf("the first one: %d", got)
	}
}

// removedWebhook has the position of a webhook that no node is configured with.
type removedWebhook struct{ world.FakeExports }

func (*removedWebhook) Status(context.Context) ([]report.Status, error) {
	return []report.Status{
		{Target: "webhook:old", Kind: report.Webhook, State: report.Unknown, StoredWatermark: 4},
	}, nil
}

func TestRemovedWebhookIsShownAndRetired(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, func(c *httpapi.Config) { c.Exports = &removedWebhook{} })
	world.WantParts(t, string(s.Must(world.AdminID, "GET /export", "").Bytes), `"target":"webhook:old"`,
		`"kind":"webhook"`)
	for _, path := range []string{"/admin/params", "/admin/queue"} {
		world.WantParts(t, s.Page(world.AdminID, path), "Old school years are kept", "webhook:old")
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/export"), "old school years are not deleted", `value="retire"`)

	s.Form(world.AdminID, "/admin/export/act", "act=retire&target=webhook:old", http.StatusSeeOther)
	s.Must(world.AdminID, "POST /export/reset", `{"target":"webhook:old","how":"retire"}`)
}
