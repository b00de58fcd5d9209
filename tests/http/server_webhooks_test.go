package http_test

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/admin"
)

// noHooks has no webhooks.
type noHooks struct{ admin.Webhooks }

func (noHooks) Status(context.Context) ([]webhook.Status, error) { return nil, nil }

type fakeHooks struct{}

func (fakeHooks) Skip(context.Context, string, uint64) error { return nil }

func (fakeHooks) Status(context.Context) ([]webhook.Status, error) {
	return []webhook.Status{
		{Name: "gate", Place: "https://gate.test", Node: "n2", State: "delivering", Seq: 17},
		{
			Name: "sms", Place: "https://sms.test", Kinds: []string{"attendance.accepted"}, Node: "n2",
			State: "waiting", Seq: 12, Lag: 5, Reason: "no answer",
			FailedAt: time.UnixMilli(1_795_388_400_000), FailedSeq: 13,
		},
	}, nil
}

// skipBody names an event of a webhook that does not exist.
const skipBody = `{"name":"x","seq":1}`

func withHooks(c *httpapi.Config) { c.Webhooks = fakeHooks{} }

func TestWebhooks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withHooks)
	r := w.get(adminID, "/api/v1/webhooks")
	w.want(r, http.StatusOK, "")
	items, _ := r.at("items").([]any)
	if len(items) != 2 {
		t.Fatalf("webhooks: %s", r.body)
	}
	second, _ := items[1].(map[string]any)
	got := fmt.Sprintf("%v %v %v %v", second["name"], second["state"], second["lag_events"], second["failed_at"])
	if got != "sms waiting 5 2026-11-22T23:00:00.000Z" {
		t.Errorf("webhook: %v", second)
	}
	for _, who := range []int{aniID, teacherID} {
		w.want(w.get(who, "/api/v1/webhooks"), http.StatusForbidden, "forbidden")
	}
}

// failingHook retries one event after the other, until it is skipped.
type failingHook struct{ seq atomic.Uint64 }

func (h *failingHook) Status(context.Context) ([]webhook.Status, error) {
	seq := h.seq.Load()
	return []webhook.Status{{
		Name: "payroll", Place: "https://payroll.test", Node: "n1", State: webhook.Pausing, Seq: seq, Lag: 3,
		Reason: "endpoint returned status 400", FailedSeq: seq + 1, Failures: 9,
	}}, nil
}

func (h *failingHook) Skip(_ context.Context, _ string, seq uint64) error {
	h.seq.Store(seq)
	return nil
}

func TestFailingWebhookIsReportedAndItsEventSkipped(t *testing.T) {
	t.Parallel()
	s := newSchool(t, func(c *httpapi.Config) { c.Webhooks = new(failingHook) })
	for _, path := range []string{"/admin", "/health"} {
		wantParts(t, s.page(adminID, path), "The webhook payroll cannot deliver")
	}
	wantParts(t, s.page(adminID, "/admin/queue"), "Skip this event", `name="seq" value="1"`)

	s.form(adminID, "/admin/queue/skip", "hook=payroll&seq=1", http.StatusSeeOther)
	s.form(adminID, "/admin/queue/skip", "hook=payroll&seq=1", http.StatusConflict)
	wantParts(t, wordsOf(s.page(adminID, "/admin/audit")), "skipped an event of the webhook payroll #1")

	s.want(s.send(adminID, "POST /webhooks/skip", `{"name":"payroll","seq":3}`), http.StatusConflict, "not_now")
	s.want(s.send(adminID, "POST /webhooks/skip", `{"name":"other","seq":2}`), http.StatusNotFound, "not_found")
	wantParts(t, string(s.must(adminID, "POST /webhooks/skip", `{"name":"payroll","seq":2}`).body), `"failed_seq":3`)
}
